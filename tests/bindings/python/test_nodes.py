# SPDX-License-Identifier: BSL-1.0
"""Options, members, storage, streams, listeners and the log."""
import asyncio
import gc
import os
import queue
import re
import threading

import pytest

import hearsay
from support import PATIENCE, ROOT, until


def test_a_new_node_begins_with_the_data_of_its_seed_and_hands_its_own_over():
    secret = hearsay.new_secret()
    with hearsay.Node(secret=secret, listen="tcp://127.0.0.1:*") as first:
        first.map("flags")["dark"] = "on"
        with hearsay.Node(seeds=first.endpoint, secret=secret, listen="tcp://127.0.0.1:*", catch_up=PATIENCE) as second:
            assert second.map("flags") == {"dark": "on"}
            assert second.objects() == [hearsay.ObjectInfo("flags", "map", "lww_map<string,string>")]
            second.counter("visits").add(5)
        until(lambda: int(first.counter("visits")), 5)
        assert second.closed and second.map("flags")["dark"] == "on"
        with pytest.raises(hearsay.ClosedError):
            second.counter("visits").add()


@pytest.mark.parametrize("options, error, part", [
    ({"secret": ""}, ValueError, "secret"), ({"secret": "hunter2"}, ValueError, "secret"), ({"seeds": [1]}, ValueError, "seeds"),
    ({"listen": "nonsense"}, ValueError, "nonsense"), ({"seeds": ["tcp://192.0.2.1:7400"]}, ValueError, "secret"),
    ({"secret_file": "/dev/null/secret"}, OSError, "/dev/null/secret"), ({"data_dir": "/dev/null/data"}, OSError, "/dev/null/data"),
    ({"tags": {"a": 1}}, ValueError, "tags"), ({"keep_writer": True}, ValueError, "data_dir"), ({"seed": "x"}, TypeError, "seed")])
def test_wrong_options(options, error, part):
    with pytest.raises(error, match=part):
        hearsay.Node(**options)


def test_the_environment_changes_no_option(monkeypatch):
    monkeypatch.setenv("HEARSAY_SECRET", "nonsense")
    with hearsay.Node() as node:
        assert node.endpoint.startswith("tcp://127.0.0.1:")


def test_members_and_events(node):
    events = node.events()

    def expect(kind):
        while (event := events.get(PATIENCE)).kind != kind:
            pass
        return event

    other = hearsay.Node(name="bob", tags={"role": "web"}, seeds=[node.endpoint], catch_up=PATIENCE)
    assert expect("member_joined").name == "bob"
    assert hearsay.Member(other.id, "bob", other.endpoint, "alive", {"role": "web"}) in node.members()
    other.set_tags({"role": "db"})
    assert expect("member_changed").peer == other.id
    assert other.leave()
    expect("member_left")
    assert [each.id for each in node.members()] == [node.id] and node.stats()["frames_received"] > 0


def test_events_have_the_names_that_they_have_in_cpp():
    header = (ROOT / "include/hearsay/gossip/event.hpp").read_text().split("enum class event_kind")[1].split("};")[0]
    table = (ROOT / "bindings/c/node_state.cpp").read_text().split("event_names{")[1].split("}")[0]
    assert re.findall(r"^  (\w+),$", header, re.MULTILINE) == re.findall(r'"(\w+)"', table)


def test_sync_waits_for_a_copy(node, peer):
    peer.online = False
    peer.counter("visits").add()
    with pytest.raises(TimeoutError):
        peer.sync(timeout=0.05)
    peer.online = True
    peer.sync(timeout=PATIENCE)
    until(lambda: int(node.counter("visits")), 1)
    peer.sync("majority", PATIENCE)
    with pytest.raises(ValueError):
        peer.sync(0)


def test_a_data_folder_is_free_after_close_although_objects_are_left(tmp_path, node):
    with hearsay.Node(data_dir=tmp_path / "data") as first:
        flags = first.map("flags")
        flags["dark"] = "on"
        first.sync()
        first.export_to(tmp_path / "export")
        flags["late"] = "yes"
        with pytest.raises(OSError, match="data"):
            hearsay.Node(data_dir=tmp_path / "data")
    with hearsay.Node(data_dir=tmp_path / "data") as second:
        assert second.map("flags") == flags == {"dark": "on", "late": "yes"}
    node.import_from(tmp_path / "export")
    assert node.map("flags") == {"dark": "on"}
    node.erase("flags")
    assert node.map("flags") == {}


