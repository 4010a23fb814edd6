# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""`convert --to short`: the roles make the old file from its result, except for the changes that it names."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import compare
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model import effective
from ansible_collections.lvs.cluster.plugins.plugin_utils import adopt_keepalived
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import check, render
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.inventory import Inventory

from lvs_agent.cli import main as cli
from lvs_agent.convert import conversion, short_form, yaml_text
from lvs_agent.convert.names import NO_RESOLVER

VECTORS = Path(__file__).parents[2] / "vectors"
FILES = sorted([*VECTORS.glob("conf/*/*.conf"), *VECTORS.glob("dumps/*.conf"), *VECTORS.glob("state/*/d1/**/*.conf")])
HTTP = "HTTP_GET {\n url {\n path /health\n }\n }"
TCP = "TCP_CHECK {\n }"
HAPROXY = 'vrrp_script chk {\n script "/usr/bin/killall -0 haproxy"\n weight 20\n}\n'


def router(more="", addresses="10.0.0.80/24", number=1):
    return (
        f"vrrp_instance VI_{number} {{\n interface eth0\n virtual_router_id 5{number}\n priority PRIORITY\n {more}\n"
        f" virtual_ipaddress {{\n {addresses}\n }}\n}}\n"
    )


def service(check=HTTP, more="lb_kind DR", port=80, protocol="TCP", second=None):
    servers = "".join(
        f" real_server 10.0.0.{last} {port} {{\n weight 1\n {text}\n }}\n"
        for last, text in ((11, check), (12, check if second is None else second))
    )
    return f"virtual_server 10.0.0.80 {port} {{\n protocol {protocol}\n {more}\n{servers}}}\n"


def pair(text):
    return {"d1": text.replace("PRIORITY", "110"), "d2": text.replace("PRIORITY", "100")}


def shorten(texts, *, keepalived=False):
    """(the long form, the short form as YAML reads it, the findings as text)."""
    files = [(f"{host}.conf", text) for host, text in texts.items()]
    converted = conversion.convert(files, NO_RESOLVER, describe=True, node=next(iter(texts)) if len(texts) == 1 else "")
    short, findings = short_form.shorten(converted.description, converted.nodes(), keepalived=keepalived)
    return converted.description, yaml.safe_load(yaml_text.write(short)), "\n".join(one.render() for one in findings)


def deploy(description, host, engine):
    """The file that the roles write."""
    addresses = {"d1": ["10.0.0.1", "2001:db8::1"], "d2": ["10.0.0.2", "2001:db8::2"]}
    groups = {"all": list(addresses), "directors": list(addresses)}
    inventory = Inventory(groups, lambda name: {"lvs_address": addresses[name], "director_engine": engine})
    rendered = render.of_host(description, host, inventory, "lvs_cluster")
    assert rendered.errors == []
    return conf.read(rendered.text, host).document


def flatten(value, path=()):
    if isinstance(value, dict) and value:
        return {leaf: item for key, part in value.items() for leaf, item in flatten(part, (*path, key)).items()}
    return flatten(dict(enumerate(value)), path) if isinstance(value, list) and value else {path: value}


def list_values(document):
    """Each value of a file by its path. Blocks count by their identity, and keepalived's own defaults are filled in."""
    values = compare.meaning(document)
    routers, services = values.pop("vrrp_instances", []), values.pop("virtual_servers", [])
    for block, instance in zip(routers, document.vrrp_instances):
        block.update(version=effective.version(document, instance), advert_int=effective.advert_int(document, instance))
        for line in block.get("virtual_ipaddress", ()):
            line.setdefault("prefixlen", 128 if ":" in line["address"] else 32)
        values[f"instance {block['name']}"] = block
    for block, virtual in zip(services, document.virtual_servers):
        block.setdefault("lvs_sched", "wlc")
        for server, real in zip(block.get("real_servers", ()), virtual.real_servers):
            server.update(weight=effective.weight(virtual, real), lvs_method=repr(effective.forwarding(virtual, real)))
            for one in server.pop("checks", ()):
                for word, options in one.items():
                    server.setdefault(word, []).append({**options, "present": True})
        block["lvs_method"] = repr(effective.forwarding(virtual))
        values[" ".join(str(block.get(word)) for word in ("address", "port", "protocol", "fwmark", "group"))] = block
    return {path: value for path, value in flatten(values).items() if value != {}}


