# SPDX-License-Identifier: BSL-1.0
"""What a server answers if it is new, or has lost records."""
import contextlib
import glob
import resource
import shutil
import signal
import socket
import sqlite3
import threading
import time

import pytest

from servers import command, get, problems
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
    assert second.ask("DELETE", "/spaces/list/1")[0] == 503  # the space may have moved
    first.start()
    until(lambda: get(port, "/ready")[0], 200)
    assert "first" in second.value("list/1", "notes")


def test_a_moved_space_is_not_shown_as_empty_and_can_return(site):
    old = stopped_with_notes(site).start()
    token = site.file("admin.jwt", site.token("second", "*", "admin"))
    new = site.server("--follow", old.url, "--token-file", token, name="second")
    until(lambda: new.value("list/1", "notes") is not None)

    def move():
        return "/moved/list/1?checksum=" + new.ask("GET", "/spaces/list/1")[1]["checksum"]

    early = move()
    own = "/moved/list/1?checksum=" + old.ask("GET", "/spaces/list/1")[1]["checksum"]
    for wrong in own, own[:-1], own + "%0A", early[:-1], early.replace("list/1", "typo"):
        assert old.ask("POST", wrong)[0] == 400
    writer = site.client(old)
    writer.map("notes")["second"] = "bread"
    writer.sync(2, PATIENCE)
    assert [old.ask("POST", early, site.token())[0], old.ask("POST", "/moved/list/1")[0], old.ask("POST", early)[0]] == [403, 400, 409]
    until(lambda: "has moved" in problems(writer))
    writer.close()
    before_restart = move()
    new.stop()
    until(lambda: old.ask("POST", before_restart)[0], 400)
    new.start()
    until(lambda: old.ask("POST", move()), (200, {"moved": "list/1"}))
    assert old.ask("DELETE", "/spaces/list/1")[0] == 400
    new.stop()
    old.kill()
    assert old.start().ask("GET", "/spaces/list/1")[0] == 421
    late = site.client(old)
    late.map("notes")["late"] = "eggs"
    until(lambda: "has moved" in problems(late))
    assert not late.catch_up(0.2)
    new.start()
    until(lambda: sorted(new.value("list/1", "notes") or []), ["first", "late", "second"])


def test_two_servers_that_follow_each_other_do_not_both_erase_a_space(site):
    first = stopped_with_notes(site).start()
    token = site.file("admin.jwt", site.token("second", "*", "admin"))
    second = site.server("--follow", first.url, "--token-file", token, name="second")
    until(lambda: second.value("list/1", "notes") is not None)
    first.stop()
    first.options += ["--follow", second.url, "--token-file", token]
    first.start()
    until(lambda: [each.status()["partners"] for each in (first, second)], [2, 2])
    for old, new in (first, second), (second, first):
        assert old.ask("POST", "/moved/list/1?checksum=" + new.ask("GET", "/spaces/list/1")[1]["checksum"])[0] == 400


def test_a_restore_after_a_crash_names_the_log_and_lists_the_spaces_as_changed(site):
    server = stopped_with_notes(site)
    assert server.command("backup", site.folder / "monday").returncode == 0
    writer = site.client(server.start())
    writer.map("notes")["second"] = "bread"
    writer.sync(2, PATIENCE)
    writer.close()
    cursor = server.ask("GET", "/spaces")[1]["cursor"]
    server.kill()
    (server.folder / "spaces.sqlite").unlink()
    assert "spaces.sqlite-wal exists" in server.command("restore", site.folder / "monday").stderr
    (server.folder / "spaces.sqlite-wal").unlink()
    assert server.command("restore", site.folder / "monday").returncode == 0
    assert [each["name"] for each in server.start().ask("GET", "/spaces?since=" + cursor)[1]["spaces"]] == ["list/1"]


def test_a_cursor_from_a_clock_that_was_ahead_misses_nothing_after_a_restore(site):
    server = stopped_with_notes(site)
    assert server.command("backup", site.folder / "before").returncode == 0
    with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite")) as file, file:
        file.execute("UPDATE spaces SET change = change + 86400000000 WHERE change != 0")
    assert server.command("backup", site.folder / "after").returncode == 0
    cursor = server.start().ask("GET", "/spaces")[1]["cursor"]
    for backup in "before", "after":
        server.stop()
        for each in server.folder.glob("spaces.sqlite*"):
            each.unlink()
        assert server.command("restore", site.folder / backup).returncode == 0
        with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite")) as file, file:
            file.execute("INSERT INTO spaces (name, change) SELECT 'list/2', max(change) + 2 * 86400000000 FROM spaces")  # two days later
        answer = server.start().ask("GET", "/spaces?since=" + cursor)[1]
        assert [each["name"] for each in answer["spaces"]] == ["list/1", "list/2"]
        assert server.ask("GET", "/spaces?since=" + answer["cursor"])[1]["spaces"] == []


