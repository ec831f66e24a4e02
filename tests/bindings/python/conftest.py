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


def pytest_terminal_summary(terminalreporter):
    """Reports each skipped test in the form that the watchdog looks for."""
    for each in terminalreporter.stats.get("skipped", []):
        terminalreporter.write_line(f"skipped: {each.nodeid}: {each.longrepr[2]}")
