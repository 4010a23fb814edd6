bugfixes:
  - With ``redispatch``, clients no longer hang if a firewall rejects them with a reset while others connect, or if a program keeps crashing. They
    are refused, and can try another address.
minor_changes:
  - On a floating IP whose ``track`` names ports, refusals are withheld only for those, and for 80 and 443 of a web site. If your clients use another
    port of the tracked application, write it as ``client_port`` in ``track``.
