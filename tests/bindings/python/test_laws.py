# SPDX-License-Identifier: BSL-1.0
"""The checker finds each kind of mistake, in a short history."""
import pytest

from hearsay import laws


def larger(a, b):
    return {key: max(a.get(key, 0), b.get(key, 0)) for key in a.keys() | b.keys()}


def up(counts, me, source):
    counts[me] = counts.get(me, 0) + 1
    return counts


def up_or_down(counts, me, source):
    return {**counts, me: counts.get(me, 0) + (-1 if counts.get(me) and source.below(2) else 1)}


def stamped(state, me, source):
    return {"time": state.get("time", 0) + 1, "value": source.choice("abc")}


def winner(a, b):
    """Rock, paper, scissors."""
    return (a or b) if not a or not b else b if (b["hand"] - a["hand"]) % 3 == 1 else a


MISTAKES = {
    "inflation": (larger, up_or_down, 2),
    "idempotent": (lambda a, b: {key: 2 * value for key, value in a.items()} if a == b else larger(a, b), up, 1),
    "commutative": (lambda a, b: max(b, a, key=lambda each: each.get("time", 0)), stamped, 2),
    "associative": (winner, lambda state, me, source: state or {"hand": source.below(3)}, 3),
    "bottom": (lambda a, b: larger(a, b) if b else {}, up, 1),
    "pure": (lambda a, b: a.update(larger(a, b)) or a, up, 1),
    "total": (lambda a, b: {key: max(a[key], b[key]) for key in a.keys() | b.keys()}, up, 1),
}


def test_a_right_merge_passes():
    report = laws.check(empty=dict, merge=larger, mutate=up)
    assert report and report.cases == 2000, report


@pytest.mark.parametrize("law", MISTAKES)
def test_a_mistake_is_found_shrunk_and_replayed(law):
    merge, mutate, shortest = MISTAKES[law]
    reports = [laws.check(empty=dict, merge=merge, mutate=mutate, seed=seed) for seed in range(20)]
    assert not any(reports) and law in {each.law for each in reports}
    for report in (each for each in reports if each.law == law):
        assert len(report.steps) - 1 <= shortest + 1, report
        assert laws.check(empty=dict, merge=merge, mutate=mutate, replay=report.replay).steps == report.steps


def test_assert_laws_keeps_the_traceback_and_lets_ctrl_c_through():
    with pytest.raises(AssertionError, match="'total' is broken") as caught:
        laws.assert_laws(empty=dict, merge=MISTAKES["total"][0], mutate=up)
    assert isinstance(caught.value.__cause__, KeyError)

    def interrupted(a, b):
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        laws.check(empty=dict, merge=interrupted, mutate=up)
