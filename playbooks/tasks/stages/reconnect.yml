---
# SPDX-License-Identifier: GPL-3.0-or-later
# A file of its own, because Ansible ignores `when` on this task.
- name: Close the connection, on which the next task would hang if the director has died
  ansible.builtin.meta: reset_connection
