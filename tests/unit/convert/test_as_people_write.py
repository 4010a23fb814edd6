# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files of the old tools and scripts as people write them: each means what it meant to its tool, or is reported."""

from __future__ import annotations

import errno

import pytest
from ansible_collections.lvs.cluster.plugins.module_utils.conf import read, strictly

from lvs_agent.cli import main as cli
from lvs_agent.convert import conversion
from lvs_agent.convert.names import Names

NAMES = Names(lambda *_name: None, lambda name, _protocol: {"ftp": 21, "http": 80}.get(name))
WEB = "virtual=192.0.2.80:80\n\treal=192.0.2.11:80 gate\n\tchecktype=connect\n"
MARK = "virtual=1\n\treal=192.0.2.11 gate\n\tprotocol=fwm\n\tchecktype=connect\n"
PAGE = 'send = "GET /ok HTTP/1.0\\r\\n\\r\\n"\n'
PAIR = "primary = 192.0.2.1\nbackup = 192.0.2.2\nbackup_active = 1\n"
NODES, GROUP = "bcast eth0\nnode a b\n", "a 192.0.2.80/24/eth0\n"
PING, IPFAIL = "ping 192.0.2.254\n", "respawn hacluster /usr/lib/heartbeat/ipfail\n"
ADD = "ipvsadm -A -t 192.0.2.80:80 -s rr\nipvsadm -a -t 192.0.2.80:80 -r 192.0.2.11 -g\n"


def piranha(lines: str) -> str:
    server = "server a {\naddress = 192.0.2.11\nactive = 1\n}"
    return f"network = direct\nvirtual one {{\nactive = 1\naddress = 192.0.2.80 eth0:1\n{lines}\n{server}\n}}\n"


def convert(*texts: str, names: Names = NAMES) -> conversion.Conversion:
    return conversion.convert([(f"file{at}", text) for at, text in enumerate(texts)], names)


