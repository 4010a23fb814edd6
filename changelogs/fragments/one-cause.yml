minor_changes:
  - >-
    agent - One cause is one problem, however many services it hits. It names what the check has seen, and a remedy for that.
    The items of ``problems`` in ``status --json`` have the new keys ``cause``, ``remedy`` and ``subjects``.
    The metric ``lvs_agent_problem`` still has a sample for each subject.
  - >-
    doctor, verdict - They report a stuck process or an unusable IPVS table under the code that ``status`` has for it.
    ``engine-stuck`` now means only that the agent does not respond. ``status`` reports ``checks-pending``, as the verdict does.
  - >-
    doctor, verdict - They show each cause once, with all services and hosts that it hits. The verdict's ``two-holders`` is now
    ``two-masters``, as in ``status``; ``lvs_ignore_findings`` and ``lvs-agent explain`` take both names.
  - agent - ``dns-not-stored`` and ``ledger-not-stored`` are now reported as ``state-not-saved``, like every other file that cannot be written.
bugfixes:
  - >-
    verdict - It no longer counts a server as up that fails its check and is kept in service. For a service without servers it gives
    the check's result and a remedy for that, and no longer advises starting a service that runs.
