---
# SPDX-License-Identifier: GPL-3.0-or-later
# Registers maintain_judged: the verdict on this director's cluster as it is now. It includes directors that --limit leaves out.
- name: Examine the directors of the cluster
  lvs.cluster.cluster_health_info:
    expected: "{{ health_expected }}"
    host: "{{ item }}"
    version: "{{ site_check.directors[item].version | default(omit) }}"
    ports: "{{ health_ports }}"
    requests: expected
    wait: "{{ maintain_waits | default(true) }}"
  loop: "{{ maintain_examined }}"
  delegate_to: "{{ item }}"
  register: maintain_probed
  no_log: true # one unreachable host would make Ansible print the results of all
  ignore_errors: true # a dead or broken director is no successor
  ignore_unreachable: true

- name: Judge the cluster
  lvs.cluster.cluster_verdict:
    step: maintenance
    expected: "{{ health_expected }}"
    results: "{{ dict(maintain_examined | zip(maintain_probed.results)) }}"
    after_change: true
    ignore: "{{ health_ignored }}"
    required: true
  register: maintain_judged
