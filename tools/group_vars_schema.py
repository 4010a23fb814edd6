# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds docs/group_vars.schema.json from the declared keywords, keys and variables, for tools/write-reference.

Most keywords of JSON Schema apply to one type and pass all others. So one definition holds all forms of a value,
without alternatives, and an editor marks the wrong key instead of the block around it.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any, get_args, get_origin, get_type_hints

from ansible_collections.lvs.cluster.plugins.module_utils.conf import model
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds import lines, scalars
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.blocks import Block, Checks
from ansible_collections.lvs.cluster.plugins.module_utils.conf.kinds.fields import Declared, Keyword
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping import habits
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.directors import BY_DIRECTOR
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.keys import find_keys
from ansible_collections.lvs.cluster.plugins.module_utils.conf.mapping.values import key_of
from ansible_collections.lvs.cluster.plugins.module_utils.conf.model.spec import GONE
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster import announce, director_scripts, fwmarks
from ansible_collections.lvs.cluster.plugins.plugin_utils.cluster.short_form import keys, service_types

Schema = dict[str, Any]
DEFERRED = r"\{[{%]|^\s*\$ANSIBLE_VAULT;"
"""A template or an encrypted value, which only Ansible can read."""
SCALARS = ["string", "number", "boolean", "null"]
NUMBER = r"[-+]?[0-9.]+"
GUARDED_PREFIXES = ("lvs_", "director_", "real_server_", "drill_")
"""Other variables have names such as `since`, which resemble too many of the user's."""


def match_words(words: Iterable[str]) -> str:
    """Return a pattern for these words in the usual cases. JSON Schema has no flag for that."""
    return "|".join(dict.fromkeys(case for word in words for case in (word.lower(), word.title(), word.upper())))


TRUTH = match_words((*habits.TRUE, *habits.FALSE))


def limit_strings(pattern: str, expected: str) -> Schema:
    """Allow only these strings. Editors show the message in place of the pattern."""
    return {"pattern": f"^(?:{pattern})$|{DEFERRED}", "patternErrorMessage": f"Expected {expected}."}


def offer_words(words: Iterable[str], others: str = "") -> Schema:
    """Allow these strings, which editors propose, and those that match a pattern."""
    words = list(words)
    return {"anyOf": [{"enum": words}, limit_strings(others, f"one of {', '.join(words)}")]}


def limit_keys(properties: Schema) -> Schema:
    """Allow only these keys in a mapping."""
    return {"properties": properties, "additionalProperties": False}


SWITCH = {**limit_strings(f"{TRUTH}|0|1", "true or false"), "minimum": 0, "maximum": 1}
BLOCK = {"type": ["string", "boolean", "null"], **limit_strings(TRUTH, "a mapping")}


