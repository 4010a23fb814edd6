---
bugfixes:
  - >-
    The playbooks run again, as in 1.2, without the password of a vault beside the importing playbook or at the top of a Molecule project, and
    with settings beside several importing playbooks. They warn of the files that they leave out.
  - >-
    If a variable beside the importing playbook changes a cluster that is configured in the inventory, the warning ``shadowed-variable`` names it
    and both values. Version 1.3.0 took the new value in silence.
