# SPDX-License-Identifier: BSL-1.0
"""An agent of an earlier release, which OLD_AGENT names, among nodes that use names, NATs and new addresses."""
import importlib.util
import os
import sys

from hosts import SECRET, Host, behind, main, names, nat, site, skip_unless, start_member, together, until


def test_an_old_agent_stays_a_member_and_restarts():
    server, old, named = (Host(name, "wan", f"192.0.2.{i + 1}", "192.0.2.254") for i, name in enumerate(("server", "old", "named")))
    router = nat("home", "192.0.2.10")
    laptop, hidden = behind(router, "laptop"), behind(router, "hidden", "198.51.100.3")
    names(named=[named.address])
    server("keys", "init")
    server.start()
    old.program = os.environ["OLD_AGENT"]
    old.start("--join", server.invite(), "--data-dir", "data")
    named.start("--join", server.invite(), "--advertise", "tcp://named:7400")
    laptop.start("--join", server.invite())
    hidden.start("--join", server.invite(), "--advertise", "none")
    everybody = server, old, named, laptop, hidden
    together(*everybody)
    names(named=["192.0.2.30"])
    named.move("wan", "192.0.2.30")
    together(*everybody)

    server.invite()  # the old agent saves the endpoints of the members when the list of keys changes
    until(lambda: b"192.0.2.30" in (old.folder / "keys/cluster").read_bytes())
    for each in (old, server):
        assert each.stop() == 0
        each.start("--data-dir", "data")
        together(*everybody)
    assert not any("member 'old'" in each.log() for each in everybody)


def test_an_old_agent_carries_bytes_between_two_shared_folders():
    skip_unless(importlib.util.find_spec("hearsay"), "the package for Python")
    old, writer, reader = site("old", "writer", "reader")
    old.program = os.environ["OLD_AGENT"]
    start_member(old)
    for host, then in ((writer, "pages['a'] = page; node.sync(2, 60)"), (reader, "assert pages['a'] == page")):
        host.sh(sys.executable, "-c", f"""import random, hearsay
with hearsay.Node(shared_dir="{host.folder}/data", secret="{SECRET}", seeds=["tcp://192.0.2.1:7400"]) as node:
    pages, page = node.bytes_map("pages"), random.Random(1).randbytes(2 << 20)
    {then}""")


if __name__ == "__main__":
    main(globals())
