# SPDX-License-Identifier: BSL-1.0
"""Servers with large spaces, slow links, stopped clients, hanging disks and wrong clocks."""
import concurrent.futures
import contextlib
import http.client
import os
import signal
import socket
import sqlite3
import threading
import time

import pytest

from servers import problems
from support import PATIENCE, line_of, script, until, wrong_clock

DAY = 86_400


@contextlib.contextmanager
def hanging_disk(server):
    """Another writer holds the file, so each commit of the server waits."""
    with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite", PATIENCE, isolation_level=None)) as db:
        db.execute("BEGIN IMMEDIATE")
        yield


class SlowLink:
    """A proxy that passes on 128 KiB in a second, in each direction. Like a NAT, it can forget its connections."""

    def __init__(self, site, server):
        self.listener, self.port, self.era = site.cleanup.enter_context(socket.create_server(("127.0.0.1", 0))), server.port, 0
        self.url, self.cleanup = f"ws://127.0.0.1:{self.listener.getsockname()[1]}", site.cleanup
        self.cleanup.callback(self.listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                ends = [self.listener.accept()[0], socket.create_connection(("127.0.0.1", self.port))]
                for source, sink in (ends, reversed(ends)):
                    threading.Thread(target=self.carry, args=(source, sink, self.era), daemon=True).start()

    def carry(self, source, sink, era):
        with contextlib.suppress(OSError), source:
            while data := source.recv(4096):
                time.sleep(len(data) / (128 << 10))  # limits the link to 128 KiB/s
                if era == self.era:
                    sink.sendall(data)


def test_a_space_takes_its_8_mib_and_no_more(site):
    server = site.server("--rate", "64MB")
    notes = {str(i): "x" * (50_000 if i < 100 else 300) for i in range(9000)}
    ann = site.client(server)
    ann.map("notes").update(notes)
    ann.sync(2, PATIENCE)
    ann.map("notes").update({f"more {i}": "y" * 50_000 for i in range(20)})
    until(lambda: "is full" in problems(ann))
    server.kill()
    bob = site.client(server.start(), user="bob")
    assert bob.catch_up(quiet=PATIENCE) and dict(bob.map("notes")) == notes
    for i in range(20):
        del ann.map("notes")[str(i)]
    ann.sync(2, PATIENCE)
    until(lambda: ("more 0" in bob.map("notes"), "0" in bob.map("notes")), (True, False))


def test_a_slow_link_carries_a_large_update_and_a_forgotten_connection_is_replaced(site):
    server = site.server()
    link = SlowLink(site, server)
    ann, bob = site.client(link, link), site.client(link, link, user="bob")
    ann.map("notes").update(large := {str(i): os.urandom(20_000).hex() for i in range(10)})
    ann.sync(2, PATIENCE)
    until(lambda: dict(bob.map("notes")) == large)
    link.era += 1
    ann.counter("hits").add(1)
    ann.sync(2, PATIENCE)
    assert server.value("list/1", "hits") == 1


def test_a_client_with_a_folder_leaves_over_a_slow_link(site):
    server = site.server()
    ann = site.client(SlowLink(site, server), data_dir=site.folder / "ann")
    ann.map("notes").update(large := {str(i): os.urandom(20_000).hex() for i in range(40)})  # takes 12 s
    assert ann.leave()
    server.kill()
    assert server.start().value("list/1", "notes") == large


def test_a_stopped_client_holds_up_nobody_and_then_catches_up(site):
    server = site.server("--rate", "64MB")
    stopped = site.start(*script(site.folder, f"""
        import hearsay
        node = hearsay.Node(server={server.url!r}, space="list/1", token={site.token("carol")!r})
        print("ready", flush=True)
        while True:
            input(), print(node.map("notes").get("last", "")[:3], flush=True)"""))
    assert line_of(stopped.stdout) == "ready"
    stopped.send_signal(signal.SIGSTOP)
    ann, bob = site.client(server), site.client(server, user="bob")
    for i in range(300):
        ann.map("notes")["last"] = f"{i:3}" * 1000
        ann.sync(2, PATIENCE)
    until(lambda: bob.map("notes").get("last", "")[:3], "299")
    stopped.send_signal(signal.SIGCONT)
    until(lambda: stopped.stdin.write(b"\n") and line_of(stopped.stdout), "299")


def test_while_the_disk_hangs_updates_travel_but_none_is_confirmed(site):
    server = site.server()
    ann, bob = site.client(server), site.client(server, user="bob")
    with hanging_disk(server):
        ann.counter("hits").add(1)
        until(lambda: bob.counter("hits").value, 1)
        with pytest.raises(TimeoutError):
            ann.sync(2, 0.5)
        server.kill()
    server.start()
    ann.sync(2, PATIENCE)
    assert server.value("list/1", "hits") == 1


def test_requests_beyond_256_that_wait_are_refused(site):
    server, count = site.server(), 256 + 4 + 20  # four threads take one each
    headers = {"Authorization": f"Bearer {site.token('backend', '*', 'admin')}"}
    with contextlib.ExitStack() as cleanup, concurrent.futures.ThreadPoolExecutor(count) as threads:
        with hanging_disk(server):
            answers = []
            for i in range(count):
                request = cleanup.enter_context(contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.port, PATIENCE)))
                request.request("POST", f"/revoke/user{i}", headers=headers)
                answers.append(threads.submit(lambda sent: sent.getresponse().status, request))
            until(lambda: sum(each.done() for each in answers) >= 20)
        statuses = [each.result() for each in answers]
    assert statuses.count(200) >= 256 and statuses.count(503) >= 20 and set(statuses) == {200, 503}


@pytest.mark.parametrize("method, path, refusal", [("DELETE", "/spaces/list/1", "was deleted"), ("POST", "/revoke/ann", "revoked")])
def test_a_deletion_and_a_revocation_survive_sigkill_right_after_their_answer(site, method, path, refusal):
    server, token = site.server(), site.token()
    with site.client(server, token=token, data_dir=site.folder / "ann") as node:
        node.counter("hits").add(1)
        node.sync(2, PATIENCE)
    with concurrent.futures.ThreadPoolExecutor() as threads:
        with hanging_disk(server):
            answer = threads.submit(server.ask, method, path)
            assert not concurrent.futures.wait([answer], 0.3).done
        assert answer.result()[0] == 200
    server.kill()
    node = site.client(server.start(), token=token, data_dir=site.folder / "ann")
    until(lambda: refusal in problems(node))


@pytest.mark.parametrize("error", [DAY, -DAY])
def test_a_server_whose_clock_was_a_day_off_loses_no_write(site, error):
    clock, server = wrong_clock(site.folder), site.server()
    server.stop()
    server.start("env", *(f"{name}={value}" for name, value in clock(error).items()))
    patient = site.token("bob", iat=time.time() - 2 * DAY, seconds=2 * DAY)
    ann, bob = site.client(server), site.client(server, token=patient)
    for node, name in ((ann, "ann"), (bob, "bob")):
        node.map("notes")[name] = "here"
        node.expiring_map("cache", ttl=3600)[name] = "here"
    until(lambda: "refuses the token" in problems(ann))
    until(lambda: server.status()["channels"], 1)
    clock(0)
    both = {"ann": "here", "bob": "here"}
    for node in (ann, bob):
        node.sync(2, 2 * PATIENCE)
    server.kill()
    carol = site.client(server.start(), user="carol")
    for node in (ann, bob, carol):
        until(lambda: (dict(node.map("notes")), dict(node.expiring_map("cache", ttl=3600))), (both, both))
