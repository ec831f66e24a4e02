# SPDX-License-Identifier: BSL-1.0
"""The entry of a number in a cache.

Of two concurrent values for a key, one has to win, but of two concurrent increments, both have to count. So the entry has the first value,
and names the *counters* that have the increments. No name is used twice. If two processes `add` a key at once, the counters of both count.

A counter expires with the entry that first named it, and nothing can extend it. So `touch` adds a *lasting* counter without a TTL for all
later increments, and the entry keeps the totals of the others.

Increments can meet that `touch`, or the `add` of an entry that lives longer. A *note* then keeps their totals. It is a second entry, since
writing the first one again would undo a concurrent `delete`.
"""
from __future__ import annotations

import dataclasses
import os
import time
from collections.abc import Sequence

MARK = b"="  # no pickle begins with it
LASTING = "+"  # begins the name of such a counter
NOTE = "\n"  # begins the key of a note


def new_counter(lasting: bool = False) -> str:
    return f"{LASTING if lasting else ''}{int(time.time())}.{os.urandom(6).hex()}"


def age_of(counter: str) -> float:
    return time.time() - int(counter.partition(".")[0])


@dataclasses.dataclass
class Number:
    first: int
    family: str  # concurrent entries of one family count together
    counter: str  # for the next increment; it lives as long as the entry
    totals: dict[str, int]  # of the other counters, for the time after they have expired

    @staticmethod
    def fresh(first: int, added: bool) -> Number:
        counter = new_counter()
        return Number(first, "added" if added else counter, counter, {})

    @staticmethod
    def of(versions: Sequence[bytes], notes: Sequence[bytes] = ()) -> Number | None:
        """Joins the concurrent values of a key, and those of its note. None unless the first value, which has won, is a number."""
        if not versions or not versions[0].startswith(MARK):
            return None
        first, family, counter, *totals = versions[0][1:].decode().split()
        made = Number(int(first, 16), family, counter, dict(zip(totals[::2], map(int, totals[1::2]))))
        for each in versions[1:]:
            if (other := Number.of([each])) and other.family == family:
                made.totals = {other.counter: 0} | other.totals | made.totals
        for each in reversed(notes):
            # Any other note belongs to an earlier number with this key.
            if (other := Number.of([each])) and other.counters() & made.counters():
                made.totals = {other.counter: 0} | made.totals | other.totals
        made.totals.pop(counter, None)
        return made

    def encode(self) -> bytes:
        totals = (f"{name} {total}" for name, total in self.totals.items())
        return MARK + " ".join([f"{self.first:x}", self.family, self.counter, *totals]).encode()

    def counters(self) -> set[str]:
        return {self.counter, *self.totals}

    @property
    def lasts(self) -> bool:
        return self.counter.startswith(LASTING)
