# SPDX-License-Identifier: BSL-1.0
"""Removes any one key of a set or a map, in constant time on average."""
from collections.abc import Callable
from typing import Any, TypeVar

from . import _native
from ._shared import Shared

T = TypeVar("T")


def pop_any(shared: Shared[Any], take: Callable[[str], T | None]) -> T | None:
    """Returns the first result of `take(key)` that is not None, or None if there is no key.

    One copy of the keys serves as many calls. The table of the library would not do: finding its first key means passing all removed ones.
    """
    left: list[str] = shared.__dict__.setdefault("_keys_to_pop", [])
    while True:
        try:
            key = left.pop()
        except IndexError:
            if not _native.size(shared._handle):
                return None
            left.extend(reversed(_native.entries(shared._handle)))
        else:
            if (taken := take(key)) is not None:
                return taken
