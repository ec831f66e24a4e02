# SPDX-License-Identifier: BSL-1.0
"""Lets a node go on in child processes, and closes it when its process ends.

The threads and sockets of a node stay in the parent. So at its first use, a child starts a *worker*: a node that only dials out, and
whose seed is the parent. With `shared_dir`, it just opens the same folder. The child of a client is another client of the same server.

The child learns its options in one of three ways. After a fork, it has them in memory. The other start methods
of multiprocessing either pickle a Node, or run `Node(...)` again when they import the main module. Such a Node finds the options in the
settings that multiprocessing passes to each child: under the text of its own options, or under its place in the program.
"""
from __future__ import annotations

import atexit
import json
import multiprocessing
import multiprocessing.util
import os
import sys
from collections.abc import Callable
from types import FrameType
from typing import Any, NoReturn

from . import _native, _uwsgi
from ._errors import ClosedError, ForkError
from ._running import Options, Running, TokenSource
from ._streams import log
from ._waiting import Turns, interruptibly, start_thread, wait_until_readable

SEED_ANSWERS_MS = 2_000
PARENT_ANSWERS_MS = (100, 400, 1_500, 8_000)  # one wait after the other
ADDED_PEERS = "added peers"  # travels with the options of a worker
MOST_ADDED_PEERS = 256  # as many as a folder keeps

_open: dict[str, Link] = {}  # by token
_first_pid = _pid = os.getpid()


