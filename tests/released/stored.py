# SPDX-License-Identifier: BSL-1.0
"""stored.py make|check spaces|shared FOLDER: writes stored data of a release into FOLDER, or opens copies of it and compares all values.

  spaces   the folder and a backup of a sync server, and the folder of a client with writes that the server lacks
  shared   a shared folder with a Django cache

The Python package has to be on the path, and SERVER names `hearsay-server`. Exits with 77 if another package is missing.
"""
import contextlib
import hashlib
import json
import pathlib
import select
import shutil
import sys
import tempfile
import time

import hearsay

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "programs/server"))
try:
    from django.conf import settings
    from django.core.cache import cache
    from servers import Site, command
    from support import PATIENCE, until
except ModuleNotFoundError as error:
    print(f"skipped: the Python module {error.name} is missing")
    sys.exit(77)

YEAR = 365 * 86400
LIFETIME = 99 * YEAR


def expect(what, found, promised):
    if found != promised:
        sys.exit(f"BROKEN PROMISE: {what}\n  expected {promised}\n  found    {found}")


def short(value):
    """Replaces a large value by its hash."""
    text = json.dumps(value, sort_keys=True)
    return value if len(text) < 2000 else "sha256 " + hashlib.sha256(text.encode()).hexdigest()


def write(node, word):
    """Changes an object of each kind."""
    node.counter("visits").add(5)
    node.counters("stock").add(word, -3)
    for element in (word, "removed"):
        node.set("fruit").add(element)
    node.set("fruit").remove("removed")
    node.map("prices").update({word: "1.20", "last": word})
    node.expiring_map("sessions").set(word, "here", LIFETIME)
    node.text("note").insert(0, f"{word} 🦊 ")
    plan = node.document("plan")
    plan.setdefault("todos", [{"id": "default", "votes": hearsay.as_counter()}]).append({"id": word, "title": hearsay.as_text("milk")})
    plan["todos"][0]["votes"] += 2
    node.tree("folders").root.add({"name": word})


def values_of(node):
    return {"visits": int(node.counter("visits")), "stock": dict(node.counters("stock")), "fruit": list(node.set("fruit")),
            "prices": node.map("prices").copy(), "sessions": node.expiring_map("sessions").copy(), "note": str(node.text("note")),
            "plan": node.document("plan").copy(), "large": short(node.document("large").copy()),
            "folders": [each.value.copy() for each in node.tree("folders").root.children]}


def make_spaces(site):
    server, folder = site.server(name="server"), site.folder / "client"
    for space in ("list/2", "deleted"):
        with site.client(server, user="bob", space=space) as bob:
            bob.counter("visits").add(2)
            bob.sync(2, PATIENCE)
    revoked = site.claims("eve", "*", "admin")["iat"]
    expect("a deletion and a revocation", [server.ask("DELETE", "/spaces/deleted")[0], server.ask("POST", "/revoke/eve")[0]], [200, 200])
    with site.client(server, data_dir=folder) as ann:
        write(ann, "online")
        ann.sync(2, PATIENCE)
        written = values_of(ann)
    with site.client(server, user="bob") as bob:  # the client's folder lacks this
        until(lambda: values_of(bob), written)
        bob.counter("visits").add(100)
        bob.sync(2, PATIENCE)
        values = {"revoked": revoked, "server": values_of(bob)}
    server.command("backup", site.folder / "backup").check_returncode()
    server.stop()
    with site.client(server, data_dir=folder) as ann:
        write(ann, "offline")
        ann.set("fruit").remove("online")
        values["client"] = values_of(ann)
    return {**values, "merged": {**values["client"], "visits": 110}}, ["server", "backup", "client"]


