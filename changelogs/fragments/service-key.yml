---
bugfixes:
  - The guard of a change tells the IPv4 and the IPv6 service of one firewall mark apart. ``director_info`` and
    ``real_server_state`` name the IPv6 service ``FWM 5 IPv6``, as the verdict does, and it can be drained under keepalived.
