# SPDX-License-Identifier: BSL-1.0
"""Child processes lose no update."""
import pytest

import hearsay
from support import output_of, script

METHODS = ["fork", "spawn", "forkserver"]
OPTIONS = ["", f"secret={hearsay.new_secret()!r}, listen='tcp://127.0.0.1:*'"]
WAIT = """
        for total in visits.changes():
            if total == {}:
                break
        print(total)
"""


@pytest.mark.parametrize("options", OPTIONS, ids=["open", "secret"])
@pytest.mark.parametrize("method", METHODS)
def test_the_node_of_a_module_in_a_pool_that_is_terminated(tmp_path, method, options):
    assert output_of(*script(tmp_path, f"""
    import concurrent.futures, multiprocessing
    import hearsay

    node = hearsay.Node({options})
    visits = node.counter("visits")

    def on_a_thread(amount):
        with concurrent.futures.ThreadPoolExecutor() as threads:
            threads.submit(work, amount).result()

    def work(amount):
        assert node.map("flags")["dark"] == "on"
        for _ in range(amount):
            visits.add()

    if __name__ == "__main__":
        node.map("flags")["dark"] = "on"
        with multiprocessing.get_context("{method}").Pool(3) as pool:
            pool.map({"on_a_thread" if options else "work"}, [1000] * 12)""" + WAIT.format(12_000))) == "12000"


@pytest.mark.parametrize("method", METHODS)
def test_objects_as_arguments_of_children_and_grandchildren(tmp_path, method):
    assert output_of(*script(tmp_path, f"""
    import concurrent.futures, multiprocessing
    import hearsay

    context = multiprocessing.get_context("{method}")

    def work(visits, depth):
        visits += 1
        if depth:
            child = context.Process(target=work, args=[visits, depth - 1])
            child.start()
        return visits

    if __name__ == "__main__":
        visits = hearsay.Node(data_dir="{tmp_path}/data").counter("visits")
        context.Process(target=work, args=[visits, 1]).start()
        with concurrent.futures.ProcessPoolExecutor(2, context) as pool:
            assert all(each is visits for each in pool.map(work, [visits] * 8, [0] * 8))""" + WAIT.format(10))) == "10"


def test_a_child_that_is_terminated_hands_over_and_ends_by_that_signal(tmp_path):
    assert output_of(*script(tmp_path, """
    import multiprocessing, os, signal, threading
    import hearsay

    def work(visits):
        for _ in range(1000):
            visits += 1
        os.kill(os.getpid(), signal.SIGTERM)
        threading.Event().wait()

    if __name__ == "__main__":
        visits = hearsay.Node().counter("visits")
        child = multiprocessing.Process(target=work, args=[visits])
        child.start()
        child.join()
        assert child.exitcode == -signal.SIGTERM""" + WAIT.format(1000))) == "1000"


def test_a_plain_fork_leaves_streams_and_listeners_to_the_parent(tmp_path):
    assert output_of(*script(tmp_path, """
    import os, sys
    import hearsay

    with hearsay.Node() as node:
        visits = node.counter("visits")
        changes = visits.changes()
        visits.on_change(lambda total: None)
        visits += 1
        if os.fork() == 0:
            try:
                changes.get(0)
            except hearsay.ForkError:
                assert visits == 1 and next(visits.changes()) == 1
                visits += 2
                node.sync()
                while not any(each.is_leaf and each.id == node.id for each in node.members()):
                    os.sched_yield()
            sys.exit()
        assert os.wait()[1] == 0
        assert changes.get(60) in (0, 1, 3)""" + WAIT.format(3))) == "3"


def test_a_child_says_so_if_its_parent_has_closed_the_node(tmp_path):
    assert "does not answer" in output_of(*script(tmp_path, """
    import os
    import hearsay

    node = hearsay.Node()
    wait, go = os.pipe()
    if os.fork() == 0:
        os.read(wait, 1)
        try:
            node.counter("visits").add()
        except hearsay.ForkError as error:
            print(error)
    else:
        node.close()
        os.write(go, b"!")
        os.wait()
    """))


@pytest.mark.parametrize("parent", ["first", "hearsay.Node(seeds=[first.endpoint], catch_up=0)"])
def test_a_child_starts_but_has_not_caught_up_while_its_parent_lacks_its_cluster(tmp_path, parent):
    assert output_of(*script(tmp_path, f"""
    import os
    import hearsay

    first = hearsay.Node(seeds=["tcp://127.0.0.1:1", "tcp://127.0.0.2:1"], catch_up=0)
    node = {parent}
    node.counter("visits").add(5)
    if os.fork() == 0:
        print(node.counter("visits").value, node.catch_up(0.2), flush=True)
    else:
        os.wait()
    """)) == "5 False"