class Link:
    """Leads from a Node to the node of the library that runs for it in the current process."""

    def __init__(self, options: Options, token: str | None = None) -> None:
        self.token = token or os.urandom(16).hex()
        self.options = options
        self.is_child = token is not None
        self.worker: Options | None = None
        self.fetch_token: TokenSource | None = None
        self.closed = False
        self.starting = Turns()
        self.owner: Any = None  # the Node, which stays open when the program drops it
        self._running: Running | None = None
        self._quiet_ms: int | None = None  # for catching up; None is the default
        self._setting = ""
        self._place = self._module = ""  # see `_place_of_call`

    def open(self, quiet_ms: int | None) -> None:
        """Starts the node, unless multiprocessing is still preparing this process."""
        self._quiet_ms = quiet_ms
        text = json.dumps(self.options)
        taken = {each._setting for each in list(_open.values())}
        self._setting = next(name for number in range(len(taken) + 1) if (name := f"hearsay {number} {text}") not in taken)
        if place := _place_of_call():
            # A child that has seeds or an address finds its cluster by itself, and may be meant to have other options.
            chain, self._module = place
            chain += text if self.options.get("seeds") or "listen" in self.options else ""
            taken = {each._place for each in list(_open.values()) if each._module == self._module}
            self._place = next(name for number in range(len(taken) + 1) if (name := f"hearsay {number} at {chain}") not in taken)
        if _is_importing():
            self.keep()
        else:
            self.running()

    def keep(self) -> None:
        _open[self.token] = self

    @property
    def is_running(self) -> bool:
        return self._running is not None

    def running(self) -> Running:
        if self._running is None:
            with self.starting:
                if self._running is None:
                    self._running = self._start()
                    if self._setting:
                        _settings()[self._setting] = self.worker
                    if self._place:
                        _settings().setdefault(self._place, (os.getpid(), self.token, self.worker))
                    self.keep()
                    _exit.renew()
        return self._running

    def pass_on_peer(self, endpoint: str) -> None:
        """A shared folder forgets an added peer with its last process, which can end before a child starts its own node."""
        if self.worker is not None and "shared_dir" in self.worker and endpoint not in self.worker.setdefault(ADDED_PEERS, []):
            self.worker[ADDED_PEERS] = [*self.worker[ADDED_PEERS], endpoint][-MOST_ADDED_PEERS:]

    def flush(self) -> None:
        if self._running is not None:
            self._running.flush()

    def finish(self) -> None:
        """Before `os._exit`, a worker, or a process of a shared folder, leaves. Any other node only delivers its updates, since that
        call may stand for a crash.
        """
        if self._running is not None and not self.closed:
            if self.is_child or self._running.role["interchangeable"]:
                self.close()
            else:
                self._running.deliver()

    def close(self, leaving: bool | None = None) -> bool:
        """By default, a node leaves unless it has a data folder, with which it will return."""
        with self.starting:
            self.closed = True
        running = self._running
        done = running is None or running.close(not running.role["resumes"] if leaving is None else leaving)
        if _open.pop(self.token, None) and not self.is_child:
            _settings().pop(self._setting, None)
            if self.token in _settings().get(self._place, ()):
                del _settings()[self._place]
        return done

    def _start(self) -> Running:
        if self.closed:
            raise ClosedError("the node is closed")
        creator, _, worker = _settings().get(self._place, (os.getpid(), None, None))
        if not self.is_child and creator != os.getpid():
            self.is_child, self.worker = True, worker
        if not self.is_child and self._setting in _settings():
            self.is_child, self.worker = True, _settings()[self._setting]
        if self.is_child:
            return self._start_worker()
        if _is_importing() and not self.options.get("seeds") and not {"shared_dir", "server"} & self.options.keys():
            raise ForkError("a child of multiprocessing cannot use the node of its parent while it imports the main module: "
                            "move this use below `if __name__ == '__main__':`")
        made = Running(self.options, self.fetch_token)
        try:
            self.worker = made.info("worker")
            seeds = self.options.get("server") or made.info("self")["seeds"]  # also those that the library has added
            quiet_ms = self._quiet_ms if self._quiet_ms is not None else SEED_ANSWERS_MS if seeds and not made.role["resumes"] else 0
            if quiet_ms and not interruptibly(lambda: _native.node_catch_up(made.handle, quiet_ms, -1)):
                log.warning("no %s has answered with the shared data within %g s, so this node begins without it: %s",
                            made.role["source"], quiet_ms / 1000, seeds)
        except BaseException:
            start_thread(lambda: made.close(leaving=False))
            raise
        return made

    def _start_worker(self) -> Running:
        if self.worker is None:
            raise ForkError("a child process cannot join the node of its parent if that has the option key_dir, or cannot be dialled: "
                            "use a secret, or create a Node in the child")
        if self.worker.get("token") == "watch" and self.fetch_token is None:
            raise ForkError("a child process needs the function for tokens, which cannot be pickled: define it at the top of a module")
        options = dict(self.worker)
        added = options.pop(ADDED_PEERS, [])
        made = Running(options, self.fetch_token)
        try:
            for seed in added:
                _native.node_add_peer(made.handle, seed)
            if made.role["interchangeable"]:
                return made
            # Without the parent's data, the child would read empty objects, and nobody would get its updates.
            others = [seed for seed in self.options.get("seeds", []) if seed not in self.worker["seeds"] and seed != "lan"]
            for seeds in ([], others):
                for seed in seeds:
                    _native.node_add_peer(made.handle, seed)
                for quiet_ms in PARENT_ANSWERS_MS:
                    if interruptibly(lambda: _native.node_catch_up(made.handle, quiet_ms, -1)):
                        return made
                    # The parent has not found its cluster. Like that parent, the child begins nevertheless.
                    if not seeds and made.info("_role")["cannot_catch_up"]:
                        return made
                if not others:
                    break
            if made.role["source"] == "server":
                raise ForkError(f"a child process gets its data from the server, and none answers at {self.worker['server']}")
            raise ForkError(f"the node of the parent process does not answer at {self.worker['seeds'][0]}: keep it open until its "
                            "children have started, or create a Node in the child")
        except BaseException:
            start_thread(lambda: made.close(leaving=False))
            raise

    def _enter_child(self) -> None:
        self.starting = Turns()
        running, self._running = self._running, None
        if running is not None:
            self.is_child = True
            running.abandon()
        self.owner._enter_child()


