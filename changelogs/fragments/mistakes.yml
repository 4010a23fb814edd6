---
minor_changes:
  - >-
    ``docs/group_vars.schema.json`` lets an editor complete and validate ``lvs_cluster`` and all other variables.
  - >-
    check - the playbook and ``lvs-agent check`` advise against settings that lose clients in ordinary faults, such as
    a real server without a health check. The playbook also warns of a variable of the wrong type. Neither changes an
    exit status.
bugfixes:
  - >-
    agent - ``keepalived -t`` exits with 5 if a tracked script would be left out.
  - >-
    check - ``script-without-shell`` also finds a pipe, a redirection or a separator without spaces around it.
  - >-
    check - ``weight 0 reverse``, and the derived priorities of three directors with a short ``advert_int``, no longer
    get a false warning.
