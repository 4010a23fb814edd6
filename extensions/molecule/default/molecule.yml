---
# SPDX-License-Identifier: GPL-3.0-or-later
# Two directors and two real servers as namespaces on one switch; nothing of this machine's own network or files is
# touched. No systemd and no ip_vs: the directors' agents run VRRP only.
# Each scenario has all its settings, because Molecule finds a shared config.yml only in a checkout.
prerun: false
ansible:
  executor:
    backend: ansible-playbook
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_SCENARIO_DIRECTORY}/inventory/hosts.yml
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
scenario:
  test_sequence: [destroy, syntax, create, converge, idempotence, side_effect, verify, destroy]
