---
bugfixes:
  - site playbook - ``director_state`` and a description in ``vars`` of ``import_playbook`` were ignored on a director that
    served. The molecule scenario ``full`` therefore left the cluster on your own hosts.
  - director role - ``src`` of ``director_scripts`` is also found in ``files`` beside the inventory, which the collection's own
    playbooks need.
minor_changes:
  - lvs-agent - reads long files faster, applies a reload sooner, and needs less processor time for checks.
  - lvs-agent - with 32 or more virtual routers adverts are sent in batches. A new master's first interval is then up to an
    eighth shorter.
