# SPDX-License-Identifier: BSL-1.0
"""The master process of uWSGI, which loads the application and then runs no Python any more.

By default, it keeps the GIL and forks without telling Python. A child hangs if a thread was waiting for the GIL, so the master gets no
threads. At a reload, it closes all descriptors, and libzmq aborts a process in which that happens.
"""
from __future__ import annotations

import os
import sys

from . import _native
from ._streams import log


def is_master() -> bool:
    uwsgi = sys.modules.get("uwsgi")
    return uwsgi is not None and hasattr(uwsgi, "masterpid") and bool(uwsgi.masterpid() == os.getpid())


def prepare_master(node: _native.Node, interchangeable: bool) -> None:
    if interchangeable:  # the workers need only the folder
        _native.stop_before_fork(node)
    else:
        log.warning("this node runs in the master of uWSGI, where a reload loses its connections and can abort the server: set shared_dir")
