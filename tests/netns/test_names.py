# SPDX-License-Identifier: BSL-1.0
"""Host names as seeds and as the own address, and the seed `lan`."""
import signal
import sys
import time

from hosts import EXAMPLES, PATIENCE, SECRET, Host, main, names, together, until


def replicas(count):
    return [Host(f"pod{i}", "lan", f"192.0.2.{i}") for i in range(1, count + 1)]


def test_the_only_replica_leaves_after_the_visit_of_a_node_without_a_name():
    pod, = replicas(1)
    names(peers=["127.0.0.1"])
    pod.start("--listen", "tcp://127.0.0.1:7400", "--seed", "tcp://peers:7400", "--allow-insecure-network")
    pod.sh(EXAMPLES / "02_shared_counter/02_shared_counter", "7401", "7400", "--add", "1", "--until", "1")
    assert pod("add", "words", "last") is not None
    assert pod.attempt("leave").returncode == 0


def test_replicas_with_one_name_and_one_secret_return_at_other_addresses():
    pods = replicas(5)
    names(peers=["0.0.0.0", "192.0.2.99", *(each.address for each in pods)])
    for each in pods:
        each.start(wait=False, HEARSAY_SEED="tcp://peers:7400", HEARSAY_SECRET=SECRET, HEARSAY_DATA_DIR="data")
    together(*pods)
    assert not any("same key" in each.log() for each in pods)
    for i, each in enumerate(pods):
        each.stop(signal.SIGKILL)
        each.move("lan", f"192.0.2.{101 + i}")
    for each in pods:
        each.start(HEARSAY_SEEDS="tcp://peers:7400", HEARSAY_SECRET=SECRET, HEARSAY_DATA_DIR="data")
    until(lambda: "the seed tcp://peers:7400 does not answer: tried tcp://192.0.2.1:7400" in pods[0].log())
    names(peers=[each.address for each in pods])
    together(*pods)


def test_a_later_lookup_joins_two_clusters():
    pods = replicas(4)
    names(left=["192.0.2.1"], right=["192.0.2.3"])
    for each, name in zip(pods, ("left", "left", "right", "right")):
        each.start("--seed", f"tcp://{name}:7400", HEARSAY_SECRET=SECRET)
    together(*pods[:2])
    together(*pods[2:])
    names(left=["192.0.2.1", "192.0.2.3"])
    together(*pods)


def test_a_name_server_that_hangs_delays_nothing():
    alpha, beta = replicas(2)
    with open("resolv.conf", "a") as settings:
        settings.write("options timeout:30 attempts:5\n")  # much longer than any wait of this test
    silent = "import signal, socket; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('127.0.0.1', 53)); print('up', flush=True)\n" \
             "s.recv(512); print('asked', flush=True); signal.pause()"
    beta.launch(sys.executable, "-c", silent)
    until(lambda: "up" in beta.log())
    alpha.start(HEARSAY_SECRET=SECRET)
    names(alpha=[alpha.address])
    beta.start("--seed", "tcp://hangs:7400", "tcp://alpha:7400", "--advertise", "tcp://hangs-too:7400", HEARSAY_SECRET=SECRET)
    until(lambda: "asked" in beta.log())
    together(alpha, beta)
    assert beta.stop() == 0
    assert "cannot be resolved" not in beta.log()  # the lookups were still running


def test_a_name_that_does_not_exist_yet_is_reported_and_used_later():
    alpha, beta = replicas(2)
    alpha.start(HEARSAY_SECRET=SECRET)
    beta.start("--seed", "tcp://alpha:7400", HEARSAY_SECRET=SECRET)
    until(lambda: "the seed tcp://alpha:7400 does not answer: the name alpha cannot be resolved" in beta.log())
    names(alpha=[alpha.address])
    together(alpha, beta)
    assert beta.log().count("cannot be resolved") == 1


