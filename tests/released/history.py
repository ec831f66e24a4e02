# SPDX-License-Identifier: BSL-1.0
"""Builds the programs of a release from the history."""
import os
import pathlib
import shutil
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]


def build(commit, folder, *targets):
    """Builds targets of a commit within a folder, and returns the build folder. HEARSAY_OLD_BUILD names one that is ready."""
    if ready := os.environ.get("HEARSAY_OLD_BUILD"):
        return pathlib.Path(ready).resolve()
    git = ["git", "-C", ROOT]
    if not shutil.which("git") or subprocess.run([*git, "cat-file", "-e", commit + "^{commit}"], stderr=subprocess.DEVNULL).returncode:
        print(f"skipped: git or commit {commit} is missing")
        sys.exit(77)
    source, binary = (pathlib.Path(folder, each).resolve() for each in ("source", "build"))
    source.mkdir(parents=True, exist_ok=True)
    archive = subprocess.run([*git, "archive", commit], stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", source], input=archive, check=True)  # keeps the times, so a second run compiles nothing
    subprocess.run(["cmake", "-S", source, "-B", binary, "-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_CXX_FLAGS_DEBUG=-O0",
                    "-DHEARSAY_BUILD_TESTS=OFF", "-DHEARSAY_INSTALL=OFF", "-DHEARSAY_WERROR=OFF",
                    *["-DHEARSAY_BUILD_PYTHON=ON"] * ("hearsay_python" in targets)], check=True)
    subprocess.run(["cmake", "--build", binary, "--target", *targets], check=True)
    return binary