class Definitions:
    """Collects the definitions for a cluster configuration. Each `define_` method returns a reference."""

    def __init__(self, describe: Callable[[Keyword], str]) -> None:
        self.describe = describe
        self.by_name: Schema = {}
        self._names: dict[str, str] = {}

    def define_value(self, name: str, form: Schema, *, is_list: bool = False) -> Schema:
        """Add `by_director` to a form. is_list: also a list of it. Equal forms share the first one's name."""
        identity = json.dumps([form, is_list])
        if identity not in self._names:
            while name in self.by_name:
                name += "_"
            self._names[identity] = name
            itself = {"$ref": f"#/definitions/{name}"}
            by_director = {"type": ["object", "string"], "additionalProperties": itself}
            # With `properties`, editors would complete each scalar as a mapping.
            definition = {**form, "patternProperties": {f"^{BY_DIRECTOR}$": by_director}, "additionalProperties": False}
            definition["type"] = [*form.get("type", SCALARS), "object"]
            if is_list:
                definition["type"].append("array")
                # Likewise, they would complete it as a list if `items` stood at its top.
                definition |= {"items": itself} if "properties" in form else {"allOf": [{"items": itself}]}
            self.by_name[name] = definition
        return {"$ref": f"#/definitions/{self._names[identity]}"}

    def define_plain(self, help_text: str = "", *, is_list: bool = False) -> Schema:
        """Allow any scalar."""
        reference = self.define_value("scalars" if is_list else "scalar", {}, is_list=is_list)
        return {**reference, "description": help_text} if help_text else reference

    def define_cluster(self) -> Schema:
        """Allow the short form, the long form, both together, and the text of a keepalived.conf."""
        long_form = self.list_keys(model.Document)
        of_instance = self.list_keys(model.VrrpInstance)
        vip = {"properties": of_instance | self._list_short_keys(keys.OF_VIP)}
        service = {"properties": self.list_keys(model.VirtualServer) | self._list_short_keys(keys.OF_SERVICE)}
        track = {"properties": self.list_keys(model.VrrpTrackCheck) | self._list_short_keys(keys.OF_TRACK)}
        track["properties"]["unit"] = self.define_plain("the systemd units that must be active", is_list=True)
        short_form = self._list_short_keys(keys.OF_CLUSTER)
        for place in (short_form, vip["properties"]):
            place["track"] |= self.define_value("TrackedService", track, is_list=True)
        short_form["vip"] |= self.define_value("Vip", vip, is_list=True)
        short_form["gateway"] |= self.define_value("Vip", vip, is_list=True)
        short_form["services"] |= self.define_value("Service", BLOCK | service, is_list=True)
        form = {
            "type": ["string", "null"],
            "properties": of_instance | long_form | short_form,
            "dependencies": {key: ["vip"] for key in of_instance if key not in long_form},
        }
        return self.define_value("Cluster", form)

    def _list_short_keys(self, declared: Mapping[str, keys.Key]) -> Schema:
        properties = {}
        for name, key in declared.items():
            form = {}
            if name == "type":
                form = offer_words(service_types.TYPES, match_words(service_types.TYPES))
            elif "string" not in key.types:
                form = limit_strings(f"{NUMBER}|{TRUTH}", " or ".join(key.types))
            properties[name] = {"description": key.help}
            if "object" not in key.types:
                properties[name] |= self.define_value(name, form, is_list="array" in key.types)
        return properties

    def define_block(self, block: type, *, is_list: bool = False) -> Schema:
        """Allow a block of the model. One with an address can be a string."""
        form = {} if "address" in find_keys(block).heads else BLOCK
        return self.define_value(block.__name__, {**form, "properties": self.list_keys(block)}, is_list=is_list)

    def list_keys(self, block: type) -> Schema:
        """Return the keys of a block in all spellings."""
        known = find_keys(block)
        properties = {name: self._define_head(name) for name in known.heads}
        for name, (keyword, check, is_legacy) in known.by_name.items():
            if check is not None:
                properties[name] = self.define_block(check.kind.block, is_list=True)
                continue
            properties[name] = {**self._define_keyword(keyword), "description": self.describe(keyword)}
            if is_legacy:
                properties[name]["doNotSuggest"] = True
        for name, remedy in GONE.items():
            properties.setdefault(name, {"deprecationMessage": remedy})
        return properties | self._list_derived_keys(block, properties)

    def _list_derived_keys(self, block: type, declared: Schema) -> Schema:
        """These are not keywords; plugin_utils/cluster/derive.py replaces them."""
        if block is model.Document:
            return {
                "peer_link": {**self.define_value("switch", SWITCH), "description": "link the directors"},
                "announce": {**self._define_announce(), "description": "announce the VIPs to routers by BGP"},
                "content": {"type": "string", "description": "the text of a keepalived.conf with include lines"},
                "includes": {"type": ["object", "string"], "description": "the text of each included file, by path"},
            }
        if block is model.VrrpInstance:
            return {"directors": self.define_plain("the directors that run it, in order of preference", is_list=True)}
        if block is model.RealServer:
            return {word: self.define_plain(f"a {word} of the inventory") for word in ("group", "host")}
        if block is model.VirtualServer:
            weight = self.define_value(
                "weight", {"minimum": 0, **limit_strings(f"{NUMBER}|{keys.BY_ORDER}", f"a number or {keys.BY_ORDER}")}
            )
            return {**self._list_checks(), "checks": self._define_checks(), "weight": declared["weight"] | weight}
        return {}

    def _define_announce(self) -> Schema:
        common = {name: self.define_plain() for name in announce.SESSION_KEYS}
        router = {**BLOCK, "properties": {**common, "address": self.define_plain()}}
        routers = self.define_value("Router", router, is_list=True)
        return self.define_value("Announce", {**BLOCK, "properties": {**common, "routers": routers}})

    def _list_checks(self) -> Schema:
        return {check.keyword: self.define_block(check, is_list=True) for check in model.CHECKS}

    def _define_checks(self) -> Schema:
        checks = self._list_checks()
        return self.define_value("checks", {**offer_words(checks, TRUTH), "properties": checks}, is_list=True)

    def _define_head(self, name: str) -> Schema:
        if name == "members":
            return self.define_value(name, self._describe_parts(model.GroupMember), is_list=True)
        if name == "port":
            return self.define_value(name, describe_scalar(scalars.Int(0, 65535)))
        return self.define_plain()

    def _define_keyword(self, keyword: Keyword) -> Schema:
        kind = keyword.kind
        if isinstance(kind, Checks):
            return self._define_checks()
        if isinstance(kind, Block):
            return self.define_block(kind.block, is_list=keyword.many)
        form = describe_scalar(kind)
        is_list = keyword.many or kind.listed or not form  # many other kinds take their words as a list
        value_class = getattr(kind, "value_class", None)
        if value_class is not None:
            return self.define_value(value_class.__name__, form | self._describe_parts(value_class), is_list=is_list)
        return self.define_value(keyword.attribute, form, is_list=is_list) if form else self.define_plain(is_list=True)

    def _describe_parts(self, value_class: Any) -> Schema:
        properties = {}
        hints = get_type_hints(value_class)
        for name in value_class.__dataclass_fields__:
            inner, *_others = get_args(hints[name]) or [hints[name]]
            is_list = get_origin(hints[name]) is tuple
            if get_origin(inner) is None and issubclass(inner, Declared):
                part = self.define_value(inner.__name__, self._describe_parts(inner), is_list=is_list)
            else:
                part = self.define_plain(is_list=is_list)
            properties[key_of(name)] = part
        return {"properties": properties}