@pytest.mark.parametrize(
    ("texts", "status", "result", "finding"),
    [
        (["bcast eth1\nnode a b\n", "a 192.0.2.80\n"], 1, "interface eth0", "set interface"),
        (["ucast eth0 192.0.2.2\nnode a b\n", "a 192.0.2.80/24/eth0\n"], 1, "unicast_peer { 192.0.2.2 }", "unicast"),
        (["ucast eth1 10.0.0.2\nnode a b\n", "a 192.0.2.80/24/eth0\n"], 1, "interface eth0", "eth1 by unicast"),
        (["a 192.0.2.80/24/eth0 IPsrcaddr::192.0.2.80\n"], 1, "/etc/ha.d/resource.d/IPsrcaddr", "resource.d"),
        (["a \\\n\tIPaddr2::192.0.2.80/24/eth0\n"], 1, "192.0.2.80/24 dev eth0", ""),
        (["a nginx 192.0.2.80/24/eth0 IPv6addr::2001:db8::80/64/eth0\n"], 1, "_excluded { 2001:db8::80/64", ""),
        (
            [" deadtime 4\n bcast eth0\n node a b\n stonith x y\n", "a 192.0.2.80/24/eth0\n"],
            1,
            "vrrp_instance",
            "fencing",
        ),
        ([WEB.replace(":80\n", ":80 # the shop\n", 1)], 0, "virtual_server 192.0.2.80 80", ""),
        ([MARK + "\tservice=http\n"], 0, "connect_port 80", ""),
        ([MARK], 1, "weight 1 } }", "no port to check"),
        (["virtual=192.0.2.80:8080\n\treal=192.0.2.11 gate\n\tservice=http\n"], 1, "connect_port 80 ", "usual one"),
        ([WEB.replace("11:80", "11:8080")], 0, "real_server 192.0.2.11 8080", ""),
        (
            ['virtual=192.0.2.53:53\n\treal=192.0.2.11:53 gate\n\trequest="192.0.2.9"\n'],
            1,
            "046172706100000c0001",
            "PTR",
        ),
        ([WEB + "\n#virtual=192.0.2.81:80\n\t#real=192.0.2.13:80 gate\n"], 0, "virtual_server 192.0.2.80 80", ""),
        (["emailalertfreq=0\nsupervised\n" + WEB], 0, "virtual_server 192.0.2.80 80", ""),
        ([WEB + "\tcheckinterval=2\n"], 1, "delay_loop 10", "without fork=yes"),
        (["fork=yes\n" + WEB + "\tcheckinterval=2\n"], 0, "delay_loop 2", ""),
        ([piranha("port = ftp")], 1, "virtual_server 192.0.2.80 21", ""),
        ([piranha(PAGE + 'expect = "HTTP/1.1 200"')], 1, "status_code 200 }", ""),
        ([piranha(PAGE + 'expect = "HTTP/1.1 2"')], 1, "status_code 200-299", ""),
        ([piranha('port = 25\nexpect = "220 .*ESMTP"\nuse_regex = 1')], 1, '"220 .*ESMTP"', ""),
        ([piranha(PAGE + 'expect = "HTTP"\nport = 81\nfwmark = 5')], 1, "connect_port 81", ""),
        ([piranha("protocol = udp\nsend = x\nsheduler = rr")], 1, "weight 1 } }", "'sheduler' is not known"),
        ([piranha('port = 21\nsend = "\\n"')], 1, "TCP_CHECK", "reads no answer"),
        ([piranha("port = 21")], 1, "TCP_CHECK", "after 180 s of good checks"),
        ([PAIR + piranha("port = 21")], 1, "nopreempt", ""),
        ([ADD + "echo 1 >/proc/sys/net/ipv4/ip_forward\n"], 1, "192.0.2.80", "sysctls are not converted"),
        ([ADD + "echo 1 | tee /proc/sys/net/ipv4/ip_forward\n"], 1, "192.0.2.80", "sysctls are not converted"),
        ([ADD + "ipvsadm --set 900 0 60\n"], 1, "lvs_timeouts tcp 900 udp 60", ""),
        ([ADD.replace("11 -g", "11:8080 -g")], 1, "real_server 192.0.2.11 80 ", "takes 80 for 8080"),
        ([f"if [ -e /run/x ]; then\n{ADD}fi\n"], 1, "real_server 192.0.2.11 80", "whether line 1 lets"),
        ([f"{ADD}other() {{\nipvsadm -A -t 192.0.2.81:80\n}}\n"], 1, "192.0.2.80", "does not run this command"),
    ],
)
def test_a_file_keeps_its_meaning_and_passes_check(texts: list, status: int, result: str, finding: str) -> None:
    outcome = convert(*texts)
    reported = "\n".join(one.render() for one in outcome.findings)
    assert outcome.status == status, reported
    assert result in " ".join(outcome.conf().split())
    assert finding in reported
    remaining = [one for one in strictly(read(outcome.conf(), "made.conf").findings) if one.level != "note"]
    assert [one.render() for one in remaining if one.level == "error" or "check" in one.code] == []


@pytest.mark.parametrize(
    ("lines", "tracked", "finding"),
    [
        (PING + IPFAIL + "auto_failback on\n", True, ""),
        (PING + "auto_failback on\n", False, "without ipfail"),
        ("ping_group routers 192.0.2.253 192.0.2.254\n", False, "without ipfail"),
        (IPFAIL + "auto_failback on\n", False, "without a ping node"),
        (IPFAIL + PING, False, "auto_failback legacy"),
        (IPFAIL + PING + "auto_failback legacy\n", False, "auto_failback legacy"),
        (IPFAIL + PING + "nice_failback on\n", False, "auto_failback legacy"),
    ],
)
def test_ping_nodes_are_tracked_where_ipfail_worked_and_else_named(lines: str, tracked: bool, finding: str) -> None:
    result = convert(lines + NODES, GROUP)
    assert ("track_script" in result.conf()) == tracked
    reported = [one.message for one in result.findings if (one.file, one.line) == ("file0", 1)]
    assert [finding in one for one in reported] == [True] * bool(finding)


