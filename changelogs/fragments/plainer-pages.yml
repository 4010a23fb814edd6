---
trivial:
  - docs - dense paragraphs are rewritten, and the tables of parity and conformance explain their notation.
