---
minor_changes:
  - >-
    agent - it needs about an eighth less memory, and half the system calls when idle. Reloads of a large
    configuration are faster.
  - >-
    agent - called as ``keepalived``, by a link or as ``lvs-agent keepalived``, its processes have that name, its log also has
    keepalived's lines such as ``Entering MASTER STATE``, and SIGHUP skips the errors that a start skips.
  - >-
    agent - each of several agents on a host has its own directories. Commands reach the agent of their network namespace, or the one
    that ``--agent`` names. The stored state of a single agent stays where it is.
  - agent - ``floor`` accepts a percentage, such as ``floor 50%``.
  - >-
    command line - ``check``, ``dump`` and ``simulate`` read ``lvs_cluster`` from a YAML file if it needs no inventory and PyYAML is
    installed. ``check`` notes health checks that run at the default ``delay_loop`` of 60 seconds.
  - command line - ``drain`` and ``weight`` take a server as ``status`` prints it, and ``ipvs`` takes ipvsadm's options, such as ``-Ln``.
  - >-
    command line - ``status --check`` is a Nagios plugin, ``explain`` knows every problem code, and ``unit`` prints a systemd unit
    for an installation by pip.
  - >-
    command line - the help is grouped by task, and a mistyped command or option gets a suggestion. Durations take units (``--for 30m``).
    ``--json`` works wherever there is JSON. ``FILE`` defaults to the running agent's file.
  - floating IP - with ``reset_connections``, clients that wait on the VIP get a TCP reset when it moves.
  - floating IP - the manual has a recipe for Patroni. ``standby_status`` in a ``vrrp_track_check`` keeps replicas from raising an alert.
  - >-
    maintenance - ``lvs-agent standby`` takes ``--for forever`` (``seconds_left`` in the status is then null), and covers instances
    that are added later. It shows as the warning ``in-standby``, with the alert ``LvsStandbyForgotten``.
  - >-
    maintenance - with a peer link, a standby begins when the other directors have fetched the connections. After it, the director
    takes over only when it has its checks' results and the connections. A master in standby also yields to a director with ``nopreempt``.
  - manual - it is shorter, uses the common terms, and has new pages on concepts, on choosing a method, and on all variables.
  - >-
    modules - those that only read end in ``_info``. ``director_look`` is ``director_drift_info``, ``cluster_probe`` is
    ``cluster_health_info``, ``real_server_probe`` is ``real_server_health_info``, and ``incident_log`` is ``incident_log_info``.
    The old names keep working.
  - modules - the option ``only`` of ``real_server`` limits a change to some clusters.
  - >-
    monitoring - real servers and services have names (``snmp_name``, in YAML also ``name``) in the status, its page, logs, the
    verdict, incident reports, the dashboard and two info metrics. ``drain``, ``undrain``, ``weight`` and ``simulate`` accept them.
  - >-
    monitoring - the status has each server's time in its state, transitions, last failure and progress towards ``rise``, and each
    service's method and scheduler.
  - >-
    monitoring - the status, its page, the metrics and ``doctor`` have one list of problems. New ones include ``server-flapping``,
    ``checks-failing``, ``notify-script-failed``, ``vrrp-foreign-master`` and a dead routing daemon.
  - peer link - the file of a ``peer_key`` is read again while another director does not respond.
  - playbooks - a change is also reverted if the kernel refuses a service, address or route after it, or checks cannot be made.
  - playbooks - ``lvs_accept_regressions`` names services and real servers that a change may take out of service.
  - playbooks - replacing a file that was edited on a director causes a warning that shows the edited values.
  - >-
    playbooks - they print less. A rejected change or a failed verdict appears once, with its cause in the first line, and ``--diff``
    only names generated scripts and units.
  - >-
    verdict - it warns of a UDP server that may reply from the wrong address (``udp-wildcard``), of checks that have not run yet
    (``checks-pending``), and of a director that lacks a drain or a weight (``overrides-differ``). ``lvs-agent doctor`` warns of a
    service on an address that no instance has (``no-holder``).
