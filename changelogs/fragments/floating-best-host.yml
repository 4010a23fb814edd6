bugfixes:
  - >-
    short form - a floating IP no longer leaves a working site when its check of health fails on all hosts. The VIP stays
    on the best host, and one host has it before any application runs. A database, a script, and any port or page that
    may ask for the primary still fail closed. ``fail_open`` in ``track`` chooses, and the play warns where it cannot
    tell (``track-fails-closed``).
  - >-
    short form - an error of the health page that lasts less than 3 s, and a link that is down for less than 1.8 s, no
    longer move a floating IP. A lasting error therefore moves it after 3 s instead of at once.
  - agent - a backup that wakes from a pause listens for the master before it takes the VIP.
  - >-
    agent - with ``yield_on_failure``, a host whose application is dead gives the VIP to one whose check merely fails, and
    takes no offer itself. A master that recovers withdraws its offer.
  - >-
    short form - with keepalived, the master repeats its announcements, so that the VIP works after a pause of its host.
    A ``track`` that can never pass is reported.
  - >-
    short form - ``check`` warns if ``/readyz`` on port 6443 is requested without TLS, a check in ``track`` uses the ``port``
    beside it, and the owner of an address gets no ``nopreempt``.
  - >-
    agent - an ``HTTP_GET`` that meets a server with TLS says so.
  - >-
    ``check`` warns of a ``vrrp_track_check`` whose weight is too small for a failover, and of VIPs that have different
    checks but move together.
minor_changes:
  - short form - ``track`` takes several units and ports, and each VIP can have its own ``track``.
  - agent - ``yield_after`` in a ``vrrp_script`` or ``vrrp_track_check`` says how long a failure must last before the master yields.
