---
bugfixes:
  - lvs-agent - a slow ``notify_master`` is no longer terminated because the ``notify`` of the same event waits, nor at a restart.
  - >-
    lvs-agent - a failing tracked script stays down when a reload replaces it, when it can no longer be started, and at a restart
    with an edited file.
  - lvs-agent - ``init_file`` creates a missing file at a reload too, and also for a ``FILE_CHECK``, as in keepalived.
