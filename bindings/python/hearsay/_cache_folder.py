# SPDX-License-Identifier: BSL-1.0
"""All for which a cache waits in its shared folder."""
from __future__ import annotations

import contextlib
import math
import os
import time
from collections.abc import Iterator, Mapping
from typing import Any

from . import _key_locks
from ._errors import StorageError
from ._node import Node

TIMEOUT = 30  # seconds
NOTICE = 1  # seconds; see `folder_lease::notice`


class Folder:
    """`options` are those of the node, and WAIT_TIMEOUT."""

    def __init__(self, path: str, options: Mapping[str, Any]) -> None:
        of_node = dict(options)
        self.path = os.path.realpath(path)  # as in the node
        self.timeout: float = of_node.pop("WAIT_TIMEOUT", TIMEOUT)
        self.may_have_peers = bool(of_node)
        self.node = Node(shared_dir=path, **of_node)
        self._looked = self._gave_up = -math.inf
        self._looker = 0  # a process

    def sync(self) -> None:
        steps = math.ceil(self.timeout)
        for _ in range(steps - 1):
            with contextlib.suppress(TimeoutError):
                return self.node.sync(timeout=self.timeout / steps)
            _key_locks.show_life()
        self.node.sync(timeout=self.timeout / steps)

    def require_current(self) -> None:
        """Returns when this process shows all writes that have returned. The calls right after a timeout do not wait again."""
        began = time.monotonic()
        # A child has yet to start its node. Under a lock, that could take so long that others take it for stopped.
        if 0 <= began - self._looked < NOTICE and self._looker == os.getpid():
            return
        while True:
            now, problems = time.monotonic(), self.node.health()
            doubts = [each.text for each in problems if (each.about, each.name) == ("peer", "keeper")]
            if not doubts:
                self._looked, self._looker = now, os.getpid()
                return
            self._restore()
            if now >= began + self.timeout or began < self._gave_up + NOTICE:
                self._gave_up = now
                raise StorageError("; ".join(doubts + [each.text for each in problems if each.about == "storage"]))
            _key_locks.show_life()
            time.sleep(0.01)

    @contextlib.contextmanager
    def locked(self, key: str, required: bool = True) -> Iterator[None]:
        """The holder sees the writes of all earlier holders, since each of them syncs before it lets go."""
        self._restore()
        with _key_locks.locked(self.path, key, self.timeout if required else min(self.timeout, _key_locks.STOPPED_AFTER), required):
            self.require_current()
            yield

    def _restore(self) -> None:
        if not os.path.isdir(self.path):
            self.sync()  # brings back a folder that was removed
