# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A text with includes becomes one file with the same meaning, and a hand-written setup is adopted whole."""

from __future__ import annotations

import pytest
import yaml
from ansible_collections.lvs.cluster.plugins.module_utils import conf
from ansible_collections.lvs.cluster.plugins.module_utils.engine import alias, service_options
from ansible_collections.lvs.cluster.plugins.module_utils.host import keepalived_setup
from ansible_collections.lvs.cluster.plugins.plugin_utils.adopt_keepalived import adopt_director
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import director_needs, inventory, render

HOSTS = inventory.Inventory({"directors": ["d1"]}, lambda _host: {})


class Loader(yaml.SafeLoader):
    """Reads !unsafe as Ansible does."""


Loader.add_constructor("!unsafe", lambda loader, node: loader.construct_scalar(node))


def script(name, command="/bin/true"):
    return f'vrrp_script {name} {{\n  script "{command}"\n}}\n'


def joined(content, **includes):
    return render.of_host({"content": content, **includes}, "d1", HOSTS, "director_config")


@pytest.mark.parametrize(
    ("content", "includes", "names"),
    [
        ("include conf.d/*.conf\n", {"conf.d/b.conf": script("b"), "conf.d/a.conf": script("a")}, "a b"),
        ("include /etc/keepalived/*.conf", {"a.conf": script("a").rstrip(), "x/b.conf": "?", ".c.conf": "?"}, "a"),
        ("include {b,a}.conf # two\n", {"a.conf": script("a"), "b.conf": script("b")}, "b a"),
        ("include x/a\n", {"x/a": "include b\n", "/etc/keepalived/x/b": script("b")}, "b"),
        ("include ${_PWD}/a\n", {"a": script("a")}, "a"),
        ("@d1 include a\n@d2 include b\n", {"a": script("a"), "b": script("b")}, "a"),
        ("@d1 include a\n@d2 include b\n", {"a": script("a")}, "a"),
        ("includew empty/*.conf\n", {}, ""),
    ],
)
def test_includes_are_joined_in_keepaliveds_order(content, includes, names):
    rendering = joined(content, includes=includes)
    assert rendering.errors == []
    assert [each.name for each in conf.read(rendering.text, "f", config_id="d1").document.vrrp_scripts] == names.split()


@pytest.mark.parametrize(
    ("content", "includes", "message"),
    [
        ("\ninclude a\n", {}, "keepalived.conf:2 includes /etc/keepalived/a: add its text"),
        ("include a\n", {"a": "include a\n"}, "includes itself"),
        ("$D=x\ninclude ${D}/*\n", {"x/a": script("a")}, "write the paths out"),
        ("@d1 include a\n", {}, "keepalived.conf:1: /etc/keepalived/a: there is no such file"),
        ("include a\n", {"a": None}, "needs the text"),
        ("include a\n", ["a"], "write only"),
    ],
)
def test_what_cannot_be_joined_is_refused(content, includes, message):
    rendering = joined(content, includes=includes)
    assert (rendering.text, message in rendering.errors[0]) == (None, True)


def test_a_mistake_is_reported_in_the_included_file():
    rendering = joined("\n\n\ninclude a\n", includes={"a": "vrrp_script a {\n  script /bin/true\n  intervall 2\n}\n"})
    assert (
        director_needs.check(rendering.text, "f", "d1", "agent", rendering.render_finding)
        .errors[0]
        .startswith("/etc/keepalived/a:3:")
    )


def test_a_setup_is_carried_whole_and_the_rest_is_named(tmp_path, monkeypatch):
    monkeypatch.setattr(keepalived_setup, "FOLDER", str(tmp_path))
    monkeypatch.setattr(service_options, "FILES", {f"{tmp_path}/default": "DAEMON_ARGS"})
    monkeypatch.setattr(alias, "DROP_IN_FOLDER", f"{tmp_path}/drop")
    scripts = script("a", f"/bin/sh {tmp_path}/check.sh") + script("b", f"/usr/bin/test -f {tmp_path}/flag")
    files = {
        "default": f'DAEMON_ARGS="-f {tmp_path}/main.conf"\n',
        "main.conf": f"SSL {{\n key {tmp_path}/key.pem\n certificate {tmp_path}/der\n}}\ninclude conf.d/*\n",
        "conf.d/a": scripts + script("c", f"{tmp_path}/gone.sh"),
        "check.sh": "pidof haproxy || sudo killall keepalived\r\n",
        "drop/a.conf": "[Service]\nExecStart=/opt/keepalived\n",
        "key.pem": "hidden\n",
        "flag": "",
        "der": "\xff",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_bytes(text.encode("latin-1"))
    (tmp_path / "key.pem").chmod(0o600)

    result = adopt_director("d1", "d1", keepalived_setup.read_setup())
    variables = yaml.load(result.variables, Loader)
    text = render.of_host(variables["director_config"], "d1", HOSTS, "director_config").text
    assert [each.name for each in conf.read(text, "f").document.vrrp_scripts] == ["a", "b", "c"]
    carried = ("key.pem", "check.sh", "default", "drop/a.conf")
    assert result.files == {f"files/d1{tmp_path}/{name}": files[name] for name in carried}
    assert {each["dest"]: each["mode"] for each in variables["director_scripts"]}[f"{tmp_path}/key.pem"] == "0600"
    findings = "\n".join(result.findings)
    for words in (
        "gone.sh is not carried over: there is no such file",
        "flag is not carried over",
        "der is not carried over: it is not UTF-8",
        "/usr/bin/test is not carried over",
        "check.sh uses sudo",
        "looks for a process keepalived with killall",
        "a.conf sets ExecStart",
        "remove keepalived's option -f",
        "key.pem is a key file",
    ):
        assert words in findings
