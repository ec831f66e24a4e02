# SPDX-License-Identifier: BSL-1.0
"""Strings by key."""
from __future__ import annotations

import itertools
import sys
from collections.abc import Iterator, KeysView, Mapping, MutableMapping
from typing import TYPE_CHECKING, Any, TypeVar, overload

from . import _native
from ._keyed import Keyed
from ._popping import pop_any
from ._waiting import Seconds, ttl_ms

if TYPE_CHECKING:
    from ._node import Node

T = TypeVar("T")
M = TypeVar("M", bound="Map")
Instruction = tuple[int, int, int]
_REQUIRED: Any = object()


def _caller() -> Instruction:
    """The instruction that has called the calling function."""
    frame = sys._getframe(2)
    return id(frame), id(frame.f_code), frame.f_lasti


class _Keys(KeysView[str]):
    """`dict(map)` and `{**map}` list the keys, and then ask for each value. A key that expires in between would raise KeyError.

    Only these expressions call `keys` and iterate over the result in one instruction. That instruction then gets the values of one copy.
    """

    def __init__(self, of: Map, made_by: Instruction) -> None:
        super().__init__(of)
        self._of, self._made_by = of, made_by

    def __iter__(self) -> Iterator[str]:
        copy = self._of.copy()
        if copy and _caller() == self._made_by:
            self._of._copies[self._made_by] = copy
        return iter(copy)

    def __repr__(self) -> str:
        return f"KeysView({self._of!r})"


class Map(Keyed[str], MutableMapping[str, str]):
    """A dict of strings. Of concurrent writes to a key, the last one wins."""

    _kind = 4
    _find = staticmethod(_native.map_get)
    _ttl = 0  # in milliseconds

    def __init__(self, node: Node, name: str) -> None:
        super().__init__(node, name)
        self._copies: dict[Instruction, dict[str, str]] = {}  # see _Keys

    def keys(self) -> KeysView[str]:
        return _Keys(self, _caller())

    def copy(self) -> dict[str, str]:
        """The entries at one moment."""
        return _native.entries(self._handle)

    def __getitem__(self, key: str) -> str:
        if self._copies and key in (copy := self._copies.get(caller := _caller(), {})):
            if len(copy) == 1:
                del self._copies[caller]
            return copy.pop(key)
        value = _native.map_get(self._handle, key)
        if value is None:
            raise KeyError(key)
        return value

    def __setitem__(self, key: str, value: str) -> None:
        _native.map_put(self._handle, key, value, self._ttl)

    def __delitem__(self, key: str) -> None:
        if not _native.remove_key(self._handle, key):
            raise KeyError(key)

    @overload
    def pop(self, key: str, /) -> str:
        ...

    @overload
    def pop(self, key: str, /, default: str | T) -> str | T:
        ...

    def pop(self, key: str, /, default: object = _REQUIRED) -> object:
        """Only one thread of this process gets the value, but another node can pop it at the same time."""
        value = _native.map_take(self._handle, key) if isinstance(key, str) else None
        if value is None and default is _REQUIRED:
            raise KeyError(key)
        return default if value is None else value

    def popitem(self) -> tuple[str, str]:
        """Removes any entry, like `pop`."""
        taken = pop_any(self, lambda key: None if (value := _native.map_take(self._handle, key)) is None else (key, value))
        if taken is None:
            raise KeyError("popitem from an empty map")
        return taken

    def setdefault(self, key: str, default: Any = None) -> str:
        """All threads of this process get the same value, but another node can set the key at the same time."""
        found = self.get(key)
        return _native.map_get_or_put(self._handle, key, default, self._ttl) if found is None else found

    def update(self, other: Any = (), /, **more: str) -> None:
        """Takes what `dict.update` takes. Every node sees all of these writes or none."""
        entries = {**dict(other), **more}
        if ... in entries.values():
            raise TypeError("expected a str, but got Ellipsis")
        _native.write_all(self._handle, tuple(itertools.chain.from_iterable(entries.items())), self._ttl)

    def __or__(self, other: Mapping[str, str]) -> dict[str, str]:
        return {**self.copy(), **other}

    def __ror__(self, other: Mapping[str, str]) -> dict[str, str]:
        return {**other, **self.copy()}

    def __ior__(self: M, other: Mapping[str, str]) -> M:
        self.update(other)
        return self


class ExpiringMap(Map):
    """A Map whose keys can have a TTL. Each write replaces the TTL of its key."""

    _kind = 6

    def set(self, key: str, value: str, ttl: Seconds | None) -> None:
        """Writes a key that disappears after this time. With None, it stays."""
        _native.map_put(self._handle, key, value, ttl_ms(ttl))

    def _reopen(self) -> tuple[Any, ...]:
        return self.node._object, (type(self), self.name, self._ttl)
