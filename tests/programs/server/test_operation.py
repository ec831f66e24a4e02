# SPDX-License-Identifier: BSL-1.0
"""What a backend and an operator do with a server."""
import os
import re
import resource
import shutil
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

import hearsay
from servers import SERVER, get
from support import PATIENCE, ROOT, free_port, line_of, output_of, until


def write(site, server, space, **values):
    with site.client(server, space=space) as node:
        node.map("m").update(values)
        node.sync(2, PATIENCE)


def test_a_backend_lists_and_reads_the_spaces_that_have_changed(site):
    server = site.server("--sleep-after", 1)
    write(site, server, "a", x="1")
    write(site, server, "b/%", x="2")
    until(lambda: server.status()["loaded"], 1)
    listed = server.ask("GET", "/spaces")[1]
    assert sorted(each["name"] for each in listed["spaces"]) == ["a", "b/%"] and not listed["more"]
    assert server.ask("GET", f"/spaces?since={listed['cursor']}")[1]["spaces"] == []
    assert server.ask("GET", f"/spaces?cursor={listed['cursor']}")[1]["spaces"] == []
    write(site, server, "a", y="3")
    assert [each["name"] for each in server.ask("GET", f"/spaces?since={listed['cursor']}")[1]["spaces"]] == ["a"]
    assert (server.value("a", "m"), server.value("b/%25", "m")) == ({"x": "1", "y": "3"}, {"x": "2"})
    assert [server.ask("GET", path)[0] for path in ("/spaces/c", "/spaces?since=x", "/")] == [404, 400, 404]


def test_a_deleted_space_is_gone_from_servers_and_clients(site):
    first = site.server()
    second = site.follower(first.url)
    with site.client(second, data_dir=site.folder / "away") as away:
        away.map("m")["diary"] = "a secret of ann"
        away.sync(2)
    node = site.client(second)
    until(lambda: len(node.map("m")), 1)
    assert first.ask("DELETE", "/spaces/list/1")[0] == 200
    until(lambda: len(node.map("m")), 0)
    back = site.client(first, data_dir=site.folder / "away")
    until(lambda: len(back.map("m")), 0)
    with pytest.raises(PermissionError):
        back.map("m")["diary"] = "again"
    for server in (first, second):
        until(lambda: server.ask("GET", "/spaces")[1]["spaces"], [{"name": "list/1", "bytes": 0, "deleted": True}])
        assert server.ask("GET", "/spaces/list/1")[0] == 410
        assert not any(b"a secret" in each.read_bytes() for each in server.folder.iterdir() if each.is_file())


def test_a_running_client_removes_a_deleted_space_from_its_files(site):
    server = site.server()
    node = site.client(server, data_dir=site.folder / "ann")
    for key in range(200):
        node.map("m")[f"diary {key}"] = "a secret of ann" * 20
        node.sync()
    node.sync(2, PATIENCE)

    def finds_secret():  # in another process, since closing a file would release the locks of this one
        return subprocess.run(["grep", "-rq", "a secret", site.folder / "ann"]).returncode == 0

    assert finds_secret()
    assert server.ask("DELETE", "/spaces/list/1")[0] == 200
    until(finds_secret, False)


def test_a_client_of_a_deleted_space_makes_no_empty_backup(site):
    server = site.server()
    node = site.client(server, data_dir=site.folder / "ann")
    node.map("m")["diary"] = "a secret of ann"
    node.sync(2, PATIENCE)
    assert server.ask("DELETE", "/spaces/list/1")[0] == 200
    until(lambda: len(node.map("m")), 0)
    for _ in ("while it runs", "after a restart"):
        with pytest.raises(hearsay.StorageError, match="deleted"):
            node.export_to(site.folder / "backup")
        assert not list(site.folder.glob("backup*"))
        node.close()
        node = site.client(server, data_dir=site.folder / "ann")


