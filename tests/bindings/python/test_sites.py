# SPDX-License-Identifier: BSL-1.0
"""The processes of a Django site, and what happens to them and their folder on a real machine."""
import ast
import contextlib
import functools
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.request

import pytest

import hearsay
from support import PATIENCE, free_port, line_of, output_of, process, until, wrong_clock

pytest.importorskip("django")
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="needs to change the user")
OWN_NETWORK = ["unshare", "-rnu", "sh", "-c", 'PATH=$PATH:/sbin; ip link set lo up && hostname jobs && exec "$@"', "-"]
WORKER = """
import atexit, os, signal, sys
at_end = []
atexit.register(lambda: [each() for each in at_end])
from hearsay.django import Cache
cache = Cache(sys.argv[1], {"OPTIONS": eval(sys.argv[2])})
for line in sys.stdin:
    try:
        print(repr(eval(line)), flush=True)
    except Exception as error:
        print(repr(f"{type(error).__name__}: {error}"), flush=True)
"""


class Worker(subprocess.Popen):
    """Evaluates expressions. Its process group has a parent in the same session, or the system would ignore SIGTSTP."""

    def __init__(self, folder, before, env, options):
        super().__init__([*before, sys.executable, "-c", WORKER, folder, repr(options)], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                         bufsize=0, env={**os.environ, **env}, preexec_fn=os.setpgrp)

    def tell(self, code):
        self.stdin.write(code.encode() + b"\n")

    def answer(self):
        return ast.literal_eval(line_of(self.stdout))

    def __call__(self, code):
        self.tell(code)
        return self.answer()

    def stop(self, how=signal.SIGSTOP):
        self.send_signal(how)
        until(lambda: os.waitpid(self.pid, os.WUNTRACED | os.WNOHANG)[0], self.pid)

    def end(self):
        self.stdin.close()
        assert self.wait(PATIENCE) == 0


@pytest.fixture
def start(tmp_path):
    with contextlib.ExitStack() as stack:
        def make(folder=tmp_path / "cache", before=(), env={}, user=None, **options):
            made = stack.enter_context(Worker(folder, before, env, options))
            stack.callback(made.kill)
            if user is not None:
                made(f"os.setgroups([]), os.setgid(4711), os.setuid({user})")
            made.first_read = made("cache.get('price')")
            return made

        yield make


def require(*command):
    if subprocess.call(["env", *command, "true"], stderr=subprocess.DEVNULL) != 0:
        pytest.skip("needs namespaces")


def command(folder, *words, **options):
    return output_of(os.environ["AGENT"], "--shared-dir", folder, *words, **options)


@pytest.mark.parametrize("name", ["cache", "/".join(["x" * 100] * 4)], ids=["short", "long"])
def test_containers_need_to_share_only_the_folder(start, name):
    require(*OWN_NETWORK)
    with tempfile.TemporaryDirectory(dir="/tmp") as home:
        first, jobs = start(folder := f"{home}/{name}"), start(folder, OWN_NETWORK)
        assert first("cache.add('price', 1)") is True and jobs("cache.incr('price')") == 2
        first.kill()
        assert jobs("cache.incr('price')") == 3
        web = start(folder)
        command(folder, "export", f"{home}/backup")
        assert (web.first_read, jobs("cache.delete('price')"), web("cache.get('price')")) == (3, True, None)
        command(folder, "restore", f"{home}/backup")
        assert web("cache.get('price')") == 3
        web.end(), jobs.end()


def test_a_suspended_keeper_hands_over_and_reads_nothing_old_when_it_continues(start):
    shell = start()
    shell("cache.set('price', 1)")
    web = start()
    shell.stop(signal.SIGTSTP)
    assert web("cache.set('price', 2)") is None and start().first_read == 2
    shell.tell("cache.get('price'), cache.incr('price')")
    shell.send_signal(signal.SIGCONT)
    assert shell.answer() == (2, 3)


def test_a_worker_that_cannot_catch_up_raises(start):
    keeper, late = start(), start(WAIT_TIMEOUT=1)
    late.stop()
    assert keeper("cache.set('price', 2)") is None
    keeper.stop()
    late.send_signal(signal.SIGCONT)
    assert late("cache.get('price')").startswith("StorageError: this process may show old data")
    keeper.send_signal(signal.SIGCONT)
    until(lambda: late("cache.get('price')"), 2)


