# SPDX-License-Identifier: BSL-1.0
import contextlib

import pytest


@pytest.fixture
def site(tmp_path):
    from servers import Site
    with contextlib.ExitStack() as cleanup, contextlib.ExitStack() as clients:
        yield Site(tmp_path, cleanup, clients)
