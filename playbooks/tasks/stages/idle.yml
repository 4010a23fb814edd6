---
# SPDX-License-Identifier: GPL-3.0-or-later
# For the hosts that have nothing to do in a stage. Ansible would print a line for each skipped task.
[]
