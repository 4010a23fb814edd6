---
bugfixes:
  - agent - if C(version), C(digest), C(net_namespace) or one of some other keywords stands twice, the first one applies, as in
    keepalived. With two different C(version) lines, the agent and keepalived were both master.
  - agent - if the tracked script of a sync group fails at the start, C(notify_fault) runs for every member.
  - agent - an instance with C(unicast_peer) is served under C(vrrp_strict), as keepalived 2.2.7 does.
  - agent - if a C(virtual_server) stands twice, the real servers of both blocks are served, as in keepalived.
