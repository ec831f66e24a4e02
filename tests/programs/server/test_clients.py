# SPDX-License-Identifier: BSL-1.0
"""Clients in Python, the agent and the example `todo`."""
import base64
import http.server
import os
import select
import signal
import socket
import subprocess
import threading

import pytest

import hearsay
from servers import problems
from support import PATIENCE, line_of, output_of, remove_in_use, script, until


@pytest.mark.skipif(not os.path.exists("/usr/sbin/nginx"), reason="nginx is missing")
def test_todo_for_two_customers_and_a_reader_through_two_servers_with_tls(site):
    first = site.server()
    one = site.nginx(first)
    two = site.nginx(site.follower(one, "--ca-file", site.certificate))

    def todo(user, space, access, *servers):
        running = site.start(os.environ["EXAMPLE"], site.folder / user, space,
                             site.file(f"{user}.jwt", site.token(user, space, access)), *servers,
                             env={**os.environ, "SSL_CERT_FILE": str(site.certificate)})

        def enter(line):
            running.stdin.write(line.encode())
            return [each.strip() for each in iter(lambda: line_of(running.stdout), ">")]
        enter("")
        return lambda line: enter(line + "\n")

    ann, bob, carol = todo("ann", "list/1", "write", one, two), todo("bob", "list/2", "write", two), todo("carol", "list/1", "read", two)
    ann("add milk"), bob("add nails")
    assert (ann("sync"), bob("sync")) == (["1 [ ] milk"], ["1 [ ] nails"])
    until(lambda: carol("list"), ["1 [ ] milk"])
    assert "may only read" in carol("done 1")[0]
    first.kill()
    ann("done 1")
    until(lambda: carol("list"), ["1 [x] milk"])
    assert bob("list") == ["1 [ ] nails"]

    untrusting, misnamed = site.client(two), site.client(two.replace("localhost", "127.0.0.1"), ca_file=site.certificate)
    for node in (untrusting, misnamed):
        until(lambda: "certificate is not trusted" in problems(node))


def test_offline_writes_survive_a_restart_and_arrive(site):
    server = site.server()
    server.stop()
    with site.client(server, data_dir=site.folder / "ann") as node:
        node.document("todo")["milk"] = True
        with pytest.raises(TimeoutError, match="only 1 of 2"):
            node.sync(2, timeout=0.2)
    server.start()
    site.client(server, data_dir=site.folder / "ann").sync(2, PATIENCE)
    server.kill()
    assert server.start().value("list/1", "todo") == {"milk": True}


def test_the_function_for_tokens_is_called_again_and_may_fail(site):
    server, calls = site.server(), []

    def fetch():
        calls.append(1)
        if len(calls) == 1:
            raise ConnectionError("the backend is down")
        return site.token(seconds=3)

    node = site.client(server, token=fetch)
    until(lambda: len(calls) >= 4)
    node.counter("hits").add(1)
    node.sync(2, PATIENCE)
    with pytest.raises(ValueError, match="needs both"):
        hearsay.Node(space="list/1")
    with pytest.raises(ValueError, match="needs a token"):
        hearsay.Node(server="wss://192.0.2.1", space="list/1")


@pytest.mark.parametrize("method", ["fork", "spawn"])
def test_brief_processes_and_their_children_lose_nothing(site, method):
    server = site.server()
    output_of(*script(site.folder, f"""
        import multiprocessing, hearsay

        def fetch():
            return {site.token()!r}

        def work(hits):
            assert hits.value == 1
            hits.add(10)

        if __name__ == "__main__":
            hits = hearsay.Node(server={server.url!r}, space="list/1", token=fetch).counter("hits")
            hits.add(1)
            child = multiprocessing.get_context({method!r}).Process(target=work, args=(hits,))
            child.start()
            child.join()
            assert child.exitcode == 0
            hits.add(100)"""))
    assert server.value("list/1", "hits") == 111


