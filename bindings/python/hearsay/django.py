# SPDX-License-Identifier: BSL-1.0
"""A cache backend for Django; see docs/guide/django.md.

    CACHES = {"default": {"BACKEND": "hearsay.django.Cache", "LOCATION": "/var/lib/mysite/cache"}}
"""
from __future__ import annotations

import contextlib
import inspect
import math
import os
import pickle
import sys
from collections.abc import Iterable, Mapping
from typing import Any, TypeVar

from asgiref.sync import sync_to_async
from django.core.cache.backends.base import DEFAULT_TIMEOUT, BaseCache
from django.core.exceptions import ImproperlyConfigured

from ._cache_folder import TIMEOUT
from ._cache_store import Store, store_for
from ._node import Node

MAX_BYTES = 128 << 20
_FIXED_OPTIONS = {"shared_dir", "data_dir", "key_dir", "keep_writer", "catch_up", "allow_insecure_network"}
_OPTIONS = ["MAX_BYTES", "MAX_ENTRIES", "WAIT_TIMEOUT", *sorted(inspect.signature(Node).parameters.keys() - _FIXED_OPTIONS)]
N = TypeVar("N", int, float)


class Cache(BaseCache):  # type: ignore[misc]
    """Every process reads its own copy. A write returns when it is in the folder, and all processes of that folder show it."""

    def __init__(self, location: str | os.PathLike[str], params: dict[str, Any]) -> None:
        super().__init__(params)
        if not isinstance(location, (str, os.PathLike)) or not os.path.isabs(location):
            raise ImproperlyConfigured(f"the LOCATION of a hearsay cache is the absolute path of a folder, not {location!r}")
        options = dict(params.get("OPTIONS", {}))
        self._limits = _positive(int, options, "MAX_ENTRIES", sys.maxsize), _positive(int, options, "MAX_BYTES", MAX_BYTES)
        options["WAIT_TIMEOUT"] = _positive(float, options, "WAIT_TIMEOUT", TIMEOUT)
        options.pop("CULL_FREQUENCY", None)  # any backend of Django takes it
        if unknown := sorted(options.keys() - _OPTIONS):
            raise ImproperlyConfigured(f"a hearsay cache has no option {unknown[0]!r}; its OPTIONS are {', '.join(_OPTIONS)}")
        self._location, self._options = os.path.normpath(location), options
        self._opened: Store | None = None

    @property
    def node(self) -> Node:
        """The node of this process, for further objects in the same folder."""
        return self._open().node

    def get(self, key: Any, default: Any = None, version: int | None = None) -> Any:
        """The value of a key, or `default` if the key is not there."""
        found = self._store.get(self._key(key, version))
        return pickle.loads(found) if isinstance(found, bytes) else default if found is None else found

    def has_key(self, key: Any, version: int | None = None) -> bool:
        """Whether the key is there."""
        return self._key(key, version) in self._store.entries

    def ttl(self, key: Any, version: int | None = None) -> float | None:
        """The seconds that are left. As in django-redis, None if the key stays, and 0 if it is not there."""
        try:
            return self._store.entries.ttl(self._key(key, version))
        except KeyError:
            return 0

    def set(self, key: Any, value: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> None:
        """Writes a value that expires after `timeout` seconds. With None it stays, and 0 deletes the key."""
        ttl = self._seconds(timeout)
        if ttl == 0:
            self.delete_many([key], version)
        else:
            self._store.set(self._key(key, version), _stored(value), ttl, self._limits)

    def set_many(self, data: Mapping[Any, Any], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> list[Any]:
        """Writes several values. Returns the keys that were not stored."""
        ttl = self._seconds(timeout)
        if ttl == 0:
            self.delete_many(data, version)
            return []
        dropped = self._store.put({self._key(key, version): _stored(value) for key, value in data.items()}, ttl, self._limits)
        return [key for key in data if dropped and self.make_key(key, version) in dropped]

    async def aset_many(self, data: Mapping[Any, Any], timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> list[Any]:
        """`set_many` for asyncio. Unlike the method of the base class, it waits once for all keys."""
        return list(await sync_to_async(self.set_many, thread_sensitive=True)(data, timeout, version))

    def add(self, key: Any, value: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        """Writes a value unless the key is there. Returns whether it has written."""
        ttl = self._seconds(timeout)
        if ttl == 0:
            return not self.has_key(key, version)
        return self._store.add(self._key(key, version), _stored(value), ttl, self._limits)

    def touch(self, key: Any, timeout: Any = DEFAULT_TIMEOUT, version: int | None = None) -> bool:
        """Gives a key a new timeout. Returns whether the key is there."""
        ttl = self._seconds(timeout)
        return self.delete(key, version) if ttl == 0 else self._store.touch(self._key(key, version), ttl)

    def incr(self, key: Any, delta: int = 1, version: int | None = None) -> int:
        """Adds to an int, and returns the new number. Concurrent increments all count. Raises ValueError for a missing key."""
        try:
            return self._store.add_to(self._key(key, version), delta)
        except KeyError:
            raise ValueError(f"Key '{key}' not found") from None

    async def aincr(self, key: Any, delta: int = 1, version: int | None = None) -> int:
        """`incr` for asyncio. The method of the base class reads and then sets, which would lose counts."""
        return int(await sync_to_async(self.incr, thread_sensitive=True)(key, delta, version))

    def delete(self, key: Any, version: int | None = None) -> bool:
        """Removes a key. Returns whether it was there."""
        return self._store.take(self._key(key, version))

    def delete_many(self, keys: Iterable[Any], version: int | None = None) -> None:
        """Removes several keys."""
        self._store.remove(self._key(key, version) for key in keys)

    async def adelete_many(self, keys: Iterable[Any], version: int | None = None) -> None:
        """`delete_many` for asyncio. It waits once for all keys."""
        await sync_to_async(self.delete_many, thread_sensitive=True)(keys, version)

    def clear(self) -> None:
        """Removes all entries."""
        self._store.clear()

    @property
    def _store(self) -> Store:
        store = self._open()
        store.folder.require_current()
        return store

    def _open(self) -> Store:
        if self._opened is None or self._opened.dropped:
            self._opened = store_for(self._location, self._options)
        return self._opened

    def _key(self, key: Any, version: int | None) -> str:
        made: str = self.make_key(key, version)
        self.validate_key(made)
        return made

    def _seconds(self, timeout: Any) -> float | None:
        seconds = self.default_timeout if timeout is DEFAULT_TIMEOUT else timeout
        return None if seconds is None else max(float(seconds), 0)


def _positive(kind: type[N], options: dict[str, Any], name: str, default: N) -> N:
    """Removes an option. It may be a text, as from the environment."""
    given = options.pop(name, default)
    with contextlib.suppress(TypeError, ValueError, OverflowError):
        if 0 < kind(given) < math.inf:
            return kind(given)
    raise ImproperlyConfigured(f"{name} has to be a number above 0, not {given!r}")


def _stored(value: Any) -> bytes | int:
    return value if type(value) is int else pickle.dumps(value, pickle.HIGHEST_PROTOCOL)