def test_a_damaged_index_does_not_prevent_a_restore(site):
    database = stopped_with_notes(site).folder / "spaces.sqlite"
    with contextlib.closing(sqlite3.connect(database)) as file:
        (page,) = file.execute("SELECT rootpage FROM sqlite_master WHERE name = 'by_change'").fetchone()
        (size,) = file.execute("PRAGMA page_size").fetchone()
        (change,) = file.execute("SELECT change FROM spaces WHERE name = 'list/1'").fetchone()
    content = bytearray(database.read_bytes())
    content[content.index(change.to_bytes(8, "big"), (page - 1) * size, page * size) + 7] ^= 1
    database.write_bytes(content)
    other = site.server(name="other")
    other.stop()
    for each in other.folder.glob("spaces.sqlite*"):
        each.unlink()
    assert other.command("restore", database).returncode == 1
    assert other.start().value("list/1", "notes") == {"first": "milk" * 100}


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
    restore = command("restore", site.folder / "monday", "--data-dir", site.folder / "restored")
    assert restore.returncode == 1 and "list/1" in restore.stderr and (site.folder / "restored/spaces.sqlite").exists()
    node = site.client(server)
    until(lambda: "is damaged" in problems(node))
    assert not node.catch_up(0.2)
    assert server.ask("POST", "/accept/list/1", site.token())[0] == 401
    assert [server.ask("POST", f"/accept/{each}")[0] for each in ("typo", "list/1")] == [404, 200]
    assert node.catch_up(PATIENCE)
    until(lambda: server.ask("GET", "/spaces/list/1")[0], 200)


def test_a_page_that_hides_a_record_is_noticed(site):
    server = stopped_with_notes(site)
    database = server.folder / "spaces.sqlite"
    with contextlib.closing(sqlite3.connect(database)) as file:
        (page,) = file.execute("SELECT rootpage FROM sqlite_master WHERE name = 'records'").fetchone()
        (size,) = file.execute("PRAGMA page_size").fetchone()
    content = bytearray(database.read_bytes())
    content[(page - 1) * size + 4] -= 1  # the number of its cells
    database.write_bytes(content)
    for done in server.command("backup", site.folder / "monday"), command("restore", database, "--data-dir", site.folder / "restored"):
        assert done.returncode == 1 and "is damaged" in done.stderr
    assert server.start().ask("GET", "/spaces/list/1")[0] == 503


def test_a_missing_record_is_reported_until_the_operator_accepts_it(site):
    server = stopped_with_notes(site)
    with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite")) as file, file:
        file.execute("DELETE FROM records WHERE space = (SELECT id FROM spaces WHERE name = 'list/1')")
    server.start()
    assert server.ask("GET", "/spaces/list/1")[0] == 503
    until(lambda: "list/1" in str(server.status()["problems"]))
    assert server.ask("POST", "/accept/list/1")[0] == 200
    until(lambda: server.ask("GET", "/spaces/list/1")[0], 200)
    server.kill()
    assert server.start().ask("GET", "/spaces/list/1")[0] == 200


def test_a_server_does_not_start_empty_after_a_killed_restore(site):
    server = stopped_with_notes(site)
    assert server.command("backup", site.folder / "monday").returncode == 0
    for each in server.folder.glob("spaces.sqlite*"):
        each.unlink()
    (server.folder / "spaces.sqlite.part").write_bytes(b"SQLite")
    refused = server.command("--dev", "--listen", server.port)
    assert refused.returncode != 0 and "has not finished" in refused.stderr
    assert server.command("restore", site.folder / "monday").returncode == 0
    assert "first" in server.start().value("list/1", "notes")


def test_a_server_does_not_start_empty_after_a_restore_that_has_failed(site):
    server, whole, cut = stopped_with_notes(site), site.folder / "monday", site.folder / "cut"
    assert server.command("backup", whole).returncode == 0
    cut.write_bytes(whole.read_bytes()[:5000])
    for each in server.folder.glob("spaces.sqlite*"):
        each.unlink()
    assert server.command("restore", cut).returncode == 1
    assert (server.folder / "spaces.sqlite.part").exists()
    assert "has not finished" in server.command("--dev", "--listen", server.port).stderr
    assert server.command("restore", whole).returncode == 0
    assert "first" in server.start().value("list/1", "notes")


def partners_with_one_hit(site):
    first = site.server()
    second = site.follower(first.url)
    node = site.client(first)
    node.counter("hits").add(1)
    until(lambda: second.value("list/1", "hits"), 1)
    return first, second, node


