---
minor_changes:
  - >-
    Messages, help texts and the manual use the common terms, such as VIP, response and peer link. The verdict prints
    ``master: d1`` for ``held by d1``, and ``data path`` for ``clients' path``. Codes, JSON keys, metrics and journal
    fields are unchanged; a script that matches the wording of a message may need an update.
