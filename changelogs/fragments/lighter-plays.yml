---
minor_changes:
  - site - the controller needs less CPU time, and the module that inspects a director is a third of its former size.
