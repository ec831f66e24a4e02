# SPDX-License-Identifier: BSL-1.0
"""The class Node."""
from __future__ import annotations

import dataclasses
import inspect
import json
import os
import pickle
from collections.abc import Callable, Iterable, Mapping
from multiprocessing.reduction import ForkingPickler
from typing import Any, Literal, TypeVar, cast

from . import _native, _processes
from ._counters import Counter, Counters
from ._document import Document, Tree
from ._maps import BytesMap, ExpiringMap, Map
from ._merged import Merged
from ._object_cache import ObjectCache
from ._running import Options, TokenSource
from ._set import Set
from ._shared import Shared
from ._streams import Listener, Stream
from ._text import Text
from ._waiting import Seconds, interruptibly, timeout_ms, ttl_ms

T = TypeVar("T")
S = TypeVar("S", bound=Shared[Any])
Path = str | os.PathLike[str]


@dataclasses.dataclass(frozen=True)
class Member:
    """A node of the cluster."""

    id: str
    """The id of its process, which is `Node.id` there."""
    name: str
    """Its name, which is unique in the cluster."""
    endpoint: str
    """The endpoint that it advertises."""
    status: Literal["alive", "suspect"]
    """Whether it answers, or is suspected to have failed."""
    tags: dict[str, str]
    """The tags that it has set."""

    @property
    def is_leaf(self) -> bool:
        """Whether it only dials out, as a worker process or a device behind a NAT does."""
        return "hearsay.via" in self.tags


@dataclasses.dataclass(frozen=True)
class Event:
    """Something that has happened to a node; see docs/operating/events.md."""

    kind: str
    """What has happened, such as "member_died"."""
    peer: str
    """The id of the node that the event concerns."""
    name: str
    """The name of the object or member, if the event concerns one."""
    text: str
    """A description for people."""
    missed: int = 0
    """How many events before this one were dropped, because nobody has read them; see docs/reference/limits.md#c-and-python."""


@dataclasses.dataclass(frozen=True)
class Problem:
    """Something that is wrong at the moment."""

    about: Literal["object", "peer", "member", "clock", "storage"]
    """What kind of thing has the problem."""
    name: str
    """The name of that thing."""
    text: str
    """A description for people."""


@dataclasses.dataclass(frozen=True)
class ObjectInfo:
    """An object of the cluster. Its kind is None if only C++ can open it."""

    name: str
    """The name under which nodes open the object."""
    kind: str | None
    """Its kind, such as "counter"; see docs/guide/kinds.md."""
    type: str
    """The name of its data type."""


