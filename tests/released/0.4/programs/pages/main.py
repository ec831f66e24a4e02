# SPDX-License-Identifier: BSL-1.0
"""main.py PROGRAM: sends `hearsay-pages` the requests that are new in this release, and checks the answers and events."""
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


def document(page):
    page.write("document", {"do": "set", "path": "/todos", "value": ["milk", "eggs"]})
    whole = expect("a document", page.follow("document"), {"patch": [{"value": {"todos": ["milk", "eggs"]}, "ids": dict}], "done": list})
    milk = whole["patch"][0]["ids"]["todos"][0]
    seen = page.write("document", {"do": "insert", "path": "/todos/0", "value": "tea"}, id="tea")
    expect("the requests that are done", page.news("document", seen), {"done": ["tea"]})
    page.write("document", {"do": "erase", "path": "/todos/0", "seen": [milk]})  # the index is out of date
    page.write("document", {"do": "set", "path": "/todos", "before": ["eggs"], "value": ["eggs", "jam"]})
    for _ in range(2):
        page.write("document", {"do": "add", "path": "/votes", "by": 2, "once": {"writer": "ann", "number": 1}})
    expect("a document after a reload", Page(page.address).follow("document"), {
        "patch": [{"value": {"todos": ["tea", "eggs", "jam"], "votes": 2}}]})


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
                document(page)
                page.ask({"do": "leave", "connection": page.token})
            finally:
                server.kill()
    print("All routes work.")


main()
