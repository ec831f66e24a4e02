# SPDX-License-Identifier: BSL-1.0
import contextlib
import json
import random

import pytest

import hearsay
from support import PATIENCE, until


def test_random_changes_do_what_they_do_to_plain_values(node):
    seed = random.randrange(10**9)
    print("seed", seed)
    draw, plan, plain = random.Random(seed), node.document("plan"), {}
    for _ in range(1500):
        shared, twin = plan, plain
        while twin and draw.random() < 0.7:
            at = draw.choice(list(twin) if isinstance(twin, dict) else range(len(twin)))
            if not isinstance(twin[at], (dict, list)):
                break
            shared, twin = shared[at], twin[at]
        value = draw.choice(['1', '1.0', 'null', '"é/~"', '[]', '{}', '[1, [2], {"a": 3}]', '{"a/b": {"~": []}}'])
        key, index = repr(draw.choice(["a", "b/c", "~0", "", "0"])), draw.randrange(-3, 4)
        for_dicts = [f"x[{key}] = v", f"x[{key}] = v", f"del x[{key}]", f"r = x.pop({key}, 7)", f"r = {key} in x", "r = len(x)",
                     f"r = x[{key}]; x[{key}] = v", f"x['a'], x[{key}] = x[{key}], x['a']", "r = dict(x); x.clear(); x.update(r)",
                     f"x.update({{{key}: v}}, b=2)"]
        for_lists = [f"x[{index}] = v", f"del x[{index}]", f"x.insert({index}, v)", "x.append(v)", "x += [v]", f"r = x.pop({index})",
                     "x.reverse()", f"del x[{index}::2]", f"r = x[{index}:]", f"x[0], x[{index}] = x[{index}], x[0]",
                     "x.sort(key=lambda e: json.dumps(e, sort_keys=True), reverse=True)", "x.extend([v, 1.5])", "v in x and x.remove(v)",
                     "r = list(reversed(x))", "for e in x:\n if len(x) < 5: x.append(7)", "for e in x:\n if e == v: x.remove(e)",
                     "for i, e in enumerate(x): x[i] = [e] if e == v else e"]
        statement = draw.choice(for_dicts if isinstance(twin, dict) else for_lists)
        results = []
        in_block = draw.random() < 0.3
        for each in (shared, twin):
            names = {"json": json, "v": json.loads(value)}
            try:
                with each.edit() if in_block and each is shared else contextlib.nullcontext(each) as names["x"]:
                    exec(statement, names)
                results.append(names.get("r"))
            except LookupError as error:
                results.append(type(error))
        assert results[0] == results[1], statement
        assert json.dumps(plan.copy(), sort_keys=True) == json.dumps(plain, sort_keys=True), statement


def test_two_assignments_to_a_counter_add_only_their_differences(node, peer):
    here, there = node.document("plan"), peer.document("plan")
    here["votes"] = hearsay.as_counter(100)
    until(there.copy, {"votes": 100})
    peer.online = False
    here["votes"], there["votes"] = 101, 110
    peer.online = True
    until(there.copy, {"votes": 111})


def test_two_nodes_merge_at_every_depth(node, peer):
    here, there = node.document("plan"), peer.document("plan")
    here["row"] = {"title": hearsay.as_text("milk"), "votes": hearsay.as_counter(), "tags": []}
    with there.changes() as changes:
        while "row" not in there:
            assert changes.get(PATIENCE)[0]["op"] in ("add", "replace")
        peer.online = False
        for plan, name in ((here, "a"), (there, "b")):
            plan["row"]["votes"] += 1
            plan["row"]["tags"] += ["x"]
            plan.setdefault("shop", {})[name] = True
        here["row"]["title"] += "!"
        there["row"]["title"].splice(0, 0, "Buy ")
        peer.online = True
        while there != {"row": {"title": "Buy milk!", "votes": 2, "tags": ["x", "x"]}, "shop": {"a": True, "b": True}}:
            changes.get(PATIENCE)


