# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole of cluster_verdict: it runs on the controller only."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.lvs.cluster.plugins.module_utils.change import acceptance
from ansible_collections.lvs.cluster.plugins.module_utils.change.untouched import Untouched
from ansible_collections.lvs.cluster.plugins.module_utils.health.records import ERROR
from ansible_collections.lvs.cluster.plugins.plugin_utils.change import drain_result, ending, forecast
from ansible_collections.lvs.cluster.plugins.plugin_utils.change.losses import PROTECT
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory, of_task, plain
from ansible_collections.lvs.cluster.plugins.plugin_utils.health import (
    handover,
    maintenance,
    preflight,
    regressions,
    strict,
    verdict,
    witnesses,
)
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.survey import Survey
from ansible_collections.lvs.cluster.plugins.plugin_utils.health.targets import estimate_election_time
from ansible_collections.lvs.cluster.plugins.plugin_utils.scope import Scope, ScopedAction

if TYPE_CHECKING:
    from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import Finding

_SPEC = {
    "step": {
        "type": "str",
        "choices": ["verdict", "preflight", "handover", "baseline", "change", "maintenance", "text"],
        "default": "verdict",
    },
    "expected": {"type": "dict", "required": True},
    "results": {"type": "dict", "required": True},
    "after_change": {"type": "bool", "default": False},
    "ignore": {"type": "list", "elements": "str", "default": []},
    "baseline": {"type": "dict", "default": {}},
    "directors": {"type": "list", "elements": "str", "default": []},
    "untouched": {"type": "dict", "default": {}},
    "warned": {"type": "list", "elements": "str", "default": []},
    "show": {"type": "dict"},
    "partial": {"type": "bool", "default": False},
    "required": {"type": "bool", "default": False},
}