def test_the_agent_is_a_client(site):
    server = site.server()
    hearsay_command = [os.environ["AGENT"], "--ipc", site.folder / "ipc/agent"]
    agent = site.start(*hearsay_command, "agent", "--server", server.url, "--space", "list/1", "--token-file",
                       site.file("ann.jwt", site.token() + "\n"), "--data-dir", site.folder / "ann")
    assert "list/1" in line_of(agent.stdout)
    output_of(*hearsay_command, "set", "todo", "/milk", "true", "--wait", "majority")
    assert server.value("list/1", "todo") == {"milk": True}
    output_of(*hearsay_command, "status")
    output_of(*hearsay_command, "export", site.folder / "backup")
    output_of(*hearsay_command, "set", "todo", "/milk", "false", "--wait", "majority")
    output_of(*hearsay_command, "restore", site.folder / "backup")
    assert server.value("list/1", "todo") == {"milk": True}
    assert server.command("backup", site.folder / "spaces").returncode == 0
    verified = subprocess.run([*hearsay_command, "verify", site.folder / "spaces"], capture_output=True, text=True)
    assert verified.returncode == 1 and "is the backup of a sync server" in verified.stderr
    server.kill()
    output_of(*hearsay_command, "incr", "hits", "1")
    agent.send_signal(signal.SIGTERM)
    assert agent.wait(PATIENCE) == 0


def test_a_client_says_that_it_has_the_only_bytes_of_a_file(site):
    server, command = site.server(), [os.environ["AGENT"], "--ipc", site.folder / "ipc/agent"]

    def start():
        agent = site.start(*command, "agent", "--server", server.url, "--space", "list/1", "--token-file",
                           site.file("ann.jwt", site.token()), "--data-dir", site.folder / "ann")
        assert "list/1" in line_of(agent.stdout)
        return agent

    agent = start()
    output_of(*command, "files", "put", "photos", "cat", site.file("cat.jpg", "purr"))
    output_of(*command, "export", site.folder / "backup")
    agent.send_signal(signal.SIGTERM)
    assert agent.wait(PATIENCE) == 0
    start()
    restored = subprocess.run([*command, "restore", site.folder / "backup"], capture_output=True, text=True)
    assert restored.returncode == 0 and "stay on this client" in restored.stderr, restored
    assert subprocess.run([*command, "leave"]).returncode == 4


def test_a_client_leaves_although_it_has_the_bytes_of_an_erased_file(site):
    server = site.server()

    def agent(name):
        command = [os.environ["AGENT"], "--ipc", site.folder / "ipc" / name]
        running = site.start(*command, "agent", "--server", server.url, "--space", "list/1", "--token-file",
                             site.file(f"{name}.jwt", site.token()), "--data-dir", site.folder / name)
        assert "list/1" in line_of(running.stdout)
        return running, command

    running, ann = agent("ann")
    output_of(*ann, "files", "put", "photos", "cat", site.file("cat.jpg", "purr"))
    running.send_signal(signal.SIGTERM)
    assert running.wait(PATIENCE) == 0
    _, bob = agent("bob")
    until(lambda: "cat" in subprocess.run([*bob, "files", "list", "photos"], capture_output=True, text=True).stdout, True)
    output_of(*bob, "files", "erase", "photos", "cat", "--wait", "majority")
    node = site.client(server, data_dir=site.folder / "ann")  # which does not open the object
    assert node.catch_up(PATIENCE)
    assert node.leave()


def test_leave_of_a_client_returns_false_if_its_disk_fails(site):
    node = site.client(site.server(), data_dir=site.folder / "ann")
    node.sync(2, PATIENCE)
    remove_in_use(site.folder / "ann")
    has_written = False  # if the node has already met the fault, it refuses the write, and loses nothing
    with pytest.raises(hearsay.StorageError):
        node.counter("hits").add(1)
        has_written = True
        node.sync()
    assert node.leave() is not has_written


def test_a_client_that_exports_at_its_start_waits_for_its_server_or_warns(site, caplog):
    server = site.server()

    def warns(name):
        caplog.clear()
        with site.client(server, data_dir=site.folder / "ann") as node:
            node.export_to(site.folder / name)
        return "do not answer: the server" in caplog.text

    writer = site.client(server, user="bob")
    for count in (1, 2):  # a new folder, and one that has caught up before
        writer.map("notes")["count"] = str(count)
        writer.sync(2, PATIENCE)
        assert not warns(f"backup{count}")
        with hearsay.Node(data_dir=site.folder / f"copy{count}") as copy:
            copy.import_from(site.folder / f"backup{count}")
            assert copy.map("notes")["count"] == str(count)
    server.kill()
    assert warns("offline")


def test_a_full_space_takes_updates_again_after_erasing(site):
    server = site.server("--space-bytes", "50KB")
    node = site.client(server)
    notes = node.map("notes")
    notes["old"] = "x" * 30_000
    node.sync(2)
    notes["new"] = "y" * 30_000
    with pytest.raises(TimeoutError, match="is full"):
        node.sync(2, timeout=3600)
    assert list(server.value("list/1", "notes")) == ["old"]
    del notes["old"]
    node.sync(2, PATIENCE)
    assert list(server.value("list/1", "notes")) == ["new"]


