# SPDX-License-Identifier: BSL-1.0
"""Times, and waits that Ctrl-C interrupts."""
import datetime
import math
import threading
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")
Seconds = float | datetime.timedelta


def seconds(time: Seconds) -> float:
    if isinstance(time, datetime.timedelta):
        return time.total_seconds()
    if not isinstance(time, (int, float)):
        raise TypeError(f"expected a number of seconds or a timedelta, but got {time!r}")
    return time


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


def start_thread(work: Callable[[], object], kind: type[threading.Thread] = threading.Thread) -> threading.Thread | None:
    """Returns None if no thread can start, as while the interpreter ends."""
    thread = kind(target=work, name="hearsay", daemon=True)
    try:
        thread.start()
    except RuntimeError:
        return None
    return thread


def interruptibly(work: Callable[[], T]) -> T:
    """Python handles no signal while its main thread is in the library. So that thread only waits for another one."""
    if threading.current_thread() is not threading.main_thread():
        return work()
    results: list[T] = []
    errors: list[BaseException] = []
    done = threading.Lock()
    done.acquire()

    def run() -> None:
        try:
            results.append(work())
        except BaseException as error:
            errors.append(error)
        done.release()

    if not start_thread(run):
        return work()
    done.acquire()
    if errors:
        raise errors.pop()
    return results.pop()
