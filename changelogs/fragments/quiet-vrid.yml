bugfixes:
  - Another cluster with the same ``virtual_router_id`` and none of our addresses no longer takes the VIP from all directors. Its adverts are
    discarded, and ``status`` warns.
