bugfixes:
  - "``run`` and ``track`` follow the daemon of a unit that systemd still calls active: that of an init script, and the parts of an umbrella such as
    Debian's ``postfix``, ``postgresql`` and ``openvpn``. A unit in which the agent has never seen a daemon passes as before. Unless a port or a
    process is tracked too, it gets the warning ``unit-unwatched``, and a play refuses to add it."
  - With ``run``, the other host no longer starts a unit whose daemon has survived its stop, or a one-shot unit whose stop command has failed. If
    such a command always fails, write ``ExecStop=-COMMAND`` before the upgrade, or each planned move stops there.
  - "``acquire`` and ``verify`` run once for VIPs that move together and have the same commands."
minor_changes:
  - "``lvs-agent is-master [VIP]`` tells a cron job of any user by its exit status whether this host is master. ``/master/NAME`` takes a VIP too."
