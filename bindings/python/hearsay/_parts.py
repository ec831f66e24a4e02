# SPDX-License-Identifier: BSL-1.0
"""The live dicts and lists within a document."""
from __future__ import annotations

import contextlib
import copy
import itertools
import operator
import weakref
from collections import UserDict, UserList
from collections.abc import Callable, Iterable, Iterator, MutableMapping, MutableSequence
from typing import Any, SupportsIndex

from . import _native
from ._draft import Draft, ids_in
from ._json_values import assignment, frozen, members_for, step
from ._place import DocumentCounter, DocumentText, Operation, Place, kinded
from ._readings import Reading, any_held, note_overwrite

_MISSING: Any = object()


class _Former:
    data: Any

    def copy(self) -> Any:
        return copy.deepcopy(self.data)


_FORMER: dict[type, type] = {dict: type("FormerMap", (_Former, UserDict), {}), list: type("FormerList", (_Former, UserList), {})}


def _origin_of(value: object) -> Place | None:
    return getattr(value, "_origin", None) or getattr(value, "_holder", None)


def _reuses(value: object, place: Place) -> bool:
    """True for a value such as `{**old, "more": 1}`, which keeps parts of the dict or list that it replaces."""
    if (origin := _origin_of(value)) is not None:
        return place.is_same(origin.at(place.path)) and str(origin.path).startswith(f"{place.path}/")
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, (list, tuple)) else ()
    return any(_reuses(each, place) for each in parts)


def _note_assignment(place: Place, value: object) -> None:
    """Notes an overwrite of all that the assignment of this value does not keep."""
    if _origin_of(value) is not None or not _reuses(value, place):
        note_overwrite(place.key)
    elif isinstance(value, dict) and place.ask("kind")["kind"] == "map":
        for key in place.ask("keys"):
            inner, part = place.below(step(key)), value.get(key)
            if not inner.is_same(_origin_of(part)) or getattr(part, "_added", None) is not None:
                _note_assignment(inner, part)


class Parent:
    """Hands out live parts. One that this process replaces or erases keeps its old content, as a dict of Python would."""

    def __init__(self) -> None:
        self._live: weakref.WeakValueDictionary[tuple[object, ...], _Container] = weakref.WeakValueDictionary()

    def _read(self, place: Place, found: Any = None) -> Any:
        found = found or place.ask("kind")
        kind = found["kind"]
        if kind in ("absent", "scalar"):
            return frozen(found.get("value", _MISSING))
        stable = place.at(found["path"])
        if kind in ("map", "list"):
            classes: dict[str, type[_Container]] = {"map": DocumentMap, "list": DocumentList}
            return self._live.setdefault((place.item, stable.path, kind), classes[kind](stable, self))
        value = (DocumentText if kind == "text" else DocumentCounter)(found["value"])
        value._origin, value._reading = stable, Reading(stable.key)
        return value

    def _parts_at(self, place: Place) -> list[_Container]:
        return [part for kind in ("map", "list") if (part := self._live.get((place.item, place.path, kind))) is not None]

    def _write(self, *writes: tuple[Place, object], **members: object) -> None:
        """Makes one update. `members` go into each "set"."""
        operations: list[Operation] = []
        leaving: list[_Container] = []
        entries: list[object] = []
        for place, value in writes:
            if isinstance(value, _Container) and place.is_same(value._holder):  # `parent[key] += more` has changed it in place
                continue
            if isinstance(value, (DocumentText, DocumentCounter)) and (added := value._take_addition(place)) is not None:
                counts = isinstance(value, int)
                operations.append(place.operation("add", by=added) if counts else place.operation("splice", count=0, text=added))
                continue
            # A scalar would lose against the text or the counter of which another node changes a part meanwhile.
            operations.append(place.operation("set", keep=True, **members_for(value), **members))
            if any_held():
                _note_assignment(place, value)
            if parts := self._parts_at(place):
                leaving += parts
                if isinstance(value, dict):
                    entries += [each for key, each in value.items() if place.below(step(key)).is_same(getattr(each, "_holder", None))]
                elif isinstance(value, (list, tuple)):
                    entries += value
        if operations:
            with self._leaving(*leaving, entries=entries):
                writes[0][0].carry_out(operations)

    def _erase(self, place: Place, how: str = "erase") -> Any:
        note_overwrite(place.key)
        with self._leaving(*self._parts_at(place)):
            return place.do(how)

    @contextlib.contextmanager
    def _leaving(self, *parts: _Container, entries: Iterable[object] = ()) -> Iterator[None]:
        """Unless the block fails, these parts and all within them keep what they held before it.

        A child stays live if it is among the `entries` of the new value, and is still there, as after `x[key] = sorted(x[key])`.
        """
        leaving, contents = list(parts), []
        for each in leaving:
            leaving += each._live.values()
            with contextlib.suppress(LookupError):  # another node has erased it
                contents.append((each, each._holder.kinded_copy()))
        yield
        returning = {id(each) for each in entries if isinstance(each, _Container) and any(each._parent is old for old in parts)}
        staying: set[int] = set()
        for each, content in contents:  # parents come first
            key = each._holder.item, each._holder.path, "map" if isinstance(each, DocumentMap) else "list"
            if id(each._parent) in staying:
                staying.add(id(each))
            elif id(each) in returning and each._holds(content):
                staying.add(id(each))
                each._parent = self._read(vars(each._parent)["_holder"])
                each._parent._live[key] = each
            elif type(content) in _FORMER and isinstance(each, _Container):
                each._parent._live.pop(key, None)
                each.__dict__["data"], each.__class__ = content, _FORMER[type(content)]


