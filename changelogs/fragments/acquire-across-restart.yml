---
bugfixes:
  - lvs-agent - without ``verify``, a restart while ``acquire`` ran for a changed VIP or command lost its result. After a
    failure, the VIP was never acquired and ``status`` showed no problem.
