# SPDX-License-Identifier: BSL-1.0
"""The cache backend for Django. test_deployments.py has it under real servers."""
import asyncio
import concurrent.futures
import os
import random
import sys
import threading

import pytest

from support import PATIENCE, scaled, until

sys.path.append("/usr/lib/python3/dist-packages")
pytest.importorskip("django")
from django.core.exceptions import ImproperlyConfigured  # noqa: E402

import hearsay  # noqa: E402
from hearsay import _cache_folder, _cache_store, _key_locks, _processes  # noqa: E402
from hearsay.django import Cache  # noqa: E402


@pytest.fixture
def worker(tmp_path):
    """Makes a cache with a node of its own, as in another process."""
    made = []

    def make(folder="cache", **options):
        _cache_store._stores.clear()
        made.append(Cache(tmp_path / folder, {"OPTIONS": options}))
        made[-1].node
        return made[-1]

    yield make
    for each in made:
        each.node.close()


def test_every_write_shows_at_the_next_worker(worker):
    here, there = worker(), worker()
    for value in (None, "", 0, True, -5, 10**30, 1.5, b"=1 0", {"a": [1]}, os.urandom(2 << 20)):
        here.set("key", value)
        found = there.get("key", "missing")
        assert found == value and type(found) is type(value)
        assert not there.add("key", 1) and there.delete("key")
        assert here.get("key", "missing") == "missing" and not here.delete("key") and "key" not in here
    assert here.set_many({"a": 1, "b": "2", "c": 3}) == [] and there.get_many(["a", "b", "x"]) == {"a": 1, "b": "2"}
    there.delete_many(["a", "x"])
    assert here.get_or_set("a", lambda: 4) == 4 and there.incr_version("a") == 2 and here.get("a", version=2) == 4
    here.clear()
    assert there.get_many("abc") == {}


def test_timeouts(worker):
    cache = worker()
    cache.set("a", 1)
    assert 300 - PATIENCE < cache.ttl("a") <= 300
    assert cache.touch("a", None) and cache.ttl("a") is None and not cache.touch("b") and cache.ttl("b") == 0
    for end in (lambda: cache.set("a", 2, 0), lambda: cache.touch("a", 0), lambda: cache.set_many({"a": 2}, -1)):
        cache.set("a", 1)
        end()
        assert "a" not in cache
    assert cache.add("a", 1, 0) and "a" not in cache
    cache.set("a", 1, 0.05)
    until(lambda: cache.get("a"), None)


@pytest.mark.parametrize("touches", [False, True])
def test_workers_that_add_and_count_at_once_lose_no_count(worker, touches):
    workers, keys, together = [worker() for _ in range(3)], scaled(120), threading.Barrier(3, timeout=PATIENCE)

    def count(cache):
        for key in range(keys):
            together.wait()
            cache.add(key, 0, 1000)
            cache.incr(key, 3)
            if touches and cache is workers[key % 3]:
                cache.touch(key, 2000)
            asyncio.run(cache.aincr(key, -1))

    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        list(pool.map(count, workers))
    counts = workers[0].node.counters("cache counts")
    for name in [name for name in counts if touches and not name.startswith("+")]:
        del counts[name]  # as their TTL will do
    workers[0].node.sync()
    assert {cache.get(key) for cache in workers for key in range(keys)} == {6}


def after_the_old_timeouts(cache, key):
    """What will be left of a number just before it ends: the entry that has won, its note, its own counter and those without a TTL."""
    key, counts, store = cache.make_key(key), cache.node.counters("cache counts"), cache._store
    note = _cache_store.NOTE + key
    outlives = note in store.entries and (store.entries.ttl(note) or 1e9) >= (store.entries.ttl(key) or 1e9)
    number = _cache_store.Number.of(store._versions(key)[:1], store._versions(note)[:1] if outlives else [])
    return number.first + counts[f"{number.counter} {key}"] + sum(
        counts[f"{name} {key}"] if name.startswith(_cache_store.LASTING) else kept for name, kept in number.totals.items())


