# SPDX-License-Identifier: BSL-1.0
"""One Django site under the real servers of Debian: under load, while workers are replaced, reloaded and killed."""
import collections
import concurrent.futures
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import sys
import textwrap
import threading

import pytest

from support import PATIENCE, line_of, output_of, process, scaled, until

SITE = pathlib.Path(__file__).parent / "site"
FULL_EFFORT = scaled(100) >= 100
PAGE_BYTES, VISITS = (500_000, 180) if FULL_EFFORT else (50_000, 60)  # the former is more than the 64 MiB of a node's log
REQUESTS = 60 if FULL_EFFORT else 35  # of a worker. Some reach that before the reload.
GUNICORN = [sys.executable, "-m", "gunicorn", "--workers=3", f"--max-requests={REQUESTS}", f"--max-requests-jitter={REQUESTS // 2}",
            "--bind=fd://{fd}"]
SERVERS = {
    "gunicorn": [*GUNICORN, "shop:application"],
    "gunicorn-gevent-preload": [*GUNICORN, "--preload", "--worker-class=gevent", "shop:application"],
    "uwsgi": ["uwsgi", "--plugin=python3", "--master", "--processes=3", f"--max-requests={REQUESTS}", "--min-worker-lifetime=1",
              "--die-on-term", "--disable-logging", "--http-socket=fd://{fd}", "--module=shop:application"],
    "uvicorn": [sys.executable, "-m", "uvicorn", "--workers=3", "--lifespan=off", "--log-level=warning", "--fd={fd}", "shop:asgi"],
}
if FULL_EFFORT:
    SERVERS |= {
        "gunicorn-preload": [*GUNICORN, "--preload", "shop:application"],
        "gunicorn-gevent": [*GUNICORN, "--worker-class=gevent", "shop:application"],
        "gunicorn-uvicorn": [*GUNICORN, "--worker-class=uvicorn.workers.UvicornWorker", "shop:asgi"],
        # With threads, uWSGI 2.0.21 can deadlock at the end of a worker, also without hearsay (unbit/uwsgi#2480). The master then kills it.
        "uwsgi-lazy-threads": [*SERVERS["uwsgi"], "--lazy-apps", "--threads=2", "--worker-reload-mercy=10"],
    }


@pytest.fixture
def settings(tmp_path):
    pytest.importorskip("django")
    return {"cwd": SITE, "env": {**os.environ, "SHOP_CACHE": str(tmp_path / "cache"), "SHOP_PAGE_BYTES": str(PAGE_BYTES)}}


def visits_in(settings):
    """As a management script."""
    return int(output_of(sys.executable, "-c", "import shop; print(shop.cache.get('visits'))", **settings))


def require(program):
    if program[0] == sys.executable:
        pytest.importorskip(program[2])
    elif not shutil.which(program[0]):
        pytest.skip(f"{program[0]} is missing")


