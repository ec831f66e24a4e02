# SPDX-License-Identifier: BSL-1.0
"""Maps of bytes, and the TTLs of maps."""
import os
import random

import pytest

import hearsay
from support import PATIENCE, scaled, until

MIB = 1 << 20
LIKE_A_LONG_VALUE = b"\xffpieces 0123456789abcdef 5"


@pytest.mark.parametrize("value", [b"", b"\0\xff", LIKE_A_LONG_VALUE, *map(os.urandom, (60_000, 60_001, 120_000, MIB, 8 * MIB))], ids=len)
def test_a_value_arrives_as_it_was_written(node, peer, value):
    here, there = node.bytes_map("files"), peer.bytes_map("files")
    here["a"] = value
    until(lambda: "a" in there)
    assert there["a"] == value and dict(there) == {"a": value} and len(there) == 1
    assert there.setdefault("a", b"other") == value and there.pop("a") == value
    until(lambda: len(node.expiring_map("files")), 0)  # no piece stays


def test_what_does_not_fit_changes_nothing(node):
    files = node.bytes_map("files")
    files.update(a=bytearray(b"1"), b=memoryview(b"2"))
    for key, value, error in (("a", bytes(8 * MIB + 1), ValueError), ("k" * 65_536, bytes(MIB), ValueError), ("\udcff0 a", b"", ValueError),
                              ("a", "text", TypeError), ("a", 5, TypeError)):
        with pytest.raises(error):
            files[key] = value
        with pytest.raises(error):
            files.update({"b": b"3", key: value})
    assert node.expiring_map("files").copy() == {"a": "1", "b": "2"}
    with pytest.raises(TypeError):
        node.expiring_map("files")["a"] = b"1"


def test_of_concurrent_values_one_wins_whole_and_no_piece_stays(node, peer):
    seed = random.randrange(1 << 32)
    print("seed", seed)
    draw, maps = random.Random(seed), [each.bytes_map("files") for each in (node, peer)]
    raw = [each.expiring_map("files") for each in (node, peer)]
    for _ in range(scaled(40)):
        peer.online = False
        last = []
        for each in maps:
            for _ in range(draw.randint(1, 2)):
                value = draw.randbytes(draw.choice([5, 70_000, 200_000]))
                each.set("a", value, draw.choice([None, 1000, 2000]))
            last.append(value if draw.random() < 0.8 else each.pop("a") and None)
        peer.online = True
        node.sync(), peer.sync()
        until(lambda: raw[0].copy() == raw[1].copy())
        assert maps[0].get("a") == maps[1].get("a") in ([each for each in last if each] or [None])
    maps[0]["a"] = b"short"
    until(raw[1].copy, {"a": "short"})


def test_changes_have_whole_values(node):
    files = node.bytes_map("files")
    files["a"] = first = os.urandom(MIB)
    with files.changes() as changes:
        assert changes.get(PATIENCE) == hearsay.Change({"a": first}, frozenset(), True)
        files["a"] = b"\xff"
        assert changes.get(PATIENCE) == hearsay.Change({"a": b"\xff"}, frozenset(), False)
        del files["a"]
        assert changes.get(PATIENCE) == hearsay.Change({}, frozenset("a"), False)


@pytest.mark.parametrize("kind, value", [("expiring_map", "ann"), ("bytes_map", bytes(MIB))], ids=["str", "bytes"])
def test_touch_replaces_the_ttl(node, peer, kind, value):
    sessions, there = getattr(node, kind)("sessions", ttl=1000), getattr(peer, kind)("sessions")
    sessions.set("a", value, None)
    assert sessions.ttl("a") is None
    assert sessions.touch("a") and 1000 - PATIENCE < sessions.ttl("a") <= 1000
    assert sessions.touch("a", 500)
    until(lambda: "a" in there and (there.ttl("a") or 1000) <= 500)
    assert there["a"] == value
    assert sessions.touch("a", 0.01)
    until(lambda: len(node.expiring_map("sessions")), 0)
    assert not sessions.touch("a") and "a" not in sessions
    with pytest.raises(KeyError):
        sessions.ttl("a")


def test_trim_removes_the_oldest_writes(node):
    files = node.bytes_map("files")
    for i in [*range(100), 0]:
        files[str(i)] = bytes(100_000)
    assert files.trim(max_keys=100, max_bytes=11_000_000) == 0
    assert files.trim(max_keys=50) == 55 and set(files) == {"0", *map(str, range(56, 100))}
    assert files.trim(max_bytes=1_000_000) == 37 and len(node.expiring_map("files")) == 8 * 3


def test_errors_name_no_option_of_cpp(node):
    deep = []
    for _ in range(200):
        deep = [deep]
    for write in (lambda: node.map("m").update(a="x" * MIB), lambda: node.set("s").add("x" * MIB),
                  lambda: node.expiring_map("e").set("a", "x" * MIB, 5), lambda: node.counters("c").add("x" * MIB),
                  lambda: node.document("d").update(a=deep), lambda: node.document("d").update(a=hearsay.as_atom("x" * MIB))):
        with pytest.raises(ValueError) as raised:
            write()
        assert not any(word in str(raised.value) for word in ("gossip.", "option", "raise")), raised.value
