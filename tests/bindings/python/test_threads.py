# SPDX-License-Identifier: BSL-1.0
"""Each method of a map or a set is one operation, whatever other threads and TTLs do meanwhile."""
import concurrent.futures
import threading
import time

import pytest

import hearsay


@pytest.fixture
def node():
    with hearsay.Node() as made:
        yield made


def on_four_threads(work):
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        return list(pool.map(work, "abcd"))


def test_all_threads_get_the_same_default(node):
    tokens = node.map("tokens")
    got = on_four_threads(lambda mine: [tokens.setdefault(str(user), mine) for user in range(10_000)])
    assert all(each == [tokens[str(user)] for user in range(10_000)] for each in got)
    assert tokens.setdefault("0") == got[0][0]
    with pytest.raises(TypeError):
        tokens.setdefault("new")


def test_an_even_number_of_toggles_leaves_nothing(node):
    lights = node.set("lights")
    on_four_threads(lambda _: [lights.symmetric_difference_update(["hall", "hall"]) for _ in range(2_001)])
    assert not lights
    lights ^= {"hall"}
    with pytest.raises(ValueError):
        lights ^= {"hall", "x" * 100_000}
    assert lights == {"hall"}


@pytest.mark.parametrize("kind", ["set", "map"])
def test_each_entry_is_popped_once_and_few_copies_are_made(node, kind, monkeypatch):
    shared, copies, entries = getattr(node, kind)("pending"), [], hearsay._native.entries
    shared.update({str(i): "" for i in range(2_000)})
    monkeypatch.setattr(hearsay._native, "entries", lambda of: copies.append(of) or entries(of))
    pop = shared.pop if kind == "set" else lambda: shared.popitem()[0]
    first = pop()
    shared.update({"late": ""})
    popped = [first, *sum(on_four_threads(lambda _: [pop() for _ in range(500)]), [])]
    assert sorted(popped) == sorted(["late", *map(str, range(2_000))])
    assert len(copies) < 20
    with pytest.raises(KeyError):
        pop()


def test_dict_of_a_map_works_while_keys_go(node, monkeypatch):
    sessions, entries = node.expiring_map("sessions"), hearsay._native.entries
    monkeypatch.setattr(hearsay._native, "entries", lambda of: (entries(of), sessions.clear())[0])
    for convert in (dict, lambda of: {**of}):
        sessions.update(ann="1", bob="2")
        assert convert(sessions) == {"ann": "1", "bob": "2"}
    sessions.update(ann="1")
    for key in sessions.keys():
        with pytest.raises(KeyError):
            sessions[key]
    assert not sessions._copies


def test_a_read_that_waits_lets_other_threads_run(node):
    cache, inside, ticks = node.map("cache"), [], []
    cache.update((str(i), "x") for i in range(100_000))
    clearing = threading.Thread(target=cache.clear)

    def read():
        while cache.get("1"):
            inside.append(time.monotonic())
        inside.append(time.monotonic())

    reading = threading.Thread(target=read)
    reading.start()
    clearing.start()
    while reading.is_alive():
        ticks.append(time.monotonic())
        reading.join(0.001)
    clearing.join()
    begin, end = max(zip(inside, inside[1:]), key=lambda pair: pair[1] - pair[0])
    assert sum(begin < each < end for each in ticks) > 3
