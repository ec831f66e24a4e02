# SPDX-License-Identifier: BSL-1.0
"""What a server answers if it is new, or has lost records."""
import contextlib
import sqlite3

from servers import get, problems
from support import PATIENCE, free_port, until


def stopped_with_notes(site):
    server = site.server()
    node = site.client(server)
    node.map("notes")["first"] = "milk" * 100
    node.sync(2, PATIENCE)
    node.close()
    server.stop()
    return server


def test_a_new_follower_is_not_ready_before_it_has_copied(site):
    first, port = stopped_with_notes(site), free_port()
    token = site.file("admin.jwt", site.token("second", "*", "admin"))
    second = site.server("--follow", first.url, "--token-file", token, "--metrics", port, name="second")
    assert [get(port, each)[0] for each in ("/ready", "/health")] == [503, 200]
    assert [second.ask("GET", each)[0] for each in ("/spaces", "/spaces/list/1")] == [503, 503]
    first.start()
    until(lambda: get(port, "/ready")[0], 200)
    assert "first" in second.value("list/1", "notes")


def test_a_flipped_bit_is_reported_until_the_operator_accepts_it(site):
    server = stopped_with_notes(site)
    with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite")) as file, file:
        key, value = file.execute("SELECT key, value FROM records ORDER BY length(value) DESC").fetchone()
        file.execute("UPDATE records SET value = ? WHERE key = ?", (value[:-1] + bytes([value[-1] ^ 1]), key))
    server.start()
    assert server.ask("GET", "/spaces/list/1")[0] == 503
    until(lambda: "list/1" in str(server.status()["problems"]))
    backup = server.command("backup", site.folder / "monday")
    assert backup.returncode == 1 and "list/1" in backup.stderr and (site.folder / "monday").exists()
    node = site.client(server)
    until(lambda: "is damaged" in problems(node))
    assert not node.catch_up(0.2)
    assert server.ask("POST", "/accept/list/1", site.token())[0] == 401
    assert [server.ask("POST", f"/accept/{each}")[0] for each in ("typo", "list/1")] == [404, 200]
    assert node.catch_up(PATIENCE)
    until(lambda: server.ask("GET", "/spaces/list/1")[0], 200)
