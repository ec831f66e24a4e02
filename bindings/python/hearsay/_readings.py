# SPDX-License-Identifier: BSL-1.0
"""Tells whether a text or a counter that the program has read is still the base of what it writes.

`parent[key] = old + more` only adds `more`, so that the changes of others stay. That is wrong if the program
has assigned something to that key since it has read `old`.
"""
from __future__ import annotations

import threading
import weakref


class _Content:
    is_overwritten = False


class _Held(threading.local):  # the writes of other threads count as those of other nodes
    def __init__(self) -> None:
        self.contents: weakref.WeakValueDictionary[object, _Content] = weakref.WeakValueDictionary()


_held = _Held()


class Reading:
    """Belongs to a value that was read, and to all sums that begin with it."""

    def __init__(self, key: object) -> None:
        self._content = _held.contents.setdefault(key, _Content())
        self._is_used = False

    def use(self) -> bool:
        """Returns True at most once, and only if the place was not overwritten."""
        was_used, self._is_used = self._is_used, True
        return not was_used and not self._content.is_overwritten


def any_held() -> bool:
    return bool(_held.contents)


def note_overwrite(key: object) -> None:
    if content := _held.contents.pop(key, None):
        content.is_overwritten = True
