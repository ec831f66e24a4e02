#!/usr/bin/env python3
# SPDX-License-Identifier: BSL-1.0
"""program.py SEED KIND [STATEMENT]: runs a statement on the object `x`. Without one, prints its values by key after each change."""
import json
import sys

import hearsay

with hearsay.Node(seeds=[sys.argv[1]], catch_up=60) as node:
    x = getattr(node, sys.argv[2])("x")
    if len(sys.argv) > 3:
        exec(sys.argv[3])
        sys.exit()
    for _ in x.changes():
        now = x.copy()
        values = now if isinstance(now, dict) else dict.fromkeys(now, True) if isinstance(now, set) else {"value": now}
        print(json.dumps(values, sort_keys=True, separators=(",", ":")), flush=True)
