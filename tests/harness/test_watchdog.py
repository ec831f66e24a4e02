# SPDX-License-Identifier: BSL-1.0
"""Hangs, skips and failures reach the result of a run."""
import socket
import sys
import unittest

from support import ROOT, Case, run, write

HERE = ROOT / "tests/harness"


def watch(script, seconds=200):
    return run(sys.executable, HERE / "watchdog.py", str(seconds), "sh", "-c", script)


class Watchdog(Case):
    def test_a_skip_is_no_pass_and_hides_no_failure(self):
        for script, status in (("true", 0), ("false", 1), ("kill -KILL $$", 1), ("exit 77", 1), ("echo 'nothing was skipped: good'", 0),
                               ("echo ..skipped: why", 77), ("echo 'OK (skipped=1)'", 77),
                               ("echo '  skipped: why' >&2", 77), ("echo skipped: why; exit 77", 77), ("echo skipped: why; false", 1)):
            with self.subTest(script):
                self.assertEqual(watch(script).returncode, status)

    def test_a_skip_of_node_is_no_pass(self):
        self.need("node")
        for code, status in (('test("a # SKIP", () => {})', 0), ('describe.skip("a", () => {})', 77),
                             ('describe("a", () => { test("b", (t) => t.skip("why")); })', 77)):
            write(self.folder, {"case.mjs": f'import {{ describe, test }} from "node:test"; {code};'})
            for reporter in ("spec", "tap"):
                with self.subTest(code, reporter=reporter):
                    self.assertEqual(watch(f"node --test-reporter={reporter} '{self.folder}/case.mjs'").returncode, status)

    def test_a_hang_shows_where_each_process_is(self):
        self.need("gdb")
        write(self.folder, {"hang.py": "import signal\ndef wait_for_ever(): signal.pause()\nwait_for_ever()\n"})
        done = watch(f"'{sys.executable}' '{self.folder}/hang.py'; true", seconds=10)
        self.assertEqual(done.returncode, 1)
        self.assertIn("line 2 in wait_for_ever", done.stdout)
        self.assertRegex(done.stdout, r"#\d .*pause|ptrace: Operation not permitted")

    def test_no_process_outlives_its_test(self):
        self.need("setsid")
        done = watch("setsid tail -f /dev/null & echo $!")
        self.assertEqual(done.returncode, 0)
        self.assertNotIn("tail -f", run("ps", "-o", "args", "-p", done.stdout.strip()).stdout)

    def test_a_test_has_its_own_ports(self):
        self.need("unshare")
        if run("unshare", "--net", "true").returncode != 0:
            self.skipTest("namespaces need root privileges")
        with socket.create_server(("127.0.0.1", 0)) as taken:
            use = f"import socket; at = {taken.getsockname()}; server = socket.create_server(at); socket.create_connection(at)"
            self.assertNotEqual(run(sys.executable, "-c", use).returncode, 0)
            self.succeed(sys.executable, HERE / "own_network.py", sys.executable, "-c", use)

    def test_a_complete_run_allows_only_the_listed_skips(self):
        write(self.folder, {"CMakeLists.txt": f"""
            cmake_minimum_required(VERSION 3.22)
            project(skips NONE)
            enable_testing()
            include("{HERE}/add_test.cmake")
            hearsay_test(passes COMMAND true)
            hearsay_test(in_part COMMAND echo "skipped: one case")
            hearsay_skip(absent "no tool")
            hearsay_skip(traces "no data")"""})
        self.succeed("cmake", ".", cwd=self.folder)
        for test, status in (("passes", 0), ("traces", 0), ("in_part", 1), ("absent", 1)):
            with self.subTest(test):
                self.succeed("ctest", "--output-junit", "ctest.xml", "-R", test, cwd=self.folder)
                self.assertEqual("was skipped" in self.succeed(HERE / "report.py", self.folder), test != "passes")
                self.assertEqual(run(HERE / "report.py", "--complete", self.folder).returncode, status)


unittest.main()
