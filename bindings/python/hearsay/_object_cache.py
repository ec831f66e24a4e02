# SPDX-License-Identifier: BSL-1.0
"""The objects that a Node has returned."""

from __future__ import annotations

import collections
import threading
import weakref
from typing import Any

Key = tuple[type, str, int]

MOST_RECENT = 8192


class ObjectCache:
    """Returns the same object for a name while the program holds it.

    It also holds the latest objects itself, because opening one takes longer than most calls. It lets go of the others, so that the node
    can drop those that are empty.
    """

    def __init__(self) -> None:
        self._all: weakref.WeakValueDictionary[Key, Any] = weakref.WeakValueDictionary()
        self._recent: collections.deque[Any] = collections.deque(maxlen=MOST_RECENT)
        self._adding = threading.RLock()  # a signal handler may open an object

    def find(self, key: Key) -> Any:
        return self._all.get(key)

    def keep(self, key: Key, made: Any) -> Any:
        """Returns the object with this key, which is `made` if there is none."""
        with self._adding:
            found = self._all.setdefault(key, made)
            if found is made:
                self._recent.append(made)
        return found

    def enter_child(self) -> None:
        self._adding = threading.RLock()
        for each in list(self._all.values()):
            each._enter_child()
