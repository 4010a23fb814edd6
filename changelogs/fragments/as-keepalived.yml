---
minor_changes:
  - lvs-agent - called as ``keepalived``, by a link or as ``lvs-agent keepalived``, its processes have that name, its log also has
    keepalived's lines such as ``Entering MASTER STATE``, and SIGHUP skips the mistakes that a start skips.
  - lvs-agent - each of several agents on a host has directories of its own, named after its network namespace, ``instance`` and pid
    file. Commands reach the agent of their namespace, or the one that ``--agent`` names. Stored state of a single agent stays where it is.
  - lvs-agent - a configuration without scripts starts no helper process, and an idle agent makes fewer system calls.
  - lvs-agent - repeated reloads of a large configuration are faster, and so is a failback with more than 10,000 connections.
bugfixes:
  - lvs-agent - a starting agent no longer removes the IPVS services of another, or is refused for a pid file with the same base name.
    Its run directory is removed when it stops.
  - lvs-agent - without ``-n`` the command returns only when the pid file exists, and dumps cause ``IN_CLOSE_WRITE`` under their own name.
  - lvs-agent - the status page and mail alerts go on working when an upgrade replaces Python, and ``status`` and ``doctor`` report ``python-replaced``.
