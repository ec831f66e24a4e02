# SPDX-License-Identifier: BSL-1.0
"""Measures with real agents in namespaces how fast clusters form, and how fast updates pass NATs. Needs root.

    tests/netns/run build/release/examples bench/networks.py
"""
import concurrent.futures
import signal
import statistics
import subprocess
import time
from typing import Any

from hosts import SECRET, Host, behind, main, names, nat, together, until

RUNS = 5
SEED = ("--seed", "tcp://192.0.2.1:7400")


def report(what: str, seconds: list[float]) -> None:
    print(f"{what}: median {statistics.median(seconds):.2f} s, at most {max(seconds):.2f} s in {len(seconds)} runs")


def test_replicas() -> None:
    pods = [Host(f"pod{i}", "lan", f"192.0.2.{i}") for i in range(1, 6)]
    starts: list[float] = []
    returns: list[float] = []

    def start_all(run: int) -> None:
        with concurrent.futures.ThreadPoolExecutor(len(pods)) as pool:
            options = "--seed", "tcp://peers:7400", "--data-dir", f"data{run}"
            for started in [pool.submit(each.start, *options, HEARSAY_SECRET=SECRET) for each in pods]:
                started.result()

    def replace_all(first: int) -> None:
        for i, each in enumerate(pods):
            each.stop(signal.SIGKILL)
            each.move("lan", f"192.0.2.{first + i}")

    def seconds_until_together(begin: float) -> float:
        together(*pods)
        return time.monotonic() - begin

    for run in range(RUNS):
        names(peers=[each.address for each in pods])
        begin = time.monotonic()
        start_all(run)
        starts.append(seconds_until_together(begin))
        replace_all(101 + 10 * run)
        start_all(run)
        time.sleep(40 if run == 0 else 5 + run / RUNS)  # the name still has the old addresses
        names(peers=[each.address for each in pods])
        returns.append(seconds_until_together(time.monotonic()))
        replace_all(1)
    report("five replicas start at once: one cluster after", starts)
    report("all return with other addresses: one cluster after the name has them", returns)


def test_laptop() -> None:
    server = Host("server", "wan", "192.0.2.1").start(HEARSAY_SECRET=SECRET)
    laptop = Host("laptop", "wan", "192.0.2.2").start(*SEED, HEARSAY_SECRET=SECRET)
    together(server, laptop)
    noticed: list[float] = []
    flowing: list[float] = []
    for run in range(4 * RUNS):
        time.sleep(3 + run / 17)  # at another moment between two probes each time
        laptop.move("wan", f"192.0.2.{10 + run}")
        begin = time.monotonic()
        noticed.append(until(lambda: f"{laptop.address}:7400" in laptop.log()))
        together(server, laptop)
        flowing.append(time.monotonic() - begin)
    report("a laptop changes its address: it notices that after", noticed)
    report("updates flow again after", flowing)
    print("members declared dead:", (server.log() + laptop.log()).count("believed to be dead"))


def latency(writer: Any, reader: Any) -> float:
    """The median time in milliseconds from a command at one agent to its output in a watch at another."""
    def run(host: Any, *words: str) -> "subprocess.Popen[str]":
        return subprocess.Popen([*host.enter, *map(str, host.command()), "--json", *words], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                text=True, bufsize=1)

    name = f"from-{writer.name}"
    writer("incr", name)
    until(lambda: reader("get", name) is not None)
    commands, changes = run(writer, "batch"), run(reader, "watch", name)
    assert commands.stdin and changes.stdout
    changes.stdout.readline()
    times = []
    for _ in range(60):
        time.sleep(0.5)
        begin = time.monotonic()
        commands.stdin.write(f"incr {name}\n")
        changes.stdout.readline()
        times.append(1000 * (time.monotonic() - begin))
    return statistics.median(times)


def test_nat_to_nat() -> None:
    server = Host("server", "wan", "192.0.2.1").start(HEARSAY_SECRET=SECRET)
    routers = [nat(f"router{i}", f"192.0.2.1{i}") for i in (1, 2)]
    shops = [behind(each, f"shop{i}", f"198.51.100.{i + 2}").start(*SEED, HEARSAY_SECRET=SECRET) for i, each in enumerate(routers)]
    pair = [Host(f"node{i}", "wan", f"192.0.2.2{i}").start("--seed", "tcp://192.0.2.21:7400", HEARSAY_SECRET=SECRET) for i in (1, 2)]
    together(server, *shops)
    together(*pair)
    for delay in (0, 10):
        delays = [[*each.enter, *f"tc qdisc add dev wan root netem delay {delay}ms".split()] for each in (server, *routers, *pair) if delay]
        if any(subprocess.run(each).returncode != 0 for each in delays):
            return print("this kernel cannot delay packets")
        direct, relayed = latency(*pair), latency(*shops)
        print(f"{delay} ms between machines: {direct:.1f} ms directly, {relayed:.1f} ms from NAT to NAT: {relayed / direct:.2f} times")


if __name__ == "__main__":
    main(globals(), at_once=1)
