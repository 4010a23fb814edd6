---
bugfixes:
  - check - the sysctls in ``check_dest`` are those that a play sets, and two equal passwords keep their own variables in ``long-form.yml``.
  - >-
    short form - the help for a wrong key, or for several values in one string, names what was meant. A list of ports that is too long for
    ``keepalived.conf`` is refused at once.
  - A warning about a value in ``lvs_cluster`` is no longer repeated with advice in the syntax of ``keepalived.conf``.
