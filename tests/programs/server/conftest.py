# SPDX-License-Identifier: BSL-1.0
import contextlib
import pathlib
import sys

import pytest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "bindings/python"))  # for `support`


@pytest.fixture
def site(tmp_path):
    from servers import Site
    with contextlib.ExitStack() as cleanup, contextlib.ExitStack() as clients:
        yield Site(tmp_path, cleanup, clients)
