# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Headless chromium with one page that stays open, driven by the DevTools protocol over two pipes."""

from __future__ import annotations

import base64
import json
import os
import select
import signal
import subprocess
from typing import TYPE_CHECKING, Any

from netns import wait

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

OPTIONS = (
    "--headless=new",
    "--no-sandbox",
    "--no-zygote",
    "--no-first-run",
    "--no-proxy-server",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-extensions",
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess",
    "--hide-scrollbars",
    "--remote-debugging-pipe",
)
ANSWER_TIMEOUT = 180


class Browser:
    """`complaints` has the console's messages, exceptions and dialogs."""

    def __init__(self, folder: Path, inside: Sequence[str] = ()) -> None:
        """inside: the start of a command that enters another network namespace than the caller's."""
        command = (*inside, "sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh", "nice", "chromium", *OPTIONS)
        with open(folder / "browser.log", "wb") as log:
            self._program = subprocess.Popen(
                (*command, f"--user-data-dir={folder}/profile", "about:blank"),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                env={**os.environ, "HOME": str(folder), "TMPDIR": str(folder)},
                start_new_session=True,
            )
        self._number, self._unread, self._session = 0, b"", {}
        self.complaints: list[str] = []
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self._session = self.call("Target.attachToTarget", targetId=target, flatten=True)
        for domain in ("Page", "Runtime", "Log"):
            self.call(f"{domain}.enable")

    def call(self, method: str, **parameters: object) -> Any:
        self._number += 1
        request = {"id": self._number, "method": method, "params": parameters, **self._session}
        self._program.stdin.write(json.dumps(request).encode() + b"\0")
        self._program.stdin.flush()
        while (message := self._receive()).get("id") != self._number:
            kinds = ("Log.entryAdded", "Runtime.consoleAPICalled", "Runtime.exceptionThrown", "Page.javascriptDialog")
            if message.get("method", "").startswith(kinds):
                self.complaints.append(json.dumps(message["params"]))
        assert "error" not in message, message
        return message["result"]

    def _receive(self) -> dict:
        while b"\0" not in self._unread:
            assert select.select([self._program.stdout], [], [], ANSWER_TIMEOUT)[0], "the browser does not answer"
            part = os.read(self._program.stdout.fileno(), 1 << 20)
            assert part, "the browser has ended"
            self._unread += part
        text, _end, self._unread = self._unread.partition(b"\0")
        return json.loads(text)

    def evaluate(self, expression: str) -> Any:
        answer = self.call("Runtime.evaluate", expression=expression, returnByValue=True)
        assert "exceptionDetails" not in answer, answer
        return answer["result"].get("value")

    def read(self, selector: str) -> str:
        """The text of the visible elements that match, with single blanks."""
        elements = f"[...document.querySelectorAll({json.dumps(selector)})].filter(each => each.checkVisibility())"
        return " ".join(self.evaluate(f"{elements}.map(each => each.innerText).join(' ')").split())

    def await_texts(self, selector: str, *texts: str) -> None:
        """Wait until the elements that match show all these texts."""
        assert wait(lambda: all(text in self.read(selector) for text in texts), 30, 1) is not None, self.read("body")

    def resize(self, width: int, height: int = 800) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)

    def press(self, key: str, code: int, text: str = "") -> None:
        for kind in ("keyDown", "keyUp"):
            self.call("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=code, text=text)

    def photograph(self, path: Path) -> None:
        path.write_bytes(base64.b64decode(self.call("Page.captureScreenshot")["data"]))

    def close(self) -> None:
        os.killpg(self._program.pid, signal.SIGKILL)
        self._program.communicate()
