bugfixes:
  - lvs-agent - a director that stops keeps its IPVS table until its virtual addresses are gone. Before, the kernel could
    reset connections in between, also those that ``lvs_sync_daemon`` had told the next master about.
