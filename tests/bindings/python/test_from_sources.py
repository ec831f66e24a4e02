# SPDX-License-Identifier: BSL-1.0
"""pip compiles the package from an sdist and from a git URL, without an index."""
import os
import subprocess
import sys

import pytest

from support import ROOT, output_of

SDIST = "import backend, sys; print(backend.build_sdist(sys.argv[1]))"


@pytest.mark.parametrize("source", ["sdist", "git"])
def test_pip_installs(tmp_path, source):
    wanted = f"git+file://{ROOT}"
    if source == "sdist":
        wanted = tmp_path / output_of(sys.executable, "-c", SDIST, tmp_path, cwd=ROOT / "bindings/python")
    subprocess.run([sys.executable, "-m", "pip", "install", "--no-index", "--no-cache-dir", "--target", "packages", wanted],
                   cwd=tmp_path, check=True)
    assert output_of(sys.executable, "-c", "import hearsay; print(hearsay.Node().counter('visits').add(5))", cwd=tmp_path,
                     env={**os.environ, "PYTHONPATH": str(tmp_path / "packages")}) == "5"
