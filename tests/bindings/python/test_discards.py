# SPDX-License-Identifier: BSL-1.0
"""Who learns of the updates that an erasure has discarded without having seen them."""
import multiprocessing.reduction
import os

import pytest

import hearsay
from hearsay import _cache_store, _running
from support import PATIENCE, output_of, script, until

SECRET = hearsay.new_secret()


@pytest.fixture
def eraser(tmp_path):
    with hearsay.Node(secret=SECRET, listen="tcp://127.0.0.1:*", data_dir=tmp_path / "eraser") as made:
        yield made


def options_for(eraser):
    return {"secret": SECRET, "listen": "tcp://127.0.0.1:*", "seeds": [eraser.endpoint], "catch_up": PATIENCE}


@pytest.fixture(params=[None, "data_dir", "shared_dir"])
def writer(request, eraser, tmp_path):
    with hearsay.Node(**options_for(eraser), **({request.param: tmp_path / "writer"} if request.param else {})) as made:
        yield made


def discard(eraser, written):
    eraser.online = False
    written["key"] = b"unseen"
    eraser.erase(written.name)
    eraser.online = True
    until(lambda: len(written), 0)


def assert_reports_once(node):
    with pytest.raises(hearsay.DiscardedError, match="^updates of 'cache'"):
        node.sync(1, PATIENCE)
    node.sync(1, PATIENCE)


def test_sync_raises_once_also_after_the_start_of_a_child(eraser, writer):
    discard(eraser, writer.bytes_map("cache"))
    if (child := os.fork()) == 0:
        os._exit(0)
    os.waitpid(child, 0)
    multiprocessing.reduction.ForkingPickler.dumps(writer)
    assert_reports_once(writer)
    assert writer.leave()


def test_leave_fails_and_logs_the_name(eraser, writer, caplog):
    discard(eraser, writer.bytes_map("cache"))
    assert not writer.leave()
    assert "updates of 'cache' are discarded" in caplog.text


@pytest.mark.parametrize("leaves", [False, True])
def test_an_interrupted_sync_leaves_the_error_to_the_next_call(eraser, monkeypatch, leaves):
    def interrupted(wait):
        with pytest.raises(hearsay.DiscardedError):
            wait()
        raise KeyboardInterrupt

    with hearsay.Node(**options_for(eraser)) as node:
        discard(eraser, node.bytes_map("cache"))
        with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
            patch.setattr(_running, "_in_time", lambda wait: False)
            patch.setattr(_running, "interruptibly", interrupted)
            node.sync()
        if leaves:
            assert not node.leave()
        else:
            assert_reports_once(node)


@pytest.mark.parametrize("ending", ["os._exit(0)", "pass"])
def test_the_end_of_a_process_leaves_the_error_to_the_next_one(eraser, tmp_path, ending):
    folder = str(tmp_path / "writer")
    with hearsay.Node(**options_for(eraser), data_dir=folder) as node:
        discard(eraser, node.bytes_map("cache"))
    output_of(*script(tmp_path, f"import hearsay, os; hearsay.Node(**{options_for(eraser)}, data_dir={folder!r}); {ending}"))
    with hearsay.Node(**options_for(eraser), data_dir=folder) as node:
        assert_reports_once(node)


def test_the_next_write_to_a_cache_raises_and_its_thread_does_not(eraser, tmp_path, monkeypatch):
    store, limits = _cache_store.Store(str(tmp_path / "writer"), options_for(eraser)), (100, 1 << 20)
    with store.node:
        discard(eraser, store.entries)
        needs_note = [False, True]
        monkeypatch.setattr(store, "_write_note", lambda key: needs_note.pop())
        store._settle_counted(hearsay.Change({"counter key": 1}, frozenset(), False))
        with pytest.raises(hearsay.StorageError, match="'cache'"):
            store.put({"a": b"1"}, None, limits)
        store.put({"b": b"2"}, None, limits)
        assert dict(store.entries) == {"a": b"1", "b": b"2"}
