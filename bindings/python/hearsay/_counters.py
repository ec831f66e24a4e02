# SPDX-License-Identifier: BSL-1.0
"""A counter, and counters by key."""
from __future__ import annotations

import collections
import operator
from collections.abc import Callable, Iterable, Mapping
from typing import Any, SupportsIndex

from . import _native
from ._keyed import Keyed
from ._shared import Shared
from ._waiting import Seconds, ttl_ms


def _on_value(operation: Callable[[Any, Any], Any], reflected: bool = False) -> Callable[[Counter, Any], Any]:
    def method(self: Counter, other: Any) -> Any:
        return operation(other, int(self)) if reflected else operation(int(self), other)

    return method


def _refuse(self: Counter, other: object) -> Any:
    raise TypeError(f"the counter {self.name!r} changes only by += and -=; compute with int(counter)")


class Counter(Shared[int]):
    """A number of 64 bits. `+=` and `-=` count on all nodes. Everywhere else, it stands for its current value.

    `changes` reports the new value.
    """

    _kind = 1

    def add(self, amount: SupportsIndex = 1) -> int:
        """Adds a positive or negative amount, and returns the new value."""
        return _native.counter_add(self._handle, operator.index(amount))

    @property
    def value(self) -> int:
        """The current value. It cannot be assigned."""
        return int(self)

    def copy(self) -> int:
        """The same as `value`."""
        return int(self)

    def __iadd__(self, amount: int) -> Counter:
        _native.counter_add(self._handle, amount)
        return self

    def __isub__(self, amount: int) -> Counter:
        _native.counter_add(self._handle, -amount)
        return self

    def __int__(self) -> int:
        return _native.counter_get(self._handle)

    __index__ = __pos__ = __int__

    def __bool__(self) -> bool:
        return int(self) != 0

    def __neg__(self) -> int:
        return -int(self)

    def __abs__(self) -> int:
        return abs(int(self))

    def __round__(self, digits: int = 0) -> int:
        return round(int(self), digits)

    def __str__(self) -> str:
        return str(int(self))

    def __format__(self, specification: str) -> str:
        return format(int(self), specification)

    def __eq__(self, other: object) -> bool:
        return int(self) == other

    def __add__(self, other: int) -> int:
        return int(self) + other

    def __sub__(self, other: int) -> int:
        return int(self) - other

    __lt__, __le__, __gt__, __ge__ = _on_value(operator.lt), _on_value(operator.le), _on_value(operator.gt), _on_value(operator.ge)
    __radd__, __rsub__ = _on_value(operator.add, True), _on_value(operator.sub, True)
    __mul__, __rmul__ = _on_value(operator.mul), _on_value(operator.mul, True)
    __truediv__, __rtruediv__ = _on_value(operator.truediv), _on_value(operator.truediv, True)
    __floordiv__, __rfloordiv__ = _on_value(operator.floordiv), _on_value(operator.floordiv, True)
    __mod__, __rmod__ = _on_value(operator.mod), _on_value(operator.mod, True)
    # Python would compute a plain number, and put it in place of the counter.
    __imul__ = __itruediv__ = __ifloordiv__ = __imod__ = _refuse

    def _item(self, news: dict[str, Any]) -> int:
        value = news["values"]["value"]
        if not isinstance(value, int):
            raise OverflowError(f"the counter {self.name!r} is {value}")
        return value


class _Count(int):
    """What `counters[key]` returns. It remembers what `+=` has added, so that the assignment after it can add just that."""

    source: tuple[str, str]  # the name of the counters, and the key
    added = 0

    def __iadd__(self, amount: int) -> int:
        amount = operator.index(amount)
        made = _Count(int(self) + amount)
        made.source, made.added = self.source, self.added + amount
        return made

    def __isub__(self, amount: int) -> int:
        return self.__iadd__(-amount)

    def __reduce__(self) -> tuple[Any, ...]:
        return int, (int(self),)


class Counters(Keyed[int]):
    """Numbers by key. `counters[key] += 1` counts on all nodes. As in `collections.Counter`, a missing key reads as 0.

    `del` removes a key, but there is no `pop`. Assigning a count raises TypeError. `changes` reports a `Change`.
    """

    _kind = 2
    _find = staticmethod(_native.counters_get)

    def add(self, key: str, amount: SupportsIndex = 1, ttl: Seconds | None = None) -> int:
        """Adds a positive or negative amount, and returns the new value. The TTL counts only if the key is new.

        See docs/reference/types.md#entries-that-end.
        """
        return _native.counters_add(self._handle, key, operator.index(amount), ttl_ms(ttl))

    def update(self, counts: Iterable[str] | Mapping[str, int] = (), /, **more: int) -> None:
        """Counts keys, or adds counts by key, as `collections.Counter` does. Each key is an update of its own."""
        self._add_all(collections.Counter(counts, **more), 1)

    def subtract(self, counts: Iterable[str] | Mapping[str, int] = (), /, **more: int) -> None:
        """The opposite of `update`."""
        self._add_all(collections.Counter(counts, **more), -1)

    def most_common(self, count: int | None = None) -> list[tuple[str, int]]:
        """The keys with the highest counts, as `collections.Counter` lists them."""
        return collections.Counter(self.copy()).most_common(count)

    def total(self) -> int:
        """The sum of all counts."""
        return sum(self.values())

    def copy(self) -> dict[str, int]:
        """The counts at one moment."""
        return _native.counts(self._handle)

    def __getitem__(self, key: str) -> int:
        count = _Count(_native.counters_get(self._handle, key) or 0)
        count.source = self.name, key
        return count

    def __setitem__(self, key: str, value: int) -> None:
        if not isinstance(value, _Count) or value.source != (self.name, key):
            raise TypeError(f"a count cannot be assigned, since that would lose what other nodes add: "
                            f"write counters[{key!r}] += 1, or del counters[{key!r}]")
        _native.counters_add(self._handle, key, value.added, 0)
        value.added = 0

    def __delitem__(self, key: str) -> None:
        _native.remove_key(self._handle, key)

    def __iadd__(self, counts: Mapping[str, int]) -> Counters:
        self.update(counts)
        return self

    def __isub__(self, counts: Mapping[str, int]) -> Counters:
        self.subtract(counts)
        return self

    def _add_all(self, counts: Mapping[str, int], sign: int) -> None:
        for key, amount in counts.items():
            if not isinstance(key, str) or not isinstance(amount, int):
                raise TypeError(f"expected a str and an int, but got {key!r} and {amount!r}")
        for key, amount in counts.items():
            _native.counters_add(self._handle, key, sign * amount, 0)
