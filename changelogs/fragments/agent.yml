---
minor_changes:
  - agent - ``yield_on_failure`` in a ``vrrp_script`` or ``vrrp_track_check`` moves the VIP also with ``nopreempt``, and keeps it
    served if all directors fail.
  - agent - ``status`` and the status page say why each instance is or is not master (keys ``why`` and ``priority_reasons``).
  - agent - directors that are also DR servers work without the roles. A backup no longer schedules the master's packets again.
  - agent - ``doctor`` measures whether clients are served, by requests and the kernel's counters, and says what it has only
    inferred.
  - agent - ``check`` and ``doctor`` report what plays know about one director, such as a local server without the VIP.
  - agent - ``doctor`` prints the file's warnings.
  - agent - ``check`` warns of a ``floor`` above the number of servers.
  - agent - the problem ``vrrp-adverts-dropped`` names the interface, ``rp_filter`` or firewall that causes two masters.
  - agent - a damaged file of stored state is kept as ``NAME.damaged``, and reported as ``state-damaged``.
  - agent - scripts get the ``HOME``, ``USER`` and ``LOGNAME`` of their user, unless the unit sets others.
  - agent - the log of a stop names the process that asked for it, and the scripts that run at that moment.
  - agent - in a container, ``status`` warns of a macvlan that learns routes from IPv6 router advertisements.
bugfixes:
  - agent - a master that loses ip_vs yields within 12 s instead of 20.
  - agent - without ``verify``, a restart while ``acquire`` ran for a changed VIP or command lost its result. After a failure, the
    VIP was never acquired and ``status`` showed no problem.
  - agent - when hundreds of virtual routers became master at once, the first ones sent no further advert until the last one had
    its addresses.
  - agent - ``reload`` and ``restart`` are refused while the agent stops. They could leave it master without an IPVS table.
  - agent - ``restart`` lost a standby or its end, if the command came at the same time or the disk was read-only.
  - agent - ``status`` forgot a refused service for up to 10 seconds whenever another service changed.
  - agent - the log of ``standby --for forever`` said "for inf s".
  - agent - unicast adverts of a peer to the wrong address, as with IPv6 without ``unicast_src_ip``, are reported as a problem.
  - agent - a prefix length after a single address, such as a ``unicast_peer``, is accepted.
  - agent - ``-V`` and ``-I`` also hold when the agent is killed.
  - agent - announcements and host routes that a network manager deletes return at once, not after up to 10 seconds.
  - agent - ``check`` only warns of a certificate or key that the machine does not have. A reload still refuses it.
  - dns_pool - a dead first name server, one without EDNS, or a truncated additional section kept servers out.
  - dns_pool - a draining server is checked, and a dead one loses its clients.
  - dns_pool - every lookup failed in the agent of ``make build/lvs-agent``, which lacked dnspython.
  - drain - a drain that was given on a backup, or arrived after a partition, could take the master's last server. It is now
    refused, or deferred (``drain-deferred``).
  - drain - a failing server that ``floor`` or ``retry`` holds no longer counts as one that remains.
  - drain - a returning or reinstalled director could undo a later drain. The drain now holds, with the problem
    ``commands-conflict``.
  - drain - drains that version 1.0 stored are shared with the other directors.
  - drain - drains outlast a change of engine.
  - drain - a step of the clock cut the connections of a draining server.
  - drain - ``undrain`` returns the server however that is spelled.
  - drain - ``undrain`` fails while a file in ``maintenance_dir`` drains the server.
  - packages - ``dpkg -i`` of ``lvs-agent-keepalived`` keeps its unit on Debian 13.
  - packages - a purge of ``lvs-agent-keepalived`` leaves no link behind.