def known(token: str) -> Link | None:
    return _open.get(token)


def _settings() -> dict[str, Any]:
    settings: dict[str, Any] = getattr(multiprocessing.current_process(), "_config", {})
    return settings


def _place_of_call() -> tuple[str, str] | None:
    """The lines that lead from the code of a module to this call, and the name of that module. A child that imports the same file gets the
    same lines, whatever it calls the module, and however it computes the options.
    """
    lines: list[str] = []
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        lines.append(f"{os.path.realpath(frame.f_code.co_filename)}:{frame.f_lineno}:{frame.f_lasti}")
        if frame.f_code.co_name == "<module>":
            return " ".join(lines), str(frame.f_globals.get("__name__"))
        frame = frame.f_back
    return None


def _is_importing() -> bool:
    return bool(getattr(multiprocessing.current_process(), "_inheriting", False))


def _close_all() -> None:
    for each in reversed(list(_open.values())):
        each.close()


def _close_at_exit() -> None:
    # Older functions of `atexit` run later than this one. And while one thread ends a worker of uWSGI, the others still take requests.
    serves_on = multiprocessing.parent_process() is None
    for each in reversed(list(_open.values())):
        if not (serves_on and each.is_running and each.running().outlive_interpreter()):
            each.close()


def _end_at_sigterm(descriptor: int) -> None:
    process = os.getpid()
    wait_until_readable(descriptor)
    if os.getpid() != process:  # a greenlet survives a fork
        return
    try:
        _close_all()
    finally:
        _native.die_of_sigterm()


def _exit_in_order(status: int) -> NoReturn:
    """Takes the place of `os._exit`, with which servers such as RQ end the process of each job. The application never sees that call."""
    try:
        for each in reversed(list(_open.values())):
            each.finish()
    finally:
        _exit.at_once(status)


class _Exit:
    """The finalizer of this process. It runs where multiprocessing skips `atexit`, and after its children have ended."""

    def __init__(self) -> None:
        self.finalizer: multiprocessing.util.Finalize | None = None
        self.at_once: Callable[[int], NoReturn] = os._exit
        self.wraps = False
        self.diverted_in = 0  # the process whose SIGTERM closes its nodes
        multiprocessing.util.register_after_fork(self, _Exit.renew)

    def renew(self) -> None:
        if not any(each.is_running for each in list(_open.values())):
            return
        if not self.wraps:
            self.wraps, self.at_once, os._exit = True, os._exit, _exit_in_order
        if self.finalizer is None or not self.finalizer.still_active():
            self.finalizer = multiprocessing.util.Finalize(None, _close_at_exit, exitpriority=-100)
        # A Pool ends its workers with SIGTERM, also at the end of a `with` block whose tasks are all done. So these leave in order.
        if multiprocessing.parent_process() is not None and self.diverted_in != os.getpid():
            self.diverted_in = os.getpid()
            read, write = os.pipe()
            if start_thread(lambda: _end_at_sigterm(read)):
                _native.divert_sigterm(write)


_exit = _Exit()


def _before_fork() -> None:
    for each in list(_open.values()):
        each.flush()


def _in_parent() -> None:
    for each in list(_open.values()):
        if _uwsgi.is_master() and each.is_running and each.running().role["interchangeable"]:  # the fork has stopped its node
            each._enter_child()


def _in_child() -> None:
    global _pid
    if _pid == os.getpid():  # os.fork calls this in both ways
        return
    _pid = os.getpid()
    _exit.finalizer = None
    for each in list(_open.values()):
        each._enter_child()


def _at_exit() -> None:
    # After a plain fork, multiprocessing can fail before its finalizers, since it tries to join the children of the parent.
    if os.getpid() != _first_pid:
        _close_at_exit()


os.register_at_fork(before=_before_fork, after_in_parent=_in_parent, after_in_child=_in_child)
_native.call_after_forks(_in_child)
atexit.register(_at_exit)
