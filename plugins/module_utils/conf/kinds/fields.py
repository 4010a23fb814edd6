# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Declares the keywords of keepalived.conf as fields of frozen dataclasses.

A declaration contains everything about a keyword: its attribute, its name in the file, the kind and range of its value,
its default, the first keepalived release that has it, and one line of help. The functions that read and write files,
JSON and YAML, the findings, and the reference page all use these declarations.
"""

from __future__ import annotations

from dataclasses import FrozenInstanceError, dataclass, field, fields
from functools import cache
from typing import TYPE_CHECKING, Any, ClassVar, TypeVar

if TYPE_CHECKING:
    from typing_extensions import dataclass_transform

    from .scalars import Kind

if not TYPE_CHECKING:

    def dataclass_transform(**_options: Any) -> Any:
        """A replacement for the function in `typing`, which exists since Python 3.11. Only type checkers need it."""
        return lambda decorator: decorator


_T = TypeVar("_T")
_KEY = "keyword"


class Declared:
    """The base class of all blocks and values. They are frozen, and are compared, hashed and printed by their fields.

    All classes share these methods. `dataclass` would generate and compile separate ones for each of fifty classes,
    which takes most of the time at each start of the agent.
    """

    __dataclass_fields__: ClassVar[dict[str, Any]]

    if not TYPE_CHECKING:  # a type checker knows the parameters from the fields

        def __init__(self, *args: Any, **arguments: Any) -> None:
            names, needed = _parameters(self.__class__)
            if not args and names.keys() >= arguments.keys() >= set(needed):
                self.__dict__.update(arguments)
                return
            title = self.__class__.__name__
            if len(args) > len(names):
                raise TypeError(f"{title} takes {len(names)} values, {len(args)} were given")
            values = dict(zip(names, args))
            for name, value in arguments.items():
                if name not in names or name in values:
                    raise TypeError(f"{title} got an unexpected or second '{name}'")
                values[name] = value
            missing = [name for name in needed if name not in values]
            if missing:
                raise TypeError(f"{title} needs {', '.join(missing)}")
            self.__dict__.update(values)

        def __setattr__(self, name: str, value: Any) -> None:
            raise FrozenInstanceError(f"cannot assign to field '{name}'")

        def __delattr__(self, name: str) -> None:
            raise FrozenInstanceError(f"cannot delete field '{name}'")

    def __eq__(self, other: object) -> bool:
        if self.__class__ is not other.__class__:
            return NotImplemented
        if self.__dict__ == other.__dict__:
            return True
        return all(getattr(self, name) == getattr(other, name) for name in self.__dataclass_fields__)

    def __hash__(self) -> int:
        return hash((self.__class__, *(getattr(self, name) for name in self.__dataclass_fields__)))

    def __repr__(self) -> str:
        values = ((name, getattr(self, name)) for name in self.__dataclass_fields__)
        arguments = ", ".join(f"{name}={value!r}" for name, value in values if value is not None and value != ())
        return f"{self.__class__.__name__}({arguments})"


@cache
def _parameters(block: type[Declared]) -> tuple[dict[str, None], tuple[str, ...]]:
    """The names of a class's fields in their order, and those without a default."""
    names = {name: None for name, one in block.__dataclass_fields__.items() if "ClassVar" not in str(one.type)}
    return names, tuple(name for name in names if not hasattr(block, name))


@dataclass_transform(frozen_default=True, eq_default=False)
def declared(block: type[_T]) -> type[_T]:
    """Make a class a frozen dataclass that uses the methods of Declared."""
    return dataclass(init=False, repr=False, eq=False)(block)


@dataclass(frozen=True)
class Keyword:
    """One declared keyword.

    word: its name in the file. attribute: its name in the dataclass. kind: how its value is read and written. default:
    the value that keepalived uses if the keyword is missing (None: no value, or inherited). since: the first release
    that has it, if that is newer than 2.2.7. legacy: older names with the same meaning. many: it can be repeated, and
    the attribute is a tuple. required: the block has no effect without it. secret: its value must not be shown. agent:
    only lvs-agent has it, so it is written with the prefix `@lvs_agent`. guard: it protects something, so a mistake in
    it is an error, although keepalived would continue without it. ignored: why lvs-agent ignores it, or what it does
    instead. first: if its line is repeated, the first one applies. joint: directors with different values do not
    understand each other, so a play changes it on all of them together. short: a second key for it in YAML.
    """

    word: str
    attribute: str
    kind: Kind
    help: str
    default: Any
    since: str
    legacy: tuple[str, ...]
    many: bool
    required: bool
    secret: bool
    agent: bool
    guard: bool
    ignored: str
    first: bool
    joint: bool = False
    short: str = ""


def key(
    kind: Kind,
    help: str,  # noqa: A002 - the word of the declaration
    *,
    default: Any = None,
    since: str = "",
    legacy: tuple[str, ...] = (),
    word: str = "",
    many: bool = False,
    required: bool = False,
    secret: bool = False,
    agent: bool = False,
    guard: bool = False,
    ignored: str = "",
    first: bool = False,
    joint: bool = False,
    short: str = "",
) -> Any:
    """Declare a keyword as a dataclass field. If it is missing, its value is None, or an empty tuple if it can be
    repeated."""
    declared = (
        kind,
        help,
        default,
        since,
        legacy,
        word,
        many,
        required,
        secret,
        agent,
        guard,
        ignored,
        first or kind.first,
        joint,
        short,
    )
    # pylint does not see that the caller uses this in a dataclass.
    default_value = () if many or kind.listed else None
    return field(default=default_value, metadata={_KEY: declared})  # pylint: disable=invalid-field-call


def keywords(block: type) -> tuple[Keyword, ...]:
    """The keywords of a block, in the order of their declaration."""
    declared_keywords = []
    for declared in fields(block):
        facts = declared.metadata.get(_KEY)
        if facts is None:
            continue
        kind, text, default, since, legacy, word, *marks = facts
        name = word or declared.name.rstrip("_")
        declared_keywords.append(Keyword(name, declared.name, kind, text, default, since, legacy, *marks))
    return tuple(declared_keywords)


@cache
def head_names(block: type) -> tuple[str, ...]:
    """The attributes on the first line of a block, such as its name, or its address and port."""
    return tuple(item.name for item in fields(block) if _KEY not in item.metadata)
