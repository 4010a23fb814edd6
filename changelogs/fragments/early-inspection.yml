---
minor_changes:
  - site, upgrade - a director is examined and inspected in one ssh command instead of two.
