# SPDX-License-Identifier: BSL-1.0
"""What maps and counters by key have in common."""
from __future__ import annotations

import dataclasses
from collections.abc import Callable, ItemsView, Iterator, Mapping, ValuesView
from typing import Any, ClassVar, Generic, TypeVar, overload

from . import _native
from ._shared import Shared

T = TypeVar("T")
V = TypeVar("V")


@dataclasses.dataclass(frozen=True)
class Change(Generic[V]):
    """What has changed in a map or in counters."""

    updated: dict[str, V]
    """The keys that are new or have changed, with their values."""
    removed: frozenset[str]
    """The keys that are gone."""
    complete: bool
    """If true, `updated` has all entries, and any other key is gone."""

    @staticmethod
    def _of(news: dict[str, Any]) -> Change[Any]:
        values = news["values"].items()
        return Change({key: value for key, value in values if value is not None},
                      frozenset(key for key, value in values if value is None), news["all"])

    def apply(self, copy: dict[str, V]) -> None:
        """Brings a dict that has followed all earlier changes up to date."""
        if self.complete:
            copy.clear()
        copy.update(self.updated)
        for key in self.removed:
            if key in copy:
                del copy[key]


class Keyed(Shared[Change[V]], Mapping[str, V]):
    """Loops run over a copy in the order of the keys, so other nodes and threads may write meanwhile."""

    _find: ClassVar[Callable[..., Any]]  # returns the value under a key, or None

    def copy(self) -> dict[str, V]:
        """The entries at one moment."""
        raise NotImplementedError

    def clear(self) -> None:
        """Removes the keys that this node knows."""
        _native.clear(self._handle)

    @overload
    def get(self, key: str, /) -> V | None:
        ...

    @overload
    def get(self, key: str, /, default: V | T) -> V | T:
        ...

    def get(self, key: str, /, default: object = None) -> object:
        """The value of a key, or `default` if the key is not there."""
        value = self._find(self._handle, key) if isinstance(key, str) else None
        return default if value is None else value

    def items(self) -> ItemsView[str, V]:
        """The entries at this moment."""
        return self.copy().items()

    def values(self) -> ValuesView[V]:
        """The values at this moment."""
        return self.copy().values()

    def __iter__(self) -> Iterator[str]:
        return iter(self.copy())

    def __len__(self) -> int:
        return _native.size(self._handle)

    def __contains__(self, key: object) -> bool:
        return isinstance(key, str) and _native.contains(self._handle, key)

    def _item(self, news: dict[str, Any]) -> Change[V]:
        return Change._of(news)
