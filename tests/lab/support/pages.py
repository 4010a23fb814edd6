# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's pages as somebody pastes them: files with a caption, and commands, in a folder outside of any checkout.

The collection is installed there as a user does it, from a built archive or a git repository.

A place in the manual is written like a link without `.md`: "forwarding" is a page, and "forwarding#nat" is one of its
sections with the subsections. "README" is the repository's. A `Path` stands for that whole file.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).parents[3]
SITE = ROOT / "docs"
INSTALL = "floating-ip#install"
QUICK_START = "load-balancer#set-it-up"
README_CLUSTER = "README#a-load-balancer"
SERVICES = (
    "services#a-web-site",
    "databases#behind-a-load-balancer",
    "databases#mysql-and-mariadb",
    "databases#other-checks-of-a-role",
    "dns-and-udp#dns",
    "services#a-group-of-addresses-and-ports",
    "services#ipv6",
)
"""The sections whose first description shows a kind of service."""
FENCE = re.compile(r"^( *)(`{3,})(.*?)\n(.*?)^\1\2$", re.MULTILINE | re.DOTALL)
HEADING = re.compile(r"^(#+) (.+)", re.MULTILINE)
RECAP = re.compile(r"^(\w+)\s+: ok=\d+\s+changed=(\d+)\s+unreachable=(\d+)\s+failed=(\d+)", re.MULTILINE)
LOGIN = {"ANSIBLE_REMOTE_USER": "ops", "ANSIBLE_BECOME": "1"}
"""The lab's login, for the inventories of pages, which name none."""


class Block(NamedTuple):
    """A block of a page: its language (none for commands), its caption (a file's name), its text."""

    language: str
    caption: str
    text: str


def read(place):
    """Return the text of a page or of a section."""
    if isinstance(place, Path):
        return place.read_text(encoding="utf-8")
    page, _, anchor = place.partition("#")
    text = read((ROOT if page == "README" else SITE) / f"{page}.md")
    if not anchor:
        return text
    # A comment in a block looks like a heading.
    headings = list(HEADING.finditer(FENCE.sub(lambda block: " " * len(block[0]), text)))
    matching = [one for one in headings if re.sub(r"[^\w -]", "", one[2].lower()).replace(" ", "-") == anchor]
    assert len(matching) == 1, f"{page}.md has {len(matching)} sections #{anchor}"
    start, level = matching[0].start(), len(matching[0][1])
    end = next((one.start() for one in headings if one.start() > start and len(one[1]) <= level), None)
    return text[start:end]


def blocks(place):
    """The blocks of a page or section in their order."""
    page_blocks = []
    for indent, _fence, kind, body in FENCE.findall(read(place)):
        lines = [line[len(indent) :] for line in body.splitlines()]
        language, caption = kind.replace("{code-block}", "").strip(), ""
        if lines and lines[0].startswith(":caption:"):
            caption = lines.pop(0).split()[1]
        elif lines and lines[0].startswith("# ") and lines[0].endswith(".yml"):
            caption = lines[0][2:]
        page_blocks.append(Block(language, caption, "\n".join(lines).strip("\n") + "\n"))
    return page_blocks


def commands(place):
    """What a page or section says to type, line by line; lines that go on are one."""
    text = "".join(block.text for block in blocks(place) if not block.language)
    return [line.split("  # ")[0].strip() for line in text.replace("\\\n", " ").splitlines() if line.strip()]


def shown(place, start):
    """The first block of a page or section that begins so."""
    return next(block.text for block in blocks(place) if block.text.startswith(start))


def typed(place, *words):
    """The commands of a page or section that have all these words; there is at least one."""
    matching = [line for line in commands(place) if all(word in line for word in words)]
    assert matching, f"{place} has no command with {words}"
    return matching


def archive(folder):
    """The collection's archive, built from this checkout."""
    process = subprocess.run(
        [sys.executable, "-m", "ansible", "galaxy", "collection", "build", "--output-path", str(folder)],
        cwd=ROOT, check=True, capture_output=True, text=True,
    )  # fmt: skip
    (path,) = folder.glob("lvs-cluster-*.tar.gz")
    assert str(path) in process.stdout
    return path


class User:
    """Somebody with a home and a folder of their own, beside the client; `ssh` finds the lab's hosts."""

    def __init__(self, cluster, home):
        self.cluster, self.home, self.folder = cluster, home, home / "lvs"
        (home / "bin").mkdir(parents=True)
        (self.folder / "group_vars").mkdir(parents=True)
        # On a busy machine the controller's word comes late; that wait is tested in test_safe_change.py.
        (self.folder / "group_vars" / "directors.yml").write_text("director_confirm_within: 90\n")
        programs = {name: f"/usr/bin/{name} -F {cluster.folder}/ssh_config" for name in ("ssh", "scp", "sftp")}
        programs["lvs-agent"] = f"env PYTHONPATH={ROOT}/agent:{ROOT}/.ansible/collections {sys.executable} -m lvs_agent"
        for name, command in programs.items():
            (home / "bin" / name).write_text(f'#!/bin/sh\nexec {command} "$@"\n')
            (home / "bin" / name).chmod(0o755)
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE", "PYTHON"))}
        path = f"{home}/bin:{Path(sys.executable).parent}:{os.environ['PATH']}"
        self.environment = {
            **inherited,
            **LOGIN,
            "HOME": str(home),
            "PATH": path,
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_TIMEOUT": "60",
        }

    def paste(self, place):
        """Write the files of a page or section."""
        for block in blocks(place):
            if block.caption:
                path = self.folder / block.caption
                path.parent.mkdir(exist_ok=True)
                path.write_text(block.text, encoding="utf-8")

    def type(self, command, check=True):
        """One line in a shell, in the lab's namespace: what it printed."""
        process = subprocess.run(
            self.cluster.inside(["sh", "-c", command]), cwd=self.folder, env=self.environment,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        )  # fmt: skip
        assert process.returncode == 0 or not check, f"{command}: {process.stdout}"
        return process.stdout

    def install(self, source):
        """The manual's command that installs the collection, from where this test has it."""
        (command,) = [line for line in commands(INSTALL) if line.startswith("ansible-galaxy collection install")]
        assert " ./ " in command
        self.type(command.replace(" ./ ", f" {source} "))


def installed(cluster, home, inventory):
    """A user with the collection, the manual's ansible.cfg, and this inventory.yml."""
    user = User(cluster, home)
    user.install(archive(home))
    (user.folder / "ansible.cfg").write_text(shown(INSTALL, "# ansible.cfg"))
    (user.folder / "inventory.yml").write_text(inventory)
    return user


def changes(output):
    """How much a play changed on each host."""
    return {host: int(changed) for host, changed, *_ in RECAP.findall(output)}
