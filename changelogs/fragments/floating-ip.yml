---
minor_changes:
  - >-
    short form - ``track`` takes several units and ports, and each VIP can have its own ``track``.
bugfixes:
  - >-
    agent - a tracked check finds an application that is bound only to the VIP or to the host's own address.
  - >-
    agent - with ``yield_on_failure``, a host whose application is dead gives the VIP to one whose check merely fails, and a
    master that recovers in time keeps it.
  - >-
    short form - a check in ``track`` uses the ``port`` beside it, and the owner of an address gets no ``nopreempt``.
  - >-
    short form - with keepalived, the master repeats its announcements, so that the VIP works after a pause of its host. A
    ``track`` that can never pass is reported.
  - >-
    check - there are warnings for ``/readyz`` on port 6443 without TLS, for a ``vrrp_track_check`` whose weight is too small for
    a failover, and for VIPs that have different checks but move together.
  - >-
    check - a script that was saved with Windows line ends cannot start, so the VIP never left a dead service. ``check``, the
    sandbox, ``site`` and ``lvs-agent check`` now name the line ends, and refuse a tracked script that is started by its ``#!``
    line.
  - >-
    director - with keepalived up to 2.3.1, apostrophes in the arguments of a script were lost, and so were backslashes in a
    tracked ``unit`` or ``path``.
