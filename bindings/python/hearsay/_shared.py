# SPDX-License-Identifier: BSL-1.0
"""What the objects of all kinds have in common."""
from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, ClassVar, Generic, TypeVar

from . import _native
from ._streams import Listener, Stream
from ._waiting import interruptibly

if TYPE_CHECKING:
    from ._node import Node

Item = TypeVar("Item")


class _Opener:
    """Opens the object when its `_handle` is read for the first time in a process. Later reads do not get here."""

    def __get__(self, shared: Shared[Any], owner: object = None) -> _native.Object:
        node = shared.node._link.running().handle
        handle = interruptibly(lambda: _native.open_object(node, shared._kind, shared.name))
        shared._prepare(handle)
        shared.__dict__["_handle"] = handle
        return handle


class Shared(Generic[Item]):
    """An object of a node. Any number of threads may use it. `Item` is what it reports after a change."""

    _kind: ClassVar[int]  # as in hearsay.h
    _handle = _Opener()

    def __init__(self, node: Node, name: str) -> None:
        self.node = node
        """The node that has opened this object."""
        self.name = name
        """The name of this object."""

    def changes(self) -> Stream[Item]:
        """Reports the whole content, and then all changes, also by this process or by a TTL. A slow reader skips states."""
        return self.node._link.running().stream(_native.watch_object(self._handle), self._item)

    def on_change(self, listener: Callable[[Item], object]) -> Listener:
        """Calls a function with each item of `changes`, on a thread of its own. Its exceptions are logged."""
        return self.node._link.running().listen(self.changes(), listener)

    def copy(self) -> Any:
        """The content at one moment, as a plain value of Python."""
        raise NotImplementedError

    def __repr__(self) -> str:
        return f"<hearsay.{type(self).__name__} {self.name!r}: {self.copy()!r}>"

    def __reduce__(self) -> Any:
        raise TypeError(f"{self.name!r} is shared, and cannot be pickled or copied: its method copy() returns the content")

    def _item(self, news: dict[str, Any]) -> Item:
        raise NotImplementedError

    def _prepare(self, handle: _native.Object) -> None:
        """Takes a new handle, before any write."""

    def _reopen(self) -> tuple[Any, ...]:
        """How multiprocessing passes the object to another process."""
        return self.node._object, (type(self), self.name)

    def _enter_child(self) -> None:
        self.__dict__.pop("_handle", None)