def test_a_stopped_holder_of_a_lock_fails_the_call_and_a_killed_one_does_not(start):
    web, job = start(), start()
    web("cache.set('seats', 30)")
    job("(held := cache._store.folder.locked(cache.make_key('seats'))).__enter__()")
    job("os.fork() or (os.read(0, 1), os._exit(0))")  # this child outlives it
    job.stop()
    assert "is unchanged, because another process holds the lock" in web("cache.decr('seats')")
    assert web("cache.add('other', 1), cache.get('seats')") == (True, 30)
    assert web("cache.set('seats', 20), cache.get('seats')") == (None, 20)
    job.kill()
    assert web("cache.decr('seats')") == 19


def test_the_cache_works_in_atexit(start):
    job = start()
    job("at_end.append(lambda: cache.set('price', 7))")
    job.end()
    assert start().first_read == 7


def test_a_worker_keeps_its_folder_when_the_link_of_its_release_goes(start, tmp_path):
    (tmp_path / "release").symlink_to(tmp_path)
    old, new = start(tmp_path / "release/cache"), start()
    (tmp_path / "release").unlink()
    assert (old("cache.add('price', 1)"), new("cache.incr('price')"), old("cache.get('price')")) == (True, 2, 2)


def test_a_short_lock_outlasts_the_wait_for_a_stopped_worker(start):
    web, shell = start(), start()
    shell.stop()
    assert web("cache.add('lock', 'taken', 3), 'lock' in cache") == (True, True)


@pytest.mark.parametrize("options", [{}, {"secret": hearsay.new_secret(), "listen": "tcp://127.0.0.1:*"}], ids=["alone", "secret"])
def test_new_workers_write_after_the_clock_is_set_back(start, tmp_path, options):
    start = functools.partial(start, **options)
    clock = wrong_clock(tmp_path)
    keeper, other = start(env=clock(86_400)), start(env=clock(86_400))
    keeper("cache.set('price', 1), cache.set('brief', 1, 0.01)")
    until(lambda: other("cache.get('brief')"), None)
    fresh = start(env=clock(0))
    until(lambda: min(each("cache.ttl('price')") for each in (keeper, other)) > 80_000)
    assert (fresh.first_read, fresh("cache.set('price', 2)"), other("cache.incr('price')")) == (1, None, 3)
    keeper.end()
    assert start(env=clock(0))("cache.incr('price')") == 4 == other("cache.get('price')")


def test_workers_start_and_read_on_a_full_disk(start, tmp_path):
    mounted = ["unshare", "-rm", "sh", "-c", f'mount -t tmpfs -o size=8m none {tmp_path} && exec "$@"', "-"]
    require(*mounted)
    with process(*mounted, "sh", "-c", "echo; cat") as disk:
        line_of(disk.stdout)
        inside = ["nsenter", f"--target={disk.pid}", "--user", "--mount", "--preserve-credentials"]

        def fill():
            subprocess.call([*inside, "sh", "-c", f"cat /dev/zero >>{tmp_path}/log"], stderr=subprocess.DEVNULL)

        keeper = start(before=inside)
        keeper("cache.set('price', 3)")
        fill()
        second = start(before=inside)
        assert second.first_read == 3
        second.kill(), keeper.end(), fill()
        third = start(before=inside)
        assert third.first_read == 3 and third("cache.set('page', os.urandom(2 << 20))").startswith("StorageError")
        third(f"os.remove('{tmp_path}/log')")
        until(lambda: third("cache.set('price', 4)"), None)


@needs_root
@pytest.mark.parametrize("owner, below", [(0, ""), (4711, "var/cache/")], ids=["of-a-group", "new"])
def test_a_job_of_root_locks_no_worker_out_and_lets_nobody_else_in(start, owner, below):
    with tempfile.TemporaryDirectory(dir="/tmp") as home:
        os.chown(home, owner, 4711), os.chmod(home, 0o2775)
        folder = f"{home}/{below}"
        if not below:
            start(folder, user=4711).end()
        job, web = start(folder), start(folder, user=4711)
        assert job("cache.add('price', 1)") is True and web("cache.incr('price')") == 2
        assert "Permission denied" in start(folder, user=4712).first_read
        assert {(each.stat().st_uid, each.stat().st_mode & 0o77) for each in pathlib.Path(folder).rglob("*")} == {(4711, 0)}
        job.kill()
        assert web("cache.incr('price')") == 3
        web.end()


def test_the_commands_need_no_agent_and_no_worker(start, tmp_path):
    folder, web = tmp_path / "cache", start()
    web("cache.set('price', 1)")
    assert json.loads(command(folder, "--json", "status"))["disk"]["path"] == str(folder)
    web.end()
    command(folder, "export", tmp_path / "backup", env={**os.environ, "HEARSAY_SECRET": hearsay.new_secret()})
    (tmp_path / "new").mkdir()
    command(tmp_path / "new", "restore", tmp_path / "backup")
    assert start().first_read == 1 == start(tmp_path / "new").first_read
    for words in (["status"], ["restore", tmp_path / "backup"]):
        assert subprocess.call([os.environ["AGENT"], "--shared-dir", tmp_path / "typo", *words]) == 1 and not (tmp_path / "typo").exists()