class Node:
    """A member of a cluster. It runs until it is closed, or until the program ends.

    Any thread may use it. In a child process, it goes on as a node of its own that joins the parent.
    """

    def __init__(self, *, seeds: Iterable[str] | str = (), secret: str | None = None, listen: str | None = None,
                 name: str | None = None, data_dir: Path | None = None, tags: Mapping[str, str] | None = None,
                 catch_up: Seconds | None = None, advertise: str | None = None, cluster: str | None = None,
                 secret_file: Path | None = None, key_dir: Path | None = None, allow_insecure_network: bool = False,
                 keep_writer: bool = False, keep_removals_days: int | None = None, no_writer_reuse: bool = False,
                 shared_dir: Path | None = None, server: Iterable[str] | str | None = None, space: str | None = None,
                 token: str | TokenSource | None = None, token_file: Path | None = None, ca_file: Path | None = None) -> None:
        """Starts a node. The package reads no environment variable.

        - `seeds`: the nodes to contact. Each is `tcp://HOST:PORT` with an address or a host name (docs/operating/containers.md#names),
          or `lan` (docs/operating/lan.md).
        - `secret`, `secret_file`: the secret that all nodes share (docs/guide/keys.md#one-secret). It turns on encryption. By default,
          a node without it or `key_dir` stays on its machine.
        - `key_dir`: a folder of keys from `hearsay --keys FOLDER keys join` (docs/operating/program.md#on-several-machines), instead
          of a secret. No two nodes may share one.
        - `listen`: the endpoint on which the node accepts connections. The default is a free port of 127.0.0.1. With a secret, keys
          or the seed `lan`, it is port 7400 of all addresses, or one of the next ports (docs/guide/python.md#nodes).
        - `data_dir`: the folder in which the node stores its data. Only one node can use it. By default, the data is only in memory.
        - `shared_dir`: such a folder for any number of processes, which then share their data (docs/guide/processes.md).
        - `server`, `space`, `token`, `token_file`, `ca_file`: make the node the client of a space, in place of seeds
          (docs/guide/spaces.md). `token` is a string, or a plain function that returns one.
        - `catch_up`: the constructor waits for the data of a seed, and gives up when nothing arrives for so long. 0 does not wait.
          The default is 2 s if the node has a seed or a server, and no folder. Otherwise it is 0.
        - `name`, `tags`, `advertise`, `cluster`, `allow_insecure_network`, `keep_writer`, `keep_removals_days`, `no_writer_reuse`: as
          for the programs (docs/operating/options.md).
        """
        if inspect.iscoroutinefunction(token) or not (token is None or isinstance(token, str) or callable(token)):
            raise TypeError(f"token has to be a str, or a plain function that returns one, not {type(token).__name__}")
        paths = {"data_dir": data_dir, "secret_file": secret_file, "key_dir": key_dir, "shared_dir": shared_dir,
                 "token_file": token_file, "ca_file": ca_file}
        options: Options = {"seeds": [seeds] if isinstance(seeds, str) else list(seeds), "secret": secret, "listen": listen, "name": name,
                            "tags": tags and dict(tags), "advertise": advertise, "cluster": cluster, "keep_writer": keep_writer,
                            "allow_insecure_network": allow_insecure_network, "keep_removals_days": keep_removals_days,
                            "no_writer_reuse": no_writer_reuse, "space": space, "token": "watch" if callable(token) else token,
                            "server": [server] if isinstance(server, str) else None if server is None else list(server),
                            **{option: os.fspath(path) for option, path in paths.items() if path is not None}}
        self._attach(_processes.Link({option: value for option, value in options.items() if value is not None}))
        self._link.fetch_token = token if callable(token) else None
        self._link.open(None if catch_up is None else timeout_ms(catch_up))

    # Objects. Each method creates the object if there is none. Objects of different kinds may have the same name.

    def counter(self, name: str) -> Counter:
        """A number that goes up and down."""
        return self._object(Counter, name)

    def counters(self, name: str) -> Counters:
        """Numbers by key."""
        return self._object(Counters, name)

    def set(self, name: str) -> Set:
        """A set of strings."""
        return self._object(Set, name)

    def map(self, name: str) -> Map:
        """Strings by key."""
        return self._object(Map, name)

    def expiring_map(self, name: str, ttl: Seconds | None = None) -> ExpiringMap:
        """Strings by key, each with an optional TTL. Assignments through the result get this one."""
        return self._object(ExpiringMap, name, ttl_ms(ttl))

    def bytes_map(self, name: str, ttl: Seconds | None = None) -> BytesMap:
        """Like `expiring_map`, for bytes of up to 8 MiB. For other languages, it is the expiring map of this name."""
        return self._object(BytesMap, name, ttl_ms(ttl))

    def text(self, name: str) -> Text:
        """A text that several people edit."""
        return self._object(Text, name)

    def document(self, name: str, *, undo: bool = False) -> Document:
        """Any JSON value, whose dicts and lists merge at every depth. With `undo`, it remembers the changes of this process from now on."""
        found = self._object(Document, name)
        if undo:
            found._remember()
        return found

    def tree(self, name: str) -> Tree:
        """JSON values with ordered children, which several people move at once."""
        return self._object(Tree, name)

    def merged(self, name: str, merge: Callable[[T, T], T], empty: Callable[[], Any]) -> Merged[T]:
        """A JSON value with a merge function of your own. It is the set of this name for other languages."""
        made: Merged[T] = self._objects.keep((Merged, name, 0), Merged(self, name, merge, empty))
        made._merge, made._empty = merge, empty
        return self._opened(made)

    def objects(self) -> list[ObjectInfo]:
        """The objects that have content, whether this process has opened them or not."""
        return [ObjectInfo(**each) for each in self._info("objects")]

    def erase(self, name: str) -> None:
        """Erases the objects with this name on every node. They can be used again at once."""
        self._call(_native.node_erase, name)

    # The cluster

    @property
    def id(self) -> str:
        """The id of this process among the members."""
        return str(self._info("self")["id"])

    @property
    def endpoint(self) -> str:
        """What other nodes can use as a seed, unless this node only dials out, as with `shared_dir`."""
        return str(self._info("self")["endpoint"])

    @property
    def online(self) -> bool:
        """Set it to False to take the node off the network. Its updates then wait."""
        return bool(self._info("self")["online"])

    @online.setter
    def online(self, online: bool) -> None:
        self._call(_native.node_set_online, bool(online))

    def members(self) -> list[Member]:
        """The current members as this node sees them, itself included."""
        return [Member(**each) for each in self._info("members")]

    def set_tags(self, tags: Mapping[str, str]) -> None:
        """Replaces the tags that the other members see."""
        self._call(_native.node_set_tags, json.dumps(dict(tags)))

    def forget(self, name: str) -> None:
        """Removes a dead member on all nodes, so that majorities no longer count it. Raises ValueError for any other name."""
        self._call(_native.node_forget, name)

    def add_peer(self, endpoint: str) -> None:
        """Contacts another node as if it were a seed."""
        self._call(_native.node_add_peer, endpoint)
        self._link.pass_on_peer(endpoint)

    def events(self) -> Stream[Event]:
        """The events from now on, such as members that join or die."""
        running = self._link.running()
        return running.stream(_native.watch_events(running.handle), lambda item: Event(**item))

    def on_event(self, listener: Callable[[Event], object]) -> Listener:
        """Calls a function with each of `events`, on a thread of its own. Its exceptions are logged."""
        return self._link.running().listen(self.events(), listener)

    def health(self) -> list[Problem]:
        """All current problems. Empty if there are none."""
        return [Problem(**each) for each in self._info("health")]

    def status(self) -> dict[str, Any]:
        """What `hearsay status --json` prints: problems, members, objects and the disk. Waits up to 250 ms for other members.

        docs/operating/monitoring.md#json describes the result.
        """
        return dict(self._info("status"))

    def stats(self) -> dict[str, int]:
        """The numbers of peers and objects, and of the frames and bytes that the node has sent and received since its start."""
        return dict(self._info("stats"))

    # Waiting and ending

    def sync(self, copies: int | Literal["majority"] | None = None, timeout: Seconds | None = 10) -> None:
        """Waits until so many members, this one included, have the updates of this process. Raises TimeoutError.

        By default, the updates then survive this process: they are on its disk, or without `data_dir`, at one other member. With
        `shared_dir`, they are in that folder, and all its processes show them. See docs/guide/durability.md#sync.

        Raises DiscardedError once if another node has erased or restored an object without having seen some of the updates.
        """
        if copies is None:
            copies = self._link.running().role["copies_to_survive"]
        if copies != "majority" and (not isinstance(copies, int) or copies < 1):
            raise ValueError(f"copies has to be a number from 1 on or 'majority', not {copies!r}")
        self._link.running().sync(copies if isinstance(copies, int) else 0, timeout_ms(timeout))

    def catch_up(self, quiet: Seconds = 2, timeout: Seconds | None = None) -> bool:
        """Waits until this node has the data of a peer that has caught up itself.

        Returns False if nothing has arrived for the time `quiet`, or after `timeout`. A node that has caught up
        once returns True at once, also if it has been cut off since. See docs/guide/node.md#wait-for-data.
        """
        return self._call(_native.node_catch_up, timeout_ms(quiet), timeout_ms(timeout))

    def export_to(self, file: Path) -> None:
        """Writes all objects to a new file. Needs a folder. Raises StorageError if it had to leave something out.

        See docs/operating/backups.md.
        """
        self._call(_native.node_export, os.fspath(file))

    def import_from(self, file: Path) -> None:
        """Merges the objects of a file that `export_to` has written."""
        self._call(_native.node_import, os.fspath(file))

    def restore_from(self, file: Path, name: str | None = None) -> None:
        """Puts the objects with this name, or all in the file, back as they were, on every node."""
        self._call(_native.node_restore, os.fspath(file), *([] if name is None else [name]))

    def leave(self) -> bool:
        """Closes the node, and tells the others that it will not return. Returns whether one of them has confirmed its updates."""
        return self._link.close(leaving=True)

    def close(self) -> None:
        """Ends listeners and streams, and saves the last updates or hands them over. Objects can still be read afterwards.

        It waits up to 5 s for listeners that are running.
        """
        self._link.close()

    @property
    def closed(self) -> bool:
        """Whether `close` or `leave` has been called."""
        return self._link.closed

    def __enter__(self) -> Node:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<hearsay.Node {'closed' if self.closed else self.endpoint if self._link.is_running else 'not started'}>"

    def __reduce__(self) -> Any:
        raise TypeError("a Node cannot be copied, and only multiprocessing can pickle it")

    def _attach(self, link: _processes.Link) -> None:
        self._link = link
        self._objects = ObjectCache()
        link.owner = self

    def _enter_child(self) -> None:
        self._objects.enter_child()

    def _object(self, kind: type[S], name: str, ttl: int = 0) -> S:
        found = self._objects.find((kind, name, ttl))
        if found is None:
            made = kind(self, name)
            made.__dict__["_ttl"] = ttl
            found = self._objects.keep((kind, name, ttl), self._opened(made))
        return cast(S, found)

    def _opened(self, shared: S) -> S:
        if self._link.is_running:
            shared._handle  # reports a wrong name now
        return shared

    def _info(self, topic: str) -> Any:
        return self._link.running().info(topic)

    def _call(self, function: Callable[..., T], *arguments: object) -> T:
        handle = self._link.running().handle
        return interruptibly(lambda: function(handle, *arguments))


def _for_child(node: Node) -> tuple[Callable[..., Any], tuple[Any, ...]]:
    link = node._link
    link.running().flush()
    try:
        fetch_token = pickle.dumps(link.fetch_token)
    except (pickle.PicklingError, AttributeError, TypeError):  # the child of a fork has it anyway
        fetch_token = pickle.dumps(None)
    return _in_child, (link.token, link.options, link.worker, fetch_token)


def _object_for_child(shared: Shared[Any]) -> tuple[Callable[..., Any], tuple[Any, ...]]:
    function, arguments = shared._reopen()
    return function, arguments


def _in_child(token: str, options: Options, worker: Options | None, fetch_token: bytes) -> Any:
    link = _processes.known(token)
    if link is None:
        link = _processes.Link(options, token)
        link.worker, link.fetch_token = worker, pickle.loads(fetch_token)
        Node.__new__(Node)._attach(link)
        link.keep()
    return link.owner


ForkingPickler.register(Node, _for_child)
for _kind in (Counter, Counters, Set, Map, ExpiringMap, BytesMap, Text, Document, Tree, Merged):
    ForkingPickler.register(_kind, _object_for_child)
