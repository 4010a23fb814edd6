# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/limits.md has the numbers of the code."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf.syntax import expand, positions, tree
from ansible_collections.lvs.cluster.plugins.module_utils.drain import ledger
from ansible_collections.lvs.cluster.plugins.module_utils.incident import capture_io, journal_io
from ansible_collections.lvs.cluster.plugins.module_utils.load_agent import program_io as load
from ansible_collections.lvs.cluster.plugins.plugin_utils.incident import captures_io, packets, report, rows

from lvs_agent.checker_process import dns_doubt
from lvs_agent.checks.protocols import dialogue, grpc, http, ldap, match, pgsql, simpletcp, sip, smtp
from lvs_agent.config import prepared_table
from lvs_agent.control import client, logs, recent, unix
from lvs_agent.finishing import messages as finishing
from lvs_agent.link import sources
from lvs_agent.monitoring import http_io, routes_io
from lvs_agent.monitoring.page import markup, services, view
from lvs_agent.notify import mail, output, scripts
from lvs_agent.peers import ability, session, stream_io
from lvs_agent.peers_process import ledgers

PAGE = (Path(__file__).parents[3] / "docs" / "limits.md").read_text()
ROWS = {cells[1].strip(): cells[2] for cells in (line.split("|") for line in PAGE.splitlines()) if len(cells) == 5}


@pytest.mark.parametrize(
    ("row", "values"),
    [
        ("all files together", [expand.MAX_TEXT_SIZE >> 20]),
        ("included files", [expand._MAX_FILES, expand._MAX_DEPTH]),
        ("lines produced by variables and sequences", [expand._MAX_LINES]),
        ("a line", [tree.MAX_LINE_LENGTH]),
        ("connections of a floating IP that its former master finishes", [finishing.MAX_LISTED]),
        ("UDP clients of all floating IPs that `reply_from_vip` remembers", [sources.MAX_CLIENTS]),
        ("nested blocks", [tree._MAX_DEPTH]),
        ("reported mistakes", [positions._MAX_FINDINGS]),
        ("the IPVS table that is kept for the next start", [prepared_table.MAX_FILE_SIZE >> 20]),
        ("connections of root, and of the `socket_group`", [unix.MAX_CLIENTS]),
        ("time without a request, or without reading the response", [client.IDLE_TIMEOUT]),
        ("a request", [http_io.LONGEST]),
        ("invalid requests", [client.MAX_INVALID_LINES]),
        ("unread responses of all connections", [unix.MAX_UNREAD >> 20]),
        ("connections from one director", [stream_io.MOST]),
        ("time to prove the key", [int(stream_io.PROVE)]),
        ("a message, and the first message", [session.LONGEST, session.LONGEST_UNPROVED]),
        ("ended drains and weights that are remembered", [ledger.MAX_TOMBSTONES]),
        ("drains and weights of another director", [ledgers.MAX_RECORDS]),
        ("virtual servers and instances that are compared", [ability.MAX_IDS]),
        ("a comparison's wait for the lookup of a failed `dns_pool`", [dns_doubt.LOOKUP_WAIT]),
        ("connections", [http_io.CLIENTS]),
        ("clients that wait for a response or read it, without probes", [http_io.MAX_READERS]),
        ("time for the VRRP process to answer a probe", [routes_io.PROBE_TIMEOUT]),
        ("age of the status on the page and in `/status.json`", [routes_io.MAX_REUSE]),
        (
            "services, servers and problems on the page",
            [services.MAX_SERVICES, services.MAX_SERVERS, view.MAX_PROBLEMS],
        ),
        ("events of each process", [recent.MAX_EVENTS]),
        ("a text on the page", [markup.MAX_TEXT_LENGTH]),
        ("duration of a connection", [http_io.CONNECTION_TIMEOUT]),
        ("requests at one time", [load.MAX_CLIENTS, load.MAX_CLIENTS_PER_ADDRESS]),
        ("time for a request", [load.CLIENT_LIMIT]),
        ("time for a `command`", [load.COMMAND_LIMIT]),
        ("GRPC", [grpc.MAX_ANSWER_SIZE]),
        ("HTTP_GET, SSL_GET", [http.MAX_HEADER_SIZE, match.MAX_BODY_SIZE]),
        ("SMTP, FTP, IMAP, POP, NNTP, SIMPLETCP, SIP", [dialogue.MAX_REPLY_SIZE]),
        ("LDAP, PGSQL, MYSQL", [ldap.MAX_MESSAGE_SIZE >> 20]),
        ("PGSQL with SCRAM", [pgsql.MAX_ITERATIONS]),
        ("output shown in the status", [output.KEPT_BYTES]),
        ("output of one run", [output.FLOOD_BYTES >> 20]),
        ("runs of a script whose output is still held open", [output.MAX_DRAINS]),
        ("running scripts whose output is kept", [output.MAX_PIPES]),
        ("notify scripts waiting to start", [scripts.MAX_WAITING]),
        ("mails waiting for the mail server", [mail.MAX_WAITING]),
        ("a journal entry", [logs.MAX_RECORD_LENGTH]),
        ("log lines read on a director", [journal_io.LINES, journal_io.MEBIBYTES]),
        ("events on the page", [rows.MAX_ROWS]),
        ("rows of each other table", [report.MAX_SPANS]),
        ("a capture by `lvs.cluster.segment`", [capture_io.MEBIBYTES]),
        ("captures read on a director", [capture_io.MAX_STORED_MIB]),
        ("captures read on the controller", [captures_io.MEBIBYTES, packets.MAX_FRAMES]),
    ],
)
def test_the_page_has_the_numbers_of_the_code(row, values) -> None:
    written = [int(number.replace(",", "")) for number in re.findall(r"\d[\d,]*", ROWS[row])]
    assert [value for value in values if value not in written] == []


def test_checks_that_share_a_row_share_the_limit() -> None:
    assert dialogue.MAX_REPLY_SIZE == smtp.MAX_REPLY_SIZE == simpletcp.MAX_ANSWER_SIZE == sip.MAX_HEADER_SIZE
    assert ldap.MAX_MESSAGE_SIZE == pgsql.MAX_MESSAGE_SIZE
