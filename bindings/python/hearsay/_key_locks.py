# SPDX-License-Identifier: BSL-1.0
"""Locks for keys, among all threads and processes of a shared folder.

Each key belongs to one of some empty files, and the lock is a `flock` of that file. So it ends with a killed process. A holder sets the
time of the file while it runs, which tells a long queue from a stopped process.
"""
from __future__ import annotations

import contextlib
import fcntl
import os
import time
import zlib
from collections.abc import Iterator

from ._errors import StorageError

STRIPES = 256  # all versions have to agree on this number, and on the hash
STOPPED_AFTER = 5  # seconds

_open: dict[int, bool] = {}  # by descriptor: whether it holds its lock


@contextlib.contextmanager
def locked(folder: str, key: str, timeout: float, required: bool = True) -> Iterator[None]:
    """Raises TimeoutError behind a stopped holder, or after the timeout. Unless the lock is `required`, the caller goes on without it."""
    stripe = str(zlib.crc32(key.encode(errors="surrogatepass")) % STRIPES)
    try:
        file = _open_stripe(folder, stripe)
    except OSError as error:
        raise StorageError(f"cannot lock {key!r} in {folder}/locks: {error.strerror}") from error
    try:
        _open[file] = False
        if _acquire(file, timeout, required):
            _open[file] = True
            os.utime(file)
        elif required:
            raise TimeoutError(f"{key!r} is unchanged, because another process holds the lock {folder}/locks/{stripe}. "
                               "If that process is stopped, continue it or kill it; `lslocks` names it")
        yield
    finally:
        if _open.pop(file, None) is not None:
            fcntl.flock(file, fcntl.LOCK_UN)  # a child that is just being forked has a copy
            os.close(file)


def show_life() -> None:
    """Call it at least every second of a wait."""
    for file, holds in list(_open.items()):
        if holds:
            with contextlib.suppress(OSError):  # its thread has closed it
                os.utime(file)


def _acquire(file: int, timeout: float, required: bool) -> bool:
    """Polls, because a blocking `flock` has no timeout, and would stop all greenlets."""
    began = alive = time.monotonic()
    touched = None
    while True:
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        now = time.monotonic()
        if touched != (touched := os.fstat(file).st_mtime_ns):
            alive = now
        if now >= min(alive + STOPPED_AFTER, began + timeout):
            return False
        # A wrong clock can mislead this. A new holder has set the time of the file by now.
        if not required and now - alive > 0.1 and time.time() - touched / 1e9 > STOPPED_AFTER:
            return False
        time.sleep(0.001 * len(_open) + (now - alive) / 100)  # all waiters of a process together look once a millisecond


def _open_stripe(folder: str, stripe: str) -> int:
    with contextlib.suppress(FileNotFoundError):
        return os.open(f"{folder}/locks/{stripe}", os.O_RDONLY | os.O_NOFOLLOW)
    with contextlib.suppress(FileExistsError):
        os.mkdir(f"{folder}/locks", 0o700)
    locks = os.open(f"{folder}/locks", os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        _give_away(locks, folder)
        with contextlib.suppress(FileExistsError), open(os.open(stripe, os.O_CREAT | os.O_EXCL, 0o600, dir_fd=locks)) as made:
            _give_away(made.fileno(), folder)
        return os.open(stripe, os.O_RDONLY | os.O_NOFOLLOW, dir_fd=locks)
    finally:
        os.close(locks)


def _give_away(made: int, folder: str) -> None:
    """What root creates belongs to the owner of the data, as with `create_file`."""
    if os.geteuid() == 0:
        owner = os.stat(folder)
        with contextlib.suppress(FileNotFoundError):
            owner = owner if owner.st_uid != 0 else os.lstat(f"{folder}/state.sqlite")
        with contextlib.suppress(PermissionError):
            os.fchown(made, owner.st_uid, owner.st_gid)


def _after_fork() -> None:
    while _open:
        os.close(_open.popitem()[0])


os.register_at_fork(after_in_child=_after_fork)
