minor_changes:
  - "``lvs-agent convert --to short`` writes the short form where it fits, keeps the rest as keywords, and names each default that changes.
    ``convert`` also reads the ``host_vars`` that ``adopt`` wrote."
  - The playbook ``adopt`` shows the summary of its preview instead of the whole output of ``site``.
bugfixes:
  - A play warns if ``director_config``, which ``adopt`` writes, hides ``lvs_cluster``.
  - "``--diff`` says so if only the permissions of ``keepalived.conf`` change."
  - The refusal of a ``vip`` with an option such as ``label`` says where that option belongs.