class _Container(Parent):
    def __init__(self, holder: Place, parent: Parent) -> None:
        super().__init__()
        self._holder = holder
        self._parent = parent  # which has to live as long, so that it can find this part

    @property
    def _typed(self) -> Any:
        return self._holder.kinded_copy()

    def _holds(self, content: object) -> bool:
        with contextlib.suppress(LookupError):
            return self == content
        return False

    def copy(self) -> Any:
        """The content at one moment, as plain values."""
        return self._holder.ask("value")

    def assign(self, value: object, before: object = _MISSING) -> None:
        """Writes only what differs from the content. With the copy that you have read `before`, later changes of others stay."""
        members = members_for(value) if before is _MISSING else assignment(before, value)
        self._holder.do("assign", **members)

    @contextlib.contextmanager
    def edit(self) -> Iterator[Any]:
        """For `with`: returns a plain copy, whose changes become one update at the end. After an exception, nothing changes.

        If somebody erases a record during the block, the assignments to its fields are dropped. If the block
        has inserted into a list of that record or reordered one, it raises LookupError, and changes nothing.
        """
        draft = Draft.of(self._holder)
        yield draft.value
        if operations := list(draft.operations()):
            self._holder.carry_out(operations)

    def remnants(self) -> list[DocumentMap]:
        """The dicts within it that one node has erased, while another one wrote some of their keys."""
        return [DocumentMap(self._holder.at(path), self) for path in self._holder.ask("remnants")]

    def _replace(self, value: object) -> None:
        members = members_for(value)
        note_overwrite(self._holder.key)
        with self._leaving(*self._live.values()):
            self._holder.do("set", **members)

    def __len__(self) -> int:
        return int(self._holder.ask("size"))

    def __eq__(self, other: object) -> bool:
        return bool(self.copy() == other)

    def __repr__(self) -> str:
        return repr(self.copy())

    def __reduce__(self) -> Any:
        raise TypeError("a part of a document is shared, and cannot be pickled or copied: its method copy() returns the content")


