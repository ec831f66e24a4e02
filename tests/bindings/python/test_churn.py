# SPDX-License-Identifier: BSL-1.0
"""Workers and objects come and go, and nothing grows."""
import pytest

import hearsay
from support import PATIENCE, line_of, output_of, process, script, until


@pytest.mark.parametrize("no_reuse", [False, True])
def test_recycled_workers_add_no_sums(tmp_path, no_reuse):
    to_join, total = map(int, output_of(*script(tmp_path, f"""
    import multiprocessing
    import hearsay

    node = hearsay.Node(no_writer_reuse={no_reuse})
    hits = node.counters("hits")
    for _ in range(20):
        worker = multiprocessing.get_context("fork").Process(target=lambda: hits.update(map(str, range(1000))))
        worker.start()
        worker.join()
    reader = hearsay.Node(seeds=[node.endpoint], catch_up={PATIENCE})
    print(reader.stats()["bytes_received"], hits.total())""")).split())
    assert total == 20_000
    assert (to_join > 100_000) == no_reuse  # the sums of each writer id take 10 kB


def test_empty_objects_without_a_handle_take_no_room(monkeypatch):
    monkeypatch.setattr("hearsay._object_cache.MOST_RECENT", 10)
    with hearsay.Node() as node:
        kept = node.set("kept")
        node.set("cart").add("apple")
        for visitor in range(4200):
            node.set(f"visitor {visitor}")
        assert node.stats()["objects"] < 1000
        assert node.set("kept") is kept
        assert node.set("cart") == {"apple"}


def test_a_member_that_was_killed_can_be_forgotten(tmp_path, node):
    with process(*script(tmp_path, f"""
    import sys
    import hearsay

    node = hearsay.Node(name="gone", seeds=["{node.endpoint}"], catch_up={PATIENCE})
    print("ready", flush=True)
    sys.stdin.read()""")) as other:
        assert line_of(other.stdout) == "ready"
        until(lambda: len(node.members()), 2)
        with pytest.raises(ValueError, match="gone"):
            node.forget("gone")
    until(lambda: len(node.members()), 1)
    node.counter("visits").add()
    with pytest.raises(TimeoutError):
        node.sync("majority", 0.1)
    node.forget("gone")
    node.sync("majority", PATIENCE)
