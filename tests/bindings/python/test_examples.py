# SPDX-License-Identifier: BSL-1.0
"""The examples, and the programs in the manual, as processes."""
import collections
import concurrent.futures
import http.client
import os
import re
import signal
import socket
import sys

import pytest

import hearsay
from support import PATIENCE, ROOT, line_of, output_of, process, script, until

EXAMPLES = ROOT / "examples/python"


@pytest.mark.parametrize("preload", [["--preload"], []], ids=["preload", "plain"])
def test_three_workers_share_a_rate_limit(preload):
    pytest.importorskip("gunicorn")
    secret, here = hearsay.new_secret(), "tcp://127.0.0.1:*"
    with hearsay.Node(secret=secret, listen=here) as node, socket.create_server(("127.0.0.1", 0)) as server:
        settings = {**os.environ, "SECRET": secret, "SEED": node.endpoint, "LISTEN": here, "LIMIT": "60", "WINDOW": str(10**9)}

        def ask(_):
            connection = http.client.HTTPConnection(*server.getsockname(), timeout=PATIENCE)
            connection.request("GET", "/")
            with connection.getresponse() as answer:
                return answer.status, answer.read().split(b":")[0]

        # Each worker is replaced after 10 requests, so many of them begin and end.
        with process(sys.executable, "-m", "gunicorn", *preload, "--workers", 3, "--max-requests", 10, "--bind", f"fd://{server.fileno()}",
                     "rate_limit:app", cwd=EXAMPLES, env=settings, pass_fds=[server.fileno()]) as gunicorn:
            with concurrent.futures.ThreadPoolExecutor(3) as pool:
                answers = list(pool.map(ask, range(100)))
            gunicorn.terminate()
            assert gunicorn.wait(PATIENCE) == 0
        statuses = collections.Counter(status for status, _ in answers)
        # No worker reaches the limit alone. It can miss the last counts of the others.
        assert set(statuses) == {200, 429} and statuses[200] >= 60 and len({worker for _, worker in answers}) >= 10
        until(lambda: (sum(node.counters("requests").values()), int(node.counter("visits"))), (100, statuses[200]))


def test_asyncio_follows_a_map_that_cpp_writes():
    with process(os.environ["WRITE_FLAGS"], "tcp://127.0.0.1:*") as writer:
        writer.stdin.write(b"dark=on\n")
        with process(sys.executable, EXAMPLES / "follow_flags.py", line_of(writer.stdout)) as follower:
            assert line_of(follower.stdout) == "dark = on"
            for line, printed in ((b"dark=off\n", "dark = off"), (b"dark\n", "dark is gone")):
                writer.stdin.write(line)
                assert line_of(follower.stdout) == printed
            follower.send_signal(signal.SIGINT)
            assert follower.wait(PATIENCE) == 0


def programs_of(page):
    return re.findall(r"```python\n(.*?)```", (ROOT / page).read_text(), re.DOTALL)


def test_the_two_processes_of_the_readme(tmp_path):
    first, second = (each.replace("tcp://127.0.0.1:7400", f"ipc://{tmp_path}/first") for each in programs_of("README.md"))
    with process(sys.executable, "-uc", first) as running:
        assert line_of(running.stdout) == "1"
        assert output_of(sys.executable, "-c", second) == "6"
        assert line_of(running.stdout) == "6"


def test_the_tutorial_for_a_shared_folder(tmp_path):
    page = "docs/guide/processes.md"
    (tmp_path / "visit.py").write_text(programs_of(page)[0])
    commands = re.search(r"```sh\n(.*?)```", (ROOT / page).read_text(), re.DOTALL)[1].replace("python3", sys.executable)
    # Without a buffer, `print` writes its newline separately, and the numbers of two processes can share a line.
    *at_once, last = output_of("env", "-u", "PYTHONUNBUFFERED", "bash", "-ec", commands, cwd=tmp_path).split()
    assert (len(at_once), max(at_once), last) == (4, "4", "5")


def test_the_guide(tmp_path):
    """Runs each piece that has no wait without end, and compares what it prints with its comments."""
    pieces = [each for page in ("python", "processes") for each in programs_of(f"docs/guide/{page}.md")
              if "os.environ" not in each and ".changes()" not in each]
    assert len(pieces) >= 5
    for each in pieces:
        begin = "" if "hearsay.Node(" in each else "import hearsay\nnode = hearsay.Node()\n"
        assert output_of(*script(tmp_path, begin + each), cwd=tmp_path).splitlines() == re.findall(r"print\(.*  # (.*)", each)
