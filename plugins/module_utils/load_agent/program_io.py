# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""lvs-load-agent: a real server tells its directors how much it can take.

Whoever connects from an allowed address gets one line in the words of HAProxy's agent-check, `75%`: the share of its
weight that the server is good for. The line never says `up`, `down` or `drain`: whether a server is used is decided by
health checks and people. When no figure is known there is no line, and directors go back to the weight of their file.
`GET /metrics` on the same port gives the figures behind the line as Prometheus' text.

Long because it is the whole program, one file to copy to any host with Python 3.9 or newer: first the pure part, from
the kernel's texts to the line; then what reads, listens and answers.
"""

from __future__ import annotations

import argparse
import asyncio
import collections
import contextlib
import ipaddress
import logging
import os
import re
import select
import shlex
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, NoReturn, Union

INTERVAL = 2.0
"""Seconds between two samples of a figure."""
SAMPLES = 3
"""Samples whose mean a figure is: with more, the directors would follow a load that has passed."""
FIRST = 0.25
"""Seconds that the first sample of the processors covers."""
COMMAND_LIMIT = 2.0
"""Seconds that a command may take."""
REQUEST_TIMEOUT = 0.1
"""Seconds in which a client may ask for something else than the line."""
CLIENT_LIMIT = 5.0
"""Seconds after which a client is left, whatever it does."""
MAX_CLIENTS, MAX_CLIENTS_PER_ADDRESS = 800, 200
"""Clients at one time, and those of one address: a director asks once for each virtual server."""
MAX_LINE_SIZE = 4096
"""Bytes of a request's first line, and of a command's."""

FIGURES = {
    "processor": (),
    "memory": (),
    "run_queue": ("most",),
    "connections": ("port", "most"),
    "command": ("run",),
}
"""What can be measured, and the words that each has beside importance and threshold."""
RANGES = {"importance": (0, 100), "threshold": (1, 100), "most": (0.01, 10**9), "port": (1, 65535)}

log = logging.getLogger("lvs-load-agent")
Network = Union[ipaddress.IPv4Network, ipaddress.IPv6Network]


class SettingsError(ValueError):
    """An argument that cannot be meant. The message says which, why, and what would do."""


class Figure(NamedTuple):
    """One thing that is measured, in percent of what the server can take.

    importance: its part in the mean. threshold: from this percent on it counts more than that, and at 100 alone.
    most: what is 100 %, runnable processes for each processor or connections. run: the command.
    """

    of: str
    importance: float = 1.0
    threshold: float = 90.0
    most: float = 4.0
    port: int = 0
    run: str = ""

    @property
    def name(self) -> str:
        """As metrics and log have it."""
        return f"{self.of} {self.port or self.run}" if self.port or self.run else self.of


class Settings(NamedTuple):
    """allow: who is answered. listen: the own address, "" for all. floor: the least share that is ever reported."""

    allow: tuple[Network, ...]
    figures: tuple[Figure, ...] = (Figure("processor"),)
    port: int = 3333
    listen: str = ""
    floor: int = 10


def figure(words: Sequence[str]) -> Figure:
    """A figure from its arguments: `connections port=80 most=2000`; raises SettingsError."""
    of, *rest = words
    if of not in FIGURES:
        raise SettingsError(f"{of!r} cannot be measured: {', '.join(FIGURES)} can")
    valid_names = ("importance", "threshold", *FIGURES[of])
    fields: dict[str, Any] = {}
    for word in rest:
        name, _equals, value = word.partition("=")
        if name not in valid_names:
            raise SettingsError(f"{of}: {name!r} is not known, only {', '.join(valid_names)}")
        fields[name] = value if name == "run" else _number(f"{of}: {name}", value, *RANGES[name])
    missing = [name for name in FIGURES[of] if name not in fields and of != "run_queue"]
    if missing:
        raise SettingsError(f"{of}: {' and '.join(missing)} must be given")
    if "port" in fields:
        fields["port"] = int(fields["port"])
    if "\0" in fields.get("run", ""):
        raise SettingsError(f"{of}: run={fields['run']!r} has a NUL character, which no program can be given")
    if "run" in fields and not _command(fields["run"]):
        raise SettingsError(f"{of}: run={fields['run']!r} is no command; quotes come in pairs")
    return Figure(of, **fields)


def settings(arguments: Sequence[str]) -> Settings:
    """The settings from the program's arguments; raises SettingsError."""
    parser = _Parser(prog="lvs-load-agent", description="Tells directors of LVS clusters this server's load.")
    parser.add_argument(
        "--allow", action="append", metavar="ADDRESS", help="who is answered: an address or a network; may be repeated"
    )
    parser.add_argument("--listen", default="", metavar="ADDRESS", help="own address to listen on; default: all")
    parser.add_argument("--port", default="3333", help="default: 3333")
    parser.add_argument("--floor", default="10", metavar="PERCENT", help="smallest share that is reported; default: 10")
    words = "; ".join(" ".join((of, *(f"{name}=..." for name in own))) for of, own in FIGURES.items())
    text = f"what counts: {words}; each also with importance=1 threshold=90; may be repeated; default: processor"
    parser.add_argument("--figure", action="append", nargs="+", metavar="WORD", help=text)
    parsed = parser.parse_args(arguments)
    if not parsed.allow:
        raise SettingsError("--allow: nobody would be answered: give the directors' addresses")
    figures = tuple(figure(words) for words in parsed.figure or [["processor"]])
    twice = [name for name, times in collections.Counter(one.name for one in figures).items() if times > 1]
    if twice:
        raise SettingsError(f"--figure: {twice[0]} is there twice")
    port, floor = _number("--port", parsed.port, 1, 65535), _number("--floor", parsed.floor, 1, 100)
    return Settings(tuple(_network(one) for one in parsed.allow), figures, int(port), parsed.listen, int(floor))


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise SettingsError(message)


