# SPDX-License-Identifier: BSL-1.0
"""Django's cache with wrong clocks, a long absence and a disk that hangs. tests/netns/test_python.py has slow links."""
import contextlib
import glob
import os
import shutil
import signal
import sys

import pytest

from support import PATIENCE, line_of, process, until, wrong_clock

DAY = 86_400
# Answers each line with its value, or with the name of its exception.
WORKER = """
import sys
from hearsay import _cache_store
from hearsay.django import Cache

cache = Cache(sys.argv[1], {})
for line in sys.stdin:
    try:
        print(repr(eval(line)), flush=True)
    except Exception as error:
        print(repr(type(error).__name__), flush=True)
"""


def ask(worker, expression):
    worker.stdin.write(expression.encode() + b"\n")
    return eval(line_of(worker.stdout))


@pytest.fixture
def start(tmp_path):
    pytest.importorskip("django")
    with contextlib.ExitStack() as stack:
        yield lambda *before, **environment: stack.enter_context(
            process(*before, sys.executable, "-c", WORKER, tmp_path / "cache", env={**os.environ, **environment}))


@pytest.fixture
def clock(tmp_path):
    """Sets the clock of the machine off by some seconds, also for running workers. Returns their environment."""
    return wrong_clock(tmp_path)


@pytest.mark.parametrize("error", [DAY, -DAY])
def test_a_clock_that_was_a_day_off_loses_no_write(start, clock, error):
    here, there = start(**clock(error)), start(**clock(error))
    assert ask(here, "cache.set('user', 'ann', 7 * 86_400), cache.add('visits', 0, None), cache.incr('visits')")[-1] == 1
    assert ask(there, "cache.get('user'), cache.incr('visits')") == ("ann", 2)
    clock(0)  # nodes distrust this jump for a minute, so a TTL from that time can end a day early
    assert ask(there, "cache.set('user', 'bob', 7 * 86_400), cache.set('new', 1, 2 * 86_400), cache.incr('visits')")[-1] == 3
    wanted = {"user": "bob", "new": 1, "visits": 3}
    assert ask(here, f"cache.get_many({list(wanted)})") == wanted
    here.kill(), there.kill()
    assert ask(start(), f"cache.get_many({list(wanted)})") == wanted


def test_after_a_month_just_the_entries_that_have_time_left_are_there(start, clock):
    before = start(**clock(0))
    for key, timeout in (("session", 14 * DAY), ("year", 365 * DAY), ("lasting", None), ("touched", 600)):
        assert ask(before, f"cache.add({key!r}, 10, {timeout}), cache.incr({key!r})") == (True, 11)
    assert ask(before, "cache.touch('touched', 60 * 86_400), cache.incr('touched')") == (True, 12)
    before.kill()
    after = start(**clock(31 * DAY))
    assert ask(after, "cache.get_many(['session', 'year', 'lasting', 'touched'])") == {"year": 11, "lasting": 11, "touched": 12}
    assert ask(after, "cache.add('session', 0), cache.incr('session'), cache.incr('touched')") == (True, 1, 13)


def hang_disk_of(worker):
    """Each fsync of the worker hangs until the block ends."""
    if not shutil.which("strace") or os.geteuid() != 0:
        pytest.skip("needs strace and root")
    return process("strace", "--quiet=all", "-f", "-p", worker.pid, "-o", "/dev/null", "-e", "trace=fsync,fdatasync",
                   "-e", "inject=fsync,fdatasync:delay_enter=600s")


def is_traced(worker):
    return all("TracerPid:\t0\n" not in open(each).read() for each in glob.glob(f"/proc/{worker.pid}/task/*/status"))


def test_while_the_disk_hangs_reads_go_on_and_no_write_succeeds(start):
    assert ask(keeper := start(), "cache.add('visits', 0, None)")
    assert ask(other := start(), "cache.incr('visits')") == 1
    with hang_disk_of(keeper):
        until(lambda: is_traced(keeper))
        for each in (other, keeper):
            assert ask(each, "setattr(_cache_store, 'SYNC_TIMEOUT', 1), cache.set('user', 'ann')") == "TimeoutError"
            assert ask(each, "cache.get('visits')") == 1
    assert ask(other, f"setattr(_cache_store, 'SYNC_TIMEOUT', {PATIENCE}), cache.incr('visits')")[-1] == 2
    keeper.kill(), other.kill()
    assert ask(start(), "cache.get('visits')") == 2


def test_sigterm_ends_a_process_whose_disk_hangs(start):
    assert ask(keeper := start(), "cache.add('visits', 0, None)")
    with hang_disk_of(keeper):
        until(lambda: is_traced(keeper))
        ask(keeper, "cache.node.counter('more').add()")
        keeper.terminate()
        until(lambda: open(f"/proc/{keeper.pid}/stat").read().split()[2], "Z")
    assert keeper.wait(PATIENCE) in (-signal.SIGALRM, -signal.SIGTERM)
