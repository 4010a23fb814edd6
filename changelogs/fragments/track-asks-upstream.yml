---
bugfixes:
  - >-
    short form - A ``track`` with ``type: dns`` that fails open gets the ``UPSTREAM_CHECK`` that services of this type have, so the
    VIP leaves a resolver that has lost its upstream. It stays if all hosts have lost theirs. Each host now asks for a new name
    every 10 seconds; ``UPSTREAM_CHECK: false`` in ``track`` turns that off. The next play shows the new check as a change.
  - >-
    short form - ``type: dns`` finds a lost upstream also if ``query`` is a local name, or if the resolver answers from cached NSEC
    records. ``UPSTREAM_CHECK`` now asks for new names below ``com``. It uses example.com and then ``query``, which becomes its
    ``fallback_name``, only while no server answers those.
