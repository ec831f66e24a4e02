# SPDX-License-Identifier: BSL-1.0
"""Exports and restores with full disks, slow links, lost majorities, and processes that are killed."""
import json
import os
import pathlib
import signal
import subprocess

from hosts import PATIENCE, SECRET, Host, main, sh, site, slow, small_disk, start_member, together, until


def cluster(*names, megabytes=200):
    hosts = site(*names)
    for each in hosts:
        small_disk(each.folder / "data", megabytes)
        start_member(each)
    together(*hosts)
    return hosts


def fill(host, but=0):
    filler = host.folder / "data/filler"
    disk = os.statvfs(filler.parent)
    blocks = (disk.f_bavail * disk.f_frsize - but) // 4096
    subprocess.run(["dd", "if=/dev/zero", f"of={filler}", "bs=4096", f"count={blocks}"], capture_output=True)
    return filler


def break_disk(host):
    fill(host)
    until(lambda: host("put", "log", "line", os.urandom(20_000).hex(), "--wait", "disk") is None)


def put_file(host, files, name, size):
    assert host("files", "put", files, name, "-", "--wait", "disk", input=os.urandom(size)) is not None


def stored_files(host):
    return len(list(host.folder.glob("data/files/*/*")))


def orders(host):
    return len((host("get", "orders") or {}).get("map", {}))


def make_backup(count=0, file_size=0):
    """Writes `backup` at an agent of its own. Each order has 20 kB."""
    source = Host("source").start("--data-dir", "data")
    for number in range(count):
        source("put", "orders", number, os.urandom(10_000).hex())
    if file_size:
        put_file(source, "photos", "cat", file_size)
    assert source("export", "backup") is not None
    source.stop()


