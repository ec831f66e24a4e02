# SPDX-License-Identifier: BSL-1.0
"""Counters, sets, maps, texts, JSON documents and trees that processes on several machines share without a server.

    with hearsay.Node(seeds=["tcp://127.0.0.1:7400"]) as node:
        visits = node.counter("visits")
        visits += 5
        node.map("flags")["dark"] = "on"

Each process reads and writes its own copy, and the copies become equal by gossip. docs/guide/python.md is the manual.
"""
from . import _native, laws
from ._counters import Counter, Counters
from ._document import Document, Tree, TreeItem
from ._errors import ClosedError, DiscardedError, Error, ForkError, StorageError
from ._json_values import as_atom, as_counter, as_text
from ._keyed import Change
from ._maps import BytesMap, ExpiringMap, Map
from ._merged import Merged
#: Returns a random secret for the option `secret` of `Node`.
from ._native import new_secret
from ._node import Event, Member, Node, ObjectInfo, Problem
from ._parts import DocumentList, DocumentMap
from ._place import DocumentCounter, DocumentText
from ._set import Set, SetChange
from ._streams import Listener, Stream
from ._text import Text

__version__ = _native.version()
__all__ = ["BytesMap", "Change", "ClosedError", "Counter", "Counters", "DiscardedError", "Document", "DocumentCounter", "DocumentList",
           "DocumentMap", "DocumentText", "Error", "Event", "ExpiringMap", "ForkError", "Listener", "Map", "Member", "Merged", "Node",
           "ObjectInfo", "Problem", "Set", "SetChange", "StorageError", "Stream", "Text", "Tree", "TreeItem", "as_atom", "as_counter",
           "as_text", "laws", "new_secret"]
