---
minor_changes:
  - The playbooks accept an inventory that has only the names of the hosts. They take each address in the VIP's network from the host's facts.
bugfixes:
  - >-
    If ssh, sudo or Python fails on a host, the playbooks print its reason. Some of them printed only ``error censored due to no log``, or a
    remark on facts.
