# SPDX-License-Identifier: BSL-1.0
"""Clones share the results of the compiler and of clang-tidy, and never get a stale one."""
import os
import shutil
import unittest

from support import ROOT, Case, run, write

PROJECT = {
    "CMakeLists.txt": """
        cmake_minimum_required(VERSION 3.22)
        project(small CXX)
        set(CMAKE_CXX_COMPILER_LAUNCHER ${PROJECT_SOURCE_DIR}/cmake/cached_compiler)
        set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
        set(CMAKE_UNITY_BUILD ON)
        add_executable(main main.cpp)
        target_compile_options(main PRIVATE -g)
        target_include_directories(main PRIVATE include)
        target_precompile_headers(main PRIVATE <outer.hpp>)""",
    "include/outer.hpp": "#pragma once\n#include <inner.hpp>\n",
    "include/inner.hpp": "#pragma once\ninline int answer() { return 1; }\n",
    "main.cpp": "#include <outer.hpp>\nauto file = __FILE__;\nint main() { return answer(); }\n",
}
TOOLS = ["cmake/cached_compiler", ".clang-tidy", "tests/project/style/tidy.py", "tests/project/style/tidy_cache.py"]


class Caches(Case):
    def setUp(self):
        super().setUp()
        self.need("ccache", "clang++", "ninja")
        os.environ.update(CCACHE_DIR=f"{self.folder}/ccache", CCACHE_STATSLOG=f"{self.folder}/log", XDG_CACHE_HOME=str(self.folder))

    def clone(self, name):
        clone = self.folder / name
        write(clone, PROJECT)
        for each in TOOLS:
            (clone / each).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / each, clone / each)
        self.succeed("cmake", "-S", clone, "-B", clone / "build", "-GNinja", "-DCMAKE_CXX_COMPILER=clang++")
        return clone

    def build(self, clone):
        """The answer of the program, and whether the program came from the cache."""
        write(self.folder, {"log": ""})
        self.succeed("ninja", "-C", clone / "build")
        return run(clone / "build/main").returncode, "cache_hit" in (self.folder / "log").read_text()

    def test_a_filter(self):
        tool, log = self.folder / "tool", self.folder / "runs"
        write(self.folder, {"tool": f'#!/bin/sh\n[ "$1" = --version ] || {{ echo ran >"{log}"; sed "s/^/$1/" "$2" >"$4"; }}'})
        tool.chmod(0o755)

        def filtered(option, text):
            write(self.folder, {"in": text, "runs": ""})
            self.succeed(ROOT / "cmake/cached_filter", self.folder / "in", self.folder / "out", tool, option)
            return (self.folder / "out").read_text().strip(), "ran" in log.read_text()

        self.assertEqual([filtered(*each) for each in ("a1", "a2", "b1", "a1")], [("a1", True), ("a2", True), ("b1", True), ("a1", False)])
        for each in (self.folder / "hearsay/filtered").iterdir():
            each.write_text("")
        self.assertEqual(filtered("a", "1"), ("a1", True))
        for number in range(10):
            filtered("c", str(number))
        self.assertEqual(len(list((self.folder / "hearsay/filtered").iterdir())), 10)

    def test_the_compiler(self):
        first, second = self.clone("first"), self.clone("the second/clone")
        self.assertEqual(self.build(first), (1, False))
        shutil.rmtree(first)
        self.assertEqual(self.build(second), (1, True))
        for answer, cached in ((2, False), (3, False), (2, True)):
            write(second, {"include/inner.hpp": PROJECT["include/inner.hpp"].replace("1", str(answer))})
            self.assertEqual(self.build(second), (answer, cached))

    def test_clang_tidy(self):
        self.need("clang-tidy-14", "clang-14")
        first, second = self.clone("first"), self.clone("second")
        results = self.folder / "hearsay/clang-tidy"

        def check(clone, *more):
            return run("tests/project/style/tidy.py", "build", "main.cpp", "include/outer.hpp", *more, cwd=clone).returncode

        self.assertEqual((check(first), check(second), len(list(results.iterdir()))), (0, 0, 1))
        fault = PROJECT["include/inner.hpp"] + "struct a { virtual void f(); };\nstruct b : a { virtual void f(); };"
        write(second, {"include/inner.hpp": fault + "  // NOLINT\n"})
        self.assertEqual(check(second, "include/inner.hpp"), 0)
        write(second, {"include/inner.hpp": fault + "\n"})
        self.assertEqual(check(second), 0)
        for _ in range(2):
            self.assertEqual(check(second, "include/inner.hpp"), 1)

        write(results, {str(number): "" for number in range(2100)})
        self.assertEqual((check(first), len(list(results.iterdir()))), (0, 2000))


unittest.main()
