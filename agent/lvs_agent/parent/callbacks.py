# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The functions of other packages that the parent process calls."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Callable

from ..plan.parent import ParentSettings

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
    from ansible_collections.lvs.cluster.plugins.module_utils.status_types import Status

    from ..config.load import Config
    from ..config.prepared_table import PreparedTable
    from ..loop import Loop
    from ..plan.checks import Service
    from .child import ChildKind

WatchSuccessors = Callable[["Loop", Any, Callable[[Sequence[str]], None]], Callable[[], None]]


@dataclass(frozen=True)
class Callbacks:
    """The functions of other packages that the parent calls; tests replace them."""

    kinds: tuple[ChildKind, ...]
    """The child processes."""
    sweep: Callable[[model.Document, model.Document | None, Mapping[str, str]], None]
    """Removes what a document set whose VRRP child has ended, except what another document, if given, sets too. Without
    another one it also restores the sysctls that the child reported."""
    places: Callable[[model.Document], Sequence[object]]
    """A document's services and servers in the kernel's table."""
    services: Callable[[], Mapping[str, Service]] = dict
    """The latest plans of the virtual servers, by their names in the status."""
    add_traffic: Callable[[model.Document, Status], str] = lambda _document, _status: ""
    """Adds the IPVS counters to a status; returns the name of the document's cluster."""
    socket_group: Callable[[model.Document], str | None] = lambda _document: None
    """The group that may use the control socket besides root."""
    parent_settings: Callable[[model.Document], ParentSettings] = lambda _document: ParentSettings()
    """A document's settings for the parent process itself."""
    watch_successors: WatchSuccessors = lambda _loop, _document, _on_released: lambda: None
    """While no VRRP child runs, removes the addresses of a document's virtual routers that another director has taken
    over, and calls back with their names. Returns the function that ends this."""
    prepare_table: Callable[[Config], PreparedTable | None] = lambda _config: None
    """The table of an accepted configuration for the next start, if it has one."""
    on_reachable: Callable[[], None] = lambda: None
    """Called once, when the process has its name, pid file and control socket."""