def test_the_backup_of_a_follower_that_cannot_save_fails(site):
    first, second, node = partners_with_one_hit(site)
    assert second.command("backup", site.folder / "before").returncode == 0
    resource.prlimit(second.process.pid, resource.RLIMIT_FSIZE, (0, resource.RLIM_INFINITY))
    node.counter("hits").add(1)
    node.sync(2, PATIENCE)
    until(lambda: "cannot save" in second.command("status").stdout)
    first.kill()
    done = second.command("backup", site.folder / "after")
    assert done.returncode == 1 and "unable to save" in done.stderr and (site.folder / "after").exists()


def test_the_backup_of_a_follower_warns_until_it_has_what_it_has_missed(site):
    first, second, node = partners_with_one_hit(site)
    second.kill()
    node.counter("hits").add(1)
    node.sync(2, PATIENCE)
    first.process.send_signal(signal.SIGSTOP)  # so the attempt to connect neither succeeds nor fails
    done = second.start().command("backup", site.folder / "early")
    first.process.send_signal(signal.SIGCONT)
    assert done.returncode == 0 and "has not caught up" in done.stderr
    until(lambda: second.status()["catching_up"], 0)
    assert second.value("list/1", "hits") == 2
    assert second.command("backup", site.folder / "late").stderr == ""


def test_the_backup_of_a_server_that_hangs_warns(site):
    server = site.server()
    server.process.send_signal(signal.SIGSTOP)
    done = server.command("backup", site.folder / "backup")
    server.process.send_signal(signal.SIGCONT)
    assert done.returncode == 0 and "does not answer" in done.stderr


def test_the_backup_of_a_follower_warns_that_its_partner_is_gone(site):
    first = site.server()
    second = site.follower(first.url)
    assert second.command("backup", site.folder / "before").stderr == ""
    first.kill()
    until(lambda: second.command("status").returncode, 5)
    done = second.command("backup", site.folder / "after")
    assert done.returncode == 0 and "has a problem" in done.stderr and first.url in done.stderr


def test_a_server_that_was_stopped_does_not_take_its_silent_partner_for_equal(site):
    first = site.server()
    second = site.follower(first.url)
    second.process.send_signal(signal.SIGSTOP)
    with site.client(first) as node:
        node.map("notes")["late"] = "1"
        node.sync(2, PATIENCE)
    first.process.send_signal(signal.SIGSTOP)
    time.sleep(5)  # the guide lets an operator wait this long after the last write
    second.process.send_signal(signal.SIGCONT)
    comparing = second.status()["comparing"]
    first.process.send_signal(signal.SIGCONT)
    assert comparing != 0
    until(lambda: second.status()["comparing"], 0)
    assert second.value("list/1", "notes") == {"late": "1"}


