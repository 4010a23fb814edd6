---
breaking_changes:
  - >-
    short form - Every port in ``track`` is now tested on the VIP, and no longer only 14 well-known ones. If yours serves only the
    check, write the clients' port as ``client_port`` in ``track`` before the upgrade, or ``client_port: 0``. Otherwise the play and
    ``status`` warn with ``client-port-unknown``, or you get an error if no other TCP port is open on the VIP.
  - >-
    verdict - For a floating IP, the first line is ``the cluster serves`` only after a request or a handshake has been served. If
    ``track`` has only a unit or a script, name the port in ``lvs_verify_ports``. The exit status is as before.
minor_changes:
  - >-
    agent, floating IP - ``track`` and ``vrrp_track_check`` take ``virtualhost`` and ``probe``, as a service does.
bugfixes:
  - >-
    verdict, doctor, linked directors - A balanced web site that serves only its health page is reported. They request ``/`` in place
    of the check's URL. If ``/`` has never been served, they warn with ``probe-inconclusive``; name another page in ``probe`` then.
  - >-
    agent, floating IP - The VIP leaves a proxy that serves its health page but gives errors to clients, and that is critical if all
    hosts do. Each host requests ``/`` from its own site every 2 s, and the verdict, ``doctor`` and linked directors request it from the VIP.
  - >-
    agent, floating IP - A resolver that begins to answer queries to the VIP with REFUSED is reported as ``not-served``.
