# SPDX-License-Identifier: BSL-1.0
"""Python on several hosts, with a secret."""
import signal
import sys

from hosts import SECRET, Host, behind, main, names, nat, slow, small_disk, until

BEGIN = """import os, signal, time
import hearsay

with hearsay.Node(seeds=["tcp://peers:7400"], secret=os.environ["SECRET"]) as node:
    visits = node.counter("visits")
    visits += 5
    node.set("tags").add("new")
    node.map("flags")["dark"] = "on"
    print(int(visits), node.endpoint, flush=True)
"""
FOLLOW = """
    for total in visits.changes():
        print("total", total, *node.set("tags"), node.map("flags")["dark"], flush=True)
"""
FORK = """
    import multiprocessing
    with multiprocessing.get_context("fork").Pool(3) as pool:
        pool.map(visits.add, [1] * 30)
"""


def hosts():
    both = Host("alpha", "lan", "192.0.2.1"), Host("beta", "lan", "192.0.2.2")
    names(peers=[each.address for each in both])
    return both


def run(host, program):
    return host.sh("env", f"SECRET={SECRET}", sys.executable, "-c", program)


def test_two_hosts_see_each_others_counts():
    alpha, beta = hosts()
    alpha.launch(sys.executable, "-c", BEGIN + FOLLOW, SECRET=SECRET)
    until(lambda: "total 5 new on" in alpha.log())
    assert run(beta, BEGIN).startswith("10 tcp://192.0.2.2:7400")
    until(lambda: "total 10 new on" in alpha.log())
    assert run(beta, BEGIN + FORK).startswith("15 ")
    until(lambda: "total 45 new on" in alpha.log())
    assert alpha.stop(signal.SIGINT) == -signal.SIGINT


def test_leave_fails_if_the_seed_lan_has_found_nobody_for_the_updates():
    alpha, _ = hosts()
    program = BEGIN.replace("tcp://peers:7400", "lan") + "    print('left:', node.leave())"
    assert "left: False" in run(alpha, program)


def test_a_folder_that_searches_the_lan_in_vain_stays_caught_up():
    alpha, _ = hosts()
    output = run(alpha, """import os, time, hearsay
def start():
    return hearsay.Node(shared_dir="alpha/data", seeds=["lan"], secret=os.environ["SECRET"])

with start() as first:
    print("first:", first.catch_up(30))
    end, failures = time.monotonic() + 4, 0  # several searches
    while time.monotonic() < end:
        with start() as later:
            failures += not later.catch_up(0.5)
    print("failures:", failures)
""")
    assert "first: True" in output and "failures: 0" in output


def test_a_full_folder_exports_and_refuses_a_restore():
    alpha = Host("alpha")
    for option in ("data_dir", "shared_dir"):
        small_disk(alpha.folder / option, 8)
        output = run(alpha, f"""import os, hearsay
def attempt(call, *arguments):
    try:
        call(*arguments)
    except Exception as error:
        print(error)

with hearsay.Node({option}="alpha/{option}/data") as node, hearsay.Node() as reader:
    orders = node.map("orders")
    orders["first"] = "paid"
    node.export_to("early.{option}")
    orders["second"] = "paid"
    node.sync()
    os.system("cat /dev/zero >alpha/{option}/filler 2>/dev/null")
    attempt(node.restore_from, "early.{option}")
    attempt(node.map("log").update, dict(line=os.urandom(20_000).hex()))
    attempt(node.export_to, "late.{option}")
    os.remove("alpha/{option}/filler")
    reader.import_from("late.{option}")
    print("orders:", len(orders), len(reader.map("orders")))
""")
        assert all(each in output for each in ("nothing was changed", "is written, but", "orders: 2 2")), output


def test_the_announced_endpoint_is_no_warning():
    alpha, _ = hosts()
    logs = "import logging, sys\nlogging.basicConfig(level=logging.INFO, stream=sys.stdout)\n"
    alpha.launch(sys.executable, "-u", "-c", logs + BEGIN + FOLLOW, SECRET=SECRET)
    until(lambda: "INFO:hearsay:this node announces the endpoint" in alpha.log())


def test_a_second_process_of_a_host_takes_another_port():
    alpha, _ = hosts()
    alpha.launch(sys.executable, "-c", BEGIN + FOLLOW, SECRET=SECRET)
    until(lambda: "total 5 " in alpha.log())
    count, endpoint = run(alpha, BEGIN.replace('seeds=["tcp://peers:7400"], ', "") + FORK).split()
    assert count == "10" and ":7401" in endpoint
    until(lambda: "total 40 " in alpha.log())


def test_processes_of_a_host_meet_in_whatever_order_they_start_and_end():
    run(hosts()[0], """import os, socket, time
import hearsay

def start(amount):
    node = hearsay.Node(secret=os.environ["SECRET"])
    node.counter("visits").add(amount)
    return node

def expect(total, *nodes):
    for node in nodes:
        changes = node.counter("visits").changes()
        while changes.get(60) != total:
            pass

with socket.create_server(("", 7400)):  # a process that ends before it answers
    second, third = start(1), start(2)
expect(3, second, third)
first = start(4)
expect(7, first, second, third)
first.close()
second.close()
with hearsay.Node(secret=os.environ["SECRET"]) as script:  # gets the first port, and ends before anybody dials that
    assert ":7400" in script.endpoint and script.counter("visits").add(16) == 23
expect(31, start(8), third)
""")


