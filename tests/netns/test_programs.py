# SPDX-License-Identifier: BSL-1.0
"""All programs take the same options, and keep what they need for their next start."""
import pathlib
import shutil
import signal

from hosts import EXAMPLES, SECRET, Host, behind, main, names, nat, sh, skip_unless, together, until


def pages_on(host):
    (host.folder / "site").mkdir()
    (host.folder / "site/index.html").touch()
    return [EXAMPLES / "pages/hearsay-pages", "site", "--counter", "visits"]


def closed_cluster():
    pods = [Host(f"pod{i}", "lan", f"192.0.2.{i}") for i in (1, 2, 3)]
    pods[0]("keys", "init")
    pods[0].start()
    for each in pods[1:]:
        each.start("--join", pods[0].invite())
    together(*pods)
    return pods


def test_each_program_joins_by_name_from_behind_a_nat_with_the_secret():
    server, router = Host("server", "wan", "192.0.2.1").start(HEARSAY_SECRET=SECRET), nat("home", "192.0.2.10")
    names(server=[server.address])
    secret = pathlib.Path("secret").resolve()
    secret.touch(mode=0o600)
    secret.write_text(SECRET + "\n")
    pages, board = behind(router, "pages", "198.51.100.2"), behind(router, "board", "198.51.100.3")
    pages.launch(*pages_on(pages), "--seed", "tcp://server:7400", "--secret-file", secret, "--name", "Ann")
    board.launch(EXAMPLES / "board/board", "--columns", "Ideas", HEARSAY_SEED="tcp://server:7400", HEARSAY_SECRET=SECRET)
    until(server.leaves, ["board", "pages"])
    until(lambda: "board" in [each["name"] for each in server("names")])
    assert pages.stop() == board.stop() == 0
    until(server.alive, ["server"])


def test_redis_servers_find_each_other_with_the_secret():
    skip_unless(shutil.which("redis-server"), "redis-server")
    servers = [Host(f"redis{i}", "lan", f"192.0.2.{i}") for i in (1, 2)]
    module = ["redis-server", "--save", "", "--bind", "127.0.0.1", "--loadmodule", EXAMPLES / "redis/hearsay.so"]
    servers[0].launch(*module, "seed", "lan", "keep-writer", "yes", HEARSAY_SECRET=SECRET)
    servers[1].launch(*module, HEARSAY_SEED="lan", HEARSAY_SECRET=SECRET)
    for each in servers:
        until(lambda: "Ready to accept" in each.log())
        each.sh("redis-cli", "incr", "visits")
    servers[1].move("lan", "192.0.2.20")
    for each in servers:
        until(lambda: each.sh("redis-cli", "get", "visits"), "2\n")


def test_pages_join_with_an_invitation_and_come_back_without_a_seed():
    server, pages = Host("server", "lan", "192.0.2.1"), Host("pages", "lan", "192.0.2.2")
    server("keys", "init")
    server.start()
    command = [*pages_on(pages), "--keys", "keys"]
    for more in (["--join", server.invite(), "--node-name", "kiosk"], []):
        pages.launch(*command, *more)
        until(server.alive, ["kiosk", "server"])
        until(lambda: pages.log().count("http://"), 1 if more else 2)
        assert pages.stop() == 0
        until(server.alive, ["server"])


def test_pages_do_not_serve_their_secret():
    pages = Host("pages")
    command = pages_on(pages)
    assert pages.launch(*command, HEARSAY_SECRET_FILE="site/secret").process.wait() == 1
    assert "pages could read 'site/secret'" in pages.log()


def test_a_rolling_restart_with_sigkill_and_new_addresses_keeps_the_cluster():
    pods = closed_cluster()
    for i, each in enumerate(pods):
        others = [other.address.encode() + b":7400" for other in pods if other is not each]
        until(lambda: all(address in (each.folder / "keys/cluster").read_bytes() for address in others))
        each.stop(signal.SIGKILL)
        each.move("lan", f"192.0.2.1{i}")
        each.start()
        together(*pods)


def test_an_agent_goes_on_if_its_keys_are_read_only():
    first, second = Host("first", "lan", "192.0.2.1"), Host("second", "lan", "192.0.2.2")
    first("keys", "init")
    keys = first.folder / "keys"
    sh("chown", "-R", "65534", keys)
    sh("chmod", "-R", "a+rX", keys)
    sh("mount", "--bind", "-o", "ro", keys, keys)
    first.start()
    second.start("--join", first.invite())
    until(lambda: "Read-only file system" in first.log())
    together(first, second)
    assert first.stop() == 0
    assert first.log().count("Read-only file system") == 1


def test_process_1_ends_on_sigterm_while_it_joins():
    first, second = Host("first", "lan", "192.0.2.1"), Host("second", "lan", "192.0.2.2")
    first("keys", "init")
    invitation = first.start().invite()
    first.stop()
    for command in (["agent", "--join"], ["keys", "join"]):
        shutil.rmtree(second.folder / "keys", ignore_errors=True)
        second.launch("unshare", "--pid", "--fork", *second.command(), *command, invitation)
        until((second.folder / "keys/key.next").exists)
        sh("pkill", "--parent", second.process.pid)
        assert second.process.wait() == 128 + signal.SIGTERM


def test_wrong_variables_are_named():
    host = Host("host")
    for variable, value in {"HEARSAY_KEEP_REMOVALS": "0", "HEARSAY_SECRET": "hunter2", "HEARSAY_KEEP_WRITER": "maybe"}.items():
        assert host.start(wait=False, **{variable: value}).process.wait() == 2
        assert variable in host.log() and "hunter2" not in host.log()
    host.start("--name", "argument", HEARSAY_NAME="variable", HEARSAY_TAG="zone=a,rack=1", HEARSAY_SEED="7")  # that of the simulator
    assert host.members()["argument"]["tags"] == {"zone": "a", "rack": "1"}


if __name__ == "__main__":
    main(globals())