class Clients:
    """Each of their visits is a login, a count and a logout, at whichever workers take the requests."""

    def __init__(self, address):
        self.address, self.lock = address, threading.Lock()
        self.counts, self.workers, self.unique = collections.Counter(), [], []

    def get(self, action, cookie=""):
        connection = http.client.HTTPConnection(*self.address, timeout=2 * PATIENCE)
        try:
            connection.request("GET", f"/{action}", headers={"Cookie": cookie, "Connection": "close"})
            answer = connection.getresponse()
            body = answer.read().decode()
        finally:
            connection.close()
        assert answer.status == 200, body
        if not body:
            raise ConnectionError("the worker has ended after the headers")
        self.workers.append(int(body.split()[0]))
        self.unique.extend(body.split()[2:])
        return body.split()[1], answer.getheader("Set-Cookie", "").split(";")[0]

    def visit(self):
        unconfirmed = 0
        try:
            _, cookie = self.get("login")
            unconfirmed = 1
            user, _ = self.get("visit", cookie)
            unconfirmed = 0
            with self.lock:
                self.counts["confirmed"] += 1
            self.get("logout", cookie)
            assert (user, self.get("who", cookie)[0]) == ("ann", "None")
        except (ConnectionError, http.client.IncompleteRead):
            with self.lock:
                self.counts["unconfirmed"] += unconfirmed

    def run(self, count, meanwhile=lambda: None):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            visits = [pool.submit(self.visit) for _ in range(count)]
            visits[count // 4].result()
            meanwhile()
            for each in visits:
                each.result()


@pytest.mark.parametrize("name", SERVERS)
def test_a_site_counts_exactly_and_knows_its_users(tmp_path, settings, name):
    require(SERVERS[name])
    starts = tmp_path / "starts"
    settings["env"]["UWSGI_HOOK_MASTER_START"] = f"append:{starts} x"
    with socket.create_server(("127.0.0.1", 0)) as listening:
        clients = Clients(listening.getsockname())

        def serve():
            return process(*(each.format(fd=listening.fileno()) for each in SERVERS[name]), pass_fds=[listening.fileno()], **settings)

        def kill_a_worker():
            note = pathlib.Path(settings["env"]["SHOP_CACHE"], "keeper").read_text().split()  # empty while a worker takes over
            keeper = note and int(note[1])
            os.kill(keeper if keeper in clients.workers else clients.workers[-1], signal.SIGKILL)

        def await_master(number):
            """uWSGI ignores SIGTERM while its master starts, also after SIGHUP. Visits end the workers that have missed that signal."""
            if name.startswith("uwsgi"):
                until(lambda: clients.visit() or len(starts.read_text()), number)

        with serve() as server:
            clients.run(VISITS // 3)
            assert 0 <= visits_in(settings) - clients.counts["confirmed"] <= clients.counts["unconfirmed"]
            clients.run(VISITS // 3, kill_a_worker)
            if name != "uvicorn":  # this version has no reload
                clients.run(VISITS // 3, lambda: server.send_signal(signal.SIGHUP))
            await_master(2)
            with serve() as successor:
                clients.run(VISITS // 3, server.terminate)
                server.wait(PATIENCE)
                confirmed = clients.counts["confirmed"]
                clients.run(4)  # the old workers may have served all visits so far
                assert clients.counts["confirmed"] > confirmed
                await_master(3)
                successor.terminate()
                successor.wait(PATIENCE)
    print(clients.counts, len(set(clients.workers)), "workers")
    assert len(set(clients.unique)) == len(clients.unique) > clients.counts["confirmed"]
    assert clients.counts["confirmed"] >= VISITS * 3 // 4
    assert 0 <= visits_in(settings) - clients.counts["confirmed"] <= clients.counts["unconfirmed"]


def test_the_node_of_a_uwsgi_worker_runs_as_long_as_its_threads(tmp_path_factory, settings):
    require(["uwsgi"])
    tmp_path = tmp_path_factory.mktemp("end")  # the path of a socket has to be short
    (tmp_path / "late_writer.py").write_text(textwrap.dedent("""
        import atexit, ctypes

        @atexit.register  # runs after the handlers of hearsay, when another thread can still take a request
        def end():
            visit()
            cache.node.counter("ends").add(1)
            ctypes.pythonapi.Py_IncRef(ctypes.py_object(cache.node))  # as the frames of that thread do

        from shop import application, cache, visit
        """))

    def worker():
        with socket.socket(socket.AF_UNIX) as stats:
            stats.connect(str(tmp_path / "stats"))
            return json.load(stats.makefile())["workers"][0]

    def takes_signals(thread):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            return not int(re.search(r"SigBlk:\s*(\w+)", (thread / "status").read_text())[1], 16) & 1 << (signal.SIGHUP - 1)

    with socket.create_server(("127.0.0.1", 0)) as listening:
        command = [each.format(fd=listening.fileno()) for each in SERVERS["uwsgi"]]
        command += ["--processes=1", "--lazy-apps", "--threads=2", f"--stats={tmp_path}/stats"]
        command += [f"--pythonpath={tmp_path}", "--module=late_writer"]
        clients = Clients(listening.getsockname())
        with process(*command, pass_fds=[listening.fileno()], **settings) as server:
            clients.visit()
            until(lambda: worker()["status"], "idle")  # a busy one would skip `atexit`
            # The handlers of uWSGI crash on a thread that it does not know.
            pid = str(worker()["pid"])
            until(lambda: [each.name for each in pathlib.Path("/proc", pid, "task").iterdir() if takes_signals(each)], [pid])
            server.terminate()
            server.wait(PATIENCE)
    assert visits_in(settings) == 2
    assert output_of(sys.executable, "-c", "import shop; print(shop.cache.node.counter('ends'))", **settings) == "1"


def test_the_jobs_of_rq_count_exactly(tmp_path, settings):
    rq, redis = pytest.importorskip("rq"), pytest.importorskip("redis")
    require(["redis-server"])
    settings["env"]["SHOP_PAGE_BYTES"] = str(2 << 20)
    url = f"unix://{tmp_path}/redis"
    worker = [sys.executable, "-c", f"import redis, rq, shop; rq.Worker(['default'], connection=redis.from_url({url!r})).work(burst=True)"]
    with process("redis-server", "--port", 0, "--save", "", "--unixsocket", "redis", cwd=tmp_path) as server:
        until(lambda: "ready to accept" in line_of(server.stdout).lower())  # the socket's file exists before Redis listens
        queue = rq.Queue(connection=redis.from_url(url))
        jobs = [queue.enqueue("shop.visit") for _ in range(40)]
        with process(*worker, **settings) as first:
            until(lambda: jobs[5].is_finished)
            with process(*worker, **settings) as second:
                until(lambda: jobs[15].is_finished)
                os.killpg(first.pid, signal.SIGKILL)  # its process keeps the folder
                assert second.wait(2 * PATIENCE) == 0
        finished = sum(each.is_finished for each in jobs)
    assert 39 <= finished <= visits_in(settings) <= 40
