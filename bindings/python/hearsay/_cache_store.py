# SPDX-License-Identifier: BSL-1.0
"""The objects behind a cache: bytes, and numbers to which any process can add."""
from __future__ import annotations

import contextlib
import itertools
import math
import operator
import os
import random
import time
from collections.abc import Iterable, Mapping, Sequence, Set
from typing import Any

from . import _native, _uwsgi
from ._cache_folder import Folder
from ._cache_number import LASTING, MARK, NOTE, Number, age_of, new_counter
from ._keyed import Change
from ._streams import log
from ._waiting import Turns, cooperatively, timeout_ms, ttl_ms

LONGEST_VALUE = 8 << 20  # of a BytesMap
COUNTER_OUTLIVES = 5  # seconds after its entry, whose deadline differs a little between concurrent writes
ENTRY_ARRIVES = 60  # seconds for which a counter may be here without its entry
EARLY_EXPIRY = 1  # seconds before the end of its TTL from which an entry may have expired, since that follows another clock
TRIMS = 64  # looks at the size of a cache while it is filled once
SWEEPS = 4  # looks at a counter for each new one
MOST_WITHOUT_FOLDER = 4  # stores that keep their data although their folders are gone
ENTRY_BYTES = 200  # see BytesMap.trim

_stores: dict[str, Store] = {}
_opening = Turns()
_random = random.SystemRandom()  # a forked child would repeat the numbers of any other