@pytest.mark.parametrize("text", [WEB, ADD, PAIR + piranha("port = 21")])
def test_the_files_of_both_directors_give_each_service_once(text: str) -> None:
    assert convert(text, f"# the other director\n{text}").conf() == convert(text).conf()
    other = convert(text, text.replace("192.0.2.11", "192.0.2.12"))
    assert other.conf() == convert(text).conf()
    assert [one.file for one in other.findings if "differs from" in one.message] == ["file1"]


@pytest.mark.parametrize(
    ("text", "hint"),
    [(WEB, "lvs-agent convert"), ("lvs_cluster:\n  global_defs: {}\n", "lvs.cluster.check"), ("x\n", "")],
)
def test_check_says_what_reads_a_file_of_another_format(tmp_path, capfd, text: str, hint: str) -> None:
    (tmp_path / "a.conf").write_text(text)
    assert cli.main(["check", str(tmp_path / "a.conf")]) == 2
    hints = [line for line in capfd.readouterr().err.splitlines() if "is not a keepalived.conf" in line]
    assert [hint in line for line in hints] == [True] * bool(hint)


def test_the_interface_comes_from_the_route_where_it_is_known() -> None:
    result = convert(
        "bcast eth1\nnode a b\n", "a 192.0.2.80\n", names=NAMES._replace(link=lambda _address: ("ens3", 26))
    )
    assert "192.0.2.80/26 dev ens3" in result.conf()
    assert "interface ens3" in result.conf()


@pytest.mark.parametrize(
    "script",
    [
        "#!/bin/sh\necho 1 > /proc/sys/net/ipv4/ip_forward # it's needed\nipvsadm -C\n" + ADD + "ipvsadm -Ln\n",
        ADD.replace("ipvsadm", "sudo /sbin/ipvsadm").replace("\n", "\r\n"),
        "ipvsadm -At 192.0.2.80:http -srr && ipvsadm --add-server -t192.0.2.80:80 \\\n --real-server=192.0.2.11 -gw1",
        'I=/sbin/ipvsadm; export V=\'192.0.2.80\'\nS="${V}:${PORT:-80}"\n$I -A -t $S -s rr\n$I -a -t "$S" -r 192.0.2.11',
        "".join(f"[root@lb ~]# {line}\nit's done\n" for line in ADD.splitlines()),
        "".join(f"# {line}\n" for line in ADD.splitlines()),
        f'case "$1" in\nstop) ipvsadm -C;;\nstart|restart)\n{ADD};;\n*) exit 1\nesac\n',
        f'start() {{\n{ADD}}}\nfunction stop {{ ipvsadm -C; }}\nif [ "$1" = start ]; then start; else stop; fi\n',
        (
            "R=(192.0.2.{11,12})\nipvsadm -A -t 192.0.2.80:80 -s rr\nfor r in ${R[@]}; do\n"
            "ipvsadm -a -t 192.0.2.80:80 -r $r:80 -g\ndone\nipvsadm -d -t 192.0.2.80:80 -r 192.0.2.12\n"
        ),
        "ipvsadm -A -t 192.0.2.81:80\nipvsadm -C\n" + ADD.replace("rr", "lc") + "ipvsadm -E -t 192.0.2.80:80 -s rr\n",
        f"ipvsadm -R <<EOF\n{ADD.replace('ipvsadm ', '')}EOF\n",
        f"{ADD}cat > /tmp/stop <<'EOF'\nipvsadm -C\nEOF\nexit 0\nipvsadm -C\n",
    ],
)
def test_a_script_gives_the_table_that_its_start_leaves(script: str) -> None:
    result = convert(script)
    assert result.description == convert(ADD).description, [one.render() for one in result.findings]


