# SPDX-License-Identifier: BSL-1.0
"""A module that is built with the newest Python runs on the oldest one. HEARSAY_PYTHONS names further folders with interpreters."""
import os
import pathlib
import shutil
import subprocess

import pytest

from support import ROOT, output_of, script

OLDEST = 10


def interpreters():
    """By their minor version."""
    folders = [*os.get_exec_path(), *pathlib.Path.home().glob(".pyenv/versions/*/bin"), *os.environ.get("HEARSAY_PYTHONS", "").split()]
    found = ((minor, pathlib.Path(folder, f"python3.{minor}")) for folder in folders for minor in range(OLDEST, 30))
    return {minor: path for minor, path in found if path.exists() and subprocess.run([path, "-V"], capture_output=True).returncode == 0}


def test_the_newest_headers_serve_the_oldest_python(tmp_path):
    pythons = interpreters()
    if OLDEST not in pythons or max(pythons) < 12:
        pytest.skip("needs Python 3.10, and 3.12 or later")
    headers = output_of(pythons[max(pythons)], "-c", "import sysconfig; print(sysconfig.get_path('include'))")
    sources, library = ROOT / "bindings/python", pathlib.Path(os.environ["LIBRARY"])
    shutil.copytree(sources / "hearsay", tmp_path / "hearsay")
    subprocess.run(["cc", "-shared", "-fPIC", f"-I{headers}", f"-I{ROOT}/include", *sources.glob("*.c"), library,
                    f"-Wl,-rpath,{library.parent}", "-o", tmp_path / "hearsay/_native.abi3.so"], check=True)
    _, program = script(tmp_path, """
    import multiprocessing
    import hearsay

    node = hearsay.Node(shared_dir="data")
    pages = node.bytes_map("pages")

    def work(key):
        for _ in range(50_000):  # more often than the constants of Python have references
            pages[key] = b""
            assert pages.get("missing") is None and key in pages and "missing" not in pages and pages.ttl(key) is None
        node.sync()

    if __name__ == "__main__":
        pages.clear()
        with multiprocessing.Pool(2) as pool:
            pool.map(work, "ab")
        print(pages.copy())
    """)
    for minor in (OLDEST, max(pythons)):
        assert output_of(pythons[minor], program, cwd=tmp_path, env={**os.environ, "PYTHONPATH": ""}) == "{'a': b'', 'b': b''}"
