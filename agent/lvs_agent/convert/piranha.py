# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts piranha's lvs.cf: two directors, one virtual router for all addresses, services and servers. Pure.

`word = value` with blanks around `=`; a service or a server counts only where `active = 1`.
"""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from .names import Names, is_address
from .source import DIFFERENT, LOST, MEANING, OPEN, Source

if TYPE_CHECKING:
    from .yaml_types import Settings

METHODS = {"nat": "NAT", "direct": "DR", "tunnel": "TUN"}
ROUTER_ID = 51
DEFAULT_REENTRY = 180
"""piranha's default, in seconds."""
NUMBERS = {
    "port", "fwmark", "timeout", "reentry", "weight", "persistent", "active", "use_regex", "quiesce_server", "deadtime",
    "backup_active", "syncdaemon", "tcp_timeout", "tcpfin_timeout", "udp_timeout",
}  # fmt: skip
KEYWORDS = NUMBERS | {
    "serial_no", "primary", "backup", "primary_private", "backup_private", "primary_shared", "backup_shared", "service",
    "heartbeat", "heartbeat_port", "keepalive", "network", "nat_router", "nat_nmask", "syncd_iface", "syncd_id", "sync",
    "monitor_links", "active_cmd", "inactive_cmd", "rsh_command", "reservation_conflict_action", "hard_shutdown",
    "debug_level", "ipvsadm", "address", "vip_nmask", "protocol", "scheduler", "pmask", "send", "expect",
    "send_program", "load_monitor", "sorry_server", "start_cmd", "stop_cmd", "master",
}  # fmt: skip


@dataclass
class Block:
    """virtual NAME { ... }, server NAME { ... }, or the whole file."""

    kind: str
    name: str
    line: int
    words: dict[str, str] = field(default_factory=dict)
    lines: dict[str, int] = field(default_factory=dict)
    blocks: list[Block] = field(default_factory=list)

    def has(self, word: str) -> bool:
        """Whether a setting is a number other than 0."""
        return self.number(word, 0) != 0

    def number(self, word: str, default: int) -> int:
        """A number in piranha's notation: decimal, octal with a leading 0, or hexadecimal with 0x."""
        text = self.words.get(word, "")
        if not re.fullmatch(r"\d+|0x[0-9a-fA-F]+", text):
            return default
        return int(text, 16 if text.startswith("0x") else 8 if re.fullmatch(r"0[0-7]+", text) else 10)

    def active_blocks(self, kind: str) -> list[Block]:
        """The active blocks of this kind."""
        return [block for block in self.blocks if block.kind == kind and block.has("active")]


def read(source: Source) -> Block:
    """Parse the file to blocks. Raises RefusedError at the first invalid line."""
    root = Block("", "", 1)
    open_blocks = [root]
    source.strip_line_ends("piranha")
    for at, line in enumerate(source.lines, 1):
        text = line.strip()
        if not text or text.startswith("#"):
            continue
        block = open_blocks[-1]
        match = re.fullmatch(r"(virtual|failover|server)\s+(\S+)\s+\{", text)
        if match:
            open_blocks.append(Block(match[1], match[2], at))
            block.blocks.append(open_blocks[-1])
        elif text == "}" and len(open_blocks) > 1:
            open_blocks.pop()
        else:
            _read_setting(source, at, text, block)
    return root


def _read_setting(source: Source, at: int, text: str, block: Block) -> None:
    match = re.fullmatch(r"(\w+)\s+=\s+(.*)", text)
    if not match:
        remedy = "blanks are needed around =" if "=" in text else ""
        raise source.refuse(at, f"piranha does not recognize '{text[:60]}'", remedy)
    word, value = match[1], match[2]
    if value[:1] in ("'", '"'):
        value = value[1:].partition(value[0])[0]
    elif "#" in value:
        raise source.refuse(
            at, "piranha reads a comment after a value as further values", "write it in a line of its own"
        )
    block.words[word], block.lines[word] = value, at


