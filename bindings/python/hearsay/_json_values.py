# SPDX-License-Identifier: BSL-1.0
"""Values of Python on their way into a document, and atoms on their way out."""
from __future__ import annotations

import operator
from collections import UserList
from collections.abc import Mapping
from typing import Any, NamedTuple, NoReturn, SupportsIndex

_LEVELS = 260  # more than a document and an atom in it can have


class Typed(NamedTuple):
    """A value that merges in another way than its type suggests."""

    kind: str
    value: Any


def as_text(characters: str = "") -> Typed:
    """For a document: a string that several people edit."""
    return Typed("text", characters)


def as_counter(start: SupportsIndex = 0) -> Typed:
    """For a document: a number to which everybody adds."""
    return Typed("counter", operator.index(start))


def as_atom(value: object) -> Typed:
    """For a document: a list or a dict that is only replaced as a whole, such as a point or a colour."""
    return Typed("atom", value)


def step(key: object) -> str:
    """One step of a JSON Pointer."""
    if not isinstance(key, str):
        raise TypeError(f"the keys of a document are strings, not {key!r}")
    return "/" + key.replace("~", "~0").replace("/", "~1")


def members_for(value: object) -> dict[str, Any]:
    """The members "value" and "as" of an operation. json.dumps alone would change keys and large numbers silently."""
    kinds: dict[str, str] = {}

    def plain(part: object, path: str, levels: int, in_atom: bool) -> object:
        if levels > _LEVELS:
            raise ValueError("the value is too deep for a document, or contains itself")
        part = getattr(part, "_typed", part)  # what was read from a document keeps its kind
        if isinstance(part, Typed):
            if not in_atom:
                kinds[path] = part.kind
            return plain(part.value, path, levels + 1, in_atom or part.kind == "atom")
        if isinstance(part, int) and not -2**63 <= part < 2**64:
            raise OverflowError(f"a number in a document has 64 bits, and {part} has more")
        if part is None or isinstance(part, (str, int, float)):
            return part
        if isinstance(part, Mapping):
            return {key: plain(each, path + step(key), levels + 1, in_atom) for key, each in part.items()}
        if isinstance(part, (list, tuple, UserList)):
            return [plain(each, f"{path}/{index}", levels + 1, in_atom) for index, each in enumerate(part)]
        raise TypeError(f"a document holds JSON, and a {type(part).__name__} is none")

    members = {"value": plain(value, "", 0, False)}
    return {**members, "as": kinds} if kinds else members


def assignment(before: object, value: object) -> dict[str, Any]:
    """The members of an operation that leads from one value to another."""
    read = members_for(before)
    return {**members_for(value), "before": read["value"], **({"before_as": read["as"]} if "as" in read else {})}


def is_scalar(value: object) -> bool:
    """Whether JSON has this value as it is."""
    return -2**63 <= value < 2**64 if type(value) is int else value is None or type(value) in (str, float, bool)


def _refuse(*arguments: object, **keywords: object) -> NoReturn:
    raise TypeError("this is an atom of a document: assign a new one with as_atom()")


def _frozen_class(base: type, mutators: str) -> Any:
    members: dict[str, object] = dict.fromkeys(mutators.split(), _refuse)
    members["__reduce__"] = lambda self: (base, (base(self),))
    members["_typed"] = property(lambda self: Typed("atom", base(self)))
    return type(base.__name__, (base,), members)


_FrozenList = _frozen_class(list, "__setitem__ __delitem__ __iadd__ __imul__ append clear extend insert pop remove reverse sort")
_FrozenDict = _frozen_class(dict, "__setitem__ __delitem__ __ior__ clear pop popitem setdefault update")


def frozen(value: Any) -> Any:
    """A value that refuses changes, which would not reach the document."""
    if isinstance(value, list):
        return _FrozenList(map(frozen, value))
    return _FrozenDict({key: frozen(each) for key, each in value.items()}) if isinstance(value, dict) else value
