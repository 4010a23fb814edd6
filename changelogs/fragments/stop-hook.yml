---
bugfixes:
  - agent - a stop of the service leaves the VIPs in place if the agent was started with ``-V``, and the IPVS timeouts and announced routes with ``-I``.
  - command line - a command behind its options, as in ``lvs-agent -f FILE check``, is refused with a hint. It started an agent.
