---
bugfixes:
  - >-
    short form - A ``track`` with a known proxy, such as ``{unit: haproxy, path: /status}``, is a check of health whatever its page is
    called, unless the page names a role. So the VIP stays when that page fails on all hosts. If such a page passes only on your active
    host, add ``fail_open: false`` to ``track`` before the upgrade.
  - short form - The ``name`` of a check, the ``query`` of a resolver and the instance of a known unit no longer make it a check of a role.
  - >-
    short form - The defaults of a VIP depend on that VIP alone. A service on another VIP no longer takes ``nopreempt``, ``finish_timeout``
    and the other defaults of a floating IP away, and another VIP's ``track``, ``directors`` or weight no longer changes its timers or its
    failback. A VIP without a service is thus a floating IP in any cluster, and neither it nor the VIPs that move with it fail back. To keep
    the failback, write ``preempt: true`` beside ``vip``.
minor_changes:
  - >-
    The playbook ``check`` and the first play of a cluster say in plain sentences what it will do by itself, and which keyword changes each
    rule. ``docs/defaults.md`` has the same for all defaults.
