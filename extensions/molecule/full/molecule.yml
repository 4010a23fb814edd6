---
# SPDX-License-Identifier: GPL-3.0-or-later
# Whole hosts: guests with systemd, sshd and real ip_vs, reached by ssh. With LVS_MOLECULE_INVENTORY, hosts of your own.
# Each scenario has all its settings, because Molecule finds a shared config.yml only in a checkout.
scenario:
  test_sequence:
    - destroy
    - syntax
    - create
    - prepare
    - converge
    - idempotence
    - side_effect
    - verify
    - cleanup
    - destroy
prerun: false
ansible:
  executor:
    backend: ansible-playbook
    args:
      ansible_playbook:
        - --inventory=${LVS_MOLECULE_INVENTORY:-inventory/}
  env:
    # The collection in a checkout, or the installed one that has this file.
    ANSIBLE_COLLECTIONS_PATH: ${MOLECULE_PROJECT_DIRECTORY}/.ansible/collections:${MOLECULE_SCENARIO_DIRECTORY}/../../../../../..
  cfg:
    defaults:
      callback_result_format: yaml
dependency:
  name: galaxy
  enabled: false
verifier:
  name: ansible
