---
bugfixes:
  - verdict - after a change, an agent's earlier ``not-served`` is no longer shown for a service whose requests have all just been served.
