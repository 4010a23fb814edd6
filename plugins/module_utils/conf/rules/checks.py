# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for the health checks of real servers: their times, addresses and expected answers."""

from __future__ import annotations

import re
from dataclasses import fields
from typing import TYPE_CHECKING

from .. import model
from ..model import effective
from ..pcre2_io import OPTIONS, Expression, Missing
from .requests import requests_are_valid, virtualhosts_are_names

if TYPE_CHECKING:
    from ..kinds.fields import Declared
    from .context import RuleContext

BAD_REGEX = "bad-regex"
INSTALL = "install libpcre2-8 (Debian: libpcre2-8-0, EL: pcre2); a running lvs-agent needs a restart then"
_DIGEST = re.compile(r"[0-9a-fA-F]{32}\Z")


def timeouts_fit(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """A check that takes longer than the interval only delays the next one, so this is a note."""
    for check in real.checks:
        if isinstance(check, model.ConnectOptions) and isinstance(check, model.Check):
            loop = effective.delay_loop(server, real, effective.with_host_timing(check))
            if check.connect_timeout is not None and check.connect_timeout > loop:
                message = f"connect_timeout {check.connect_timeout:g} s is longer than the delay_loop of {loop:g} s"
                context.note("timeout-above-interval", message, check, "connect_timeout")
        elif isinstance(check, model.MiscCheck) and check.misc_timeout is not None:
            loop = effective.timing(server, real, check).delay_loop
            if check.misc_timeout > loop:
                message = f"misc_timeout {check.misc_timeout:g} s is longer than the delay_loop of {loop:g} s"
                context.note("timeout-above-interval", message, check, "misc_timeout")


def data_paths_lead_somewhere(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """A check with data_path needs the address of the service, and a real server that has it too (DR or TUN)."""
    for check in real.checks:
        for one in (check, *getattr(check, "hosts", ())):
            if isinstance(one, model.ConnectOptions) and one.data_path:
                message = _no_data_path(server, real, one)
                if message:
                    context.error("no-data-path", message, one, "data_path", word=0)


def _no_data_path(server: model.VirtualServer, real: model.RealServer, check: model.ConnectOptions) -> str:
    target, port = effective.check_target(server, real, check)
    if effective.forwarding(server, real).method == "NAT":
        return "data_path is for DR and TUN only, because a NAT server does not have the virtual server's address"
    if isinstance(check, model.PingCheck):
        return "data_path does not work with a ping, because IPVS does not forward pings"
    if not target or not port:
        missing = "connect_port" if target else "connect_ip"
        return f"this virtual server has no single address and port to connect to: data_path needs {missing}"
    if (":" in target) != (":" in real.address) and check.bindto is None:
        return (
            f"{target} is reached through {real.address}, which is in another address family: "
            "data_path needs bindto with an address of this director"
        )
    return ""


def checks_have_a_port(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """A group and a firewall mark have no port that their checks could use."""
    if server.port or real.port or (isinstance(real, model.DnsPool) and real.record_type == "SRV"):
        return
    for check in real.checks:
        if not isinstance(check, model.NetworkCheck) or isinstance(check, (model.PingCheck, model.SmtpCheck)):
            continue
        if not check.connect_port and not check.data_path:
            message = f"{check.keyword} of {real.address} has no port to connect to, so it always fails"
            context.warning("check-without-port", message, check, help_text="write connect_port in the check")


def sources_fit(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """The source address of a check must be of the same family as its destination."""
    for check in real.checks:
        for one in (check, *getattr(check, "hosts", ())):
            if isinstance(one, model.ConnectOptions) and one.bindto is not None:
                target = effective.check_target(server, real, one)[0]
                if (":" in target) != (":" in one.bindto):
                    message = f"{one.bindto} cannot be the source of a connection to {target}"
                    context.error("family-mismatch", message, one, "bindto")


def expressions_are_valid(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Regular expressions for bodies and answers must be valid in PCRE2. This is checked if PCRE2 is installed."""
    for check in real.checks:
        for block in (check, *getattr(check, "urls", ())):
            for word in ("receive", "regex"):
                pattern = getattr(block, word, None)
                if pattern is not None:
                    _expression(context, Expression(pattern, getattr(block, "regex_options", None) or ()), block, word)


def _expression(context: RuleContext, expression: Expression, block: Declared, word: str) -> None:
    try:
        expression.check()
    except Missing as missing:
        message = f"the regular expression cannot be validated: {missing}"
        context.warning(BAD_REGEX, message, block, word, help_text=INSTALL)
    except ValueError as wrong:
        unknown = set(expression.options) - set(OPTIONS)
        context.error(BAD_REGEX, f"invalid regular expression: {wrong}", block, "regex_options" if unknown else word)


def own_words_have_a_use(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Some options of the agent's own checks have no effect without another one."""
    for check in real.checks:
        if isinstance(check, model.TlsCheck) and not effective.may_use_tls(check):
            _useless(context, check, ("tls_name", "tls_verify", "tls_ca", "tls_expiry", "tls_certificate"), "tls")
        if isinstance(check, model.SqlCheck) and check.tls_certificate is None:
            _useless(context, check, ("tls_key",), "tls_certificate")
        if isinstance(check, (model.TlsCheck, model.SslGet)) and not check.tls_verify:
            _useless(context, check, ("tls_ca",), "tls_verify")
        if isinstance(check, model.SqlCheck) and check.login is None:
            _useless(context, check, ("passwd", "database", "request"), "login")


def _useless(context: RuleContext, check: Declared, words: tuple[str, ...], without: str) -> None:
    for word in words:
        if getattr(check, word, None) is not None:
            context.warning("useless-option", f"{word} is not used without {without}", check, word, word=0)
            return


def http_expects_something_possible(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Report impossible digests, options for a missing regular expression, and names that are only sent with TLS."""
    for check in real.checks:
        if not isinstance(check, model.HttpGet):
            continue
        if check.keyword == "HTTP_GET":
            for word in ("enable_sni", "sni_name"):
                if getattr(check, word) is not None:
                    context.warning("useless-option", f"{word} applies only to SSL_GET", check, word, word=0)
        for url in check.urls:
            _url(context, url)


def _url(context: RuleContext, url: model.HttpUrl) -> None:
    if url.digest is not None and not _DIGEST.match(url.digest):
        message = f"'{url.digest}' is not a valid MD5 digest: the page would never match"
        context.error("bad-digest", message, url, "digest", help_text="32 hexadecimal digits, as genhash prints them")
    if url.path is not None and not url.path.startswith("/") and "://" not in url.path:
        context.warning("relative-path", f"'{url.path}' does not start with /", url, "path", help_text=f"/{url.path}")
    if url.regex is None:
        for word in ("regex_no_match", "regex_options", "regex_min_offset", "regex_max_offset", "regex_stack"):
            if getattr(url, word) is not None:
                context.warning("useless-option", f"{word} without regex is ignored", url, word, word=0)
    low, high = url.regex_min_offset, url.regex_max_offset
    if low is not None and high is not None and low > high:
        message = f"regex_max_offset {high} is below regex_min_offset {low}: nothing matches (keepalived ignores both)"
        context.warning("offset-range", message, url, "regex_max_offset")


def udp_replies_are_possible(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Report limits for the length of a reply that is not required, and limits that no reply can meet."""
    for check in real.checks:
        if not isinstance(check, model.UdpCheck):
            continue
        low, high = check.min_reply_length, check.max_reply_length
        if low is not None and low > (255 if high is None else high):
            message = f"min_reply_length {low} is above max_reply_length {255 if high is None else high}"
            context.error("length-range", message, check, "min_reply_length")
        if check.require_reply is None:
            for word in ("min_reply_length", "max_reply_length"):
                if getattr(check, word) is not None:
                    context.warning("useless-option", f"{word} without require_reply is ignored", check, word, word=0)
                    break


def alpha_has_a_check(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """With alpha, a server is down until a check succeeds. Without checks it stays down."""
    if isinstance(real, model.DnsPool):
        return  # it has a finding of its own
    if not real.checks and (real.alpha or (real.alpha is None and server.alpha)):
        message = f"alpha keeps {real.address} down until a check succeeds, but the server has no check"
        context.warning("alpha-without-check", message, real)


def dynamic_weights_are_single(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Only one script may set the weight of a server."""
    if len(real.checks) > 1:
        scripts = [check for check in real.checks if isinstance(check, model.MiscCheck) and check.misc_dynamic]
        if len(scripts) > 1:
            message = "a second script sets the weight of this server"
            context.warning("two-dynamic-checks", message, scripts[1], "misc_dynamic", word=0)


def host_times_are_the_checks(context: RuleContext, _server: model.VirtualServer, real: model.RealServer) -> None:
    """Times in the host blocks of an SMTP_CHECK apply to the whole check, so they must not differ."""
    for check in real.checks:
        if not isinstance(check, model.SmtpCheck):
            continue
        settings: dict[str, object] = {}
        for block in (check, *check.hosts):
            for item in fields(model.Check):
                value = getattr(block, item.name)
                if value is not None and settings.setdefault(item.name, value) != value:
                    message = f"{item.name} is set twice; it applies to the whole SMTP_CHECK, even inside a host block"
                    context.warning("contradiction", message, block, item.name)


_MYSQL_PORT = 3306


def handshakes_have_an_end(context: RuleContext, server: model.VirtualServer, real: model.RealServer) -> None:
    """MySQL and MariaDB block a host after a hundred interrupted handshakes without a login in between."""
    if any(isinstance(check, model.MysqlCheck) and check.login is not None for check in real.checks):
        return
    for check in real.checks:
        if isinstance(check, (model.TcpCheck, model.SimpletcpCheck)):
            if effective.check_target(server, real, check)[1] == _MYSQL_PORT:
                _interrupts(context, "this check disconnects from a database during the handshake", check)
        elif isinstance(check, model.MysqlCheck) and check.connects:
            _interrupts(context, "these checks connect without a login in between", check, "connects")


def _interrupts(context: RuleContext, subject: str, check: model.Check, word: str = "") -> None:
    message = f"{subject}: after max_connect_errors such connections, MySQL or MariaDB blocks this director"
    context.warning("interrupted-handshake", message, check, word, help_text="@lvs_agent MYSQL_CHECK, with a login")


# rules for a single real server; they must not depend on its weight or address: see rules_lvs.REAL_RULES
REAL_RULES = (
    timeouts_fit,
    checks_have_a_port,
    sources_fit,
    data_paths_lead_somewhere,
    expressions_are_valid,
    own_words_have_a_use,
    http_expects_something_possible,
    requests_are_valid,
    virtualhosts_are_names,
    udp_replies_are_possible,
    alpha_has_a_check,
    dynamic_weights_are_single,
    handshakes_have_an_end,
    host_times_are_the_checks,
)
