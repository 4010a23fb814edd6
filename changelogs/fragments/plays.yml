---
minor_changes:
  - >-
    playbooks - an inventory may have only the names of the hosts. Each address in the VIP's network is then taken from the host's
    facts.
  - >-
    playbooks - ``site``, ``upgrade`` and ``rollback`` say before the verdict what they have changed on each host. ``drain`` ends
    with the number of connections that are left, and ``maintain`` with the directors that it has maintained. A good run no longer
    prints headings that announce a rollback, so some tasks have new names.
  - >-
    playbooks - a large cluster is checked several times faster, and ``site`` needs less CPU time on the controller.
  - >-
    director_standby - the states ``master`` and ``elected`` and the options ``routers`` and ``duration`` move single virtual
    routers for a limited time.
  - >-
    docs - one page explains failover, one lists the differences from keepalived, and one has the results of tests. The manual
    also covers virtual machines, Prometheus, patching the servers, and changing a VIP.
security_fixes:
  - >-
    playbooks - an error no longer prints a password that stands in the wrong place, such as a block that is indented too deeply
    or a mapping in a variable that takes a number. Messages and diffs also mask the password of a URL.
bugfixes:
  - >-
    plays and modules missed services of a large IPVS table if another network namespace of the director used IPVS too, as
    containers can. The verdict then reported that these had no server.
  - >-
    playbooks - a variable of yours such as ``change_stage`` or ``health_ports`` no longer disturbs a play. With ``-e
    change_stage=production``, ``site`` changed nothing and reported success.
  - >-
    playbooks - they run again, as in 1.2, without the password of a vault beside the importing playbook or at the top of a
    Molecule project, and with settings beside several importing playbooks. They warn of the files that they leave out.
  - >-
    playbooks - if a variable beside the importing playbook changes a cluster that is configured in the inventory, the warning
    ``shadowed-variable`` names it and both values. Version 1.3 took the new value in silence.
  - >-
    playbooks - if ssh, sudo or Python fails on a host, they print the reason and say what to repair. Some printed only ``error
    censored due to no log``.
  - >-
    upgrade - an agent hands over its connections before keepalived replaces it. With three directors and ``nopreempt``, undoing a
    harmful move gives the VIP back to the former master, and the play warns if it cannot.
  - >-
    verdict - after a change, an agent's earlier ``not-served`` is no longer shown for a service whose requests have all just been
    served.
  - >-
    director - an uninstall removes the services that a crashed agent has left in the IPVS table.
  - >-
    director - if the kernel lacks the scheduler ``mh`` or ``fo``, ``module-missing`` names another one.
  - >-
    check - the sysctls in ``check_dest`` are those that a play sets, and two equal passwords keep their own variables in
    ``long-form.yml``.
  - >-
    short form - the help for a wrong key, or for several values in one string, names what was meant, and is not repeated in the
    syntax of ``keepalived.conf``. A list of ports that is too long is refused at once.
