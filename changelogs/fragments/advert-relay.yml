---
minor_changes:
  - agent - a peer link on the VIP's network now prevents and ends a split brain. If a switch or a firewall drops the adverts, the link carries
    their copies, and both directors warn with ``adverts-relayed`` until adverts pass again. A full partition still causes a split brain.