class ActionModule(ScopedAction):
    """Compares the reports of the hosts."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, object]:
        """See the documentation of the module."""
        result: dict[str, Any] = super().run(tmp, task_vars)
        args = plain(self.validate_argument_spec(_SPEC)[1])  # type: ignore[no-untyped-call]
        if args["step"] == "text":
            texts = args["show"] or {}
            if "drain" in texts:
                texts["notes"] = drain_result.describe_drain(
                    **texts["drain"], is_check_mode=bool(self._task.check_mode)
                )
            if "drain_forecast" in texts:
                texts["notes"] = forecast.predict_drain(**texts["drain_forecast"]).format()
            if "weight_forecast" in texts:
                texts["notes"] = forecast.predict_weight(**texts["weight_forecast"]).format()
            return ending.show_result({}, texts, is_required=False)
        reports = {host: one["report"] for host, one in args["results"].items() if "report" in one}
        unprivileged = preflight.check_privileges(reports)
        if unprivileged and (not args["partial"] or len(unprivileged) == len(reports)):
            return {**result, "changed": False, **_refuse(unprivileged)}
        broken = {problem.host: problem.render() for problem in unprivileged}
        reports = {host: report for host, report in reports.items() if host not in broken}
        engines = {host: args["results"][host]["engine"] for host in reports}
        surveys = _make_surveys(args, reports)
        required = _list_required(surveys, args, of_task(task_vars or {}))
        if args["step"] == "preflight":
            result.update(_run_preflight(surveys, engines, args["warned"], is_partial=args["partial"]), broken=broken)
        elif args["step"] == "baseline":
            result.update(_record_baseline(surveys, args["warned"]), broken=broken)
        elif args["step"] == "change":
            result.update(_judge_change(surveys, args, self.scope))
        elif args["step"] == "handover":
            result.update(_plan_handover(surveys, str((task_vars or {})["inventory_hostname"]), engines))
            result["election_time"] = 2 * estimate_election_time(args["expected"].values())  # with a failback
        else:
            result.update(_judge(surveys, args["baseline"], after_change=args["after_change"], required=required))
        if args["step"] == "maintenance":
            turns = {host: turn for survey in surveys for host, turn in maintenance.plan_turns(survey).items()}
            result["maintenance"] = {host: turn._asdict() for host, turn in turns.items()}
            result["probe_hosts"] = {host: of_task(task_vars or {}).list_probe_hosts(host) for host in turns}
            result.update(_forecast_maintenance(surveys, task_vars or {}))
        if args["show"] is not None:
            if args["show"].get("is_strict"):
                failures = [args["show"].get("failure"), _describe_strict_failure(surveys, task_vars or {})]
                args["show"]["failure"] = "\n".join(filter(None, failures))
            is_required = any(name in required for name in result.get("dark", ()))
            return ending.show_result(result, args["show"], is_required=is_required)
        return {"changed": False, **result}


def _is_set(survey: Survey, switch: str, variables: dict[str, Any]) -> bool:
    """Return whether any director of a cluster, or the importing playbook, turns a switch on."""
    try:
        is_on = any(of_task(variables).is_set(host, switch) for host in survey.expected)
    except ValueError as error:
        raise AnsibleActionFail(str(error)) from None  # type: ignore[no-untyped-call]
    return is_on or bool(variables.get("lvs_change", {}).get(switch))


def _describe_strict_failure(surveys: list[Survey], variables: dict[str, Any]) -> str:
    """Return why `verify` fails with lvs_strict, or ''."""
    lines = []
    for survey in surveys:
        if _is_set(survey, forecast.STRICT, variables) and (objections := strict.list_objections(survey)):
            title = "the cluster" if survey.name == "default" else f"the cluster {survey.name}"
            lines += [f"{forecast.STRICT}: {title} is not in order:", *(f"  {line}" for line in objections)]
    return "\n".join(lines)


def _forecast_maintenance(surveys: list[Survey], variables: dict[str, Any]) -> dict[str, object]:
    """Return the keys `forecasts` and `reviews` of the step `maintenance`, each by director.

    The step runs before and after the work. The second run reviews the forecast of the first.
    """
    earlier_forecasts = plain(variables.get("lvs_maintain_planned", {}).get("forecasts", {}))
    forecasts, reviews = {}, {}
    for survey in surveys:
        if not survey.directors:
            continue
        order = maintenance.list_order(survey)
        predicted = forecast.predict_maintenance(survey, order)
        may_break = not _is_set(survey, forecast.STRICT, variables) or _is_set(survey, forecast.ACCEPT, variables)
        refusal = "" if may_break else predicted.format_refusal()
        for host in order:
            forecasts[host] = {
                "lines": predicted.format(),
                "refusal": f"Nothing was changed: {refusal}" if refusal else "",
                "stations": predicted.stations,
            }
            if host in earlier_forecasts:  # a reboot resets the counters, so only the last master is compared
                earlier = forecast.Forecast(stations=earlier_forecasts[host]["stations"])
                reviews[host] = forecast.review(earlier, before=None, after=survey.directors)
    return {"forecasts": forecasts, "reviews": reviews}


def _make_surveys(args: dict[str, Any], reports: dict[str, Any]) -> list[Survey]:
    """A cluster without a director in the results is left out, unless all are like that."""
    played = {name: one for name, one in args["expected"].items() if one["directors"].keys() & args["results"].keys()}
    surveys = [Survey(name, one, reports, args["ignore"]) for name, one in (played or args["expected"]).items()]
    for host, probed in args["results"].items():
        if "measurements" in probed:
            for survey in surveys:
                survey.add_measurements(host, probed["measurements"], probed.get("probe_error", ""))
    return surveys


def _list_required(surveys: list[Survey], args: dict[str, Any], known: Inventory) -> list[str]:
    """Return the clusters that must serve. The short form asks for that by default."""
    names = []
    for survey in surveys:
        director = next(iter(survey.expected))
        if args["required"]:
            names.append(survey.name)
        elif args["show"] is not None and known.is_short(director):
            variables = known.variables(director)
            is_container = boolean(variables.get("lvs_container"), strict=False)  # type: ignore[no-untyped-call]
            if "lvs_require_serving" not in variables and not is_container:
                names.append(survey.name)
    return names


def _render(problems: list[Finding]) -> str:
    return "\n".join(problem.render() for problem in problems)


def _refuse(problems: list[Finding], ending: str = "Nothing was changed.") -> dict[str, object]:
    return {"failed": True, "msg": f"{_render(problems)}\n{ending}"}


def _run_preflight(
    surveys: list[Survey], engines: dict[str, str], warned: list[str], *, is_partial: bool
) -> dict[str, object]:
    problems = {survey.name: preflight.check_cluster(survey, engines) for survey in surveys}
    refused = [name for name, found in problems.items() if any(problem.level == ERROR for problem in found)]
    if refused and (not is_partial or len(refused) == len(surveys)):
        return _refuse([problem for found in problems.values() for problem in found])
    backups, holders = handover.order_directors(surveys)
    admitted = [survey for survey in surveys if survey.name not in refused]
    return {
        "backups": backups,
        "holders": holders,
        "pending": [host for survey in surveys for host in preflight.list_pending(survey)],
        "refused": {name: _render(problems[name]) for name in refused},
        "lacks_conntrackd": [host for survey in admitted for host in preflight.list_lacking_conntrackd(survey)],
        "lacks_nft": [host for survey in admitted for host in preflight.list_lacking_nft(survey, engines)],
        "warnings": [problem.render() for name, found in problems.items() if name not in refused for problem in found],
        **_record_baseline(surveys, warned),
    }


def _record_baseline(surveys: list[Survey], warned: list[str]) -> dict[str, object]:
    baseline = {}
    planned = {}
    for survey in surveys:
        before = verdict.judge_cluster(survey)
        baseline[survey.name] = regressions.record_baseline(survey, before)
        planned.update(witnesses.plan_witnesses(survey, before, baseline[survey.name], warned))
    failing = [host for services in baseline.values() for host in regressions.list_failing_masters(services)]
    silent = {survey.name: preflight.list_silent(survey) for survey in surveys}
    return {"baseline": baseline, "failing": failing, "silent": silent, "witnesses": planned}


def _judge_change(surveys: list[Survey], args: dict[str, Any], scope: Scope) -> dict[str, object]:
    rejections: dict[str, str] = {}
    for survey in surveys:
        after = verdict.judge_cluster(survey, after_change=True)
        found = []
        baseline = args["baseline"].get(survey.name, {})
        untouched = Untouched.load(args["untouched"].get(survey.name, {}))
        unrelated = regressions.list_unrelated(survey, baseline, after, untouched)
        for regression in regressions.find_regressions(baseline, after, args["directors"], unrelated):
            hints = witnesses.select_warnings(after.services[regression.names[0]].service, args["warned"])
            found.append(regression._replace(text="\n".join([regression.text, *hints])))
        if found:
            accepted = plain(scope.read(found[0].directors[0]).get(acceptance.VARIABLE) or [])
            if acceptance.find_error(accepted):  # a wrong value must not prevent a revert
                accepted = []
            is_protected = boolean(scope.read(found[0].directors[0]).get(PROTECT, survey.is_short), strict=False)  # type: ignore[no-untyped-call]
            rejections.update(regressions.format_rejections(found, accepted, is_protected=is_protected))
    return {"rejections": rejections}


def _plan_handover(surveys: list[Survey], host: str, engines: dict[str, str]) -> dict[str, object]:
    moves: list[handover.Move] = []
    for survey in surveys:
        plan = handover.plan_handover(survey, host, engines.get(host, "agent"))
        if plan.refusal and plan.refusal.code not in survey.ignored:
            return _refuse([plan.refusal.on(host)], f"{host} keeps its engine and its addresses.")
        moves += plan.moves
    return {"moves": [{**move._asdict(), "rivals": list(map(list, move.rivals))} for move in moves]}


def _judge(
    surveys: list[Survey], baseline: dict[str, object], *, after_change: bool, required: list[str]
) -> dict[str, object]:
    verdicts = {
        survey.name: verdict.judge_cluster(
            survey, after_change=after_change, had_services=bool(baseline.get(survey.name))
        )
        for survey in surveys
    }
    lines, warnings = [], []
    for name, judged in verdicts.items():
        summary = judged.lines
        if judged.serves is False and name in required:
            summary = judged.summarise_failure()
        elif judged.serves is False:
            warnings.append(judged.summarise_failure()[0])
        lines += [*summary, *(line for problem in judged.render_problems() for line in problem.splitlines())]
    return {
        "serves": bool(verdicts) and all(one.serves for one in verdicts.values()),
        "dark": [name for name, one in verdicts.items() if one.serves is False],
        "unchecked": [name for one in verdicts.values() for name in one.unchecked],
        "lines": lines or ["no cluster is described"],
        "findings": [
            {key: getattr(problem, key) for key in ("host", "level", "code", "cause", "remedy")}
            for one in verdicts.values()
            for problem in one.problems
        ],
        "warnings": warnings,
    }
