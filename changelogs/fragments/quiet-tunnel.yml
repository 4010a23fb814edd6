minor_changes:
  - >-
    real_server - TUN over ``tunl0`` no longer switches ``net.ipv4.conf.all.rp_filter`` off. It sets the loose mode on that device alone, and
    restores the host's own value.
