#!/usr/bin/env python3
# SPDX-License-Identifier: BSL-1.0
"""watchdog.py SECONDS COMMAND...: runs a test, and ends all processes that it has left behind.

A test that passes its time limit fails, and the watchdog prints its processes with their stacks. A test that has printed
"skipped: " at the start of a line has not passed: the watchdog exits with 77, unless the test has failed. The same holds
if Python's unittest or node:test reports a skip.
"""
import contextlib
import ctypes
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time

SKIPPED = 77
SKIP_LINE = re.compile((r"[ .]*skipped: |OK \(skipped="  # Python's unittest prints the dots, and the second form
                        r"| *﹣ | *ok \d+ .* # SKIP").encode())  # the reporters `spec` and `tap` of node:test
DEBUGGER_SECONDS = 60  # for all processes together
LAST_WORDS_SECONDS = 10
PR_SET_CHILD_SUBREAPER = 36


def descendants() -> dict[int, str]:
    """The processes below this one, parents first, each with a line that describes it."""
    if not shutil.which("ps"):
        return {}
    with subprocess.Popen(["ps", "-Aww", "-o", "ppid,pid,stat,time,args"], stdout=subprocess.PIPE, errors="replace") as ps:
        rows = re.findall(r"^ *(\d+) +(\d+) +([^Z ].*)", ps.communicate()[0], re.MULTILINE)

    def below(parent: int, indent: str) -> dict[int, str]:
        found: dict[int, str] = {}
        for ppid, pid, rest in rows:
            if int(ppid) == parent and int(pid) != ps.pid:
                found |= {int(pid): f"{indent}{pid} {rest:.300}"} | below(int(pid), indent + "  ")
        return found

    return below(os.getpid(), "")


def signal_all(number: int) -> None:
    for pid in descendants():
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.kill(pid, number)


def print_stacks() -> None:
    processes = descendants()
    print(*processes.values(), sep="\n", flush=True)
    if not shutil.which("gdb"):
        print("watchdog: install gdb to see the stacks of C++", flush=True)
        return
    deadline = time.monotonic() + DEBUGGER_SECONDS
    with contextlib.suppress(subprocess.TimeoutExpired):
        for pid, line in processes.items():
            print(f"\nwatchdog: the threads of {line.strip()}", flush=True)
            subprocess.run(["gdb", "-batch", "-nx", "-iex", "set auto-load off", "-p", str(pid), "-ex", "thread apply all backtrace 30"],
                           stdin=subprocess.DEVNULL, env={**os.environ, "DEBUGINFOD_URLS": ""}, timeout=deadline - time.monotonic())


class Test:
    """A running test. One thread copies its output, and another one waits for its end."""

    def __init__(self, command: list[str]) -> None:
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                        env={**os.environ, "PYTHONFAULTHANDLER": "1", "PYTHONUNBUFFERED": "1"})
        self.status = 1
        self.skipped = False
        self.output = threading.Thread(target=self.copy_output, daemon=True)
        self.end = threading.Thread(target=self.wait, daemon=True)
        self.output.start()
        self.end.start()

    def copy_output(self) -> None:
        for line in self.process.stdout or ():
            self.skipped |= bool(SKIP_LINE.match(line))
            sys.stdout.buffer.write(line)
            sys.stdout.buffer.flush()

    def wait(self) -> None:
        pid = 0
        while pid != self.process.pid:  # the others are orphans of the test
            pid, status = os.wait()
        self.status = os.waitstatus_to_exitcode(status)


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # orphans stay below this process
    try:
        test = Test(sys.argv[2:])
    except OSError as error:
        sys.exit(f"watchdog: cannot start {sys.argv[2]}: {error.strerror}. Build it, and make sure that it is executable.")
    try:
        test.end.join(float(sys.argv[1]))
        if test.end.is_alive():
            print(f"\nwatchdog: the test has not ended within {sys.argv[1]} s. These are its processes:")
            print_stacks()
            signal_all(signal.SIGABRT)  # Catch2 prints its test case, and Python its stacks
            test.output.join(LAST_WORDS_SECONDS)
            return 1
    except KeyboardInterrupt:
        test.end.join(LAST_WORDS_SECONDS)  # the test got the signal, too, and removes its files
        return 1
    finally:
        signal_all(signal.SIGKILL)
        test.output.join(LAST_WORDS_SECONDS)
    if test.status < 0:
        print(f"watchdog: a signal has ended the test: {signal.strsignal(-test.status)}")
    # The status alone proves no skip: Catch2 exits with the number of failed assertions.
    if test.skipped and test.status in (0, SKIPPED):
        return SKIPPED
    if test.status == SKIPPED:
        print(f"watchdog: the status {SKIPPED} counts as a failure, since the test has given no reason for a skip")
    return int(test.status != 0)


if __name__ == "__main__":
    sys.exit(main())
