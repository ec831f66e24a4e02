# SPDX-License-Identifier: BSL-1.0
"""A copy of a part of a document, whose changes become one update."""
from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ._json_values import assignment, members_for, step
from ._place import Operation, Place, kinded


def ids_in(entries: list[Any]) -> list[tuple[str, Any]]:
    """The id of each element, and the ids within it. hearsay/document/detail/element_ids.hpp has their form."""
    found, writer, counter = [], "", 0
    for each in entries:
        name, inner = each if isinstance(each, list) else (each, None)
        writer, counter = (writer, counter + name) if isinstance(name, int) else (name.split(":")[0], int(name.split(":")[1]))
        found.append((f"{writer}:{counter}", inner))
    return found


def _entries(container: Any) -> list[tuple[Any, Any]]:
    return list(container.items() if isinstance(container, dict) else enumerate(container))


def _differ(a: object, b: object) -> bool:
    return a is not b and repr(members_for(a)) != repr(members_for(b))  # 1 is not 1.0


class Draft:
    """Recognizes the dicts and lists of the copy by their identity, so that each change reaches the element that was read."""

    def __init__(self, place: Place, value: Any, ids: Any) -> None:
        self.value = value
        self._place = place
        self._before = value.copy()
        self._parts: dict[Any, Draft] = {}
        names = [] if isinstance(value, dict) else ids_in(ids)
        for key, each in _entries(value):
            if type(each) in (dict, list):
                steps, inner = (step(key), (ids or {}).get(key)) if isinstance(value, dict) else (f"/~@{names[key][0]}", names[key][1])
                self._parts[key] = Draft(place.below(steps), each, inner)

    @staticmethod
    def of(place: Place) -> Draft:
        found = place.ask("draft")
        if "" in found["as"] or not isinstance(found["value"], (dict, list)):
            raise TypeError(f"only a dict or a list can be edited, and this is {found['value']!r}")
        return Draft(place, kinded(found), found["ids"])

    def operations(self) -> Iterator[Operation]:
        """The changes of the parts come first. Their elements are then equal to those of the copy."""
        members_for(self.value)  # refuses a value that contains itself
        return self._changes()

    def _changes(self) -> Iterator[Operation]:
        before, after = self._before, self.value
        kept = {id(each) for _, each in _entries(after)}
        for key, part in self._parts.items():
            if after.get(key) is part.value if isinstance(after, dict) else id(part.value) in kept:
                yield from part._changes()
            else:
                before[key] = part._original()
        if isinstance(after, dict):
            keys = [key for key in {**before, **after} if key not in before or key not in after or _differ(before[key], after[key])]
            before, after = ({key: each[key] for key in keys if key in each} for each in (before, after))
        if len(before) != len(after) or (bool(after) if isinstance(after, dict) else any(map(_differ, before, after))):
            yield self._place.operation("assign", **assignment(before, after))

    def _original(self) -> Any:
        for key, part in self._parts.items():
            self._before[key] = part._original()
        return self._before