def far_way_to(site, server):
    """The address of a link with a delay of 80 ms."""
    listener = site.cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))

    def carry(source, sink):
        with contextlib.suppress(OSError), sink:
            while data := source.recv(1 << 20):
                time.sleep(0.08)
                sink.sendall(data)

    def accept():
        with contextlib.suppress(OSError):
            while True:
                ends = listener.accept()[0], socket.create_connection(("127.0.0.1", server.port))
                for each in ends, ends[::-1]:
                    threading.Thread(target=carry, args=each, daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return f"ws://127.0.0.1:{listener.getsockname()[1]}/sync"


def ahead_by(offset):
    """The words before a command whose clock is wrong."""
    library = next(iter(glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")), None) or pytest.skip("libfaketime is missing")
    return "env", f"LD_PRELOAD={library}", f"FAKETIME=+{offset}", "FAKETIME_DONT_FAKE_MONOTONIC=1"


def test_a_backup_says_that_a_fast_clock_has_ended_entries(site):
    server, writer = stopped_with_notes(site).start(*ahead_by("3h")), site.token(seconds=10**6)
    admin, file = site.token("admin", "*", "admin", 10**6), site.folder / "backup"
    with site.client(server, token=lambda: writer, catch_up=PATIENCE) as node:
        node.expiring_map("sessions", ttl=3600)["ann"] = "here"
        for turn in range(10):  # until a checkpoint has replaced that update
            node.map("notes")["second"] = f"{turn:020000}"
            node.sync(1, PATIENCE)
            until(lambda: server.ask("GET", "/spaces/list/1", admin)[1]["objects"][0]["value"].get("second"), f"{turn:020000}")
    server.stop()
    for words in ("backup", file, "--data-dir", server.folder), ("restore", file, "--data-dir", site.folder / "new"):
        done = command(*words)
        assert done.returncode == 1 and "lacks entries with a TTL" in done.stderr


def test_a_move_brings_no_key_back_that_was_erased_while_the_new_server_was_away(site):
    admin, writer = (site.token(*each, seconds=10**6) for each in (("second", "*", "admin"), ("ann",)))
    old = stopped_with_notes(site).start()
    new = site.server("--follow", far_way_to(site, old), "--token-file", site.file("admin.jwt", admin), name="second")
    until(lambda: new.value("list/1", "notes") is not None)
    new.stop()
    with site.client(old, catch_up=PATIENCE) as node:
        del node.map("notes")["first"]
        node.sync(2, PATIENCE)
    for days in 1, 2:  # the tombstone ends, and so does the log
        later = ahead_by(f"{days}d")
        old.stop(), old.start(*later)
        with site.client(old, token=lambda: writer, catch_up=PATIENCE) as node:
            for turn in range(300):
                node.map("notes")["second"] = f"{turn:0300}"
                node.sync(2, PATIENCE)
    old.stop(), old.start(*later), new.start(*later)

    def has_moved():
        seen = new.ask("GET", "/spaces/list/1", admin)[1]
        if old.ask("POST", "/moved/list/1?checksum=" + seen["checksum"], admin)[0] == 200:
            assert list(seen["objects"][0]["value"]) == ["second"]
            return True

    until(has_moved)


def zero_page(file, number):
    with open(file, "r+b") as opened:
        opened.seek(4096 * number)
        opened.write(bytes(4096))


@pytest.mark.parametrize("page", [0, 20, None])
def test_a_server_refuses_a_damaged_log_and_its_backup_says_so(site, page):
    server = site.server()
    with site.client(server) as node:
        for key in range(30):
            node.map("notes")[str(key)] = "milk"
            node.sync(2, PATIENCE)
    server.process.kill(), server.process.wait()
    if page is None:
        (server.folder / "spaces.sqlite").write_bytes(b"")
    else:
        zero_page(server.folder / "spaces.sqlite-wal", page)
    done = server.command("backup", site.folder / "backup")
    assert done.returncode == 1 and ("is empty" if page is None else "is damaged") in done.stderr
    done = server.command("--dev", "--listen", f"127.0.0.1:{free_port()}")
    assert done.returncode == 1 and "is damaged" in done.stderr


def test_a_server_takes_an_empty_database_for_a_new_one_only_if_it_was_creating_it(site):
    server = stopped_with_notes(site)
    (server.folder / "spaces.sqlite").write_bytes(b"")
    done = server.command("--dev", "--listen", f"127.0.0.1:{free_port()}")
    assert done.returncode == 1 and "restore a backup" in done.stderr
    (server.folder / "spaces.sqlite-unfinished").touch()
    assert server.start().ask("GET", "/spaces")[1]["spaces"] == []
    assert not (server.folder / "spaces.sqlite-unfinished").exists()


def test_the_status_shows_a_page_that_cannot_be_read(site):
    server = stopped_with_notes(site)
    with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite")) as file:
        [(page,)] = file.execute("SELECT rootpage FROM sqlite_master WHERE name = 'keys'")
    zero_page(server.folder / "spaces.sqlite", page - 1)
    assert server.start().ask("GET", "/spaces/list/1")[0] == 503
    assert "spaces.sqlite is damaged" in server.command("status").stdout


def stopped_with_an_unreadable_page(site):
    """The page has the records of the last of twelve spaces."""
    server = site.server()
    for number in range(12):
        with site.client(server, space=f"list/{number}") as node:
            node.map("notes")["milk"] = "x" * 700
            node.sync(2, PATIENCE)
    server.stop()
    with contextlib.closing(sqlite3.connect(server.folder / "spaces.sqlite")) as file:
        page, = file.execute("SELECT pageno FROM dbstat WHERE name = 'records' AND pagetype = 'leaf' ORDER BY path DESC").fetchone()
    zero_page(server.folder / "spaces.sqlite", page - 1)
    return server


def test_nobody_can_accept_the_damage_of_an_unreadable_page(site):
    server = stopped_with_an_unreadable_page(site).start()
    assert [server.ask("POST", f"/accept/list/{each}")[0] for each in (0, 11)] == [200, 503]


def test_a_backup_has_the_spaces_outside_of_an_unreadable_page(site):
    server = stopped_with_an_unreadable_page(site)
    done = server.command("backup", site.folder / "backup")
    assert done.returncode == 1 and "is written, but can lack any data" in done.stderr
    shutil.rmtree(server.folder)
    done = server.command("restore", site.folder / "backup")
    assert done.returncode == 1 and "is written, but can lack any data, including revocations" in done.stderr
    assert server.start().command("backup", site.folder / "later").returncode == 0
    assert server.value("list/0", "notes") == {"milk": "x" * 700}
    assert server.ask("GET", "/spaces/list/11")[0] == 404