@pytest.mark.parametrize("removes_file", [False, True])
def test_a_restore_brings_a_deleted_space_back_to_its_client(site, removes_file):
    server = site.server()
    backup, home = site.folder / "backup", site.folder / "ann"
    with site.client(server, data_dir=home, keep_writer=True) as node:
        node.counter("visits").add(5)
        node.sync(2, PATIENCE)
        assert server.command("backup", backup).returncode == 0
        assert server.ask("DELETE", "/spaces/list/1")[0] == 200
        until(lambda: node.counter("visits").value, 0)
        if removes_file:  # the node then saves everything again
            (home / "state.sqlite").unlink()
            until((home / "state.sqlite").exists, True)
        node.sync()
    server.kill()
    shutil.rmtree(server.folder)
    assert server.command("restore", backup).returncode == 0
    with site.client(server.start(), data_dir=home, keep_writer=True) as node:
        until(lambda: node.counter("visits").value, 5)
        node.counter("visits").add(1)
        node.sync(2, PATIENCE)
    assert server.value("list/1", "visits") == 6


def test_a_restored_server_gets_the_rest_from_its_partner_and_its_clients(site):
    first = site.server()
    second = site.follower(first.url)
    write(site, first, "a", old="1")
    backup = site.folder / "backup"
    assert first.command("backup", backup).returncode == 0
    assert "exists already" in first.command("backup", backup).stderr
    assert "another process" in first.command("restore", backup).stderr
    write(site, first, "a", new="2")
    until(lambda: second.value("a", "m"), {"old": "1", "new": "2"})
    second.stop()
    node = site.client(first, space="b")
    node.map("m")["only"] = "here"
    node.sync(2)
    first.kill()
    assert "exists already" in first.command("restore", backup).stderr
    shutil.rmtree(first.folder)
    assert first.command("restore", site.folder / "public.pem").returncode == 1
    assert first.command("restore", backup).returncode == 0
    assert first.start().value("a", "m") == {"old": "1"}
    until(lambda: first.value("b", "m"), {"only": "here"})
    second.start()
    until(lambda: first.value("a", "m"), {"old": "1", "new": "2"})


def test_status_and_metrics_show_a_missing_partner_and_a_full_disk(site):
    port = free_port()
    first = site.server()
    second = site.follower(first.url, "--metrics", port)
    assert second.command("status").returncode == 0 and "hearsay_server_partners 1\n" in get(port, "/metrics")[1]
    first.stop()
    assert first.command("status").returncode == 3
    until(lambda: "cannot follow" in second.command("status").stdout)
    assert second.command("status").returncode == 5 and get(port, "/health")[0] == 200

    node = site.client(second)
    resource.prlimit(second.process.pid, resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))
    node.counter("hits").add(1)
    until(lambda: get(port, "/health")[0], 503)
    assert "cannot save" in second.command("status").stdout and get(port, "/alive")[0] == 200
    with pytest.raises(TimeoutError):
        node.sync(2, 0.2)
    resource.prlimit(second.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))
    node.sync(2, PATIENCE)
    assert second.value("list/1", "hits") == 1


def test_a_space_does_not_count_as_deleted_until_that_is_on_the_disk(site):
    server = site.server()
    resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))
    with ThreadPoolExecutor() as pool:
        deletion = pool.submit(server.ask, "DELETE", "/spaces/list/1")
        until(lambda: server.ask("GET", "/spaces/list/1")[0], 503)
        resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))
        assert deletion.result()[0] == 200
    assert server.ask("GET", "/spaces/list/1")[0] == 410


def test_a_server_whose_folder_is_removed_ends(site):
    server = site.server()
    shutil.rmtree(server.folder)
    assert server.process.wait(PATIENCE) == 1


def test_a_server_that_follows_itself_says_so_and_stays_new(site):
    server = site.server()
    server.stop()
    server.options += ["--follow", server.url, "--token-file", site.file("admin.jwt", site.token("first", "*", "admin"))]
    server.start()
    until(lambda: "leads to itself" in server.command("status").stdout)
    assert server.status()["partners"] == 0 and server.ask("GET", "/spaces/a")[0] == 503


