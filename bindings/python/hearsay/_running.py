# SPDX-License-Identifier: BSL-1.0
"""The start and the end of a node within one process."""
from __future__ import annotations

import atexit
import inspect
import json
import logging
import sys
import threading
import time
import weakref
from collections.abc import Callable
from typing import Any, TypeVar

from . import _native, _uwsgi
from ._errors import ClosedError, DiscardedError
from ._streams import Listener, ListenerThread, Stream, log
from ._waiting import cooperatively, has_greenlets, interruptibly, start_thread

T = TypeVar("T")
Options = dict[str, Any]
TokenSource = Callable[[], str]
DELIVERY_MS = 2_000
SHORT_WAIT_MS = 100  # Ctrl-C can wait that long, which spares most calls of `sync` a thread
LISTENERS_END = 5.0  # seconds for which `close` waits for listeners that run


def _log_line(line: dict[str, Any]) -> None:
    if "missed" in line:
        log.warning("%d lines of the log were dropped", line["missed"])
    level = logging.INFO if line.get("info") else logging.WARNING
    log.log(level, "%s", line["text"].removeprefix("hearsay: "))


def _in_time(wait: Callable[[], None]) -> bool:
    try:
        wait()
    except TimeoutError:
        return False
    return True


class _StopsWhenReleased:
    """As an argument of a function of `atexit`, it stops a node after all these functions, and before Python destroys its modules."""

    def __init__(self, node: _native.Node) -> None:
        self._node = node

    def __del__(self) -> None:
        _native.node_stop(self._node)