def _number(name: str, text: str, minimum: float, maximum: float) -> float:
    try:
        value = float(text)
    except ValueError:
        value = float("nan")
    if not minimum <= value <= maximum:
        raise SettingsError(f"{name}: {text!r} is not a number from {minimum} to {maximum}")
    return value


def _network(text: str) -> Network:
    try:
        return ipaddress.ip_network(text, strict=False)
    except ValueError as error:
        raise SettingsError(f"--allow: {error}; an address like 192.0.2.2, or a network like 192.0.2.0/24") from error


def _command(text: str) -> Sequence[str]:
    try:
        return shlex.split(text)
    except ValueError:
        return ()


def processor_times(stat: str) -> tuple[int, int]:
    """(busy, all) ticks of all processors since boot, from /proc/stat. What a hypervisor gave to others is busy."""
    user, nice, system, idle, iowait, irq, softirq, steal = (int(word) for word in stat.split(None, 9)[1:9])
    busy = user + nice + system + irq + softirq + steal
    return busy, busy + idle + iowait


def processor_busy(before: tuple[int, int], now: tuple[int, int]) -> float:
    """Percent between two times; raises ValueError when none has passed."""
    total = now[1] - before[1]
    if total <= 0:
        raise ValueError("no time has passed")
    return 100 * (now[0] - before[0]) / total


def memory_busy(meminfo: str) -> float:
    """Percent of the memory that programs cannot have any more, from /proc/meminfo."""
    sizes = dict(re.findall(r"^(\w+): +([0-9]+) kB$", meminfo, re.MULTILINE))
    return 100 - 100 * int(sizes["MemAvailable"]) / int(sizes["MemTotal"])


def queue_busy(stat: str, most: float) -> float:
    """Percent of `most` runnable processes for each processor, from /proc/stat; who reads it is not counted."""
    processors = len(re.findall(r"^cpu[0-9]", stat, re.MULTILINE))
    running = re.findall(r"^procs_running ([0-9]+)$", stat, re.MULTILINE)
    return 100 * (int(running[0]) - 1) / (processors * most)


def connections(table: bytes, port: int) -> int:
    """How many established connections a local port has, from /proc/net/tcp or tcp6."""
    return len(re.findall(rb"^ *[0-9]+: [0-9A-F]+:%04X [0-9A-F]+:[0-9A-F]{4} 01 " % port, table, re.MULTILINE))


def command_busy(output: bytes) -> float:
    """The percent that a command's first line begins with; raises ValueError."""
    match = re.match(rb"\s*([0-9]{1,9}(?:\.[0-9]{1,9})?)\s*(?:%|\s|$)", output)
    if not match:
        raise ValueError(f"printed {output[:40]!r}, not a number from 0 to 100")
    return float(match[1])


