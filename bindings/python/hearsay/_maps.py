# SPDX-License-Identifier: BSL-1.0
"""Strings by key."""
from __future__ import annotations

import itertools
from collections.abc import Mapping, MutableMapping
from typing import Any, TypeVar, overload

from . import _native
from ._keyed import Keyed
from ._waiting import Seconds, ttl_ms

T = TypeVar("T")
M = TypeVar("M", bound="Map")
_REQUIRED: Any = object()


class Map(Keyed[str], MutableMapping[str, str]):
    """A dict of strings. Of concurrent writes to a key, the last one wins."""

    _kind = 4
    _find = staticmethod(_native.map_get)
    _ttl = 0  # in milliseconds

    def copy(self) -> dict[str, str]:
        """The entries at one moment."""
        return _native.entries(self._handle)

    def __getitem__(self, key: str) -> str:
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
