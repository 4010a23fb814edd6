---
breaking_changes:
  - >-
    agent - In a TCP service with ``redispatch``, as in the short form, a failed server whose check goes on getting bad responses loses its
    connections after 24 s if another server works. Before, clients that reused their connection got its errors for ever. If your servers
    fail their health page before a deploy and need longer to finish, write ``bad_response_timeout`` in the service after the upgrade; 0 is no limit.
minor_changes:
  - >-
    agent, director_standby - ``lvs-agent standby --now`` and the option ``now`` move all clients of a floating IP at once.
bugfixes:
  - >-
    agent, floating IP - A former master whose site gives bad responses resets a client as soon as that has got another response, and no
    longer after 15 s. A failed check resets nobody while it fails on the new master too.
