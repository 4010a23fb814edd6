# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the checks and the client probe make of a certificate's date, and of a demand for their own."""

from __future__ import annotations

import contextlib
import ssl
import time
from types import SimpleNamespace

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.certificate import read_certificate
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.records import HTTP, make_request
from ansible_collections.lvs.cluster.plugins.module_utils.client_probe.tls_dialogue import TlsDialogue
from lab.support.dated_certificates import DAY, HOUR, SITE, Authority

from lvs_agent.checks import certificates_io
from lvs_agent.checks.outcome import Expiry
from lvs_agent.checks.protocols.http import HttpConversation, Url
from lvs_agent.checks.tls_io import TlsConversation, create_context
from lvs_agent.checks.tls_settings import Tls
from lvs_agent.plan.checkers import CheckKey

pytestmark = pytest.mark.needs("openssl")

REQUEST, PAGE = b"GET / HTTP/1.0\r\n\r\n", b"HTTP/1.0 200 OK\r\n\r\n"
NGINX_COMPLAINT = b"HTTP/1.1 400 Bad Request\r\n\r\n<title>400 No required SSL certificate was sent</title>"
REJECTING = Tls(reject_expired=True)
PAGE_ONLY, FRONT_PAGE = ((200, 299),), ((200, 399), (401, 401))


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("authority"))


def make_server(context, response=PAGE):
    """Return a function from the bytes that a server gets to those that it sends."""
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    server = context.wrap_bio(incoming, outgoing, server_side=True)

    def respond(data):
        incoming.write(data)
        with contextlib.suppress(ssl.SSLError):
            if server.read():
                server.write(response)
        return outgoing.read()

    return respond


def check(context, tls, site=SITE, statuses=PAGE_ONLY, response=PAGE):
    """The server closes without close_notify, after which OpenSSL no longer shows its certificate."""
    inner = HttpConversation(Url("/", status_codes=statuses), REQUEST)
    conversation, respond = TlsConversation(create_context(tls), site, inner, tls), make_server(context, response)
    data, outcome = conversation.opened()
    while outcome is None and (reply := respond(data)):
        data, outcome = conversation.received(reply)
    return outcome or conversation.ended()


@pytest.mark.parametrize(
    ("lifetime", "left", "days", "is_overdue"),
    [
        (398 * DAY, 15 * DAY, None, False),
        (398 * DAY, 13 * DAY, None, True),
        (90 * DAY, 29 * DAY, None, False),
        (90 * DAY, 13 * DAY, None, True),
        (160 * HOUR, 50 * HOUR, None, False),
        (160 * HOUR, 30 * HOUR, None, True),
        (12 * HOUR, 3.5 * HOUR, None, False),
        (12 * HOUR, 2 * HOUR, None, True),
        (60 * 365 * DAY, 50 * 365 * DAY, None, False),  # from 2050 on, a date has another form
        (90 * DAY, 29 * DAY, 30, True),
        (90 * DAY, 13 * DAY, 7, False),
        (90 * DAY, -DAY, 0, False),
    ],
)
def test_a_renewal_is_overdue_only_near_the_end_of_the_lifetime(authority, lifetime, left, days, is_overdue):
    outcome = check(authority.make_context(authority.issue(lifetime, left)), Tls(expiry=days, reject_expired=True))
    assert (outcome.ok, outcome.warning.startswith("the certificate expires on 2")) == (True, is_overdue)
    if days != 0:
        assert outcome.expiry.expires_at == pytest.approx(time.time() + left, abs=60)


EXPIRED = [
    pytest.param({}, SITE, True, id="the site's"),
    pytest.param({}, None, False, id="no name is known"),
    pytest.param({"is_self_signed": True}, SITE, True, id="self-signed for the site"),
    pytest.param({"is_self_signed": True, "name": "*.example"}, SITE, True, id="self-signed wildcard"),
    pytest.param({"is_self_signed": True, "name": "localhost"}, SITE, False, id="a package's placeholder"),
]


@pytest.mark.parametrize(("options", "site", "fails"), EXPIRED)
def test_an_expired_certificate_fails_the_check_of_its_site(authority, options, site, fails):
    outcome = check(authority.make_context(authority.issue(90 * DAY, -HOUR, **options)), REJECTING, site)
    assert (outcome.ok, outcome.expiry.has_failed) == (not fails, fails)
    assert (outcome.text if fails else outcome.warning).startswith("the certificate expired on 2")


