# SPDX-License-Identifier: BSL-1.0
"""Blocks of `with document.edit()`."""
import functools
import operator

import pytest

import hearsay
from support import PATIENCE, until


def test_a_block_is_one_update_of_the_elements_that_it_has_read(node):
    plan = node.document("plan")
    plan["l"] = [{"t": name, "done": False, "n": hearsay.as_counter(1)} for name in "abc"]
    with plan.changes() as changes:
        changes.get(PATIENCE)
        with plan.edit() as draft:
            draft["l"][0].update(t="renamed", n=draft["l"][0]["n"] + 1)
            draft["l"][2]["done"] = True
            draft["l"].reverse()
            draft["title"] = "new"
            plan.patch([{"op": "replace", "path": "/l/0/done", "value": True}, {"op": "remove", "path": "/l/2"}])
            changes.get(PATIENCE)
        assert {each["path"] for each in changes.get(PATIENCE)} >= {"/title", "/l/1/t", "/l/1/n"}
    assert plan == {"l": [{"t": "b", "done": False, "n": 1}, {"t": "renamed", "done": True, "n": 2}], "title": "new"}


def test_a_block_erases_and_appends_by_ids(node):
    plan = node.document("plan")
    plan["l"] = [{"t": "x"}, {"t": "x"}, {"t": "y"}]
    with plan.edit() as draft:
        del draft["l"][2], draft["l"][0]
        draft["l"].append("tea")
        plan["l"][1]["note"], plan["l"][2]["t"] = "mine", "renamed"
        plan["l"].append("tea")
    assert plan["l"] == [{"t": "x", "note": "mine"}, "tea", "tea"]


@pytest.mark.parametrize("old, new", [("roof", "cellar"), (["roof"], ["cellar"]), ("roof", {"at": "cellar"}), (None, True)])
def test_what_a_block_appends_outlives_the_element_that_it_has_removed(node, old, new):
    plan = node.document("plan")
    plan["jobs"] = ["first", old]
    with plan.edit() as draft:
        draft["jobs"].remove(old), draft["jobs"].append(new)
        plan["jobs"].remove(old)
    assert plan["jobs"] == ["first", new]


def test_a_block_drops_an_assignment_to_the_list_of_an_erased_record(node):
    plan = node.document("plan")
    plan["records"] = [{"tags": ["a"]}]
    with plan.edit() as draft:
        draft["records"][0]["tags"][0], draft["note"] = "b", "kept"
        del plan["records"][0]
    assert plan == {"records": [], "note": "kept"}


def test_a_block_changes_flags_and_cells_in_place(node):
    plan = node.document("plan")
    plan.update(flags=[False, False], rows=[["a", "b"]])
    with plan.edit() as draft:
        draft["flags"][0], draft["rows"][0][1] = True, "mine"
        plan["flags"][0], plan["rows"][0][1] = True, "theirs"
    assert plan == {"flags": [True, False], "rows": [["a", "mine"]]}


@pytest.mark.parametrize("depth", range(3))
@pytest.mark.parametrize("change", [{"done": True}, {"votes": 6}, {"title": "milk!"}, {"at": {"x": 1}}, {"size": [3, 4]}])
def test_a_block_brings_back_no_part_of_a_record_that_was_erased_meanwhile(node, depth, change):
    plan = node.document("plan")
    task = {"done": False, "votes": hearsay.as_counter(5), "title": hearsay.as_text("milk"), "size": [1, 2]}
    plan["a/b"] = {"x": task, "y": {"done": True}}
    keys = ["a/b", "x"]
    with functools.reduce(operator.getitem, keys[:depth], plan).edit() as draft:
        record = functools.reduce(operator.getitem, keys[depth:], draft)
        if "size" in change:
            record["size"][:] = change["size"]
        else:
            record.update(change)
        del plan["a/b"]["x"]
    assert plan == {"a/b": {"y": {"done": True}}}


@pytest.mark.parametrize("meanwhile", [None, hearsay.as_text("new")])
def test_a_block_leaves_what_has_replaced_its_record(node, meanwhile):
    plan = node.document("plan")
    plan["a"] = {"tags": ["may"], "b": {"x": 1}}
    with plan.edit() as draft:
        draft["a"]["at"], draft["a"]["b"]["x"] = {"k": 1}, 5
        plan["a"] = meanwhile
    assert plan == {"a": meanwhile and "new"}


def test_a_record_that_a_block_adds_outlives_the_erase_of_its_collection(node):
    plan = node.document("plan")
    plan["tasks"] = {"x": {"done": False}}
    with plan.edit() as draft:
        draft["tasks"]["y"], draft["tasks"]["x"]["done"] = {"done": False}, True
        del plan["tasks"]
    assert plan == {"tasks": {"y": {"done": False}}}


def test_what_two_blocks_subtract_from_a_counter_adds_up(node, peer):
    plan, theirs = node.document("plan"), peer.document("plan")
    plan.update(stock=hearsay.as_counter(10), shelves=[hearsay.as_counter(10), "top"], gone={"n": hearsay.as_counter(10)})
    until(lambda: "gone" in theirs)
    peer.online = False
    for each in plan, theirs:
        with each.edit() as draft:
            draft["stock"] -= 6
            draft["shelves"][0] -= 6
            draft["gone"]["n"] -= 6
            del each["gone"]
    peer.online = True
    until(lambda: plan == theirs == {"stock": -2, "shelves": [-2, "top"]})


def test_a_block_subtracts_only_from_a_counter_that_is_still_there(node):
    plan = node.document("plan")
    plan.update(tea=hearsay.as_counter(10), milk=hearsay.as_counter(10))
    with plan.edit() as draft:
        draft["tea"] -= 6
        draft["milk"] -= 6
        draft["order"] = "paid"
        del plan["tea"], plan["milk"]
        plan["milk"] = 20
    assert plan == {"milk": 20, "order": "paid"}


def test_a_block_for_a_point_brings_back_no_part_of_its_erased_record(node):
    plan = node.document("plan")
    plan["card"] = {"title": "milk", "at": [1, 2]}
    with plan["card"]["at"].edit() as point:
        point[0] = 5
        del plan["card"]
    assert plan == {}


def test_a_record_that_a_block_changes_and_moves_keeps_its_counters_and_texts(node):
    plan = node.document("plan")
    plan.update(done=[], todo=[{"votes": hearsay.as_counter(1), "note": hearsay.as_text("Hi"), "sizes": [hearsay.as_counter(1)]}])
    with plan.edit() as draft:
        card = draft["todo"].pop()
        card["sizes"][0] += 1
        card["votes"] += 1
        card["note"] += "!"
        card["next"] = card["votes"] + 1
        card["last"] = card["votes"]
        draft["done"].append(card)
    moved = plan["done"][0]
    moved["votes"].add(5)
    moved["note"].splice(0, 2, "Ho")
    moved["sizes"][0].add(1)
    assert moved == {"votes": 7, "note": "Ho!", "next": 3, "last": 2, "sizes": [3]}
    assert [type(moved[key]) for key in ("next", "last")] == [int, int]


def test_a_block_moves_the_numbers_of_a_list(node):
    plan = node.document("plan")
    plan["ids"] = [1, 2, 3, 4]
    with plan.edit() as draft:
        draft["ids"].sort(reverse=True)
        draft["ids"].append(draft["ids"].pop(0) + 1)
        plan["ids"].remove(1)
        plan["ids"].insert(0, 9)
    assert plan["ids"] == [9, 3, 2, 5]
