---
minor_changes:
  - >-
    docs - the manual begins with a guide of ten pages, including a tutorial on virtual machines and a page on upgrades.
    Troubleshooting gives the repair for each symptom, and rules and exceptions have reference pages of their own.
