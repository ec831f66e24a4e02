# SPDX-License-Identifier: BSL-1.0
"""What a project with the README's FetchContent would compile, and which libraries may be missing. The tests only configure."""
import re
import unittest

from support import ROOT, Case, write

PROJECT = """
    cmake_minimum_required(VERSION 3.22)
    project(mine CXX)
    add_compile_options(${OPTIONS})
    add_executable(mine main.cpp)
    include(FetchContent)
    FetchContent_Declare(hearsay GIT_REPOSITORY unused GIT_TAG main)
    FetchContent_MakeAvailable(hearsay)
    target_link_libraries(mine PRIVATE hearsay::node)"""


class Units(Case):
    def units(self, *settings):
        """The library and the level of optimization of each unit in the default build."""
        self.need("ninja")
        write(self.folder, {"CMakeLists.txt": PROJECT, "main.cpp": "int main() {}\n"})
        self.succeed("cmake", "-GNinja", "-Bbuild", f"-DFETCHCONTENT_SOURCE_DIR_HEARSAY={ROOT}", "-DCMAKE_CXX_FLAGS=-O0", *settings,
                     cwd=self.folder)
        commands = self.succeed("ninja", "-C", self.folder / "build", "-t", "commands", "all")
        return {(library, level) for level, library in re.findall(r"^.* (-O\w) .* -c .*/hearsay_(\w+)\.dir/", commands, re.MULTILINE)}

    def test_only_linked_libraries_are_built(self):
        self.assertEqual(set(dict(self.units())), {"crdt", "gossip", "node"})
        self.assertIn("sim", dict(self.units("-DHEARSAY_INSTALL=ON")))

    def test_the_path_may_have_brackets(self):
        link = self.folder / "hearsay[1]"
        link.symlink_to(ROOT)
        self.assertEqual(set(dict(self.units(f"-DFETCHCONTENT_SOURCE_DIR_HEARSAY={link}"))), {"crdt", "gossip", "node"})

    def test_the_level_of_the_project_is_never_raised(self):
        for build_type, options, levels in (("Release", "", {"-O3", "-O1"}), ("Debug", "", {"-O0"}), ("MinSizeRel", "", {"-Os"}),
                                            ("Release", "-Og", {"-Og"})):
            self.assertEqual({level for _, level in self.units(f"-DCMAKE_BUILD_TYPE={build_type}", f"-DOPTIONS={options}")}, levels)

    def test_the_packages_of_the_demo_and_of_the_everyday_tests_are_enough(self):
        self.need("ninja")
        missing = ["OpenSSL", "CLI11", "benchmark"]
        for more, target in (([], "quick_tests"), (["nlohmann_json"], "word_count"), (["nlohmann_json", "Catch2"], "word_count")):
            hidden = (f"-DCMAKE_DISABLE_FIND_PACKAGE_{each}=ON" for each in missing + more)
            self.succeed("cmake", "-S", ROOT, "--preset", "release", "-B", self.folder, *hidden)
            self.succeed("ninja", "-C", self.folder, "-t", "commands", target)


unittest.main()
