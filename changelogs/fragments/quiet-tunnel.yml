minor_changes:
  - >-
    real_server - TUN over ``tunl0`` no longer switches ``net.ipv4.conf.all.rp_filter`` off. It sets the loose mode on that device alone, and
    restores the host's own value. If that is 1, and the tunnel's packets arrive on an interface that has no route back to the
    director, set that interface's ``rp_filter`` to 2 before you upgrade.
    To take a server of several TUN clusters back to 1.5, run the play for all of them together.