def convert_configuration(source: Source, root: Block, names: Names, *, keepalived: bool) -> Settings:
    """The document as a mapping, with `directors` if there are two. keepalived: use only keywords that it knows."""
    _resolve(source, root, names)
    words = root.words
    method = METHODS.get(words.get("network", "nat"), "NAT")
    for block in (*root.blocks, *(server for service in root.blocks for server in service.blocks)):
        if not block.has("active"):
            source.warn(MEANING, block.line, f"{block.kind} {block.name} is off: it has no active = 1")
        if block.kind == "failover":
            source.warn(LOST, block.line, "a failover service is not an LVS service", "notify_master can start it")
    services = root.active_blocks("virtual")
    for service in (each for each in services if not each.active_blocks("server")):
        source.warn(LOST, service.line, f"virtual {service.name} has no active server, so it is left out")
    if words.get("service", "lvs") != "lvs":
        source.warn(MEANING, root.lines["service"], "piranha ran the virtual services only with service = lvs")
    virtual_servers = [
        _convert_service(source, each, method, keepalived=keepalived)
        for each in services
        if each.active_blocks("server")
    ]
    result: Settings = {"virtual_servers": virtual_servers}
    timeouts = [
        f"{name} {words[word]}"
        for name, word in (("tcp", "tcp_timeout"), ("tcpfin", "tcpfin_timeout"), ("udp", "udp_timeout"))
        if root.has(word)
    ]
    defs: Settings = {"lvs_timeouts": " ".join(timeouts)} if timeouts else {}
    addresses = _addresses(root, services)
    if addresses:
        result["vrrp_instances"] = [_convert_router(source, root, addresses)]
        if root.has("syncdaemon"):
            defs["lvs_sync_daemon"] = f"{words.get('syncd_iface', 'eth0')} VI_1 id {words.get('syncd_id', '0')}"
    if defs:
        result["global_defs"] = defs
    return result


def _addresses(root: Block, services: list[Block]) -> list[str]:
    """The lines of virtual_ipaddress: the services' addresses and the servers' gateway."""
    lines: list[str] = []
    for text, mask in (
        *((each.words.get("address", ""), each.words.get("vip_nmask", "")) for each in services),
        (root.words.get("nat_router", ""), root.words.get("nat_nmask", "")),
    ):
        address, _blank, label = text.partition(" ")
        if not address:
            continue
        line = address + (f"/{_prefix_length(mask)}" if mask else "")
        if label:
            line += f" dev {label.strip().partition(':')[0]} label {label.strip()}"
        if address not in (re.split("[/ ]", other)[0] for other in lines):
            lines.append(line)
    return lines


def _prefix_length(mask: str) -> int:
    return sum(bin(int(byte)).count("1") for byte in mask.split(".") if byte.isdigit())


def _convert_router(source: Source, root: Block, addresses: list[str]) -> Settings:
    words = root.words
    devices = [match[1] for match in (re.search(r" dev (\S+)", line) for line in addresses) if match]
    source.warn(
        OPEN, 1, f"virtual_router_id {ROUTER_ID} was chosen, because piranha has none",
        "no other virtual router of the segment may have it: lvs-agent segment shows them",
    )  # fmt: skip
    if not devices:
        source.warn(OPEN, 1, "no address names its interface: eth0 was chosen", "set interface")
    if words.get("primary_private"):
        source.warn(DIFFERENT, root.lines["primary_private"], "the adverts use one network, that of the first address")
    router: Settings = {"name": "VI_1", "interface": (devices or ["eth0"])[0], "virtual_router_id": ROUTER_ID}
    router["advert_int"] = max(1, int(root.number("deadtime", 5) / 3.5))
    directors = [words[word] for word in ("primary", "backup") if words.get(word) not in (None, "", "0.0.0.0")]
    if root.has("backup_active") and len(directors) > 1:
        # A primary that returns leaves an active backup alone.
        router.update(directors=directors, nopreempt=True, state="BACKUP")
    router["virtual_ipaddress"] = addresses
    for word, name in (("active_cmd", "notify_master"), ("inactive_cmd", "notify_backup")):
        if words.get(word):
            router[name] = shlex.split(words[word])
    return router


def _convert_service(source: Source, block: Block, method: str, *, keepalived: bool) -> Settings:
    words = block.words
    service: Settings = {}
    if block.has("fwmark"):
        service["fwmark"] = block.number("fwmark", 0)
        source.warn(OPEN, block.lines["fwmark"], "the rules that set the mark stay with the packet filter")
    else:
        service["address"] = words.get("address", "").partition(" ")[0]
        service["port"] = block.number("port", 80)
        service["protocol"] = words.get("protocol", "tcp").upper()
    service["lvs_sched"], service["lvs_method"] = words.get("scheduler", "wlc"), method
    timeout = block.number("timeout", 10)
    service["delay_loop"] = timeout
    if block.has("persistent"):
        service["persistence_timeout"] = block.number("persistent", 360)
        if words.get("pmask") not in (None, "255.255.255.255"):
            service["persistence_granularity"] = words["pmask"]
    if block.has("quiesce_server"):
        service["inhibit_on_failure"] = True
    if words.get("sorry_server"):
        service["sorry_server"] = f"{words['sorry_server'].split()[0]} {service.get('port', 0)}"
    if words.get("load_monitor", "none") != "none":
        source.warn(LOST, block.lines["load_monitor"], "load_monitor has no equivalent, and is not converted")
    reentry = block.number("reentry", DEFAULT_REENTRY)
    if reentry > timeout:
        message = f"a server returns at its first good check, not after {reentry} s of good checks (reentry)"
        source.warn(LOST, block.lines.get("reentry", block.line), message)
    if words.get("send_program"):
        message = "piranha compares what the program prints; here its exit status counts"
        source.warn(DIFFERENT, block.lines["send_program"], message, "wrap it in a script that compares")
    servers = []
    service_port = None if block.has("fwmark") else block.number("port", 80)
    for server in block.active_blocks("server"):
        port = server.number("port", service_port or 0)
        if method != "NAT" and service_port not in (None, port):
            raise source.refuse(server.line, f"{method} keeps the service's port, and this server has another one")
        address = server.words.get("address", "")
        real_server: Settings = {"address": address, "weight": server.number("weight", 1)}
        if port:
            real_server["port"] = port
        check = _convert_check(source, block, (address, port or block.number("port", 80)), keepalived=keepalived)
        if check is not None:
            real_server["checks"] = [check]
        servers.append(real_server)
    service["real_servers"] = servers
    return service


