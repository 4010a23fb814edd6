---
minor_changes:
  - The status and ``doctor`` warn with ``not-reloaded`` while the configuration file, or a file that it includes, differs from what the agent runs.
bugfixes:
  - The summary of ``incident`` begins with the outages, and names failed tracked checks. A standby, a master that gives way and a lowered priority
    are no longer reported as lost adverts.
