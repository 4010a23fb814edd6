---
minor_changes:
  - playbooks, roles - many messages and some task names are reworded in plain English. Codes, keys and exit statuses are unchanged.
    For example, "The change was taken back by the director itself" is now "The director reverted the change automatically".
