# SPDX-License-Identifier: BSL-1.0
"""measure.py [PART]; see `run`."""
import contextlib
import importlib.util
import os
import pathlib
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import timeit
from collections.abc import Iterator
from typing import Any

SESSIONS = 200_000
# Prints how long it has taken to get its copy, and its memory.
WORKER = """
import re, sys, time
from hearsay.django import Cache
begin = time.monotonic()
cache = Cache(sys.argv[1], {})
cache.get("key")
print(time.monotonic() - begin, re.findall(r"RssAnon:\\s*(\\d+)", open("/proc/self/status").read())[0], flush=True)
sys.stdin.read()
"""


@contextlib.contextmanager
def running(*command: object, **options: Any) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(list(map(str, command)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextlib.contextmanager
def worker(folder: str) -> Iterator[tuple[subprocess.Popen[str], str]]:
    with running(sys.executable, "-c", WORKER, folder) as process:
        assert process.stdout is not None
        seconds, kilobytes = process.stdout.readline().split()
        yield process, f"{float(seconds):.2f} s, {int(kilobytes) / 1000:.0f} MB"


def redis_backend() -> str:
    built_in = "django.core.cache.backends.redis"
    return f"{built_in}.RedisCache" if importlib.util.find_spec(built_in) else "django_redis.cache.RedisCache"


def processor_time(parent: int) -> float:
    """The seconds that all running descendants of a process have used."""
    children = map(int, pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text().split())
    return sum(sum(map(int, pathlib.Path(f"/proc/{each}/stat").read_text().rpartition(")")[2].split()[11:13])) / os.sysconf("SC_CLK_TCK")
               + processor_time(each) for each in children)


def load(backend: str, location: str, page: str) -> tuple[float, float]:
    """Returns the requests a second, and the µs of processor time for each."""
    with socket.create_server(("127.0.0.1", 0)) as server, running(
            sys.executable, "-m", "gunicorn", "--workers=4", "--log-level=warning", f"--bind=fd://{server.fileno()}", "blog",
            pass_fds=[server.fileno()], cwd=pathlib.Path(__file__).parent, env={**os.environ, "BACKEND": backend, "LOCATION": location}):
        url = f"http://127.0.0.1:{server.getsockname()[1]}/{page}"
        for seconds in (3, 5):  # the first run warms up
            before = processor_time(os.getpid())
            report = subprocess.check_output(["wrk", "-t1", "-c8", f"-d{seconds}", url], text=True)
        used = processor_time(os.getpid()) - before
    assert "Non-2xx" not in report, report
    return float(re.findall(r"Requests/sec:\s*([\d.]+)", report)[0]), used * 1e6 / int(re.findall(r"(\d+) requests in", report)[0])


def compare_requests(folder: str, url: str, page: str) -> None:
    runs = [(load("hearsay.django.Cache", folder, page), load(redis_backend(), url, page)) for _ in range(3)]
    for index, figure in enumerate(("requests a second", "µs of processor time for a request")):
        ours, theirs = (statistics.median(run[side][index] for run in runs) for side in (0, 1))
        print(f"/{page}, {figure}: {ours:.0f}; Redis {theirs:.0f}; ratio {ours / theirs:.2f}")


def compare_calls(folder: str, url: str) -> None:
    from django.conf import settings
    from django.utils.module_loading import import_string

    from hearsay.django import Cache

    settings.configure()
    ours = Cache(folder, {})
    with worker(folder), worker(folder), worker(folder), ours.node:
        for name, cache in (("hearsay", ours), ("Redis", import_string(redis_backend())(url, {}))):
            write, read = (statistics.median(timeit.repeat(call, number=1, repeat=500)) * 1e6
                           for call in (lambda: cache.set("key", "x" * 200), lambda: cache.get("key")))
            print(f"{name}: get {read:.1f} µs, set {write:.0f} µs")


def measure_copies(folder: str) -> None:
    from hearsay.django import Cache

    with worker(folder) as (_, cost):
        print(f"a worker without entries: {cost}")
        cache = Cache(folder, {})
        for _ in range(SESSIONS // 1000):
            cache.set_many({f"django.contrib.sessions.cache{os.urandom(16).hex()}": os.urandom(200) for _ in range(1000)}, 3600)
        cache.node.close()
    with worker(folder) as (keeper, first), worker(folder) as (_, second):
        print(f"{SESSIONS} sessions: the worker with the keeper {first}; any other {second}")
        keeper.kill()
        begin = time.monotonic()
        with worker(folder):
            print(f"a new worker right after SIGKILL of the keeper: {time.monotonic() - begin:.2f} s")


def measure_full_cache(folder: str) -> None:
    from hearsay.django import MAX_BYTES, Cache

    def memory(process: int) -> str:
        return str(int(re.findall(r"RssAnon:\s*(\d+)", pathlib.Path(f"/proc/{process}/status").read_text())[0]) // 1000) + " MB"

    with worker(folder) as (keeper, _), worker(folder) as (reader, _), (cache := Cache(folder, {})).node:
        for page in range(3 * MAX_BYTES // 50_000):
            cache.set(page, os.urandom(50_000), 600)
        with worker(folder) as (_, fresh):
            print(f"a full cache: a writer {memory(os.getpid())}, a reader {memory(reader.pid)}, with the keeper {memory(keeper.pid)}; "
                  f"a new worker {fresh}")


def main(part: str | None = None) -> None:
    if packages := os.environ.get("DJANGO"):
        sys.path.insert(0, packages)
        os.environ["PYTHONPATH"] += os.pathsep + packages
    print("beside", redis_backend())
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder, running("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", cwd=folder):
        if part in (None, "requests"):
            compare_requests(f"{folder}/requests", f"redis://127.0.0.1:{port}", "")
        if part in (None, "writes"):
            compare_requests(f"{folder}/writes", f"redis://127.0.0.1:{port}", "comment")
        if part in (None, "full"):
            measure_full_cache(f"{folder}/full")
        if part in (None, "copies"):
            measure_copies(f"{folder}/copies")
        if part in (None, "calls"):
            compare_calls(f"{folder}/calls", f"redis://127.0.0.1:{port}")


if __name__ == "__main__":
    main(*sys.argv[1:])
