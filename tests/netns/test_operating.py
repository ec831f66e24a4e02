# SPDX-License-Identifier: BSL-1.0
"""Files and backups on small or failing disks and slow links, and agents that stop, start and change their secret."""
import base64
import json
import os
import pathlib
import pty
import re
import signal
import subprocess

from hosts import SECRET, Host, calm, main, sh, site, small_disk, start_member, together, until

SOURCE = pathlib.Path(__file__).resolve().parents[2]


def cluster(*names, **environment):
    hosts = site(*names)
    for each in hosts:
        start_member(each, **environment)
    together(*hosts)
    return hosts


def put(host, name, size, *options):
    return host.attempt("files", "put", "photos", name, "-", *options, input=os.urandom(size))


def arrived(host):
    return [each["name"] for each in host("files", "list", "photos") or [] if each["received"] == each["size"]]


def problems(host):
    return list(json.loads(host.attempt("--json", "status").stdout)["problem_counts"])


def test_a_large_file_does_not_lock_a_small_disk():
    large, small = site("large", "small")
    small_disk(small.folder / "data", 20)
    start_member(large), start_member(small)
    together(large, small)
    assert put(large, "video", 24 << 20).returncode == put(large, "icon", 1000).returncode == 0
    until(lambda: (problems(small), arrived(small)), (["no_room_for_files"], ["icon"]))
    assert "reserved for the database" in put(small, "own", 15 << 20).stderr
    assert small("incr", "visits", "--wait", "disk") is not None
    large("files", "erase", "photos", "video")
    until(lambda: problems(small), [])


def test_a_failed_write_of_a_file_is_not_confirmed():
    pathlib.Path("failing.c").write_text("#include <errno.h>\nint sync_file_range(void) { return errno = EIO, -1; }\n")
    sh("cc", "-shared", "-fPIC", "failing.c", "-o", "failing.so")
    (alpha,) = cluster("alpha", LD_PRELOAD=os.path.abspath("failing.so"))
    assert "Input/output error" in put(alpha, "video", 5 << 20, "--wait", "disk").stderr
    assert arrived(alpha) == []


def test_two_holders_that_leave_together_wait_for_a_slow_heir():
    first, second, heir = site("first", "second", "heir")
    sh("tc", "qdisc", "add", "dev", "cable3", "root", "tbf", "rate", "16mbit", "burst", "32kb", "latency", "50ms")
    start_member(first), start_member(second)
    together(first, second)
    assert put(first, "archive", 16 << 20, "--wait", "majority", "--timeout", "60").returncode == 0
    start_member(heir)
    until(lambda: first.alive() == second.alive() == ["first", "heir", "second"])
    second.process.terminate()
    assert (first.stop(), second.process.wait(), arrived(heir)) == (0, 0, ["archive"])


def test_a_device_sends_a_file_once():
    *hubs, device = site("one", "two", "three", "device")
    for each in hubs:
        start_member(each)
    start_member(device, "--advertise", "none")
    together(*hubs, device)
    until(lambda: device.members()["device"]["tags"].get("hearsay.via", "").count(","), 2)
    device.sh("tc", "qdisc", "add", "dev", "wan", "root", "tbf", "rate", "4mbit", "burst", "8kb", "latency", "2s")
    put(device, "cat", 2_000_000)
    until(lambda: [arrived(each) for each in hubs], [["cat"]] * 3)
    assert int(device.sh("tc", "-s", "qdisc", "show", "dev", "wan").split("Sent")[1].split()[0]) < 4_000_000


def test_a_device_fetches_files_although_its_hubs_keep_none():
    *hubs, store, device = site("one", "two", "three", "store", "device")
    for each in hubs:
        each.start("--seed", "tcp://192.0.2.1:7400", HEARSAY_SECRET=SECRET)
    start_member(device, "--advertise", "none")
    until(lambda: device.members()["device"]["tags"].get("hearsay.via", "").count(","), 2)
    start_member(store)
    together(*hubs, store, device)
    put(store, "firmware", 1000)
    until(lambda: arrived(device), ["firmware"])
    assert store("incr", "visits", "--wait", "majority") is not None


