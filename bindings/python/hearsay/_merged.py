# SPDX-License-Identifier: BSL-1.0
"""A value with a merge function that is written in Python."""
from __future__ import annotations

import copy
import functools
import json
import threading
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, TypeVar

from . import _native
from ._set import replace
from ._shared import Shared

if TYPE_CHECKING:
    from ._node import Node

T = TypeVar("T")


class Merged(Shared[T]):
    """A JSON value of up to 64 KiB. `merge(a, b)` combines concurrent versions; `hearsay.laws.check` tests it.

    The nodes share a set of versions, and know nothing of `merge`. A read merges all versions. A write replaces only those that its
    read has seen, so one that arrives meanwhile stays. `changes` reports the new value.
    """

    _kind = 3

    def __init__(self, node: Node, name: str, merge: Callable[[T, T], T], empty: Callable[[], T]) -> None:
        super().__init__(node, name)
        self._merge, self._empty = merge, empty
        self._updating = threading.RLock()

    @property
    def value(self) -> T:
        """The current value. Changing it changes nothing that is shared."""
        return self._join(_native.entries(self._handle))

    def copy(self) -> T:
        """The same as `value`."""
        return self.value

    def update(self, change: Callable[[T, str], T]) -> T:
        """Writes and returns `change(value, me)`. `me` is an id under which no other process writes."""
        with self._updating:
            versions = _native.entries(self._handle)
            before = self._join(versions)
            after = change(copy.deepcopy(before), self.node.id)
            text = json.dumps(after, separators=(",", ":"), allow_nan=False)
            if json.loads(text) != after:
                raise TypeError(f"JSON would change {after!r:.200}: use lists instead of tuples, and only strings as keys")
            if after is None and before is not None:
                raise TypeError("the function has to return the new value")
            if self._merge(before, json.loads(text)) != after:
                raise ValueError(f"merging the old value would undo the change to {after!r:.200}: a change may only add to a value")
            replace(self, versions, [text])
            return after

    def _join(self, versions: dict[str, str]) -> T:
        return functools.reduce(self._merge, map(json.loads, versions), self._empty())

    def _item(self, news: dict[str, Any]) -> T:
        return self.value

    def _reopen(self) -> tuple[Any, ...]:
        return self.node.merged, (self.name, self._merge, self._empty)

    def _enter_child(self) -> None:
        super()._enter_child()
        self._updating = threading.RLock()
