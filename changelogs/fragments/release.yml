---
release_summary: >-
  A cluster now takes four lines, and gets the recommended settings for its kind of service. A split brain is reported by
  default, and a play no longer reverts a change for a fault that the change cannot have caused. If you copied the quick
  start of 1.2, change its health check as described below, because pages that take over a second make it remove every server.
breaking_changes:
  - >-
    The playbooks now read ``group_vars``, ``host_vars`` and ``files`` beside a playbook of yours that imports them. Version 1.2 ignored
    them, so preview the first run with ``--check --diff``.
  - >-
    On a director with a UDP service that lacks ``ops``, the role sets ``net.ipv4.vs.expire_nodest_conn``. The setting applies to TCP too.
    Connections to a failed server are then reset instead of stalling, unless the service has ``inhibit_on_failure``.
known_issues:
  - >-
    With NAT, or with a scheduler such as ``wlc``, a crash of the master can break the connections of its last seconds.
  - >-
    With the agent, the short form uses the scheduler ``mh``. A server that passes its checks but drops the packets for the VIP keeps
    its full share of new clients, whereas ``wlc`` gives it few. Linked directors report ``not-served``. Drain the server until it
    is repaired, or add ``TCP_CHECK: {data_path: true}`` to the service, which takes such a server out.
  - >-
    If no probe of a service has ever passed and the service has few clients, ``lvs-agent status`` does not report that it is
    unreachable. Run ``lvs.cluster.verify``, which also examines the real servers.
  - >-
    If you add an allow-list to the servers of a service without traffic, the directors report the critical problem ``not-served``
    until a client connects. Admit the directors too.
  - >-
    If a server allows each address only a few requests a second, a probe can make its health check fail, so that the server
    gets no clients for some seconds. Exempt the directors from such a limit.
  - >-
    A drain counts a server that a reload has just added as working, also before its first check. Wait for that check before you
    drain the last other server, or set ``alpha``.
  - >-
    Without the peer link, a split brain in which no adverts arrive is not reported for an instance with ``vmac_xmit_base``,
    with ``use_vmac`` and unicast, or with ``acquire``.
  - >-
    A server that fails by coincidence during a change of the engine, a VIP or a route makes the play revert that change. Run the
    play again.