class Running:
    """A node of the library, with its streams and their threads."""

    def __init__(self, options: Options, fetch_token: TokenSource | None = None) -> None:
        text = json.dumps({**options, "log": "stderr" if _uwsgi.is_master() else "watch"})
        self.handle = handle = interruptibly(lambda: _native.node_open(text))
        self.role: dict[str, Any] = self.info("_role")  # as it was at the start; role_traits.hpp describes it
        self._streams: weakref.WeakSet[Stream[Any]] = weakref.WeakSet()
        self._listeners: weakref.WeakSet[Listener] = weakref.WeakSet()  # each is alive as long as its thread
        self._changing = threading.RLock()  # a signal handler may close the node
        self._logger: Listener | None = None
        if _uwsgi.is_master():
            _uwsgi.prepare_master(handle, self.role["interchangeable"])
        else:
            _native.stop_before_sigterm(handle)
            self._logger = Listener(self.stream(_native.watch_log(handle), lambda line: line), _log_line)
        if fetch_token is not None:  # it outlives the other listeners, since the last updates may need a token
            fetch = fetch_token
            Listener(self.stream(_native.watch_tokens(handle), lambda request: request), lambda _: self._pass_token(fetch))
        self._closer = threading.Lock()
        self._closed = threading.Event()
        self._handed_over = False
        self._unheard: dict[object, DiscardedError] = {}  # by the call of `sync`, until a caller gets them

    def info(self, topic: str) -> Any:
        return json.loads(_native.node_info(self.handle, topic))

    def stream(self, watch: _native.Watch, convert: Callable[[Any], T]) -> Stream[T]:
        made = Stream(watch, convert)
        with self._changing:
            self._streams.add(made)
        return made

    def listen(self, stream: Stream[T], call: Callable[[T], object]) -> Listener:
        if not callable(call) or inspect.iscoroutinefunction(call):
            raise TypeError(f"a listener has to be a plain function, not {call!r}; with asyncio, use `async for` over changes()")
        with self._changing:
            made = Listener(stream, call)
            self._listeners.add(made)
        return made

    def sync(self, copies: int, timeout_ms: int) -> None:
        """After Ctrl-C or a timeout of gevent, the wait goes on without its caller. The next call then raises its DiscardedError."""
        call = object()

        def wait(milliseconds: int) -> None:
            try:
                _native.node_sync(self.handle, copies, milliseconds)
            except DiscardedError as error:
                self._unheard[call] = error
                raise

        try:
            if has_greenlets() or 0 <= timeout_ms <= SHORT_WAIT_MS:
                interruptibly(lambda: wait(timeout_ms))
            elif not _in_time(lambda: wait(SHORT_WAIT_MS)):
                interruptibly(lambda: wait(max(timeout_ms - SHORT_WAIT_MS, -1)))
        except DiscardedError:
            self._unheard.pop(call, None)
            raise
        if lost := self._take_unheard():
            raise DiscardedError(lost)

    def sync_internally(self, copies: int, timeout_ms: int) -> None:
        """A wait that the program has not asked for. It leaves a DiscardedError to the next one."""
        self.info(f"_sync [{copies}, {timeout_ms}]")

    def flush(self) -> None:
        """Makes the last updates part of what a new peer asks for."""
        try:
            copies = self.info("_role")["copies_for_child"]
            self.sync_internally(copies or 2, DELIVERY_MS if copies else 0)  # even a wait that ends at once makes the batch
        except (OSError, ClosedError, RuntimeError):
            pass  # a slow or broken disk does not matter for that

    def deliver(self) -> None:
        """Waits briefly until the last updates would survive this process."""
        try:
            if not self.info("_role")["standalone"]:
                self.sync_internally(self.role["copies_to_survive"], DELIVERY_MS)
        except ClosedError:
            pass
        except OSError as error:
            log.warning("the process ends before its last updates are safe: %s", error)

    def close(self, leaving: bool) -> bool:
        """Returns whether the node has left, and another member has confirmed its updates."""
        caller = threading.current_thread()
        try:
            if not self._closer.acquire(blocking=False):
                if not isinstance(caller, ListenerThread):  # the first caller waits for those
                    self._closed.wait()
            elif has_greenlets():  # only a greenlet can wait for the listeners
                self._end(leaving, caller)
            else:
                interruptibly(lambda: self._end(leaving, caller))
        except BaseException:
            start_thread(self._stop)  # after Ctrl-C, nobody wants to wait for a peer
            raise
        return self._handed_over

    def outlive_interpreter(self) -> bool:
        """Lets a node with a shared folder stop only after all functions of `atexit`. Returns False if it has to be closed now."""
        if not self.role["interchangeable"] or self._logger is None or not _native.stop_after_interpreter():
            return False
        self._end_listeners(threading.current_thread(), self._logger)
        self.deliver()
        # Usually, it stops when no thread can run Python any more. But gunicorn's worker for gevent closes its listening socket
        # again when Python destroys the modules, and the node may have reused that descriptor.
        if "gunicorn.workers.ggevent" in sys.modules:
            atexit.register(id, _StopsWhenReleased(self.handle))
        return True

    def abandon(self) -> None:
        """In a child process, closes the descriptors of the parent's streams."""
        for each in list(self._streams):
            each._abandon()

    def _take_unheard(self) -> str:
        return "; ".join({str(error) for call in list(self._unheard) if (error := self._unheard.pop(call, None))})

    def _pass_token(self, fetch: TokenSource) -> None:
        token = ""
        try:
            found: object = fetch()
            if not isinstance(found, str) or "\0" in found:
                raise TypeError(f"the function for tokens has to return a str with a token, not {type(found).__name__}")
            token = found
        except Exception as error:  # to be offline is normal, and needs no traceback
            log.warning("the function for tokens has failed: %r", error)
        _native.node_set_token(self.handle, token)

    def _end_listeners(self, caller: threading.Thread, *others: Listener) -> None:
        """They end before the node. They may still write, and the interpreter can abort if it ends while one of them prints."""
        with self._changing:
            listeners = [*self._listeners, *others]
        for each in listeners:
            each._stream.close()
        end = time.monotonic() + LISTENERS_END
        for each in listeners:
            each._join(end, caller)

    def _end(self, leaving: bool, caller: threading.Thread) -> None:
        try:
            self._end_listeners(caller)
            if leaving:
                self._handed_over = cooperatively(lambda: _native.node_leave(self.handle))
                if not self._handed_over:
                    log.warning("no other member has confirmed the last updates of this node, or some were discarded or damaged")
            if lost := self._take_unheard():
                self._handed_over = False
                log.warning("%s", lost)
        except ClosedError:
            pass  # stopped after Ctrl-C
        finally:
            self._stop()

    def _stop(self) -> None:
        cooperatively(lambda: _native.node_stop(self.handle))
        if self._logger is not None:
            self._logger._join(time.monotonic() + LISTENERS_END, threading.current_thread())
        self._closed.set()
