---
minor_changes:
  - The sandbox's verdict lists what it has assumed, repeats the warnings of ``check``, and says ``NOT PROVED`` for a made-up address, host, key
    or fact, and for a script that would not run. It fails if ``lvs_address`` puts the directors in different networks.
  - The playbooks warn of a director outside the others' network, an address that is used twice, a script that is installed under
    another name, a misspelt variable, and ``group_vars`` that Ansible does not read. ``check`` refuses an invalid choice such as ``director_engine=keepalive``.
bugfixes:
  - Settings in ``vars`` of an import take effect instead of stopping the play. A role warns of a variable that other directors cannot see, instead of failing.
  - Facts are gathered for every setting, also those of real servers, those behind ``default``, and when the fact cache has only other facts.
    The sandbox's hosts have the facts of the interfaces in ``lvs_sandbox_hosts``.
  - An advert setting that the installed keepalived does not know, such as ``v3_checksum_as_v2``, gets a warning instead of a refusal.
  - With recent patch releases of Python, the sandbox failed with ``No usable temporary directory name found``.
