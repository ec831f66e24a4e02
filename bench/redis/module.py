# SPDX-License-Identifier: BSL-1.0
"""Measures redis-server with the module and one peer, alternating with the same server without it. See run."""
import contextlib
import pathlib
import statistics
import subprocess
import sys
from collections.abc import Iterator

from servers import Server, until


@contextlib.contextmanager
def servers() -> Iterator[tuple[Server, Server, Server]]:
    """A plain server, one with the module, and its peer. None of them uses a disk."""
    with contextlib.ExitStack() as stack:
        def start(*arguments: str, module: bool = True) -> Server:
            made = Server("data-dir", "none", *sys.argv[1:], *arguments, module=module)
            return stack.enter_context(contextlib.closing(made)).start()
        peer = start()
        yield start(module=False), start("seed", peer.endpoint), peer


def benchmark(server: Server, words: str) -> float:
    """Returns the longest wait in milliseconds."""
    lines = subprocess.check_output(["redis-benchmark", "-p", str(server.port), "--csv", *words.split()], text=True)
    return float(lines.strip().split(",")[-1].strip('"'))


def processor_time(server: Server) -> list[float]:
    used = server.client.info("cpu")
    return [used[f"used_cpu_sys{of}"] + used[f"used_cpu_user{of}"] for of in ("_main_thread", "")]


def deliver(server: Server, peer: Server) -> None:
    mark = str(server("INCR mark"))
    until(lambda: peer("GET mark"), mark)


def cost(server: Server, peer: Server, command: str) -> list[float]:
    before = processor_time(server)
    benchmark(server, f"-P 16 -r 100000 -n 500000 -t {command}")
    deliver(server, peer)
    return [after - earlier for after, earlier in zip(processor_time(server), before)]


def memory(server: Server) -> int:
    return int(pathlib.Path(f"/proc/{server.process.pid}/statm").read_text().split()[1])


with servers() as (plain, shared, peer):
    print("commands for the same processor time, times redis-server's: serving thread, all threads")
    for command in ("SET", "GET", "INCR", "SADD"):
        runs = [[a / b for a, b in zip(cost(plain, plain, command), cost(shared, peer, command))] for _ in range(3)]
        print(f"{command:5}", *(f"{statistics.median(each):.2f}" for each in zip(*runs)), flush=True)

with servers() as (plain, shared, peer):
    for first in range(0, 1_000_000, 1000):
        for each in (plain, shared):
            each.client.mset({f"key:{i:012}": "xxx" for i in range(first, first + 1000)})
    until(lambda: peer("DBSIZE"), 1_000_000)
    print(f"memory with a million keys, times redis-server's: {memory(shared) / memory(plain):.1f}")
    for name, each in (("redis-server", plain), ("with the module", shared)):
        print(f"longest wait of a GET, {name}: {benchmark(each, '-c 1 -r 1000000 -n 200000 -t GET'):.1f} ms")

with servers() as (plain, shared, peer):
    empty = [memory(plain), memory(shared)]
    for each in (plain, shared):
        benchmark(each, "-P 16 -r 100000000 -n 200000 HSET user:__rand_int__ name ada role admin visits 1")
    deliver(shared, peer)
    ratio = (memory(shared) - empty[1]) / (memory(plain) - empty[0])
    print(f"memory for 200,000 hashes of three fields, times redis-server's: {ratio:.1f}")
