# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Another program deletes a service from the kernel's table."""

from . import linked_site
from .directors import files
from .directors.files import R1, R2


def list_severities(director):
    return [row["severity"] for row in director.read_status()["problems"] if row["code"] == "table-contested"]


def delete_and_await_repair(site, director):
    """Return the seconds until the service is back."""
    began = site.now
    director.kernel.services.clear()
    director.kernel.destinations.clear()
    site.run_until(lambda: director.kernel.services, step=0.5)
    return site.now - began


def test_repeated_deletions_are_an_outage_until_they_stop():
    with linked_site.start(rest=files.service(80, [R1, R2]), priorities=(200,), link=None) as site:
        (director,) = site.directors
        delete_and_await_repair(site, director)
        assert list_severities(director) == []
        delete_and_await_repair(site, director)
        assert list_severities(director) == ["critical"]
        assert delete_and_await_repair(site, director) <= 2.5
        site.run(60)
        assert list_severities(director) == ["warning"]
        site.run(250)
        assert list_severities(director) == []
