# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`lvs-agent run`, and the command `keepalived` for hosts with the agent, so that exporters and scripts get
keepalived's answers.
"""

from __future__ import annotations

import contextlib
import os
import signal
import sys
from typing import TYPE_CHECKING

from .. import KEEPALIVED, KEEPALIVED_VERSION, __version__
from ..parent.run_options import GENHASH, OptionError, parse, split
from ..system.signal_numbers import REQUESTS, SIGNALS

if TYPE_CHECKING:
    from types import SimpleNamespace

NOT_WRITABLE, SERVES_ANYHOW = 3, 5
VERSION = f"""\
{KEEPALIVED_VERSION}

lvs-agent runs keepalived.conf on this host; the version is that of the keepalived whose answers it gives.

configure options: --enable-snmp --enable-snmp-rfcv2 --enable-snmp-rfcv3 --enable-dbus --enable-json --enable-bfd
"""


def keepalived(arguments: list[str]) -> int:
    """Answer -v as keepalived does, on stderr; pass everything else to `run`."""
    try:
        wants_version = any(option is not None and option.name == "version" for option, _value in split(arguments))
    except OptionError:
        wants_version = False  # `run` reports the error
    if not wants_version:
        return run(arguments, as_keepalived=True)
    sys.stderr.write(VERSION)
    return 0


def run(arguments: list[str], *, as_keepalived: bool = False) -> int:
    """Run the agent, or what the options request instead; return the exit status."""
    place = next((number for number, word in enumerate(arguments) if word in GENHASH), None)
    if place is not None:
        from . import genhash  # noqa: PLC0415 - as below

        return genhash.main(arguments[place + 1 :])
    options = parse(arguments)
    options.as_keepalived = as_keepalived
    if options.version:
        print(f"lvs-agent {__version__}")
        return 0
    if options.signum is not None:
        print(int(SIGNALS[options.signum]))
        return 0
    if options.config_test is not None:
        return _test(
            options.file, options.config_id, options.config_test, is_own=as_keepalived and not options.namespace
        )
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, REQUESTS)  # they wait until the parent has its handlers
    try:
        return _serve(options)
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _serve(options: SimpleNamespace) -> int:
    """Run the agent."""
    from ..control import agents  # noqa: PLC0415 - not needed above
    from ..ipc import handover_file  # noqa: PLC0415

    # First: on a busy host the imports below take longer than the children of a killed agent wait for a new one.
    if options.socket:
        sockets = [os.path.abspath(options.socket)]
    else:
        sockets = agents.guess_own_sockets(os.path.abspath(options.file), options.pid or "")
    claimed = [handover_file.path_of(path) for path in sockets]
    for path in claimed:
        handover_file.claim(path)
    if options.as_keepalived:
        from ..system.title_io import rename  # noqa: PLC0415

        rename(KEEPALIVED)  # a caller that does not find the process would start another

    from ..control import logs  # noqa: PLC0415
    from ..parent.start import REFUSED, UNREADABLE, serve  # noqa: PLC0415

    if options.umask is not None:
        os.umask(options.umask)
    logs.set_up(
        console=options.log_console,
        detail=options.log_detail,
        facility=None if options.no_syslog else options.log_facility,
        file=options.log_file,
        as_keepalived=options.as_keepalived,
    )
    status = serve(options, claimed)
    if status in (REFUSED, UNREADABLE):
        from ..config import prepared_table_io  # noqa: PLC0415

        prepared_table_io.remove_sent_services(sys.argv[1:])
        if not options.log_console and os.isatty(2):
            print("lvs-agent: not started; the log has the reason, and -l prints it here", file=sys.stderr)
    return status


def _test(path: str, config_id: str | None, log: str, *, is_own: bool) -> int:
    """`run -t`: like `check`; findings go to the log file, if given.

    is_own: fail for a missing interface or tracked script, as keepalived does. Ansible's `validate` relies on that.
    """
    from .check import check  # noqa: PLC0415 - `keepalived -v` answers without the language

    words = [path, *(["--config-id", config_id] if config_id else [])]
    if not log:
        return check(["--as-start", *words], SERVES_ANYHOW, is_own=is_own)
    try:
        descriptor = os.open(log, os.O_WRONLY | os.O_APPEND | os.O_CREAT | os.O_NOFOLLOW, 0o644)
    except OSError as error:
        print(f"lvs-agent: {log}: {error.strerror}", file=sys.stderr)
        return NOT_WRITABLE
    with (
        open(descriptor, "a", errors="backslashreplace") as to,
        contextlib.redirect_stdout(to),
        contextlib.redirect_stderr(to),
    ):
        return check(["--as-start", *words], SERVES_ANYHOW, is_own=is_own)
