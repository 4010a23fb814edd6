---
minor_changes:
  - director role - ``peer_link`` in the cluster configuration links the directors and synchronises their connections. The role
    creates the key and copies it between the directors.
  - maintain playbook - takes the directors one at a time through standby, your tasks, a reboot and the verdict.
  - lvs-agent - ``standby`` survives a reboot, takes ``--for forever``, and shows as the warning ``in-standby`` with the alert
    ``LvsStandbyForgotten``. For a standby without a time limit, ``seconds_left`` in the status is null.
  - lvs-agent - at the end of a standby, a director with a peer link takes over only when it has its checks and the connections.
  - lvs-agent - with a peer link, ``standby`` first lets the other directors fetch the connections. ``peers.handing_over_to`` in
    the status names those that still fetch.
  - lvs-agent - the file of a ``peer_key`` is read again while another director does not respond.
  - lvs-agent - ``standby`` fails if the director that takes over has priority 1, as one in standby has. It covers instances that
    are added later, and a master in standby hands over to a returning director with ``nopreempt``.
bugfixes:
  - lvs-agent - a planned handover lost quiet connections that were very new, that reused a client's port, or that were older than
    the TCP timeout of IPVS.
