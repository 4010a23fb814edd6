---
# SPDX-License-Identifier: GPL-3.0-or-later
lvs_director_description: "{{ director_config | default(lvs_cluster) }}"
