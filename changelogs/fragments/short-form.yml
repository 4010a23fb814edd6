---
major_changes:
  - >-
    ``lvs_cluster`` has a short form. A ``vip`` and ``services`` of the types ``http``, ``https``, ``tcp``, ``udp``,
    ``dns``, ``postgresql`` and ``mysql`` make a cluster with the recommended settings, and a ``vip`` with ``track``
    makes a floating IP. ``lvs.cluster.check`` writes the long form that it stands for.
minor_changes:
  - >-
    ``lvs_cluster`` takes ``interface: auto``, ``ADDRESS/auto`` and ``weight: by_order``, and its errors name the file
    and the line.
  - The preflight warns of a new ``virtual_router_id`` that another router on the network advertises.
bugfixes:
  - >-
    keepalived got a wrong argument for a script in ``lvs_cluster`` if a hexadecimal digit followed a ``$``, a quote or
    a backslash, as in ``$1``. The next play rewrites such a line.
