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
from servers import Case, until


class Operating(Case):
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
            other.process.send_signal(signal.SIGSTOP)
            returning.launch()
            until(lambda: "eady to accept" in (returning.folder / "log").read_text())
            with socket.create_connection(("127.0.0.1", returning.port)) as early:
                early.sendall(b"EXISTS login\r\n")
                other.process.send_signal(signal.SIGCONT)
                self.assertEqual(early.recv(100), b":0\r\n")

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
        command = [os.environ["HEARSAY"], "--ipc", a.folder / "ipc/agent", "--keys", a.folder / "keys"]
        agent = self.enterContext(subprocess.Popen([*command, "agent", "--seed", a.endpoint], stdout=subprocess.DEVNULL))
        self.addCleanup(agent.kill)
        a("SET old 1")
        until(lambda: a("HEARSAY.SYNC 2 1000"), 2)
        a("HEARSAY.ONLINE no")
        a("SET first 1"), a.client.set("second", 1)
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        subprocess.run([*command, "drop", "redis"], check=True, capture_output=True)
        a("HEARSAY.ONLINE yes")
        self.assertIn("discarded", a("HEARSAY.SYNC 2 60000"))
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)
        with self.assertRaisesRegex(redis.ResponseError, "discarded"):
            a.client.execute_command("HEARSAY.SYNC", 2, 60000)
        a.raw.connection_pool.disconnect()
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)

    def test_a_closed_cluster(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run([os.environ["HEARSAY"], "--keys", folder, "keys", "init"], check=True, capture_output=True)
        a = self.server("keys", folder)
        b = self.server("keys", "keys", "name", "beta", "join", a("HEARSAY.KEYS INVITE"))
        b("SET k 1")
        until(lambda: a("GET k"), "1")

        def status():
            return {name: status for name, _, status in a("HEARSAY.MEMBERS")}.get("beta")
        until(status, "alive")
        self.assertEqual(a("HEARSAY.KEYS REVOKE beta"), 1)
        until(status, "dead")

    def test_the_demo(self):
        demo = os.path.join(os.path.dirname(__file__), "../../../programs/redis/three_servers")
        shown = subprocess.run([demo, os.environ["REDIS_MODULE"]], check=True, capture_output=True, text=True).stdout
        self.assertEqual(shown.split("returns")[1].count("111"), 3, shown)