def test_the_status_shows_an_object_that_a_restore_puts_back(tmp_path):
    with hearsay.Node(name="shop", data_dir=tmp_path / "data") as node:
        orders, notes = node.set("orders"), node.map("notes")
        orders.add("old")
        notes["a"] = "old"
        node.export_to(tmp_path / "backup")
        orders.add("x" * 5000)
        notes["a"] = "new"
        node.sync()
        status = node.status()
        assert (status["name"], status["largest"][0]["name"], status["largest"][0]["kind"]) == ("shop", "orders", "set")
        assert not status["safe_to_stop"] and status["disk"]["database_bytes"] > 0
        with pytest.raises(ValueError, match="no object ''"):
            node.restore_from(tmp_path / "backup", "")
        node.restore_from(tmp_path / "backup", "orders")
        assert (set(orders), notes["a"]) == ({"old"}, "new")
        node.restore_from(tmp_path / "backup")
        assert notes["a"] == "old"


def test_a_node_does_not_take_its_last_run_for_another_member(tmp_path):
    for _ in range(3):
        with hearsay.Node(data_dir=tmp_path) as node:
            node.counter("runs").add()
            node.sync("majority", PATIENCE)
            assert len(node.members()) == 1


def test_a_node_says_so_if_no_seed_has_got_its_updates(caplog):
    node = hearsay.Node(seeds=["ipc:///dev/null/nobody"], catch_up=0.01)
    node.counter("visits").add()
    assert not node.leave() and "no seed has answered" in caplog.text and "no other member has confirmed" in caplog.text
    assert hearsay.Node().leave()


def test_the_only_member_leaves_although_it_is_its_own_seed(node, tmp_path):
    node.close()
    first = hearsay.Node(listen=node.endpoint, seeds=node.endpoint, data_dir=tmp_path)
    first.counter("visits").add()
    assert first.leave()


def test_a_port_is_free_after_close(node):
    visits = node.counter("visits")
    node.close()
    with hearsay.Node(listen=node.endpoint) as again:
        assert again.endpoint == node.endpoint and visits == 0


def test_the_log_goes_to_logging(caplog):
    with hearsay.Node(seeds=["ipc:///dev/null/nobody"], catch_up=0) as node:
        until(lambda: "does not answer" in caplog.text)
        assert caplog.records[0].name == "hearsay" and "nobody" in str(node.health())


def test_for_ends_with_the_node(node):
    seen = queue.Queue()
    changes = node.text("note").changes()
    reader = threading.Thread(target=lambda: [seen.put(each) for each in changes])
    reader.start()
    assert seen.get(timeout=PATIENCE) == ""
    node.text("note").append("ä")
    assert seen.get(timeout=PATIENCE) == "ä"
    node.close()
    reader.join(PATIENCE)
    assert not reader.is_alive()


def test_async_for_survives_a_timeout_and_lets_other_tasks_run(node, peer):
    async def main():
        changes = node.counter("visits").changes()
        assert await anext(changes) == 0
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(anext(changes), 0.01)
        asyncio.get_running_loop().call_soon(peer.counter("visits").add, 3)
        async for total in changes:
            assert total == 3
            asyncio.get_running_loop().call_soon(changes.close)
        return total

    assert asyncio.run(asyncio.wait_for(main(), PATIENCE)) == 3


def test_a_listener_may_fail_write_and_close_its_node(node, caplog):
    visits = node.counter("visits")

    def listen(total):
        if total == 3:
            node.close()
        visits.add()
        raise KeyError("mine")

    visits.on_change(listen)
    until(lambda: "ClosedError" in caplog.text)
    assert visits == 3 and "KeyError: 'mine'" in caplog.text


def test_a_coroutine_is_no_listener(node):
    async def listen(total):
        pass

    with pytest.raises(TypeError, match="async for"):
        node.counter("visits").on_change(listen)


def test_nodes_and_listeners_leave_no_descriptor_or_thread_behind():
    def use():
        with hearsay.Node() as node:
            for _ in range(20):
                node.map("x").on_change(id).close()
                node.events()
            node.map("x").on_change(id)

    def resources():
        gc.collect()
        return len(os.listdir("/proc/self/fd")), threading.active_count()

    use()
    before = resources()
    for _ in range(5):
        use()
    until(lambda: all(now <= then for now, then in zip(resources(), before)))


def test_two_seeds_in_one_text_are_refused_for_that_reason():
    with pytest.raises(ValueError, match="has a comma"):
        hearsay.Node(seeds="tcp://127.0.0.1:1,tcp://127.0.0.1:2")