def check_spaces(site, values):
    command("restore", site.folder / "backup", "--data-dir", site.folder / "restored").check_returncode()
    for name in ("server", "restored"):
        server = site.server(name=name)
        expect(f"another space of {name}", server.value("list/2", "visits"), 2)
        expect(f"a deleted space of {name}", server.ask("GET", "/spaces/deleted")[0], 410)
        for user, admitted in (("bob", True), ("eve", False)):
            status, _ = server.ask("GET", "/spaces", site.token(user, "*", "admin", iat=values["revoked"]))
            expect(f"{name} admits an old token of {user}", status == 200, admitted)
        with site.client(server, user="bob") as bob:
            until(lambda: values_of(bob), values["server"])
        server.stop()

        folder = shutil.copytree(site.folder / "client", site.folder / f"client-of-{name}")
        with site.client(server, data_dir=folder) as ann:
            expect("the client's folder", values_of(ann), values["client"])
            with site.client(server.start(), user="bob") as bob:
                until(lambda: [values_of(ann), values_of(bob)], 2 * [values["merged"]])
            ann.counter("visits").add(1)
            ann.sync(2, PATIENCE)
            expect(f"a new write at {name}", server.value("list/1", "visits"), values["merged"]["visits"] + 1)


def open_cache(site):
    """The node has a name, or else it would store that of this machine."""
    settings.configure(CACHES={"default": {"BACKEND": "hearsay.django.Cache", "LOCATION": site.folder / "folder", "TIMEOUT": LIFETIME,
                                           "OPTIONS": {"name": "alpha"}}})
    return cache.node


def entries_of(keys):
    return {key: {"value": repr(cache.get(key)), "stays": cache.ttl(key) is None} for key in keys}


def make_shared(site):
    with open_cache(site) as node:
        cache.set_many({"session": {"user": "ann", "cart": (1, 2.5)}, "bytes": b"a\0\xff", "deleted": "soon", "seats": 30, "touched": 1})
        cache.set("lasting", "föx", None)
        cache.set("expired", "yes", 3600)
        cache.add("hits", 0, None)
        for key, amount in (("hits", 7), ("seats", -4), ("touched", 2)):
            cache.incr(key, amount)
        cache.touch("touched", None)
        cache.incr("touched", 3)
        cache.delete("deleted")
        write(node, "worker")
        node.sync(timeout=PATIENCE)
        with hearsay.Node(shared_dir=site.folder / "folder", name="alpha") as job:
            write(job, "job")
            job.document("large")["string"] = "long " * 14_000  # above 64 KiB, it has another encoding
            job.sync(timeout=PATIENCE)
        entries = entries_of(["session", "bytes", "deleted", "seats", "touched", "lasting", "hits"])
        return {"cache": {**entries, "expired": entries["deleted"]}, "objects": values_of(node)}, ["folder"]  # ./make puts the clock back


def check_shared(site, values):
    with open_cache(site) as node:
        expect("the cache", entries_of(values["cache"]), values["cache"])
        expect("the other objects", values_of(node), values["objects"])
        for key in ("hits", "seats", "touched"):
            expect(f"an increment of {key}", cache.incr(key), int(values["cache"][key]["value"]) + 1)


def main(action, part, folder):
    frozen, run = pathlib.Path(folder), globals()[f"{action}_{part}"]
    with tempfile.TemporaryDirectory(prefix="hearsay-") as work, contextlib.ExitStack() as cleanup:
        site = Site(pathlib.Path(work), cleanup, cleanup)
        if action == "make":
            time.sleep = lambda seconds: select.select([], [], [], seconds)  # for `until`: the original fails under libfaketime
            values, files = run(site)
            frozen.mkdir()
            (frozen / "values.json").write_text(json.dumps(values, indent=1, ensure_ascii=False) + "\n", "utf-8")
            for each in files:
                shutil.move(site.folder / each, frozen)
        else:
            shutil.copytree(frozen, work, dirs_exist_ok=True)
            for path in site.folder.rglob("*"):
                path.chmod(0o700 if path.is_dir() else 0o600)  # Git does not keep this
            run(site, json.loads((frozen / "values.json").read_bytes()))


if len(sys.argv) != 4:
    sys.exit(__doc__)
main(*sys.argv[1:])
