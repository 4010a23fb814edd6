# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's examples as pasted, from an installed archive, on the addresses that they show: `make plays`.

Tests follow one another.
Other pages: test_switch.py, test_page_molecule.py, test_page_shared_address.py, test_page_backup_pool.py, and
announce/test_site_announce.py.
"""

from __future__ import annotations

import re

import pages
import pytest
import yaml
from cluster import Cluster
from netns import becomes, wait
from pages import shown, typed
from topology import HostSpec, Topology, mixed

pytestmark = pytest.mark.hosts

SETTLED = 60  # s
NUMBERS = {"d1": 1, "d2": 2, "r1": 11, "r2": 12}
HOSTS = Topology(
    hosts=tuple(
        HostSpec(name, (("lan", f"192.0.2.{n}/24"), ("back", f"10.0.0.{n + 1 if n < 10 else n}/24")))
        for name, n in NUMBERS.items()
    ),
    client=(("lan", "192.0.2.10/24"), ("lan", "198.51.100.10/32")),
)
NEAR, FAR = "192.0.2.10", "198.51.100.10"
SECTIONS = {
    "dr": "forwarding#dr",
    "tun": "forwarding#tun",
    "nat": "forwarding#nat",
    "active-active": "scale-out#active-active-pairs",
    "load": "dynamic-pools#weights-that-follow-the-load",
    "fail-open": "checks#fail-open",
    "status-page": "monitoring#the-status-page",
}
# What each example serves, and where its clients are: by NAT not on the real servers' own network.
SERVED = {
    "dr": (["192.0.2.80"], NEAR),
    "tun": (["192.0.2.80"], NEAR),
    "nat": (["192.0.2.80"], FAR),
    "active-active": (["192.0.2.80", "192.0.2.81"], NEAR),
    "load": (["192.0.2.80"], NEAR),
    "fail-open": (["192.0.2.80"], NEAR),
    "status-page": (["192.0.2.80"], NEAR),
}
INVENTORY = """\
directors:
  hosts:
    d1: {ansible_host: 192.0.2.1}
    d2: {ansible_host: 192.0.2.2}
real_servers:
  hosts:
    r1: {ansible_host: 192.0.2.11, lvs_address: [192.0.2.11, 10.0.0.11]}
    r2: {ansible_host: 192.0.2.12, lvs_address: [192.0.2.12, 10.0.0.12]}
web:
  children: {real_servers: }
clients:
  hosts:
    client1: {ansible_connection: local}
