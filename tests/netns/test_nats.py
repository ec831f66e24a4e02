# SPDX-License-Identifier: BSL-1.0
"""Nodes that can only dial out, and addresses that change."""
import os
import shutil
import signal
import subprocess

from hosts import SECRET, Host, behind, calm, main, nat, skip_unless, together, until

SEED = ("--seed", "tcp://192.0.2.1:7400")


def server(*options):
    return Host("server", "wan", "192.0.2.1", "192.0.2.254").start(*options, HEARSAY_SECRET=SECRET)


def test_two_shops_have_the_same_private_address_and_the_same_secret():
    public = server()
    shops = [behind(nat(f"router{i}", f"192.0.2.1{i}"), f"shop{i}") for i in (1, 2)]
    together(public, shops[0].start(*SEED, HEARSAY_SECRET=SECRET))
    incarnation = public.members()["shop1"]["incarnation"]
    together(public, shops[0], shops[1].start(*SEED, HEARSAY_SECRET=SECRET))
    until(public.leaves, ["shop1", "shop2"])
    assert public.members()["shop1"]["incarnation"] == incarnation  # it has not had to refute its death
    assert shops[0].stop() == 0
    together(public, shops[0].start(*SEED, HEARSAY_SECRET=SECRET), shops[1])
    calm(3, public, *shops)
    assert "belongs to" not in shops[1].log()
    shops[1].stop(signal.SIGKILL)
    together(public, shops[0])


def test_two_shops_with_the_same_private_address_reach_different_servers():
    servers = [server(), Host("second", "wan", "192.0.2.2", "192.0.2.254").start(*SEED, HEARSAY_SECRET=SECRET)]
    shops = []
    for i in (1, 2):
        router = nat(f"router{i}", f"192.0.2.1{i}")
        router.sh("nft", f"add rule ip nat through ip daddr 192.0.2.{3 - i} drop")  # as if a load balancer had chosen
        shops.append(behind(router, f"shop{i}").start("--seed", f"tcp://192.0.2.{i}:7400", HEARSAY_SECRET=SECRET))
        together(*servers, *shops)
    until(lambda: servers[0].members().get("shop2", {}).get("endpoint", "").startswith("out:"))
    together(*servers, *shops)


def test_a_server_announces_the_private_address_that_its_client_has_too():
    public = server("--advertise", "tcp://198.51.100.2:7400")  # as two containers of Docker do
    laptop = behind(nat("home", "192.0.2.10"), "laptop").start(*SEED, HEARSAY_SECRET=SECRET)
    together(public, laptop)
    calm(5, public, laptop)
    assert "does not answer" not in laptop.log()


def test_a_node_that_listens_on_loopback_joins_another_machine():
    public = Host("server", "wan", "192.0.2.1").start("--allow-insecure-network", "--listen", "tcp://0.0.0.0:7400", "--name", "server")
    clients = [Host(f"client{i}", "wan", f"192.0.2.1{i}") for i in (1, 2)]
    for each in clients:
        each.start("--allow-insecure-network", "--listen", "tcp://127.0.0.1:7400", "--name", each.name, *SEED)
    together(public, *clients)
    assert public.members()["client1"]["endpoint"].startswith("out:")


def test_the_router_gets_another_address_and_nobody_is_declared_dead():
    public, router = server(), nat("home", "192.0.2.10")
    laptop = behind(router, "laptop").start(*SEED, HEARSAY_SECRET=SECRET)
    together(public, laptop)
    until(public.leaves, ["laptop"])
    router.move("wan", "192.0.2.20")  # the laptop cannot see that
    together(public, laptop)
    calm(7, public, laptop)


def test_a_laptop_goes_home_and_returns_and_nobody_is_declared_dead():
    public, desk = server(), Host("desk", "wan", "192.0.2.2").start(*SEED, HEARSAY_SECRET=SECRET)
    laptop = Host("laptop", nat("home", "192.0.2.10").name, None)
    laptop.plug("wan", "192.0.2.3")
    laptop.start(*SEED, HEARSAY_SECRET=SECRET)
    together(public, desk, laptop)
    process = public.members()["laptop"]["id"]
    laptop.move("wan", "192.0.2.33")
    until(lambda: desk.members()["laptop"]["endpoint"].startswith("tcp://192.0.2.33:7400/"))
    laptop.move("home", "198.51.100.2", "198.51.100.1", leaving="wan")
    until(desk.leaves, ["laptop"])
    together(public, desk, laptop)
    laptop.move("wan", "192.0.2.4", leaving="home")
    until(desk.leaves, [])
    together(public, desk, laptop)
    calm(3, public, desk, laptop)
    assert public.members()["laptop"]["id"] == process


def test_a_laptop_that_moves_closes_just_the_connections_to_its_old_address():
    def accepted(address):
        return laptop.sh("ss", "-Htn", "state", "established", "src", f"{address}:7400").split()[3::4]

    old, new = "192.0.2.3", "192.0.2.33"
    for number, listen in enumerate(("0.0.0.0", "[::]")):
        public = Host(f"server{number}", f"wan{number}", "192.0.2.1").start(HEARSAY_SECRET=SECRET)
        laptop = Host(f"laptop{number}", f"wan{number}", old)
        laptop.plug(f"usb{number}", "198.51.100.1")
        laptop.sh("sh", "-c", "echo 1 >/proc/sys/net/ipv6/bindv6only")  # ZeroMQ accepts IPv4 all the same
        laptop.start(*SEED, "--listen", f"tcp://{listen}:7400", "--name", laptop.name, HEARSAY_SECRET=SECRET)
        phone = Host(f"phone{number}", f"usb{number}", "198.51.100.2").start("--seed", "tcp://198.51.100.1:7400", HEARSAY_SECRET=SECRET)
        together(public, laptop, phone)
        until(lambda: len(accepted(old)), 1)
        kept = accepted("198.51.100.1")
        laptop.move(f"wan{number}", new)
        until(lambda: len(accepted(new)), 1)
        assert accepted(old) == []  # frames would vanish in it until a timeout
        assert accepted("198.51.100.1") == kept != []


