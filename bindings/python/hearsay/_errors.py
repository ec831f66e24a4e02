# SPDX-License-Identifier: BSL-1.0
"""The exceptions for which Python has no class of its own."""


class Error(Exception):
    """The base of hearsay's own exceptions. The package also raises those of Python:

    - TypeError, KeyError, IndexError: as for the types of Python.
    - LookupError: an element of a document or an item of a tree is gone.
    - TimeoutError: `sync`, or `get` of a stream, has waited in vain.
    - ValueError: a wrong option, or a string or name that is too long.
    - OverflowError: a count beyond 64 bits.
    - OSError: a port, a file or a data folder cannot be opened.
    - PermissionError: a write to a space that the node may only read.
    - RuntimeError: the node lacks an option that the call needs.
    """

    __module__ = "hearsay"


class ClosedError(Error, ValueError):
    """The node or the stream is closed. After `Node.close`, a write raises this, but objects can still be read."""

    __module__ = "hearsay"


class ForkError(Error, RuntimeError):
    """A child process cannot use what it has from its parent, or cannot join the node of its parent."""

    __module__ = "hearsay"


class StorageError(Error, OSError):
    """Updates cannot be saved, because the data folder does not work."""

    __module__ = "hearsay"


class DiscardedError(StorageError):
    """An erasure or a restore has discarded updates that it had not seen. The node and its folder go on working.

    The message names the object. `Node.sync` raises this once, or else `Node.leave` returns False.
    """

    __module__ = "hearsay"


# By the statuses of hearsay.h.
_CLASSES: dict[int, type[Exception]] = {1: LookupError, 2: TimeoutError, 3: ValueError, 4: TypeError, 5: ValueError, 6: OverflowError,
                                        8: StorageError, 9: OSError, 10: ClosedError, 11: ForkError, 12: MemoryError,
                                        14: PermissionError}


def error_for(status: int, message: str) -> Exception:
    kind = _CLASSES.get(status, RuntimeError)
    if kind is StorageError and message.startswith("erased: "):
        return DiscardedError(message.removeprefix("erased: "))
    return kind(message)