def test_a_part_stays_with_its_element(node):
    plan = node.document("plan")
    plan["l"] = [{"n": 1}, {"n": 2}]
    second = plan["l"][1]
    plan["l"].move(1, 0)
    second["n"] = 3
    assert plan.copy() == {"l": [{"n": 3}, {"n": 1}]}
    del plan["l"][0]
    second["n"] = 4
    assert (second.copy(), plan.copy()) == ({"n": 4}, {"l": [{"n": 1}]})


def test_texts_counters_and_atoms_keep_their_kinds(node):
    plan = node.document("plan")
    plan["l"] = [{"n": hearsay.as_counter(1), "t": hearsay.as_text("hi"), "p": hearsay.as_atom([1, [2]])}, 0]
    row = plan["l"][0]
    total, label = row["n"], row["t"]
    total += 5
    label += "!"
    plan["total"] = total
    assert (row["n"], row["t"], type(plan["total"])) == (1, "hi", int)
    more = row["n"] + 1
    row["n"].add(10)
    row["n"], row["t"] = more, row["t"].replace("h", "H")
    assert (row["n"], row["t"]) == (12, "Hi")
    row["n"] *= 2
    plan["l"].append(plan["l"].pop(0))
    plan["copy"] = plan["l"][1]
    assert [type(plan["copy"][key]) for key in "nt"] == [hearsay.DocumentCounter, hearsay.DocumentText]
    with pytest.raises(TypeError, match="atom"):
        plan["copy"]["p"].append(3)
    assert plan["copy"] == {"n": 24, "t": "Hi", "p": [1, [2]]}


def test_what_would_lose_data_is_refused(node):
    plan = node.document("plan")
    plan.update(l=[[1], [2]], point=hearsay.as_atom([1, {"y": 2}]))
    before, live = plan.copy(), plan["l"]
    endless = []
    endless.append(endless)
    for value, error in (({1: 2}, TypeError), ({1}, TypeError), (b"x", TypeError), (2**64, OverflowError), (float("nan"), ValueError),
                         (endless, ValueError), ("\udcff", ValueError), ("x" * (9 << 20), ValueError), (hearsay.as_text(1), ValueError)):
        with pytest.raises(error):
            plan["l"] = [value]
    with pytest.raises(TypeError, match="atom"):
        plan["point"][1]["y"] = 3
    with pytest.raises(ValueError, match="test"):
        plan.patch([{"op": "remove", "path": "/l"}, {"op": "test", "path": "/point/0", "value": 2}])
    assert plan == before and plan["l"] is live


def test_a_slow_reader_gets_the_whole_value_instead_of_endless_patches(node):
    plan = node.document("plan")
    with plan.changes() as changes:
        changes.get(PATIENCE)
        plan.patch([{"op": "add", "path": "/first", "value": 0}])
        for number in range(3000):
            plan[str(number)] = number
        seen = set()
        while len(seen) < 3001:
            for each in changes.get(PATIENCE):
                seen |= set(each["value"]) if each["path"] == "" else {each["path"][1:]}
    assert seen == set(plan)


def test_a_method_that_raises_has_changed_nothing(node):
    plan = node.document("plan")
    plan.update(state="open", prices=[1])
    for change in (lambda: plan.update(state="paid", total=float("nan")), lambda: plan.update({"state": "paid", "k" * 20_000: 1}),
                   lambda: plan["prices"].extend([2, {"k" * 20_000: 1}])):
        with pytest.raises(ValueError):
            change()
    with pytest.raises(KeyError), plan.edit() as draft:
        draft["state"] = "paid"
        del draft["none"]
    assert plan == {"state": "open", "prices": [1]}


