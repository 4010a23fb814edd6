minor_changes:
  - >-
    ``type: dns`` takes out a resolver that has lost its upstream while another one answers. For that, the new
    ``UPSTREAM_CHECK`` asks each server for a new name every 10 s; ``UPSTREAM_CHECK: false`` turns it off.
    If all resolvers lose their upstream, ``status`` warns with ``upstream-lost``.
  - >-
    ``TCP_CHECK`` has ``half_open``, with which the application never sees the check. The short form sets it on the ports
    22 and 2222, where checks used up OpenSSH's ``PerSourcePenalties``.
  - >-
    A failed check names the address that it asked, quotes a wrong response instead of reporting silence, and says if the
    server wants TLS, no TLS, a site's name or HTTP/1.1.
bugfixes:
  - A stopped UDP server with several ports no longer passes its checks because Linux limits its ICMP errors.
  - >-
    ``query`` asks for an address instead of the SOA record, which dnsmasq refused for its own names and never cached.
    In ``track`` it is sent once a second instead of five times.
  - >-
    A default of a type no longer defeats a keyword in silence. For example, ``ops`` in ``type: udp`` spreads a sender's
    datagrams, and weights count in ``type: dns``. Where the default stays, the play warns (``keyword-without-effect``).
  - "``udp-clients-stay`` also warns of a UDP service with one server, whose clients stay with it after it is replaced."
  - >-
    Under SELinux, keepalived may connect to the ports of ``track``, and the play warns that it cannot track a unit.