def test_a_job_leaves_the_port_to_an_agent_that_restarts():
    alpha, _ = hosts()
    for how in (signal.SIGTERM, signal.SIGKILL):
        alpha.start("--data-dir", "data", HEARSAY_SECRET=SECRET).stop(how)
        assert ":7401" in run(alpha, BEGIN)


def test_two_jobs_of_a_host_are_no_cluster_while_their_seeds_are_down():
    run(hosts()[0], """import os, time
import hearsay

first, second = (hearsay.Node(secret=os.environ["SECRET"], seeds="tcp://192.0.2.2:7400", catch_up=0) for _ in range(2))
first.counter("visits").add(1)
first.sync(2, 60)
try:
    first.sync("majority", 1)
    raise AssertionError("they are a majority")
except TimeoutError:
    assert not second.catch_up(0.2) and not first.leave()
""")


def test_two_nodes_on_any_port_have_different_names():
    run(hosts()[0], """import os
import hearsay

options = dict(secret=os.environ["SECRET"], listen="tcp://127.0.0.1:0")
with hearsay.Node(data_dir="a", **options) as a, hearsay.Node(data_dir="b", **options) as b:
    assert a.members()[0].name != b.members()[0].name
""")


def test_a_restarted_folder_begins_with_the_data_of_its_seed():
    alpha, beta = hosts()
    program = BEGIN.replace("secret=", "shared_dir='beta/data', secret=")
    alpha.start(HEARSAY_SECRET=SECRET)
    run(beta, program)
    alpha("incr", "visits", 100)
    alpha.process.send_signal(signal.SIGSTOP)
    resumes = f"import hearsay, os, signal, threading; threading.Timer(0.5, os.kill, ({alpha.process.pid}, signal.SIGCONT)).start()\n"
    assert run(beta, resumes + program).startswith("110 ")


def test_the_first_processes_of_a_folder_outlast_a_long_copy():
    alpha, beta = hosts()
    alpha.launch(sys.executable, "-c", BEGIN + """
    node.map("photos").update({str(i): os.urandom(10_000).hex() for i in range(110)})
    print("filled", flush=True)
    signal.pause()
""", SECRET=SECRET)
    until(lambda: "filled" in alpha.log())
    slow(alpha, "lan", "500kbit")  # so the copy takes 35 s
    assert run(beta, """import concurrent.futures, os, hearsay
def start(_):
    with hearsay.Node(shared_dir="beta/data", seeds=["tcp://peers:7400"], secret=os.environ["SECRET"]) as node:
        return node.catch_up(60) and len(node.map("photos"))

print(*concurrent.futures.ThreadPoolExecutor().map(start, range(2)))
""").split()[-2:] == ["110", "110"]


def test_a_node_with_the_keys_of_an_invitation():
    alpha, beta = hosts()
    alpha("keys", "init")
    alpha.start()
    beta("keys", "join", alpha.invite())
    alpha("incr", "visits", 2)
    program = BEGIN.replace('seeds=["tcp://peers:7400"], secret=os.environ["SECRET"]', f"key_dir='{beta.folder}/keys'") + """
    if os.fork() == 0:
        try:
            visits += 1
        except hearsay.ForkError as error:
            print(error, flush=True)
        os._exit(0)
    os.wait()
"""
    printed = run(beta, program)
    assert printed.startswith("7 tcp://192.0.2.2:7400/") and "use a secret" in printed
    until(lambda: alpha("get", "visits")["counter"], 7)


def test_the_cache_of_a_machine_behind_a_nat_and_a_slow_link():
    server = Host("server", "wan", "192.0.2.1")
    router = nat("home", "192.0.2.10")
    laptop = behind(router, "laptop")
    slow(router, "wan", "1mbit"), slow(router, "home", "1mbit")

    def site(host, then):
        return f"""import os, random, time
from hearsay.django import Cache

cache = Cache("{host.folder}/cache", {{"OPTIONS": {{"secret": os.environ["SECRET"], "seeds": ["tcp://192.0.2.1:7400"]}}}})
page = random.Random(1).randbytes(1 << 20)
cache.add("visits", 0, None)
cache.incr("visits")
{then}
"""

    follow = "while not time.sleep(0.1): print('has', cache.get('visits'), cache.get('page') == page, flush=True)"
    for each in (server, laptop):
        each.launch(sys.executable, "-c", site(each, follow), SECRET=SECRET)
        until(lambda: "has" in each.log())
    run(laptop, site(laptop, "cache.set('page', page)"))
    run(server, site(server, ""))
    for each in (server, laptop):
        until(lambda: "has 4 True" in each.log())


if __name__ == "__main__":
    main(globals())