@pytest.mark.parametrize(
    ("options", "site", "fails", "accepts_expired"),
    [*((*case.values, False) for case in EXPIRED), ({}, SITE, False, True)],
)
def test_an_expired_certificate_fails_a_clients_request(authority, options, site, fails, accepts_expired):
    request = {**make_request(HTTP), "payload": REQUEST.hex(), "statuses": PAGE_ONLY, "tls_name": site or ""}
    dialogue = TlsDialogue({**request, "accepts_expired": accepts_expired})
    respond = make_server(authority.make_context(authority.issue(90 * DAY, -HOUR, **options)))
    dialogue.on_data(respond(dialogue.on_data(respond(dialogue.on_connected()))))
    expected = ("bad-response", "the certificate expired") if fails else ("served", "")
    assert (dialogue.outcome.result, dialogue.outcome.detail.partition(" on ")[0]) == expected


def test_keepaliveds_keywords_keep_a_server_with_an_expired_certificate(authority):
    outcome = check(authority.make_context(authority.issue(90 * DAY, -HOUR)), Tls(enable_sni=True))
    assert (outcome.ok, outcome.expiry.has_failed) == (True, False)


def test_a_failed_verification_tells_of_the_expiry(authority):
    outcome = check(authority.make_context(authority.issue(90 * DAY, -HOUR)), Tls(ca=str(authority.ca), verify=True))
    assert (outcome.ok, outcome.expiry) == (False, Expiry(None, 0.0, has_failed=True))


def test_a_damaged_certificate_has_no_date(authority):
    der = ssl.PEM_cert_to_DER_cert(authority.issue(DAY, DAY).read_text())
    assert {read_certificate(der[:size], SITE) for size in range(60)} == {None}


@pytest.mark.parametrize("statuses", [FRONT_PAGE, PAGE_ONLY])
@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3, None])
def test_a_demand_for_a_client_certificate_counts_as_a_login(authority, version, statuses):
    context = authority.make_context(authority.issue(DAY, DAY))
    if version:
        context.maximum_version, context.verify_mode = version, ssl.CERT_REQUIRED
    outcome = check(context, REJECTING, statuses=statuses, response=NGINX_COMPLAINT)
    assert (outcome.ok, outcome.text) == (statuses == FRONT_PAGE, "/: the server asks for a client certificate")


def test_a_handshake_that_fails_for_another_reason_is_no_login():
    outcome = check(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), REJECTING, statuses=FRONT_PAGE)
    assert (outcome.ok, outcome.text.endswith("ALERT_HANDSHAKE_FAILURE")) == (False, True)


NOW = 1_800_000_000
GOOD, DUE = Expiry(NOW + 60 * DAY, NOW + DAY, False), Expiry(NOW + DAY, NOW - DAY, False)
PASSING, FAILING, UNVERIFIED = Expiry(NOW - DAY, 0.0, False), Expiry(NOW - DAY, 0.0, True), Expiry(None, 0.0, True)


@pytest.mark.parametrize(
    ("servers", "working", "problem"),
    [
        ([[GOOD], [GOOD]], True, None),
        ([[GOOD], [GOOD, DUE]], True, "warning certificate-expiring r2 expires on 2027-01-16 08:00 UTC"),
        ([[DUE], [FAILING]], True, "warning certificate-expired r2 expired on 2027-01-14 08:00 UTC"),
        ([[FAILING], [FAILING]], False, "critical certificate-expired r1, r2 expired on 2027-01-14 08:00 UTC"),
        ([[UNVERIFIED], []], False, "critical certificate-expired r1 has expired"),
        ([[PASSING], [PASSING]], False, "warning certificate-expired r1, r2 expired on 2027-01-14 08:00 UTC"),
    ],
)
def test_a_service_has_one_problem_which_is_critical_if_no_server_is_left(monkeypatch, servers, working, problem):
    monkeypatch.setattr(certificates_io, "time", SimpleNamespace(time=lambda: NOW))
    seen = {CheckKey("web", f"r{number}", None): dict(enumerate(urls)) for number, urls in enumerate(servers, 1)}
    found = certificates_io.list_problems(seen, ["web"] if working else [], lambda _service, server: server)
    texts = [f"{one.severity} {one.code} {one.cause.removeprefix('web: the certificate of ')}" for one in found]
    assert texts == ([problem] if problem else [])
