# Copyright (c) 2026, lvs.cluster authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What modules return of a file: findings as data, and texts without secrets; pure.

Masks the secrets of a keepalived.conf in the output and logs of modules; pure. conf/masking.py knows which they are.

The old file is masked on the director already, because Ansible prints a module's whole result with -vvv, whatever the
action plugin does with it.

Converts findings and texts of a file to data that a module can return.
"""

from __future__ import annotations

import stat
from typing import TYPE_CHECKING, Any

from ..quoting import mask_urls
from ..text import printable_lines

if TYPE_CHECKING:
    from ..conf import Finding
    from .original_state import File

MASK = "********"
READS = MASK * 4
"""The mask in a file that will be parsed again. A shorter text would be an error as a key."""


def masked(text: str, mask: str = MASK) -> str:
    """The configuration with its secrets masked. mask: READS if the result will be parsed again."""
    # This import takes time. Most runs change nothing and do not need it.
    from ..conf import masking  # noqa: PLC0415

    return masking.masked(text, mask)


def masked_as_in(message: str, config: str) -> str:
    """The message with the secrets of `config` masked. The rest of the message stays."""
    from ..conf import masking  # noqa: PLC0415

    return masking.without(message, masking.secrets(config))


def diff(path: str, before: str, after: str, *, differ: bool | None = None) -> dict[str, str]:
    """A diff of the two texts for --diff, with secrets masked. If only secrets differ, a comment says so.

    differ: whether the files differ. Needed if one of the texts is already masked.
    """
    shown = [printable_lines(mask_urls(masked(text.replace(READS, MASK)))) for text in (before, after)]
    changed = before != after if differ is None else differ
    note = "# only secrets differ\n" if changed and shown[0] == shown[1] else ""
    return {"before_header": path, "after_header": path, "before": shown[0], "after": shown[1] + note}


def diff_mode(path: str) -> dict[str, str]:
    """The line for --diff about a keepalived.conf that has another owner or mode."""
    return {"prepared": f"{path} gets the owner root and the mode 0640\n"}


FINDING_KEYS = ("level", "code", "message", "help", "file", "line", "column")


def finding_data(finding: Finding, text: str) -> dict[str, object]:
    """One finding as data, with the secrets of the file masked."""
    shown = {word: getattr(finding, word) for word in FINDING_KEYS}
    for word in ("message", "help"):
        shown[word] = masked_as_in(shown[word], text)
    return shown


def readable(item: object) -> Any:
    """The same data with a replacement character for each byte that is not valid UTF-8, because Ansible cannot return
    it."""
    if isinstance(item, str):
        return item.encode("utf-8", "surrogateescape").decode("utf-8", "replace")
    if isinstance(item, dict):
        return {key: readable(part) for key, part in item.items()}
    return [readable(part) for part in item] if isinstance(item, list) else item


def diff_file(path: str, old: File, new: File) -> dict[str, str]:
    """The diff of a script. One that not everybody may read can be a key, so its content is not shown."""
    if any(file.content is not None and not file.mode & stat.S_IROTH for file in (old, new)):
        return {"prepared": f"{path} changes (not shown, as not everybody may read it)\n"}
    before, after = ((file.data or b"").decode("utf-8", "replace") for file in (old, new))
    return dict(readable({"before_header": path, "after_header": path, "before": before, "after": after}))
