---
minor_changes:
  - lvs-agent - the help is grouped by task, and a mistyped command or option gets a suggestion. Durations take units (``--for 30m``).
    ``--json`` and ``--format json`` both work wherever there is JSON. ``FILE`` defaults to the running agent's file.
  - lvs-agent - ``drain`` and ``weight`` take a server as ``status`` prints it, and ``ipvs`` takes ipvsadm's options, such as ``-Ln``.
  - lvs-agent - ``check``, ``dump`` and ``simulate`` read ``lvs_cluster`` from a YAML file if it needs no inventory and PyYAML is installed.
  - lvs-agent - ``check`` notes health checks that run at the default ``delay_loop`` of 60 seconds.
  - lvs-agent - the log's lines about a quorum end in ``total weight 2, required 1``, not ``2 of 1``. Their journal fields are unchanged.
bugfixes:
  - lvs-agent - a misspelt prefix such as ``@lvs-agent`` gets a warning; its line was skipped silently.
  - lvs-agent convert - files of ldirectord and piranha with CRLF or trailing spaces are converted, and files of other programs are no
    longer taken for ``haresources``. ``maintenancedir`` is converted. ``state MASTER`` stays where it disables ``nopreempt``.
