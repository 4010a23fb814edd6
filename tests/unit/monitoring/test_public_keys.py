# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every key of the status is declared public, masked or private, because the HTTP listener asks for no login.

A new key that can quote a script, a server or the configuration needs a line in `make_public`. Add any other to PUBLIC.
"""

from __future__ import annotations

import ast
import inspect
import json

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils import status_types
from ansible_collections.lvs.cluster.plugins.module_utils.problems.finding import list_status_rows

from lvs_agent.control.recent import Entry
from lvs_agent.monitoring import problems
from lvs_agent.monitoring.public_status import make_public

PRIVATE = {"LastRun.output", "Acquisition.output", "Signed.asked_by", "AskedBy.user", "AskedBy.reason", "AskedBy.time"}
MASKED = {"LastRun.last", "Check.text", "LastFailure.text", "Event.text", "Config.last_refusal", "ProblemRow.text"}
MASKED |= {"ProblemRow.cause", "Readiness.obstacle"}
PUBLIC = {
    "Election": "service server",
    "Config": "file config_id sha256 revision loaded_at warnings reloads",
    "LastRun": "running remedy",
    "Tracked": "kind name state failing weight reverse yields priority_change fault unchecked",
    "Tracker": "verdict",
    "ProcessCount": "processes",
    "Instance": "state wants_master since since_seconds reason why priority_reasons interface virtual_router_id version priority "
    "effective_priority advert_int virtual_ipaddress virtual_ipaddress_excluded source unicast_peer "
    "master master_priority faults standby heard_from master_reason protocol_error counters discards "
    "tracked",
    "InstanceOptions": "refused_addresses rival",
    "Group": "state members",
    "Request": "asked seconds_left",
    "Acquisition": "state verified failures demoted runs last",
    "FloatingUnits": "units state last",
    "VrrpRouters": "instances groups mastership returning acquisitions tracking notify_fifo lateness_seconds stalls "
    "units packets_for_others reloads",
    "Vrrp": "fallback",
    "Check": "check target up has_run failures next successes rise ok age took kind status expired",
    "Load": "weight share moving_to drained most_connections dry_run",
    "LastFailure": "check age",
    "ServerStatus": "name alive held slow_start configured_weight weight checks label since_seconds transitions "
    "last_failure flapping load runtime_weight backup standby drained traffic reasons limit weight_as_master",
    "DrainingServer": "name connections",
    "DnsPool": "name type error age servers kept draining",
    "Pool": "name quorum hysteresis quorum_up weight_sum sorry_server label method scheduler backup_pool "
    "dns_pool key one_primary floor suspended ports traffic",
    "Service": "servers",
    "Drain": "server maintenance deferred since deadline seconds_left connections clients sessions label",
    "RemovedServer": "service name connections sessions seconds_left cut_by",
    "Weight": "server weight",
    "Counters": "changes refused reconciles repaired checks not_made lateness",
    "Pipe": "path dropped",
    "SyncDaemon": "role interface id group port ttl maxlen",
    "Announced": "table withdrawn refused daemon routers addresses",
    "CheckerHost": "counters drains pipes refused sync_daemons kernel announced elections removed weights certificates",
    "CertificateRow": "service server expires_at",
    "TrackerPart": "certificates",
    "Checker": "services",
    "Readiness": "host page state master_of can_take_over",
    "Director": "answers trouble master returning settled services syncid reached revision both_master "
    "same_services other_revision_seconds connections_taken",
    "Share": "instance share directors agreed drained trouble broken",
    "ShareOptions": "other_masters",
    "Peers": "here directors waits_for handing_over_to missing_share ping_nodes reached gives_way handed_over_again "
    "shown_out port key shares",
    "PeersOptions": "probes moves",
    "Moves": "finishing reset passing obstacle",
    "Finishing": "connections seconds_left",
    "ResetConnections": "connections reason",
    "ProbesOptions": "pages",
    "Probes": "total failed targets",
    "ProbeOptions": "clients_connect",
    "ProbeTarget": "state text",
    "Segment": "findings looks age failed",
    "Bfd": "sessions",
    "Own": "version program pid config processes watchers",
    "Status": "problems vrrp checker tracker peers segment bfd",
    "Event": "time event",
    "PublicStatus": "time host cluster events",
    "ProblemRow": "code severity subject subjects remedy",
    "SorryServer": "name in",
    "BackupPool": "in threshold",
}
SECRET = "hunter2"


def list_keys():
    """Return each key as TYPE.KEY, for the type that declares it. Only the control socket sends a Response."""
    keys = []
    for node in ast.walk(ast.parse(inspect.getsource(status_types))):
        if isinstance(node, ast.ClassDef) and node.name != "Response":
            fields = [line.target.id for line in node.body if isinstance(line, ast.AnnAssign)]
            keys += [f"{node.name.lstrip('_')}.{field}" for field in fields]
        elif isinstance(node, ast.Call) and ast.unparse(node.func) == "TypedDict":
            keys += [f"{node.args[0].value}.{field.value}" for field in node.args[1].keys]
    return keys


def test_every_key_is_declared_once():
    public = {f"{name}.{key}" for name, keys in PUBLIC.items() for key in keys.split()}
    assert set(list_keys()) == public | MASKED | PRIVATE
    assert public.isdisjoint(MASKED | PRIVATE)


@pytest.fixture
def served():
    """By type, the parts of a public status that had the secret in each masked and private key."""
    tracked = {"kind": "script", "name": "x", "state": "down", "last": SECRET, "output": SECRET}
    routers = {
        "instances": {"WEB": {"state": "FAULT", "faults": ["script x"], "tracked": [tracked]}},
        "tracking": {"check c": {"last": SECRET, "output": SECRET}},
        "acquisitions": {"WEB": {"output": SECRET}},
    }
    real = {
        "name": "a",
        "alive": True,
        "held": False,
        "weight": 1,
        "checks": [{"check": "X", "ok": False, "text": SECRET}],
        "last_failure": {"text": SECRET, "age": 0},
    }
    partner = {"answers": True, "same_services": True, "host": "", "state": "FAULT", "obstacle": SECRET}
    partner.update(can_take_over=False, returning=False)
    signed = [{"server": "a", "weight": 1, "asked_by": {"user": SECRET, "reason": SECRET, "time": 1.0}}]
    status = {
        "time": 9.0,
        "config": {"file": "a.conf", "loaded_at": 1.0, "last_refusal": [f"a.conf:1:1: error[x]: {SECRET}"]},
        "processes": {},
        "vrrp": routers,
        "peers": {"here": {"obstacle": SECRET}, "directors": {"d2": partner}},
        "checker": {
            "kernel": "ok",
            "weights": signed,
            "services": [{"name": "web", "quorum_up": True, "sorry_server": None, "servers": [real]}],
        },
    }
    status["problems"] = [list_status_rows([each])[0] for each in problems.collect(status)]
    assert SECRET in json.dumps(status["problems"])
    make_public(status, [Entry(2.0, "check", SECRET)], [SECRET])
    return {
        "LastRun": [tracked, routers["tracking"]["check c"]],
        "Acquisition": [routers["acquisitions"]["WEB"]],
        "Readiness": [status["peers"]["here"], partner],
        "Check": real["checks"],
        "LastFailure": [real["last_failure"]],
        "Event": status["events"],
        "Config": [status["config"]],
        "Signed": signed,
        "AskedBy": [row.get("asked_by", {}) for row in signed],
        "ProblemRow": status["problems"],
    }


@pytest.mark.parametrize("declared", sorted(PRIVATE))
def test_a_private_key_is_removed(served, declared):
    name, key = declared.split(".")
    for part in served[name]:
        assert key not in part


@pytest.mark.parametrize("declared", sorted(MASKED))
def test_a_masked_key_stays_without_the_secret(served, declared):
    name, key = declared.split(".")
    assert served[name]
    for part in served[name]:
        assert part[key]
        assert SECRET not in json.dumps(part[key])