def _convert_check(source: Source, block: Block, server: tuple[str, int], *, keepalived: bool) -> Settings | None:
    """The check of the server at this address and port."""
    words, (address, port), timeout = block.words, server, block.number("timeout", 10)
    times = {"connect_timeout": timeout, "retry": 0, **({"connect_port": port} if block.has("fwmark") else {})}
    program, send, expect = words.get("send_program", ""), words.get("send", ""), words.get("expect", "")
    if program:
        script = [{"%h": address, "%p": str(port)}.get(word, word) for word in program.split()]
        return {"MISC_CHECK": {"misc_path": script, "misc_timeout": timeout}}
    at = block.lines.get("expect") or block.lines.get("send") or block.line
    if words.get("protocol", "tcp") != "tcp":
        source.warn(
            OPEN, at, "a UDP service gets no check: its servers always count as up", "UDP_CHECK can send a request"
        )
        return None
    if not send and not expect and port == 80:  # nanny's default
        send, expect = "GET / HTTP/1.0", "HTTP"
    url = _url(send, expect) if not block.has("use_regex") else None
    if url:
        if not send.startswith("GET") or expect.count(" ") > 1:
            source.warn(DIFFERENT, at, "the page is requested with GET, and only the status code is compared")
        return {"HTTP_GET": {**times, "urls": [url]}}
    if not expect:
        if send:
            source.warn(DIFFERENT, at, "without expect, piranha reads no answer: the check connects and sends nothing")
        return {"TCP_CHECK": times}
    if keepalived:
        source.warn(
            LOST, at, "only a connection is tried, where piranha compared the answer", "a MISC_CHECK can do more"
        )
        return {"TCP_CHECK": times}
    receive = "." if expect == "*" else expect if block.has("use_regex") else "^" + re.escape(expect)
    return {"SIMPLETCP_CHECK": {**({"request": send} if send else {}), "receive": receive, **times}}


def _url(send: str, expect: str) -> dict[str, str] | None:
    """The url of an HTTP_GET, if `send` asks for a page and `expect` is the beginning of a status line."""
    request = re.match(r"(?:GET|HEAD) +([^\s\\]+)", send)
    status = re.fullmatch(r"HTTP(?:/(?:1(?:\.[01]?)?)?)?(?: (?:([1-5]\d{0,2})(?: .*)?)?)?", expect)
    if not request or not status:
        return None
    low, high = (status[1] or "1").ljust(3, "0"), (status[1] or "5").ljust(3, "9")
    host = re.search(r"\\nHost: *([^\s\\]+)", send, re.IGNORECASE)
    codes = low if low == high else f"{low}-{high}"
    return {"path": request[1], "status_code": codes, **({"virtualhost": host[1]} if host else {})}


def _resolve(source: Source, block: Block, names: Names) -> None:
    """Replace the names of ports and hosts by numbers, and report values and words that have no meaning."""
    for word, value in block.words.items():
        at = block.lines[word]
        host, _blank, rest = value.partition(" ")
        if word not in KEYWORDS:
            source.warn(LOST, at, f"'{word}' is not known, and is left out")
        elif word in NUMBERS and block.number(word, -1) < 0:
            port = names.port(value, block.words.get("protocol", "tcp")) if word == "port" else None
            if port is None:
                raise source.refuse(at, f"{word}: '{value}' is not a valid {'port' if word == 'port' else 'number'}")
            block.words[word] = str(port)
        elif word == "network" and value not in METHODS:
            raise source.refuse(at, f"network must be one of {', '.join(METHODS)}")
        elif word == "address" and not is_address(host):
            address = names.host(host, 4)
            if address is None:
                raise source.refuse(at, f"the name '{host}' has no address here", "write the address")
            source.note(MEANING, at, f"'{host}' is {address} here and now, and stays that")
            block.words[word] = f"{address} {rest}".strip()
    for inner in block.blocks:
        if inner.has("active"):
            _resolve(source, inner, names)
