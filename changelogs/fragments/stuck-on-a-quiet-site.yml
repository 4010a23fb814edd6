---
bugfixes:
  - agent - On a quiet site, a server that had lost the VIP could keep its stuck clients until further clients came. The agent
    overlooked clients of its first second, and those that the kernel had not yet added to its totals.