def test_backups_stream_and_show_their_progress():
    small_disk(pathlib.Path("tmp"), 1)
    os.environ["TMPDIR"] = os.path.abspath("tmp")
    alpha, fresh = Host("alpha").start("--data-dir", "data"), Host("fresh").start("--data-dir", "data")
    alpha("put", "customers", "ann", "paid")
    for name in "abc":
        put(alpha, name, 3 << 20)
    full = alpha.attempt("export", "tmp/backup")
    assert full.returncode == 1 and "full" in full.stderr and os.listdir("tmp") == []
    screen, terminal = pty.openpty()
    subprocess.run([*map(str, alpha.command()), "export", "backup"], stderr=terminal, check=True)
    assert re.search(r"exporting .*verifying +\d+%", os.read(screen, 65536).decode())
    assert alpha.stop() == 0
    assert [(each["name"], each["files"]) for each in alpha("verify", "backup")["objects"]] == [("customers", 0), ("photos", 3)]
    with open("backup", "r+b") as backup:
        backup.seek(4 << 20), backup.write(b"damage")
    for done in (alpha.attempt("verify", "backup"), fresh.attempt("import", "backup")):
        assert done.returncode == 1 and len(re.findall("the file '.' of 'photos' is damaged", done.stderr)) == 1
    assert len(arrived(fresh)) == 2 and fresh("get", "customers")["map"] == {"ann": "paid"}
    until(lambda: problems(fresh), ["files_unavailable"])


def test_an_import_that_is_killed_merges_nothing():
    alpha, fresh = Host("alpha").start("--data-dir", "data"), Host("fresh").start("--data-dir", "data")
    alpha("put", "customers", "ann", "paid")
    put(alpha, "video", 60 << 20)
    assert alpha("export", "backup") is not None
    importer = subprocess.Popen([*map(str, fresh.command()), "import", "backup"])
    while not list(fresh.folder.glob("data/files/*/*")):
        assert importer.poll() is None
    importer.kill()
    until(lambda: list(fresh.folder.glob("data/files/*/*")), [])
    assert fresh("names") == []
    assert fresh("import", "backup") is not None
    fresh.stop(signal.SIGKILL)
    assert arrived(fresh.start("--data-dir", "data")) == ["video"]


def test_a_crashed_process_is_not_dialled_under_an_old_secret():
    hosts, new = cluster("alpha", "beta"), base64.b64encode(os.urandom(32)).decode()
    hosts[1].stop(signal.SIGKILL)
    start_member(hosts[1])
    for secrets in (f"{SECRET},{new}", f"{new},{SECRET}", new):
        for each in hosts:
            together(*hosts)
            each.stop()
            (each.folder / "log").write_text("")
            start_member(each, secret=secrets)
    together(*hosts)
    calm(12, *hosts)
    assert not any("not trusted" in each.log() for each in hosts)


def test_a_node_leaves_the_address_of_a_bridge_when_its_network_comes_up():
    alpha = Host("alpha", "wan")
    alpha.sh("sh", "-c", "ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0")
    alpha.start(HEARSAY_SECRET=SECRET)
    assert "172.17.0.1" in alpha.members()["alpha"]["endpoint"]
    alpha.move("wan", "192.0.2.1", "192.0.2.254")
    until(lambda: "192.0.2.1" in alpha.members()["alpha"]["endpoint"])


def test_the_lan_is_heard_beyond_twenty_interfaces():
    hosts = [Host(name) for name in ("alpha", "beta")]
    for number, each in enumerate(hosts, 1):
        bridges = (f"link add br{i} up type bridge\naddress add 10.{i}.{number}.1/24 dev br{i}\n" for i in range(25))
        each.sh("ip", "-batch", "-", input="".join(bridges))
        each.plug("office", f"192.0.2.{number}")
        each.start("--seed", "lan", HEARSAY_SECRET=SECRET)
    together(*hosts)


def test_a_key_with_blanks_is_read():
    alpha = Host("alpha")
    alpha("keys", "init")
    key = alpha.folder / "keys/key"
    key.write_text(f" \t{key.read_text().strip()} \r\n")
    assert alpha.start().alive() == ["alpha"]


def test_the_firewall_of_the_manual_closes_ipv6():
    alpha, beta = site("alpha", "beta")
    for number, each in enumerate((alpha, beta), 1):
        each.sh("ip", "address", "add", f"2001:db8::{number}/64", "dev", "wan", "nodad")
    alpha.start("--listen", "tcp://[::]:7400", HEARSAY_SECRET=SECRET)

    def reaches(address):
        return subprocess.run([*beta.enter, "timeout", "2", "bash", "-c", f": </dev/tcp/{address}/7400"]).returncode == 0

    until(lambda: reaches("2001:db8::1"))
    rules = re.findall("^sudo (nft .*)", (SOURCE / "docs/operating/deploying.md").read_text(), re.MULTILINE)
    alpha.sh("sh", "-ec", "\n".join(rules))
    assert reaches("192.0.2.1") and not reaches("2001:db8::1")


if __name__ == "__main__":
    main(globals())
