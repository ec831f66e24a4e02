# SPDX-License-Identifier: BSL-1.0
"""Large values and files on slow links, and with processes that die."""
import os
import pathlib
import signal

from hosts import SECRET, Host, behind, calm, main, nat, slow, together, until

SEED = ("--seed", "tcp://192.0.2.1:7400")


def start(host, *options):
    return host.start("--data-dir", host.folder / "data", *options, HEARSAY_SECRET=SECRET)


def received(host, name):
    return sum(each["received"] for each in host("files", "list", "photos", name) or [])


def test_large_values_cross_128_kbit_and_nobody_dies():
    near, far = start(Host("near", "wan", "192.0.2.1")), start(Host("far", "wan", "192.0.2.2"), *SEED)
    together(near, far)
    slow(near, "wan", "128kbit")
    values = {str(key): os.urandom(30_000).hex() for key in range(5)}
    near.sh(*near.command(), "batch", input="".join(f"put large {key} {value}\n" for key, value in values.items()))
    far("incr", "meanwhile")
    until(lambda: near("get", "meanwhile") is not None)
    assert (far("get", "large") or {}).get("map") != values
    until(lambda: (far("get", "large") or {}).get("map") == values)
    assert "dead" not in near.log() + far.log()


def test_a_file_passes_a_hub_between_nats_and_continues_after_sigkill():
    hub = start(Host("hub", "wan", "192.0.2.1", "192.0.2.254"))
    router = nat("slow", "192.0.2.10")
    writer, reader = start(behind(nat("fast", "192.0.2.11"), "writer"), *SEED), start(behind(router, "reader"), *SEED)
    together(hub, writer, reader)
    slow(router, "slow", "4mbit")
    content = os.urandom(4_000_000)
    pathlib.Path("photo").write_bytes(content)
    assert writer("files", "put", "photos", "cat", "photo")
    until(lambda: received(reader, "cat") > 1_000_000)
    writer("incr", "meanwhile")
    until(lambda: reader("get", "meanwhile") is not None)
    calm(0, hub, writer, reader)
    assert reader("incr", "saved", "--wait", "disk") is not None  # and with it the name of the file
    before = received(reader, "cat")
    assert before < len(content)
    reader.stop(signal.SIGKILL)
    assert received(start(reader, *SEED), "cat") >= before
    assert reader("--timeout", "60", "files", "get", "photos", "cat", "copy") is not None
    assert pathlib.Path("copy").read_bytes() == content


if __name__ == "__main__":
    main(globals())
