# SPDX-License-Identifier: BSL-1.0
"""Each kind behaves like the type of Python that it stands for, and merges."""
import collections
import copy
import datetime
import json
import operator
import pickle
import random
import threading

import pytest

from support import PATIENCE, scaled, until

KEYS = ["", "a", "b", "ä", "\0", "\udcff", "\U0001f600"]
SEED = random.randrange(2**32)


def outcome(action, target):
    try:
        result = action(target)
        return "itself" if result is target else result
    except (KeyError, IndexError, TypeError, ValueError) as error:
        return type(error)


def behaves_like(shared, plain, draw, mirror):
    """Does the same to both. A second node and a stream follow."""
    print("seed", SEED)
    choices, followed = random.Random(SEED), type(plain)()
    changes = mirror.changes()
    for _ in range(scaled(4000)):
        action = draw(choices)
        assert outcome(action, shared) == outcome(action, plain)
        assert shared == plain and shared.copy() == plain and len(shared) == len(plain) and bool(shared) == bool(plain)
    shared.update({"end": "end"})
    plain.update({"end": "end"})
    while followed != plain:
        changes.get(PATIENCE).apply(followed)


@pytest.mark.parametrize("kind", ["map", "expiring_map"])
def test_a_map_is_a_dict(node, peer, kind):
    def draw(choices):
        key, value = choices.choices(KEYS, k=2)
        other = {each: value for each in choices.sample(KEYS, 2)}
        return choices.choice([
            lambda m: operator.setitem(m, key, value), lambda m: operator.delitem(m, key), lambda m: m[key], lambda m: m.get(key),
            lambda m: m.get(3, value), lambda m: m.pop(key), lambda m: m.pop(key, None), lambda m: m.setdefault(key, value),
            lambda m: m.update(other, more=value), lambda m: m.update(list(other.items())), lambda m: operator.ior(m, other),
            lambda m: m | other, lambda m: other | m, lambda m: key in m, lambda m: 3 in m, lambda m: sorted(m.items()),
            lambda m: sorted(m.values()), lambda m: m.keys() & other, lambda m: {**m}, lambda m: m.clear(), hash])

    behaves_like(getattr(node, kind)("x"), {}, draw, getattr(peer, kind)("x"))


def test_a_set_is_a_set(node, peer):
    def draw(choices):
        key, other = choices.choice(KEYS), set(choices.sample(KEYS, 3))
        with_other = [operator.ior, operator.isub, operator.iand, operator.ixor, operator.or_, operator.sub, operator.and_, operator.xor,
                      operator.le, operator.gt, operator.eq, lambda s, o: o | s, lambda s, o: o - s, lambda s, o: o == s]
        method = choices.choice(["update", "difference_update", "intersection_update", "symmetric_difference_update", "union",
                                 "intersection", "difference", "symmetric_difference", "issubset", "issuperset", "isdisjoint"])
        function = choices.choice(with_other)
        return choices.choice([lambda s: s.add(key), lambda s: s.remove(key), lambda s: s.discard(key), lambda s: s.remove(3),
                               lambda s: key in s, lambda s: function(s, other), lambda s: getattr(s, method)(other), sorted, hash,
                               lambda s: operator.isub(s, s)])

    behaves_like(node.set("x"), set(), draw, peer.set("x"))


def test_a_text_is_a_str_that_changes_like_a_list(node, peer):
    print("seed", SEED)
    choices, text, plain = random.Random(SEED), node.text("x"), []
    for _ in range(scaled(4000)):
        begin, end = (choices.choice([None, 10**30, -10**30, *range(-8, 9)]) for _ in range(2))
        at, word = choices.randrange(-8, 9), "".join(choices.choices("aä\0\U0001f600", k=choices.randrange(4)))
        action = choices.choice([lambda t: operator.setitem(t, slice(begin, end), word), lambda t: operator.delitem(t, at),
                                 lambda t: operator.iadd(t, word), lambda t: operator.setitem(t, at, "z"), lambda t: t.insert(at, "i"),
                                 lambda t: "".join(t[begin:end]), lambda t: "".join(t[begin:end:-2]), lambda t: t[at]])
        assert outcome(action, text) == outcome(action, plain)
        now = "".join(plain)
        assert (text, len(text), word in text, f"{text:>3}", text.split("a"), text + "!") == \
            (now, len(now), word in now, f"{now:>3}", now.split("a"), now + "!")
    until(lambda: str(peer.text("x")), "".join(plain))


def test_a_text_has_marks_and_versions(node, peer):
    text, link = node.text("x"), {"position": 2, "count": 3, "name": "link", "value": "/x", "grows": False}
    version = {"value": "\U0001f600 teh plan", "marks": [link]}
    text.restore({**version, "name": "Draft"})
    text[2:5] = "our"
    until(lambda: peer.text("x").snapshot(), {"value": "\U0001f600 our plan", "marks": [link]})
    assert [(each["change"], each["value"]) for each in text.difference(version, text.snapshot())] == \
        [("same", "\U0001f600 "), ("removed", "teh"), ("added", "our"), ("same", " plan")]
    with pytest.raises(ValueError, match="ends after"):
        text.restore({"value": "a", "marks": [link]})
    assert (text.marks, text.value) == ([link], "\U0001f600 our plan")


