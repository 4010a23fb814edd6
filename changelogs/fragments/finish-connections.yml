minor_changes:
  - >-
    A floating IP that moves from a living host breaks no TCP connection. The old host finishes them for up to
    ``finish_timeout`` (300 s in the short form), and then resets the rest. ``maintain`` and ``lvs-agent standby --wait``
    wait for that, and ``status`` counts what is left. ``finish_timeout: 0`` turns it off.
