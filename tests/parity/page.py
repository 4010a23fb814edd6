# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""results.md: the rows in which the programs differ."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from itertools import zip_longest
from typing import TYPE_CHECKING

from .engine import AGENT, ENGINES
from .rows import ROWS

if TYPE_CHECKING:
    from .look import Snapshot
    from .play import Played

STATE = re.compile(r'(?:INSTANCE|GROUP) "([^"]*)" (\S+).*')
SERVICE = re.compile(r"-[Aa] -[tuf] (\S+)(?: -r (\S+))?.*?(?: -w (\d+).*)?$")
FAULT = "**not on purpose**"
STARTS = "V BACKUP, V MASTER"
PREFACE = """<!-- Copyright (c) 2026, lvs.cluster authors; SPDX-License-Identifier: GPL-3.0-or-later -->
# keepalived and lvs-agent, side by side

`make parity` writes this page. [Differences from keepalived](../../docs/keepalived.md) says what the results mean for an operator.

Each test case gives keepalived and `lvs-agent` the same configuration file and the same events. `make parity`
compares what an operator can see: VRRP states, addresses, routes, rules, the IPVS table, notify scripts, mails,
exit status, and who is served. `tests/parity/rows` has the file and the events of each case.

The tables show only what differs between two programs, in a short notation. For example, when somebody deletes
the VIP, keepalived's cell says "starts", because it becomes BACKUP and then MASTER again. The agent's cell says
"nothing", because it restores the VIP and stays master.

| in the tables | means |
|---|---|
| `→` | the next event at which they differ |
| V MASTER | the instance or group V entered this state |
| starts | V became BACKUP, then MASTER |
| serves | V became BACKUP, then MASTER, and set the VIP 10.0.0.100/24 on eth0 |
| V MASTER_PRIORITY, V BACKUP_PRIORITY | V reported a new priority, and stayed in that state |
| nothing | nothing changed at this event; for example, a master stayed master |
| nothing else | the program did only what the other one did too |
| exit 2 | the program exited with this status |
| `VS ... UP`, `RS ... DOWN` | the program reported this state of a virtual or real server |
| -A -t ... | a virtual server in the IPVS table, in the syntax of `ipvsadm` |
| calls, mails | the program ran these notify scripts, or sent mails with these subjects |
| `+`, gone, back | an address, route, rule, interface or real server was added, was removed, or returned |

Of {count} cases, {same} have the same result and {different} differ. The agent is compared with keepalived {old} from Debian 12 and
keepalived {new} from Debian 13. A result counts as the same if the agent behaves like either version.{missing}

## What is different

| What happens | keepalived | lvs-agent | Why |
|---|---|---|---|
{differences}

## Where keepalived's versions differ

| What happens | Debian 12's | Debian 13's | lvs-agent |
|---|---|---|---|
{versions}
"""


def render(seen: dict[str, Played]) -> str:
    """The page, of all rows that were played."""
    unlike = {name: played for name, played in seen.items() if played.differences()}
    return PREFACE.format(
        count=len(seen),
        same=len(seen) - len(unlike),
        missing=_missing(seen),
        different=len(unlike),
        old=ENGINES["debian12"].title.split()[-1],
        new=ENGINES["debian13"].title.split()[-1],
        differences=format_rows([_difference(played) for played in unlike.values()]),
        versions=format_rows([_row(played) for played in seen.values() if _versions_differ(played)]),
    )


def format_rows(rows: Iterable[Sequence[str]]) -> str:
    """A table's body, of (what happens, one story, the other, remark). Rows with the same result are joined."""
    joined: dict[tuple[str, ...], list[str]] = {}
    for what, first, second, remark in rows:
        joined.setdefault((*contrast(first, second), remark), []).append(what)
    remarks = list(dict.fromkeys(remark for _first, _second, remark in joined))
    lines, previous = [], ""
    for first, second, remark in sorted(joined, key=lambda result: remarks.index(result[2])):
        is_repeated = remark == previous and len(remark.split()) > 2
        cells = (". ".join(joined[first, second, remark]), first, second, "as above" if is_repeated else remark)
        lines.append(f"| {' | '.join(map(_cell, cells))} |")
        previous = remark
    return "\n".join(lines)