def test_answers_follow_the_rules_of_http(site):
    server = site.server()
    write(site, server, "a", x="1")

    def answer(line, token=site.token("backend", "*", "admin")):
        with socket.create_connection(("127.0.0.1", server.port), PATIENCE) as connection:
            connection.sendall(f"{line} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
            return connection.makefile().read().split("\n\n")

    assert answer("HEAD /spaces/a") == [answer("GET /spaces/a")[0], ""]
    for line, methods in (("PUT /spaces/a", "GET, HEAD, DELETE"), ("GET /revoke/ann", "POST")):
        assert " 405 " in answer(line)[0] and f"Allow: {methods}\n" in answer(line)[0]
    assert " 431 " in answer("GET /spaces", "x" * 20_000)[0]
    assert server.value("a", "m") == {"x": "1"}


def test_the_manual_puts_one_space_back_from_a_backup(site, monkeypatch):
    first = site.server()
    second = site.follower(first.url)
    for space in ("list/42", "other"):
        write(site, first, space, day="monday", milk="yes")
    assert first.command("backup", site.folder / "backup").returncode == 0
    write(site, first, "other", day="tuesday")
    online = site.client(second, space="list/42")
    with site.client(first, space="list/42", data_dir=site.folder / "laptop", catch_up=PATIENCE) as laptop:
        del laptop.map("m")["milk"]
        laptop.map("m")["day"] = "a mistake"
        laptop.sync(2, PATIENCE)
    until(lambda: dict(online.map("m")), {"day": "a mistake"})

    monkeypatch.chdir(site.folder)
    site.file("operator.jwt", site.token("operator", "list/42"))
    section = (ROOT / "docs/operating/server.md").read_text().split("### Putting one space back")[1].split("###")[0]
    here = {"/backups/spaces-monday": "backup", "/etc/hearsay/": "", "7599": free_port(), "7500": first.port}
    for line in re.findall("^hearsay.*", section, re.M):
        program, *words = re.sub("|".join(here), lambda found: str(here[found[0]]), line.removesuffix("&&")).split()
        program = os.environ["AGENT"] if program == "hearsay" else SERVER
        if words[-1] != "&":
            output_of(program, *words)
        elif "agent" in words:
            line_of(site.start(program, *words[:-1]).stdout)
        else:
            site.start(program, *words[:-1])

    monday = {"day": "monday", "milk": "yes"}
    assert first.value("list/42", "m") == monday and first.value("other", "m")["day"] == "tuesday"
    for node in (online, site.client(second, space="list/42", data_dir=site.folder / "laptop")):
        until(lambda: dict(node.map("m")), monday)


def test_the_status_of_a_follower_says_why_its_token_is_refused(site):
    first = site.server()
    second = site.follower(first.url)
    first.ask("POST", "/revoke/second")
    until(lambda: "revoked" in " ".join(second.status()["problems"]))
    site.file("admin.jwt", site.token("third", "*", "admin"))
    until(lambda: second.status()["problems"], [])


@pytest.mark.parametrize("call", ["import_from", "restore_from"])
def test_a_backup_drops_nothing_in_a_space_whose_client_is_offline(site, call):
    server = site.server()
    node = site.client(server, data_dir=site.folder / "ann")
    assert node.catch_up(PATIENCE)
    node.online = False
    write(site, server, "list/1", milk="2")
    with hearsay.Node(data_dir=site.folder / "other") as other:
        other.map("m")["old"] = "1"
        other.erase("m")
        other.map("kept")["old"] = "1"
        other.export_to(site.folder / "backup")
    getattr(node, call)(site.folder / "backup")
    node.online = True
    node.sync(2, PATIENCE)
    assert list(server.value("list/1", "m")) == ["milk"]
