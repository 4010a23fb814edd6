---
minor_changes:
  - agent - ``check`` and the roles name the VIPs that linked directors cannot move safely (``not-compared``).
  - agent - the peer link also works if only one director can connect to the other. Both report ``link-one-way``.
bugfixes:
  - agent - the comparison of directors moved a NAT service without its gateway, or with those of other sync groups.
  - agent - a master yielded to a director whose kernel had refused a service, or lost the rules of ``snat`` or ``ports``.
  - agent - ``status`` forgot a refused service for up to 10 seconds whenever another service changed.
  - agent - the VIP moved when the backup was the first to look up the new server of a failed ``dns_pool``.
  - agent - ``restart`` lost a standby or its end, if the command came at the same time or the disk was read-only.
  - agent - the log of ``standby --for forever`` said "for inf s".
