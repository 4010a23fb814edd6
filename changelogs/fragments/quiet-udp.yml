bugfixes:
  - A floating IP no longer slows down UDP flows to the host's own address, such as those of WireGuard or corosync. The rules of
    ``reply_from_vip`` made each of their packets several times as expensive.
