---
bugfixes:
  - >-
    short form - A ``track`` with a known proxy, such as ``{unit: haproxy, path: /status}``, is a check of health whatever its page is
    called, unless the page names a role. So the VIP stays when that page fails on all hosts. If such a page passes only on your active
    host, add ``fail_open: false`` to ``track`` before the upgrade.
  - short form - The ``name`` of a check, the ``query`` of a resolver and the instance of a known unit no longer make it a check of a role.