class DocumentMap(_Container, MutableMapping[str, Any]):
    """A dict within a document. It always shows the current content, and writes to the document.

    Its keys are sorted. It has no operator `|`.

    It stays with its element while others insert. If you replace or erase it, it keeps its old content and
    leaves the document. If another node erases its element, it raises LookupError. If another node erases its
    key, a write creates the key again.
    """

    def __getitem__(self, key: str) -> Any:
        found = self._read(self._holder.below(step(key))) if isinstance(key, str) else _MISSING
        if found is _MISSING:
            raise KeyError(key)
        return found

    def __setitem__(self, key: str, value: object) -> None:
        name = step(key)
        if (self._live and self._parts_at(self._holder.below(name))) or not self._holder.write_scalar(_native.document_set, name, value):
            self._write((self._holder.below(name), value))
        elif any_held():
            note_overwrite(self._holder.below(name).key)

    def __delitem__(self, key: str) -> None:
        if not self._erase(self._holder.below(step(key)))["existed"]:
            raise KeyError(key)

    def __iter__(self) -> Iterator[str]:
        return iter(self._holder.ask("keys"))

    def _entries(self) -> dict[str, Any]:  # without the keys that another node erases meanwhile
        return {key: value for key in self if (value := self.get(key, _MISSING)) is not _MISSING}

    def items(self) -> Any:
        """The keys in sorted order, each with its value. Dicts and lists among the values are live."""
        return self._entries().items()

    def values(self) -> Any:
        """The values, in the order of their keys."""
        return self._entries().values()

    def setdefault(self, key: str, default: object = None) -> Any:
        """Writes a default, and returns the value of the key; see docs/guide/documents.md#defaults.

        Every other write to the key wins against the default, and equal defaults count once.
        """
        self._holder.below(step(key)).do("set_default", **members_for(default))
        return self[key]

    def pop(self, key: str, default: Any = _MISSING) -> Any:
        """Removes a key, and returns a copy of its value. If the key is not there, returns `default` or raises KeyError."""
        if (taken := self._erase(self._holder.below(step(key)), "take"))["existed"]:
            return kinded(taken["value"])
        if default is _MISSING:
            raise KeyError(key)
        return default

    def update(self, other: Any = (), /, **more: Any) -> None:
        """Takes what `dict.update` takes, and writes it as one update."""
        if entries := dict(other, **more):
            self._write(*((self._holder.below(step(key)), value) for key, value in entries.items()))

    def popitem(self) -> tuple[str, Any]:
        """Removes the first key, and returns it with a copy of its value. Raises KeyError if there is none."""
        for key in self:
            with contextlib.suppress(KeyError):  # another node has been quicker
                return key, self.pop(key)
        raise KeyError("the map is empty")

    def clear(self) -> None:
        """Removes the keys that this node knows."""
        self._replace({})

    def conflicts(self, key: str) -> list[Any]:
        """The values that others have written to a key at the same time, and that have lost."""
        return list(self._holder.below(step(key)).ask("conflicts"))


