# SPDX-License-Identifier: BSL-1.0
import json
import random

import pytest

import hearsay
from support import PATIENCE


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
                     f"r = x[{key}]; x[{key}] = v", f"x['a'], x[{key}] = x[{key}], x['a']", "r = dict(x); x.clear(); x.update(r)"]
        for_lists = [f"x[{index}] = v", f"del x[{index}]", f"x.insert({index}, v)", "x.append(v)", "x += [v]", f"r = x.pop({index})",
                     "x.reverse()", f"del x[{index}::2]", f"r = x[{index}:]", f"x[0], x[{index}] = x[{index}], x[0]"]
        statement = draw.choice(for_dicts if isinstance(twin, dict) else for_lists)
        results = []
        for each in (shared, twin):
            names = {"x": each, "v": json.loads(value)}
            try:
                exec(statement, names)
                results.append(names.get("r"))
            except LookupError as error:
                results.append(type(error))
        assert results[0] == results[1], statement
        assert json.dumps(plan.copy(), sort_keys=True) == json.dumps(plain, sort_keys=True), statement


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
                         (endless, ValueError), ("\udcff", ValueError), ("x" * 70_000, ValueError), (hearsay.as_text(1), ValueError)):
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
