# SPDX-License-Identifier: BSL-1.0
"""Calls in Python beside those of pycrdt, and the time that Ctrl-C takes."""
import os
import signal
import statistics
import threading
import time
from collections.abc import Callable
from typing import Any

import pycrdt

import hearsay

KEYS = [f"key {each % 1000}" for each in range(20_000)]


def write(entries: Any) -> None:
    for key in KEYS:
        entries[key] = "a value of 24 characters"


def read(entries: Any) -> None:
    for key in KEYS:
        entries[key]


def nanoseconds(work: Callable[[Any], None], entries: Any) -> float:
    begin = time.perf_counter_ns()
    work(entries)
    return (time.perf_counter_ns() - begin) / len(KEYS)


def interrupted_after(wait: Callable[[], object]) -> float:
    sent = []

    def interrupt() -> None:
        sent.append(time.perf_counter())
        os.kill(os.getpid(), signal.SIGINT)

    threading.Timer(0.1, interrupt).start()
    try:
        wait()
    except KeyboardInterrupt:
        return time.perf_counter() - sent[0]
    raise RuntimeError("the wait has ended by itself")


def main() -> None:
    print(f"| call | hearsay | pycrdt {pycrdt.__version__} | ratio |\n|---|---|---|---|")
    with hearsay.Node() as node:
        maps = node.map("x"), pycrdt.Doc().get("x", type=pycrdt.Map)
        for work in (write, read):
            rounds = [[nanoseconds(work, each) for each in maps] for _ in range(21)]
            ours, theirs = (statistics.median(each[side] for each in rounds) for side in (0, 1))
            print(f"| {work.__name__} a key of a map | {ours:.0f} ns | {theirs:.0f} ns | {ours / theirs:.2f} |")

    signal.signal(signal.SIGINT, signal.default_int_handler)
    with hearsay.Node(seeds=["ipc:///dev/null/nobody"], catch_up=0) as node:
        node.counter("visits").add()
        waits: list[Callable[[], object]] = [lambda: list(node.map("x").changes()), lambda: node.sync(2, None), lambda: node.catch_up(60)]
        print(f"Ctrl-C takes at most {1000 * max(interrupted_after(each) for each in waits * 10):.1f} ms")


main()
