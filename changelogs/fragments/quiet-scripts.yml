breaking_changes:
  - >-
    The short form no longer runs a script as root that another user can change. If you name a script in ``track``, ``notify``, ``acquire`` or
    elsewhere, it sets ``enable_script_security`` and ``script_user root``. Before you upgrade, give each script and its directories to root, or name
    another user with ``user`` in ``track`` or ``script_user`` in ``global_defs``. Until then, the play names the file (``unsafe-script``) and changes
    nothing. If your scripts run as ``keepalived_script`` because that user exists, write ``script_user`` with that name.
  - >-
    In the long form too, a play refuses a change that adds a script which ``enable_script_security`` forbids. It used to warn, and the engine left
    the script out. The test of a path is also stricter. If you already use that keyword, run the play with ``--check`` before you upgrade, and
    repair each path that a warning ``unsafe-script`` names.
security_fixes:
  - >-
    ``enable_script_security`` also refuses a script that another user can change through an access control list, through a chain of symbolic links,
    or through a link of theirs in ``/tmp``.