@pytest.mark.parametrize("machines", [1, 2])
def test_a_storm_of_increments_and_touches_gives_exact_totals(worker, tmp_path, machines):
    seed = int(os.environ.get("HEARSAY_SEED", random.randrange(1 << 32)))
    print("seed", seed)
    draw, workers = random.Random(seed), []
    options = {"secret": hearsay.new_secret(), "listen": "tcp://127.0.0.1:*"} if machines > 1 else {}
    for machine in range(machines):
        workers += [worker(f"cache-{machine}", **options) for _ in range(draw.randint(2, 3))]
        options = {**options, "seeds": [(tmp_path / "cache-0/keeper").read_text().split()[0]]}
    keys, together = range(scaled(160)), threading.Barrier(len(workers), timeout=PATIENCE)
    # A number is an increment, and None is a touch.
    plans = [[[draw.choice([None, draw.randint(-99, 99), draw.randrange(1 << 40)]) for _ in range(draw.randint(0, 3))] for _ in keys]
             for _ in workers]

    def work(cache, plan):
        for key, steps in enumerate(plan):
            together.wait()
            cache.add(key, 7, 1000 + 100 * workers.index(cache))
            for step in steps:
                cache.touch(key, 2000 + key) if step is None else cache.incr(key, step)

    with concurrent.futures.ThreadPoolExecutor(len(workers)) as pool:
        list(pool.map(work, workers, plans))
    for key in keys:
        steps = [step for plan in plans for step in plan[key]]
        total = 7 + sum(filter(None, steps))
        for cache in workers:
            until(lambda: cache.get(key), total)
            until(lambda: after_the_old_timeouts(cache, key), total)


def test_a_touch_keeps_the_increments_that_arrive_later(worker):
    secret = hearsay.new_secret()
    with hearsay.Node(secret=secret, listen="tcp://127.0.0.1:*") as between:
        options = {"secret": secret, "listen": "tcp://127.0.0.1:*", "seeds": [between.endpoint]}
        here, there = worker("here", **options), worker("there", **options)
        assert here.add("n", 10, 1000)
        until(lambda: there.get("n"), 10)
        between.online = False
        there.node.close()
        assert here.incr("n", 5) == 15
        here.node.close()
        there = worker("there", **options)
        assert there.touch("n", None) and there.get("n") == 10
        between.online = True
        worker("here", **options)
        until(lambda: after_the_old_timeouts(there, "n"), 15)


def test_settling_increments_undoes_no_delete(worker):
    here, there = worker(), worker()
    assert here.add("n", 10, 1000)
    key, store = here.make_key("n"), here._store
    counter = _cache_store.Number.of(store._versions(key)).counter
    assert there.touch("n", 2000)
    here.node.counters("cache counts").add(f"{counter} {key}", 5, 1000)  # as an increment that has met the touch
    versions = store._versions(key)
    store._settle(key)
    assert store._versions(key) == versions and after_the_old_timeouts(there, "n") == 15
    assert there.delete("n") and here.add("n", 0) and here.get("n") == 0 and len(store.entries) == 1


def test_a_count_ends_with_its_entry_and_no_sooner(worker, monkeypatch):
    here, there = worker(), worker()
    with pytest.raises(ValueError):
        here.incr("n")
    for end in (lambda: there.delete("n"), lambda: there.touch("n", 0.01), lambda: there.set("n", 0, 0.01), lambda: there.clear(),
                lambda: there.node.bytes_map("cache").trim(0)):
        assert here.add("n", 10) and here.incr("n", 5) == 15 and there.decr("n") == 14
        end()
        until(lambda: here.get("n"), None)
    here.clear()
    monkeypatch.setattr(_cache_store, "COUNTER_OUTLIVES", -999)
    assert here.add("n", 10, 1000) and here.incr("n") == 11 and there.touch("n", None) and here.incr("n") == 12
    until(lambda: len(there.node.counters("cache counts")), 1)
    assert there.get("n") == 12
    there.set("n", 7)
    assert here.get("n") == 7


def test_counts_of_entries_that_are_gone_do_not_pile_up(worker, monkeypatch):
    monkeypatch.setattr(_cache_store, "ENTRY_ARRIVES", 0)
    cache = worker()
    for key in range(400):
        cache.add(key, 0, None)
        cache.incr(key)
        if key != 0:
            cache.delete(key)
    assert len(cache.node.counters("cache counts")) < 200 and cache.get(0) == 1


@pytest.mark.parametrize("limit", [{"MAX_ENTRIES": 100}, {"MAX_BYTES": 1_000_000}], ids=["entries", "bytes"])
def test_the_oldest_entries_make_room(worker, limit):
    workers = [worker(**limit), worker(**limit)]
    for key in range(400):
        workers[key % 2].set(key, bytes(9_700), None)
    kept = sorted(workers[0].get_many(range(400)))
    assert 80 <= len(kept) <= 130 and kept == list(range(400 - len(kept), 400))
    large = bytes(limit.get("MAX_BYTES", 9 << 20))
    assert asyncio.run(workers[0].aset_many({398: large, 399: "small"})) == [398] and not workers[0].add("large", large)
    assert workers[1].get_many([398, 399, "large"]) == {399: "small"}


