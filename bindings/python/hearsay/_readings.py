# SPDX-License-Identifier: BSL-1.0
"""Tells whether a text or a counter that the program has read is still the base of what it writes.

`parent[key] = old + more` only adds `more`, so that the changes of others stay. That is wrong if the program
has replaced or erased that key, or a dict or list around it, since it has read `old`.
"""
from __future__ import annotations

import threading
import weakref
from collections.abc import Iterator

Key = tuple[int, object, str]  # of a document or tree, its item, and a path


class _Content:
    is_overwritten = False


class _Held(threading.local):  # the writes of other threads count as those of other nodes
    def __init__(self) -> None:
        self.contents: weakref.WeakValueDictionary[Key, _Content] = weakref.WeakValueDictionary()


_held = _Held()


class Reading:
    """Belongs to a value that was read, and to all sums that begin with it."""

    def __init__(self, key: Key | None) -> None:
        """Without a key, nothing counts as an overwrite."""
        self._contents = [_held.contents.setdefault(each, _Content()) for each in _outwards(key)] if key else []
        self._is_used = False

    def use(self) -> bool:
        """Returns True at most once, and only if the place was not overwritten."""
        was_used, self._is_used = self._is_used, True
        return not was_used and not any(each.is_overwritten for each in self._contents)


def _outwards(key: Key) -> Iterator[Key]:
    owner, item, path = key
    while path:
        yield owner, item, path
        path = path.rpartition("/")[0]
    yield owner, item, ""


def any_held() -> bool:
    return bool(_held.contents)


def note_overwrite(key: Key) -> None:
    if content := _held.contents.pop(key, None):
        content.is_overwritten = True
