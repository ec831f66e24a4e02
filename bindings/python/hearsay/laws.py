# SPDX-License-Identifier: BSL-1.0
"""Tests a merge function that is written in Python. docs/reference/laws.md explains the laws.

    def larger(a, b):
        return {key: max(a.get(key, 0), b.get(key, 0)) for key in a.keys() | b.keys()}

    def add_one(counts, me, source):
        return {**counts, me: counts.get(me, 0) + 1}

    hearsay.laws.assert_laws(empty=dict, merge=larger, mutate=add_one)

Three replicas change and merge their states at random. If a law fails, the checker looks for the shortest history in which it does.
"""
from __future__ import annotations

import copy
import dataclasses
import random
from collections.abc import Callable, Iterator, Sequence
from typing import Any, Generic, TypeVar

__all__ = ["Report", "Source", "assert_laws", "check"]

T = TypeVar("T")
U = TypeVar("U")
_REPLICAS = 3
_SHRINKS = 20_000  # the most histories that are tried to find a shorter one


class Source:
    """The random choices of a history. `mutate` has to take all its choices from here. Earlier ones count as simpler."""

    def __init__(self, script: Sequence[int] = (), generator: random.Random | None = None) -> None:
        self._script, self._generator = script, generator
        self._made: list[int] = []

    def below(self, bound: int) -> int:
        """A number from 0 to `bound` - 1."""
        if bound < 1:
            raise ValueError(f"there is no choice below {bound}")
        if len(self._made) < len(self._script):
            self._made.append(min(self._script[len(self._made)], bound - 1))
        else:
            self._made.append(self._generator.randrange(bound) if self._generator else 0)
        return self._made[-1]

    def choice(self, options: Sequence[U]) -> U:
        """One of the options."""
        return options[self.below(len(options))]


@dataclasses.dataclass(frozen=True)
class Report:
    """The result of `check`. It is true if all laws hold, and `str` describes it."""

    cases: int
    """The number of histories that were tried."""
    seed: int
    """For `check(..., seed=...)`, which tries the same histories again."""
    law: str | None = None
    """The first law that has failed: `total`, `inflation`, `idempotent`, `bottom`, `commutative`, `associative` or `pure`.

    `pure` means that `merge` changes neither argument. docs/reference/laws.md explains the others.
    """
    steps: tuple[str, ...] = ()
    """The history in which it fails, and at last the values that differ."""
    replay: tuple[int, ...] = ()
    """For `check(..., replay=...)`, which runs just this history."""
    error: Exception | None = None
    """What a function has raised, if the law is `total`."""

    @property
    def holds(self) -> bool:
        """Whether no law has failed."""
        return self.law is None

    def __bool__(self) -> bool:
        return self.holds

    def __str__(self) -> str:
        if self.holds:
            return f"all laws hold in {self.cases} histories (seed={self.seed})"
        return "\n  ".join([f"the law '{self.law}' is broken (seed={self.seed}):", *self.steps, f"replay={list(self.replay)}"])


class _Broken(Exception):
    def __init__(self, law: str, error: Exception | None = None) -> None:
        self.law, self.error = law, error