def prove(texts, engine="agent"):
    """Convert, and assert that each director keeps all its values, and gains only those that the command names."""
    long_form, short, said = shorten(texts, keepalived=engine == "keepalived")
    named = set(re.findall(r"(\w+)(?:\.\w+)* is now |also gets (\w+)", said))
    words = {word for found in named for word in found} | ({"peer_key", "peers"} if "peer_link is" in said else set())
    for host, text in texts.items():
        # One director's file lacks the others' values, and the long form has said what it leaves to the inventory.
        old = conf.read(text, host, config_id=host).served if len(texts) > 1 else deploy(long_form, host, engine)
        before, after = list_values(old), list_values(deploy(short, host, engine))
        for path in before.keys() | after.keys():
            is_named = not words.isdisjoint(path)
            is_default = path not in before or ("advert_int" in path and "advert_int" not in text)
            assert before.get(path) == after.get(path) or (is_named and is_default) or "router_id" in path, path
    return short, said


@pytest.mark.parametrize("engine", ["agent", "keepalived"])
@pytest.mark.parametrize("file", FILES, ids=lambda file: str(file.relative_to(VECTORS)))
def test_a_real_file_loses_nothing(file, engine):
    prove({"d1": file.read_text()}, engine)


def test_the_handbook_pair_is_all_short():
    master, backup = (VECTORS / f"conf/handbook/dr_director_{name}.conf" for name in ("master", "backup"))
    short, said = prove({"d1": master.read_text(), "d2": backup.read_text()})
    assert short["vip"] == "192.168.140.140/32"
    assert short.keys().isdisjoint(("vrrp_instances", "virtual_servers"))
    assert short["services"][0]["real_servers"] == ["192.168.140.137", "192.168.140.139"]
    assert "192.168.140.140 80 TCP: fail_open is now true" in said
    assert "1111" not in said


def test_a_floating_ip_keeps_its_peers_scripts_and_password():
    more = (
        "unicast_peer {\n 10.0.0.9\n }\n notify /bin/tell\n track_script {\n chk\n }\n"
        " authentication {\n auth_type PASS\n auth_pass madeup12\n }"
    )
    short, said = prove(pair(HAPROXY + router(more)))
    assert short.keys() >= {"vip", "unicast_peer", "notify", "authentication", "track_script", "vrrp_scripts"}
    assert "`track: {process: haproxy}`" in said
    assert "madeup12" not in said


DNS = "DNS_CHECK {\n name example.org\n }"
SSL = HTTP.replace("HTTP", "SSL")


@pytest.mark.parametrize(
    ("text", "keys"),
    [
        (service(), {"type": "http", "path": "/health"}),
        (service(more=""), {"lvs_method": "NAT", "lvs_sched": "wlc"}),
        (service(more="lb_algo mh"), {"mh_port": False}),
        (service(more="lb_algo sh"), {"inhibit_on_failure": False, "redispatch": False}),
        (service(more="quorum 2"), {"fail_open": False}),
        (service(more="connect_timeout 20"), {"TCP_CHECK": False}),
        (service(more="sorry_server 10.0.0.9 80\n persistence_timeout 50"), {"persistence_timeout": 50}),
        (service(SSL, "virtualhost a", 443), {"SSL_GET": {"enable_sni": False, "reject_expired": False}}),
        (service(DNS, port=53, protocol="UDP"), {"type": "dns", "protocol": "UDP", "ops": False}),
        (service(TCP, port=514, protocol="UDP"), {"type": "udp"}),
        (service("SMTP_CHECK {\n }", port=25), {"type": "tcp", "SMTP_CHECK": {}}),
        (service(second=TCP), {"type": "http"}),
        (service(f"{HTTP}\n{HTTP.replace('health', 'other')}"), {"type": "http"}),
    ],
)
@pytest.mark.parametrize("engine", ["agent", "keepalived"])
def test_a_service_keeps_how_it_balances(text, keys, engine):
    short, _said = prove(pair(router() + text), engine)
    assert short["services"][0].items() >= keys.items()