@pytest.mark.parametrize(
    ("before", "unknown"),
    [
        ("V=$(touch {mark})", "$(touch"),
        ("V=`touch {mark}`", "`touch"),
        (". /etc/lvs.conf", "$V"),
        ("V=$1", "$1"),
        ("V=192.0.2.80; read V", "$V"),
        ("V=192.0.2.80; [ -e /x ] && V=192.0.2.81", "$V"),
    ],
)
def test_what_only_a_run_can_tell_is_named_and_nothing_is_run(tmp_path, before: str, unknown: str) -> None:
    result = convert(before.format(mark=tmp_path / "mark") + "\nipvsadm -A -t $V:80 -s rr\n")
    (error,) = result.findings
    assert (result.status, error.line, error.code) == (2, 2, "needs-an-answer")
    assert unknown in error.message
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(
    ("script", "hosts"),
    [
        ("n=1; (n=2); add $n", [1]),
        ("(add 1; exit); add 2", [1, 2]),
        ("n=1; true | { n=2; }; add $n", [1]),
        ("n=1; f() { local n=2; add $n; }; f; add $n", [2, 1]),
        ("n=1; f() { local n; n=2; }; f; add $n", [1]),
        ("n=1; f() { declare n=2; }; f; add $n", [1]),
        ("n=1; f() { declare -g n=2; }; f; add $n", [2]),
        ("n=1; f() { add $n; }; n=2 f; add $n", [2, 1]),
        ("for a in 1 2; do for b in 1 2; do add $a$b; break 2; done; done; add 3", [11, 3]),
        ("for a in 1 2; do for b in 1 2; do add $a$b; continue 2; done; add 3; done", [11, 21]),
        ("for a in 1 2; do add $a; break 2; done; add 3", [1, 3]),
        ('f() { shift; for n in "$@"; do add $n; done; }; f 1 2 3', [2, 3]),
        ("f() { shift 2; add $1; }; f 1 2 3", [3]),
        ("f() { set -e; set -- 2; add $1; }; f 1", [2]),
        ("all=1,2; old=$IFS; IFS=,; for n in $all; do add $n; done; IFS=$old; all='3 4'; add $all", [1, 2, 3]),
        ("IFS=$'\\n\\t'; all='1\n2'; for n in $all; do add $n; done", [1, 2]),
        ("for n in {09..10}; do add 1$n; done", [109, 110]),
        ("n=1; true | n=2; add $n", [1]),
        ("true | exit; add 1", [1]),
        ("start() { add 1; }; stop() { add 2; }; case $1 in start|stop) $1;; esac; add 3", [1, 3]),
        ('do_start() { add 1; }; "do_$1"; add 2', [1, 2]),
        ("time add 1; add 2", [1, 2]),
        ("n=; add ${n-2}3; add ${n:-2}4", [3, 24]),
        ("for n in 11 21; do if [[ $n == 1* ]]; then add $n; fi; done", [11]),
        ("for n in 11 21; do [[ $n != 1? ]] && add $n; done", [21]),
        ('for n in 11 21; do [[ $n == "1*" ]] || add $n; done', [11, 21]),
        ("for n in 1 2; do if ! [ $n = 1 ]; then add $n; fi; done", [2]),
        ("if ! add 1; then exit 1; fi; add 2", [1, 2]),
        ("/usr/bin/sudo -u root ipvsadm -a -t 192.0.2.80:80 -r 192.0.2.1", [1]),
    ],
)
def test_a_script_has_the_scopes_and_loops_of_the_shell(script: str, hosts: list[int]) -> None:
    result = convert(f"ipvsadm -A -t 192.0.2.80:80\nadd() {{ ipvsadm -a -t 192.0.2.80:80 -r 192.0.2.$1; }}\n{script}\n")
    assert result.description, [one.render() for one in result.findings]
    servers = result.description["virtual_servers"][0]["real_servers"]
    assert [one["address"] for one in servers] == [f"192.0.2.{host}" for host in hosts]