def test_the_commands_refuse_the_folder_of_a_single_node_and_leave_it_new(tmp_path):
    folder = tmp_path / "data"
    options = dict(name="alpha", data_dir=folder, seeds=f"tcp://127.0.0.1:{free_port()}")
    with hearsay.Node(**options) as node:
        node.counter("visits").add(1)
        with pytest.raises(Exception, match="another process uses the folder"):
            hearsay.Node(shared_dir=folder)  # this leaves the file `keeper`
    for words in (["names"], ["export", tmp_path / "backup"]):
        done = subprocess.run([os.environ["AGENT"], "--shared-dir", folder, *words], capture_output=True, text=True)
        assert done.returncode == 1 and "--data-dir" in done.stderr
    with hearsay.Node(**options) as node:
        assert not node.catch_up(0.3)


@pytest.mark.parametrize("is_removed", [False, True])
def test_a_command_takes_the_options_of_the_workers_and_shows_their_silent_seed(start, tmp_path, is_removed):
    secret, listen, seed = hearsay.new_secret(), *(f"tcp://127.0.0.1:{free_port()}" for _ in range(2))
    web = start(secret=secret, listen=listen, seeds=seed, name="web", cluster="shop")
    until(lambda: seed in web("str(cache.node.health())"))
    if is_removed:
        os.rename(tmp_path / "cache", tmp_path / "removed")
        until(lambda: web("cache.set('price', 1), cache.node.sync()") == (None, None) and (tmp_path / "cache/keeper").exists())
    web.end()
    members = command(tmp_path / "cache", "members", env={**os.environ, "HEARSAY_SECRET": secret})
    assert [listen in each for each in members.splitlines() if "tcp:" in each] == [True]


def test_the_commands_notice_a_machine_that_has_ended_after_the_last_worker(start, tmp_path):
    secret, here, there = hearsay.new_secret(), *(f"tcp://127.0.0.1:{free_port()}" for _ in range(2))
    other = start(tmp_path / "other", secret=secret, listen=there, name="other")
    web = start(secret=secret, listen=here, seeds=there, name="web")
    assert web(f"cache.set('price', 5), cache.node.sync(2, {PATIENCE})") == (None, None)
    web.end()
    other.kill()
    shutil.copytree(tmp_path / "cache", tmp_path / "same", ignore=shutil.ignore_patterns("*.socket"))
    env = {**os.environ, "HEARSAY_SECRET": secret}
    status = subprocess.run([os.environ["AGENT"], "--shared-dir", tmp_path / "same", "status"], env=env, capture_output=True)
    assert status.returncode == 5, status
    command(tmp_path / "cache", "forget", "other", "--timeout", PATIENCE, env=env)


def test_an_agent_keeps_a_standby_current(start, tmp_path):
    secret, seed, port = hearsay.new_secret(), f"tcp://127.0.0.1:{free_port()}", free_port()
    web = start(secret=secret, listen=seed)
    with tempfile.TemporaryDirectory(dir="/tmp") as home, process(
            os.environ["AGENT"], "--ipc", f"{home}/agent", "agent", "--shared-dir", tmp_path / "standby", "--seed", seed,
            "--listen", "tcp://127.0.0.1:*", "--metrics", port, env={**os.environ, "HEARSAY_SECRET": secret}) as agent:
        line_of(agent.stdout)
        assert web(f"cache.set('price', 5), cache.node.sync(2, {PATIENCE})") == (None, None)
        assert b"hearsay_disk_" in urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics").read()
        web.kill()
    assert start(tmp_path / "standby", secret=secret, listen="tcp://127.0.0.1:*").first_read == 5


def test_workers_take_over_from_each_other_in_a_reload(start):
    """tests/released/mixed_folder gives half of them an earlier release."""
    old = {"PYTHONPATH": os.environ["OLD_PACKAGE"]} if "OLD_PACKAGE" in os.environ else {}
    running, price = [start()], 0
    running[0]("cache.set('price', 0, None)")
    for step, is_old in enumerate([True, False, True, True, False, False, True, False]):
        running.append(start(env=old if is_old else {}))
        for each in running:
            assert each("cache.incr('price')") == (price := price + 1)
        running.pop(0).kill() if step % 3 == 0 else running.pop(0).end()
        assert running[0]("cache.incr('price')") == (price := price + 1)  # so it is the keeper
