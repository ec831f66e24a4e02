# SPDX-License-Identifier: BSL-1.0
"""Strings or bytes by key."""
from __future__ import annotations

import itertools
import sys
from collections.abc import Iterator, KeysView, Mapping, MutableMapping
from typing import TYPE_CHECKING, Any, TypeVar, cast, overload

from . import _native
from ._keyed import Change, Keyed
from ._popping import pop_any
from ._waiting import Seconds, ttl_ms

if TYPE_CHECKING:
    from ._node import Node

T = TypeVar("T")
V = TypeVar("V", str, bytes)
M = TypeVar("M", bound="_Map[Any]")
Instruction = tuple[int, int, int]
_REQUIRED: Any = object()
_PIECE = "\udcff"  # begins the keys under which the pieces of long values lie


def _caller() -> Instruction:
    """The instruction that has called the calling function."""
    frame = sys._getframe(2)
    return id(frame), id(frame.f_code), frame.f_lasti


class _Keys(KeysView[str]):
    """`dict(map)` and `{**map}` list the keys, and then ask for each value. A key that expires in between would raise KeyError.

    Only these expressions call `keys` and iterate over the result in one instruction. That instruction then gets the values of one copy.
    """

    def __init__(self, of: _Map[Any], made_by: Instruction) -> None:
        super().__init__(of)
        self._of, self._made_by = of, made_by

    def __iter__(self) -> Iterator[str]:
        copy = self._of.copy()
        if copy and _caller() == self._made_by:
            self._of._copies[self._made_by] = copy
        return iter(copy)

    def __repr__(self) -> str:
        return f"KeysView({self._of!r})"


class _Map(Keyed[V], MutableMapping[str, V]):
    """What all maps have in common."""

    _find = staticmethod(_native.map_get)
    _ttl = 0  # in milliseconds

    def __init__(self, node: Node, name: str) -> None:
        super().__init__(node, name)
        self._copies: dict[Instruction, dict[str, V]] = {}  # see _Keys

    def keys(self) -> KeysView[str]:
        """A view of the keys. `dict(map)` has the keys and values of one moment."""
        return _Keys(self, _caller())

    def copy(self) -> dict[str, V]:
        """The entries at one moment."""
        return _native.entries(self._handle)

    def __getitem__(self, key: str) -> V:
        if self._copies and key in (copy := self._copies.get(caller := _caller(), {})):
            if len(copy) == 1:
                del self._copies[caller]
            return copy.pop(key)
        value: V | None = _native.map_get(self._handle, key)
        if value is None:
            raise KeyError(key)
        return value

    def __setitem__(self, key: str, value: V) -> None:
        _native.map_put(self._handle, key, value, self._ttl)

    def __delitem__(self, key: str) -> None:
        if not _native.remove_key(self._handle, key):
            raise KeyError(key)

    @overload  # type: ignore[override]  # mypy 1.0 rejects even the signature of the base class if V has constraints
    def pop(self, key: str, /) -> V:
        ...

    @overload
    def pop(self, key: str, /, default: V | T) -> V | T:
        ...

    def pop(self, key: str, /, default: object = _REQUIRED) -> object:
        """Removes a key, and returns its value. If the key is not there, returns `default` or raises KeyError.

        Only one thread of this process gets the value, but another node can pop it at the same time.
        """
        value = _native.map_take(self._handle, key) if isinstance(key, str) else None
        if value is None and default is _REQUIRED:
            raise KeyError(key)
        return default if value is None else value

    def popitem(self) -> tuple[str, V]:
        """Removes any entry, like `pop`. The first call copies the keys, and later calls use them up."""
        taken = pop_any(self, lambda key: None if (value := _native.map_take(self._handle, key)) is None else (key, value))
        if taken is None:
            raise KeyError("popitem from an empty map")
        return taken

    def setdefault(self, key: str, default: Any = None) -> V:
        """Writes `default` unless the key is there, and returns the value of the key.

        All threads of this process get the same value, but another node can set the key at the same time.
        """
        found = self.get(key)
        return cast(V, _native.map_get_or_put(self._handle, key, default, self._ttl)) if found is None else found

    def update(self, other: Any = (), /, **more: V) -> None:
        """Takes what `dict.update` takes. Every node sees all of these writes or none."""
        entries = {**dict(other), **more}
        if ... in entries.values():
            raise TypeError("Ellipsis cannot be a value")
        _native.write_all(self._handle, tuple(itertools.chain.from_iterable(entries.items())), self._ttl)

    def __or__(self, other: Mapping[str, V]) -> dict[str, V]:
        return {**self.copy(), **other}

    def __ror__(self, other: Mapping[str, V]) -> dict[str, V]:
        return {**other, **self.copy()}

    def __ior__(self: M, other: Mapping[str, V]) -> M:
        self.update(other)
        return self


class Map(_Map[str]):
    """A dict of strings. Of concurrent writes to a key, the last one wins. `changes` reports a `Change`."""

    _kind = 4


class _Expiring(_Map[V]):
    """A map whose keys can have a TTL. Each write replaces the TTL of its key."""

    def set(self, key: str, value: V, ttl: Seconds | None) -> None:
        """Writes a key that disappears after this time. With None, it stays."""
        _native.map_put(self._handle, key, value, ttl_ms(ttl))

    def ttl(self, key: str) -> float | None:
        """The seconds that are left for a key, or None if it stays. Raises KeyError."""
        left = _native.map_ttl(self._handle, key)
        if left is None:
            raise KeyError(key)
        return left / 1000 or None

    def touch(self, key: str, ttl: Seconds | None = _REQUIRED) -> bool:
        """Writes the value again with this TTL, by default that of assignments. Returns whether the key is there."""
        return _native.map_touch(self._handle, key, self._ttl if ttl is _REQUIRED else ttl_ms(ttl))

    def _reopen(self) -> tuple[Any, ...]:
        return self.node._object, (type(self), self.name, self._ttl)


class ExpiringMap(_Expiring[str], Map):
    """A `Map` whose keys can have a TTL. Each write replaces the TTL of its key, and so does `touch`.

    Of concurrent writes to a key, the one that lives longest wins. A write wins against a concurrent `del`.
    """

    _kind = 6


class BytesMap(_Expiring[bytes]):
    """Like an `ExpiringMap`, for bytes of up to 8 MiB. Of concurrent values, one wins whole. `len` looks at all entries.

    Other languages see it as the expiring map of its name, with long values in pieces; see docs/internals/large-values.md#maps-of-bytes.
    """

    _kind = 9

    def trim(self, max_keys: int = sys.maxsize, max_bytes: int = sys.maxsize) -> int:
        """If the map exceeds a limit, removes the keys that were written longest ago, until it is a tenth below. Returns their number.

        It looks at all entries.
        """
        if min(max_keys, max_bytes) < 0:
            raise ValueError(f"a limit cannot be negative, but is {min(max_keys, max_bytes)}")
        return _native.map_trim(self._handle, max_keys, max_bytes, False)

    def _item(self, news: dict[str, Any]) -> Change[bytes]:
        if news["all"]:
            return Change._of({"values": self.copy(), "all": True})
        return Change._of({"values": {key: self.get(key) for key in news["values"] if not key.startswith(_PIECE)}, "all": False})