def load(busy: Mapping[Figure, float | None]) -> float | None:
    """The load in percent: the mean by importance, drawn towards whatever is beyond its threshold; None when no figure
    is known. It has no jumps, for weights that follow it would swing at each."""
    measured = {one: max(0.0, min(100.0, value)) for one, value in busy.items() if value is not None}
    if not measured:
        return None
    total = sum(one.importance for one in measured)
    mean = sum(one.importance * value for one, value in measured.items()) / total if total else 0.0
    beyond = [
        mean + (value - mean) * (value - one.threshold) / (100 - one.threshold)
        for one, value in measured.items()
        if value > max(mean, one.threshold)
    ]
    return max([mean, *beyond])


def line(busy: float | None, floor: int) -> bytes:
    """The line that reports a load to directors; nothing when it is not known."""
    return b"" if busy is None else b"%d%%\n" % max(floor, round(100 - busy))


def metrics(busy: Mapping[Figure, float | None], share: bytes, refused: int) -> str:
    """The figures as Prometheus' text. share: the line."""
    rows = [
        f'lvs_load_agent_busy_ratio{{figure="{_label(one.name)}"}} {value / 100:.4f}'
        for one, value in busy.items()
        if value is not None
    ]
    lines = [f"lvs_load_agent_share_ratio {int(share[:-2]) / 100}"] if share else []
    return "\n".join(
        [
            "# HELP lvs_load_agent_busy_ratio How much of what the server can take is taken, 0 to 1.",
            "# TYPE lvs_load_agent_busy_ratio gauge",
            *rows,
            "# HELP lvs_load_agent_share_ratio The share of its weight that is reported to directors, 0 to 1.",
            "# TYPE lvs_load_agent_share_ratio gauge",
            *lines,
            "# HELP lvs_load_agent_refused_total Connections from addresses that are not allowed, or too many.",
            "# TYPE lvs_load_agent_refused_total counter",
            f"lvs_load_agent_refused_total {refused}",
            "",
        ]
    )


def _label(text: str) -> str:
    return text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n")


def http(method: bytes, path: bytes, text: str) -> bytes:
    """The answer to a request over HTTP. text: the metrics."""
    status = "200 OK" if path.split(b"?")[0] == b"/metrics" else "404 Not Found"
    if method != b"GET":
        status = "405 Method Not Allowed\r\nAllow: GET"
    body = (text if status == "200 OK" else "GET /metrics is answered here\n").encode()
    kind = "text/plain; version=0.0.4; charset=utf-8"
    head = f"HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {len(body)}\r\nConnection: close\r\n\r\n"
    return head.encode() + body


class Meter:
    """Measures the figures, each in its own time: a slow command delays no other one."""

    def __init__(self, figures: Sequence[Figure]) -> None:
        self._samples: dict[Figure, collections.deque[float]] = {
            one: collections.deque(maxlen=SAMPLES) for one in figures
        }
        self._times = processor_times(_text("stat"))
        self._lost: set[Figure] = set()

    @property
    def busy(self) -> dict[Figure, float | None]:
        """Each figure in percent, None for those that cannot be measured now."""
        return {one: sum(samples) / len(samples) if samples else None for one, samples in self._samples.items()}

    async def first(self) -> None:
        """Have a value of each figure."""
        await asyncio.sleep(FIRST)
        await asyncio.gather(*(self._measure(one) for one in self._samples))

    async def follow(self) -> None:
        """Measure for ever."""
        await asyncio.gather(*(self._again(one) for one in self._samples))

    async def _again(self, one: Figure) -> None:
        while True:
            await asyncio.sleep(INTERVAL)
            await self._measure(one)

    async def _measure(self, one: Figure) -> None:
        try:
            self._samples[one].append(await self._value(one))
        except (OSError, ValueError, LookupError, ArithmeticError) as error:
            self._samples[one].clear()
            if one not in self._lost:
                log.warning("%s does not count until it can be measured: %s", one.name, error)
            self._lost.add(one)
        else:
            if one in self._lost:
                log.warning("%s counts again", one.name)
            self._lost.discard(one)

    async def _value(self, one: Figure) -> float:
        if one.of == "memory":
            return memory_busy(_text("meminfo"))
        if one.of == "run_queue":
            return queue_busy(_text("stat"), one.most)
        if one.of == "connections":
            return 100 * sum(connections(_table(name), one.port) for name in ("tcp", "tcp6")) / one.most
        if one.of == "command":
            return command_busy(await asyncio.to_thread(first_line, _command(one.run)))
        before, self._times = self._times, processor_times(_text("stat"))
        return processor_busy(before, self._times)


def _text(name: str) -> str:
    with open(f"/proc/{name}", encoding="ascii", errors="replace") as file:
        return file.read()


