minor_changes:
  - >-
    agent - ``status`` and the status page say why a server does not have its configured weight. In ``status --json``,
    each server has ``reasons``, and a ``limit`` while its connections are limited.
bugfixes:
  - >-
    agent - the status showed weights that the kernel did not have for a failed UDP server, for a server that DNS had
    dropped, and on a backup that is a real server. The status page showed a server with a deferred drain as drained.