class DocumentList(_Container, MutableSequence[Any]):
    """A list within a document. It always shows the current content, and writes to the document.

    It has no operator `+`, and its slices cannot be assigned. It follows its element as a `DocumentMap` does.
    """

    _shifts = 0  # how often this process has given elements other indexes

    def __getitem__(self, index: Any) -> Any:
        if isinstance(index, slice):
            return [value for place in self._places()[index] if (value := self._read(place)) is not _MISSING]
        return self._read(self._holder, self._find(index))

    def __iter__(self) -> Iterator[Any]:
        """Yields each element once, whatever other nodes do. If the loop itself inserts or erases, it goes on as for a plain list."""
        places, done, index = iter(self._places()), set[str | None](), 0
        shifts = self._shifts
        while isinstance(self, DocumentList):
            place = next(places, None) if shifts == self._shifts else None
            found = self._holder.ask("element", at=index) if place is None else place.ask("kind")
            if place is None and found["kind"] == "absent":
                return
            if found["kind"] != "absent":
                path, index = found["path"] if place is None else place.path, index + 1
                if shifts != self._shifts or path not in done:
                    done.add(path)
                    yield self._read(self._holder, found)
        yield from itertools.islice(self.data, index, None)  # the loop has taken the list out of the document

    def __reversed__(self) -> Iterator[Any]:
        shifts = self._shifts
        for index, place in reversed(list(enumerate(self._places()))):
            if not isinstance(self, DocumentList) or shifts != self._shifts:
                if index >= len(self):
                    return
                yield self[index]
            elif (value := self._read(place)) is not _MISSING:
                yield value

    def index(self, value: Any, start: int = 0, stop: int | None = None) -> int:
        """The index of the first element that equals `value`. Raises ValueError if there is none."""
        elements: list[Any] = self.copy()
        return elements.index(value, start, len(elements) if stop is None else stop)

    def __setitem__(self, index: Any, value: Any) -> None:
        if isinstance(index, slice):
            raise TypeError("a slice of a list in a document cannot be assigned: use del and insert")
        found = self._find(index)
        place, members = self._holder.at(found["path"]), {"path": f"{self._holder.path}/0", "seen": [found["path"].rpartition("~@")[2]]}
        self._shifts += found["kind"] == "map"  # the element may get a successor
        is_record = isinstance(value, (DocumentMap, _FORMER[dict])) and not place.is_same(getattr(value, "_holder", None))
        # As in a swap: what others do to the old record must not land on this one.
        if found["kind"] == "map" and is_record and "id" not in value:
            with self._leaving(*self._parts_at(place)):
                place.carry_out([place.operation("insert", **members_for(value)), place.operation("erase")])
        else:
            self._write((place, value), **members)

    def __delitem__(self, index: Any) -> None:
        if not isinstance(index, slice):
            self._take(index, "erase")
        elif places := self._places()[index]:
            self._shifts += 1
            with self._leaving(*(part for each in places for part in self._parts_at(each))):
                self._holder.carry_out([each.operation("erase") for each in places])

    def insert(self, index: SupportsIndex, value: object) -> None:
        """Inserts a value before the element with this index."""
        number = operator.index(index)
        found = self._holder.ask("element", at=max(min(number, 2**63 - 1), -2**63))
        self._shifts += 1
        if found["kind"] == "absent":
            self._holder.below("/0" if number < 0 else "/-").do("insert", **members_for(value))
        else:
            at = number if number >= 0 else max(number + len(self), 0)  # in case that element is gone by then
            self._holder.below(f"/{at}").do("insert", seen=[found["path"].rpartition("~@")[2]], **members_for(value))

    def append(self, value: object) -> None:
        """Adds a value at the end."""
        if not self._holder.write_scalar(_native.document_insert, "/-", value):
            self.extend([value])

    def extend(self, values: Iterable[object]) -> None:
        """Adds values at the end, as one update."""
        end = self._holder.below("/-")
        if operations := [end.operation("insert", **members_for(each)) for each in values]:
            end.carry_out(operations)

    def pop(self, index: SupportsIndex = -1) -> Any:
        """Removes an element, by default the last one, and returns a copy. Raises IndexError if it is not there."""
        return kinded(self._take(index, "take"))

    def remove(self, value: object) -> None:
        """Removes the first element that equals `value`. Raises ValueError if there is none."""
        for place in self._places():
            with contextlib.suppress(LookupError):  # another node has erased it
                if place.ask("value") == value and self._erase(place)["existed"]:
                    self._shifts += 1
                    return
        raise ValueError(f"{value!r} is not in the list")

    def move(self, index: SupportsIndex, to: SupportsIndex) -> None:
        """Moves an element, which then has the index `to`. What others change in it meanwhile stays."""
        self._holder.at(self._find(index)["path"]).do("move", to=range(len(self))[to])
        self._shifts += 1

    def sort(self, *, key: Callable[[Any], Any] | None = None, reverse: bool = False) -> None:
        """Sorts by moving as few elements as possible. What others change in them meanwhile stays. `key` gets copies."""
        found = self._holder.ask("draft")
        values, ids = found["value"], ids_in(found["ids"])
        ranks = [key(each) for each in values] if key else values
        self._reorder([ids[index][0] for index in sorted(range(len(ids)), key=ranks.__getitem__, reverse=reverse)])

    def reverse(self) -> None:
        """Reverses the order by moving the elements, as `sort` does."""
        self._reorder(self._holder.ask("ids")[::-1])

    def clear(self) -> None:
        """Removes the elements that this node knows."""
        self._replace([])

    def _replace(self, value: object) -> None:
        self._shifts += 1
        super()._replace(value)

    def _reorder(self, ids: list[str]) -> None:
        self._shifts += 1
        self._holder.do("reorder", ids=ids)

    def _places(self) -> list[Place]:
        return [self._holder.below(f"/~@{each}") for each in self._holder.ask("ids")]

    def _find(self, index: SupportsIndex) -> Any:
        number = operator.index(index)
        found = self._holder.ask("element", at=number) if abs(number) < 2**63 else {"kind": "absent"}
        if found["kind"] == "absent":
            raise IndexError(f"the list has no index {number}")
        return found

    def _take(self, index: SupportsIndex, how: str) -> Any:
        self._shifts += 1
        while True:  # until no other node or thread has been quicker
            if (taken := self._erase(self._holder.at(self._find(index)["path"]), how))["existed"]:
                return taken["value"]
