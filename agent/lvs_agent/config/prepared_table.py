# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The IPVS table of the last accepted configuration, encoded for the next start. Pure.

A start sends it to the kernel first, and reads and plans the configuration afterwards (prepared_table_io.py). The table
is the one before any check has run, so the checker then begins as at any first start.

It counts only while everything that it was made of is the same: the program, the host, the command line, and each file
and folder that was read. Where the first table depends on something else too, there is none (`prepare`).

Nothing is imported here that the start does not need to send the table, not even `typing`.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Mapping

try:  # hashlib takes longer, because it loads OpenSSL; builds for FIPS mode have nothing else
    sha256 = __import__("_sha2" if sys.version_info >= (3, 12) else "_sha256").sha256
except ImportError:
    from hashlib import sha256

TYPE_CHECKING = False
if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model

    from ..plan.checks import Plan

FORMAT = b"lvs-agent prepared table 1\n"
"""The beginning of the file. The number changes with the form of what follows."""
MAX_FILE_SIZE = 256 << 20
"""The largest file in bytes; 10,000 real servers take 1.5 MB."""
FILE, FOLDER, IDLE = "file ", "folder ", "idle "
"""What is asked about a path: a file's content, a folder's names, and whether it holds no drain or weight."""
NEVER = "?"
"""The answer to a question that has another one at each start."""
_DIGEST_SIZE = 32


class DamagedTableError(ValueError):
    """The file is not as this program writes it. The text says how."""


class PreparedTable:
    """identity: program, host and command line. inputs: the answer by question. left, report: the path and content of
    the handover file that tells the checker that the services are its own and new (ipc/handover_file.py). batches: the
    messages to the kernel.
    """

    def __init__(
        self, identity: str, inputs: Mapping[str, str], left: str, report: str, batches: Iterable[bytes]
    ) -> None:
        self.identity, self.inputs, self.left, self.report, self.batches = identity, inputs, left, report, batches


def digest(content: bytes | None) -> str:
    """The answer for a file with this content; None: there is no file."""
    return "" if content is None else str(sha256(content).hexdigest())


def listing(names: Iterable[str]) -> str:
    """The answer for a folder with these names."""
    return digest("\0".join(sorted(names)).encode("utf-8", "surrogateescape"))


def pack(prepared: PreparedTable) -> bytes:
    """The content of the file: format, digest of the rest, and each part with its length."""
    inputs = "\0".join(text for pair in prepared.inputs.items() for text in pair)
    texts = (prepared.identity, inputs, prepared.left, prepared.report)
    parts = [*(text.encode("utf-8", "surrogateescape") for text in texts), *prepared.batches]
    body = b"".join(len(part).to_bytes(4, "little") + part for part in parts)
    return FORMAT + bytes(sha256(body).digest()) + body


def unpack(data: bytes) -> PreparedTable:
    """Read the content of the file. Raises DamagedTableError."""
    if not data.startswith(FORMAT):
        raise DamagedTableError("it has another format")
    start = len(FORMAT) + _DIGEST_SIZE
    if sha256(data[start:]).digest() != data[len(FORMAT) : start]:
        raise DamagedTableError("its digest is wrong")
    parts, at = [], start
    while at < len(data):
        size = int.from_bytes(data[at : at + 4], "little")
        parts.append(data[at + 4 : at + 4 + size])
        at += 4 + size
    identity, inputs, left, report = (part.decode("utf-8", "surrogateescape") for part in parts[:4])
    words = inputs.split("\0")
    return PreparedTable(identity, dict(zip(words[::2], words[1::2])), left, report, parts[4:])


def prepare(
    document: model.Document, planned: Plan, inputs: Mapping[str, str]
) -> tuple[Mapping[str, str], str, Iterator[bytes]] | None:
    """(inputs, report, batches) of the prepared table of an accepted configuration; None if its first table depends on
    more than `inputs`. Each batch is encoded when it is read.
    """
    import json  # noqa: PLC0415 - see above

    if _depends_on_more(document, planned, inputs):
        return None
    folder = document.global_defs.maintenance_dir if document.global_defs is not None else None
    all_inputs = {**inputs, f"{IDLE}{folder}": ""} if folder else inputs
    keys = [tuple(vars(key).values()) for service in planned.services.values() for key in service.keys]
    states = {"services": json.dumps(keys), "prepared": "yes"}
    report = json.dumps({"parent": 0, "born": 0, "sha256": "", "children": {"checker": [0, -1, states]}})
    return all_inputs, report, _encode(planned)


def _encode(planned: Plan) -> Iterator[bytes]:
    """The batches of the first table. It is computed for one virtual server after the other, as far as they need it."""
    from dataclasses import replace  # noqa: PLC0415 - see above
    from itertools import islice  # noqa: PLC0415

    from ..ipvs.diff import diff, with_hash_weights  # noqa: PLC0415
    from ..ipvs.netlink_io import BATCH_SIZE, batches  # noqa: PLC0415
    from ..plan.checks import build_table, starting_states  # noqa: PLC0415

    parts = (replace(planned, services={name: service}) for name, service in planned.services.items())
    tables = (build_table(part, starting_states(part)) for part in parts)
    changes = with_hash_weights(change for table in tables for change in diff({}, table))
    while some := tuple(islice(changes, BATCH_SIZE)):
        yield from batches(some)


def _depends_on_more(document: model.Document, planned: Plan, inputs: Mapping[str, str]) -> bool:
    from ..checks.protocols.misc import MiscCheck  # noqa: PLC0415 - see above

    glob = document.global_defs
    return bool(
        NEVER in inputs.values()
        or document.net_namespace
        or document.net_namespace_ipvs
        or any(block.dns_pool for block in document.virtual_servers)
        or document.track_files  # a FILE_CHECK may fail from the start
        or (glob is not None and glob.startup_script)  # it runs first
        # with alpha, a MISC_CHECK counts as failed, unless its script cannot run on this host
        or any(schedule.alpha and isinstance(check, MiscCheck) for schedule, check in planned.checks.values())
    )
