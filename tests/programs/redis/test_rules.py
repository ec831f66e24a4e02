# SPDX-License-Identifier: BSL-1.0
"""The rules of docs/operating/redis.md, one by one."""
import socket
import threading

import redis
from servers import Case, until

LATE = 4_000_000_000_000

# What both servers have, what one and then the other does while they are apart, and the value and deadline in the end.
CONFLICTS = [
    ("", "SET K a", "SET K b", "b", -1),
    ("SET K 100", "INCRBY K 5", "DECR K", "104", -1),
    ("INCRBY K 100", "INCRBY K 5", "DEL K", "5", -1),
    ("INCRBY K 100", "INCRBY K 5", "SET K 10", "15", -1),
    ("", "INCR K", "SET K word", "word", -1),
    ("", "INCRBY K 9223372036854775807", "INCR K", "9223372036854775808", -1),
    ("SET K old", "SET K new", "DEL K", "new", -1),
    ("SADD K a b", "SADD K a", "SREM K a b", {"a"}, -1),
    ("SADD K a b", "SREM K a", "SREM K b", None, -2),
    ("HSET K a 1 b 2", "HINCRBY K a 2;HSET K c 3", "HINCRBY K a 4;HDEL K b", {"a": "7", "c": "3"}, -1),
    ("ZADD K 1 a 2 b", "ZINCRBY K 0.25 a", "ZINCRBY K 2 a;ZREM K b", {"a": "3.25"}, -1),
    ("", "HSET K a 1", "SADD K a", {"a": "1"}, -1),
    ("SET K a", f"PEXPIREAT K {LATE + 9}", f"PEXPIREAT K {LATE}", "a", LATE + 9),
    (f"SET K a PXAT {LATE + 9}", f"PEXPIREAT K {LATE}", "", "a", LATE),
    ("SET K a", "PERSIST K", "EXPIRE K 100", "a", -1),
    ("", "SADD K a;EXPIRE K 100", "SADD K b", {"a", "b"}, -1),
    ("", "SET K a EX 100", "SET K b", "b", -1),
    ("", f"SET K 0 NX PXAT {LATE};INCR K", f"SET K 0 NX PXAT {LATE};INCR K", "2", LATE),
]


