---
bugfixes:
  - A broken director, also one of another cluster, no longer stops ``drain`` and ``weight`` on the others.
  - A director that begins to forward IPv6 keeps the routes that it has learned from router advertisements.
  - The preflight reports ``mark-in-use`` if Podman, CNI's portmap, kube-proxy or another program reacts to a bit in the mark of a
    service with ``ports``.
  - A carriage return or another control character in the ``run`` of a load agent stays text.
  - All modules run programs in the C locale, and the command of a load agent prints its number with a decimal point.
