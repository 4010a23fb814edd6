# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds lvs-agent as one archive on the controller. The same sources always give the same bytes.

The archive contains agent/lvs_agent of this collection, what it shares with the modules (SHARED_FOLDERS, above all the
configuration language), and the libraries from the wheels next to the agent (WHEELS), which are those of
PyPI. File dates and modes are fixed and nothing is compressed, so every controller with
the same release of this collection builds the same archive, whatever else is installed there. Python runs the archive
as a file (`python3 FILE`) or unpacked (`python3 DIR`, or sooner `python3 DIR/start.py`).
"""

from __future__ import annotations

import functools
import gzip
import hashlib
import io
import os
import pathlib
import re
import zipfile
from collections.abc import Mapping
from typing import NamedTuple

from ansible_collections.lvs.cluster.plugins.plugin_utils.agent.wheels import DNSPYTHON, WHEELS

ROOT = pathlib.Path(__file__).absolute().parents[3]
_COLLECTION = "ansible_collections/lvs/cluster"
LANGUAGE = f"{_COLLECTION}/plugins/module_utils"
SHARED_FILES = (
    "interfaces.py",
    "status_types.py",
    "atomic_io.py",
    "optional_io.py",
    "state_file_io.py",
    "network.py",
    "paths.py",
    "service_key.py",
    "fault_cause.py",
    "failure_kind.py",
    "check_name.py",
    "certificate.py",
    "server_reason.py",
    "signature.py",
    "script_security_io.py",
    "programs_io.py",
    "quoting.py",
    "text.py",
    "drain/commands.py",
    "drain/engines_io.py",
    "drain/plan.py",
    "drain/last_server.py",
    "drain/ledger.py",
    "drain/ledger_io.py",
    "drain/named_servers.py",
    "drain/records_io.py",
    "drain/removed_io.py",
)
SHARED_FOLDERS = (
    "conf",
    "segment",
    "health",
    "client_probe",
    "host",
    "change",
    "director_files",
    "engine",
    "steps",
    "problems",
)
"""The parts of module_utils that the agent uses, or the steps that a play runs on a director."""
_SHORT_FORM = ("short_form/*.py", "includes.py", "long_form.py", "networks.py", "peer_link.py")
"""The parts of plugin_utils/cluster with which `convert` expands a short form as the roles do."""
_UNUSED = {"jeepney": {"tests", "io", "bindgen.py"}, "dns": {"dnssecalgs", "dnssec.py", "win32util.py"}}
"""What is left out of each library, because every director would have to compile it."""
_USED_OF_PYROUTE2 = re.compile(
    r"common\.py|config/__init__\.py|netlink/(__init__|exceptions)\.py"
    r"|netlink/rtnl/((__init__|fibmsg|ifaddrmsg|rtmsg|iw_event)\.py|ifinfmsg/(__init__\.py|plugins/.*))"
)
"""The classes of messages. The package's own __init__.py would import 180 more modules, which take 9 MB. Without it
pyroute2 is a namespace package, which an installed pyroute2 would hide unless Python runs with -S."""
_DATE = (1980, 1, 1, 0, 0, 0)
_MAIN = b"""\
import os
import sys

# `current` may point at another version later, and modules may be imported later.
sys.path[0] = os.path.realpath(sys.path[0])
from lvs_agent.__main__ import main

sys.exit(main())
"""
_START = b"""\
import os
import sys

# Python starts a file sooner than a folder, but with -I it does not search the file's folder.
sys.path.insert(0, os.path.realpath(os.path.dirname(__file__)))
compiled = f"{sys.path[0]}/__pycache__"
if not os.path.exists(f"{compiled}/__main__.{sys.implementation.cache_tag}.pyc") and os.path.exists(compiled):
    sys.dont_write_bytecode = False  # an upgrade has replaced Python: compile each file once, not at every start
from lvs_agent.__main__ import main