@pytest.mark.parametrize(
    ("text", "vip"),
    [
        (router(addresses="10.0.0.80\n10.0.0.81/24 dev eth1"), ["10.0.0.80/32", {"address": "10.0.0.81/24", "dev": "eth1"}]),
        ("global_defs {\n vrrp_version 3\n}\n" + router() + service(), "10.0.0.80/24"),
        (router(addresses="fe80::80/64\n2001:db8::80/64"), ["fe80::80/64", "2001:db8::80/64"]),
    ],
)  # fmt: skip
def test_addresses(text, vip):
    assert prove(pair(text))[0]["vip"] == vip


@pytest.mark.parametrize("group", ["", "vrrp_sync_group G {\n group {\n VI_1\n VI_2\n }\n}\n"])
def test_instances_move_together_only_if_they_did(group):
    short, _said = prove(pair(group + router() + router(addresses="10.0.1.1/24", number=2) + service()))
    assert [item["name"] for item in short["vip"]] == ["VI_1", "VI_2"]
    assert short["services"][0]["vip"] == "10.0.0.80"


def test_one_file_still_fails_back():
    short, _said = prove({"d1": router("state MASTER").replace("PRIORITY", "110")})
    assert short["nopreempt"] is False


@pytest.mark.parametrize(
    ("text", "key", "reason"),
    [
        (router(addresses="10.0.0.80/24 label eth0:1") + service(), "vrrp_instances", "takes no label"),
        (router(addresses="2001:db8::80/64") + service(), "vrrp_instances", "would change virtual_ipaddress"),
        (router() + service("MISC_CHECK {\n misc_path /bin/primary\n }"), "virtual_servers", "may ask for a role"),
        (router() + service("TCP_CHECK {\n connect_port 8008\n }"), "virtual_servers", "of another port"),
        (router(addresses="10.0.0.80\n10.0.0.81") + router("", "10.0.1.1", 2), "vrrp_instances", "would repeat"),
        (router() + service(second=""), "virtual_servers", "has no check"),
        (router() + service(f"{HTTP}\n{TCP}", "connect_timeout 9") + service(port=81), "virtual_servers", "timeout"),
    ],
)  # fmt: skip
def test_what_does_not_fit_stays_beside_the_rest(text, key, reason):
    short, said = prove(pair(text))
    assert len(short[key]) == 1
    assert "vip" in short or "services" in short
    assert re.search(f"stays in {key}: .*{reason}", said)


def test_an_interface_that_one_director_lacks_is_not_guessed():
    texts = pair(router("unicast_src_ip 10.0.0.9\n unicast_peer {\n 10.0.0.8\n }", "10.0.0.80/24 dev eth0") + service())
    short, said = prove({**texts, "d2": texts["d2"].replace("interface eth0", "")})
    assert "vip" not in short
    assert "d2 would get a value from its facts" in said


@pytest.mark.parametrize("text", [router() + service(), HAPROXY + router("track_script {\n chk\n }")])
def test_each_remedy_takes_its_change_back(text):
    _long_form, short, said = shorten(pair(text))
    remedies = re.findall(r"write `(\w+): (\w+)` beside `(vip|type)`", said)
    assert len(remedies) > 2
    for word, value, place in remedies:
        (short if place == "vip" else short["services"][0])[word] = yaml.safe_load(value)
    defaults = {"delay_loop": 60}
    for path, value in list_values(deploy(short, "d1", "agent")).items():
        for word in {word for word, _value, _place in remedies}.intersection(path):
            assert value == defaults.get(word, 0), path


