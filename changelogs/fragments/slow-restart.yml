---
bugfixes:
  - agent - systemd's watchdog no longer kills a new version after 30 seconds while it starts on an overloaded director.
