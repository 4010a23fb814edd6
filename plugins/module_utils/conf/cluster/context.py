# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The argument of the rules that compare directors: the directors, their files, and the findings."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple, Optional, Tuple, Union

from ..findings import ERROR, WARNING

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from ..model import Document
    from ..syntax.expand import Opener

    Facts = Mapping[str, Mapping[str, Sequence[str]]]

Path = Tuple[Union[str, int], ...]
"""The attributes and indexes that lead from a document to a keyword: ("vrrp_instances", 2, "virtual_ipaddress", 0)."""


class Director(NamedTuple):
    """One director: its name, its document, and the name and text of the file the document was read from.

    Without a text, findings have a path in the document (vrrp_instances[2].priority) instead of a line.
    opener, config_id: the arguments with which reading.read was called.
    """

    name: str
    document: Document
    file: str = ""
    text: Optional[str] = None
    opener: Optional[Opener] = None
    config_id: Optional[str] = None


class Trouble(NamedTuple):
    """A finding whose line in the file is not known yet."""

    level: str
    code: str
    message: str
    help: str
    director: Director
    path: Path


class Cluster:
    """The directors of one cluster, and the findings about their files.

    facts: for each director its interfaces, and for each interface its addresses with prefix length.
    """

    def __init__(self, directors: Sequence[Director], facts: Optional[Facts]) -> None:
        self.directors = tuple(directors)
        self.facts = facts or {}
        self.troubles: list[Trouble] = []

    def error(self, code: str, director: Director, path: Path, message: str, help_text: str) -> None:
        """Report a mistake that breaks the cluster."""
        self.troubles.append(Trouble(ERROR, code, message, help_text, director, path))

    def warning(self, code: str, director: Director, path: Path, message: str, help_text: str) -> None:
        """Report something that works but is probably not intended."""
        self.troubles.append(Trouble(WARNING, code, message, help_text, director, path))
