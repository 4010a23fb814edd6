# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rules for vrrp_track_check: it must be able to succeed, and to fail."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from .. import model
from ..model import track_check
from . import checks, requests

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from .context import RuleContext

_OTHER_KEYWORD = {model.MiscCheck: "track_script", model.FileCheck: "track_file", model.BfdCheck: "track_bfd"}
_REPLACED = {
    "retry": "fall",
    "delay_before_retry": "interval",
    "delay_loop": "interval",
    "alpha": "init_fail",
    "rise": "rise",
}
_CHECK_RULES = (
    checks.sources_fit,
    checks.expressions_are_valid,
    checks.own_words_have_a_use,
    checks.http_expects_something_possible,
    requests.requests_are_valid,
    requests.virtualhosts_are_names,
    checks.udp_replies_are_possible,
    checks.handshakes_have_an_end,
)


def conditions_are_usable(context: RuleContext) -> None:
    """A block needs a condition, and each condition must name something that exists."""
    for block in context.document.vrrp_track_checks:
        if not block.checks and context.lacks(block, "unit") and context.lacks(block, "quorum_of"):
            help_text = "add a check such as TCP_CHECK, a unit, or quorum_of"
            context.error(
                "bad-track-check", f"vrrp_track_check {block.name} checks nothing", block, help_text=help_text
            )
        if block.unit is not None and not track_check.UNIT_NAME.match(block.unit):
            help_text = "write one unit as `systemctl list-units` shows it"
            context.error(
                "bad-track-check", f"'{block.unit}' is not the name of a unit", block, "unit", help_text=help_text
            )
        if block.quorum_of is not None and not track_check.virtual_servers(context.document, block.quorum_of):
            server_names = [" ".join(track_check.head_words(each)) for each in context.document.virtual_servers[:5]]
            message = f"there is no virtual_server {' '.join(block.quorum_of)} with real servers"
            help_text = (
                f"this file defines {', '.join(server_names)}" if server_names else "this file has no virtual_server"
            )
            context.error("bad-track-check", message, block, "quorum_of", help_text=help_text)
        if block.no_row_is_standby and not any(_has_query(check) for check in block.checks):
            message = "no_row_is_standby needs a query"
            help_text = "add a PGSQL_CHECK or MYSQL_CHECK with a request"
            context.warning("useless-option", message, block, "no_row_is_standby", help_text=help_text, word=0)
        if block.standby_status and not any(isinstance(check, model.HttpGet) for check in block.checks):
            message, help_text = "standby_status needs a request", "add an HTTP_GET or SSL_GET"
            context.warning("useless-option", message, block, "standby_status", help_text=help_text, word=0)
        for check in block.checks:
            _check_fits(context, check)
        for rule in _CHECK_RULES:
            rule(context, *track_check.as_servers(replace(block, virtualhost=None)))  # it is reported at its own line
        _check_client_request(context, block)


def _check_client_request(context: RuleContext, block: model.VrrpTrackCheck) -> None:
    requests.check_page(context, block)
    if block.probe is not None:
        requests.check_page(context, block.probe)
        if not block.probe.port and not block.client_port:
            help_text = "write the port that clients use as client_port"
            context.error("bad-request", "probe has no port to ask", block, "probe", help_text=help_text)


def patience_has_a_use(context: RuleContext) -> None:
    """Only a director that yields can wait before it does."""
    document = context.document
    blocks: list[model.VrrpScript | model.VrrpTrackCheck] = [*document.vrrp_scripts, *document.vrrp_track_checks]
    for block in blocks:
        if block.yield_after and not block.yield_on_failure:
            message, help_text = "yield_after needs yield_on_failure", "add that keyword, or raise `fall`"
            context.warning("useless-option", message, block, "yield_after", help_text=help_text, word=0)
        if block.one_primary and block.yield_on_failure:
            message = "with yield_on_failure, a standby would get the VIPs while there is no primary"
            context.error("contradiction", message, block, "one_primary", help_text="remove one of them", word=0)


def _has_query(check: Declared) -> bool:
    return isinstance(check, (model.PgsqlCheck, model.MysqlCheck)) and check.request is not None


def _check_fits(context: RuleContext, check: Declared) -> None:
    if not isinstance(check, model.NetworkCheck):
        help_text = f"use {_OTHER_KEYWORD[type(check)]} in the instance"
        context.error("bad-track-check", "only checks over the network can be tracked here", check, help_text=help_text)
        return
    for part in getattr(check, "hosts", ()) or (check,):
        if not part.connect_port and not isinstance(check, model.PingCheck) and context.lacks(part, "connect_port"):
            context.error(
                "bad-track-check", f"{check.keyword} has no port to connect to", part, help_text="write connect_port"
            )
        if part.data_path:
            context.error("bad-track-check", "data_path is for the checks of real servers", part, "data_path", word=0)
    for word, replacement in _REPLACED.items():
        is_used = word == "delay_loop" and isinstance(check, (model.DnsCheck, model.UpstreamCheck))
        if getattr(check, word) is not None and not is_used:
            help_text = f"write {replacement} in the vrrp_track_check"
            context.warning("useless-option", f"{word} is not used here", check, word, help_text=help_text, word=0)


def checks_do_not_need_the_address(context: RuleContext) -> None:
    """A check of an instance's own virtual address tests whichever host has it, and fails everywhere if none has."""
    blocks = {block.name: block for block in context.document.vrrp_track_checks}
    for instance in context.document.vrrp_instances:
        own = {line.address for line in instance.all_addresses}
        for line in instance.track_check:
            if line.name not in blocks:
                continue
            for check in blocks[line.name].checks:
                if getattr(check, "connect_ip", None) in own:
                    message = (
                        f"{instance.name} tracks its own VIP: if no host has the VIP, the check "
                        "fails and no director takes over"
                    )
                    help_text = "check this host's own address, or leave connect_ip out"
                    context.error("bad-track-check", message, check, "connect_ip", help_text=help_text)


RULES = (conditions_are_usable, patience_has_a_use, checks_do_not_need_the_address)
