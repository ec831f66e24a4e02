# SPDX-License-Identifier: BSL-1.0
"""The wheel for other machines brings its libraries, and keeps them to itself."""
import os
import pathlib
import shutil
import sys
import tarfile

import pytest

import hearsay
from support import ROOT, output_of

PROGRAM = """
import hearsay, sqlite3
with hearsay.Node(data_dir="data", secret=hearsay.new_secret(), listen="tcp://127.0.0.1:*") as node:
    assert node.counter("visits").add(5) == 5
    sqlite3.connect(":memory:").execute("select 1")
    print(*{line.split()[-1] for line in open("/proc/self/maps") if ".so" in line})
"""


@pytest.mark.skipif(not shutil.which("patchelf") or not shutil.which("dpkg"), reason="needs patchelf and dpkg")
def test_the_wheel_needs_no_library_of_this_machine(tmp_path):
    sdist, wheel = output_of(sys.executable, ROOT / "bindings/python/distribute.py", tmp_path, hearsay._native.__file__).split("\n")
    output_of(sys.executable, "-m", "pip", "install", "--no-index", "--no-cache-dir", "--target", tmp_path / "packages", wheel)
    loaded = output_of(sys.executable, "-c", PROGRAM, cwd=tmp_path, env={**os.environ, "PYTHONPATH": str(tmp_path / "packages")}).split()
    copies = {pathlib.Path(each).name.split("-")[0] for each in loaded if "hearsay_crdt.libs" in each}
    others = {pathlib.Path(each).name.split(".")[0] for each in loaded if "hearsay_crdt.libs" not in each}
    assert {"libzmq", "libsodium", "libsqlite3"} <= copies and not {"libzmq", "libsodium", "libfmt"} & others and "libsqlite3" in others
    assert {"libzmq5", "libcereal-dev"} <= {each.name for each in tmp_path.glob("packages/*.dist-info/licenses/*")}
    assert (tmp_path / "packages/hearsay/py.typed").exists()

    with tarfile.open(sdist) as archive:
        archive.extractall(tmp_path / "sources")
    output_of("cmake", "-S", *(tmp_path / "sources").iterdir(), "-B", tmp_path / "build", "-DHEARSAY_BUILD_TESTS=OFF",
              "-DHEARSAY_BUILD_EXAMPLES=OFF", "-DHEARSAY_INSTALL=OFF", "-DHEARSAY_BUILD_PYTHON=ON")
    assert (tmp_path / "build/bindings/python").exists()
