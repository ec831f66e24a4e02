# SPDX-License-Identifier: BSL-1.0
"""A web application whose workers share a rate limit, and count the visits.

    gunicorn --preload --workers 3 rate_limit:app

Each client may send LIMIT requests in WINDOW seconds. To share the limit between machines, set SECRET and SEED on each.
"""
import os
import time
from collections.abc import Callable
from typing import Any

import hearsay

LIMIT = int(os.environ.get("LIMIT", 10))
WINDOW = int(os.environ.get("WINDOW", 60))

node = hearsay.Node(seeds=os.environ.get("SEED", "").split(), secret=os.environ.get("SECRET"), listen=os.environ.get("LISTEN"))
requests = node.counters("requests")
visits = node.counter("visits")


def app(environ: dict[str, Any], start_response: Callable[[str, list[tuple[str, str]]], object]) -> list[bytes]:
    # The key names the window, so all nodes begin and end it at the same time. The TTL only frees the memory.
    key = f"{environ['REMOTE_ADDR']} {int(time.time() // WINDOW)}"
    if requests.add(key, ttl=2 * WINDOW) > LIMIT:
        start_response("429 Too Many Requests", [("Retry-After", str(WINDOW - int(time.time()) % WINDOW))])
        return [f"worker {os.getpid()}: slow down\n".encode()]
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [f"worker {os.getpid()}: visit {visits.add()}\n".encode()]
