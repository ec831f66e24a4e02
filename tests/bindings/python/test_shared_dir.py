# SPDX-License-Identifier: BSL-1.0
"""Processes that name the same folder, and end at any moment."""
import contextlib
import os
import random
import resource
import signal
import sys

import pytest

import hearsay
from support import PATIENCE, free_port, line_of, output_of, process, scaled, script, until

# Adds 1 under its name for "add", and confirms that for "sync". Answers each line with all counts.
WORKER = """
import json, os, sys
import hearsay

node = hearsay.Node(shared_dir=sys.argv[1])
counts = node.counters("counts")
for line in sys.stdin:
    if "add" in line:
        counts.add(str(os.getpid()))
    if "sync" in line:
        node.sync(timeout=60)
    if "_exit" in line:
        os._exit(0)
    print(counts.copy(), flush=True)
"""


@pytest.fixture
def start(tmp_path):
    with contextlib.ExitStack() as stack:
        yield lambda: stack.enter_context(process(sys.executable, "-c", WORKER, tmp_path / "data"))


def tell(worker, line):
    worker.stdin.write(line.encode() + b"\n")


def answer_of(worker):
    return {int(pid): count for pid, count in eval(line_of(worker.stdout)).items()}


def ask(worker, line="get"):
    tell(worker, line)
    return answer_of(worker)


def keeper_of(folder):
    return int((folder / "keeper").read_text().split()[1])


def test_a_storm_of_starts_and_ends_loses_no_confirmed_write(tmp_path, start):
    seed = int(os.environ.get("HEARSAY_SEED", random.randrange(1 << 32)))
    print("seed", seed)
    draw, running, written, shown, kept = random.Random(seed), [], {}, {}, {}

    def check(counts, least):
        assert all(least.get(pid, 0) <= counts.get(pid, 0) <= count for pid, count in written.items()), (least, counts, written)

    for _ in range(scaled(200)):
        while len(running) < draw.randint(1, 4):
            running.append(start())
        orders = [(each, draw.choice(["add", "add sync", "add sync", "get"])) for each in running]
        for each, order in orders:
            written[each.pid] = written.get(each.pid, 0) + ("add" in order)
            tell(each, order)
        victims = [each for each in running if draw.random() < 0.1]
        for each in victims:  # while they and the others start, write or wait
            each.kill()
            running.remove(each)
        before = dict(shown)
        for each, order in orders:
            if each in running:
                check(answer_of(each), before)
                if "sync" in order:
                    kept[each.pid] = shown[each.pid] = written[each.pid]
        for each in [each for each in running if draw.random() < 0.1]:
            draw.choice([each.stdin.close, each.terminate, lambda: tell(each, "_exit")])()
            assert each.wait(PATIENCE) in (0, -signal.SIGTERM)
            running.remove(each)
            kept[each.pid] = written[each.pid]
    for each in running:
        each.kill()
    check(ask(start()), kept)
    assert len(list((tmp_path / "data").glob("process.*"))) == 1


def test_a_stopped_process_delays_writes_only_for_some_seconds(start):
    ask(first := start())
    ask(second := start())
    second.send_signal(signal.SIGSTOP)
    assert ask(first, "add sync") == {first.pid: 1}
    second.send_signal(signal.SIGCONT)
    until(lambda: ask(second), {first.pid: 1})


def test_a_stopped_keeper_is_named(tmp_path, start):
    ask(keeper := start(), "add sync")
    with hearsay.Node(shared_dir=tmp_path / "data") as node:
        keeper.send_signal(signal.SIGSTOP)
        node.counters("counts").add("0")
        with pytest.raises(TimeoutError, match=f"process {keeper.pid} keeps the folder"):
            node.sync(timeout=6)
        if scaled(4) > 1:
            with pytest.raises(OSError, match=f"process {keeper.pid} keeps the folder"):
                hearsay.Node(shared_dir=tmp_path / "data")
        keeper.kill()
        node.sync(timeout=PATIENCE)
        assert keeper_of(tmp_path / "data") == os.getpid()
    assert ask(start()) == {keeper.pid: 1, 0: 1}


@pytest.mark.parametrize("advertise", ["none", "tcp://127.0.0.1:1"])
def test_the_keeper_is_no_other_machine_whatever_it_announces(tmp_path, advertise):
    options = {"shared_dir": tmp_path / "data", "advertise": advertise}
    with hearsay.Node(**options) as first:
        first.counter("visits").add(1)
        first.sync(timeout=PATIENCE)
    with hearsay.Node(**options) as second:
        for _ in range(3):
            assert not second.status()["safe_to_stop"]