def describe_scalar(kind: scalars.Kind) -> Schema:
    """Return the limits of a switch, a number or a choice. The reader alone judges other kinds."""
    alone = f"|{TRUTH}" if habits.stands_alone(kind) else ""
    if isinstance(kind, (scalars.Flag, scalars.OnOff)):
        return SWITCH
    if isinstance(kind, scalars.Int):
        ends = [end for end in (kind.low, kind.high, kind.bare) if end is not None]
        percent = "%?" if isinstance(kind, scalars.IntOrPercent) else ""
        return {"minimum": min(ends), "maximum": max(ends), **limit_strings(NUMBER + percent + alone, "a number")}
    if isinstance(kind, scalars.Seconds):
        low, high = (round(end * kind.scale, 6) for end in (kind.low, kind.high))
        return {"minimum": low, "maximum": high, **limit_strings(NUMBER + alone, "a number without a unit")}
    if isinstance(kind, scalars.Choice):
        others = [*kind.other, kind.bare, match_words(kind.choices) if kind.fold else ""]
        return offer_words(kind.choices, "|".join(filter(None, others)) + alone)
    if isinstance(kind, lines.ForwardingLine):
        return offer_words(("DR", "NAT", "TUN"), "TUN .*")
    return {}


def describe_option(option: Mapping[str, Any]) -> Schema:
    """Return the values that Ansible accepts for an option of an argument specification."""
    kind = option.get("type", "raw")
    if "choices" in option:
        quoted = "|".join(map(str, option["choices"]))
        strings = {"type": ["string", "null"], **limit_strings(quoted, f"one of {quoted.replace('|', ', ')}")}
        return {"anyOf": [{"enum": list(option["choices"])}, strings]}
    if kind == "bool":
        return {"type": SCALARS, **SWITCH}
    if kind in ("int", "float"):
        return {
            "type": ["integer" if kind == "int" else "number", "string", "null"],
            **limit_strings(f"{NUMBER}|", "a number"),
        }
    if kind == "list":
        return {
            "type": ["array", *SCALARS],
            "items": describe_option({**option, "type": option.get("elements", "raw")}),
        }
    if kind == "dict":
        mapping = {"type": ["object", "string", "null"], **limit_strings(".*[={].*", "a mapping")}
        if "options" in option:
            mapping |= limit_keys({name: describe_option(inner) for name, inner in option["options"].items()})
        return mapping
    return {} if kind == "raw" else {"type": SCALARS}


def match_slips(name: str) -> str:
    """Return a pattern for a name with one letter missing, added, wrong or swapped.

    Other beginnings and longer endings are left to the user: lvm_cluster, lvs_real_servers.
    """
    slips = [name + name[-1]]
    for position in range(1, len(name)):
        before, letter, after = name[:position], name[position], name[position + 1 :]
        if position >= len("lvs"):
            slips.append(f"{before}[a-z_]?{letter}?{after}")
        if after:
            slips.append(before + after[0] + letter + after[1:])
    return "|".join(slips)


def build_schema(options: Mapping[str, Any], describe: Callable[[Keyword], str]) -> Schema:
    """Return the schema. options: the specifications of all variables, each with a string as its description."""
    definitions = Definitions(describe)
    forms = {name: describe_option(option) for name, option in options.items()}
    forms["lvs_cluster"] = forms["director_config"] = definitions.define_cluster()
    forms["lvs_real_server"] = definitions.define_block(model.RealServer, is_list=True)
    for name, fields in (("director_scripts", director_scripts.KEYS), (fwmarks.VARIABLE, fwmarks.KEYS)):
        forms[name] = describe_option({"type": "list", "elements": "dict", "options": {field: {} for field in fields}})
    misspelt = {}
    for name in options:
        if name.startswith(GUARDED_PREFIXES):
            slips = match_slips(name)
            valid = "|".join(other for other in options if re.fullmatch(slips, other))
            # Editors show the message for a wrong type, but not for `not` or `false`.
            misspelt[f"^(?!(?:{valid})$)(?:{slips})$"] = {"type": "null", "errorMessage": f"Did you mean {name}?"}
    return {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "Variables of lvs.cluster",
        "$comment": "generated by tools/write-reference",
        "type": ["object", "null"],
        "properties": {name: {**form, "description": options[name]["description"]} for name, form in forms.items()},
        "patternProperties": misspelt,
        "definitions": definitions.by_name,
    }