def test_files_of_other_tools(tmp_path, capsys):
    files = {
        "ldirectord.cf": 'virtual=10.0.0.80:80\n\treal=10.0.0.11:80 gate\n\tservice=http\n\trequest="a"\n\treceive="b"\n',
        "ha.cf": "keepalive 1\nbcast eth0\nnode d1 d2\n",
        "haresources": "d2 10.0.0.80/24/eth0 ldirectord\n",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    assert cli.main(["convert", "--to", "short", *(str(tmp_path / name) for name in files)]) == 1
    short = yaml.safe_load(capsys.readouterr().out)["lvs_cluster"]
    assert (short["directors"], short["services"][0]["type"]) == (["d2", "d1"], "http")
    assert deploy(short, "d2", "agent").vrrp_instances[0].state == "MASTER"


@pytest.mark.parametrize("has_include", [False, True])
def test_the_host_vars_of_adopt(tmp_path, capsys, has_include):
    for host, text in pair(router()).items():
        setup = {
            "path": "/etc/keepalived/keepalived.conf",
            "content": text + ("include conf.d/*\n" if has_include else service()),
            "includes": {"/etc/keepalived/conf.d/web": service()} if has_include else {},
            **{key: {} for key in ("files", "left", "users")},
        }
        (tmp_path / f"{host}.yml").write_text("---\n" + adopt_keepalived.adopt_director(host, host, setup).variables)
    assert cli.main(["convert", "--to", "short", str(tmp_path / "d1.yml"), str(tmp_path / "d2.yml")]) == 1
    assert yaml.safe_load(capsys.readouterr().out)["lvs_cluster"] == shorten(pair(router() + service()))[1]


@pytest.mark.parametrize(
    "value", ["\"{{ lookup('file', 'x') }}\"", "{vip: 10.0.0.80}", "[secret", "{content: 1, a: 2}"]
)
def test_another_director_config_is_refused(tmp_path, capsys, value):
    (tmp_path / "d1.yml").write_text(f"director_config: {value}\n")
    assert cli.main(["convert", "--to", "short", str(tmp_path / "d1.yml")]) == 2
    printed = capsys.readouterr()
    assert not printed.out
    assert "secret" not in printed.err


def check_cluster(variables):
    inventory = Inventory({"all": ["d1", "d2"], "directors": ["d1", "d2"]}, variables.__getitem__)
    return check.check_cluster(["d1", "d2"], inventory)


@pytest.mark.parametrize(
    ("own", "hidden"),
    [(("text", "text"), "d1, d2"), ((None, "text"), "d2"), (("map", "map"), "d1, d2"), ((None, "map"), "")],
)
def test_a_play_says_that_director_config_hides_lvs_cluster(own, hidden):
    texts = pair(router())
    long_form, short, _said = shorten(texts)
    variables = {}
    for number, (host, kind) in enumerate(zip(texts, own), 1):
        variables[host] = {"lvs_address": f"10.0.0.{number}", "lvs_cluster": short}
        if kind:
            variables[host]["director_config"] = texts[host] if kind == "text" else long_form
    warnings = "\n".join(check_cluster(variables).cluster_warnings)
    assert re.findall("not used on (.*), because director_config", warnings) == ([hidden] if hidden else [])


@pytest.mark.parametrize("vip", ["10.0.0.80/24 dev eth0 label eth0:1", {"address": "10.0.0.80", "label": "eth0:1"}])
def test_the_refusal_of_a_label_says_where_it_goes(vip):
    variables = {f"d{number}": {"lvs_address": f"10.0.0.{number}", "lvs_cluster": {"vip": vip}} for number in (1, 2)}
    assert "in its virtual_ipaddress" in check_cluster(variables).errors[0]
