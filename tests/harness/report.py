#!/usr/bin/env python3
# SPDX-License-Identifier: BSL-1.0
"""report.py [--complete] FOLDER: prints the slowest units and tests of a run, its use of the compiler cache, and its skipped tests.

scripts/test leaves the logs of Ninja, ccache and CTest in FOLDER. With --complete, a skipped test is a failure, unless MAY_SKIP lists it.
"""
import pathlib
import re
import sys
from xml.etree import ElementTree

MAY_SKIP = {
    "traces",  # its data belongs to other projects
}


def read(file: pathlib.Path) -> str:
    return file.read_text(errors="replace") if file.exists() else ""


def print_slowest(what: str, seconds: dict[str, float]) -> None:
    if seconds:
        print(f"\nThe slowest of {len(seconds)} {what}:")
    for name in sorted(seconds, key=lambda each: -seconds[each])[:10]:
        print(f"{seconds[name]:6.0f} s  {name}")


def report_build(folder: pathlib.Path) -> None:
    steps = (line.split("\t") for line in read(folder / "ninja.log").splitlines() if not line.startswith("#"))
    units = {output: (int(end) - int(begin)) / 1000 for begin, end, _, output, _ in steps if output.endswith((".o", ".pch", ".gch"))}
    print_slowest("compiled units", units)
    if units:
        hits = re.findall(r"^(?:direct|preprocessed)_cache_hit$", read(folder / "ccache.log"), re.MULTILINE)
        print(f"{len(hits)} of {len(units)} units came from the compiler cache.")


def report_tests(folder: pathlib.Path) -> set[str]:
    """Returns the names of the skipped tests."""
    tests = ElementTree.fromstring(read(folder / "ctest.xml") or "<none/>").findall("testcase")
    print_slowest("tests", {test.attrib["name"]: float(test.attrib["time"]) for test in tests})
    skipped = {test.attrib["name"]: test.findtext("system-out", "") for test in tests if test.find("skipped") is not None}
    for name, output in skipped.items():
        print(f"{name} was skipped: {'; '.join(sorted(set(re.findall('skipped: (.*)', output)))) or output.strip()}")
    return set(skipped)


def main() -> int:
    folder = pathlib.Path(sys.argv[-1])
    report_build(folder)
    missing = report_tests(folder) - MAY_SKIP
    if missing and "--complete" in sys.argv:
        print(f"With --ci and --all, these tests have to run: {', '.join(sorted(missing))}. Provide what they need.")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