def test_a_counter_stands_for_its_value(node):
    visits = same = node.counter("visits")
    assert not visits
    visits += 8
    visits -= 1
    assert visits is same and visits.add(-2) == 5 == visits
    assert (visits + 1, 1 - visits, visits * 2, visits / 2, visits // 2, visits % 3, -visits, abs(visits), float(visits)) == \
        (6, -4, 10, 2.5, 2, 2, -5, 5, 5.0)
    assert 4 < visits <= 5 and visits != 6 and visits == same and f"{visits:03} {visits}" == "005 5" and "abcdefg"[visits] == "f"
    for wrong, error in ((1.5, TypeError), ("1", TypeError), (2**63, OverflowError), (2**63 - 1, OverflowError)):
        with pytest.raises(error):
            visits += wrong
    with pytest.raises(TypeError, match="only by"):
        visits *= 2
    assert visits == 5


def test_counts_by_key_cannot_be_assigned(node):
    hits = node.counters("hits")
    hits["ann"] += 3
    hits["ann"] -= 1
    read = hits["ann"]
    read += 10
    assert hits == {"ann": 2} and hits["bob"] == 0 and "bob" not in hits and hits.get("bob") is None and hits.add("bob") == 1
    for key, value in (("ann", 5), ("ann", hits["ann"] + 1), ("bob", read)):
        with pytest.raises(TypeError, match="cannot be assigned"):
            hits[key] = value
    hits["ann"] = read
    hits["ann"] = read
    del hits["bob"]
    assert json.dumps([hits["ann"], hits.copy()]) == '[12, {"ann": 12}]' and type(pickle.loads(pickle.dumps(read))) is int


def test_counters_count_words_like_a_counter(node):
    words, plain = node.counters("words"), collections.Counter()
    for each in (words, plain):
        each.update("to be or not to be".split(), to=2)
        each.subtract({"be": 3})
        each += collections.Counter(be=4)
        del each["missing"]
    assert (words, words.total(), words.most_common(2)) == (plain, plain.total(), plain.most_common(2))
    with pytest.raises(TypeError):
        words.update({"a": 1, "b": 0.5})
    with pytest.raises(TypeError, match="float"):
        words["a"] += 0.5
    with pytest.raises(AttributeError):
        node.counter("visits").value = 4
    assert words == plain


def test_no_count_of_any_thread_or_node_is_lost(node, peer):
    def count(at):
        visits, hits = at.counter("visits"), at.counters("hits")
        for _ in range(5000):
            visits += 1
            hits["ann"] += 1

    threads = [threading.Thread(target=count, args=[each]) for each in (node, node, peer, peer)]
    for each in threads:
        each.start()
    for each in threads:
        each.join()
    for each in (node, peer):
        until(lambda: (int(each.counter("visits")), each.counters("hits")["ann"]), (20_000, 20_000))


def test_keys_end_with_their_ttl(node, peer):
    sessions = node.expiring_map("sessions", ttl=0.05)
    sessions["short"] = "1"
    sessions.update(also="2")
    sessions.set("long", "3", ttl=datetime.timedelta(days=1))
    sessions.set("endless", "4", ttl=float("inf"))
    node.expiring_map("sessions")["stays"] = "5"
    node.counters("hits").add("short", ttl=0.05)
    node.counters("hits").add("long", ttl=3600)
    for each in (node, peer):
        until(lambda: (list(each.expiring_map("sessions")), list(each.counters("hits"))), (["endless", "long", "stays"], ["long"]))
    for wrong in (0, -1, float("nan")):
        with pytest.raises(ValueError, match="TTL"):
            sessions.set("a", "b", wrong)


@pytest.mark.parametrize("kind", ["map", "expiring_map"])
@pytest.mark.parametrize("wrong, error", [({"b": 1}, TypeError), ({"b": None}, TypeError), ({"b": ...}, TypeError), ({b"b": ""}, TypeError),
                                          ({"b": "x" * 70_000}, ValueError), ({"x" * 70_000: ""}, ValueError),
                                          ({"b": "\ud800"}, ValueError)])
def test_a_refused_update_changes_nothing(node, kind, wrong, error):
    flags = getattr(node, kind)("flags")
    flags["b"] = "old"
    with pytest.raises(error):
        flags.update({"a": "fine", **wrong})
    assert flags == {"b": "old"}


def test_an_object_is_not_mistaken_for_a_copy(node):
    for each in (node, node.map("x"), node.text("x")):
        for function in (copy.copy, copy.deepcopy, pickle.dumps):
            with pytest.raises(TypeError):
                function(each)


def larger(a, b):
    return {key: max(a.get(key, 0), b.get(key, 0)) for key in a.keys() | b.keys()}


def test_a_merged_value_keeps_what_arrives_during_an_update(node, peer):
    here, there = node.merged("x", larger, dict), peer.merged("x", larger, dict)

    def meanwhile(counts, me):
        there.update(lambda theirs, other: {**theirs, other: 2})
        until(lambda: len(node.set("x")), 1)
        return {**counts, me: 1}

    here.update(meanwhile)
    until(lambda: there.value, {node.id: 1, peer.id: 2})
    for wrong, error in ((lambda counts, me: {me: 0}, ValueError), (lambda counts, me: {1: 1}, TypeError), (lambda *_: None, TypeError)):
        with pytest.raises(error):
            here.update(wrong)
    assert here.update(lambda counts, me: counts) == here.value == {node.id: 1, peer.id: 2} and len(node.set("x")) == 1
