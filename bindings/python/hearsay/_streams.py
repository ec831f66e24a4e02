# SPDX-License-Identifier: BSL-1.0
"""Changes and events: as iterators, and for a function on a thread of its own."""
from __future__ import annotations

import json
import logging
import threading
import time
from collections.abc import Callable
from typing import Any, Generic, TypeVar

from . import _native
from ._errors import ClosedError, ForkError
from ._waiting import Seconds, seconds, start_thread, wait_until_readable

T = TypeVar("T")
log = logging.getLogger("hearsay")


class Stream(Generic[T]):
    """The changes of an object, or the events of a node, for `for` and `async for`. It ends when it or its node is closed.

    A `with` block closes it at the end.
    """

    def __init__(self, watch: _native.Watch, convert: Callable[[Any], T]) -> None:
        self._watch: _native.Watch | None = watch
        self._convert = convert
        self._inherited = False
        self._awaited = False

    def get(self, timeout: Seconds | None = None) -> T:
        """Returns the next item. Raises TimeoutError if there is none in time, and ClosedError at the end."""
        end = time.monotonic() + (float("inf") if timeout is None else seconds(timeout))
        watch = self._open()
        while (item := _native.watch_next(watch)) is None:
            left = end - time.monotonic()
            if left <= 0:
                raise TimeoutError(f"nothing has happened within {timeout} s")
            wait_until_readable(_native.watch_fd(watch), min(left, 86_400))
        return self._convert(json.loads(item))

    def fileno(self) -> int:
        """A descriptor for any event loop. When it is readable, call `get(0)`. Do not read or close it."""
        return _native.watch_fd(self._open())

    def close(self) -> None:
        """Ends the stream, also for those who wait for it."""
        watch, self._watch = self._watch, None
        if watch is not None:
            _native.watch_stop(watch)

    def __iter__(self) -> Stream[T]:
        return self

    def __next__(self) -> T:
        try:
            return self.get()
        except ClosedError:
            raise StopIteration from None

    def __aiter__(self) -> Stream[T]:
        return self

    async def __anext__(self) -> T:
        import asyncio  # takes long, and most programs do not need it

        if self._awaited:
            raise RuntimeError("another task waits for this stream: call changes() once for each task")
        self._awaited = True
        try:
            watch, loop = self._open(), asyncio.get_running_loop()
            while True:
                # Waits before it looks, so that a busy object does not keep the other tasks from running.
                readable = asyncio.Event()
                loop.add_reader(_native.watch_fd(watch), readable.set)
                try:
                    await readable.wait()
                finally:
                    loop.remove_reader(_native.watch_fd(watch))
                if (item := _native.watch_next(watch)) is not None:
                    return self._convert(json.loads(item))
        except ClosedError:
            raise StopAsyncIteration from None
        finally:
            self._awaited = False

    def __enter__(self) -> Stream[T]:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def _open(self) -> _native.Watch:
        watch = self._watch
        if self._inherited:
            raise ForkError("this stream belongs to the parent process: call changes() or events() again in this one")
        if watch is None:
            raise ClosedError("the stream is closed")
        return watch

    def _abandon(self) -> None:
        self._inherited = True
        self.close()


class ListenerThread(threading.Thread):
    """The thread of a Listener."""


class Listener:
    """Calls a function with each item of a stream, on a thread of its own, until it or its node is closed."""

    def __init__(self, stream: Stream[T], call: Callable[[T], object]) -> None:
        self._stream = stream
        self._thread = start_thread(lambda: self._run(stream, call), ListenerThread)

    def close(self) -> None:
        """Stops the calls, and waits for one that runs. The function itself may call this."""
        self._stream.close()
        self._join(None, threading.current_thread())

    def __enter__(self) -> Listener:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def _run(self, stream: Stream[T], call: Callable[[T], object]) -> None:
        while True:
            try:
                try:
                    item = stream.get()
                except (ClosedError, ForkError):  # a greenlet survives a fork
                    return
                call(item)
            except Exception:
                log.exception("the listener %r has failed", call)

    def _join(self, end: float | None, caller: threading.Thread) -> None:
        if self._thread is not None and self._thread is not caller:
            self._thread.join(None if end is None else max(end - time.monotonic(), 0))
