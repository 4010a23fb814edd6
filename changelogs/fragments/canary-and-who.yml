minor_changes:
  - The playbooks ``drain`` and ``weight`` take groups and lists. With ``drain_switch_to``, one command switches between blue and green servers.
  - A drain, weight, standby, takeover, election and revision records its user, its time and an optional reason (``--reason``, ``drain_reason``,
    ``weight_reason``, ``lvs_reason``). The status, the lists and the log show them. An election is now the log event ``elected``.
  - The playbook ``rollback`` takes the lock from a play that only waits for a drain.
bugfixes:
  - The commands ``weight`` and ``simulate`` say that ``wlc`` may give a small weight no request beside keep-alive clients, and name ``wrr``.
breaking_changes:
  - Sticky clients stay with a drained server while the drain waits, so a deploy no longer ends their sessions at once. It may take the whole
    ``drain_timeout`` for each server. To move them at once, use ``drain_state=maintenance`` or ``lvs-agent drain --move-sticky``.
  - A task of ``real_server_state`` that waits for a drain fails if somebody returns the server to service meanwhile.
