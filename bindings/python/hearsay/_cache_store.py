# SPDX-License-Identifier: BSL-1.0
"""The objects behind a cache: bytes, and numbers to which any process can add.

Of two concurrent values for a key, one has to win, but of two concurrent increments, both have to count. So the entry of a number has its
first value and a *generation*, and a counter under the key and that generation has the increments. `put` draws a new generation. `add` takes
the first one that no expired number has used, so that processes which add a key at the same time count together.

A counter has no TTL, because `touch` could not extend it. A second counter with a TTL marks it as *fresh*, since its entry may still be on its
way. Those that are not fresh and have no entry are removed now and then.
"""
from __future__ import annotations

import itertools
import operator
import os
import random
from collections.abc import Mapping
from typing import Any

from . import _native
from ._node import Node
from ._waiting import Turns, ttl_ms

MISSING = object()
NUMBER = b"="  # no pickle begins with it
FRESH_FOR = 60.0  # seconds at most
FRESH_ENDS_EARLY = 0.25  # seconds before its entry, so that a new `add` never continues the old count
TRIMS = 64  # looks at the size of a cache while it is filled once
ENTRY_BYTES = 200  # see BytesMap.trim

_stores: dict[str, Store] = {}
_opening, _adding = Turns(), Turns()
_random = random.SystemRandom()  # a forked child would repeat the numbers of any other


class Store:
    """The functions that change something return whether they have done so."""

    def __init__(self, folder: str, options: Mapping[str, Any]) -> None:
        self.options = options
        self.node = Node(shared_dir=folder, **options)
        self.entries = self.node.bytes_map("cache")
        self._counts = self.node.counters("cache counts")

    def get(self, key: str) -> object:
        """Bytes, an int, or MISSING."""
        found = self.entries.get(key)
        while found is not None and found.startswith(NUMBER):
            first, generation = _parse(found)
            count = self._counts.get(_count_key(key, generation))
            # A counter goes when its entry is replaced. Without a second look, the number would seem to fall back.
            if count is not None or found == (found := self.entries.get(key)):
                return first + (count or 0)
        return MISSING if found is None else found

    def put(self, values: Mapping[str, bytes | int], ttl: float | None, max_keys: int, max_bytes: int) -> bool:
        entries = {key: _number(value, os.urandom(8).hex()) if isinstance(value, int) else value for key, value in values.items()}
        _native.write_all(self.entries._handle, tuple(itertools.chain.from_iterable(entries.items())), ttl_ms(ttl))
        self._bound(entries, max_keys, max_bytes)
        return bool(entries)

    def add(self, key: str, value: bytes | int, ttl: float | None, max_keys: int, max_bytes: int) -> bool:
        if isinstance(value, int):
            value = _number(value, next(each for each in map(str, itertools.count()) if not self._is_used(key, each)))
        with _adding:  # only one thread of a process succeeds
            if key in self.entries or _native.map_get_or_put(self.entries._handle, key, value, ttl_ms(ttl)) != value:
                return False
        self._bound({key: value}, max_keys, max_bytes)
        return True

    def touch(self, key: str, ttl: float | None) -> bool:
        if generation := self._generation(key):  # the mark must not outlive the entry
            del self._counts[_fresh_key(key, generation)]
        return self.entries.touch(key, ttl)

    def add_to(self, key: str, amount: int) -> int | None:
        """Returns the new number, or None if the key is not there."""
        amount, found = operator.index(amount), self.entries.get(key)
        if found is None:
            return None
        if not found.startswith(NUMBER):
            raise TypeError(f"the value of {key!r} is no int")
        first, generation = _parse(found)
        is_first = _count_key(key, generation) not in self._counts
        self._mark_fresh(key, generation)
        total = first + self._counts.add(_count_key(key, generation), amount)
        if is_first:
            self._sweep(key, generation)
        return total

    def remove(self, keys: list[str]) -> bool:
        found = [key for key in keys if key in self.entries]
        marks = [_fresh_key(key, generation) for key in found if (generation := self._generation(key))]
        for each in marks:
            del self._counts[each]
        _native.write_all(self.entries._handle, tuple(itertools.chain.from_iterable((key, ...) for key in found)), 0)
        return bool(found)

    def clear(self) -> None:
        self.entries.clear()
        self._counts.clear()

    def _generation(self, key: str) -> str | None:
        found = self.entries.get(key, b"")
        return _parse(found)[1] if found.startswith(NUMBER) else None

    def _is_used(self, key: str, generation: str) -> bool:
        """True for the counter of an earlier entry. A writer sets the mark first, so this looks at the mark last."""
        return _count_key(key, generation) in self._counts and _fresh_key(key, generation) not in self._counts

    def _mark_fresh(self, key: str, generation: str) -> None:
        if _fresh_key(key, generation) in self._counts:
            return
        try:
            seconds = min((self.entries.ttl(key) or FRESH_FOR) - FRESH_ENDS_EARLY, FRESH_FOR)
        except KeyError:
            return
        if seconds > 0:
            self._counts.add(_fresh_key(key, generation), 1, seconds)

    def _sweep(self, key: str, generation: str) -> None:
        """Removes the counters of entries that have gone: always those that `add` would have to pass, and rarely all."""
        earlier = range(int(generation) + 2) if len(generation) < 16 else ()
        names = [_count_key(key, str(each)) for each in earlier]
        if _random.random() * len(self._counts) < 8:
            names = [name for name in self._counts if name.startswith("count ")]
        for name in names:
            _, its_generation, its_key = name.split(" ", 2)
            if self._is_used(its_key, its_generation) and self._generation(its_key) != its_generation:
                del self._counts[name]

    def _bound(self, written: Mapping[str, bytes], max_keys: int, max_bytes: int) -> None:
        """Trims by chance, so that it does not matter how many processes write, or how soon they end."""
        size = sum(len(key) + len(value) + ENTRY_BYTES for key, value in written.items())
        if _random.random() < TRIMS * max(len(written) / max_keys, size / max_bytes):
            self.entries.trim(max_keys, max_bytes)


def store_for(folder: str, options: Mapping[str, Any]) -> Store:
    """All threads of a process use one node for a folder."""
    with _opening:
        if folder not in _stores:
            _stores[folder] = Store(folder, options)
    if _stores[folder].options != options:
        raise ValueError(f"two caches have the LOCATION {folder}, but different options for their node: give both the same")
    return _stores[folder]


def _number(first: int, generation: str) -> bytes:
    return b"%s%x %s" % (NUMBER, first, generation.encode())


def _parse(entry: bytes) -> tuple[int, str]:
    first, generation = entry[1:].split()
    return int(first, 16), generation.decode()


def _count_key(key: str, generation: str) -> str:
    return f"count {generation} {key}"


def _fresh_key(key: str, generation: str) -> str:
    return f"fresh {generation} {key}"


def _after_fork() -> None:
    global _opening, _adding
    _opening, _adding = Turns(), Turns()


os.register_at_fork(after_in_child=_after_fork)