def test_a_list_keeps_to_the_elements_that_it_has_seen(node):
    plan = node.document("plan")
    plan["l"] = ["a", "b", "c"]

    def other(*patch):  # does not go through the live list
        plan.patch(list(patch))

    seen = []
    for each in plan["l"]:
        seen.append(each)
        other({"op": "add", "path": "/l/0", "value": "new"})
    assert seen == ["a", "b", "c"]

    class Late(str):
        def __eq__(self, element):
            other({"op": "add", "path": "/l/0", "value": "new"})
            return element == "b"

    plan["l"].remove(Late())
    plan["l"].sort(key=lambda each: other({"op": "add", "path": "/l/-", "value": "end"}) or each)
    assert [each for each in plan["l"] if each not in ("new", "end")] == ["a", "c"] and plan["l"][-1] == "end"


@pytest.mark.parametrize("program", [
    'old = x["text"]; x["text"] = old + " (draft)"; x["text"] = old + " (final)"',
    'old = x["text"]; x["text"] = ""; x["text"] = old + "!"',
    'old = x["text"]; del x["text"]; x["text"] = old + "!"',
    'old = x["text"]; x.clear(); x["text"] = old + "!"',
    'x["map"]["a"]["n"] = x["count"]; old = x["map"]["a"]["n"]; x["map"] = {"a": {"n": 0}}; x["map"]["a"]["n"] = old + 1',
    'x["map"]["b"] = x["text"]; old = x["map"]["b"]; del x["map"]; x["map"] = {}; x["map"]["b"] = old + "!"',
    'x["map"]["a"] = x["count"]; old = x["map"]["a"]; x["map"] = {**x["map"], "a": 100}; x["map"]["a"] = old + 1',
    'x["map"]["a"] = x["text"]; old = x["map"]["a"]; x["map"] = {"b": x["map"]["b"]}; x["map"]["a"] = old + "!"',
    'old = x["text"]; old += "a"; x["text"] = old + "1"; x["text"] = old + "2"',
    'r = x["map"]["a"]; x["map"] = {"a": {"n": 1}, "b": r}; r["done"] = True; x["map"].pop("b")',
    'base = x["count"]\nfor i in range(3): x["count"] = base + i',
    'base = x["count"]; x["count"] = 50; x["count"] = base - 1',
    'n = x["count"]; n += 1; x["count"] = n; n -= 3; x["count"] = n',
    'r = x["list"][0]; tags = r["tags"]; x["list"] = sorted(x["list"], key=lambda e: -e["id"]); r["done"] = True; tags.append(1)',
    'a, b = x["list"]; x["list"] = [e for e in x["list"] if e["id"] == 2]; a["done"] = b["done"] = True',
    'r = x["list"][0]; x["list"] = list(x["list"]); del x["list"][0]; x["last"] = r',
    'r = x["map"]["a"]; x["map"] = {k: v for k, v in x["map"].items() if k == "a"}; r["done"] = True',
])
def test_values_that_a_program_holds_behave_as_plain_ones(node, program):
    plain = {"text": "report", "count": 10, "list": [{"id": 1, "tags": []}, {"id": 2}], "map": {"a": {"n": 1}, "b": {"n": 2}}}
    plan = node.document("plan")
    plan.update(plain, text=hearsay.as_text("report"), count=hearsay.as_counter(10))
    for each in plan, plain:
        exec(program, {"x": each})
    assert plan == plain


@pytest.mark.parametrize("again", [lambda old: old, lambda old: {**old, "more": 1}])
def test_an_addition_counts_although_its_record_was_assigned_again(node, again):
    plan = node.document("plan")
    plan["record"] = {"count": hearsay.as_counter(0)}
    old = plan["record"]["count"]
    plan["record"] = again(plan["record"])
    plan["record"]["count"].add(10)
    plan["record"]["count"] = old + 1
    assert plan["record"]["count"] == 11


def test_additions_that_overlap_all_count(node):
    plan = node.document("plan")
    plan["count"] = hearsay.as_counter(10)
    first, second = plan["count"], plan["count"]  # as in two tasks that await their amounts
    plan["count"] = first + 1
    plan["count"] = second + 1
    assert plan["count"] == 12
    plan["count"] -= plan.update(count=100) or 1
    assert plan["count"] == 99


