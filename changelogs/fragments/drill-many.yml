---
minor_changes:
  - drill, segment - work with ``announce`` and ``active_active``. The fault hits a director that serves the probing host.
  - drill - the scenario ``withdraw`` takes one director away from the routers.
