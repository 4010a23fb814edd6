---
minor_changes:
  - >-
    manual - Each subject has one page, which begins with an example and ends with its limits. The folder ``docs/howto`` is gone, so
    renew your bookmarks from ``docs/index.md``; Troubleshooting is ``docs/troubleshooting.md``.
