# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables, speakers side by side, as text, markdown or JSON."""

from __future__ import annotations

import json
import re
from collections import Counter

from .departures import DEPARTURES
from .ledger import ROWS, SECTIONS
from .verdict import Result, Verdict

Tables = dict[str, dict[str, Result]]  # title -> row -> result
MAC = re.compile(r"[0-9a-f]{2}(?::[0-9a-f]{2}){5}")
INCIDENTAL = re.compile(r"seen: |(?<=silenced) for [\d.]+ s| \(\d+ frames\)|: [\d,]+ WARNING .*")
"""Details of a note that belong to one run. The forms text and json keep them."""


def render(tables: Tables, form: str) -> str:
    """The tables in one of the three forms."""
    return {"text": text, "markdown": markdown, "json": as_json}[form](tables)


def counts(table: dict[str, Result]) -> str:
    """`95 ok, 2 DEVIATES, ...`."""
    counts = Counter(result.verdict for result in table.values())
    return ", ".join(f"{counts[verdict]} {verdict.value}" for verdict in Verdict if counts[verdict])


def text(tables: Tables) -> str:
    """For a terminal."""
    lines = []
    for title, table in tables.items():
        lines += [f"{title}: {counts(table)}"]
        lines += [
            f"  {row}  {result.cell}\n       {ROWS[row].statement} ({ROWS[row].rfc})" for row, result in table.items()
        ]
    return "\n".join(lines)


def markdown(tables: Tables) -> str:
    """For results.md: one table a section, one column a speaker, and the rows that need attention."""
    rows = list(next(iter(tables.values())))
    lines = [PREFACE, "", *(f"- {title}: {counts(table)}" for title, table in tables.items())]
    lines += ["", "Where lvs-agent deviates on purpose:", ""]
    for why in dict.fromkeys(DEPARTURES.values()):
        lines.append(f"- {', '.join(row for row in DEPARTURES if DEPARTURES[row] == why)}: {why}")
    sections = {letter: name for letter, name in SECTIONS.items() if any(row[0] == letter for row in rows)}
    for letter, name in sections.items():
        some = [row for row in rows if row[0] == letter]
        notable = [row for row in some if _is_notable([table[row].verdict for table in tables.values()])]
        lines += ["", f"## {name}", ""]
        lines += [f"| # | Statement | RFC | {' | '.join(tables)} |", f"|---|---|---|{'---|' * len(tables)}"]
        joined: dict[str, list[str]] = {}
        for row in notable:
            joined.setdefault(" | ".join(_format_cells([table[row] for table in tables.values()])), []).append(row)
        lines += [format_row(alike, cells) for cells, alike in joined.items()]
    return "\n".join(lines)


def _is_notable(verdicts: list[Verdict]) -> bool:
    return Verdict.DEVIATES in verdicts or Verdict.NOT_TESTED in verdicts or Verdict.OK not in verdicts


def format_row(rows: list[str], cells: str) -> str:
    """One line for requirements that have the same results."""
    statements = ". ".join(ROWS[row].statement for row in rows)
    sources = " / ".join(dict.fromkeys(ROWS[row].rfc for row in rows))
    return f"| {', '.join(rows)} | {statements} | {sources} | {cells} |"


def _format_cells(results: list[Result]) -> list[str]:
    """The cells of a row. A remark that repeats its left neighbour, but for a MAC address, is not written again."""
    texts = [INCIDENTAL.sub("", result.cell) for result in results]
    cells = []
    for text, left in zip(texts, ["", *texts]):
        is_repeated = MAC.sub("", text) == MAC.sub("", left) and text != Verdict.OK.value
        cells.append("the same" if is_repeated else text.replace("|", "/").replace("<", "&lt;"))
    return cells


def as_json(tables: Tables) -> str:
    """For programs."""
    return json.dumps(
        {
            title: {
                row: {"verdict": result.verdict.value, "note": result.note, "mended": result.mended}
                for row, result in table.items()
            }
            for title, table in tables.items()
        },
        indent=1,
    )


def read(json_text: str) -> Tables:
    """What as_json wrote: tables of an earlier run."""
    return {
        title: {
            row: Result(row, Verdict(result["verdict"]), result["note"], result["mended"])
            for row, result in table.items()
        }
        for title, table in json.loads(json_text).items()
    }


PREFACE = """<!-- Copyright (c) 2026, lvs.cluster authors; SPDX-License-Identifier: GPL-3.0-or-later -->
# VRRP conformance

This page shows how closely lvs-agent, keepalived and FRR follow the VRRP RFCs. `make conformance` runs each
program, and acts as the other router. It makes a positive and a negative test of each requirement in
`tests/conformance/ledger.py`. The tables leave out a requirement if every program that has the feature meets it.

Codes such as R15 name the requirements in the tables. The column *RFC* gives a section of RFC 9568, unless it names
another RFC. *Active* is that RFC's word for the master, and the *owner* is the router with priority 255.

- **DEVIATES** means that the program broke the requirement in two runs. **ok with SETTING** means that the program
  deviates by default, and conforms with that setting.
- The text after a result is what the test saw. *The same* repeats the cell to its left, apart from MAC addresses.
- *Accepted: it stepped down and announced anew* means that a master acted on an advert that it should have
  discarded. It became backup, and later took over again. *It is not heard* means the opposite: the program under
  test (the *speaker*) ignored a valid advert.
- *Silenced* means that a master sends no adverts while invalid packets arrive. The program discards those packets,
  but each one restarts its advert timer (Adver_Timer), although a discarded packet must not affect a timer.
- All programs run with their defaults, except that a new master announces its addresses only once. keepalived and
  FRR are Debian's packages. FRR's macvlan is set up as its manual says, without further sysctls.
- With `use_vmac` (the test's option `--vmac`), lvs-agent conforms in the rows that say so, and no other row
  changes.
- The results for keepalived are those of 2.2.7. Descriptions of version 2.4.3 differ from them in R15, R16, R17 and
  T18, and in whether invalid packets silence a master.
- FRR reads an advert's reserved bits as part of its interval (R21). An advert with an interval of 0 silences an FRR
  master (R14).
- S19 has two tests. A time after **ok** is that of the required answer to priority 0. A time after **DEVIATES** is
  that of an answer to priority 1, which the master should have ignored.
- In A04, the remark after **ok** comes from the control test, in which the program is master and must forward
  frames. It says that those frames were sent to the physical MAC address.

These are the totals for each program:"""
