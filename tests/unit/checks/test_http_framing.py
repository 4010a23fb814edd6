# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where an HTTP/1 response and its body begin and end (RFC 9112), however the bytes are split."""

from __future__ import annotations

import hashlib

import pytest
from checks.test_http import HELLO, OK, V4, ask, match
from hypothesis import given
from hypothesis import strategies as st

from lvs_agent.checks.protocols.http import HttpCheck, Url

STATUS = b"HTTP/1.1 200 OK\r\n"
CHUNKED = STATUS + b"Transfer-Encoding: chunked\r\n\r\n"
CHUNKS = b"2\r\nhe\r\n4\r\nllo\n\r\n0\r\n\r\n"
HINTS = b"HTTP/1.1 103 Early Hints\r\nContent-Length: 1\r\n\r\n"
CUTS = (1, 5, 10**6)

SLOPPY = {
    "a body shorter than its length": STATUS + b"Content-Length: 40\r\n\r\nhello\n",
    "two lengths": STATUS + b"Content-Length: 6\r\nContent-Length: 7\r\n\r\nhello\n",
    "a length that is no number": STATUS + b"Content-Length: six\r\n\r\nhello\n",
    "no last chunk": CHUNKED + b"6\r\nhello\n\r\n",
    "chunks that end with LF": CHUNKED + b"6\nhello\n\n0\n\n",
    "the coding identity": STATUS + b"Transfer-Encoding: identity\r\n\r\nhello\n",
    "a space before a colon": STATUS + b"Server : x\r\n\r\nhello\n",
    "a line without a colon": STATUS + b"ready\r\n\r\nhello\n",
    "no minor version": b"HTTP/1 200 OK\r\n\r\nhello\n",
}
"""keepalived accepts these responses, and h11 0.16 does not (docs/DESIGN.md, Libraries)."""


@pytest.mark.parametrize("name", SLOPPY)
def test_sloppy_responses_pass(name):
    assert ask(Url("/", match=match("hello")), SLOPPY[name]).ok


@pytest.mark.parametrize(
    "response",
    [
        CHUNKED + CHUNKS,
        CHUNKED + b'006 ;a="b"\r\nhello\n\r\n0;c\r\nX-Trailer: d\r\n\r\nmore',
        STATUS + b"Content-Length: 2\r\ntransfer-encoding:\r\n CHUNKED \r\n\r\n" + CHUNKS,
        STATUS + b"Transfer-Encoding: identity, chunked,\r\n\r\n" + CHUNKS,
        STATUS + b"Content-Length: 6, 6\r\nContent-Length: 06\r\n\r\nhello\nmore",
        OK + b"more",
        HINTS + OK,
        b"HTTP/1.1 100 Continue\r\n\r\n" + HINTS + CHUNKED + CHUNKS,
    ],
)
def test_regex_searches_exactly_the_body(response):
    for cut in CUTS:
        outcome = ask(Url("/", match=match(r"\Ahello\n\z")), response, cut)
        assert (outcome.ok, outcome.warning) == (True, "")


@given(st.lists(st.binary(min_size=1, max_size=20), max_size=5), st.integers(1, 40))
def test_chunks_are_decoded_for_the_regex_and_not_for_the_digest(chunks, cut):
    encoded = b"".join(b"%X\r\n%s\r\n" % (len(chunk), chunk) for chunk in [*chunks, b""])
    pattern = "".join(f"\\x{byte:02x}" for byte in b"".join(chunks))
    url = Url("/", hashlib.md5(encoded, usedforsecurity=False).hexdigest(), match=match(rf"\A{pattern}\z"))
    assert ask(url, CHUNKED + encoded, cut).ok


@pytest.mark.parametrize(
    ("url", "response", "ok", "text"),
    [
        (Url("/", HELLO), HINTS + OK, True, "code 200"),
        (Url("/", status_codes=((100, 299),)), HINTS + b"HTTP/1.1 503 Busy\r\n\r\n", False, "code 503"),
        (Url("/", status_codes=((103, 103),)), HINTS + OK, True, "code 103"),
        (Url("/"), b"HTTP/1.1 101 Switching\r\n\r\n" + OK, False, "code 101"),
        (Url("/"), HINTS, False, "closed after an interim response"),
    ],
)
def test_interim_responses(url, response, ok, text):
    for cut in CUTS:
        outcome = ask(url, response, cut)
        assert (outcome.ok, text in outcome.text) == (ok, True), outcome


@pytest.mark.parametrize(
    ("response", "fault"),
    [
        (OK[:-1], "the body is incomplete"),
        (CHUNKED + CHUNKS[:-5], "the body is incomplete"),
        (CHUNKED + b"hello\n", "a chunk is malformed"),
        (CHUNKED + b"2\r\nhello\r\n0\r\n\r\n", "a chunk is malformed"),
        (CHUNKED + b"0" * 70000, "a chunk is malformed"),
    ],
    ids=range(5),
)
def test_a_broken_body_cannot_prove_that_a_text_is_absent(response, fault):
    outcome = ask(Url("/"), response)
    assert (outcome.ok, outcome.warning) == (True, f"/: {fault}")
    assert ask(Url("/", match=match("error", no_match=True)), response)[:2] == (False, f"/: {fault}")


@pytest.mark.parametrize(
    ("method", "response", "ok"),
    [
        ("GET", OK, True),
        ("GET", CHUNKED + CHUNKS, True),
        ("GET", b"HTTP/1.1 204 No Content\r\n\r\n", True),
        ("HEAD", OK[:-6], True),
        ("GET", OK[:-1], False),
        ("GET", CHUNKED + CHUNKS[:-5], False),
        ("GET", STATUS + b"\r\nhello\n", False),
        ("GET", OK.replace(b"200", b"503"), False),
        ("GET", HINTS, False),
    ],
)
def test_only_a_complete_response_counts_without_an_orderly_close(method, response, ok):
    conversation = HttpCheck(V4, (Url("/", method=method),)).converse(0)
    assert conversation.received(response) == (b"", None)
    assert conversation.on_read_error("reset").ok is ok
    outcome = conversation.on_timeout()
    assert (outcome is not None and outcome.ok) is ok


@pytest.mark.parametrize("cut", [16384, 10**6])
@pytest.mark.parametrize("interim", [b"", HINTS])
@pytest.mark.parametrize(("size", "ok"), [(65536, True), (65537, False), (70000, False)])
def test_the_limit_of_the_header_is_exact(interim, size, ok, cut):
    header = (interim + STATUS + b"X: ").ljust(size - 4, b"x") + b"\r\n\r\n"
    assert ask(Url("/"), header + b"hello\n", cut).ok is ok


def test_a_length_with_thousands_of_digits_is_no_length():
    assert ask(Url("/", HELLO), STATUS + b"Content-Length: " + b"9" * 5000 + b"\r\n\r\nhello\n").ok
