bugfixes:
  - The agent no longer advises you to remove ``dynamic_interfaces``, without which a play refuses an interface that appears later.
