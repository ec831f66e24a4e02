# SPDX-License-Identifier: BSL-1.0
"""Where hearsay takes its libraries from, as a subdirectory and installed. The tests build no library."""
import re
import shutil
import unittest

from support import ROOT, Case, run, write

PROJECT = """
    cmake_minimum_required(VERSION 3.22)
    project(mine CXX)
    foreach(name IN LISTS OWN)
      string(REPLACE :: _ plain own_${name})
      file(MAKE_DIRECTORY ${PROJECT_SOURCE_DIR}/${plain})
      add_library(${plain} STATIC main.cpp)
      target_include_directories(${plain} INTERFACE $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/${plain}>)
      add_library(${name} ALIAS ${plain})
    endforeach()
    if(SOURCES)
      add_subdirectory(${SOURCES} hearsay)
    else()
      find_package(hearsay REQUIRED COMPONENTS crdt)
      find_package(hearsay REQUIRED COMPONENTS server)
    endif()
    add_executable(mine main.cpp)
    target_link_libraries(mine PRIVATE hearsay::server)"""
PACKAGES = "fmt cereal Boost nlohmann_json ZeroMQ cppzmq libsodium SQLite3 OpenSSL".split()
COMMON = "nlohmann_json::nlohmann_json sodium OpenSSL::SSL"
TARGETS = (f"fmt::fmt cereal::cereal Boost::headers Boost::pfr libzmq SQLite3::SQLite3 {COMMON}".split(),
           f"fmt::fmt-header-only cereal Boost::boost libzmq-static SQLite::SQLite3 {COMMON}".split())


def disabled(*packages):
    return [f"-DCMAKE_DISABLE_FIND_PACKAGE_{each}=ON" for each in packages]


def boost(folder, minor):
    return {f"{folder}/boost/version.hpp": f'#define BOOST_VERSION {100000 + 100 * minor}\n#define BOOST_LIB_VERSION "1_{minor}"\n'}


class Dependencies(Case):
    def setUp(self):
        super().setUp()
        self.need("ninja")
        write(self.folder, {"CMakeLists.txt": PROJECT, "main.cpp": "int main() {}\n"})
        self.prefix = self.folder / "installed"

    def configure(self, *settings):
        return run("cmake", "-GNinja", "-Bbuild", f"-DCMAKE_PREFIX_PATH={self.prefix}", "-DSOURCES=", *settings, cwd=self.folder)

    def commands(self, *settings):
        done = self.configure(*settings)
        self.assertEqual(done.returncode, 0, done.stdout)
        return self.succeed("ninja", "-C", self.folder / "build", "-t", "commands", "mine")

    def install(self, *settings):
        """Installs hearsay with empty files in place of its libraries. Returns the commands of its build."""
        commands = self.commands(f"-DSOURCES={ROOT}", "-DHEARSAY_INSTALL=ON", f"-DCMAKE_INSTALL_PREFIX={self.prefix}", *settings)
        build = self.folder / "build"
        libraries = re.findall(r"^build (hearsay/\S+\.a):", (build / "build.ninja").read_text(), re.MULTILINE)
        write(build, dict.fromkeys(libraries, "!<arch>\n"))
        self.succeed("cmake", "--install", build)
        return commands

    def test_the_targets_of_the_project_are_used(self):
        for built, used in (TARGETS, reversed(TARGETS)):
            for step, own in ((self.install, [*built, "cppzmq"]), (self.commands, used)):
                link = step(f"-DOWN={';'.join(own)}", *disabled(*PACKAGES)).splitlines()[-1]
                for each in own:
                    self.assertIn(f"libown_{each.replace('::', '_')}.a", link)

    def test_a_missing_library_is_named(self):
        done = self.configure(f"-DSOURCES={ROOT}", *disabled("ZeroMQ"))
        self.assertRegex(" ".join(done.stdout.split()), "libzmq was not found.*libzmq3-dev.*HEARSAY_WITH_NODE=OFF")

    def test_the_header_of_cppzmq_is_enough(self):
        write(self.prefix, {"include/zmq.hpp": ""})
        self.assertIn(f"-isystem {self.prefix}/include", self.commands(f"-DSOURCES={ROOT}"))

    def test_the_package_looks_for_the_headers_of_its_boost(self):
        write(self.folder, {**boost("own_Boost_headers", 998), **boost("installed/include", 999)})
        self.install("-DOWN=Boost::headers")
        self.assertIn("libboost1.998-dev", (self.folder / "build/CPackConfig.cmake").read_text())
        self.assertIn("/own_Boost_headers", self.commands("-DOWN="))
        shutil.rmtree(self.folder / "own_Boost_headers")
        self.assertRegex(" ".join(self.configure().stdout.split()), "Boost 1.998, with which hearsay was built, was not found.* 1.999")

    def test_the_compiler_refuses_other_versions(self):
        json = "".join(f"#define NLOHMANN_JSON_VERSION_{part} 9\n" for part in ("MAJOR", "MINOR", "PATCH"))
        write(self.folder, {**boost("own_Boost_headers", 998), "own_nlohmann_json_nlohmann_json/nlohmann/json.hpp": json})
        self.install("-DOWN=Boost::headers;nlohmann_json::nlohmann_json")
        self.commands("-DOWN=")
        shutil.rmtree(self.folder / "own_Boost_headers")  # the compiler now takes those of the system
        shutil.rmtree(self.folder / "own_nlohmann_json_nlohmann_json")
        for header, library, version in (("crdt/dot", "Boost", "1_998"), ("document/json_kind", "nlohmann json", "9.9.9")):
            write(self.folder, {"main.cpp": f"#include <hearsay/{header}.hpp>\n"})
            errors = run("ninja", "-C", self.folder / "build").stdout
            self.assertRegex(errors, rf"built with {library} {version}, but this file includes {library} \d")

    def test_pkg_config_with_an_absolute_folder(self):
        self.need("pkg-config")
        libraries = self.folder / "libraries"
        self.install(f"-DCMAKE_INSTALL_LIBDIR={libraries}")
        flags = self.succeed("pkg-config", "--cflags", "--libs", libraries / "pkgconfig/hearsay.pc").split()
        self.assertLessEqual({f"-I{self.prefix}/include", f"-L{libraries}"}, set(flags))


unittest.main()
