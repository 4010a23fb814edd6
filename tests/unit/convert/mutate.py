# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mutated files of other tools: each is converted or refused, quickly, and what comes out reads without an error.

python tests/unit/convert/mutate.py [COUNT] [SEED]

Says how far it is after each 10,000 files, so that a run that is ended early counts as well.
"""

from __future__ import annotations

import pathlib
import random
import re
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

import conftest  # noqa: F401 - makes the collection importable
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read

from lvs_agent.convert import conversion
from lvs_agent.convert.names import NO_RESOLVER

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from convert.test_conversion import HA_CF, HARESOURCES, LVS_CF, SAVED

LDIRECTORD = """checktimeout=3
fallback=127.0.0.1:80 masq
quiescent=yes
virtual=10.0.0.1:80
\treal=10.0.0.2->10.0.0.4:80 gate 5 "up", "ok" l:5 u:9
\tservice=http
\trequest="index.html"
\treceive="Test"
\tpersistent=600
\tchecktype=negotiate
virtual=7
\treal=10.0.0.2 ipip
"""
BASES = ((LDIRECTORD,), (HA_CF, HARESOURCES), (SAVED,), (LVS_CF,), (HA_CF, HARESOURCES, LDIRECTORD))
PIECES = ["", " ", "\t", "\n", "\r", "#", '"', "'", "=", ":", "::", "->", "/", "0", "-1", "99999", "yes", "\\", "{", "}", "é",
          "\0", "[", "]", "10.0.0.9", "2001:db8::1", "%", "$", "\udce4", "virtual=", "real=", "-f", "-p", ","]  # fmt: skip
SLOW, SHARE = 2.0, 10_000
WORDS = sorted({word for texts in BASES for text in texts for word in text.split()})


def gently(text: str, chance: random.Random) -> str:
    """A text of lines as they could stand in such a file: most are taken, so that what is made of them is tried too."""
    lines = text.split("\n")
    at, other = chance.randrange(len(lines)), chance.randrange(len(lines))
    kind = chance.randrange(5)
    if kind == 0:
        lines.insert(other, lines[at])
    elif kind == 1:
        lines[at], lines[other] = lines[other], lines[at]
    elif kind == 2:
        del lines[at]
    elif kind == 3:
        words = re.split(r"([\s=:/]+)", lines[at])
        words[chance.randrange(len(words))] = chance.choice(WORDS)
        lines[at] = "".join(words)
    else:
        lines[at] = re.sub(r"\d", lambda match: chance.choice((match[0], str(chance.randrange(10)))), lines[at])
    return "\n".join(lines)


def mutated(text: str, chance: random.Random) -> str:
    """A text with a few places changed."""
    for _turn in range(chance.randint(1, 4)):
        start = chance.randrange(len(text) + 1)
        end = min(len(text), start + chance.choice((0, 0, 1, 1, 3, 12)))
        text = text[:start] + chance.choice(PIECES) + text[end:]
    return text


def main(count: int, seed: int) -> int:
    """The number of files that failed."""
    chance, failed, results = random.Random(seed), 0, [0, 0, 0]
    for number in range(count):
        change = chance.choice((gently, mutated))
        texts = [change(text, chance) for text in chance.choice(BASES)]
        begin = time.process_time()
        try:
            result = conversion.convert([(f"file{at}", text) for at, text in enumerate(texts)], NO_RESOLVER)
            results[result.status] += 1
            if result.status != conversion.EXIT_REFUSED:
                result.yaml()
                # convert() has read what it made; every tenth is read again, as the file that a user gets
                findings = read(result.conf(), "made").findings if number % 10 == 0 else ()
                errors = [finding for finding in findings if finding.level == "error"]
                if errors:
                    raise ValueError(errors[0].render())
        except Exception as error:
            failed += 1
            if failed <= 20:
                print(f"seed {seed}, file {number}: {type(error).__name__}: {error}\n{texts!r}"[:1500])
        if time.process_time() - begin > SLOW:
            failed += 1
            print(f"seed {seed}, file {number} is slow: {texts!r}"[:1000])
        if (number + 1) % SHARE == 0 or number + 1 == count:
            ended = f"carried {results[0]}, with differences {results[1]}, refused {results[2]}"
            print(f"{number + 1} files, seed {seed}: {failed} failed; {ended}", flush=True)
    return failed


if __name__ == "__main__":
    sys.exit(bool(main(int((sys.argv + ["10000"])[1]), int((sys.argv[2:] or ["1"])[0]))))
