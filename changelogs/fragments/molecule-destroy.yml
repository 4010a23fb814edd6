---
bugfixes:
  - >-
    Molecule scenario ``default`` - ``molecule destroy`` and ``molecule test`` could kill unrelated containers as root, and
    ``molecule converge`` could enter an unrelated process's namespaces, if the scenario's hosts had ended after an hour or at a
    reboot. If you have copied the scenario, copy ``hosts.sh`` again and run ``molecule destroy``.
