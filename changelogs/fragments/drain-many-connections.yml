---
bugfixes:
  - agent - a drain on a director with tens of thousands of connections held up the health checks, and the command gave up. With
    more than 10,000 connections the kernel's counters now tell how many are left, and C(clients) is null.