class _History(Generic[T]):
    def __init__(self, empty: Callable[[], T], merge: Callable[[T, T], T], mutate: Callable[[T, str, Source], T], source: Source,
                 steps: int) -> None:
        self._empty, self._merge, self._mutate, self._source = empty, merge, mutate, source
        self._steps: list[tuple[str, tuple[object, ...]]] = []  # formatted only if a law fails
        self.choices = source._made
        self.broken: _Broken | None = None
        try:
            self._check_states(*self._play(steps))
        except _Broken as broken:
            self.broken = broken

    def steps(self) -> tuple[str, ...]:
        return tuple(form.format(*values) for form, values in self._steps)

    def _play(self, most: int) -> list[T]:
        states = [self._call("empty", self._empty) for _ in range(_REPLICAS)]
        while len(self._steps) < most and self._source.below(8):
            at = self._source.below(_REPLICAS)
            before, other = states[at], self._source.below(2 * _REPLICAS) - _REPLICAS
            if other < 0:
                states[at] = self._call("mutate", self._mutate, copy.deepcopy(before), f"r{at}", self._source)
                self._steps.append(("r{} changes to {!r}", (at, states[at])))
                self._expect("inflation", "merge({!r}, {!r})", (before, states[at]), self._join(before, states[at]), states[at])
            else:
                states[at] = self._join(before, states[other])
                self._steps.append(("r{} merges r{}, and has {!r}", (at, other, states[at])))
        return states

    def _check_states(self, a: T, b: T, c: T) -> None:
        join, empty = self._join, self._call("empty", self._empty)
        self._expect("idempotent", "merge({0!r}, {0!r})", (a,), join(a, a), a)
        self._expect("bottom", "merge({!r}, {!r})", (a, empty), join(a, empty), a)
        self._expect("commutative", "merge({!r}, {!r})", (a, b), join(a, b), join(b, a), ", as in the other order")
        self._expect("associative", "merge(merge({!r}, {!r}), {!r})", (a, b, c), join(join(a, b), c), join(a, join(b, c)),
                     ", as when the last two are merged first")

    def _join(self, a: T, b: T) -> T:
        given = copy.deepcopy(a), copy.deepcopy(b)
        result = self._call("merge", self._merge, *given)
        self._expect("pure", "after merge({!r}, {!r}), the pair of its arguments", (a, b), given, (a, b))
        return result

    def _call(self, name: str, function: Callable[..., T], *arguments: object) -> T:
        try:
            return function(*arguments)
        except Exception as error:
            self._steps.append(("{}{!r} raises {!r}", (name, arguments[:2], error)))
            raise _Broken("total", error) from None

    def _expect(self, law: str, form: str, values: tuple[object, ...], found: object, wanted: object, why: str = "") -> None:
        if found != wanted:
            self._steps.append(("{} is {!r}, but should be {!r}{}", (form.format(*values), found, wanted, why)))
            raise _Broken(law)


def _simpler(choices: list[int]) -> Iterator[list[int]]:
    for count in range(min(8, len(choices)), 0, -1):
        for at in range(len(choices) - count + 1):
            yield choices[:at] + choices[at + count:]
    for at, each in enumerate(choices):
        for smaller in sorted({0, 1, each // 2, each - 1}):
            if 0 <= smaller < each:
                yield choices[:at] + [smaller] + choices[at + 1:]


def _shrink(best: _History[T], play: Callable[[Source], _History[T]]) -> _History[T]:
    assert best.broken is not None
    law, candidates = best.broken.law, _simpler(best.choices)
    for _ in range(_SHRINKS):
        if (choices := next(candidates, None)) is None:
            break
        tried = play(Source(choices))
        if tried.broken and tried.broken.law == law and (len(tried.choices), tried.choices) < (len(best.choices), best.choices):
            best, candidates = tried, _simpler(tried.choices)
    return best


def check(*, empty: Callable[[], Any], merge: Callable[[T, T], T], mutate: Callable[[T, str, Source], T], cases: int = 2000,
          steps: int = 12, seed: int | None = None, replay: Sequence[int] | None = None) -> Report:
    """Tries `cases` histories of up to `steps` steps. `mutate(state, me, source)` returns the state after a change by the replica `me`.

    States are compared with `==`. Without a seed, each call tries other histories.
    """
    if cases < 1 or steps < 1:
        raise ValueError(f"cases and steps have to be at least 1, not {cases} and {steps}")

    def play(source: Source) -> _History[T]:
        return _History(empty, merge, mutate, source, steps)

    seed = random.SystemRandom().randrange(2**32) if seed is None else seed
    generator = random.Random(seed)
    for case in range(1, cases + 1 if replay is None else 2):
        history = play(Source(generator=generator) if replay is None else Source(replay))
        if history.broken and replay is None:
            history = _shrink(history, play)
        if history.broken:
            return Report(case, seed, history.broken.law, history.steps(), tuple(history.choices), history.broken.error)
    return Report(case, seed)


def assert_laws(*, empty: Callable[[], Any], merge: Callable[[T, T], T], mutate: Callable[[T, str, Source], T], cases: int = 2000,
                steps: int = 12, seed: int | None = None, replay: Sequence[int] | None = None) -> None:
    """Like `check`, but raises AssertionError with the report if a law is broken."""
    report = check(empty=empty, merge=merge, mutate=mutate, cases=cases, steps=steps, seed=seed, replay=replay)
    if not report:
        raise AssertionError(str(report)) from report.error
