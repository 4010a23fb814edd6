---
minor_changes:
  - The status and ``doctor`` warn with ``not-reloaded`` while the configuration file, or a file that it includes, differs from what the agent runs.
