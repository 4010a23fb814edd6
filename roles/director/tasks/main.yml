---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check the variables of the role
  lvs.cluster.role_variables_info:
    role: director
  tags: [always]

- name: Check whether the director is to stay
  ansible.builtin.include_tasks: absent.yml
  when: director_state == 'absent'

# The playbooks of the collection set lvs_director_change, and have inspected the director. In another play, anything may differ.
- name: Set up the director
  when: director_state != 'absent'
  vars:
    lvs_director_differs: "{{ lvs_inspection.differs if lvs_director_change is defined else ['agent', 'announce'] }}"
    lvs_director_manages_key: >-
      {{ (lvs_director_description.peer_link | default(lvs_director_description.vip is defined or lvs_director_description.services is defined) | bool
      and lvs_director_description.global_defs.peer_key is not defined)
      or 'file:/var/lib/lvs-cluster/peer.key' in lvs_director_description | string }}
    lvs_director_needs_key: "{{ lvs_director_change.lacks_key | default(false) if lvs_director_change is defined else lvs_director_manages_key }}"
  block:
    - name: Gather the facts that tell the network of the VIP
      ansible.builtin.setup:
        gather_subset: [min, network]
      when:
        - ansible_facts.interfaces is not defined
        - lvs_director_description is mapping
        - lvs_director_description.vip is defined or lvs_director_description | string is search("['/]auto[' ]")

    - name: Provide nft, unless the preflight has
      ansible.builtin.include_tasks: nftables.yml
      when:
        - lvs_director_change is not defined
        - director_engine == 'agent'
        - director_service_manager != 'container' # such as the sandbox, which must download nothing

    - name: Provide conntrackd, unless the preflight has
      when:
        - lvs_director_change is not defined
        - director_service_manager != 'container'
        - lvs_director_description.conntrack_sync | default(lvs_director_description.global_defs.conntrack_sync | default(false)) | bool
      block:
        - name: Install conntrackd
          ansible.builtin.include_tasks: conntrackd.yml

        - name: Refuse a host without conntrackd
          ansible.builtin.fail:
            msg: conntrack_sync needs conntrackd, which could not be installed. Install the package conntrackd, or conntrack-tools.
          when: lvs_lacks_conntrackd | bool

    - name: Provide the key of the peer link
      ansible.builtin.include_tasks: peer_key.yml
      when: lvs_director_needs_key | bool

    - name: Provide keepalived
      ansible.builtin.include_tasks: keepalived.yml
      when:
        - director_engine == 'keepalived'
        - "'agent' in lvs_director_differs"

    - name: Install the files on a host without systemd
      ansible.builtin.include_tasks: install.yml
      when: director_service_manager != 'systemd'

    - name: Apply the revision
      ansible.builtin.import_tasks: commit.yml
      when: director_service_manager == 'systemd'

    - name: Confirm the change of a master if clients are served
      ansible.builtin.include_tasks: witness.yml
      when:
        - director_service_manager == 'systemd'
        - lvs_director_change.witnesses | default({}) | length > 0

    - name: Provide BIRD
      ansible.builtin.include_tasks: bird.yml
      when: lvs_director_description.announce is defined

    - name: Announce the VIPs to the routers
      lvs.cluster.director_announce:
        description: "{{ lvs_director_description }}"
        service_manager: "{{ director_service_manager }}"
      when: lvs_director_description.announce is defined or 'announce' in lvs_director_differs
