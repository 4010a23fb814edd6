# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runtime of lvs.cluster: what runs on a director.

`lvs-agent run` starts the parent process (`parent/`). It reads the file and makes every plan, then forks the child
processes that the file needs. `parent/children.py` declares them:

    vrrp      virtual routers, their addresses, and what they track
    checker   health checks, pools, and the kernel's IPVS table (`checker_process/kernel_table_io.py` writes it)
    tracker   the checks that virtual routers track
    bfd       BFD sessions that no virtual router tracks
    peers     the link to the other directors
    segment   checks who else has the virtual addresses
    snmp      reports to snmpd          dbus      reports to the system bus

A start: the parent claims what an earlier agent's children still serve, reads and plans the file, opens the control
socket and forks the children. The checker fills the kernel's table and says Ready. The VRRP process sets everything
up, says Prepared, and waits for Begin: at a first start until the table is there, at a restart until the earlier
VRRP process has ended. When all are ready, the parent tells the service manager.

A stop: the VRRP process gives up its addresses and says Released; then the checker removes the table. With a link, the
peers process first has the other directors fetch the connections (`planned_stop.py` of both).

A reload: the parent reads and plans the file. If it has errors, nothing else happens. Otherwise each child gets the
document, changes what differs, and answers Reloaded; children that are needed no longer get it too, so that they
remove what they have set, and then stop.

Each child has one channel to the parent. `ipc/messages.py` defines the messages, and `parent/supervisor.py` passes
them on to the children that subscribe to them:

    parent -> any child    Reload, AskStatusPart, Request, Ping, Stop
    any child -> parent    Ready, States, Reloaded, StatusPart, Answer, Pong
    vrrp <-> parent        Prepared, Released; Begin
    parent -> peers        LoadedFile, a fact
    facts                  Journal, VrrpStates, BfdStates, MastershipRequests: kept, and given to a child at its start
    checker -> parent      TableState, of which the parent makes the fact Impaired for vrrp and peers
    vrrp -> peers          Returning, TakingOver, Released; Standings, a fact
    peers -> vrrp          Returned, ExtendReturn, GiveWay, Advertise, Announce, MayYield, HandedOver
    vrrp <-> peers         PrepareStandby, PrepareTakeover; SuccessorPrepared
    vrrp <-> peers         the reports of shares/fallback.py, on a line of their own (ipc/direct_io.py)
    peers <-> checker      AskSettled, PeerLedger, Examine; Settled, Examined, the facts OwnLedger and ServiceHealth
    peers <-> checker      JudgeDrain, DrainJudged; DrainOpinion, ProposeDrain
    peers <-> checker      PeerPrimaries; OwnPrimaries, a fact
    peers <-> vrrp         PeerPrimaries; TrackedPrimaries, a fact
    peers -> vrrp          Compared, a fact
    to checker and vrrp    their own last OwnPrimaries and TrackedPrimaries, whose records the parent keeps on disk
    to snmp and dbus       Event; Status for their AskStatus, Done for their Perform
"""

__version__ = "1.6.0"
KEEPALIVED = "keepalived"
"""Called by this name, as a program or as a command, the agent behaves as keepalived."""
KEEPALIVED_VERSION = f"Keepalived v2.2.7 (lvs-agent {__version__})"
"""The answer to requests for keepalived's version: the release whose dumps, tables and labels the agent provides."""
