# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runtime of lvs.cluster: what runs on a director.

`lvs-agent run` starts the parent process (`parent/`). It reads the file and makes every plan, then forks the child
processes that the file needs. `parent/children.py` declares them:

    vrrp      virtual routers, their addresses, and what they track
    checker   health checks, pools, and the kernel's IPVS table (`checker_process/kernel_table_io.py` writes it)
    bfd       BFD sessions that no virtual router tracks
    peers     the link to the other directors
    segment   looks who else has the virtual addresses
    snmp      reports to snmpd          dbus      reports to the system bus

A start: the parent claims what an earlier agent's children still serve, reads and plans the file, opens the control
socket and forks the children. The checker fills the kernel's table and says `ready`. The VRRP process sets everything
up, says `prepared`, and waits for `begin`: at a first start until the table is there, at a restart until the earlier
VRRP process has ended. When all are ready, the parent tells the service manager.

A reload: the parent reads and plans the file. If it has errors, nothing else happens. Otherwise each child gets the
document, changes what differs, and answers `reloaded`; children that are needed no longer get it too, so that they
remove what they have set, and then stop.

Each child has one channel to the parent (`parent/channel.py`). A message is a tuple that begins with its name:

    to a child        reload DOCUMENT, status NUMBER, stop KEEP, ping
                      journal, vrrp, bfd_states, mastership_requests: facts that it needs (`ChildKind.hears`)
                      begin AFTER_ANOTHER, announce ROUTER, advertise ROUTER (vrrp); taking_over (peers)
                      returning (peers), settled (checker asked, peers told), returned, give_way (vrrp): when a
                      director that comes back may take over
                      mastership, drain: a command of an operator, with the number of its answer
                      happened EVENT, looked STATUS, done NUMBER (snmp, dbus)
    to the parent     prepared, ready, reloaded, pong, status NUMBER PART, answer NUMBER ANSWER
                      states STATES: from which the next process of this kind continues
                      bfd_states, mastership_requests: facts for others, or to be kept
                      to CHILD MESSAGE: for another child
                      happened EVENT; look, ask NUMBER WHAT ROUTER (snmp, dbus)
"""

__version__ = "0.1.0"
KEEPALIVED_VERSION = f"Keepalived v2.2.7 (lvs-agent {__version__})"
"""The answer to requests for keepalived's version: the release whose dumps, tables and labels the agent provides."""