class Rules(Case):
    def test_concurrent_writes(self):
        a, b = both = self.cluster(2)

        def play(server, column):
            for number, row in enumerate(CONFLICTS):
                for line in filter(None, row[column].split(";")):
                    self.assertNotIn("error", str(server(line.replace(" K", f" k{number}"))))
            server("HEARSAY.SYNC 1 60000")
        play(a, 0)
        self.settle(both)
        b("HEARSAY.ONLINE no")
        play(a, 1)
        a("SET tick 1 PX 20")
        until(lambda: a("GET tick"), None)  # so that the clock has moved on
        play(b, 2)
        self.settle(both)
        for number, row in enumerate(CONFLICTS):
            self.assertEqual((a.value(f"k{number}"), a(f"PEXPIRETIME k{number}")), row[3:], row)

    def test_an_extension_finds_its_content_and_a_new_key_does_not(self):
        a, b = both = self.cluster(2)
        a("HSET session user ada"), a("INCRBY window 7")
        self.settle(both)
        b("HEARSAY.ONLINE no")
        a("PEXPIRE session 200"), a("PEXPIRE window 200"), b("EXPIRE session 1000")
        until(lambda: a("EXISTS session window"), 0)
        a("INCR window")
        self.settle(both)
        self.assertEqual((a.value("session"), b("GET window"), b("TTL window")), ({"user": "ada"}, "1", -1))

    def test_getdel_loses_no_increment(self):
        a, b = both = self.cluster(2)
        writer = threading.Thread(target=lambda: [a("INCR n") for _ in range(5000)])
        writer.start()
        taken = 0
        while writer.is_alive():
            taken += int(b("GETDEL n") or 0)
        self.settle(both)
        self.assertEqual(taken + int(b("GET n") or 0), 5000)

    def test_others_see_transactions_and_scripts_whole(self):
        a, b = both = self.cluster(2)
        self.settle(both)
        for _ in range(500):
            a.client.pipeline().decrby("from", 3).incrby("to", 3).execute()
            a("EVAL", "redis.call('decr', 'from') return redis.call('incr', 'to')", 0)
            self.assertEqual(sum(int(each or 0) for each in b("MGET from to")), 0)
        until(lambda: b("GET to"), "2000")

    def test_watch_notices_other_servers(self):
        a, b = self.cluster(2)
        with b.client.pipeline() as watching:
            watching.watch("k")
            a("SET k theirs")
            until(lambda: b("GET k"), "theirs")
            watching.multi()
            self.assertRaises(redis.WatchError, watching.set("k", "mine").execute)

    def test_nothing_stays_local_without_a_word(self):
        a, b = self.cluster(2, "prefix", "s:")
        self.assertEqual((a("LPUSH list x y"), a("BLPOP list 1"), a("MSET own 1 s:k 2")), (2, ["list", "y"], "OK"))
        for line in ["LPUSH s:l x", "XADD s:x * a b", "XGROUP CREATE s:x g $ MKSTREAM", "PFADD s:p a", "SETBIT s:k 1 1",
                     "RENAME list s:l", "SORT list ALPHA STORE s:l", "MOVE s:k 1", "COPY s:k s:c DB 1", "SWAPDB 0 1", "FLUSHALL",
                     "FLUSHDB", "REPLICAOF NO ONE", "SETRANGE s:k 4194304 x", "ZINCRBY s:z inf a", "HEARSAY.WRITE",
                     "HEARSAY.WRITE SET", "HEARSAY.WRITE EVAL x 0", "SET s:k " + "x" * (4 * 2**20 + 1)]:
            self.assertIn("hearsay: ", str(a(line)), line[:40])
        self.assertIn("database 0", a("EVAL", "redis.call('select', 1) return redis.call('set', 's:k', 1)", 0))
        a("SET", "s:large", "x" * 4 * 2**20)
        until(lambda: b("STRLEN s:large"), 4 * 2**20)
        self.assertEqual((sorted(b("KEYS *")), a("GET s:k")), (["s:k", "s:large"], "2"))

    def test_getdel_of_another_type_is_answered(self):
        a = self.server("prefix", "s:")
        for key in ("s:k", "own"):
            a("SADD", key, 1)
            for line in (f"GETDEL {key}", f"GETSET {key} 1", f"SET {key} 1 GET"):
                self.assertIn("WRONGTYPE", a(line))

    def test_flush_with_its_switch(self):
        a, b = both = self.cluster(2, "flush", "yes")
        a("MSET x 1 y 2")
        self.settle(both)
        b("FLUSHALL")
        until(lambda: a("DBSIZE"), 0)

    def test_evicted_keys_stay_elsewhere_and_return_with_a_write(self):
        a, b = self.cluster(2)
        a("INCRBY n 41")
        a("CONFIG SET maxmemory-policy allkeys-random maxmemory 1")
        until(lambda: a("DBSIZE"), 0)
        self.assertIn("maxmemory", a("SET other 1"))
        self.assertIn("for the module itself", a("HEARSAY.REMOVE SET other 1"))
        self.assertEqual(a("EVAL", "redis.call('del', 'k') return redis.call('set', 'k', 1)", 0), "OK")  # no script stops halfway
        a("CONFIG SET maxmemory 0")
        self.assertEqual(a("INCR n"), 42)
        until(lambda: b("GET n"), "42")

    def test_an_evicted_key_or_a_flush_splits_no_script(self):
        for step in ("'incr', 'evicted'", "'flushall'"):
            a = self.server("flush", "yes", "delay", "1000", config=["--busy-reply-threshold", "500"])
            a("INCRBY evicted 41")
            a("CONFIG SET maxmemory-policy allkeys-random maxmemory 1")
            until(lambda: a("DBSIZE"), 0)
            a("CONFIG SET maxmemory 0")
            self.assertEqual(a("INCR evicted"), 42)  # also if the first write has not left its window
            a("CONFIG SET maxmemory 1")
            until(lambda: a("DBSIZE"), 0)
            a("CONFIG SET maxmemory 0")
            self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
            with socket.create_connection(("127.0.0.1", a.port)) as stuck:
                stuck.sendall(f"""EVAL "redis.call('incr', 'half') redis.call({step}) while true do end" 0\r\n""".encode())
                until(lambda: "BUSY" in a("PING"))
                a.kill()
            self.assertEqual(a.start()("MGET half evicted"), [None, "42"])

    def test_statistics_and_notifications_are_those_of_plain_redis(self):
        def play(server):
            server("CONFIG SET notify-keyspace-events EAm")
            with server.client.pubsub() as listener:
                listener.psubscribe("__keyevent*")
                listener.get_message(timeout=120)
                for line in ("GET k;SET k 1 EX 600;SETEX k 600 2;GET k;INCR n;INCRBYFLOAT n 0.5;APPEND k x;EXPIRE n 600;HSET h a 1;"
                             "HSETNX h b 1;HINCRBYFLOAT h a 1;SADD s a;SREM s a;ZADD z GT 1 a;ZINCRBY z 1 a;RENAME k l;DEL l;"
                             "PUBLISH __keyevent end").split(";"):
                    server(line)
                events = []
                while (message := listener.get_message(timeout=120))["data"] != "end":
                    events.append((message["channel"], message["data"]))
            stats = server.client.info("stats")
            return stats["keyspace_hits"], stats["keyspace_misses"], events
        self.assertEqual(play(self.server()), play(self.server(module=False)))

    def test_a_write_that_changes_nothing_aborts_no_transaction(self):
        a = self.server()
        a("SET k 1")
        with a.client.pipeline() as watching:
            watching.watch("k")
            self.assertIsNone(a("SET k 2 NX"))
            watching.multi()
            self.assertEqual(watching.incr("k").execute(), [2])

    def test_rights_of_users_hold(self):
        a = self.server()
        a("ACL SETUSER ada on >pw ~mine:* +@all -sadd")
        with redis.Redis("127.0.0.1", a.port, username="ada", password="pw") as ada:
            self.assertTrue(ada.set("mine:k", 1))
            self.assertRaises(redis.ResponseError, ada.set, "other", 1)
            self.assertRaises(redis.ResponseError, ada.sadd, "mine:s", 1)
        self.assertEqual(a("KEYS *"), ["mine:k"])
