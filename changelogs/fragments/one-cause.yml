minor_changes:
  - >-
    agent - one cause is one problem, however many services it hits. It names what the check has seen, and a remedy for that.
    The items of ``problems`` in ``status --json`` have the new keys ``cause``, ``remedy`` and ``subjects``.
    The metric ``lvs_agent_problem`` still has a sample for each subject.
  - >-
    doctor and the verdict report a stuck process or an unusable IPVS table under the code that ``status`` has for it.
    ``engine-stuck`` now means only that the agent does not respond. ``status`` reports ``checks-pending``, as the verdict does.
