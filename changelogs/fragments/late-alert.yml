bugfixes:
  - monitoring - the alert ``LvsVrrpLate`` ends 15 minutes after the last stall; before, it fired until the agent was
    restarted. It uses the new metric ``lvs_agent_vrrp_stalls_total``, so copy ``lvs-agent.rules.yml`` again.
