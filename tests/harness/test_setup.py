# SPDX-License-Identifier: BSL-1.0
"""scripts/setup on a pretended Debian 12, as a user who is not root. Nothing is installed: sudo only notes its commands."""
import os
import unittest

from support import ROOT, Case, run, write

NODE = ("cmake make ninja-build g++ pkg-config libzmq3-dev cppzmq-dev libsodium-dev libsqlite3-dev libcereal-dev libfmt-dev "
        "libboost1.81-dev libxxhash-dev").split()


class Setup(Case):
    def setup(self, *arguments, installed=(), sudo=True, **variables):
        """The result of the script, and its commands as root."""
        script = (ROOT / "scripts/setup").read_text().replace("/etc/", f"{self.folder}/").replace("/opt/", f"{self.folder}/")
        programs = {
            "id": "echo 1000",
            "uname": "echo Linux",
            "apt-get": '[ "$2" = download ]',
            "dpkg-query": f'case " {" ".join(installed)} " in *" $3 "*) echo installed ;; *) echo not-installed ;; esac',
            "sudo": f'echo "$@" >>"{self.folder}/commands"' if sudo else "exit 1",
        }
        write(self.folder, {"setup": script, "os-release": "bookworm", "commands": ""})
        for name, text in programs.items():
            write(self.folder, {name: f"#!/bin/sh\n{text}\n"})
            (self.folder / name).chmod(0o755)
        done = run("bash", self.folder / "setup", *arguments, env={"PATH": f"{self.folder}:{os.environ['PATH']}", **variables})
        return done, (self.folder / "commands").read_text()

    def test_a_node_needs_no_optional_package(self):
        done, commands = self.setup("--minimal", "clang")
        self.assertEqual((done.returncode, commands.partition("--no-remove")[2].split()), (0, [*NODE, "clang"]))
        done, commands = self.setup("--minimal", installed=NODE)
        self.assertEqual((done.returncode, done.stdout, commands), (0, "", ""))

    def test_all_packages_are_the_default(self):
        self.assertIn("libcpp-jwt-dev", self.setup(installed=NODE)[1])

    def test_without_root_only_optional_packages_may_be_missing(self):
        for arguments, installed, status, named in (((), NODE, 0, "catch2"), ((), NODE[1:], 1, "cmake"), (("catch2",), NODE, 1, "catch2")):
            done, _ = self.setup(*arguments, installed=installed, sudo=False)
            self.assertEqual(done.returncode, status, done.stdout)
            self.assertIn(named, done.stdout.splitlines()[-1])

    def test_conda_serves_where_apt_cannot(self):
        self.assertIn("packaging/conda/environment.yml", self.setup(sudo=False)[0].stdout)
        self.assertIn("cmake", self.setup(CONDA_PREFIX=self.folder)[1])  # an environment for something else
        write(self.folder, {"bin/c++": "", "include/zmq.hpp": ""})
        done, commands = self.setup("clang", CONDA_PREFIX=self.folder)
        self.assertEqual((done.returncode, done.stdout, commands), (0, "", ""))

    def test_an_older_boost_stays(self):
        installed = [each.replace("1.81", "1.74") for each in NODE]
        done, commands = self.setup("--minimal", installed=installed)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertRegex(commands, r"dpkg-deb --extract .*\nmv .*/boost-1.81\n")
        self.assertNotRegex(commands, "install.*boost")
        (self.folder / "boost-1.81").mkdir()
        self.assertEqual(self.setup("--minimal", installed=installed)[1], "")


unittest.main()
