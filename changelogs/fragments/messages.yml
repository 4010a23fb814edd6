---
minor_changes:
  - >-
    Many messages of the agent, the playbooks and the configuration check, and some task names, are reworded in plain English.
    For example, "The change was taken back by the director itself" is now "The director reverted the change automatically".
    Codes, status keys, log fields and the lines that imitate keepalived are unchanged.
