---
minor_changes:
  - site, upgrade, rollback - with ``--check``, the play ends with a summary of what would change on each host. An uninstall ends
    with a summary of what was removed.
  - site, upgrade, rollback, director - the steps are named tasks with conditions, in running order, and the same for any number of
    hosts. ``--list-tasks`` shows them, and Ansible prints those that it skips. The internal filter ``change_steps`` is gone.
