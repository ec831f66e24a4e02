# SPDX-License-Identifier: BSL-1.0
"""What web servers and job runners do to a process: they fork, import, patch and exit in ways of their own."""
import importlib.util
import sys

import pytest

from support import output_of, script

DEBIAN = "import sys; sys.path.append('/usr/lib/python3/dist-packages')"
PATCHES = {"gevent": "from gevent import monkey; monkey.patch_all()", "eventlet": "import eventlet; eventlet.monkey_patch()"}


@pytest.fixture(params=PATCHES)
def patch(request):
    return f"{DEBIAN}; {PATCHES[request.param]}"


@pytest.mark.parametrize("fork", ["os.fork()", "ctypes.PyDLL(None).fork()"])
def test_jobs_that_end_by_os_exit_lose_nothing(tmp_path, fork):
    assert output_of(*script(tmp_path, f"""
    import ctypes, os, sys
    import hearsay

    node = hearsay.Node()
    jobs = node.counters("jobs")
    # After a fork in C, Python hangs if another thread was waiting for the GIL.
    while "_poll" not in [frame.f_code.co_name for frame in sys._current_frames().values()]:
        os.sched_yield()
    for _ in range(10):
        if (child := {fork}) == 0:
            jobs.add("started")
            jobs.add("done")
            os._exit(7)
        assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 7
    print(jobs.copy())
    """)) == "{'done': 10, 'started': 10}"


def test_a_job_that_creates_its_own_node_and_ends_by_os_exit_loses_nothing(tmp_path):
    assert output_of(*script(tmp_path, """
    import subprocess, sys
    import hearsay

    node = hearsay.Node()
    job = f"import hearsay, os; jobs = hearsay.Node(seeds={node.endpoint!r}).counter('jobs'); jobs.add(); jobs.add(); os._exit(0)"
    for _ in range(5):
        subprocess.run([sys.executable, "-c", job], check=True)
    print(node.counter("jobs"))
    """)) == "10"


@pytest.mark.parametrize("method", ["spawn", "forkserver"])
def test_children_find_the_nodes_of_a_module_whatever_its_name_and_their_options(tmp_path, method):
    assert output_of(*script(tmp_path, f"""
    import importlib, multiprocessing, os
    import hearsay

    first, second = (hearsay.Node(name=f"{{name}} {{os.getpid()}}") for name in "ab")

    def serve():
        for module in (importlib.import_module("program"), importlib.import_module(__name__)):
            module.first.counter("visits").add(1)
            module.second.counter("visits").add(10)
        hearsay.Node(name="apart").counter("visits").add(100)

    if __name__ == "__main__":
        worker = multiprocessing.get_context("{method}").Process(target=serve)
        worker.start()
        worker.join()
        print(first.counter("visits"), second.counter("visits"))
    """)) == "2 20"


def test_other_greenlets_run_during_a_wait(tmp_path, patch):
    assert output_of(*script(tmp_path, f"""
    {patch}
    import threading
    import hearsay

    with hearsay.Node() as node:
        node.counter("visits").add()
        endpoint, waits = node.endpoint, threading.Event()
        later = threading.Thread(target=lambda: (waits.wait(), hearsay.Node(seeds=endpoint)))
        later.start()
        waits.set()
        node.sync(timeout=30)  # needs the peer that the other greenlet starts
        later.join()
        print(next(node.counter("visits").changes()))
    """)) == "1"


def test_a_wait_goes_on_if_eventlet_wakes_it_for_nothing(tmp_path):
    assert output_of(*script(tmp_path, f"""
    {DEBIAN}; {PATCHES["eventlet"]}
    import itertools, select
    import hearsay

    node = hearsay.Node()
    green, calls = select.select, itertools.count()
    select.select = lambda *sets: green(*sets) if next(calls) > 2 else ([], [], [])
    try:
        node.sync(2, timeout=0.2)
    except TimeoutError:
        print("waited")
    """)) == "waited"


def test_under_uwsgi_only_the_thread_of_the_greenlets_takes_signals(tmp_path, patch):
    assert output_of(*script(tmp_path, f"""
    {patch}
    import signal, threading, types
    sys.modules["uwsgi"] = types.ModuleType("uwsgi")
    from hearsay._waiting import cooperatively, start_thread

    def is_blocked():
        return signal.SIGHUP in signal.pthread_sigmask(signal.SIG_BLOCK, ())

    seen = []
    starters = [threading.Thread(target=lambda: start_thread(lambda: seen.append(is_blocked())).join()) for _ in range(2)]
    for each in starters:
        each.start()
    for each in starters:
        each.join()
    print(seen, is_blocked(), cooperatively(is_blocked))
    """)) == "[False, False] False True"


def test_the_greenlets_of_listeners_end_in_a_child(tmp_path, patch):
    assert output_of(*script(tmp_path, f"""
    {patch}
    import logging, os, threading
    import hearsay

    logging.basicConfig(stream=sys.stdout)
    node = hearsay.Node()
    flags = node.map("flags")
    called = threading.Event()
    flags.on_change(lambda change: called.set())
    flags["version"] = "none"
    called.wait()
    if (child := os.fork()) == 0:
        for i in range(5):
            flags["version"] = str(i)
            node.sync()  # lets other greenlets run
        os._exit(0)
    os.waitpid(child, 0)
    print(flags["version"])
    """)) == "4"


@pytest.mark.skipif(not importlib.util.find_spec("_testcapi") or sys.version_info >= (3, 12), reason="needs a plain second interpreter")
def test_a_second_interpreter_is_refused(tmp_path):
    assert "one interpreter" in output_of(*script(tmp_path, """
    import _testcapi
    import hearsay

    _testcapi.run_in_subinterp("try: import hearsay\\nexcept ImportError as error: print(error, flush=True)")
    """))
