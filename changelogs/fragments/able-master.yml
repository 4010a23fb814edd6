---
minor_changes:
  - >-
    Linked directors compare their checks and their IP forwarding. A master that cannot serve a service hands over to a director that
    can, and a worse one does not preempt. ``@lvs_agent peer_compare off`` turns this off.
bugfixes:
  - The command ``lvs-agent standby`` exits with status 2 if only an impaired director could take over.