def begin(host, *words):
    return subprocess.Popen([*map(str, host.command()), *words], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


def mute(host):
    """The host still hears the others, but they no longer hear it."""
    host.sh("ip", "route", "add", "blackhole", "192.0.2.2/31")
    return lambda: host.sh("ip", "route", "delete", "blackhole", "192.0.2.2/31")


def test_a_full_disk_exports_what_it_has_saved():
    (alpha,) = cluster("alpha", megabytes=16)
    put_file(alpha, "photos", "cat", 1000)
    break_disk(alpha)
    done = alpha.attempt("export", "backup")
    assert done.returncode == 1 and "only what was saved earlier" in done.stderr, done
    assert ("photos", 1) in [(each["name"], each["files"]) for each in alpha("verify", "backup")["objects"]]


def test_a_repair_needs_room_for_only_one_copy():
    (alpha,) = cluster("alpha", megabytes=16)
    notes = "".join(f"put notes {key} {os.urandom(1000).hex()}\n" for key in range(1500))
    assert alpha.attempt("batch", input=notes.encode()).returncode == 0
    alpha.stop()
    database = alpha.folder / "data/state.sqlite"
    with open(database, "r+b") as file:
        file.write(bytes(4096))
    fill(alpha, but=database.stat().st_size * 3 // 2)
    start_member(alpha)
    assert len(alpha("get", "notes")["map"]) == 1500


def test_erased_files_free_a_full_disk():
    alpha, beta = cluster("alpha", "beta", megabytes=20)
    for files, name in (("photos", "cat"), ("photos", "dog"), ("photos", "fox"), ("videos", "one"), ("videos", "two")):
        put_file(alpha, files, name, 1 << 20)
    for host, command, left in ((alpha, "files erase photos cat", 4), (alpha, "drop videos", 2), (beta, "files erase photos dog", 1)):
        break_disk(alpha)
        assert host(*command.split()) is not None, command
        until(lambda: stored_files(alpha), left)
        until(lambda: alpha("incr", "visits", "--wait", "disk") is not None)
        (alpha.folder / "data/filler").unlink()
    until(lambda: [each["name"] for each in beta("files", "list", "photos")], ["fox"])


def test_a_checkpoint_does_not_use_up_the_room_of_erased_files():
    (alpha,) = cluster("alpha", megabytes=12)
    put_file(alpha, "videos", "one", 5 << 20)
    assert not all(alpha("put", "notes", key, os.urandom(20_000).hex(), "--wait", "disk") for key in range(200))
    alpha("drop", "videos")
    for _ in range(50):  # the checkpoint takes one step after each write
        until(lambda: alpha("incr", "visits", "--wait", "disk") is not None)


def test_an_export_says_what_it_has_written_and_warns_if_it_is_cut_off():
    alpha, _ = cluster("alpha", "beta")
    put_file(alpha, "photos", "cat", 1000)
    done = alpha.attempt("export", "first")
    assert (done.returncode, done.stdout) == (0, "") and "2 objects and 1 file" in done.stderr and "warning" not in done.stderr, done
    mute(alpha)
    done = alpha.attempt("--json", "export", "second")
    assert done.returncode == 0 and "no majority" in json.loads(done.stderr)["warning"], done
    assert json.loads(done.stdout)["bytes"] == os.path.getsize("second")


def test_an_export_names_a_member_that_does_not_answer():
    alpha, beta, _ = cluster("alpha", "beta", "gamma")
    assert beta("incr", "visits", "--wait", "majority") is not None
    mute(alpha)
    done = beta.attempt("--json", "export", "backup")
    assert done.returncode == 0 and json.loads(done.stderr)["warning"].endswith(": alpha"), done


def test_a_killed_export_leaves_nothing():
    (alpha,) = cluster("alpha")
    put_file(alpha, "videos", "one", 3 << 20)
    small_disk(pathlib.Path("out"), 8)
    pathlib.Path("killing.c").write_text("#include <signal.h>\nint fsync(int file) { return raise(SIGKILL); }\n")
    sh("cc", "-shared", "-fPIC", "killing.c", "-o", "killing.so")
    done = subprocess.run([*map(str, alpha.command()), "export", "out/backup"], env={"LD_PRELOAD": os.path.abspath("killing.so")})
    assert (done.returncode, os.listdir("out")) == (-signal.SIGKILL, [])


def test_a_dry_run_sees_empty_lists_and_maps():
    alpha = Host("alpha").start("--data-dir", "data")
    assert alpha("load", "plan", "-", input=b'{"list": [], "other": [], "same": {}}') is not None
    alpha("export", "backup")
    alpha("load", "plan", "-", input=b'{"map": {}, "other": {}, "same": {}}')
    (change,) = alpha("restore", "backup", "--dry-run")["changes"]
    paths = {what: each["examples"] for what, each in change["entries"].items()}
    assert paths == {"returns": ["/list"], "changes": ["/other"], "goes": ["/map"]}


def test_a_restore_without_room_never_happens():
    make_backup(50)
    alpha, beta = cluster("alpha", "beta", megabytes=16)
    filler = fill(alpha, but=500_000)
    done = alpha.attempt("restore", "backup", "--force")
    assert done.returncode == 1 and "nothing was changed" in done.stderr, done
    assert beta("put", "orders", "new", "paid", "--wait", "majority") is not None
    filler.unlink()
    together(alpha, beta)
    assert orders(alpha) == orders(beta) == 1


def test_a_restore_needs_a_majority_now_unless_it_is_forced():
    make_backup(3, 1000)
    alpha, beta, gamma = cluster("alpha", "beta", "gamma")
    assert alpha("put", "orders", "new", "paid", "--wait", "majority") is not None
    heal = mute(alpha)
    done = alpha.attempt("restore", "backup", "--timeout", "2")
    assert done.returncode == 1 and "nothing was changed" in done.stderr and "--force" in done.stderr, done
    assert (orders(alpha), stored_files(alpha)) == (1, 0)
    assert alpha("restore", "backup", "--force") is not None
    heal()
    until(lambda: (orders(beta), orders(gamma)), (3, 3))


def test_a_killed_command_restores_nothing_later():
    make_backup(3, 1000)
    alpha, beta = cluster("alpha", "beta")
    beta.process.send_signal(signal.SIGSTOP)
    restore = begin(alpha, "restore", "backup", "--timeout", "60")
    until(lambda: [each.suffix for each in alpha.folder.glob("data/files/*/*")], [""])  # the agent has the whole backup
    restore.kill()
    restore.wait()
    beta.process.send_signal(signal.SIGCONT)
    until(lambda: stored_files(alpha), 0)
    assert orders(alpha) == 0


def test_a_restore_waits_for_a_majority_while_there_is_progress():
    make_backup(100, 3_000_000)
    alpha, beta = cluster("alpha", "beta")
    slow(alpha, "wan", "2mbit")
    for name in ("orders", "photos"):
        done = alpha.attempt("restore", "backup", name, "--timeout", "4")
        assert done.returncode == 0 and orders(beta) == 100, done
    assert beta("files", "list", "photos")[0]["received"] == 3_000_000


def test_an_interrupted_restore_says_that_its_outcome_is_open():
    make_backup(100)
    alpha, beta = cluster("alpha", "beta")
    slow(alpha, "wan", "1mbit")
    restore = begin(alpha, "restore", "backup", "--timeout", "3")
    until(lambda: orders(alpha), 100)
    beta.stop(signal.SIGKILL)
    assert restore.wait(PATIENCE) == 4 and "outcome is open" in restore.stderr.read()


def test_a_restore_whose_agent_dies_says_what_to_do():
    make_backup(100)
    alpha, _ = cluster("alpha", "beta")
    slow(alpha, "wan", "1mbit")
    restore = begin(alpha, "restore", "backup")
    until(lambda: orders(alpha), 100)
    alpha.stop(signal.SIGKILL)
    assert restore.wait(PATIENCE) == 3 and "run the restore again" in restore.stderr.read()


def test_an_export_whose_agent_dies_writes_no_file():
    alpha, beta = cluster("alpha", "beta")
    alpha("put", "orders", "first", "paid", "--wait", "majority")
    beta.process.send_signal(signal.SIGSTOP)  # the export waits for a majority
    export = begin(alpha, "export", "backup")
    opened = pathlib.Path(f"/proc/{export.pid}/fd")
    until(lambda: any(os.path.realpath(each).startswith(os.getcwd()) for each in opened.iterdir()))
    alpha.stop(signal.SIGKILL)
    assert export.wait(PATIENCE) == 3 and "before the end of the backup" in export.stderr.read()
    assert not list(pathlib.Path().glob("backup*"))


def test_a_shared_folder_with_half_of_its_first_copy_exports_its_own_writes():
    alpha, beta, gamma = site("alpha", "beta", "gamma")
    together(start_member(alpha), start_member(gamma))
    gamma.stop()
    for number in range(100):
        alpha("put", f"orders{number}", "first", os.urandom(10_000).hex())
    slow(alpha, "wan", "1mbit")
    start_member(beta)
    until(lambda: beta("get", "orders0") is not None)
    alpha.stop(signal.SIGKILL)
    assert beta("incr", "visits", "--wait", "disk") is not None
    beta.stop()
    beta.start("--shared-dir", "data", "--seed", "tcp://192.0.2.1:7400", HEARSAY_SECRET=SECRET)
    done = beta.attempt("export", "backup")
    assert done.returncode == 1 and "has not got all data" in done.stderr, done
    assert "visits" in [each["name"] for each in beta("verify", "backup")["objects"]]


def test_an_import_warns_if_it_cannot_keep_the_era():
    source = Host("source").start("--data-dir", "data")
    for name in ("orders", "prices"):
        for command in (("put", name, "a", "1"), ("drop", name), ("put", name, "b", "2")):
            source(*command)
    source("export", "backup")
    alpha, beta = cluster("alpha", "beta")
    beta("put", "orders", "new", "paid", "--wait", "majority")
    done = alpha.attempt("import", "backup")
    assert done.returncode == 0 and "warning" in done.stderr and "'orders'" in done.stderr and "prices" not in done.stderr, done
    until(lambda: orders(beta), 2)


def test_each_wait_for_a_discarded_write_fails():
    alpha, beta, _ = cluster("alpha", "beta", "gamma")
    alpha("put", "orders", "old", "paid", "--wait", "majority")
    until(lambda: orders(beta), 1)
    alpha.sh("ip", "link", "set", "wan", "down")
    waits = [begin(alpha, "put", "orders", key, "paid", "--wait", "majority", "--timeout", "60") for key in "abc"]
    until(lambda: orders(alpha), 4)
    assert beta("drop", "orders", "--wait", "majority") is not None
    alpha.sh("ip", "link", "set", "wan", "up")
    for each in waits:
        assert each.wait(PATIENCE) == 1 and "'orders' are discarded" in each.stderr.read()
    assert alpha("put", "orders", "new", "paid", "--wait", "majority") is not None


def test_backups_neither_fail_for_a_discarded_write_nor_hide_it():
    alpha, beta = cluster("alpha", "beta")
    alpha("put", "orders", "old", "paid", "--wait", "majority")
    alpha.sh("ip", "link", "set", "wan", "down")
    alpha("put", "orders", "lost", "paid")
    beta("drop", "orders")
    alpha.sh("ip", "link", "set", "wan", "up")
    until(lambda: orders(alpha), 0)
    together(alpha, beta)
    for command in ("export", "import", "restore"):
        done = alpha.attempt(command, "backup")
        assert done.returncode == 0, done
    done = alpha.attempt("incr", "visits", "--wait", "disk")
    assert done.returncode == 4 and "carried out, but other updates of 'orders'" in done.stderr, done


if __name__ == "__main__":
    main(globals())
