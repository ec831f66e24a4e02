# SPDX-License-Identifier: BSL-1.0
"""main.py PROGRAM: sends `hearsay-pages` the requests of a page of this release, and checks the answers and events."""
import http.client
import itertools
import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import urllib.parse

PAGE = "0123456789abcdef"
DAY = 86_400_000  # milliseconds
numbers = itertools.count(1)


def keeps(found, promised):
    """Whether JSON has all that was promised. Objects may gain keys, and a type stands for any of its values."""
    if isinstance(promised, dict):
        return isinstance(found, dict) and all(key in found and keeps(found[key], promised[key]) for key in promised)
    if isinstance(promised, list):
        return isinstance(found, list) and len(found) == len(promised) and all(map(keeps, found, promised))
    return isinstance(found, promised) if isinstance(promised, type) else found == promised


def expect(what, found, promised):
    if not keeps(found, promised):
        sys.exit(f"BROKEN PROMISE: {what}\n  expected {promised}\n  found    {found}")
    return found


class Page:
    def __init__(self, address):
        self.address = address
        self.events = self.send("/hearsay/events")
        expect("events", self.events.headers.get_content_type(), "text/event-stream")
        self.token = self.event("connection")["connection"]
        self.ask({"do": "join", "connection": self.token})
        self.stream = expect("hello", self.event("hello"), {"stream": int, "run": str, "me": str, "name": str, "body_bytes": int})["stream"]

    def send(self, path, status=200, body=None, headers=None):
        connection = http.client.HTTPConnection(self.address)
        connection.request("POST" if body else "GET", path, body, {"Connection": "close", **(headers or {})})
        answer = connection.getresponse()
        expect(f"the status of {path} {body or ''}", answer.status, status)
        return answer

    def ask(self, request, promised=dict, status=200):
        body = json.dumps({"page": PAGE, "id": f"request-{next(numbers)}", **request})
        return expect(body, json.load(self.send("/hearsay/ask", status, body, {"Content-Type": "application/json"})), promised)

    def write(self, kind, request, **more):
        """Each object has the name of its kind."""
        return self.ask({"object": kind, "kind": kind, **request, **more}, {"seen": int})["seen"]

    def event(self, name):
        """Returns the data of the next event with this name."""
        fields = {}
        for line in self.events:
            key, _, value = line.decode().partition(":")
            if line.strip():
                fields[key] = value.strip()
            elif "data" in fields and fields.get("event", "message") == name:
                if name != "connection":
                    expect("the id of an event", fields.get("id"), PAGE)
                return json.loads(fields["data"])
            else:
                fields = {}
        sys.exit("BROKEN PROMISE: the events have ended")

    def news(self, kind, seen=0):
        """Returns the next news of an object that include the version `seen`."""
        while True:
            news = self.event("message").get(kind)
            if news and news["seen"] >= seen:
                return news

    def follow(self, kind):
        self.ask({"do": "follow", "stream": self.stream, "objects": {kind: 0}, "kinds": {kind: kind}})
        return self.news(kind)


def files(page):
    index = page.send("/")
    expect("/", index.read(), b"<title>Notes</title>")
    page.send("/", 304, headers={"If-None-Match": index.headers["ETag"]})
    for path in ("/hearsay.js", "/field.js", "/hearsay/hearsay.js", "/hearsay/field.js"):
        expect(path, page.send(path).headers.get_content_type(), "text/javascript")
    page.send("/nothing", 404)


def values(page):
    for kind, request, promised in (
            ("counter", {"do": "add", "by": 5}, {"value": 5}),
            ("counters", {"do": "add", "key": "ann", "by": 2, "lifetime": DAY}, {"ann": 2}),
            ("set", {"do": "set", "key": "fig", "value": True}, {"fig": True}),
            ("expiring_map", {"do": "set", "key": "ann", "value": "here", "lifetime": DAY}, {"ann": "here"}),
            ("map", {"do": "set", "key": "dark", "value": "on"}, {"dark": "on"})):
        page.write(kind, request, id=kind)
        again = {"object": kind, "kind": kind, "id": kind, **request}  # a repeated request counts once
        page.ask(again, {"seen": int, "value": promised[request.get("key", "value")]})
        expect(kind, page.follow(kind), {"all": True, "values": promised})
    seen = page.write("map", {"do": "set", "key": "dark", "value": None})
    expect("a removed key", page.news("map", seen), {"values": {"dark": None}})
    page.ask({"object": "counter", "kind": "counter", "do": "nonsense"}, {"error": str, "refused": True}, 400)


def document(page):
    expect("a new document", page.follow("document"), {"patch": [{"op": "replace", "path": "", "value": {}}]})
    page.write("document", {"do": "set", "path": "/open", "value": True})
    expect("a patch", page.news("document"), {"patch": list, "from": int})
    for request in ({"do": "set", "path": "/todos", "value": ["milk", "eggs"]}, {"do": "insert", "path": "/todos/0", "value": "tea"},
                    {"do": "erase", "path": "/todos/2"}, {"do": "add", "path": "/votes", "by": 2}):
        page.write("document", request)
    value = {"open": True, "todos": ["tea", "milk"], "votes": 2}
    page.write("document", {"do": "patch", "patch": [{"op": "test", "path": "", "value": value}]})


def text(page):
    note = {"object": "text", "kind": "text"}
    page.ask({"do": "here", "name": "Ann", "place": ""})
    seen = expect("a new text", page.follow("text"), {"text": "", "runs": [], "marks": [], "size": 0, "most": int})["seen"]
    edit = {**note, "do": "edit", "id": "edit", "at": seen, "changes": [[0, 0, "The 🦊"]], "writer": "ann", "written": 0}
    seen = page.ask(edit, {"seen": int, "writer": str})["seen"]
    expect("an edit", page.news("text", seen), {"size": 6, "steps": [[seen, "edit", [[0, 0, "The 🦊"]], list]]})  # UTF-16
    page.ask({**note, "do": "select", "at": seen, "from": 4, "to": 6})
    page.write("text", {"do": "mark", "at": seen, "from": 0, "to": 3, "name": "link", "value": "#top", "grows": False})
    for what in ("undo", "redo"):
        page.ask({**note, "do": what})
    expect("a text after a reload", Page(page.address).follow("text"), {
        "text": "The 🦊", "marks": [[0, 3, "link", "#top", False]], "people": [{"key": str, "name": "Ann", "from": 4, "to": 6}]})
    page.ask({**note, "do": "leave"})


def give_up(*_):
    raise TimeoutError("an answer or an event does not arrive")


def main():
    signal.signal(signal.SIGALRM, give_up)
    signal.alarm(240)
    with tempfile.TemporaryDirectory(prefix="hearsay-") as folder:
        pathlib.Path(folder, "index.html").write_text("<title>Notes</title>")
        environment = {name: value for name, value in os.environ.items() if not name.startswith("HEARSAY_")}
        with subprocess.Popen([sys.argv[1], folder, "--open", "--http", "0", "--listen", "inproc://pages"], env=environment,
                              stdout=subprocess.PIPE, text=True) as server:
            try:
                page = Page(urllib.parse.urlsplit(server.stdout.readline()).netloc)
                for check in (files, values, document, text):
                    check(page)
                page.ask({"do": "leave", "connection": page.token})
            finally:
                server.kill()
    print("All routes work.")


main()