class Store:
    """A function that changes something returns when all processes show that. `limits` are the arguments of BytesMap.trim."""

    def __init__(self, folder: str, options: Mapping[str, Any]) -> None:
        self.options = options
        self.folder = Folder(folder, options)
        self.node = self.folder.node
        self.dropped = False  # by `store_for`
        self.entries = self.node.bytes_map("cache")
        self._counts = self.node.counters("cache counts")
        self._following_process = 0

    def get(self, key: str) -> bytes | int | None:
        found = self.entries.get(key)
        if found is None or not found.startswith(MARK):
            return found
        versions = self._versions(key)
        if number := self._number(key, versions):
            return self._value(key, number)
        return versions[0] if versions else None

    def put(self, values: Mapping[str, bytes | int], ttl: float | None, limits: tuple[int, int]) -> Set[str]:
        """Returns the keys that it has removed instead, because their values are too large."""
        entries = {key: Number.fresh(value, added=False).encode() if isinstance(value, int) else value for key, value in values.items()}
        fitting = {key: entry for key, entry in entries.items() if _fits(key, entry, limits)}
        pairs = ((key, fitting.get(key, ...)) for key in entries)
        _native.write_all(self.entries._handle, tuple(itertools.chain.from_iterable(pairs)), ttl_ms(ttl))
        self._bound(fitting, limits)
        self._sync()
        return entries.keys() - fitting.keys()

    def set(self, key: str, value: bytes | int, ttl: float | None, limits: tuple[int, int]) -> None:
        """A removal at the same time counts as the later call. Otherwise a request that saves its session would undo a logout."""
        try:
            expires = time.monotonic() + (math.inf if (left := self.entries.ttl(key)) is None else left) - EARLY_EXPIRY
        except KeyError:
            self.put({key: value}, ttl, limits)
            return
        with self.folder.locked(key, required=False):
            if key in self.entries or time.monotonic() >= expires:
                self.put({key: value}, ttl, limits)

    def add(self, key: str, value: bytes | int, ttl: float | None, limits: tuple[int, int]) -> bool:
        entry = Number.fresh(value, added=True).encode() if isinstance(value, int) else value
        if key in self.entries or not _fits(key, entry, limits):
            return False
        with self.folder.locked(key):
            if not self._put_if(key, entry, ttl, []):
                return False
            began = time.monotonic()
            self._bound({key: entry}, limits)
            self._settle_new_entry(key) if isinstance(value, int) else self._sync()
            # A stopped worker has used up much of the TTL. The caller may take it for the time of a lock.
            if ttl and time.monotonic() - began > max(1, ttl / 4):
                if self._put_if(key, entry, ttl, [entry]) or self._put_if(key, entry, ttl, []):
                    self._sync()
        return True

    def touch(self, key: str, ttl: float | None) -> bool:
        with self.folder.locked(key):
            while versions := self._versions(key):
                if number := self._number(key, versions):
                    if not number.lasts:
                        number.totals[number.counter], number.counter = 0, new_counter(lasting=True)
                    self._note_totals(key, number)
                if self._put_if(key, number.encode() if number else versions[0], ttl, versions):
                    self._settle_new_entry(key) if number else self._sync()
                    return True
        return False

    def add_to(self, key: str, amount: int) -> int:
        """Returns the new number. Raises KeyError."""
        with self.folder.locked(key):
            amount, versions = operator.index(amount), self._versions(key)
            number = self._number(key, versions)
            if number is None:
                raise TypeError(f"the value of {key!r} is no int") if versions else KeyError(key)
            ttl = None if number.lasts else self.entries.ttl(key)
            name = f"{number.counter} {key}"
            is_new = name not in self._counts
            self._counts.add(name, amount, ttl and ttl + COUNTER_OUTLIVES)
            total = self._value(key, number)
            if is_new and _random.random() * len(self._counts) < SWEEPS:
                self._sweep()
            self._settle(key)
        return total

    def take(self, key: str) -> bool:
        """Removes a key. Only one caller gets True."""
        with self.folder.locked(key):
            return self.remove([key])

    def remove(self, keys: Iterable[str]) -> bool:
        """Returns whether one of them was there."""
        found = [key for key in keys if key in self.entries]
        notes = [NOTE + key for key in found if NOTE + key in self.entries]
        _native.write_all(self.entries._handle, tuple(itertools.chain.from_iterable((key, ...) for key in found + notes)), 0)
        self._sync()  # also without keys, since an earlier attempt may have timed out
        return bool(found)

    def clear(self) -> None:
        self.entries.clear()
        self._counts.clear()
        self._sync()

    def _sync(self) -> None:
        self._follow_other_machines()
        self.folder.sync()

    def _versions(self, key: str) -> list[bytes]:
        return _native.map_versions(self.entries._handle, key)

    def _put_if(self, key: str, entry: bytes, ttl: float | None, versions: Sequence[bytes]) -> bool:
        keys_and_values: Iterable[str | bytes] = itertools.chain.from_iterable((key, each) for each in (entry, *versions))
        return _native.map_put_if(self.entries._handle, tuple(keys_and_values), ttl_ms(ttl))

    def _number(self, key: str, versions: Sequence[bytes]) -> Number | None:
        return Number.of(versions, self._versions(NOTE + key))

    def _value(self, key: str, number: Number) -> int:
        kept = {number.counter: 0} | number.totals
        return number.first + sum(self._counts.get(f"{counter} {key}", total) for counter, total in kept.items())

    def _note_totals(self, key: str, number: Number) -> None:
        for counter, kept in number.totals.items():
            number.totals[counter] = 0 if counter.startswith(LASTING) else self._counts.get(f"{counter} {key}", kept)

    def _settle(self, key: str) -> None:
        """Syncs until no increment expires before the entry. Of two processes that sync, one then sees both writes."""
        self._sync()
        while self._write_note(key):
            self._sync()

    def _settle_new_entry(self, key: str) -> None:
        if self.folder.may_have_peers:  # other machines follow only the counters, and this one counts for nothing
            self._counts.add(f"{new_counter()} {key}", 1, ENTRY_ARRIVES)
        self._settle(key)

    def _write_note(self, key: str) -> bool:
        """Returns False if the number needs nothing that expires before its entry."""
        versions, notes = self._versions(key), self._versions(NOTE + key)
        known, wanted = Number.of(versions, notes), Number.of(versions, notes)
        if wanted is None or not wanted.totals:
            return False
        self._note_totals(key, wanted)
        try:
            ttl = self.entries.ttl(key)
        except KeyError:
            return False
        outlives = False
        with contextlib.suppress(KeyError):
            left = self.entries.ttl(NOTE + key)
            outlives = left is None or (ttl is not None and left >= ttl)
        # The versions that have lost expire earlier.
        if wanted == known == Number.of(versions[:1], notes[:1] if outlives else []):
            return False
        self._put_if(NOTE + key, wanted.encode(), ttl and ttl + COUNTER_OUTLIVES, notes)
        return True

    def _follow_other_machines(self) -> None:
        """`sync` does not wait for them. So their writes can meet those that have returned here, and a thread has to settle that."""
        if self.folder.may_have_peers and self._following_process != os.getpid() and not _uwsgi.is_master():
            self._following_process = os.getpid()
            self._counts.on_change(self._settle_counted)

    def _settle_counted(self, counted: Change[int]) -> None:
        keys = {name.partition(" ")[2] for name in counted.updated}
        while keys := {key for key in keys if self._write_note(key)}:
            cooperatively(lambda: self.node._link.running().sync_internally(1, timeout_ms(self.folder.timeout)))

    def _sweep(self) -> None:
        """Removes the counters that no entry names."""
        for name in self._counts:
            counter, _, key = name.partition(" ")
            if age_of(counter) <= ENTRY_ARRIVES:
                continue
            versions = self._versions(key)
            if not versions or not any(counter.encode() in each for each in versions + self._versions(NOTE + key)):
                del self._counts[name]

    def _bound(self, written: Mapping[str, bytes], limits: tuple[int, int]) -> None:
        """Trims by chance, so that it does not matter how many processes write, or how soon they end."""
        size = sum(len(key) + len(value) + ENTRY_BYTES for key, value in written.items())
        if _random.random() < TRIMS * max(len(written) / limits[0], size / limits[1]):
            _native.map_trim(self.entries._handle, *limits, True)


def _fits(key: str, entry: bytes, limits: tuple[int, int]) -> bool:
    most = min(LONGEST_VALUE, limits[1] // 2)
    if len(entry) > most:
        log.warning("%r is not cached: its value has %d bytes, and this cache takes at most %d", key, len(entry), most)
    return len(entry) <= most


def store_for(folder: str, options: Mapping[str, Any]) -> Store:
    """All threads of a process use one node for a folder."""
    with _opening:
        if folder not in _stores:
            # Tests give each case a temporary folder, and Django never tells that it is done with a cache.
            for name in [name for name, each in _stores.items() if not os.path.isdir(each.folder.path)][:-MOST_WITHOUT_FOLDER]:
                gone = _stores.pop(name)
                gone.dropped = True
                gone.node.close()
            _stores[folder] = Store(folder, options)
        found = _stores[folder]
    if found.options != options:
        raise ValueError(f"two caches have the LOCATION {folder}, but differ in other OPTIONS than their limits: give both the same")
    return found


def _after_fork() -> None:
    global _opening
    _opening = Turns()


os.register_at_fork(after_in_child=_after_fork)
