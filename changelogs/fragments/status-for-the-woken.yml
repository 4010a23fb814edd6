---
breaking_changes:
  - >-
    agent - The text of ``lvs-agent status`` has a new layout of at most 100 columns, and shows priorities, passing checks, the revision and
    other internals only with ``--verbose``. Scripts that read the text should use ``--json``, which keeps its keys.
minor_changes:
  - >-
    agent - ``lvs-agent status`` shows the open connections of each server.
  - >-
    agent - ``lvs-agent status`` and the status page show all linked directors by name, and whether each could take over. If the other
    one could not, they give its failing check, and the warning ``no-backup``.
  - >-
    agent - The status page links each problem to its row, counts the servers that get clients, and has events for tracked checks and
    failed probes. Its filter prefers a whole name or address.
  - >-
    agent - An HTTP check that gets a wrong status names the expected one.
bugfixes:
  - >-
    agent - The log, the status and an incident no longer call a failover after a failed check a standby.
  - >-
    agent - The log no longer says that a dead server is up when its service fails open.
  - >-
    agent - The status page keeps the last failure of a server after a reload, and the keyboard's focus when services change places.
