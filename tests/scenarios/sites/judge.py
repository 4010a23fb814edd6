# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a run with the short form to the same run with keepalived's usual file, and `status` to what clients see.

Each rule yields its violations, whose first word names the rule. A run in which our clients lose more passes only by
the exceptions here. The docstring of each is its reason.
"""

import itertools
import math
from collections import Counter

from . import faults
from .runs import Run
from .sites import BALANCED, FLOATING

CLEAN_TIME = 60.0
"""The most seconds for which `status` may be clean while most requests fail."""
ALARM_TIME = 45.0
"""Seconds after a fault in which `status` may still be critical."""
DELAYS = (1.5, 3.0, 4.5)
"""They divide the usual file's intervals of 2 s and of 6 s into four equal parts."""
REQUESTS_FOR_A_STREAM = 5
UNSEEN_RECOVERY = 3.0


def find_violation(schedule, used=None):
    """Return the first violation, or ''. used: a Counter for the exceptions that the schedule needs."""
    used, needed = Counter() if used is None else used, Counter()
    ours = Run(schedule).record()
    loss = find_loss(ours, Run(schedule, is_usual=True).record(), needed)
    if loss and not phase(ours):
        return loss
    used.update([phase.__name__] if loss else needed)
    return next(itertools.chain(_check_silence(ours, used), _check_alarms(ours, used)), "")


def find_loss(run, other, used):
    """Return how the clients of a run fare worse than those of another, or ''."""
    return next(itertools.chain(_check_streams(run, other, used), _check_requests(run, other, used)), "")


def phase(ours):
    """The usual file checks so seldom that it may miss a fault by luck. It does no better if the fault comes later."""
    others = (Run(ours.schedule, is_usual=True, delay=delay).record() for delay in DELAYS)
    return any(not find_loss(ours, usual, Counter()) for usual in others)


# Exceptions for losses. Each says whether it covers one, and the losses that it covers are left out of both runs.


def dead_server(_run, loss):
    """A stream ends with its application, whatever the cluster does, and nobody knows which host will fail next."""
    return loss.server.has_lost_server


def unseen_fault(_run, loss):
    """No declared check shows the fault of this host, so it is luck whether the clients are there."""
    is_applications = loss.failure.startswith("status") or (loss.failure == "timeout" and loss.server.has_lost_server)
    return loss.server.passes_checks and is_applications


def bound_proxy(run, loss):
    """The usual file cannot ask a proxy that is bound to the VIP. Ours does, and moves the clients to one that passes.

    Once the VIP has left, nobody can ask it. So the clients also leave if it recovers in the two seconds after the move.
    """
    has_just_recovered = any(end <= loss.ended <= end + UNSEEN_RECOVERY for _begin, end in run.fault_times)
    return "bound" in run.site.features and (loss.server.has_better_server or has_just_recovered)


def dead_master(run, loss):
    """A dead application loses the VIP at once, also to one that fails its check: only the latter may serve anybody.

    The usual file needs some seconds for that. It gains if the dead one is back by then, and the other serves nobody.
    """
    return run.site.kind == FLOATING and loss.server.replaces_dead_server


def _find_excess(ours, usual, results, exceptions, used):
    """Return our losses and the number of the usual file's, each without as many exceptions as it takes."""
    lost, baseline = ([each for each in results(run.clients) if each.failure] for run in (ours, usual))
    for exception in exceptions:
        if len(lost) <= len(baseline):
            break
        excess = len(lost) - len(baseline)
        lost = [each for each in lost if not exception(ours, each)]
        baseline = [each for each in baseline if not exception(usual, each)]
        used[exception.__name__] += len(lost) - len(baseline) < excess
    return lost, len(baseline)


def _describe(losses):
    return ", ".join(f"{count} {failure}" for failure, count in Counter(each.failure for each in losses).most_common())


def trade(ours, usual, lost, baseline):
    """Keep-alive clients leave a host with errors only by a reset, and the kernel cannot tell them from WebSockets.

    That counts only where a declared check fails and passes elsewhere, and only if it saves many requests.
    """
    extra = len(lost) - baseline
    resets = sum(each.failure == "reset by the agent" and each.server.has_better_server for each in lost)
    failed, failed_before = (sum(bool(each.failure) for each in run.clients.requests) for run in (ours, usual))
    return resets >= extra and failed_before - failed >= REQUESTS_FOR_A_STREAM * extra


