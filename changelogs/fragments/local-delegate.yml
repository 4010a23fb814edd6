---
bugfixes:
  - >-
    playbooks - with ansible-core 2.21 and ``ansible_connection: local`` on one host, tasks that ask several hosts in turn
    ran on the controller for the hosts after it. These got the controller's facts, for example.
