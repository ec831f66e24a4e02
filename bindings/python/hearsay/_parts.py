# SPDX-License-Identifier: BSL-1.0
"""The live dicts and lists within a document."""
from __future__ import annotations

import contextlib
import copy
import operator
import weakref
from collections import UserDict, UserList
from collections.abc import Iterable, Iterator, MutableMapping, MutableSequence
from dataclasses import replace
from typing import Any, SupportsIndex

from ._json_values import as_counter, as_text, frozen, members_for, step
from ._place import DocumentCounter, DocumentText, Place

_MISSING: Any = object()


class _Former:
    data: Any

    def copy(self) -> Any:
        return copy.deepcopy(self.data)


_FORMER: dict[type, type] = {dict: type("FormerMap", (_Former, UserDict), {}), list: type("FormerList", (_Former, UserList), {})}


class Parent:
    """Hands out live parts. One that this process replaces or erases keeps its old content, as a dict of Python would."""

    def __init__(self) -> None:
        self._live: weakref.WeakValueDictionary[tuple[object, ...], _Container] = weakref.WeakValueDictionary()

    def _read(self, place: Place) -> Any:
        found = place.ask("kind")
        kind = found["kind"]
        if kind in ("absent", "scalar"):
            return frozen(found.get("value", _MISSING))
        stable = replace(place, path=found["path"])
        if kind in ("map", "list"):
            classes: dict[str, type[_Container]] = {"map": DocumentMap, "list": DocumentList}
            return self._live.setdefault((place.item, stable.path, kind), classes[kind](stable, self))
        value = (DocumentText if kind == "text" else DocumentCounter)(found["value"])
        value._origin = stable
        return value

    def _write(self, place: Place, value: object) -> None:
        found = place.ask("kind")
        kind, stable = found["kind"], replace(place, path=found.get("path"))
        if isinstance(value, _Container) and stable.is_same(value._holder):  # `parent[key] += more` has changed it in place
            return
        if isinstance(value, (DocumentText, DocumentCounter)) and stable.is_same(value._origin) and value._added is not None:
            added, value._added = value._added, None
            stable.do("add", by=added) if kind == "counter" else stable.do("splice", count=0, text=added)
            return
        # A scalar would lose against the text or the counter of which another node changes a part meanwhile.
        if kind == "text" and isinstance(value, str):
            value = as_text(str(value))
        if kind == "counter" and isinstance(value, int) and not isinstance(value, bool):
            value = as_counter(value)
        members = members_for(value)
        with self._leaving(self._live.get((place.item, stable.path, kind))):
            place.do("set", **members)

    def _erase(self, place: Place) -> bool:
        found = place.ask("kind")
        with self._leaving(self._live.get((place.item, found.get("path"), found["kind"]))):
            return bool(place.do("erase")["existed"])

    def _take(self, place: Place) -> Any:
        value = place.kinded_copy()
        self._erase(place)
        return value

    @contextlib.contextmanager
    def _leaving(self, *parts: _Container | None) -> Iterator[None]:
        """Unless the block fails, these parts and all within them keep what they held before it."""
        leaving, contents = [each for each in parts if each is not None], []
        for each in leaving:
            leaving += each._live.values()
            with contextlib.suppress(LookupError):  # another node has erased it
                contents.append((each, each._holder.kinded_copy()))
        yield
        for each, content in contents:
            if type(content) in _FORMER and isinstance(each, _Container):
                each._parent._live.pop((each._holder.item, each._holder.path, "map" if isinstance(each, DocumentMap) else "list"), None)
                each.__dict__["data"], each.__class__ = content, _FORMER[type(content)]


class _Container(Parent):
    def __init__(self, holder: Place, parent: Parent) -> None:
        super().__init__()
        self._holder = holder
        self._parent = parent  # which has to live as long, so that it can find this part

    @property
    def _typed(self) -> Any:
        return self._holder.kinded_copy()

    def copy(self) -> Any:
        """The content at one moment, as plain values."""
        return self._holder.ask("value")

    def _replace(self, value: object) -> None:
        members = members_for(value)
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
    """A dict within a document. It always shows the current content, and writes to the document."""

    def __getitem__(self, key: str) -> Any:
        found = self._read(self._holder.below(step(key))) if isinstance(key, str) else _MISSING
        if found is _MISSING:
            raise KeyError(key)
        return found

    def __setitem__(self, key: str, value: object) -> None:
        self._write(self._holder.below(step(key)), value)

    def __delitem__(self, key: str) -> None:
        if not self._erase(self._holder.below(step(key))):
            raise KeyError(key)

    def __iter__(self) -> Iterator[str]:
        return iter(self._holder.ask("keys"))

    def _entries(self) -> dict[str, Any]:  # without the keys that another node erases meanwhile
        return {key: value for key in self if (value := self.get(key, _MISSING)) is not _MISSING}

    def items(self) -> Any:
        return self._entries().items()

    def values(self) -> Any:
        return self._entries().values()

    def setdefault(self, key: str, default: object = None) -> Any:
        """Every other write to the key wins against the default, which cannot have lists, texts or counters with content."""
        self._holder.below(step(key)).do("set_default", **members_for(default))
        return self[key]

    def pop(self, key: str, default: Any = _MISSING) -> Any:
        try:
            return self._take(self._holder.below(step(key)))
        except LookupError:
            if default is _MISSING:
                raise KeyError(key) from None
            return default

    def popitem(self) -> tuple[str, Any]:
        for key in self:
            return key, self.pop(key)
        raise KeyError("the map is empty")

    def clear(self) -> None:
        self._replace({})

    def conflicts(self, key: str) -> list[Any]:
        """The values that others have written to a key at the same time, and that have lost."""
        return list(self._holder.below(step(key)).ask("conflicts"))


class DocumentList(_Container, MutableSequence[Any]):
    """A list within a document. It always shows the current content, and writes to the document."""

    def __getitem__(self, index: Any) -> Any:
        if isinstance(index, slice):
            return list(self)[index]
        found = self._read(self._element(index))
        if found is _MISSING:
            raise IndexError(f"the list has no index {index}")
        return found

    def __setitem__(self, index: Any, value: Any) -> None:
        if isinstance(index, slice):
            raise TypeError("a slice of a list in a document cannot be assigned: use del and insert")
        self[index]  # raises IndexError
        self._write(self._element(index), value)

    def __delitem__(self, index: Any) -> None:
        for each in sorted(range(len(self))[index], reverse=True) if isinstance(index, slice) else [index]:
            if not self._erase(self._element(each)):
                raise IndexError(f"the list has no index {each}")

    def insert(self, index: SupportsIndex, value: object) -> None:
        self._holder.below(f"/{slice(index, None).indices(len(self))[0]}").do("insert", **members_for(value))

    def append(self, value: object) -> None:
        self._holder.below("/-").do("insert", **members_for(value))

    def extend(self, values: Iterable[object]) -> None:
        for members in [members_for(each) for each in values]:
            self._holder.below("/-").do("insert", **members)

    def pop(self, index: SupportsIndex = -1) -> Any:
        self[index]  # raises IndexError
        return self._take(self._element(index))

    def move(self, index: SupportsIndex, to: SupportsIndex) -> None:
        """Moves an element, which then has the index `to`. What others change in it meanwhile stays."""
        self._element(index).do("move", to=range(len(self))[to])

    def reverse(self) -> None:
        for to in range(len(self) - 1):
            self.move(-1, to)

    def clear(self) -> None:
        self._replace([])

    def _element(self, index: SupportsIndex) -> Place:
        number = operator.index(index)
        return self._holder.below(f"/{number + len(self) if number < 0 else number}")
