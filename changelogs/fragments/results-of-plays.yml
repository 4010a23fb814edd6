---
minor_changes:
  - >-
    ``site``, ``upgrade`` and ``rollback`` say before the verdict what they have changed on each host, such as a server's weight. ``drain`` ends
    with the number of connections that are left, and ``maintain`` with the directors that it has maintained.
  - A good run prints no heading that announces a removal, a rollback or a revert. Some tasks have new names for that.
