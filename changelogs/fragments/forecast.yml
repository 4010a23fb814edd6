minor_changes:
  - playbooks - before its first change and with ``--check``, a play says what clients will notice, such as which VIP moves, and how many
    open connections finish or are reset. The summary says what has happened, and marks a difference.
  - playbooks - with ``lvs_strict``, ``--check`` fails on drift, and ``verify`` fails without a working backup, with a standby, or with a file
    that differs from what runs. A play whose forecast breaks connections stops unless ``lvs_accept_forecast`` is true.
