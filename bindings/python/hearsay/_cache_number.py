# SPDX-License-Identifier: BSL-1.0
"""The entry of a number in a cache.

Of two concurrent values for a key, one has to win, but of two concurrent increments, both have to count. So the entry has the first value,
and names the *counters* that have the increments. No name is used twice. If two processes `add` a key at once, the counters of both count.

A counter expires with its entry, and nothing can extend it. So `touch` adds a *lasting* counter without a TTL for all later increments,
and the entry keeps the totals of the others.
"""
from __future__ import annotations

import dataclasses
import os
import time
from collections.abc import Sequence

MARK = b"="  # no pickle begins with it
LASTING = "+"  # begins the name of such a counter


def new_counter(lasting: bool = False) -> str:
    return f"{LASTING if lasting else ''}{int(time.time())}.{os.urandom(6).hex()}"


def age_of(counter: str) -> float:
    return time.time() - int(counter.partition(".")[0])


@dataclasses.dataclass
class Number:
    first: int
    family: str  # concurrent entries of one family count together
    totals: dict[str, int]  # by counter, for the time after it has expired

    @staticmethod
    def fresh(first: int, added: bool) -> Number:
        counter = new_counter()
        return Number(first, "added" if added else counter, {counter: 0})

    @staticmethod
    def of(versions: Sequence[bytes]) -> Number | None:
        """Joins the concurrent values of a key. None unless the first one, which has won, is a number."""
        if not versions or not versions[0].startswith(MARK):
            return None
        first, family, *totals = versions[0][1:].decode().split()
        made = Number(int(first, 16), family, dict(zip(totals[::2], map(int, totals[1::2]))))
        for each in versions[1:]:
            if (other := Number.of([each])) and other.family == family:
                made.totals = other.totals | made.totals
        return made

    def encode(self) -> bytes:
        return MARK + " ".join([f"{self.first:x}", self.family, *(f"{name} {total}" for name, total in self.totals.items())]).encode()

    @property
    def counter(self) -> str:
        """The one for the next increment. A lasting one sorts first."""
        return min(self.totals)

    @property
    def lasts(self) -> bool:
        return self.counter.startswith(LASTING)