sys.exit(main())
"""


class ArchiveError(Exception):
    """The archive cannot be built on this controller. The message says what is missing and how to fix it."""


class Archive(NamedTuple):
    """The archive's bytes, and the digest (16 hexadecimal digits of their SHA-256) that names the version."""

    data: bytes
    digest: str

    def compress(self) -> bytes:
        """What is sent to a host. It is a quarter of the size, but may differ between controllers."""
        return gzip.compress(self.data, compresslevel=1)


def build(root: pathlib.Path = ROOT) -> Archive:
    """The archive of the collection whose top is `root`; raises ArchiveError."""
    files = {"__main__.py": _MAIN, "start.py": _START}
    files.update(_tree(root / "agent" / "lvs_agent", "lvs_agent"))
    for name in SHARED_FOLDERS:
        files.update(_tree(root / "plugins" / "module_utils" / name, f"{LANGUAGE}/{name}"))
    for name in SHARED_FILES:
        files[f"{LANGUAGE}/{name}"] = (root / "plugins" / "module_utils" / name).read_bytes()
    for path in (path for pattern in _SHORT_FORM for path in (root / "plugins/plugin_utils/cluster").glob(pattern)):
        files[f"{_COLLECTION}/{path.relative_to(root)}"] = path.read_bytes()
    for folder in {folder for name in files if name.startswith(_COLLECTION) for folder in _parents(name)}:
        files.setdefault(f"{folder}/__init__.py", b"")
    for wheel in WHEELS:
        files.update(_library(root / "agent" / wheel))
    data = _zip(files)
    return Archive(data, hashlib.sha256(data).hexdigest()[:16])


@functools.cache
def find_version() -> str:
    """Return the digest of this collection's archive, which a task needs for each cluster. Raises ArchiveError."""
    return build().digest


def _tree(folder: pathlib.Path, name: str) -> dict[str, bytes]:
    if not folder.is_dir():
        raise ArchiveError(f"{folder} is missing: this installation of the collection lvs.cluster is incomplete")
    files = {}
    for place, _folders, names in os.walk(folder):  # pathlib takes five times as long, in every play
        inside = name + place.removeprefix(str(folder))
        for file_name in names:
            if not file_name.endswith(".pyc") and os.path.isfile(f"{place}/{file_name}"):
                with open(f"{place}/{file_name}", "rb") as file:
                    files[f"{inside}/{file_name}"] = file.read()
    return files


def _library(wheel: pathlib.Path) -> dict[str, bytes]:
    """The files of one library with its licences, without the parts that the agent does not use."""
    if not wheel.is_file():
        raise ArchiveError(f"{wheel} is missing: this installation of the collection lvs.cluster is incomplete")
    files: dict[str, bytes] = {}
    package = "dns" if wheel.name == DNSPYTHON else wheel.name.partition("-")[0]
    with zipfile.ZipFile(wheel) as opened:
        for name in opened.namelist():
            folder, _slash, rest = name.partition("/")
            if folder == package and name.endswith(".py") and _is_used(package, rest):
                files[name] = opened.read(name)
            elif rest.rpartition("/")[2].startswith(("LICENSE", "COPYING")):
                files[f"{package}/{rest.rpartition('/')[2]}"] = opened.read(name)
    return files


def _is_used(package: str, path: str) -> bool:
    if package == "pyroute2":
        return bool(_USED_OF_PYROUTE2.fullmatch(path))
    return path.partition("/")[0] not in _UNUSED.get(package, ())


def _parents(name: str) -> list[str]:
    parts = name.split("/")
    return ["/".join(parts[:length]) for length in range(1, len(parts))]


def _zip(files: Mapping[str, bytes]) -> bytes:
    # Directories need entries of their own: without them Python cannot import a namespace package from the archive.
    folders = {f"{folder}/" for name in files for folder in _parents(name)}
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_STORED) as archive:
        for name in sorted(folders | set(files)):
            info = zipfile.ZipInfo(name, _DATE)
            info.create_system = 3  # Unix, whatever the controller is
            info.external_attr = (0o40755 << 16 | 0x10) if name.endswith("/") else 0o100644 << 16
            archive.writestr(info, files.get(name, b""))
    return out.getvalue()
