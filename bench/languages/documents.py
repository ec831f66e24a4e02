# SPDX-License-Identifier: BSL-1.0
"""Writes to a document beside those of pycrdt, and the time until a listener of a tree has a change."""
import statistics
import time
from collections.abc import Callable
from typing import Any

import pycrdt

import hearsay

KEYS = [f"key {each % 1000}" for each in range(10_000)]


def write(entries: Any) -> None:
    for key in KEYS:
        entries[key] = "a value of 24 characters"


def append(entries: Any) -> None:
    for _ in KEYS:
        entries.append("a value of 24 characters")


def microseconds(work: Callable[[Any], None], entries: Any) -> float:
    begin = time.perf_counter()
    work(entries)
    return (time.perf_counter() - begin) * 1e6 / len(KEYS)


def until_reported(node: hearsay.Node, items: int, by_item: bool) -> float:
    tree = node.tree(f"tree {items} {by_item}")
    last = [tree.root.add({"title": f"item {each}"}) for each in range(items)][-1]
    times = []
    changes: Any = tree.item_changes() if by_item else tree.changes()
    with changes:
        changes.get()
        for each in range(41):
            begin = time.perf_counter()
            last.value["done"] = each
            changes.get()
            times.append((time.perf_counter() - begin) * 1e6)
    return statistics.median(times)


def main() -> None:
    print(f"| call in a document | hearsay | pycrdt {pycrdt.__version__} | ratio |\n|---|---|---|---|")
    with hearsay.Node() as node:
        plan, theirs = node.document("plan"), pycrdt.Doc()
        plan.update(map={}, list=[])
        maps = plan["map"], theirs.get("map", type=pycrdt.Map)
        lists = plan["list"], theirs.get("list", type=pycrdt.Array)
        for work, both in ((write, maps), (append, lists)):
            rounds = [[microseconds(work, each) for each in both] for _ in range(11)]
            own, other = (statistics.median(each[side] for each in rounds) for side in (0, 1))
            print(f"| {work.__name__} | {own:.1f} us | {other:.1f} us | {own / other:.2f} |")
        for by_item in (False, True):
            few, many = (until_reported(node, items, by_item) for items in (1000, 10_000))
            name = "item_changes" if by_item else "changes"
            print(f"{name} of a tree: {few:.0f} us with 1,000 items, and {many / few:.2f} times that with 10,000")


main()