def test_a_full_space_takes_updates_again_when_its_entries_expire(site):
    server = site.server("--space-bytes", "50KB")
    node = site.client(server)
    node.expiring_map("cache", ttl=2)["old"] = "x" * 30_000
    node.sync(2)
    node.map("notes")["new"] = "y" * 30_000
    until(lambda: list(server.value("list/1", "notes") or {}), ["new"])


def test_a_new_client_does_not_wait_for_a_server_that_hangs(site):
    first = site.server()
    second = site.follower(first.url)
    first.process.send_signal(signal.SIGSTOP)
    assert site.client(first, second).catch_up(quiet=8)  # a single server has 10 s to answer


def test_no_write_is_lost_while_either_server_is_killed(site):
    first = site.server()
    second = site.follower(first.url)
    nodes = [site.client(*order, user=f"user{i}") for i, order in enumerate([(first, second), (second, first)] * 2)]
    ends, counts = threading.Event(), [0] * len(nodes)

    def write(i):
        while not ends.wait(0.005):
            nodes[i].counters("hits").add(str(i))
            counts[i] += 1

    threads = [threading.Thread(target=write, args=(i,)) for i in range(len(nodes))]
    for each in threads:
        each.start()
    try:
        for server in (first, second, first):
            server.kill()
            for node in nodes:
                node.sync(2, PATIENCE)
            server.start()
    finally:
        ends.set()
        for each in threads:
            each.join()
    expected = {str(i): count for i, count in enumerate(counts) if count}
    for server in (first, second):
        until(lambda: server.value("list/1", "hits"), expected)
    for node in nodes:
        until(lambda: dict(node.counters("hits")), expected)


class Tunnel(http.server.BaseHTTPRequestHandler):
    """A proxy for which each host is this machine."""

    def do_CONNECT(self):
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"ann:p@ss").decode():
            return self.send_error(407)
        with socket.create_connection(("127.0.0.1", int(self.path.rpartition(":")[2]))) as server:
            self.send_response(200)
            self.end_headers()
            other = {server: self.connection, self.connection: server}
            while data := (source := select.select(list(other), [], [])[0][0]).recv(65536):
                other[source].sendall(data)


@pytest.mark.skipif(not os.path.exists("/usr/sbin/nginx"), reason="nginx is missing")
def test_a_client_reaches_its_server_through_the_proxy_of_its_environment(site, monkeypatch):
    server = site.server()
    url = site.nginx(server)
    proxy = site.cleanup.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Tunnel))
    threading.Thread(target=proxy.serve_forever).start()
    site.cleanup.callback(proxy.shutdown)
    monkeypatch.setenv("no_proxy", "other.invalid")

    def client(login, host="sync.test"):
        monkeypatch.setenv("https_proxy", f"{login}@127.0.0.1:{proxy.server_port}")
        return site.client(url.replace("localhost", host), ca_file=site.certificate)

    node = client("http://ann:p%40ss")
    node.map("m")["x"] = "1"
    node.sync(2, PATIENCE)
    assert server.value("list/1", "m") == {"x": "1"}
    for refused, why in ((client("ann:wrong"), "status 407"), (client("ann:100%"), "HTTPS_PROXY has to be"),
                         (client("ann:p%40ss", "misnamed.test"), "certificate is not trusted")):
        until(lambda: why in problems(refused))


def test_jobs_that_count_do_not_fill_their_space(site):
    server = site.server("--space-bytes", "100KB")
    for _ in range(20):  # each further writer would take 10 KB
        with site.client(server, catch_up=PATIENCE) as job:
            job.counters("views").update({f"page/{i}": 1 for i in range(1000)})
            job.sync(2, PATIENCE)
    assert set(server.value("list/1", "views").values()) == {20}


@pytest.mark.parametrize("ends", ["close", "leave"])
def test_a_client_that_ends_right_after_its_download_has_it_offline(site, ends):
    server = site.server()
    with site.client(server) as node:
        for key in range(60):
            node.map("photos")[str(key)] = os.urandom(25_000).hex()
        node.sync(2, PATIENCE)
    node = site.client(server, data_dir=site.folder / "bob")
    photos = node.map("photos")
    assert node.catch_up(PATIENCE) and len(photos) == 60
    getattr(node, ends)()
    server.stop()
    assert len(site.client(server, data_dir=site.folder / "bob").map("photos")) == 60
