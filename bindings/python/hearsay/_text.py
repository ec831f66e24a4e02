# SPDX-License-Identifier: BSL-1.0
"""A text that several people edit."""
from __future__ import annotations

import json
import operator
from collections.abc import Iterator, Mapping
from typing import Any, SupportsIndex

from . import _native
from ._shared import Shared

_END = 2**63 - 1


def _position(index: SupportsIndex | None, default: int) -> int:
    return default if index is None else max(-_END, min(operator.index(index), _END))


class Text(Shared[str]):
    """A str that can be changed: by `+=`, and by assigning and deleting slices. Concurrent edits all stay.

    The other methods of str, such as `split` and `replace`, work on the current characters, and change nothing.
    `changes` reports the new value. See docs/guide/kinds.md#marks-and-versions-of-a-text for marks and versions.
    """

    _kind = 5

    @property
    def value(self) -> str:
        """The current characters. To replace them, assign to `text[:]`."""
        return str(self)

    def copy(self) -> str:
        """The same as `value`."""
        return str(self)

    @property
    def marks(self) -> list[dict[str, Any]]:
        """The formats and comments, by position. Each has "position", "count", "name", "value" and "grows"."""
        return list(self._ask(ask="marks"))

    def snapshot(self) -> dict[str, Any]:
        """The current version: the "value" and the "marks" at one moment. It can be saved as JSON."""
        return dict(self._ask(ask="snapshot"))

    def difference(self, before: Mapping[str, Any], after: Mapping[str, Any]) -> list[dict[str, Any]]:
        """Compares two versions. Each part has a "value", "marks", and the "change": same, added, removed or formatted."""
        return list(self._ask(ask="difference", before=dict(before), after=dict(after)))

    def restore(self, version: Mapping[str, Any]) -> None:
        """Makes the text equal to a version. Only what differs is written, so the concurrent typing of others stays."""
        _native.apply(self._handle, json.dumps({"do": "restore", "version": dict(version)}))

    def insert(self, position: SupportsIndex, characters: str) -> None:
        """Inserts characters before a position. Positions count code points, as in a str."""
        self[slice(position, position)] = characters

    def append(self, characters: str) -> None:
        """Adds characters at the end, as `+=` does."""
        self[_END:] = characters

    def clear(self) -> None:
        """Removes the characters that this node knows."""
        del self[:]

    def __str__(self) -> str:
        return _native.text_get(self._handle, 0, _END)

    def __len__(self) -> int:
        return _native.size(self._handle)

    def __getitem__(self, index: SupportsIndex | slice) -> str:
        if isinstance(index, slice) and index.step not in (None, 1):
            return str(self)[index]
        found = _native.text_get(self._handle, *self._range(index))
        if not found and not isinstance(index, slice):
            raise IndexError(f"the text {self.name!r} has no position {index}")
        return found

    def __setitem__(self, index: SupportsIndex | slice, characters: str) -> None:
        if not isinstance(index, slice):
            self[index]  # raises IndexError
        _native.text_splice(self._handle, *self._range(index), str(characters) if isinstance(characters, Text) else characters)

    def __delitem__(self, index: SupportsIndex | slice) -> None:
        self[index] = ""

    def __iadd__(self, characters: str) -> Text:
        self.append(characters)
        return self

    def __add__(self, other: str) -> str:
        return str(self) + other

    def __radd__(self, other: str) -> str:
        return other + str(self)

    def __iter__(self) -> Iterator[str]:
        return iter(str(self))

    def __reversed__(self) -> Iterator[str]:
        return reversed(str(self))

    def __contains__(self, part: str) -> bool:
        return part in str(self)

    def __eq__(self, other: object) -> bool:
        return str(self) == other

    def __format__(self, specification: str) -> str:
        return format(str(self), specification)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or not hasattr(str, name):
            raise AttributeError(f"a Text has no attribute {name!r}")
        return getattr(str(self), name)

    def _ask(self, **question: Any) -> Any:
        return json.loads(_native.query(self._handle, json.dumps(question)))

    @staticmethod
    def _range(index: SupportsIndex | slice) -> tuple[int, int]:
        if not isinstance(index, slice):
            at = _position(operator.index(index), 0)
            return at, _END if at in (-1, _END) else at + 1
        if index.step not in (None, 1):
            raise ValueError(f"a slice of a text cannot be changed with the step {index.step}")
        return _position(index.start, 0), _position(index.stop, _END)

    def _item(self, news: dict[str, Any]) -> str:
        return str(news["values"]["value"])
