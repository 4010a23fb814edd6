---
bugfixes:
  - lvs-agent - a real server, tracked script, check, process or BFD session that is down stays down after an edit, a reload, a restart or the
    death of a process. Dynamic weights, slow starts and ``preempt_delay`` continue, and notify scripts do not run again.
  - lvs-agent - a reload runs ``quorum_down`` of a removed service before ``quorum_up`` of a new one.
  - lvs-agent - a reload that changes a sync group during a failback no longer leaves an instance at priority 1.
  - lvs-agent - a drain no longer fails ``data_path`` checks, and cuts no connection when it makes the backup pool take over.
  - lvs-agent - with ``mh-fallback``, a director that starts while a server is drained or down hashes like the other directors.
  - lvs-agent - ``quorum_of`` with ``ha_suspend`` no longer keeps a director in FAULT after its servers have recovered.
  - lvs-agent - a stop and ``withdraw --wait`` no longer take live traffic for idle.
  - lvs-agent - a tracked script that hangs runs at every interval, so it is noticed as early as by keepalived.
  - director role - set ``net.ipv4.vs.expire_quiescent_template`` for a backup pool with persistence and ``inhibit_on_failure``, so that clients
    leave a failed server. ``lvs-agent check`` and ``status`` warn where it is missing.
