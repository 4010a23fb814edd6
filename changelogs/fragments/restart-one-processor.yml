---
bugfixes:
  - agent - on a host with one processor, C(lvs-agent restart) could delay adverts until the backup took over.
