---
minor_changes:
  - peer link - connections survive a failover from a master that was only briefly paused, stalled or unheard.
  - peer link - backups send requests through the master twice a minute. A lasting failure is the critical problem ``not-served``
    and the alert ``LvsNotServed``, and moves no VIP.
  - peer link - it also works if only one director can connect to the other. Both report ``link-one-way``.
  - peer link - ``lvs-agent check`` and the roles name the VIPs that linked directors cannot move safely (``not-compared``).
bugfixes:
  - peer link - the comparison of directors in 1.1 could turn one failed service into a total, lasting outage. The VIP could go to
    a broken third director, stay on a master that served nothing, or move without end. It now goes only to a director that has
    proved itself, and the file decides again when that director is no longer better or the link is lost.
  - peer link - the comparison moved a NAT service without its gateway, or with those of other sync groups.
  - peer link - the comparison overruled tracked weights and ``quorum_of``.
  - peer link - a master yielded to a director whose kernel had refused a service, or lost the rules of ``snat`` or ``ports``.
  - peer link - the VIP moved when the backup was the first to look up the new server of a failed ``dns_pool``.
  - peer link - a returning director delayed a failover by up to a minute.
  - peer link - a returning director preempted an equal priority.
  - peer link - ``takeover``, its end, and a handover for a failed service reset the youngest connections.
  - peer link - the end of a ``takeover`` gave the VIP to a director that could not serve.
  - peer link - ``standby`` is refused if the other director has lost its ping nodes.
  - peer link - a director in standby replaces a master that has lost all its servers.
  - peer link - the priorities decide when all directors start at the same time.
