---
bugfixes:
  - >-
    lvs-agent - when hundreds of virtual routers became master at once, the first ones sent no further advert until the last one
    had its addresses. Adverts that are due now go first.
