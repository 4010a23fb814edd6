# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a user's value in a message without the secrets that it may hold; pure.

One wrong indentation puts a whole block, with its password, under a key that takes a number. So a message never formats
such a value itself: it calls `quote_value`. conf/masking.py knows the secrets that stand at their own keywords.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

MASK = "********"
SECRET_NAME = re.compile(r"passw|pass\b|passphrase|pwd|secret|psk|token|peer_key", re.IGNORECASE)
"""Finds the keys that suggest a secret."""
SECRET_VARIABLE = re.compile(rf"{SECRET_NAME.pattern}|^vault_|_pw$|_key$", re.IGNORECASE)
_NAME = rf"(?:{SECRET_NAME.pattern})\w*"
_IN_URL = re.compile(r"(://[^\s/:@]*:)(\S+)(?=@)")
_IN_QUERY = re.compile(rf"([?&]\w*{_NAME}=)[^\s&'\"]+", re.IGNORECASE)
_IN_MAPPING = re.compile(rf"""({_NAME}\\?['"]: )(.+)""", re.IGNORECASE)
"""After a key of a mapping that has become a text."""
_AFTER_NAME = re.compile(rf"({_NAME}(?:\s*[:=]\s*|\s+))(\S.*)", re.IGNORECASE)
_PATTERNS = (_IN_URL, _IN_MAPPING, _AFTER_NAME)
_WORD = re.compile(r"[^\s\"'{}\[\],]+")
_MIN_LENGTH = 6
"""A shorter secret may be a part of an address or a name by chance, and masking it there would reveal it."""
_SHAPES = (
    (bool, "a boolean"),
    (dict, "a mapping"),
    ((list, tuple), "a list"),
    (type(None), "nothing"),
    (str, "a string"),
    ((int, float), "a number"),
)


def shape_of(item: object) -> str:
    """Return the type of a YAML value, in words."""
    return next((name for types, name in _SHAPES if isinstance(item, types)), f"a {type(item).__name__}")


def is_nested(item: object) -> bool:
    """Return whether a value is a mapping or a list."""
    return isinstance(item, (dict, list, tuple, set))


def format_name(item: object) -> str:
    """Return the text of a value that should be a name or an address, and so may later stand in any message."""
    if is_nested(item):
        return "{...}" if isinstance(item, dict) else "[...]"
    text = str(item)
    for pattern in _PATTERNS:
        text = pattern.sub(rf"\1{MASK}", text)
    return text


def quote_value(item: object) -> str:
    """Return a wrong value for a message: a text in quotes, a number, or only "a mapping" or "a list"."""
    if is_nested(item):
        return shape_of(item)
    return str(item) if item is None or isinstance(item, (int, float)) else repr(format_name(item))


def list_secrets(item: object, *, is_secret: bool = False) -> Iterator[str]:
    """Yield the secrets in a value: those under keys such as `password`, and those inside texts, as in a URL."""
    if isinstance(item, dict):
        for key, part in item.items():
            yield from list_secrets(key)
            may_be_secret = key == "auth_type" or bool(SECRET_NAME.search(str(key)))  # if swapped with auth_pass
            yield from list_secrets(part, is_secret=is_secret or may_be_secret)
    elif isinstance(item, (list, tuple)):
        for part in item:
            yield from list_secrets(part, is_secret=is_secret)
    elif isinstance(item, str):
        if is_secret and len(item) >= _MIN_LENGTH:
            yield item
        for pattern in _PATTERNS:
            for _before, secret in pattern.findall(item):
                yield from (secret, *_WORD.findall(secret))


def mask_quoted(message: str, secrets: Iterable[str]) -> str:
    """Mask the secrets in what a message quotes. Elsewhere they stay, or the password "check" would spoil its words."""
    for secret in sorted(filter(None, set(secrets)), key=len, reverse=True):
        if secret in message:
            text = re.escape(secret)
            message = re.sub(rf"""(?<=['"]){text}(?!\w)|(?<!\w){text}(?=\S*['"](?!\w))""", MASK, message)
    return mask_mappings(mask_urls(message))


def mask_mappings(message: str) -> str:
    """Mask the secrets of a mapping that Python, Jinja or Ansible has put into a message."""
    return _IN_MAPPING.sub(rf"\1{MASK}", message)


def mask_urls(text: str) -> str:
    """Mask the password of each URL, and the secrets in its query."""
    return _IN_QUERY.sub(rf"\1{MASK}", _IN_URL.sub(rf"\1{MASK}", text))
