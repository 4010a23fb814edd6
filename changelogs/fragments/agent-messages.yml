---
minor_changes:
  - >-
    agent - many messages of commands, checks and the log are reworded in plain English. Codes, status keys, log fields
    and the lines that imitate keepalived are unchanged.
