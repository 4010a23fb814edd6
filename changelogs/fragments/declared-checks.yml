---
breaking_changes:
  - >-
    floating IP - Only the checks in ``track`` move the VIP. The request for ``/`` and a guessed ``client_port`` only report.
    If your health page does not fail when your site does, add ``probe: {path: /}`` to ``track``. The upgrade names that line.
bugfixes:
  - >-
    floating IP - Overload or a maintenance page moved the VIP back and forth, and reset working connections each time. A fault that follows
    the VIP now leaves it on the new master for three minutes, and ``status`` reports ``fault-follows-vip``.
  - >-
    floating IP - A slow or restricted ``/`` kept the VIP on a master that hung.
  - >-
    floating IP - A full or slow proxy lost its working connections, while clients that reuse their connection stayed for 15 s with a proxy
    that gave errors.
  - >-
    floating IP - After one status 503, further ones of the page in ``probe`` were ignored for a minute.