@pytest.mark.parametrize(
    "change",
    [
        *("IFS=, read V rest", "eval V=$other", "printf -v V %s x", "mapfile -t V", "getopts v: V"),
        *(": $((V += 2))", "echo $((V++))", "n=$((--V))", "n=${all[V++]}", "declare -i V; V+=1", "V=; : ${V:=1}"),
    ],
)
def test_a_variable_that_a_command_sets_is_unknown(change: str) -> None:
    result = convert(f"V=192.0.2.80\n{change}\n" + ADD.replace("192.0.2.80", "$V"))
    assert result.status == 2
    assert "only a run of the script can tell $V" in result.findings[0].message


@pytest.mark.parametrize(
    ("line", "message"),
    [
        (". /etc/sysconfig/lvs", "/etc/sysconfig/lvs is not read"),
        ("[ -f /etc/default/lvs ] && source /etc/default/lvs", "/etc/default/lvs is not read"),
        (". /etc/rc.d/init.d/functions", ""),
        (". /lib/lsb/init-functions", ""),
        ("echo 192.0.2.12 | xargs ipvsadm -a -t 192.0.2.80:80 -r", "the argument of xargs"),
        ("sh -c 'ipvsadm -d -t 192.0.2.80:80 -r 192.0.2.11'", "the argument of sh"),
        ("daemon ipvsadm -a -t 192.0.2.80:80 -r 192.0.2.12", "the argument of daemon"),
        ('action "Removing" /sbin/ipvsadm -d -t 192.0.2.80:80 -r 192.0.2.11', "the argument of action"),
        ("out=$(ipvsadm -d -t 192.0.2.80:80 -r 192.0.2.11 2>&1)", "in a command substitution"),
        ("echo `ipvsadm -a -t 192.0.2.80:80 -r 192.0.2.12`", "in a command substitution"),
        ('echo "to remove all: ipvsadm -C"', ""),
        ("count=$(ipvsadm -Ln | wc -l)", ""),
    ],
)
def test_what_may_change_the_table_unseen_is_named(line: str, message: str) -> None:
    reported = [one.message for one in convert(f"{ADD}{line}\n").findings if one.line == 3]
    assert [message in one for one in reported] == [True] * bool(message)


@pytest.mark.parametrize("text", [WEB, ADD, "a 192.0.2.80/24/eth0\n", piranha("port = 80")])
def test_a_byte_order_mark_changes_nothing_and_utf_16_is_named(text: str) -> None:
    assert convert("\ufeff" + text).description == convert(text).description
    (error,) = convert(text.encode("utf-16").decode(errors="surrogateescape")).findings
    assert "UTF-16" in error.message


@pytest.mark.parametrize(
    ("line", "help_text"), [('passwd="hunter2#1"', "# begins a comment"), ("passwd=hunter2", "quotes are needed")]
)
def test_a_refused_password_gets_the_right_help_and_is_not_shown(line: str, help_text: str) -> None:
    (error,) = convert(f"{WEB}\t{line}\n").findings
    assert help_text in error.help
    assert "hunter2" not in error.render()


@pytest.mark.parametrize(("text", "saved"), [(ADD, False), (ADD.replace("ipvsadm ", ""), True)])
def test_only_a_saved_table_is_said_to_lack_servers(text: str, saved: bool) -> None:
    (warning,) = convert(text).findings
    assert ("when it was saved" in warning.help) == saved


def test_an_error_in_a_loop_is_reported_once() -> None:
    assert len(convert(f"{ADD}for n in 1 2; do ipvsadm -a -t 192.0.2.80:80 -r $R.$n; done\n").findings) == 1


def test_a_value_that_the_result_cannot_have_is_refused_at_its_line() -> None:
    result = convert('virtual=192.0.2.80:80\n\treal=192.0.2.11:80 gate\n\trequest="x"\n\treceive="(OK"\n')
    assert [one.line for one in result.findings if one.level == "error"] == [4]


def test_a_result_that_cannot_be_written_is_no_success(tmp_path, monkeypatch, capfd) -> None:
    def fail(_text: str) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr("lvs_agent.cli.convert.data", fail)
    (tmp_path / "file").write_text(WEB)
    assert cli.main(["convert", str(tmp_path / "file")]) == 3
    assert "the result cannot be written: No space left on device" in capfd.readouterr().err
