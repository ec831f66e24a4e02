#!/usr/bin/env python3
# SPDX-License-Identifier: BSL-1.0
"""tests/project/style/tidy.py BUILD FILE...: runs clang-tidy on C++ files, with the compile commands of a build folder.

Parsing the headers takes most of the time. So the files of one target are checked together, as the build compiles them together.
The small programs below one top folder are checked together, too, each in a namespace of its own.
"""
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys

import tidy_cache

ROOT = pathlib.Path(__file__).resolve().parents[3]
# The steps of the static analyzer in each function. With its default, a file takes up to a minute. It runs only at full effort.
STEPS = 225_000 if os.environ.get("HEARSAY_NIGHTLY") == "1" else 10_000 if float(os.environ.get("HEARSAY_EFFORT", 100)) >= 100 else 0
# Functions of C and specializations of hearsay's templates, which cannot move into a namespace.
GLOBAL_ONLY = re.compile(r'extern "C"|^struct hearsay::', re.MULTILINE)


@dataclasses.dataclass
class Unit:
    """Files that one run of clang-tidy checks."""

    flags: list[str]
    files: list[pathlib.Path]
    programs: list["Unit"] = dataclasses.field(default_factory=list)  # the units of one file each that this one combines

    def source(self) -> str:
        if not self.programs:
            return "".join(f'#include "{file}"\n' for file in self.files)
        headers = [line for file in self.files for line in re.findall(r"^#include .*\n", file.read_text(), re.MULTILINE)]
        return "".join(headers + [f'namespace program{number} {{\n#include "{file}"\n}}\n' for number, file in enumerate(self.files)])


def flags_of(command: str) -> list[str]:
    """The options of a compile command, without its compiler, its files and its precompiled header."""
    command = re.sub(r" -Xclang -include(-pch)? -Xclang \S+| -o \S+| -c \S+", "", command)
    return [word for word in shlex.split(command)[1:] if not word.startswith("--param=")]


def sources_of(file: pathlib.Path) -> list[pathlib.Path]:
    """The file itself, or the files that it combines in a unity build."""
    if file.parent.name != "Unity":
        return [file]
    return [pathlib.Path(name).resolve() for name in re.findall(r'#include "(.*)"', file.read_text())]


def units_of(build: pathlib.Path, wanted: set[pathlib.Path]) -> dict[str, Unit]:
    """Puts each wanted file into one unit."""
    left = set(wanted)
    units: dict[str, Unit] = {}
    every_folder: list[str] = []
    for entry in json.loads((build / "compile_commands.json").read_text()):
        flags = flags_of(entry["command"])
        every_folder += [word for word in flags if word.startswith(f"-I{ROOT}") and word not in every_folder]
        sources = sources_of(pathlib.Path(entry["file"]))
        files = [file for file in sources if file in left]
        left -= set(files)
        # A target that the build does not combine may have files that do not compile together.
        name = re.findall(r"CMakeFiles/([^/]+)\.dir/", entry["command"])[-1] if len(sources) > 1 else entry["file"]
        if files:
            units.setdefault(name, Unit(flags, [])).files += files
    # Tests compile some sources by themselves. Those of must_not_compile have a variant that compiles.
    plain = ["-std=c++20", "-DFMT_SHARED", "-DWITHOUT_MISTAKE", *every_folder]
    for file in sorted(left):
        if file.suffix == ".cpp":
            units[str(file)] = Unit(plain, [file])
    # A header is checked with the files that include it. The others form one more unit.
    included = {name for file in wanted for name in re.findall(r'#include [<"](.*)[>"]', file.read_text())}
    headers = [file for file in sorted(left) if file.suffix == ".hpp" and not any(file.match(name) for name in included)]
    if headers:
        units["headers"] = Unit(plain, headers)
    return units


def combine_programs(units: list[Unit]) -> list[Unit]:
    """Combines the units that are one C++ source file below the same top folder."""
    combined = []
    folders: dict[str, list[Unit]] = {}
    for unit in units:
        if len(unit.files) == 1 and unit.files[0].suffix == ".cpp" and not GLOBAL_ONLY.search(unit.files[0].read_text()):
            folders.setdefault(unit.files[0].relative_to(ROOT).parts[0], []).append(unit)
        else:
            combined.append(unit)
    for programs in folders.values():
        flags = [flag for each in programs for flag in (f"-iquote{each.files[0].parent}", *each.flags)]
        combined.append(Unit(flags, [each.files[0] for each in programs], programs) if len(programs) > 1 else programs[0])
    return combined


def check(unit: Unit, source: pathlib.Path, wanted: set[pathlib.Path]) -> bool:
    """Prints the findings in a unit. Returns true if there are none."""
    source = source.with_suffix(".c") if unit.files[0].suffix == ".c" else source
    source.write_text(unit.source())
    options = ["--quiet", f"--config-file={ROOT / '.clang-tidy'}", "--header-filter=.*"]
    steps = 0 if unit.files[0].is_relative_to(ROOT / "tests") else STEPS  # the sanitizers run the paths of tests
    if steps == 0:
        options.append("--checks=-clang-analyzer-*")
    analyzer = ["-Xclang", "-analyzer-config", "-Xclang", f"max-nodes={steps}"]
    flags = [*unit.flags, "-w", *analyzer]
    key = tidy_cache.key(ROOT, source, flags, wanted)
    if tidy_cache.has_passed(key):
        return True
    options.append("--line-filter=" + json.dumps([{"name": str(file)} for file in wanted]))
    result = subprocess.run(["clang-tidy-14", *options, str(source), "--", *flags],
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    # The analyzer of Clang 14 takes the structured bindings in Boost.PFR for uninitialized.
    errors = re.findall(r"^(\S*):\d+:\d+: error: ", result.stdout, re.MULTILINE)
    passed = result.returncode == 0 or (result.returncode == 1 and bool(errors) and all("/boost/pfr/" in each for each in errors))
    if not passed and unit.programs:  # some programs do not compile within a namespace
        print(f"clang-tidy: checks the programs in {os.path.commonpath(unit.files)} one by one", flush=True)
        return all([check(each, source, wanted) for each in unit.programs])
    if passed:
        tidy_cache.note_pass(key)
    else:
        print(result.stdout, flush=True)
    return passed


def main() -> int:
    build = pathlib.Path(sys.argv[1]).resolve()
    wanted = {pathlib.Path(name).resolve() for name in sys.argv[2:]}
    units = sorted(combine_programs(list(units_of(build, wanted).values())), key=lambda unit: -len(unit.files))
    (build / "tidy").mkdir(exist_ok=True)
    # The analyzer looks into included sources only if the name of the main file contains "UnifiedSource".
    sources = [build / "tidy" / f"UnifiedSource{number}.cpp" for number in range(len(units))]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        passed = list(pool.map(lambda unit, source: check(unit, source, wanted), units, sources))
    tidy_cache.trim()
    print(f"clang-tidy: {len(wanted)} files in {len(units)} units, of which {passed.count(False)} failed")
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
