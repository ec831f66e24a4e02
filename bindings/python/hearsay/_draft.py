# SPDX-License-Identifier: BSL-1.0
"""A copy of a part of a document, whose changes become one update."""
from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ._json_values import assignment, is_scalar, members_for, step
from ._place import DocumentCounter, DocumentText, Operation, Place, kinded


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


def _amount(before: object, after: object) -> int | None:
    """What `+=` or `-=` has added to a counter. The assignment of a small result would let the counter begin again."""
    if not isinstance(before, DocumentCounter) or not isinstance(after, DocumentCounter):
        return None
    amount = int(after) - int(before)
    return amount if amount == after._added and abs(after) < abs(amount) < 2**63 else None


def _addition(counter: Place, amount: int) -> Operation:
    return counter.operation("add", by=amount, only_if={counter.path: "counter"})


class Draft:
    """Recognizes the dicts and lists of the copy by their identity, so that each change reaches the element that was read."""

    def __init__(self, place: Place, value: Any, ids: Any, guard: Operation) -> None:
        self.value = value
        self._place = place
        # An assignment would create an erased record again, with only the changed fields. New records of a collection stay.
        if isinstance(value, dict) and place.path and any(type(each) is not dict for each in value.values()):
            guard = {"only_if": {place.path: "map"}}
        self._guard = guard
        self._before = value.copy()
        self._parts: dict[Any, Draft] = {}
        names = self._names = [] if isinstance(value, dict) else ids_in(ids)
        for key, each in _entries(value):
            if type(each) in (dict, list):
                steps, inner = (step(key), (ids or {}).get(key)) if isinstance(value, dict) else (f"/~@{names[key][0]}", names[key][1])
                self._parts[key] = Draft(place.below(steps), each, inner, guard)

    @staticmethod
    def of(place: Place) -> Draft:
        found = place.ask("draft")
        if "" in found["as"] or not isinstance(found["value"], (dict, list)):
            raise TypeError(f"only a dict or a list can be edited, and this is {found['value']!r}")
        guard = {"only_if": {place.path: "list"}} if isinstance(found["value"], list) else {}
        return Draft(place, kinded(found), found["ids"], guard)

    def operations(self) -> Iterator[Operation]:
        members_for(self.value)  # refuses a value that contains itself
        self._keep_kinds()
        return self._changes()

    def _keep_kinds(self) -> None:
        """An entry stays a counter or a text after `+=`, also if its dict or list is written again in another place."""
        for part in self._parts.values():
            part._keep_kinds()
        before = dict(_entries(self._before))
        for key, each in _entries(self.value):
            if isinstance(each, (DocumentCounter, DocumentText)) and each._added is not None and type(before.get(key)) is type(each):
                self.value[key] = type(each)(each)  # the program may have put the same object into other entries, which stay plain
                vars(self.value[key]).update(vars(each), _keeps_kind=True)

    def _changes(self) -> Iterator[Operation]:
        return self._key_changes() if isinstance(self.value, dict) else self._element_changes()

    def _key_changes(self) -> Iterator[Operation]:
        before, after = self._before, self.value
        for key, part in self._parts.items():
            if after.get(key) is part.value:
                yield from part._changes()
            else:
                before[key] = part._original()
        keys = [key for key in {**before, **after} if key not in before or key not in after or _differ(before[key], after[key])]
        amounts = {key: amount for key in keys if (amount := _amount(before.get(key), after.get(key)))}
        yield from (_addition(self._place.below(step(key)), amount) for key, amount in amounts.items())
        if keys := [key for key in keys if key not in amounts]:
            old, new = ({key: each[key] for key in keys if key in each} for each in (before, after))
            yield self._place.operation("assign", **assignment(old, new), **self._guard)

    def _element_changes(self) -> Iterator[Operation]:
        after, sources = self.value, self._sources()
        kept = [each for each in sources if each is not None]
        for index in kept:
            if index in self._parts:
                yield from self._parts[index]._changes()
        gone = sorted(set(range(len(self._before))) - set(kept))
        before = {index: self._parts[index]._original() if index in self._parts else self._before[index] for index in gone}
        guard: Operation = {}
        if len(after) == len(self._before) and all(each in (None, index) for index, each in enumerate(sources)):
            guard = {"only_if": {self._place.path: "list"}}  # like other assignments, these go with an erased record
            if gone and all(type(each) in (int, float) for each in after + self._before):  # a point wins or loses as a whole
                yield self._place.operation("assign", **assignment(self._before, after), **self._guard)
                return
            are_flags = all(type(each) is bool for each in self._before + after)
            for index in [each for each in gone if are_flags or self._stays(before[each], after[each])]:
                sources[index] = index
                place, old = self._element(index), before.pop(index)
                if amount := _amount(old, after[index]):
                    yield _addition(place, amount)
                else:
                    yield place.operation("assign", **assignment(old, after[index]))
        yield from (self._element(index).operation("erase") for index in before)
        if kept != sorted(kept):
            yield self._place.operation("reorder", ids=[self._names[index][0] for index in kept])
        waiting: list[int] = []
        for index, source in enumerate([*sources, -1]):
            if source is None:
                waiting.append(index)
                continue
            for each in waiting:
                where = {} if source == -1 else {"seen": [self._names[source][0]]}
                yield self._place.below(f"/{each}" if where else "/-").operation("insert", **members_for(after[each]), **where, **guard)
            waiting = []

    def _stays(self, old: Any, new: Any) -> bool:
        """Whether a new value goes into the old element at its index, and so ends with a concurrent erase of that.

        That is wrong after `remove` and `append`, which a plain list does not tell from an assignment.
        """
        if isinstance(old, dict) and isinstance(new, dict):
            return bool(old.get("id", 0) == new.get("id", 1))
        is_cell = str(self._place.path).rpartition("/")[2].startswith("~@") and is_scalar(old) and is_scalar(new)
        return is_cell or isinstance(old, (DocumentCounter, DocumentText))

    def _sources(self) -> list[int | None]:
        """For each element, its index when it was read. Of equal scalars, one that has kept its index comes first."""
        def name(value: object) -> object:
            return id(value) if type(value) in (dict, list) else repr(members_for(value))

        old, new = [name(each) for each in self._before], [name(each) for each in self.value]
        stayed = {index for index, each in enumerate(new) if len(old) == len(new) and old[index] == each}
        left: dict[object, list[int]] = {}
        for index in reversed(range(len(old))):
            if index not in stayed:
                left.setdefault(old[index], []).append(index)
        return [index if index in stayed else left[each].pop() if left.get(each) else None for index, each in enumerate(new)]

    def _element(self, index: int) -> Place:
        return self._place.below(f"/~@{self._names[index][0]}")

    def _original(self) -> Any:
        for key, part in self._parts.items():
            self._before[key] = part._original()
        return self._before
