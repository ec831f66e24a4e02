# SPDX-License-Identifier: BSL-1.0
"""A JSON document, and a tree of them."""
from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

from . import _native
from ._json_values import members_for
from ._keyed import Change
from ._parts import DocumentMap, Parent
from ._place import Place
from ._shared import Shared
from ._streams import Listener, Stream

if TYPE_CHECKING:
    from ._node import Node

Objects = list[dict[str, Any]]


class Document(Shared[Objects], DocumentMap):
    """Any JSON value, used as a dict. Its dicts and lists are live, so `plan["shop"]["open"] = True` changes it.

    `changes` reports JSON Patches (RFC 6902). A patch that replaces the path "" has the whole value, as the first one does.
    """

    _kind = 7

    def __init__(self, node: Node, name: str) -> None:
        Shared.__init__(self, node, name)
        DocumentMap.__init__(self, Place(self), Parent())
        self._remembers = False
        self._open_steps = 0

    @property
    def root(self) -> Any:
        """The whole value, also if it is no dict. It can be assigned."""
        return self if self._holder.ask("kind")["kind"] == "map" else self._read(self._holder)

    @root.setter
    def root(self, value: object) -> None:
        if value is not self:
            self._replace(value) if self.root is self else self._write((self._holder, value))

    def copy(self) -> Any:
        return DocumentMap.copy(self)

    def patch(self, operations: Objects) -> None:
        """Applies a JSON Patch as one update: all of it, or nothing."""
        members = members_for(operations)
        if "as" in members:
            raise TypeError("a patch holds plain JSON: assign texts, counters and atoms instead")
        Place(self, path=None).do("patch", patch=members["value"])

    def undo(self) -> None:
        """Takes the last step of this process back, and leaves what others have written. Needs `document(name, undo=True)`."""
        Place(self, path=None).do("undo")

    def redo(self) -> None:
        """Repeats the step that `undo` has taken back last."""
        Place(self, path=None).do("redo")

    @property
    def can_undo(self) -> bool:
        """Whether there is a step for `undo`."""
        return bool(Place(self, path=None).ask("history")["can_undo"])

    @property
    def can_redo(self) -> bool:
        """Whether there is a step for `redo`."""
        return bool(Place(self, path=None).ask("history")["can_redo"])

    @contextlib.contextmanager
    def step(self) -> Iterator[None]:
        """Joins the updates within it to one step for `undo`. Otherwise, each update is a step."""
        if self._open_steps == 0:
            Place(self, path=None).do("begin_step")
        self._open_steps += 1
        try:
            yield
        finally:
            self._open_steps -= 1
            if self._open_steps == 0:
                Place(self, path=None).do("end_step")

    def _remember(self) -> None:
        self._remembers = True
        if "_handle" in self.__dict__:
            self._prepare(self._handle)

    def _prepare(self, handle: _native.Object) -> None:
        if self._remembers:
            _native.apply(handle, '{"do": "remember"}')

    def _item(self, news: dict[str, Any]) -> Objects:
        return list(news["patch"])


class TreeItem:
    """An item of a tree, its root or its trash. The id is the same on every node. An item that is gone raises LookupError."""

    def __init__(self, tree: Tree, id: str) -> None:
        self.tree = tree
        """The tree that has this item."""
        self.id = id
        """The id with which `Tree.item` finds this item."""

    @property
    def value(self) -> Any:
        """Its document: a live dict or list, or any other JSON value. It can be changed in place, and assigned."""
        return self.tree._read(Place(self.tree, self.id))

    @value.setter
    def value(self, value: object) -> None:
        self.tree._write((Place(self.tree, self.id), value))

    @property
    def parent(self) -> TreeItem:
        """The item of which this one is a child. That may be the root or the trash."""
        return TreeItem(self.tree, self._place.ask("parent"))

    @property
    def children(self) -> tuple[TreeItem, ...]:
        """The children at this moment, in their order."""
        return tuple(TreeItem(self.tree, each) for each in self._place.ask("children"))

    def add(self, value: object, position: int | None = None) -> TreeItem:
        """Inserts a child, by default as the last one."""
        made = Place(self.tree, path=None).do("insert", parent=self.id, **_at(position), **members_for(value))
        return TreeItem(self.tree, made["value"])

    def move(self, parent: TreeItem, position: int | None = None) -> None:
        """Moves it with all below it, also out of the trash. Raises ValueError if the parent is within it."""
        self._place.do("move", parent=parent.id, **_at(position))

    def erase(self) -> None:
        """Moves it to the trash."""
        self._place.do("erase")

    def __eq__(self, other: object) -> bool:
        return isinstance(other, TreeItem) and other.tree is self.tree and other.id == self.id

    def __hash__(self) -> int:
        return hash(self.id)

    def __repr__(self) -> str:
        return f"<hearsay.TreeItem {self.id} of {self.tree.name!r}>"

    @property
    def _place(self) -> Place:
        return Place(self.tree, self.id, None)


def _at(position: int | None) -> dict[str, int]:
    return {} if position is None else {"at": position}


class Tree(Shared[Objects], Parent):
    """JSON values with ordered children. Concurrent moves never make a cycle, and never double or lose an item.

    `changes` reports what `copy` returns.
    """

    _kind = 8

    def __init__(self, node: Node, name: str) -> None:
        Shared.__init__(self, node, name)
        Parent.__init__(self)

    @property
    def root(self) -> TreeItem:
        """The parent of the items at the top level."""
        return self.item("root")

    @property
    def trash(self) -> TreeItem:
        """The parent of the erased items, until `empty_trash` destroys them."""
        return self.item("trash")

    def item(self, id: str) -> TreeItem:
        """The item with this id. If there is none, using the result raises LookupError."""
        return TreeItem(self, id)

    def orphans(self) -> list[TreeItem]:
        """The items whose parent has not arrived yet, or was destroyed while they were put into it.

        See docs/guide/documents.md#a-tree.
        """
        return [self.item(each) for each in Place(self, path=None).ask("orphans")]

    def empty_trash(self) -> None:
        """Destroys the items in the trash."""
        Place(self, path=None).do("empty_trash")

    def copy(self) -> Objects:
        """The items below the root, each before its children, as dicts with "id", "parent" and "value"."""
        return list(self.root._place.ask("items"))

    def item_changes(self) -> Stream[Change[dict[str, Any]]]:
        """Like `changes`, but reports only the items that have changed, by id.

        Each has "parent", "value", and an "order" among its siblings.
        """
        return self.node._link.running().stream(_native.watch_items(self._handle), Change._of)

    def on_item_change(self, listener: Callable[[Change[dict[str, Any]]], object]) -> Listener:
        """Calls a function with each item of `item_changes`, like `on_change`."""
        return self.node._link.running().listen(self.item_changes(), listener)

    def _item(self, news: dict[str, Any]) -> Objects:
        return list(news["values"]["value"])