def _check_streams(ours, usual, used):
    lost, baseline = _find_excess(ours, usual, lambda clients: clients.streams, (dead_server, bound_proxy), used)
    if len(lost) > baseline and trade(ours, usual, lost, baseline):
        used[trade.__name__] += 1
    elif len(lost) > baseline:
        yield f"streams: {len(lost)} broke ({_describe(lost)}), against {baseline}"


def chance(run, baseline):
    """Where a share of the requests fails, the counts of two equal clusters differ too: by twice their deviation."""
    return 2 * math.sqrt(baseline) * any(fault.kind in faults.BY_CHANCE for fault in run.schedule.faults)


def emptiest_server(ours, usual, loss):
    """wlc gives all short requests to the server that has the fewest lasting connections, which earlier faults decide.

    So a server with random errors, whose check passes now and then, can get all of them in one run and none in the other.
    """
    times = (time for fault, time in zip(ours.schedule.faults, ours.fault_times) if fault.kind == "fail_at_random")
    return ours.site.kind == BALANCED and any(
        begin <= loss.began <= end
        and not any(each.failure and begin <= each.began <= end for each in usual.clients.requests)
        for begin, end in times
    )


def _check_requests(ours, usual, used):
    lost, baseline = _find_excess(ours, usual, lambda clients: clients.requests, (unseen_fault, dead_master), used)
    if len(lost) > baseline + chance(ours, baseline):
        count, lost = len(lost), [each for each in lost if not emptiest_server(ours, usual, each)]
        used[emptiest_server.__name__] += len(lost) < count
    if len(lost) > baseline + chance(ours, baseline):
        yield f"requests: {len(lost)} failed ({_describe(lost)}), against {baseline}"
    used[chance.__name__] += len(lost) > baseline


# Exceptions for a clean status. Each says whether it covers a failed request.


def no_web_site(run, _loss):
    """The file names only a unit, or only a port of a TCP service. So the agents have no request to send."""
    return (run.site.kind, run.site.declared) in ((FLOATING, "unit"), (BALANCED, "port"))


def hidden_page(run, loss):
    """The site turns the directors away, or has nothing at /. It then gives them the same as when it is healthy."""
    hiding = {"allow_list_403", "allow_list_closes", "front_404", "front_503", "front_closes"}
    is_hidden = not hiding.isdisjoint(run.site.features) and run.site.declared != "probe"
    return is_hidden and loss.failure.startswith("status") and loss.server.passes_checks


def _find_clean_outage(run, exceptions):
    """Return the beginning of a time in which `status` is clean for too long, or None."""
    since = None
    for look, following in zip(run.looks, run.looks[1:]):
        requests = [each for each in run.clients.requests if look.time <= each.began < following.time]
        losses = [each for each in requests if each.failure and not any(covers(run, each) for covers in exceptions)]
        is_wrong = not look.problems and 2 * len(losses) > len(requests)
        since = (look.time if since is None else since) if is_wrong else None
        if since is not None and look.time - since >= CLEAN_TIME:
            return since
    return None


def _check_silence(ours, used):
    exceptions = (no_web_site, hidden_page)
    if _find_clean_outage(ours, ()) is None:
        return
    since = _find_clean_outage(ours, exceptions)
    if since is not None:
        yield f"clean: most requests fail for a minute from {since:.0f}, and status has no problem"
    used.update(each.__name__ for each in exceptions if _find_clean_outage(ours, (each,)) is None)


def withdrawn_page(run):
    """A release turns a / that has worked into 503. To the directors, that is how a site without backends looks."""
    return {"front_503", "changed_later"} <= set(run.site.features) and run.site.declared != "probe"


def _check_alarms(ours, used):
    for look in ours.looks:
        is_healthy = not any(begin <= look.time <= end + ALARM_TIME for begin, end in ours.fault_times)
        codes = sorted(code for severity, code in look.problems if severity == "critical")
        if is_healthy and codes == ["not-served"] and withdrawn_page(ours):
            used[withdrawn_page.__name__] = 1
        elif is_healthy and codes:
            yield f"alarm: the site is healthy at {look.time:.0f}, and status is critical: {', '.join(codes)}"
