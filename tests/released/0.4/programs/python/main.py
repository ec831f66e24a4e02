# SPDX-License-Identifier: BSL-1.0
"""Calls the functions of the Python package that are new in this release."""
import importlib.util
import pathlib
import queue
import tempfile
import unittest

import hearsay

PATIENCE = 120  # seconds
DAY = 86400


class Promises(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="hearsay-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.node = hearsay.Node(name="ann", data_dir=self.folder / "ann")
        self.addCleanup(self.node.close)

    def test_bytes(self):
        pages = self.node.bytes_map("pages", ttl=DAY)
        pages["home"] = b"a\0\xff"
        self.assertEqual(pages.setdefault("home", b"other"), b"a\0\xff")
        self.assertGreater(pages.ttl("home"), DAY / 2)
        self.assertEqual((pages.touch("home", None), pages.ttl("home"), pages.touch("none", DAY)), (True, None, False))
        self.assertEqual((pages.trim(max_bytes=100), pages.copy()), (1, {}))

    def test_document(self):
        plan = self.node.document("plan")
        plan.update(price=2, todos=["milk"])
        before = plan.copy()
        with plan.edit() as draft:
            draft["todos"].append("eggs")
        plan.assign({**before, "price": 3}, before)
        plan["todos"].sort()
        self.assertEqual((plan.copy(), plan.remnants()), ({"price": 3, "todos": ["eggs", "milk"]}, []))

    def test_undo(self):
        plan = self.node.document("plan", undo=True)
        plan["title"] = "Shop"
        with plan.step():
            plan["title"], plan["open"] = "Market", True
        plan.undo()
        self.assertEqual((plan.copy(), plan.can_undo, plan.can_redo), ({"title": "Shop"}, True, True))
        plan.redo()
        self.assertEqual(plan.copy(), {"title": "Market", "open": True})

    def test_changes_of_items(self):
        folders, changes = self.node.tree("folders"), queue.Queue()
        home = folders.root.add("home")
        with folders.on_item_change(changes.put):
            item = changes.get(timeout=PATIENCE).updated[home.id]
        self.assertEqual((item["parent"], item["value"]), ("root", "home"))

    def test_operation(self):
        visits = self.node.counter("visits")
        visits.add(5)
        self.node.export_to(self.folder / "monday")
        visits.add(2)
        self.node.restore_from(self.folder / "monday", "visits")
        self.assertEqual((int(visits), self.node.status()["name"]), (5, "ann"))
        self.assertRaises(ValueError, self.node.forget, "nobody")

    def test_django(self):
        if not importlib.util.find_spec("django"):
            print("\nskipped: Django is missing", flush=True)
            self.skipTest("Django")
        from django.conf import settings
        from django.core.cache import cache
        settings.configure(CACHES={"default": {"BACKEND": "hearsay.django.Cache", "LOCATION": str(self.folder / "cache"),
                                               "OPTIONS": {"MAX_BYTES": 1 << 20, "MAX_ENTRIES": 1000}}})
        self.addCleanup(cache.node.close)
        cache.set_many({"user": {"name": "ann"}, "gone": 1}, DAY)
        self.assertEqual((cache.add("hits", 0), cache.add("hits", 9), cache.incr("hits", 3), cache.decr("hits")), (True, False, 3, 2))
        self.assertEqual((cache.delete("gone"), cache.ttl("gone"), cache.touch("user", None), cache.ttl("user")), (True, 0, True, None))
        self.assertEqual(cache.get_many(["user", "hits", "gone"]), {"user": {"name": "ann"}, "hits": 2})
        with hearsay.Node(shared_dir=self.folder / "cache") as job:
            job.counter("runs").add()
            job.sync(timeout=PATIENCE)
            self.assertEqual(int(cache.node.counter("runs")), 1)


unittest.main()