def test_a_loop_may_replace_its_list(node):
    plan = node.document("plan")
    for order, wanted in ((iter, [1, 2, 3]), (reversed, [3, 2, 1])):
        plan["l"] = [1, 2, 3]
        assert [plan.update(l=[7]) or each for each in order(plan["l"])] == wanted
    plan["n"] = hearsay.as_counter()
    with pytest.raises(ValueError):
        plan["n"] = 2**63


def test_an_old_copy_undoes_nothing(node):
    plan = node.document("plan")
    plan.setdefault("state", {"l": ["a"], "title": hearsay.as_text("Buy milk"), "x": 1})
    before = plan.copy()
    plan["state"]["l"].append("b")
    plan["state"].update(x=2, title="Get milk")
    plan.assign({"state": {"l": ["first", "a"], "title": "Buy tea", "x": 1}}, before)
    assert plan == {"state": {"l": ["first", "a", "b"], "title": "Get tea", "x": 2}}


def test_a_listener_of_items_gets_only_those_that_have_changed(node):
    tree = node.tree("folders")
    items = [tree.root.add(number) for number in range(50)]
    copy = {}
    with tree.item_changes() as changes:
        changes.get(PATIENCE).apply(copy)
        items[7].move(tree.root, 0)
        change = changes.get(PATIENCE)
        assert (list(change.updated), change.complete) == ([items[7].id], False)
        change.apply(copy)
        assert sorted(copy, key=lambda id: copy[id]["order"]) == [each.id for each in tree.root.children]
        items[3].erase()
        assert changes.get(PATIENCE).updated[items[3].id]["parent"] == "trash"
        tree.empty_trash()
        assert changes.get(PATIENCE).removed == {items[3].id}


def test_a_tree(node, peer):
    tree = node.tree("folders")
    home, garden = tree.root.add({"name": "home"}), tree.root.add({"name": "garden"}, 0)
    garden.move(home)
    garden.value["done"] = True
    with pytest.raises(ValueError, match="into itself"):
        home.move(garden)
    assert (home.children, garden.parent, home.parent) == ((garden,), home, tree.root)
    items = [{"id": home.id, "parent": "root", "value": {"name": "home"}},
             {"id": garden.id, "parent": home.id, "value": {"name": "garden", "done": True}}]
    with peer.tree("folders").changes() as changes:
        while changes.get(PATIENCE) != items:
            pass
    home.erase()
    assert (tree.copy(), tree.trash.children) == ([], (home,))
    tree.empty_trash()
    with pytest.raises(LookupError):
        garden.value


def test_undo_of_a_splice_leaves_the_words_of_others(node, peer):
    plan, other = node.document("plan", undo=True), peer.document("plan")
    plan["note"] = hearsay.as_text("one two")
    plan["note"].splice(3, 4, " six")
    node.sync(2, timeout=PATIENCE)
    other["note"].splice(0, 0, "> ")
    peer.sync(2, timeout=PATIENCE)
    plan.undo()
    assert plan.copy() == {"note": "> one two"}


def test_undo_takes_back_only_the_changes_of_this_process(node, peer):
    plan, other = node.document("plan", undo=True), peer.document("plan")
    plan["todos"] = ["milk"]
    plan["todos"].append("eggs")
    with plan.step():
        plan["title"] = "Shop"
        with plan.step():
            plan["todos"].reverse()
        plan.update(open=True)
    node.sync(2, timeout=PATIENCE)
    other["todos"].append("tea")
    peer.sync(2, timeout=PATIENCE)
    plan.undo()
    assert plan.copy() == {"todos": ["milk", "eggs", "tea"]}
    plan.undo()
    plan.undo()
    assert (plan.copy(), plan.can_undo, plan.can_redo) == ({"todos": ["tea"]}, False, True)
    plan.redo()
    assert plan.copy() == {"todos": ["milk", "tea"]}
    with pytest.raises(ValueError, match="no history"):
        other.undo()
