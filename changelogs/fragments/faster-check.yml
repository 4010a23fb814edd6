---
bugfixes:
  - check - a large cluster is checked several times faster, also at the start of ``site``.