def _table(name: str) -> bytes:
    try:
        with open(f"/proc/net/{name}", "rb") as file:
            return file.read()
    except FileNotFoundError:  # a kernel without IPv6
        return b""


def first_line(command: Sequence[str]) -> bytes:
    """The first line that a command says. Then it is ended, and so is all that it started; raises OSError."""
    end = time.monotonic() + COMMAND_LIMIT
    received = b""
    with subprocess.Popen(  # pylint: disable=ansible-bad-function
        command,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
        env={**os.environ, "LC_NUMERIC": "C"},  # no decimal comma
    ) as process:
        if process.stdout is None:
            raise AssertionError("it is a pipe")
        try:
            while b"\n" not in received and len(received) < MAX_LINE_SIZE:
                if not select.select([process.stdout], [], [], max(0.0, end - time.monotonic()))[0]:
                    raise TimeoutError(f"printed nothing in {COMMAND_LIMIT:g} s")
                part = os.read(process.stdout.fileno(), MAX_LINE_SIZE)
                if not part:
                    break
                received += part
        finally:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, signal.SIGKILL)
    return received


class Responder:
    """Answers clients, each for a short while."""

    def __init__(self, config: Settings, meter: Meter) -> None:
        self._settings, self._meter = config, meter
        self._open: dict[str, int] = collections.Counter()
        self._logged: set[str] = set()
        self._refused = 0

    async def meet(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """One connection, from its beginning to its end."""
        address = str((writer.get_extra_info("peername") or ("",))[0]).partition("%")[0]
        address = address.removeprefix("::ffff:")
        if self._welcome(address):
            self._open[address] += 1
            try:
                await asyncio.wait_for(self._answer(reader, writer), CLIENT_LIMIT)
            except (OSError, asyncio.TimeoutError):
                pass
            finally:
                self._open[address] -= 1
                if not self._open[address]:
                    del self._open[address]
        else:
            self._refused += 1
        writer.transport.abort()

    def _welcome(self, address: str) -> bool:
        try:
            own = ipaddress.ip_address(address)
        except ValueError:  # gone before it was read
            return False
        if any(own in network for network in self._settings.allow):
            return self._open.get(address, 0) < MAX_CLIENTS_PER_ADDRESS and sum(self._open.values()) < MAX_CLIENTS
        if address not in self._logged and len(self._logged) < 100:
            self._logged.add(address)
            log.warning("%s is not answered: --allow does not name it", address)
        return False

    async def _answer(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            request_line = await asyncio.wait_for(reader.readline(), REQUEST_TIMEOUT)
        except (asyncio.TimeoutError, ValueError):  # nothing, or more than a line: not HTTP
            request_line = b""
        busy = self._meter.busy
        answer = line(load(busy), self._settings.floor)
        request = re.match(rb"([A-Z]+) (\S+) HTTP/1", request_line)
        if request:
            answer = http(request[1], request[2], metrics(busy, answer, self._refused))
        writer.write(answer)
        writer.write_eof()
        # Whoever closes before the client has read all may take the answer from it.
        for _part in range(16):
            if not await reader.read(MAX_LINE_SIZE):
                break


def listener(address: str, port: int) -> socket.socket:
    """The socket to listen on; "" for all addresses of both families."""
    if address:
        return socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET)
    if socket.has_dualstack_ipv6():
        return socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True)
    return socket.create_server(("", port))


def ready() -> None:
    """Tell systemd, where it has started this, that directors are answered from now on."""
    path = os.environ.get("NOTIFY_SOCKET", "")
    if path:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notify:
            notify.sendto(b"READY=1", path.replace("@", "\0", 1))


async def run(config: Settings) -> None:
    """Measure and answer until the end; raises OSError when the port cannot be had."""
    meter = Meter(config.figures)
    await meter.first()
    server = await asyncio.start_server(
        Responder(config, meter).meet,
        sock=listener(config.listen, config.port),
        limit=MAX_LINE_SIZE,
        backlog=MAX_CLIENTS_PER_ADDRESS,
    )
    ready()
    async with server:
        await meter.follow()


def main() -> int:
    """The program; exit status 2 for arguments that cannot be meant."""
    logging.basicConfig(format="%(message)s", level=logging.WARNING)
    try:
        asyncio.run(run(settings(sys.argv[1:])))
    except SettingsError as error:
        log.error("%s", error)
        return 2
    except OSError as error:
        log.error("cannot begin: %s", error)
    except KeyboardInterrupt:
        return 0
    return 1


if __name__ == "__main__":
    raise SystemExit(main())
