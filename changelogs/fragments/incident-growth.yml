bugfixes:
  - incident - the time before a reload added a VIP, or after one removed it, is no longer reported as a time without a master.
  - incident - the reason of a revert has no traceback, and the summary names a drain or a removal once for all directors.
  - monitoring - ``server-failing`` appears only when a retry has failed too, so one lost packet no longer causes a warning.
  - playbooks - the summary says that settings were added only for a real server that joins, and otherwise that they were changed.
