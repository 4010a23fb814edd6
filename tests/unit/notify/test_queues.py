# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order in which notify scripts start, also across reloads, and how long their failures are problems."""

from __future__ import annotations

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import conf

from lvs_agent.checker_process.notices import Notices as CheckerNotices
from lvs_agent.notify.job import Job, Report
from lvs_agent.notify.notifier import Notifier
from lvs_agent.notify.queues import Queues
from lvs_agent.plan import checks as plan_checks
from lvs_agent.plan import vrrp as plan_vrrp
from lvs_agent.pool import events
from lvs_agent.vrrp.events import Notice
from lvs_agent.vrrp_process.notices import Notices as VrrpNotices

SERVER = "[10.0.0.1]:tcp:80"
SERVICE = """virtual_server 192.0.2.80 80 {
 protocol TCP
 quorum_up /quorum_up
 quorum_down /quorum_down
 @lvs_agent failover_up /failover_up
 @lvs_agent failover_down /failover_down
 real_server 10.0.0.1 80 {
  notify_up /notify_up
  notify_down /notify_down
 }
}
"""


def run_in_rounds(jobs: list[Job]) -> list[list[str]]:
    """Return the programs that run at the same time, if all take equally long."""
    queues = Queues(100)
    for job in jobs:
        queues.add(job)
    rounds = []
    while running := list(iter(queues.take_ready, None)):
        rounds.append([job.argv[0] for job in running if job.argv])
        for job in running:
            queues.finish(job.queue)
    return [programs for programs in rounds if programs]


def test_added_subjects_wait_for_removed_ones_and_others_do_not() -> None:
    jobs: list[Job] = []
    notifier = Notifier(jobs.append)
    notifier.configure_subjects({"a": (), "other": ()})
    for old, new in ("ab", "ba"):
        notifier.configure_subjects({new: (), "other": ()})
        notifier.run(old, "quorum_down", Job((f"{old} down",)))
        notifier.run(new, "quorum_up", Job((f"{new} up",)))
    notifier.run("other", "quorum_up", Job(("other",)))
    assert run_in_rounds(jobs) == [["a down", "other"], ["b up"], ["b down"], ["a up"]]


@pytest.mark.parametrize(
    ("first", "second", "keywords"),
    [
        (events.QuorumDown(0, 1), events.QuorumUp(1, 1), ("quorum_down", "quorum_up")),
        (events.ServerDown(SERVER), events.ServerUp(SERVER), ("notify_down", "notify_up")),
        (events.BackupIn(), events.BackupOut(), ("failover_up", "failover_down")),
    ],
)
def test_scripts_of_a_pool_are_ordered_and_their_failures_reported(first, second, keywords) -> None:
    (service,) = plan_checks.plan(conf.read(SERVICE, "test.conf").document).services.values()
    jobs: list[Job] = []
    notices = CheckerNotices(jobs.append)
    notices.configure_services([service])
    for effect, keyword in zip((first, second), keywords):
        notices.notify(service, effect)
        assert not notices.notifier.list_problems()
        notices.notifier.on_report(Report(jobs[-1].number, "failed"))
        notices.configure_services([service])
        (problem,) = notices.notifier.list_problems()
        assert f"{keyword} /{keyword} failed" in problem.text
    assert run_in_rounds(jobs) == [[f"/{keyword}"] for keyword in keywords]
    notices.configure_services([])
    assert not notices.notifier.list_problems()


def plan_instance(name: str) -> plan_vrrp.Plan:
    lines = "interface eth0\nvirtual_router_id 1\nnotify_master /master\nnotify /any\nvirtual_ipaddress {\n10.0.0.9\n}"
    return plan_vrrp.plan(conf.read(f"vrrp_instance {name} {{\n{lines}\n}}\n", "test.conf").document)


def test_a_failed_notify_master_is_a_problem_while_the_instance_is_master() -> None:
    jobs: list[Job] = []
    notices = VrrpNotices(jobs.append, lambda _event: None)
    old, new = plan_instance("OLD"), plan_instance("NEW")
    notices.configure(old)
    notices.instance(old.instances["OLD"], Notice.MASTER, "MASTER", 100)
    notices.configure(new, {"OLD": "NEW"})
    notices.notifier.on_report(Report(jobs[0].number, "failed"))
    notices.instance(new.instances["NEW"], Notice.MASTER_RX_LOWER_PRI, "MASTER", 100)
    (problem,) = notices.notifier.list_problems()
    assert (problem.code, problem.subject) == ("notify-script-failed", "NEW")
    notices.instance(new.instances["NEW"], Notice.BACKUP, "BACKUP", 100)
    assert not notices.notifier.list_problems()
    assert run_in_rounds(jobs) == [["/master"], ["/any"], ["/any"]]
    assert [job.same_event for job in jobs if job.argv] == [False, True, False]
