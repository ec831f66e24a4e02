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


def requests_a_second(backend: str, location: str) -> float:
    with socket.create_server(("127.0.0.1", 0)) as server, running(
            sys.executable, "-m", "gunicorn", "--workers=4", "--log-level=warning", f"--bind=fd://{server.fileno()}", "blog",
            pass_fds=[server.fileno()], cwd=pathlib.Path(__file__).parent, env={**os.environ, "BACKEND": backend, "LOCATION": location}):
        url = f"http://127.0.0.1:{server.getsockname()[1]}/"
        for seconds in (3, 5):  # the first run warms up
            report = subprocess.check_output(["wrk", "-t1", "-c8", f"-d{seconds}", url], text=True)
    assert "Non-2xx" not in report, report
    return float(re.findall(r"Requests/sec:\s*([\d.]+)", report)[0])


def compare_requests(folder: str, url: str) -> None:
    runs = [(requests_a_second("hearsay.django.Cache", folder), requests_a_second(redis_backend(), url)) for _ in range(3)]
    ours, theirs = (statistics.median(run[side] for run in runs) for side in (0, 1))
    print(f"requests a second: {ours:.0f}; Redis {theirs:.0f}; ratio {ours / theirs:.2f}")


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


def main(part: str | None = None) -> None:
    if packages := os.environ.get("DJANGO"):
        sys.path.insert(0, packages)
        os.environ["PYTHONPATH"] += os.pathsep + packages
    print("beside", redis_backend())
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder, running("redis-server", "--bind", "127.0.0.1", "--port", port, "--save", "", cwd=folder):
        if part in (None, "requests"):
            compare_requests(f"{folder}/requests", f"redis://127.0.0.1:{port}")
        if part in (None, "copies"):
            measure_copies(f"{folder}/copies")
        if part in (None, "calls"):
            compare_calls(f"{folder}/calls", f"redis://127.0.0.1:{port}")


if __name__ == "__main__":
    main(*sys.argv[1:])
