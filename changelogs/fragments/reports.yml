---
minor_changes:
  - The status and ``doctor`` warn with ``not-reloaded`` while the configuration file, or a file that it includes, differs from what the agent runs.
bugfixes:
  - The summary of ``incident`` begins with the outages, and names failed tracked checks. A standby, a master that gives way and a lowered priority
    are no longer reported as lost adverts.
  - The remedy for failed requests in ``status``, ``doctor`` and ``verify`` follows from the way in which they failed and from the forwarding method.
    The status names the real server that gives a bad response.
  - The status page shows the present reason for the state of a virtual router, keeps its problems during a pause, counts failing servers apart, and
    keeps a failing service in view. Its filter finds ``up, idle``, takes ``:80`` as a whole port, and follows the browser's Back button.