def test_a_node_announces_the_address_of_its_name_and_never_the_name():
    alpha, beta = replicas(2)
    for more in ("192.0.2.20", "192.0.2.30"):
        beta.sh("ip", "address", "add", f"{more}/24", "dev", "lan")
    names(beta=["127.0.1.1"])  # as on Debian
    alpha.start(HEARSAY_SECRET=SECRET)
    beta.start("--seed", "tcp://192.0.2.1:7400", "--advertise", "tcp://beta:7400", HEARSAY_SECRET=SECRET)
    together(alpha, beta)
    until(lambda: "Check /etc/hosts" in beta.log())
    for address in ("192.0.2.2", "192.0.2.20", "192.0.2.30"):
        names(beta=[address])
        until(lambda: alpha.members()[beta.name]["endpoint"].rpartition("/")[0], f"tcp://{address}:7400")
    together(alpha, beta)


def test_nodes_on_a_lan_find_their_own_cluster_only():
    *ours, other_cluster, other_secret, unasked = replicas(6)
    for each in ours:
        each.start("--seed", "lan", HEARSAY_SECRET=SECRET)
    other_cluster.start("--seed", "lan", "--cluster", "other", HEARSAY_SECRET=SECRET)
    other_secret.start("--seed", "lan", HEARSAY_SECRET=other_secret("keys", "secret")["secret"])
    unasked.start(HEARSAY_SECRET=SECRET)
    together(*ours)
    until(lambda: all("no other node of this cluster is heard" in each.log() for each in (other_cluster, other_secret)))
    for each in (other_cluster, other_secret, unasked):
        assert each.alive() == [each.name] and "handshake" not in each.log()
    assert not unasked.sh("ss", "--udp", "--all", "--no-header")


def test_machines_with_invitations_find_each_other_on_another_lan():
    alpha, beta = replicas(2)
    alpha("keys", "init")
    alpha.start()
    beta.start("--join", alpha.invite())
    together(alpha, beta)
    for i, each in enumerate((alpha, beta)):
        each.stop()
        each.move("lan", f"169.254.7.{i + 1}")  # a cable without a router
    for each in (alpha, beta):
        each.start("--seed", "lan")
    together(alpha, beta)


FORGER = """
import os, socket, struct, time
group = socket.inet_aton("239.255.74.0") + socket.inet_aton("192.0.2.3")
udp, door = socket.socket(type=socket.SOCK_DGRAM), socket.create_server(("", 8000))
udp.bind(("", 7400))
udp.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, group)
udp.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, group[4:])
heard = udp.recv(100)
udp.sendto(heard[:7] + struct.pack("<H", 8000) + heard[9:], ("239.255.74.0", 7400))
door.accept()[0].sendall(os.urandom(500))
print("dialled", flush=True)
for port in range(10000, 60000):
    for data in (heard[:7] + struct.pack("<H", port) + heard[9:], os.urandom(port % 1400), heard[:port % 17]):
        udp.sendto(data, ("239.255.74.0", 7400))
    time.sleep(0.001)  # sets the rate of the flood
"""


def test_forged_beacons_admit_nobody_and_keep_nobody_out():
    alpha, beta, forger = replicas(3)
    alpha.start("--seed", "lan", "--metrics", "9464", HEARSAY_SECRET=SECRET)
    begin = time.monotonic()
    forger.launch(sys.executable, "-c", FORGER)
    until(lambda: "dialled" in forger.log())
    beta.start("--seed", "lan", HEARSAY_SECRET=SECRET)
    together(alpha, beta)
    assert forger.process.poll() is None or time.monotonic() > begin + PATIENCE
    metrics = alpha.sh("curl", "--silent", "--noproxy", "*", "127.0.0.1:9464/metrics")
    counted = dict(line.split() for line in metrics.splitlines() if line[0] != "#")
    assert counted["hearsay_peers"] == "1"
    assert int(counted["hearsay_dials_total"]) < 100 + 10 * (time.monotonic() - begin)  # for 1000 beacons a second


if __name__ == "__main__":
    main(globals())
