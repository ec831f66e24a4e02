# SPDX-License-Identifier: BSL-1.0
"""A path in a document, and the texts and counters that are read there."""
from __future__ import annotations

import json
import operator
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, SupportsIndex

from . import _native
from ._json_values import Typed, frozen, is_scalar, step
from ._readings import Key, Reading

if TYPE_CHECKING:
    from ._shared import Shared

Operation = dict[str, Any]

_encode = json.JSONEncoder(allow_nan=False, ensure_ascii=False).encode
_quote: Callable[[str], str] = json.encoder.encode_basestring  # type: ignore[attr-defined]


class Place:
    """A path in a document, or in an item of a tree. It names elements by their ids."""

    __slots__ = ("owner", "item", "path")

    def __init__(self, owner: Shared[Any], item: str | None = None, path: str | None = "") -> None:
        self.owner = owner
        self.item = item
        self.path = path

    def at(self, path: str | None) -> Place:
        return Place(self.owner, self.item, path)

    def below(self, steps: str) -> Place:
        return self.at(f"{self.path}{steps}")

    def do(self, what: str, **members: object) -> Any:
        return self.carry_out([self.operation(what, **members)])

    def operation(self, what: str, **members: object) -> Operation:
        return {"do": what, **members} if self.path is None else {"do": what, "path": self.path, **members}

    def carry_out(self, operations: list[Operation]) -> Any:
        """Makes one update of operations of this document or item: all of them, or none."""
        whole = operations[0] if len(operations) == 1 else {"do": "all", "operations": operations}
        return json.loads(_native.apply(self.owner._handle, self._text(whole)))

    def write_scalar(self, write: Callable[[Any, str, str], None], steps: str, value: object) -> bool:
        """Takes the short way of `_native.document_set` or `document_insert`. Returns False if there is none for this value or place."""
        if self.item is not None or not (type(value) is str or is_scalar(value)):
            return False
        text = _quote(value) if type(value) is str else repr(value) if type(value) is int else _encode(value)
        write(self.owner._handle, f"{self.path}{steps}", text)
        return True

    def ask(self, what: str, **members: object) -> Any:
        question: Operation = {"ask": what, **members} if self.path is None else {"ask": what, "path": self.path, **members}
        return json.loads(_native.query(self.owner._handle, self._text(question)))

    def kinded_copy(self) -> Any:
        return kinded(self.ask("copy"))

    @property
    def key(self) -> Key:
        return id(self.owner), self.item, self.path or ""

    def is_same(self, other: Place | None) -> bool:
        return other is not None and other.owner is self.owner and (other.item, other.path) == (self.item, self.path)

    def _text(self, members: Operation) -> str:
        return _encode(members if self.item is None else {**members, "item": self.item})


def kinded(found: dict[str, Any]) -> Any:
    """Plain dicts and lists of a "value", whose texts, counters and atoms keep their kinds when they are written again."""

    def convert(value: Any, path: str) -> Any:
        kind = found["as"].get(path)
        if kind is not None:
            return DocumentText(value) if kind == "text" else DocumentCounter(value) if kind == "counter" else frozen(value)
        if isinstance(value, dict):
            return {key: convert(each, path + step(key)) for key, each in value.items()}
        return [convert(each, f"{path}/{index}") for index, each in enumerate(value)] if isinstance(value, list) else value

    return convert(found["value"], "")


class _Read:
    """A value as it was read. `+` returns another one that remembers what was added, so `parent[key] += more` can send only that."""

    _origin: Place | None = None
    _reading: Reading | None = None
    _added: Any = None
    _keeps_kind = False  # a sum is a plain value otherwise

    def _take_addition(self, place: Place) -> Any:
        """What an assignment of this value to a place has to add there, or None."""
        if self._added is None or not place.is_same(self._origin) or (self._reading and not self._reading.use()):
            return None
        added, self._added, self._reading = self._added, None, Reading(place.key)
        return added

    def __iadd__(self, more: Any) -> Any:
        made = operator.add(self, more)
        if isinstance(made, _Read) and self._added is None:
            made._reading = Reading(None)  # `parent[key] += more` adds, whatever happens while `more` is computed
        return made

    def _place(self) -> Place:
        if self._origin is None:
            raise LookupError("this value is no longer in the document")
        return self._origin


class DocumentText(_Read, str):
    """The characters that a text of a document had when it was read."""

    @property
    def _typed(self) -> Typed | str:
        return Typed("text", str(self)) if self._added is None or self._keeps_kind else str(self)

    def splice(self, position: int, count: int, characters: str = "") -> None:
        """Replaces `count` characters of the text in the document, from a position on."""
        self._place().do("splice", at=position, count=count, text=characters)

    def __add__(self, more: str) -> str:
        made = DocumentText(str(self) + more)
        made._origin, made._reading, made._added = self._origin, self._reading, (self._added or "") + str(more)
        return made

    def __reduce__(self) -> Any:
        return str, (str(self),)


class DocumentCounter(_Read, int):
    """The number that a counter of a document had when it was read."""

    @property
    def _typed(self) -> Typed | int:
        return Typed("counter", int(self)) if self._added is None or self._keeps_kind else int(self)

    def add(self, amount: SupportsIndex = 1) -> int:
        """Adds to the counter in the document, and returns the new number."""
        return int(self._place().do("add", by=operator.index(amount))["value"])

    def __add__(self, amount: Any) -> Any:
        if not isinstance(amount, int):
            return NotImplemented
        made = DocumentCounter(int(self) + int(amount))
        made._origin, made._reading, made._added = self._origin, self._reading, (self._added or 0) + int(amount)
        return made

    def __sub__(self, amount: Any) -> Any:
        return self + -amount if isinstance(amount, int) else NotImplemented

    def __isub__(self, amount: Any) -> Any:
        return self.__iadd__(-amount) if isinstance(amount, int) else NotImplemented

    def __reduce__(self) -> Any:
        return int, (int(self),)