def test_a_leaf_gets_answers_again_when_the_address_of_its_server_returns():
    public, laptop = server(), behind(nat("home", "192.0.2.10"), "laptop").start(*SEED, HEARSAY_SECRET=SECRET)
    together(public, laptop)
    public.move("wan", "192.0.2.9")
    until(lambda: "192.0.2.9:" in public.log())
    public.move("wan", "192.0.2.1")
    together(public, laptop)


def test_a_laptop_starts_without_a_network_and_its_updates_arrive():
    public, laptop = server(), Host("laptop", nat("home", "192.0.2.10").name, None)
    laptop.start(*SEED, HEARSAY_SECRET=SECRET)
    assert laptop("put", "notes", "train", "idea") is not None
    laptop.move("home", "198.51.100.2", "198.51.100.1")
    together(public, laptop)
    assert public("get", "notes")["map"] == {"train": "idea"}
    laptop.move("home", None)
    until(public.alive, ["server"])
    laptop.move("home", "198.51.100.3", "198.51.100.1")
    together(public, laptop)


def test_a_device_on_loopback_starts_without_a_network_and_counts_in_no_majority():
    public, device = server("--data-dir", "data"), Host("device", nat("home", "192.0.2.10").name, None)
    device.start(*SEED, "--listen", "tcp://127.0.0.1:7400", "--name", "device", HEARSAY_SECRET=SECRET)  # the default of the library
    until(lambda: "no route" in device.log())
    device.move("home", "198.51.100.2", "198.51.100.1")
    until(lambda: "device" in public.members())
    device.stop(signal.SIGKILL)
    assert public("incr", "visits", "--wait", "majority") is not None


def test_a_firewall_makes_a_leaf_until_it_is_opened():
    skip_unless(shutil.which("nft"), "nftables")
    public, walled = server(), Host("walled", "wan", "192.0.2.2")
    walled.sh("nft", """add table inet wall; add chain inet wall in { type filter hook input priority 0; }
        add rule inet wall in tcp dport 7400 drop""")
    walled.start(*SEED, HEARSAY_SECRET=SECRET)
    until(public.leaves, ["walled"])
    together(public, walled)
    walled.sh("nft", "flush ruleset")
    until(public.leaves, [])
    calm(0, public, walled)


def test_a_machine_in_two_networks_connects_them():
    middle = Host("middle", "office", "192.0.2.1")
    middle.plug("plant", "2001:db8::1")
    middle.start(HEARSAY_SECRET=SECRET)
    desk = Host("desk", "office", "192.0.2.2").start(*SEED, HEARSAY_SECRET=SECRET)
    robot = Host("robot", "plant", "2001:db8::2").start("--seed", "tcp://[2001:db8::1]:7400", HEARSAY_SECRET=SECRET)
    together(middle, desk, robot)
    calm(5, middle, desk, robot)
    assert "does not answer" not in desk.log() + robot.log()


def test_a_slow_leaf_copies_much_and_delays_no_other():
    public, router = server(), nat("slow", "192.0.2.10")
    limit = [*router.enter, *"tc qdisc add dev slow root tbf rate 1mbit burst 16kbit latency 400ms".split()]
    skip_unless(subprocess.run(limit).returncode == 0, "tbf in the kernel")
    values = {str(key): os.urandom(10_000).hex() for key in range(40)}
    public.sh(*public.command(), "batch", input="".join(f"put large {key} {value}\n" for key, value in values.items()))
    fast = behind(nat("fast", "192.0.2.11"), "quick", "198.51.100.3").start(*SEED, HEARSAY_SECRET=SECRET)
    slow = behind(router, "far").start(*SEED, HEARSAY_SECRET=SECRET)
    until(lambda: (fast("get", "large") or {}).get("map") == values)
    assert (slow("get", "large") or {}).get("map") != values
    until(lambda: (slow("get", "large") or {}).get("map") == values)
    together(public, fast, slow)
    calm(0, public, fast, slow)


def test_the_log_tells_a_firewall_from_a_closed_port():
    walled, closed = Host("walled", "wan", "192.0.2.1"), Host("closed", "wan", "192.0.2.2")
    skip_unless(shutil.which("nft"), "nftables")
    walled.sh("nft", "add table inet wall; add chain inet wall in { type filter hook input priority 0; policy drop; }")
    client = Host("client", "wan", "192.0.2.3").start(*SEED, f"tcp://{closed.address}:7400", HEARSAY_SECRET=SECRET)
    until(lambda: client.log().count("does not answer"), 2)
    timeout, refusal = sorted(line for line in client.log().splitlines() if "does not answer" in line)
    assert "192.0.2.1:7400" in timeout and "firewalls" in timeout
    assert "192.0.2.2:7400" in refusal and "refused" in refusal


if __name__ == "__main__":
    main(globals())
