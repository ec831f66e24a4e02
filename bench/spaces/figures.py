# SPDX-License-Identifier: BSL-1.0
"""figures.py BUILD [PART...]: see ./run."""
import contextlib
import functools
import http.client
import json
import os
import pathlib
import resource
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

import hearsay

BUILD = pathlib.Path(sys.argv[1]).resolve()
SERVER, CLIENTS = BUILD / "examples/server/hearsay-server", BUILD / "bench/bench_spaces"
HOCUSPOCUS = pathlib.Path(__file__).resolve().parent / "hocuspocus.mjs"
cleanup = contextlib.ExitStack()


def until(holds: Callable[[], object]) -> float:
    """Returns the seconds that it took."""
    begin = time.monotonic()
    while not holds():
        if time.monotonic() > begin + 120:
            raise TimeoutError
        time.sleep(0.002)
    return time.monotonic() - begin


def listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


@functools.cache
def token(user: str, *options: str) -> str:
    words = ["token", "--key", "private.pem", "--audience", "eu", "--user", user, "--admin", "*", *options]
    return subprocess.check_output([str(SERVER), *words], text=True).strip()


class Process:
    def __init__(self, *words: object) -> None:
        self.running = subprocess.Popen(list(map(str, words)), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        cleanup.enter_context(self.running)
        cleanup.callback(self.running.kill)

    def seconds(self) -> float:
        fields = pathlib.Path(f"/proc/{self.running.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def megabytes(self) -> float:
        return int(pathlib.Path(f"/proc/{self.running.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE") / 1e6

    def line(self) -> str:
        assert self.running.stdout
        return self.running.stdout.readline()

    def write(self, rate: float, seconds: float, size: int = 40) -> None:
        print(rate, seconds, size, file=self.running.stdin, flush=True)

    def result(self) -> list[float]:
        """The updates, those that were seen, and the p50, p99 and maximum of their delays."""
        return [float(each) for each in self.line().split()]


class Server(Process):
    def __init__(self, folder: str, *options: object) -> None:
        self.folder, self.port = folder, free_port()
        self.url = f"ws://127.0.0.1:{self.port}"
        super().__init__(SERVER, "--data-dir", folder, "--listen", self.port, "--token-key", "public.pem", "--audience", "eu", *options)
        self.ready_after = until(lambda: listens(self.port))

    def status(self, name: str) -> int:
        printed = subprocess.run([SERVER, "status", "--json", "--data-dir", self.folder], capture_output=True).stdout
        return int(json.loads(printed or "{}").get(name, -1))

    def clients(self, prefix: str, spaces: int, each: int, items: int, *others: "Server", user: str = "backend") -> Process:
        made = Process(CLIENTS, "run", token(user), prefix, spaces, each, items, self.url, *(other.url for other in others))
        assert made.line() == "ready\n"
        return made

    def node(self, space: str, *others: "Server", size: str = "8MB") -> hearsay.Node:
        urls = [each.url for each in (self, *others)]
        return hearsay.Node(server=urls, space=space, token=token("backend", "--bytes", size), catch_up=60)

    def stop(self) -> None:
        self.running.terminate()
        self.running.wait()


def filled(count: int) -> str:
    """Returns a folder with so many spaces of 100 items."""
    server = Server("filled")
    server.clients("model", 1, 1, 100).running.kill()
    server.stop()
    subprocess.run([CLIENTS, "copy", "filled", "model0", "space", str(count)], check=True)
    return "filled"


def pair() -> tuple[Server, Server]:
    first = Server("first")
    pathlib.Path("admin.jwt").write_text(token("second"))
    second = Server("second", "--follow", first.url, "--token-file", "admin.jwt")
    until(lambda: second.status("partners") == 1 and second.status("comparing") == 0)
    return first, second


def stored() -> None:
    server = Server(filled(100_000))
    print(f"{server.status('stored')} stored spaces in {server.status('disk_bytes') / 1e6:.0f} MB: ready in {server.ready_after:.2f} s, "
          f"{server.megabytes():.0f} MB of memory")


def idle() -> None:
    server = Server(filled(10_000), "--sleep-after", 2)
    begin = time.monotonic()
    server.clients("space", 10_000, 1, 0)
    joined = time.monotonic() - begin
    until(lambda: server.status("loaded") == 1)
    before = server.seconds()
    time.sleep(30)  # each client sends a probe
    print(f"{server.status('channels')} idle clients: {server.megabytes():.0f} MB, {(server.seconds() - before) / 30:.1%} of a core; "
          f"they have joined and copied their spaces in {joined:.0f} s")


def active() -> None:
    def measure(name: str, server: Process, clients: Process) -> tuple[float, float]:
        clients.write(1, 5)
        clients.result()
        before = server.seconds()
        clients.write(1, 20)
        updates, seen, median, high, _ = clients.result()
        cost, memory = (server.seconds() - before) / updates * 1e6, server.megabytes()
        print(f"{name}, 1000 active spaces: {cost:.0f} us for each update, {memory:.0f} MB; {seen:.0f} of {updates:.0f} seen, "
              f"p50 {median} ms, p99 {high} ms")
        clients.running.kill()
        server.running.kill()
        return cost, memory

    server, port = Server("active"), free_port()
    ours = measure("hearsay", server, server.clients("space", 1000, 2, 100))
    other = Process("node", HOCUSPOCUS, "serve", port, "hocuspocus.sqlite")
    until(lambda: listens(port))
    clients = Process("node", HOCUSPOCUS, "run", port, 1000)
    assert clients.line() == "ready\n"
    theirs = measure("Hocuspocus", other, clients)
    print(f"hearsay / Hocuspocus: {ours[0] / theirs[0]:.2f} of the processor time, {ours[1] / theirs[1]:.2f} of the memory")


def flood() -> None:
    server = Server("flood")
    others, flooder, stopped = server.clients("space", 100, 2, 100), server.clients("flood", 1, 1, 100), server.clients("flood", 1, 1, 0)
    stopped.running.send_signal(signal.SIGSTOP)
    found: dict[bool, list[float]] = {False: [], True: []}
    for floods in (False, True) * 3:
        if floods:
            flooder.write(4000, 3, 400)
        others.write(2, 3)
        found[floods].append(others.result()[3])
        if floods:
            flooder.result()
            time.sleep(2)  # it is ahead of the rate that the server allows
    calm, flooded = statistics.median(found[False]), statistics.median(found[True])
    print(f"p99 of other spaces: {calm} ms, and {flooded} ms while one client floods and one never reads: {flooded / calm:.2f} times")


def failover() -> None:
    first, second = pair()
    clients = first.clients("space", 100, 2, 100, second)
    clients.write(2, 6)
    time.sleep(2)
    first.running.kill()
    updates, seen, _, _, longest = clients.result()
    print(f"a server is killed under load: {seen:.0f} of {updates:.0f} updates seen, the latest after {longest / 1000:.2f} s")


def half_dead(how: str, harm: Callable[[int], object]) -> None:
    first, second = pair()
    with first.node("space", second) as writer, first.node("space", second) as reader:
        writer.counter("hits").add(1)
        until(lambda: reader.counter("hits").value == 1)
        time.sleep(1)
        harm(first.running.pid)
        begin = time.monotonic()
        writer.counter("hits").add(1)
        writer.sync(2, timeout=120)
        saved = time.monotonic() - begin
        until(lambda: second.status("channels") == 2 and reader.counter("hits").value == 2)
        print(f"a server {how}: a writer continues at the other one after {saved:.1f} s, a reader after {time.monotonic() - begin:.0f} s")


def frozen() -> None:
    half_dead("is frozen", lambda pid: os.kill(pid, signal.SIGSTOP))


def full_disk() -> None:
    half_dead("cannot save", lambda pid: resource.prlimit(pid, resource.RLIMIT_FSIZE, (1, 1)))


def jobs() -> None:
    server = Server("jobs", "--sleep-after", 1)
    for run in range(1, 10_001):
        with server.node("space") as job:
            job.counters("views").update({f"page/{i}": 1 for i in range(100)})
        if run % 100 == 0:
            until(lambda: server.status("loaded") == 1)
        if run in (100, 10_000):
            with server.node("space") as reader:
                counted, size = reader.counters("views")["page/0"], reader.status()["largest"][0]["bytes"]
            print(f"{counted} jobs have counted under 100 keys: {size} bytes")


def add_rows(node: hearsay.Node) -> None:
    for i in range(200):
        node.document("sheet")[f"part {i}"] = {f"row {j}": {"title": "x" * 20, "done": False, "n": j} for j in range(100)}


def tidy() -> None:
    server = Server("tidy")
    with server.node("full") as node:
        add_rows(node)
    others = server.clients("space", 100, 2, 100)
    found: dict[bool, list[float]] = {False: [], True: []}
    with server.node("full", size="100KB") as node:
        rows = ((node.document("sheet")[f"part {i}"], f"row {j}") for i in range(200) for j in range(100))
        for tidies in (False, True) * 3:
            others.write(2, 10)
            end = time.monotonic() + 10
            while tidies and time.monotonic() < end:
                part, row = next(rows)
                del part[row]
                node.sync(2)
                time.sleep(0.02)
            found[tidies].append(others.result()[3])
    calm, tidied = statistics.median(found[False]), statistics.median(found[True])
    print(f"p99 of other spaces: {calm} ms, and {tidied} ms while rows are removed from a full one: {tidied / calm:.2f} times")


def memory() -> None:
    def type_text(node: hearsay.Node) -> None:
        for i in range(20_000):
            node.text("a").insert(i * 7919 % (5 * i + 1), "word ")

    def count(node: hearsay.Node) -> None:
        for key in keys[:2000]:
            node.counter(key).add(1)

    keys = [f"key {i}" for i in range(30_000)]
    kinds: dict[str, Callable[[hearsay.Node], object]] = {
        "counter": count,
        "counters": lambda node: node.counters("a").update(dict.fromkeys(keys, 1)),
        "set": lambda node: node.set("a").update(keys),
        "map": lambda node: node.map("a").update(dict.fromkeys(keys, "v")),
        "map of long strings": lambda node: node.map("a").update(dict.fromkeys(keys[:300], "v" * 20_000)),
        "expiring_map": lambda node: node.expiring_map("a", ttl=3600).update(dict.fromkeys(keys, "v")),
        "document": add_rows,
        "text": type_text,
        "tree": lambda node: [node.tree("a").root.add(key) for key in keys[:5000]],
    }
    for kind, fill in kinds.items():
        server = Server(kind, "--rate", "50MB")
        with server.node("model") as node:
            fill(node)
        server.stop()
        subprocess.run([CLIENTS, "copy", kind, "model", "space", "16"], check=True)
        server = Server(kind, "--sleep-after", 3600)
        before = server.megabytes()
        for i in range(16):
            server.node(f"space{i}").close()
        estimate, real = server.status("memory_bytes") / 1e6, server.megabytes() - before
        print(f"16 spaces with a {kind}: {estimate:.0f} MB estimated, {real:.0f} MB real: {estimate / real:.2f} times")
        server.stop()


def revoke() -> None:
    first, second = pair()
    for server in (first, second):
        server.clients("space", 10, 1, 100, user="ann")
    request = http.client.HTTPConnection("127.0.0.1", first.port)
    request.request("POST", "/revoke/ann", headers={"Authorization": f"Bearer {token('backend')}"})
    seconds = until(lambda: first.status("channels") == second.status("channels") == 0)
    print(f"a revoked user is cut off on both servers after {seconds:.2f} s")


PARTS = {each.__name__: each for each in (stored, idle, active, flood, failover, frozen, full_disk, jobs, tidy, memory, revoke)}
for part in sys.argv[2:] or PARTS:
    with cleanup:
        os.chdir(cleanup.enter_context(tempfile.TemporaryDirectory(dir=BUILD)))
        subprocess.run("openssl ecparam -name prime256v1 -genkey -noout -out private.pem".split(), check=True)
        subprocess.run("openssl pkey -in private.pem -pubout -out public.pem".split(), check=True)
        token.cache_clear()
        PARTS[part]()
