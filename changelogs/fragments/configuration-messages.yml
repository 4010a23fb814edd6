---
minor_changes:
  - >-
    configuration - many errors, warnings, remedies and descriptions of keywords are reworded in plainer English.
    Their codes are unchanged.
