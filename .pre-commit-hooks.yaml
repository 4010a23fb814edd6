---
# SPDX-License-Identifier: GPL-3.0-or-later
- id: lvs-agent-check
  name: check keepalived.conf
  description: Refuses a file that a reload of the agent or the roles would refuse.
  entry: lvs-agent check
  language: python
  files: (^|/)keepalived[^/]*\.conf$

- id: lvs-agent-fmt
  name: format keepalived.conf
  description: Indents a file uniformly and keeps its comments.
  entry: lvs-agent fmt --write
  language: python
  files: (^|/)keepalived[^/]*\.conf$