def test_an_export_finds_a_keeper_that_names_itself_later(tmp_path, start):
    ask(keeper := start(), "add sync")
    with hearsay.Node(shared_dir=tmp_path / "data") as node:
        for turn in range(3):
            os.truncate(tmp_path / "data/keeper", 0)  # as between two keepers, until this one writes it again
            node.export_to(tmp_path / f"backup {turn}")
            with hearsay.Node(data_dir=tmp_path / f"other {turn}") as other:
                other.import_from(tmp_path / f"backup {turn}")
                assert other.counters("counts").copy() == {str(keeper.pid): 1}


@pytest.mark.parametrize("method", ["fork", "spawn", "forkserver"])
def test_children_find_a_computed_folder_and_outlive_the_node_of_their_parent(tmp_path, method):
    assert output_of(*script(tmp_path, f"""
    import multiprocessing, os
    import hearsay

    folder = f"data-{{os.getpid()}}"
    node = hearsay.Node(shared_dir=folder)
    visits = node.counter("visits")

    def visit(closed):
        closed.wait()
        os.chdir("/")
        assert visits >= 100
        visits.add()

    if __name__ == "__main__":
        context = multiprocessing.get_context("{method}")
        visits += 100
        closed = context.Event()
        children = [context.Process(target=visit, args=[closed]) for _ in range(3)]
        for each in children:
            each.start()
        node.close()
        closed.set()
        for each in children:
            each.join()
        print(hearsay.Node(shared_dir=folder).counter("visits"))
    """), cwd=tmp_path) == "103"


@pytest.mark.parametrize("method", ["fork", "spawn"])
def test_a_child_keeps_the_peer_that_its_parent_has_added(tmp_path, method):
    assert output_of(*script(tmp_path, f"""
    import multiprocessing
    import hearsay

    node = hearsay.Node(shared_dir="data", secret="{hearsay.new_secret()}", listen="tcp://127.0.0.1:*")

    def order(closed):
        closed.wait()
        node.counter("orders").add()
        try:
            node.sync("majority", 0.5)
        except TimeoutError:
            print("the folder alone is no majority")

    if __name__ == "__main__":
        node.add_peer("tcp://127.0.0.1:{free_port()}")
        context = multiprocessing.get_context("{method}")
        closed = context.Event()
        child = context.Process(target=order, args=[closed])
        child.start()
        node.close()
        closed.set()
        child.join()
    """), cwd=tmp_path) == "the folder alone is no majority"


@pytest.mark.skipif(os.geteuid() != 0, reason="needs to change the user")
def test_the_owner_of_a_folder_gets_in_beside_root_and_nobody_else(tmp_path):
    assert output_of(*script(tmp_path, """
    import os, tempfile
    import hearsay

    def visit_as(user):
        if (child := os.fork()) == 0:
            node.close() if "node" in globals() else None
            os.setuid(user)
            try:
                print(hearsay.Node(shared_dir=folder).counter("visits").add(), flush=True)
            except OSError:
                print("refused", flush=True)
            os._exit(0)
        os.waitpid(child, 0)

    with tempfile.TemporaryDirectory(dir="/tmp") as home:
        os.chown(home, 4711, 4711)
        os.chmod(home, 0o755)
        folder = home + "/data"
        with hearsay.Node(shared_dir=folder) as node:
            os.chmod(folder, 0o755)
            visit_as(4711)
            visit_as(4712)
        visit_as(4711)
    """)).split() == ["1", "refused", "2"]


def test_a_job_that_is_repeated_fails_again_while_the_disk_is_full(tmp_path):
    folder = tmp_path / "data"
    with process(*script(tmp_path, """
        import hearsay, sys
        node = hearsay.Node(shared_dir=sys.argv[1])
        node.set("admins").add("eve"), node.sync()
        print("saved", flush=True), input()
    """), folder) as keeper:
        assert line_of(keeper.stdout) == "saved"
        resource.prlimit(keeper.pid, resource.RLIMIT_FSIZE, (2000, resource.RLIM_INFINITY))  # leaves room for the keeper's note
        for _ in range(2):
            with hearsay.Node(shared_dir=folder) as job, pytest.raises(hearsay.StorageError):
                job.set("admins").discard("eve"), job.sync()
