# SPDX-License-Identifier: BSL-1.0
"""Times, and waits that Ctrl-C interrupts and that let other greenlets run."""
import contextlib
import datetime
import math
import os
import select
import signal
import sys
import threading
import time
from collections.abc import Callable
from typing import Any, Generic, TypeVar

T = TypeVar("T")
Seconds = float | datetime.timedelta


def seconds(span: Seconds) -> float:
    if isinstance(span, datetime.timedelta):
        return span.total_seconds()
    if not isinstance(span, (int, float)):
        raise TypeError(f"expected a number of seconds or a timedelta, but got {span!r}")
    return span


def timeout_ms(timeout: Seconds | None) -> int:
    """None is no limit."""
    return -1 if timeout is None else math.ceil(min(max(seconds(timeout), 0), 1e15) * 1000)


def ttl_ms(ttl: Seconds | None) -> int:
    """None is no TTL."""
    if ttl is None:
        return 0
    if not seconds(ttl) > 0:
        raise ValueError(f"a TTL has to be more than 0 seconds, not {ttl!r}; None means that the key stays")
    return timeout_ms(ttl)


def _start_real_thread(start: Callable[[], object]) -> None:
    """Under uWSGI, the thread blocks all signals, since the handlers crash on a thread that they do not know. Elsewhere it does not,
    since the processes that a listener starts would inherit that.
    """
    before = signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals() - {signal.SIGSEGV}) if "uwsgi" in sys.modules else None
    try:
        start()
    finally:
        if before is not None:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)


def start_thread(work: Callable[[], object], kind: type[threading.Thread] = threading.Thread) -> threading.Thread | None:
    """Returns None if no thread can start, as while the interpreter ends."""
    thread = kind(target=work, name="hearsay", daemon=True)
    try:
        if has_greenlets():  # others run during this call, and need the signals
            thread.start()
        else:
            _start_real_thread(thread.start)
    except RuntimeError:
        return None
    return thread


class Turns:
    """A lock whose holder may wait. One of `threading` would not do if it is older than the patches of gevent, as under
    gunicorn's --preload.

    It is reentrant, because a signal handler may close a node.
    """

    def __init__(self) -> None:
        self._holder: dict[None, int] = {}
        self._depth = 0

    def __enter__(self) -> None:
        me = threading.get_ident()
        while self._holder.setdefault(None, me) != me:
            time.sleep(0.001)
        self._depth += 1

    def __exit__(self, *error: object) -> None:
        self._depth -= 1
        if self._depth == 0:
            self._holder.clear()


def wait_until_readable(descriptor: int, timeout: float | None = None) -> None:
    """Looks the functions up each time, since gevent and eventlet replace them."""
    if hasattr(select, "poll"):
        _poll(select, descriptor, timeout)
        return
    # This is eventlet, which can wake a greenlet for nothing after a fork.
    select.select([descriptor], [], [], timeout)
    while timeout is None and not _poll(sys.modules["eventlet.patcher"].original("select"), descriptor, 0):
        select.select([descriptor], [], [])


def _poll(module: Any, descriptor: int, timeout: float | None) -> bool:
    waiting = module.poll()
    waiting.register(descriptor, module.POLLIN)
    return bool(waiting.poll(None if timeout is None else timeout * 1000))


def _start_of_real_threads() -> Any:
    """The original `start_new_thread` if gevent or eventlet has turned threads into greenlets, and otherwise None."""
    gevent, eventlet = sys.modules.get("gevent.monkey"), sys.modules.get("eventlet.patcher")
    if gevent and gevent.is_module_patched("threading"):
        return gevent.get_original("_thread", "start_new_thread")
    if eventlet and eventlet.is_monkey_patched("thread"):
        return eventlet.original("_thread").start_new_thread
    return None


def has_greenlets() -> bool:
    return _start_of_real_threads() is not None


class _Call(Generic[T]):
    """Carries the outcome of some work from one thread to another."""

    def __init__(self, work: Callable[[], T], done: Callable[[], object]) -> None:
        self._work, self._done = work, done
        self._results: list[T] = []
        self._errors: list[BaseException] = []

    def run(self) -> None:
        try:
            self._results.append(self._work())
        except BaseException as error:
            self._errors.append(error)
        self._done()

    def outcome(self) -> T:
        if self._errors:
            raise self._errors.pop()
        return self._results.pop()


def cooperatively(work: Callable[[], T]) -> T:
    """Calls the library. Other greenlets run meanwhile. The thread pool of eventlet would not do, since it hangs after a fork."""
    start = _start_of_real_threads()
    if start is None:
        return work()
    read, write = os.pipe()

    def wake() -> None:
        with contextlib.suppress(BrokenPipeError):  # the greenlet was killed
            os.writev(write, [b"."])  # gevent and eventlet replace `write` and `close` by functions that need their loop
        os.closerange(write, write + 1)

    call = _Call(work, wake)
    try:
        try:
            _start_real_thread(lambda: start(call.run, ()))
        except RuntimeError:  # the interpreter ends
            call.run()
        wait_until_readable(read)
    finally:
        os.close(read)
    return call.outcome()


def interruptibly(work: Callable[[], T]) -> T:
    """Python handles no signal while its main thread is in the library. So that thread only waits for another one."""
    if has_greenlets() or threading.current_thread() is not threading.main_thread():
        return cooperatively(work)
    done = threading.Lock()
    done.acquire()
    call = _Call(work, done.release)
    if not start_thread(call.run):
        return work()
    done.acquire()
    return call.outcome()
