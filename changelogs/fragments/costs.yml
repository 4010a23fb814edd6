---
security_fixes:
  - >-
    director, real_server and drill roles - A block that is indented under the wrong variable is refused without printing it.
    Ansible's validation of arguments printed it with its passwords. ``ansible-doc`` now lists a role's variables under the entry point
    ``variables``.
  - >-
    agent - A real server can no longer hold up the checks with a long integer in an HTTP/2 header (CVE-2026-59980 of hpack), nor a
    name server the lookups of ``dns_pool`` with chains of pointers (CVE-2026-114605 of dnspython).
bugfixes:
  - >-
    agent - The process of the peer link no longer grows. It grew by up to 300 MB a day while the other
    director was stopped. Frequent requests no longer make the agent grow either.
  - agent - ``fmt`` and ``convert --to yaml`` need time in proportion to the size of the file.
  - short form - A ``port`` with more than 10,000 ports is refused at once, in ``services`` and in ``track``.
  - agent - ``mark-shared`` is also reported if the first server of the other service is of another family and uses TUN.
minor_changes:
  - agent - ``check`` needs two thirds of its former time for a small file.
  - agent - ``simulate`` is faster with many services, and ``completion`` no longer delays a new shell.
  - playbooks - A real server is sent only its own part of the cluster, which saves the controller much time with many servers.
  - playbooks - A host that cannot be asked is shown as ``ok`` with a warning, because Ansible deprecates skipping by an action.
  - agent - It needs 10 MB less memory, because it loads only the parts of pyroute2 that it uses.
