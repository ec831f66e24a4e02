# SPDX-License-Identifier: BSL-1.0
"""Uses each kind of object through the Python package, and reads the export of this release."""
import datetime
import pathlib
import queue
import tempfile
import unittest

import hearsay

PATIENCE = 120  # seconds
RELEASE = pathlib.Path(__file__).resolve().parents[2]


def larger(a, b):
    return {key: max(a.get(key, 0), b.get(key, 0)) for key in a.keys() | b.keys()}


class Promises(unittest.TestCase):
    def setUp(self):
        self.node = hearsay.Node(name="ann", tags={"role": "web"})
        self.addCleanup(self.node.close)

    def test_counters(self):
        visits, hits = self.node.counter("visits"), self.node.counters("hits")
        visits += 5
        self.assertEqual((visits.add(-1), int(visits), f"{visits:03}"), (4, 4, "004"))
        self.assertRaises(OverflowError, visits.add, 2**64)
        hits["ann"] += 2
        hits.add("bob", 1, ttl=86400)
        self.assertEqual((hits["eve"], hits.total(), hits.most_common(1)), (0, 3, [("ann", 2)]))

    def test_sets_and_maps(self):
        tags = self.node.set("tags")
        tags |= {"pear", "fig", "plum"}
        tags.remove("plum")
        self.assertEqual(list(tags), ["fig", "pear"])
        for each in (self.node.map("flags"), self.node.expiring_map("sessions", ttl=datetime.timedelta(days=1))):
            each["ann"] = "1"
            each.update({"bob": "2"}, eve="3")
            del each["eve"]
            self.assertEqual((each.pop("bob"), each.get("bob"), each.copy()), ("2", None, {"ann": "1"}))
            self.assertRaises(KeyError, each.pop, "bob")

    def test_text(self):
        note = self.node.text("note")
        note += "föx"
        note.insert(0, "The ")
        note[4:7] = "cat"
        self.assertEqual((str(note), len(note)), ("The cat", 7))

    def test_document(self):
        plan = self.node.document("plan")
        todos = plan.setdefault("todos", [])
        todos.append({"title": hearsay.as_text("milk"), "votes": hearsay.as_counter()})
        milk = todos[0]
        todos.insert(0, hearsay.as_atom([1, 2]))
        milk["votes"] += 1
        milk["title"].splice(0, 0, "Buy ")
        todos.move(1, 0)
        plan.patch([{"op": "add", "path": "/open", "value": True}])
        self.assertEqual(plan.copy(), {"open": True, "todos": [{"title": "Buy milk", "votes": 1}, [1, 2]]})

    def test_tree(self):
        folders = self.node.tree("folders")
        home, garden = folders.root.add({"name": "home"}), folders.root.add({"name": "garden"})
        garden.move(home)
        folders.item(garden.id).value["done"] = True
        self.assertEqual([each.value.copy() for each in home.children], [{"done": True, "name": "garden"}])
        garden.erase()
        self.assertEqual(garden.parent, folders.trash)
        folders.empty_trash()
        self.assertEqual(list(folders.trash.children), [])

    def test_own_merge_function(self):
        def play(best, me, source):
            return larger(best, {source.choice(["ann", "bob"]): source.below(100)})

        self.assertTrue(hearsay.laws.check(empty=dict, merge=larger, mutate=play, cases=5, seed=1).holds)
        scores = self.node.merged("scores", merge=larger, empty=dict)
        scores.update(lambda best, me: larger(best, {"ann": 17}))
        self.assertEqual(scores.value, {"ann": 17})

    def test_changes(self):
        totals, copy = queue.Queue(), {}
        with self.node.counter("visits").on_change(totals.put):
            self.assertEqual(totals.get(timeout=PATIENCE), 0)
        with hearsay.Node(seeds=[self.node.endpoint], catch_up=0) as bob, bob.map("flags").changes() as changes:
            self.node.map("flags")["dark"] = "on"
            while not copy:
                changes.get(PATIENCE).apply(copy)
        self.assertEqual(copy, {"dark": "on"})

    def test_node(self):
        self.assertEqual([(each.name, each.tags["role"]) for each in self.node.members()], [("ann", "web")])
        visits = self.node.counter("visits")
        self.node.close()
        self.assertRaises(hearsay.ClosedError, visits.add, 1)

    def test_stored_data(self):
        with tempfile.TemporaryDirectory(prefix="hearsay-") as folder:
            with hearsay.Node(data_dir=folder) as node:
                node.import_from(RELEASE / "data/export.sqlite")
                node.document("plan")["votes"] += 1
                node.sync(timeout=PATIENCE)
            with hearsay.Node(data_dir=folder) as node:
                self.assertEqual((node.document("plan")["votes"], str(node.text("common"))), (294, "The föx"))


unittest.main()
