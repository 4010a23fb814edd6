# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A router whose adverts the kernel refuses yields only where that leaves the clients with a master."""

from __future__ import annotations

import errno

from lvs_agent.vrrp_process.sending import Sending

PEER, THIRD = b"\n\0\0\2", b"\n\0\0\3"


def blocked(destination: bytes = PEER) -> Sending:
    """It hears PEER at the time 0, and cannot send to `destination`."""
    sending = Sending()
    sending.record_advert(PEER, 100, 1.0, 0.0)
    sending.record(destination, errno.EPERM)
    return sending


def test_the_fault_ends_when_an_advert_is_sent_or_the_other_master_is_gone() -> None:
    for end in (lambda sending: sending.record(PEER, None), lambda sending: sending.expire(2.5)):
        sending = blocked()
        sending.give_up()
        sending.reset()
        sending.expire(2.4)
        assert tuple(map(str, sending.faults)) == ("adverts cannot be sent: Operation not permitted",)
        end(sending)
        assert not sending.faults
        assert sending.may_announce(alone=True)


def test_a_third_peer_that_cannot_be_reached_is_only_a_problem() -> None:
    sending = blocked(THIRD)
    assert sending.may_announce(alone=True)
    sending.give_up()
    assert not sending.faults
    assert "10.0.0.3" in sending.problems()[0]


def test_it_does_not_yield_after_it_has_drawn_the_clients() -> None:
    member = blocked()
    assert not member.may_announce(alone=True)
    assert member.may_announce(alone=False)
    linked = Sending()  # announces before its first advert
    linked.record_advert(PEER, 100, 1.0, 0.0)
    assert linked.may_announce(alone=True)
    linked.record(PEER, errno.EPERM)
    for sending in (member, linked):
        sending.give_up()
        assert not sending.faults
