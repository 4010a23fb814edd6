---
minor_changes:
  - lvs-agent - takes about an eighth less memory and half the system calls when idle, and applies a changed weight sooner.
  - real_server - a first preparation starts its units without a reload of systemd.
