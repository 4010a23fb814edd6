---
bugfixes:
  - >-
    short form - With ``type: udp``, a server that drops pings gets clients. The ping has the new keyword ``optional``, and counts only
    on a server that has once answered, which the agent stores in ``pings.json``. The next play shows the keyword as a change.