@pytest.mark.parametrize("limit", [{"MAX_ENTRIES": "300", "CULL_FREQUENCY": 3}, {"MAX_BYTES": 1_000_000}], ids=["entries", "bytes"])
@pytest.mark.parametrize("size, timeout", [(2_000, 600), (50_000, 600), (5_000, 86_400), (5_000, None)])
def test_a_flood_of_pages_spares_sessions_locks_and_counts(worker, limit, size, timeout):
    cache, sessions = worker(**limit), {f"session-{each}": bytes(100 + 50 * each) for each in range(20)}
    cache.set_many(sessions, 1_209_600)
    assert cache.add("lock", "taken", 30) and cache.add("count", 0, 60) and cache.incr("count") == 1
    pages = 3_000_000 // size
    for first in range(0, pages, 10):  # `cache_page` also keeps the headers of each
        cache.set_many({key: value for page in range(first, first + 10) for key, value in [(page, bytes(size)), (~page, [])]}, timeout)
    assert cache.get_many([*sessions, "lock", "count"]) == {**sessions, "lock": "taken", "count": 1} and pages - 1 in cache
    kept = len(cache.get_many(range(pages)))
    assert kept <= 300 if "MAX_ENTRIES" in limit else kept * size <= 1_000_000


def test_one_add_wins_and_each_seat_is_sold_once(worker):
    threads, together = [worker(), worker()] * 2, threading.Barrier(4, timeout=PATIENCE)
    threads[0].set("seats", 30)

    def buy(cache):
        return [(together.wait(), cache.add(lock, "taken"), together.wait(), cache.delete(lock), together.wait(), cache.decr("seats"))[1::2]
                for lock in range(20)]

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        rounds = list(zip(*pool.map(buy, threads)))
    assert {(sum(added), sum(deleted)) for added, deleted, _ in (zip(*each) for each in rounds)} == {(1, 1)}
    assert sorted(seat for each in rounds for *_, seat in each) == list(range(-50, 30))


@pytest.mark.parametrize("logs_out", [True, False])
def test_a_set_loses_against_a_delete_at_the_same_time_but_not_against_an_expiry(worker, monkeypatch, logs_out):
    here, there = worker(), worker()
    here.set("session", "ann", 600 if logs_out else 0.5)

    def acquire_later(*given):
        monkeypatch.undo()
        there.delete("session") if logs_out else until(lambda: "session" not in here)
        return _key_locks._acquire(*given)

    monkeypatch.setattr(_key_locks, "_acquire", acquire_later)
    here.set("session", "ann, with a cart")
    assert there.get("session") == (None if logs_out else "ann, with a cart")


def test_a_forked_worker_holds_no_lock_while_its_node_starts(worker, monkeypatch):
    cache, start, locks = worker(), _processes.Link._start, []
    cache.set("visits", 0)
    monkeypatch.setattr(_cache_folder, "NOTICE", PATIENCE)  # the parent has just used the cache
    monkeypatch.setattr(_processes.Link, "_start", lambda link: (locks.append(len(_key_locks._open)), start(link))[1])
    if (child := os.fork()) == 0:
        try:
            cache.incr("visits")
        finally:
            os._exit(locks != [0])
    assert (os.waitpid(child, 0)[1], cache.get("visits")) == (0, 1)


def test_small_entries_that_never_end_leave_room_for_pages(worker):
    cache = worker(MAX_BYTES=4 << 20)
    cache.set_many({f"old-{key}": bytes(200) for key in range(9_500)}, None)
    for page in range(21):
        cache.set(page, bytes(50_000 if page else 900_000))
    assert len(cache.get_many(range(21))) == 21


def test_a_removed_folder_returns_with_a_write_and_otherwise_frees_its_descriptors(worker, tmp_path):
    first = worker()
    first.set("a", 1)
    os.rename(tmp_path / "cache", tmp_path / "away")
    assert first.add("b", 2) and worker().get_many("ab") == {"a": 1, "b": 2}
    counts = []
    for case in range(_cache_store.MOST_WITHOUT_FOLDER + 3):
        Cache(tmp_path / str(case), {}).set("key", case)
        counts.append(len(os.listdir("/dev/fd")))
        os.rename(tmp_path / str(case), tmp_path / f"gone-{case}")
    for each in _cache_store._stores.values():
        each.node.close()
    assert counts[-1] < counts[-3] + 20 and not (tmp_path / "0").exists()


@pytest.mark.parametrize("location, options", [("redis://127.0.0.1:6379", {}), ("cache", {}), (["/a", "/b"], {}), ("/a", {"db": 1}),
                                               ("/a", {"MAX_BYTES": "1G"}), ("/a", {"data_dir": "/b"}), ("/a", {"WAIT_TIMEOUT": 0})])
def test_wrong_settings_are_refused(location, options):
    with pytest.raises(ImproperlyConfigured):
        Cache(location, {"OPTIONS": options})
