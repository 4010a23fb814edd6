# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An uninstall removes the services of a crashed agent, and no others."""

from __future__ import annotations

from ansible_collections.lvs.cluster.plugins.module_utils.change.leftovers_io import select_foreign_lines
from ansible_collections.lvs.cluster.plugins.module_utils.service_key import ServiceKey

OWN = """\
-A -t 192.0.2.80:80 -s wlc
-a -t 192.0.2.80:80 -r 192.0.2.11:80 -g -w 1
-A -u [2001:db8::80]:53 -s rr
-A -f 5 -6 -s wlc
"""
FOREIGN = """\
-A -u 192.0.2.80:80 -s rr
-a -u 192.0.2.80:80 -r 192.0.2.11:80 -m -w 1
-A -f 5 -s wlc
"""


def test_only_the_services_of_other_programs_are_kept():
    own = set(map(ServiceKey.parse, ["TCP 192.0.2.80:80", "UDP [2001:db8::80]:53", "FWM 5 IPv6"]))
    assert select_foreign_lines(OWN + FOREIGN, own) == FOREIGN
