# SPDX-License-Identifier: BSL-1.0
"""A set of strings."""
from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Iterable, Iterator, MutableSet
from typing import Any

from . import _native
from ._popping import pop_any
from ._shared import Shared


@dataclasses.dataclass(frozen=True)
class SetChange:
    """What has changed in a Set."""

    added: frozenset[str]
    """The elements that are new."""
    removed: frozenset[str]
    """The elements that are gone."""
    complete: bool
    """If true, `added` has all elements, and any other one is gone."""

    def apply(self, copy: set[str]) -> None:
        """Brings a set that has followed all earlier changes up to date."""
        if self.complete:
            copy.clear()
        copy |= self.added
        copy -= self.removed


def replace(shared: Shared[Any], removed: Iterable[str], added: Iterable[str]) -> None:
    """Changes the elements of a set in one update."""
    entries = [*((each, ...) for each in removed if isinstance(each, str)), *((each, "") for each in added)]
    _native.write_all(shared._handle, tuple(itertools.chain.from_iterable(entries)), 0)  # type: ignore[arg-type]


class Set(Shared[SetChange], MutableSet[str]):
    """A set of strings. An add wins against a concurrent remove. Loops run over a sorted copy, and `|` or `&` return a plain set.

    `changes` reports a `SetChange`.
    """

    _kind = 3

    def copy(self) -> set[str]:
        """The elements at one moment."""
        return set(self)

    def add(self, value: str) -> None:
        """Adds an element."""
        _native.set_add(self._handle, value)

    def discard(self, value: str) -> None:
        """Removes an element if it is there."""
        if isinstance(value, str):
            _native.remove_key(self._handle, value)

    def remove(self, value: str) -> None:
        """Removes an element. Raises KeyError if it is not there."""
        if not (isinstance(value, str) and _native.remove_key(self._handle, value)):
            raise KeyError(value)

    def pop(self) -> str:
        """Removes and returns any element. The first call copies the elements, and later calls use them up.

        Only one thread of this process gets the element, but another node can pop it at the same time.
        """
        taken = pop_any(self, lambda each: each if _native.remove_key(self._handle, each) else None)
        if taken is None:
            raise KeyError("pop from an empty set")
        return taken

    def clear(self) -> None:
        """Removes the elements that this node knows."""
        _native.clear(self._handle)

    def update(self, *others: Iterable[str]) -> None:
        """Adds elements. Every node sees all of them or none, as with the other methods and operators that change a set."""
        replace(self, (), itertools.chain(*others))

    def difference_update(self, *others: Iterable[str]) -> None:
        """Removes the given elements, in one update."""
        replace(self, itertools.chain(*others), ())

    def intersection_update(self, *others: Iterable[str]) -> None:
        """Removes the elements that are missing from any of `others`, in one update."""
        now = self.copy()
        replace(self, now - now.intersection(*others), ())

    def symmetric_difference_update(self, other: Iterable[str]) -> None:
        """Removes those of the given elements that are there, and adds the others, in one update."""
        _native.set_toggle(self._handle, tuple(itertools.chain.from_iterable((each, "") for each in set(other))))

    def union(self, *others: Iterable[str]) -> set[str]:
        """A plain set with the elements of this set and of `others`."""
        return self.copy().union(*others)

    def intersection(self, *others: Iterable[str]) -> set[str]:
        """A plain set with the elements that are also in all `others`."""
        return self.copy().intersection(*others)

    def difference(self, *others: Iterable[str]) -> set[str]:
        """A plain set with the elements that are in none of `others`."""
        return self.copy().difference(*others)

    def symmetric_difference(self, other: Iterable[str]) -> set[str]:
        """A plain set with the elements that are either in this set or in `other`, but not in both."""
        return self.copy().symmetric_difference(other)

    def issubset(self, other: Iterable[str]) -> bool:
        """Whether `other` has all elements of this set."""
        return self.copy().issubset(other)

    def issuperset(self, other: Iterable[str]) -> bool:
        """Whether this set has all elements of `other`."""
        return self.copy().issuperset(other)

    def __ior__(self, other: Iterable[str]) -> Set:  # type: ignore[override, misc]
        self.update(other)
        return self

    def __isub__(self, other: Iterable[Any]) -> Set:
        self.difference_update(other)
        return self

    def __iand__(self, other: Iterable[Any]) -> Set:
        self.intersection_update(other)
        return self

    def __ixor__(self, other: Iterable[str]) -> Set:  # type: ignore[override, misc]
        self.symmetric_difference_update(other)
        return self

    def __iter__(self) -> Iterator[str]:
        return iter(_native.entries(self._handle))

    def __len__(self) -> int:
        return _native.size(self._handle)

    def __contains__(self, value: object) -> bool:
        return isinstance(value, str) and _native.contains(self._handle, value)

    @classmethod
    def _from_iterable(cls, elements: Iterable[Any]) -> set[Any]:
        return set(elements)

    def _item(self, news: dict[str, Any]) -> SetChange:
        values = news["values"].items()
        return SetChange(frozenset(key for key, there in values if there), frozenset(key for key, there in values if not there),
                         news["all"])
