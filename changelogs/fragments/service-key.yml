---
bugfixes:
  - The guard of a change tells the IPv4 and the IPv6 service of one firewall mark apart. ``director_info`` and
    ``real_server_state`` name the IPv6 service ``FWM 5 IPv6``, as the verdict does, and it can be drained under keepalived.
  - The verdict reports DR and TUN servers whose gateway is a director that drops their responses (``no-way-back``).
  - The verdict and ``doctor`` find NAT responses that Docker's ``FORWARD`` policy drops, and print the rule that accepts them.
  - The verdict calls a drained server drained. An unknown master of a VIP is an error, and so is an unprepared server that gets
    clients from any director.
  - A real server that changes from NAT or TUN to DR under traffic no longer loses its new clients. The director gets a host
    route to it, with protocol number 77.
  - The guard of a change runs new and changed health checks itself, with either engine. A wrong check with retries or a long
    ``delay_loop`` is reverted on the first director, and the rejection has its result.
minor_changes:
  - The variable ``lvs_accept_regressions`` names services and real servers that a change may take out of service.
