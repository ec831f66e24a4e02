# SPDX-License-Identifier: BSL-1.0
"""A program can end at any moment, and Ctrl-C ends every wait."""
import concurrent.futures
import signal
import subprocess

import pytest

import hearsay
from support import PATIENCE, line_of, output_of, process, scaled, script

BUSY = """
    import random, sys, threading
    import hearsay

    choices = random.Random(sys.argv[1])
    node = hearsay.Node()
    peer = hearsay.Node(seeds=[node.endpoint], catch_up=0)

    def write(visits, flags):
        try:
            while True:
                flags[str(visits.add() % 100)] = "on"
        except hearsay.ClosedError:
            pass

    def listen(change):
        print(change)
        node.counter("heard").add()

    for each in (node, peer):
        each.counter("visits").on_change(print)
        each.on_event(print)
        threading.Thread(target=write, args=[each.counter("visits"), each.map("flags")], daemon=True).start()
        threading.Thread(target=list, args=[each.map("flags").changes()], daemon=True).start()
    node.map("flags").on_change(listen)
    moment = choices.randrange(1000)
    next(total for total in node.counter("visits").changes() if total >= moment)
    ending = choices.randrange(4)
    if ending == 0:
        sys.exit(0)
    if ending == 1:
        sys.excepthook = lambda *error: None
        raise RuntimeError()
    if ending == 2:
        threading.Thread(target=node.close, daemon=True).start()
"""


def test_a_program_ends_while_its_listeners_are_busy(tmp_path):
    command = script(tmp_path, BUSY)

    def run(seed):
        done = subprocess.run([*command, str(seed)], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, timeout=PATIENCE)
        assert done.returncode in (0, 1) and "Traceback" not in done.stderr and "Fatal" not in done.stderr, f"seed {seed}: {done.stderr}"

    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(run, range(scaled(200))))


def test_a_program_ends_although_a_listener_blocks(tmp_path):
    with process(*script(tmp_path, """
    import threading
    import hearsay

    called = threading.Event()
    hearsay.Node().counter("visits").on_change(lambda total: called.set() or threading.Event().wait())
    called.wait()
    """)) as running:
        assert running.wait(PATIENCE) == 0


@pytest.mark.parametrize("wait", ["list(changes)", "changes.get()", "asyncio.run(follow())", "node.sync(2, None)", "node.catch_up(3600)",
                                  "hearsay.Node(seeds=nobody, catch_up=3600)", "blocked().close()"])
def test_ctrl_c_ends_a_wait(tmp_path, wait):
    with process(*script(tmp_path, f"""
    import asyncio, os, threading
    import hearsay

    nobody = ["ipc://{tmp_path}/nobody"]
    node = hearsay.Node(seeds=nobody, catch_up=0)
    changes = node.counter("visits").changes()
    next(changes)
    node.counter("other").add()

    async def follow():
        async for _ in changes:
            pass

    def blocked():
        called = threading.Event()
        listener = node.map("flags").on_change(lambda change: called.set() or threading.Event().wait())
        called.wait()
        return listener

    try:
        threading.Timer(0.2, lambda: print("waiting", flush=True)).start()
        {wait}
    except KeyboardInterrupt:
        os._exit(7)
    """)) as running:
        assert line_of(running.stdout) == "waiting"
        running.send_signal(signal.SIGINT)
        assert running.wait(PATIENCE) == 7


@pytest.mark.parametrize("patch", ["", "sys.path.append('/usr/lib/python3/dist-packages'); from gevent import monkey; monkey.patch_all()"],
                         ids=["threads", "gevent"])
def test_sigterm_saves_the_last_update_of_a_busy_program_and_spares_its_child(tmp_path, patch):
    with process(*script(tmp_path, f"""
    import sys; {patch}
    import ctypes, os, signal
    import hearsay

    visits = hearsay.Node(data_dir={str(tmp_path / "data")!r}).counter("visits")
    if os.fork() == 0:
        import select
        select.select([0], [], [])
        print("the child lives", flush=True)
        os._exit(0)
    for _ in range(1000):
        visits.add()
    os.kill(os.getpid(), signal.SIGTERM)
    while True:
        ctypes.PyDLL(None).pause()  # keeps the GIL
    """)) as running:
        assert running.wait(PATIENCE) == -signal.SIGTERM
        running.stdin.close()
        assert line_of(running.stdout) == "the child lives"
    with hearsay.Node(data_dir=tmp_path / "data") as node:
        assert node.counter("visits") == 1000


@pytest.mark.parametrize("then", ["while True: print(visits.add(), flush=True)", "pass"], ids=["writes", "ends"])
def test_sigterm_saves_every_update_that_has_returned(tmp_path, then):
    last = 0
    for _ in range(scaled(20)):
        with process(*script(tmp_path, f"""
        import os, signal
        import hearsay

        visits = hearsay.Node(shared_dir={str(tmp_path / "data")!r}).counter("visits")
        assert visits >= {last}
        print(visits.add(), flush=True)
        os.kill(os.getpid(), signal.SIGTERM)
        os.kill(os.getpid(), signal.SIGTERM)  # as `timeout` does
        {then}
        """), stderr=subprocess.PIPE) as running:
            printed, errors = running.communicate(timeout=PATIENCE)
        assert errors == b"" and running.returncode in (0, -signal.SIGTERM)
        last = int(printed.split()[-1])


@pytest.mark.parametrize("module, state", [("gunicorn.workers.ggevent", "stopped"), ("gevent", "running")])
def test_only_under_gunicorn_with_gevent_a_node_stops_before_python_destroys_its_modules(tmp_path, module, state):
    """That worker closes its listening socket a second time then. By that time, a node may have a file with that number."""
    assert output_of(*script(tmp_path, f"""
    import atexit, os, sys
    sys.path.append('/usr/lib/python3/dist-packages')
    from gevent import monkey; monkey.patch_all()
    atexit.register(lambda: node.counter("ends").add())  # runs after the handlers of hearsay
    import hearsay, {module}

    class Last:
        def __del__(self, access=os.access, write=os.write):
            write(1, b"running" if access("data/keeper.socket", 0) else b"stopped")

    node = hearsay.Node(shared_dir="data")
    assert os.path.exists("data/keeper.socket")
    sys.last = Last()
    """), cwd=tmp_path) == state
    with hearsay.Node(shared_dir=tmp_path / "data") as node:
        assert node.counter("ends").value == 1
