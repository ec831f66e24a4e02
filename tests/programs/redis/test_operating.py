# SPDX-License-Identifier: BSL-1.0
"""Restarts, files, replicas and keys."""
import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile

import redis
from servers import Case, Server, until
from support import remove_in_use


def first_answer(starting, peer, command):
    """Starts a server, and sends it a command while its peer is still stopped."""
    peer.process.send_signal(signal.SIGSTOP)
    starting.launch()
    until(lambda: "eady to accept" in (starting.folder / "log").read_text())
    with socket.create_connection(("127.0.0.1", starting.port)) as early:
        early.sendall(command + b"\r\n")
        peer.process.send_signal(signal.SIGCONT)
        return early.recv(100)


class Operating(Case):
    def agent(self, beside, *options):
        """Starts an agent in the cluster of a server. Returns a function that runs a command there."""
        command = [os.environ["HEARSAY"], "--ipc", beside.folder / "ipc/agent", "--keys", beside.folder / "keys"]
        agent = self.enterContext(subprocess.Popen([*command, "agent", "--seed", beside.endpoint, *options], stdout=subprocess.DEVNULL))
        self.addCleanup(agent.kill)
        return lambda *words: subprocess.run([*command, *words], check=True, stdout=subprocess.DEVNULL)

    def test_no_deleted_key_returns_from_the_files_of_redis(self):
        for config in ([], ["--appendonly", "yes"]):
            a, b = both = self.cluster(2, config=config)
            a("MSET here 1 there 1"), a("INCR n"), a("BGSAVE")
            until((a.folder / "dump.rdb").exists)
            a("DEL here"), a("INCR n")
            self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)
            self.settle(both)
            a.kill()
            b("DEL there")
            self.assertEqual(a.start()("MGET here n"), [None, "2"])
            self.settle(both)
            self.assertEqual(a("KEYS *"), ["n"])

    def test_a_server_that_returns_catches_up_before_it_answers(self):
        a = self.server()
        b = self.server("seed", a.endpoint)
        for returning, other in ((b, a), (a, b)):  # with a seed, and without
            other("SET login ada")
            self.settle([a, b])
            self.assertEqual(other("HEARSAY.SYNC 2 60000"), 2)
            returning.kill()
            other("DEL login")
            self.assertEqual(other("HEARSAY.SYNC 1 60000"), 1)
            self.assertEqual(first_answer(returning, other, b"EXISTS login"), b":0\r\n")

    def test_so_does_a_new_one(self):
        a = self.server()
        a("SET login ada")
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        b = Server("seed", a.endpoint)
        self.addCleanup(b.close)
        self.assertEqual(first_answer(b, a, b"DEL login"), b":1\r\n")

    def test_a_server_says_that_it_has_not_caught_up(self):
        a = self.server()
        self.assertEqual(a.client.info("hearsay")["hearsay_caught_up"], 1)
        a.process.send_signal(signal.SIGSTOP)
        b = self.server("seed", a.endpoint)
        self.assertEqual(b.client.info("hearsay")["hearsay_caught_up"], 0)
        a.process.send_signal(signal.SIGCONT)
        until(lambda: b.client.info("hearsay")["hearsay_caught_up"], 1)

    def test_a_server_has_caught_up_only_when_it_shows_the_keys(self):
        a = self.server()
        a("SET login ada")
        a.process.send_signal(signal.SIGSTOP)
        b = self.server("seed", a.endpoint)
        b("CLIENT PAUSE 100000 WRITE")  # so the module can show nothing, as behind many other keys
        a.process.send_signal(signal.SIGCONT)
        until(lambda: a("HEARSAY.SYNC 2 1000"), 2)
        self.server("seed", b.endpoint)  # this returns when it has caught up, for which it needs a node that has
        self.assertEqual([b.client.info("hearsay")[f"hearsay_{each}"] for each in ("stored_keys", "caught_up")], [1, 0])
        b("CLIENT UNPAUSE")
        until(lambda: b.client.info("hearsay")["hearsay_caught_up"], 1)
        self.assertEqual(b("GET login"), "ada")

    def test_a_failed_handover_is_logged(self):
        a = self.server()
        b = self.server("seed", a.endpoint)
        self.settle([a, b])
        a.kill()
        b("SET order 1")
        b.process.terminate()
        self.assertEqual(b.process.wait(), 0)
        self.assertIn("the handover has failed", (b.folder / "log").read_text())

    def test_clients_that_leave_a_sync_free_their_places(self):
        a = self.server()
        with contextlib.ExitStack() as clients:
            for _ in range(256):
                clients.enter_context(socket.create_connection(("127.0.0.1", a.port))).sendall(b"HEARSAY.SYNC 2 3600000\r\n")
            until(lambda: a.client.info("clients")["blocked_clients"], 256)
            self.assertIn("256 clients", a("HEARSAY.SYNC 1 1000"))
        until(lambda: a("HEARSAY.SYNC 1 1000"), 1)

    def test_only_administrators_administer(self):
        a = self.server()
        for rules, allowed in (("+@all -@admin -@dangerous", False), ("(+@all -@admin)", False), ("+@all", True),
                               ("+hearsay.keys +hearsay.online +hearsay.forget +eval", True)):
            self.assertEqual(a("ACL", "SETUSER", "ada", "reset", "on", ">pw", *([rules] if "(" in rules else rules.split())), "OK")
            with redis.Redis("127.0.0.1", a.port, username="ada", password="pw") as ada:
                for line in ("HEARSAY.KEYS INVITE", "HEARSAY.ONLINE maybe", "HEARSAY.FORGET x"):
                    for words in (line.split(), ["EVAL", "return redis.call(unpack(ARGV))", 0, *line.split()]):
                        with self.assertRaises(redis.ResponseError) as error:
                            ada.execute_command(*words)
                        refused = re.search("administrators|permission|can't run", str(error.exception))
                        self.assertEqual(not refused, allowed, (rules, error.exception))

    def test_a_server_that_shuts_down_keeps_its_last_write(self):
        a = self.server("delay", "1000", "keep-removals", "30")
        a("SET k 1")
        a.process.terminate()
        self.assertEqual(a.process.wait(), 0)
        self.assertEqual(a.start()("GET k"), "1")

    def test_existing_keys_need_a_decision(self):
        b = self.server()
        a = self.server("seed", b.endpoint, module=False)
        a("HSET h a 1"), a("EXPIRE h 1000"), a("ZADD z 1.5 a"), a("SAVE")
        before = a.content()
        a.kill()
        a.module = True
        self.assertRaisesRegex(RuntimeError, "existing adopt", a.start)
        a.arguments += ["existing", "adopt"]
        a.start()
        until(b.content, before)

    def test_so_do_those_of_a_new_prefix_or_a_lost_folder(self):
        a, b = both = self.cluster(2, "prefix", "s:")
        a("INCRBY s:n 10")
        self.settle(both)
        a("SET t:k precious"), a("SAVE")
        a.kill()
        a.arguments += ["prefix", "t:"]
        self.assertRaisesRegex(RuntimeError, "t:k", a.start)
        shutil.rmtree(a.folder / "hearsay")
        a.arguments += ["existing", "adopt"]
        a.start()
        b("INCR s:n")
        until(lambda: a("MGET s:n t:k"), ["11", "precious"])
        until(lambda: "same 'prefix'" in b("INFO hearsay"))

    def test_and_those_of_a_lost_database(self):
        a = self.server()
        a("SET k precious"), a("SAVE")
        a.kill()
        for each in a.folder.glob("hearsay/state.sqlite*"):
            each.unlink()
        self.assertRaisesRegex(RuntimeError, "existing adopt", a.start)
        a.arguments += ["existing", "adopt"]
        self.assertEqual(a.start()("GET k"), "precious")

    def test_a_server_starts_again_after_it_has_filled_an_emptied_folder(self):
        a = self.server()
        a("SET k 1"), a("SAVE")
        remove_in_use(a.folder / "hearsay")
        (a.folder / "hearsay").mkdir()
        until((a.folder / "hearsay/prefixes").exists)
        a.process.terminate()
        self.assertEqual(a.process.wait(), 0)
        a.kill()
        self.assertEqual(a.start()("GET k"), "1")

    def test_half_a_script_is_not_saved(self):
        a = self.server(config=["--busy-reply-threshold", "10"])
        with socket.create_connection(("127.0.0.1", a.port)) as stuck:
            stuck.sendall(b"""EVAL "redis.call('incr', 'half') while true do end" 0\r\n""")
            until(lambda: "BUSY" in a("PING"))
            with socket.create_connection(("127.0.0.1", a.port)) as other:
                other.sendall(b"SHUTDOWN NOSAVE\r\n")
                a.process.wait()
        self.assertIsNone(a.start()("GET half"))

    def test_no_write_gets_past_the_module(self):
        self.assertRaisesRegex(RuntimeError, "renamed flushall", self.server, config=["--rename-command", "FLUSHALL", "wipe"])
        running = self.server(module=False, config=["--enable-module-command", "yes"])
        self.assertIn("error", running("MODULE", "LOAD", os.environ["REDIS_MODULE"], "listen", running.endpoint))

    def test_wrong_arguments_are_named(self):
        for words in (["sead", "x"], ["prefix"], ["prefix", "s:*"], ["delay", "0"], ["seed", "nowhere"], ["join", "x"],
                      ["keep-removals", "0"], ["keys", "missing"]):
            self.assertRaisesRegex(RuntimeError, f"<hearsay>.*({'|'.join(words)})", self.server, *words)

    def test_a_replica_gets_all_writes(self):
        a, b = self.cluster(2, config=["--repl-diskless-sync-delay", "0"])
        replica = self.server(module=False, config=["--replicaof", "127.0.0.1", str(a.port)])
        a("SADD s first")
        until(lambda: replica("SCARD s"), 1)
        a("SADD s here"), a("CLIENT PAUSE 200 WRITE"), b("SADD s there")
        until(lambda: replica("SCARD s"), 3)

    def test_writes_are_refused_while_the_folder_is_gone(self):
        a = self.server()
        (a.folder / "hearsay").rename(a.folder / "moved")
        until(lambda: "cannot be saved" in a("SET k 1"))
        self.assertIn("cannot be saved", a("INFO hearsay"))
        (a.folder / "moved").rename(a.folder / "hearsay")
        until(lambda: a("SET k 2"), "OK")

    def test_each_connection_hears_of_discarded_writes_once(self):
        a = self.server()
        hearsay = self.agent(a)
        a("SET old 1")
        until(lambda: a("HEARSAY.SYNC 2 1000"), 2)
        a("HEARSAY.ONLINE no")
        a("SET first 1"), a.client.set("second", 1)
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        hearsay("drop", "redis")
        a("HEARSAY.ONLINE yes")
        self.assertIn("discarded", a("HEARSAY.SYNC 2 60000"))
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)
        with self.assertRaisesRegex(redis.ResponseError, "discarded"):
            a.client.execute_command("HEARSAY.SYNC", 2, 60000)
        a.raw.connection_pool.disconnect()
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)

    def test_an_agent_backs_up_more_keys_than_a_node_keeps_of_an_unknown_type(self):
        a = self.server()
        hearsay = self.agent(a, "--redis", "--data-dir", a.folder / "agent")
        for each in range(64):
            a("SET", each, "x" * 2**20)
        self.assertEqual(a("HEARSAY.SYNC 2 100000"), 2)
        hearsay("export", a.folder / "backup")
        a("DEL 7"), a("SET later 1")
        self.assertEqual(a("HEARSAY.SYNC 2 100000"), 2)
        hearsay("--timeout", "100", "restore", a.folder / "backup", "redis")
        until(lambda: (a("STRLEN 7"), a("DBSIZE")), (2**20, 64))

    def test_a_closed_cluster(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run([os.environ["HEARSAY"], "--keys", folder, "keys", "init"], check=True, capture_output=True)
        a = self.server("keys", folder)
        b = self.server("keys", "keys", "name", "beta", "join", a("HEARSAY.KEYS INVITE"))
        c = self.server("keys", "keys", "name", "gamma", "join", a("HEARSAY.KEYS INVITE"))
        b("SET k 1")
        until(lambda: a("GET k"), "1")

        def status():
            return {name: status for name, _, status in a("HEARSAY.MEMBERS")}.get("beta")
        until(status, "alive")
        self.assertEqual(a("HEARSAY.KEYS REVOKE beta"), 1)
        self.assertEqual(a("HEARSAY.SYNC 2 100000"), 2)
        self.assertEqual({name: status for name, _, status in c("HEARSAY.KEYS LIST")}["beta"], "revoked")
        until(status, "dead")

    def test_the_demo(self):
        demo = os.path.join(os.path.dirname(__file__), "../../../programs/redis/three_servers")
        shown = subprocess.run([demo, os.environ["REDIS_MODULE"]], check=True, capture_output=True, text=True).stdout
        self.assertEqual(shown.split("returns")[1].count("111"), 3, shown)
