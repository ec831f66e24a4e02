# SPDX-License-Identifier: BSL-1.0
import pytest

import hearsay
from support import PATIENCE


@pytest.fixture
def node():
    with hearsay.Node() as made:
        yield made


@pytest.fixture
def peer(node):
    with hearsay.Node(seeds=[node.endpoint], catch_up=PATIENCE) as made:
        yield made