def contrast(first: str, second: str) -> tuple[str, str]:
    """Two stories without what they have in common."""
    steps: list[tuple[str, str]] = []
    for one, other in zip_longest(first.split(" → "), second.split(" → "), fillvalue="nothing"):
        if one != other:
            steps.append((_subtract(one, other), _subtract(other, one)))
    if not steps:
        return first, second
    return " → ".join(one for one, _other in steps), " → ".join(other for _one, other in steps)


def _subtract(step: str, other: str) -> str:
    news = step.split("; ")
    own = [item for item in news if item not in other.split("; ")]
    text = "; ".join(own) or "nothing else"
    if text == f"{STARTS}; + 10.0.0.100/24 eth0":
        return "serves"
    return "starts" if text == STARTS else text


def _missing(seen: dict[str, Played]) -> str:
    """What the page cannot say anything about."""
    names = [f"`{name}`" for name in ROWS if name not in seen]
    return f"\n\nNot played for this page: {', '.join(names)}." if names else ""


def _versions_differ(played: Played) -> bool:
    return {"debian12", "debian13"} <= set(played.seen) and bool(played.unlike("debian13", "debian12"))


def _row(played: Played) -> tuple[str, ...]:
    row = ROWS[played.row]
    ours = "different" if played.differences() else f"as {ENGINES[played.reference].title.split()[-1]}"
    return row.what, _story(played.seen["debian12"]), _story(played.seen["debian13"]), ours


def _difference(played: Played) -> tuple[str, ...]:
    row = ROWS[played.row]
    aspects = {aspect for _step, aspect in played.differences()}
    theirs, ours = (
        _story(
            [{name: lines for name, lines in snapshot.items() if name in aspects} for snapshot in played.seen[engine]]
        )
        for engine in (played.reference, AGENT)
    )
    why = row.differs.why if row.differs and aspects <= {*row.differs.aspects} else FAULT
    return row.what, theirs, ours, why


def _cell(text: str) -> str:
    return text.replace("|", "\\|").replace("<", "&lt;").replace("\n", " ")


def _story(snapshots: Iterable[Snapshot]) -> str:
    """Step by step what is new."""
    steps: list[str] = []
    before: Snapshot = {}
    for snapshot in snapshots:
        steps.append("; ".join(_news(snapshot, before)) or "nothing")
        before = snapshot
    return " → ".join(steps)


def _news(snapshot: Snapshot, before: Snapshot) -> list[str]:
    states = [_state(line) for line in snapshot.get("states", [])]
    news = [", ".join(states)] if states else []
    news += [f"calls {', '.join(f'`{call}`' for call in snapshot['calls'])}"] if "calls" in snapshot else []
    news += (
        [f"mails {', '.join(mail.removeprefix('Subject: ') for mail in snapshot['mails'])}"]
        if "mails" in snapshot
        else []
    )
    for aspect in ("addresses", "routes", "rules", "links", "ipvs"):
        now, then = snapshot.get(aspect, []), before.get(aspect, [])
        news += [_change(line, there=True) for line in now if line not in then]
        news += [_change(line, there=False) for line in then if line not in now]
    if snapshot.get("status") != before.get("status") and "status" in snapshot:
        news.append(f"exit {' '.join(snapshot['status'])}")
    news += [f"`{' / '.join(snapshot['said'])}`"] if "said" in snapshot else []
    return news


def _state(line: str) -> str:
    match = STATE.fullmatch(line)
    return f"{match[1]} {match[2]}" if match else f"`{line}`"


def _change(line: str, *, there: bool) -> str:
    """A line with a minus tells of something that was there before the start and is gone."""
    own = line.startswith("- ")
    return f"{'gone' if own == there else 'back' if own else '+'} {_short(line.removeprefix('- '))}"


def _short(line: str) -> str:
    service = SERVICE.match(line)
    if service and service[2]:
        return f"{service[2]} weight {service[3]}"
    words = line.split()
    return f"{words[2]} {words[0]}" if len(words) > 2 and words[1] in ("inet", "inet6") else " ".join(words)