"""
OWN_FILE = "from-keepalived#keep-your-file"
SITE = "ansible-playbook -i inventory.yml lvs.cluster.site"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    cluster = Cluster.up(tmp_path_factory.mktemp("pages") / "lab", mixed(HOSTS, "d2", "r2"))
    for name in ("r1", "r2"):
        cluster.ssh(
            name, "cd /etc/systemd/system; cp web.service nginx.service; systemctl start nginx"
        )  # a drill names it
        cluster.ssh(name, f"systemd-run -q /usr/local/sbin/web {name} 0.0.0.0 8080")
    for name in ("d1", "d2"):
        cluster.ssh(name, f"ip route add 198.51.100.0/24 via {NEAR}")
    yield cluster
    cluster.down()


@pytest.fixture(scope="module")
def user(cluster, tmp_path_factory):
    return pages.installed(cluster, tmp_path_factory.mktemp("user"), INVENTORY)


def describe(page):
    return shown(SECTIONS[page], "lvs_cluster:")


def play(user, page):
    """Set up the cluster that a page describes. nat and active-active have a second VIP, which the next page removes."""
    (user.folder / "group_vars/all.yml").write_text(describe(page) + "lvs_accept_regressions: [192.0.2.81, 10.0.0.1]\n")
    return user.type(f"{SITE} --diff")


def serves(cluster, address, source):
    """Who answers twenty requests; nobody if one of them is lost."""
    asked = f"for i in $(seq 20); do curl -s -m 1 --interface {source} http://{address}/ || exit 1; echo; done"
    done = cluster.run(["sh", "-c", asked], check=False)
    return set(done.stdout.split()) if done.returncode == 0 else set()


def test_the_password_of_the_page_on_secrets_is_not_shown(user):
    """No database runs here, so the play only shows its changes."""
    description = shown("inventory#secrets", "lvs_cluster:")
    (user.folder / "group_vars/all.yml").write_text(f"{description}vault_db_password: sesame\n")
    output = user.type(f"{SITE} --check --diff")
    assert "PGSQL_CHECK" in output
    assert "sesame" not in output


@pytest.mark.parametrize("page", SERVED)
def test_the_cluster_of_a_page_serves(cluster, user, page):
    output = play(user, page)
    assert "the cluster serves" in output, output
    assert ("measured from d" in output) == (page != "nat"), "the NAT servers are on the directors' network too"
    addresses, source = SERVED[page]
    for address in addresses:
        elapsed = wait(lambda a=address: serves(cluster, a, source) == {"r1", "r2"}, SETTLED, 0.5)
        assert elapsed is not None, address


def test_a_probe_finds_the_master(cluster):
    (line,) = re.findall(r"^\$ (curl .*)", shown("monitoring#ask-who-is-master", "$ curl"))
    assert cluster.run(line.split()).stdout.strip() == "MASTER"


def test_a_playbook_of_your_own_imports_the_site_and_installs_scripts(cluster, user):
    files = {
        "site.yml": shown("inventory#your-own-playbook", "# site.yml"),
        "group_vars/all.yml": describe("dr"),
        "scripts.yml": shown("inventory#scripts-of-your-own", "# group_vars/directors.yml"),
        "files/check-uplink.sh": "#!/bin/sh\necho check\n",
        "files/notify.sh": "#!/bin/sh\necho notify\n",
        "roles/shop/tasks/main.yml": "[]",
    }
    for name, text in files.items():
        (user.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (user.folder / name).write_text(text)
    user.type("ansible-playbook -i inventory.yml site.yml -e @scripts.yml")
    for name in ("d1", "d2"):
        output = cluster.ssh(name, "/etc/keepalived/check-uplink.sh; /usr/local/libexec/lvs/notify.sh").stdout
        assert output == "check\nnotify\n"
    becomes(lambda: serves(cluster, "192.0.2.80", NEAR), {"r1", "r2"}, SETTLED)


def test_a_description_in_vars_of_the_import_is_not_taken_for_unchanged(user):
    variables = yaml.safe_load(describe("dr"))
    variables["lvs_cluster"]["services"][0]["delay_loop"] = 17
    (user.folder / "own.yml").write_text(yaml.safe_dump([{"import_playbook": "lvs.cluster.site", "vars": variables}]))
    assert "delay_loop 17" in user.type("ansible-playbook -i inventory.yml own.yml --check --diff --limit d1")
    output = user.type("ansible-playbook -i inventory.yml site.yml -e @scripts.yml --limit d1")
    assert "Apply the revision" not in output, "an unchanged director is still skipped"


def test_the_drills_of_the_page_run(cluster, user):
    (user.folder / "game-day.yml").write_text(shown("testing#drills", "# game-day.yml"))
    single, plan = typed("testing#drills", "lvs.cluster.drill")
    user.type(single)
    # Without a terminal nobody is asked. The page's limits are for real hosts.
    print(user.type(f"{plan} -e drill_confirmed_by=network,on-call -e drill_max_blackout=60 -e drill_max_lost=100000"))
    assert len(list(user.folder.glob("drill-reports/game-day-*/report.html"))) == 1
    user.type(*typed("monitoring#examine-the-network", "lvs.cluster.segment"))
    becomes(lambda: serves(cluster, "192.0.2.80", NEAR), {"r1", "r2"}, SETTLED)
    user.type("rm -r drill-reports")


def test_the_commands_for_piranha_convert_its_file_and_end_its_programs(cluster):
    """No maintained system has piranha: `sleep` runs under the names of its programs."""
    text = (
        "primary = 192.0.2.1\nnetwork = direct\nvirtual web {\n active = 1\n address = 192.0.2.80 eth0:1\n port = 80\n"
    )
    text += " server one {\n  address = 192.0.2.11\n  active = 1\n }\n}\n"
    convert, end = typed("from-other-tools#piranha")
    cluster.ssh("d1", f"mkdir -p /etc/sysconfig/ha; cat >/etc/sysconfig/ha/lvs.cf <<'X'\n{text}X")
    result = cluster.ssh(
        "d1", f"{convert}; rm -r /etc/sysconfig; lvs-agent check keepalived.conf && cat keepalived.conf"
    )
    assert "real_server 192.0.2.11 80" in result.stdout
    cluster.ssh("d1", "for p in pulse lvsd nanny; do cp /bin/sleep /tmp/$p; systemd-run -p Type=exec /tmp/$p 900; done")
    cluster.ssh("d1", end)
    becomes(lambda: cluster.ssh("d1", "ps -o comm= -C pulse,lvsd,nanny", check=False).stdout, "")


def test_the_commands_after_an_incident_work(cluster, user):
    for line in typed("troubleshooting", "lvs-agent"):
        assert "MASTER" in cluster.ssh("d1", line).stdout
    for line in [
        *typed("troubleshooting", "ansible-playbook"),
        *typed("monitoring#incident-reports", "ansible-playbook"),
    ]:
        user.type(line)
    assert list(user.folder.rglob("*.html"))


def test_what_serves_is_described_by_the_commands_for_moving(cluster, user):
    (user.home / "hosts").write_text(INVENTORY)
    for line in typed("from-keepalived#adopt-a-running-cluster", "ansible-playbook"):
        user.type(f"cd; {line}")
    assert "192.0.2.80" in user.type("grep -r . ~/adopted")
    conversion = typed("from-other-tools#ipvsadm", "saved")
    output = cluster.ssh("d1", "; ".join([*conversion, "cat lvs_cluster.yml"])).stdout
    assert "the kernel's table already matches the converted configuration" in output
    assert "192.0.2.11" in output


def test_the_commands_for_changes_work(cluster, user):
    # upgrade.md asks for this interval before a change of engine. The play of changes.md deploys it.
    (user.folder / "group_vars/all.yml").write_text(describe("dr").replace("  vip:", "  advert_int: 1\n  vip:"))
    (rollback,) = typed("changes", "lvs.cluster.rollback")
    for line in [*typed("changes", "lvs.cluster.site"), *typed("upgrade", "ansible-playbook"), rollback]:
        if "director_state=absent" not in line:
            user.type(line)
            assert serves(cluster, "192.0.2.80", NEAR), line  # wlc may choose one server for all
    user.type(SITE)


def test_the_command_that_removes_a_director_leaves_the_other_serving(cluster, user):
    (line,) = typed("changes", "director_state=absent")
    user.type(line.replace("d3", "d2"))
    assert cluster.ssh("d2", "systemctl is-active lvs-agent", check=False).stdout == "inactive\n"
    assert serves(cluster, "192.0.2.80", NEAR)
    user.type(SITE)


def test_a_day_s_commands_work(cluster, user):
    for line in typed("deploys#drain-a-server", "lvs.cluster.drain"):
        user.type(line)
    for line in [
        *typed("deploys#drain-a-server", "lvs-agent"),
        *typed("deploys#change-a-weight", "lvs-agent"),
        *typed("maintenance#takeover", "lvs-agent"),
        *typed("monitoring#status", "lvs-agent"),
    ]:
        if "--watch" not in line:  # it goes on until somebody ends it
            cluster.ssh("d1", line)
    assert serves(cluster, "192.0.2.80", NEAR)
    user.type(f"{SITE} -e director_state=absent -e real_server_state=absent")


def test_the_file_of_a_role_becomes_a_description(cluster, user):
    (user.folder / "group_vars/all.yml").unlink(missing_ok=True)
    usual = (user.folder / "group_vars/directors.yml").read_text()
    text = pages.shown(OWN_FILE, "vrrp_instance")
    for name, priority in (("d1", "150"), ("d2", "100")):
        there = text.replace("{{ vrrp_priority }}", priority)
        cluster.ssh(name, f"cat >/etc/keepalived/keepalived.conf <<'X'\n{there}X")
    copy, convert, compare = typed("from-keepalived#convert-to-yaml")
    user.type(copy)
    user.type(convert)
    assert "by_director" in (user.folder / "group_vars/directors.yml").read_text()
    output = user.type(compare)
    (user.folder / "group_vars/directors.yml").write_text(usual)
    assert "what the file means" in output
    assert "priority 150" in cluster.ssh("d1", "cat /etc/keepalived/keepalived.conf").stdout


def test_a_keepalived_conf_that_serves_is_taken_as_it_is(cluster, user):
    """The section from its first to its last command; the directors run that file already."""
    (user.folder / "group_vars/all.yml").unlink(missing_ok=True)
    user.paste(OWN_FILE)
    text = pages.shown(OWN_FILE, "vrrp_instance")
    (user.folder / "keepalived.conf.j2").write_text(text)
    for name, priority in (("d1", "150"), ("d2", "100")):
        there = text.replace("{{ vrrp_priority }}", priority)
        cluster.ssh(name, f"cat >/etc/keepalived/keepalived.conf <<'X'\n{there}X\nsystemctl enable --now keepalived")
    for name in ("r1", "r2"):
        cluster.ssh(name, "sysctl -q -w net.ipv4.conf.all.arp_ignore=1; ip address add 192.0.2.80/32 dev lo")
    assert wait(lambda: serves(cluster, "192.0.2.80", NEAR) == {"r1", "r2"}, SETTLED, 0.5) is not None
    preview, site, upgrade, back = typed(OWN_FILE, "ansible-playbook")
    assert "keepalived.conf" not in user.type(preview), "the same text is no change"
    for line in (site, upgrade):
        user.type(line)
        assert serves(cluster, "192.0.2.80", NEAR) == {"r1", "r2"}
    user.type(back)
    assert cluster.ssh("d1", "systemctl is-active keepalived").stdout == "active\n"
    assert "priority 150" in cluster.ssh("d1", "cat /etc/keepalived/keepalived.conf").stdout
