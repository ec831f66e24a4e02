# SPDX-License-Identifier: BSL-1.0
"""What the tests of the Python package share."""
import contextlib
import glob
import os
import pathlib
import select
import signal
import subprocess
import sys
import textwrap
import time

ROOT = pathlib.Path(__file__).resolve().parents[3]
PATIENCE = 60  # seconds


def scaled(full):
    """As in tests/effort.hpp."""
    return max(1, full * int(os.environ.get("HEARSAY_EFFORT", 100)) // 100)


def until(look, wanted=True):
    end = time.monotonic() + PATIENCE
    while (found := look()) != wanted:
        assert time.monotonic() < end, f"{found!r} is not {wanted!r}"
        time.sleep(0.005)


@contextlib.contextmanager
def process(*command, **options):
    """Runs a command with pipes, and kills all that is left of it at the end."""
    options = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, **options}
    with subprocess.Popen(list(map(str, command)), bufsize=0, start_new_session=True,
                          preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL), **options) as running:
        try:
            yield running
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(running.pid, signal.SIGKILL)


def line_of(pipe):
    assert select.select([pipe], [], [], PATIENCE)[0], "the program prints nothing"
    return pipe.readline().decode().rstrip("\n")


def script(folder, text):
    """The command that runs this program."""
    (folder / "program.py").write_text(textwrap.dedent(text))
    return sys.executable, folder / "program.py"


def output_of(*command, **options):
    with process(*command, **options) as running:
        printed = running.communicate(timeout=2 * PATIENCE)[0].decode()
        assert running.returncode == 0, printed
        return printed.strip()


def wrong_clock(folder):
    """Returns a function that sets the clock off by some seconds, for the processes with the environment that it returns."""
    found = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
    if not found:
        import pytest
        pytest.skip("libfaketime is missing")

    def move(seconds):
        (folder / "next").write_text(f"{seconds:+}\n")
        os.replace(folder / "next", folder / "clock")
        return {"LD_PRELOAD": found[0], "FAKETIME_TIMESTAMP_FILE": str(folder / "clock"), "FAKETIME_NO_CACHE": "1",
                "FAKETIME_DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1"}

    return move
