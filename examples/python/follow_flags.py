# SPDX-License-Identifier: BSL-1.0
"""Follows the map "flags" in asyncio. write_flags.cpp is a C++ program that writes it.

    python follow_flags.py tcp://127.0.0.1:7400
"""
import asyncio
import contextlib
import sys

import hearsay


async def follow(flags: hearsay.Map) -> None:
    async for change in flags.changes():
        for key, value in change.updated.items():
            print(key, "=", value, flush=True)
        for key in change.removed:
            print(key, "is gone", flush=True)


if __name__ == "__main__":
    with contextlib.suppress(KeyboardInterrupt), hearsay.Node(seeds=sys.argv[1:]) as node:
        asyncio.run(follow(node.map("flags")))
