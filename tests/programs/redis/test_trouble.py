# SPDX-License-Identifier: BSL-1.0
"""Wrong clocks, slow disks, and servers that are away."""
import signal
import threading
import time

from servers import Case, Server, until
from slow_link import slow_link


def stored(server):
    return server.client.info("hearsay")["hearsay_stored_keys"]


def statuses(server):
    return {name: status for name, _, status in server("HEARSAY.MEMBERS")}


def restart_with_clock(server, lead):
    server.kill()
    server.faults(clock=lead)
    server.start()


class Trouble(Case):
    def test_keys_return_when_a_clock_has_been_ahead(self):
        a, b = both = self.cluster(2, faults=True)
        a("HSET session user ada"), a("EXPIRE session 1800"), a("SET login ada EX 1800")
        self.settle(both)
        before = a.content()
        b.faults(clock=3600)
        self.assertEqual(b("EXISTS session login"), 0)
        self.assertRegex(b("HSET session seen 1"), "clock is (3599|3600) s ahead")
        self.assertEqual(b("SET other 1"), "OK")
        b("DEL other")
        b.faults(clock=0)
        self.settle(both)
        self.assertEqual(b.content(), before)

    def test_a_clock_that_jumps_back_ends_no_key_for_the_others(self):
        a, b = both = self.cluster(2, faults=True)
        a("HSET cart item 1")
        self.settle(both)
        b.faults(clock=-86400)
        b("EXPIRE cart 3600"), b("SET login ada EX 3600")
        b.faults(clock=0)
        self.settle(both)
        self.assertEqual([round(each(f"TTL {key}"), -2) for each in both for key in ("cart", "login")], [3600] * 4)

    def test_the_correction_of_a_fast_clock_extends_no_ttl(self):
        a, b = self.cluster(2, faults=True)
        restart_with_clock(b, 86400)
        b.faults(clock=0)
        b("SET login ada EX 3600")
        self.assertEqual(round(b("TTL login"), -2), 3600)

    def test_a_dead_server_does_not_outvote_a_corrected_clock(self):
        a, b = both = self.cluster(2, faults=True)
        for each in both + [a]:
            restart_with_clock(each, 3600)
        self.settle(both)
        b.kill()
        until(lambda: "dead" in statuses(a).values())
        a.faults(clock=0)
        until(lambda: "a jump of the wall clock" in a("INFO hearsay"))
        a("SET noticed 1")
        a.faults(slept=100)
        until(lambda: a("SET login ada EX 600") and round(a("TTL login"), -2), 600)

    def test_a_clock_that_stays_behind_shortens_no_ttl(self):
        a, b, slow = three = self.cluster(3, faults=True)
        a("HSET cart item 1"), a("MSET read 1 dated 1")
        self.settle(three)
        restart_with_clock(slow, -86400)
        until(lambda: slow("SET probe 1 EX 600") and slow("TTL probe") > 80_000)  # it has reached both others
        slow("HEARSAY.ONLINE no")
        in_an_hour = int(time.time()) + 3600
        for command in ("EXPIRE cart 3600", "GETEX read PX 3600000", f"EXPIREAT dated {in_an_hour}", "SETEX plain 3600 1",
                        "SET login ada EX 3600", "SET login eve KEEPTTL", f"SET fixed 1 EXAT {in_an_hour}", "SET last 1"):
            slow(command)
        slow("HEARSAY.ONLINE yes")
        until(lambda: a("GET last"), "1")
        keys = "cart", "read", "dated", "plain", "login", "fixed"
        self.assertEqual({key: round(a(f"TTL {key}") / 600) for key in keys}, dict.fromkeys(keys, 6))

    def test_a_clock_that_stays_ahead_replaces_no_key(self):
        a, b, fast = three = self.cluster(3, faults=True)
        a("HSET cart item 1"), a("EXPIRE cart 3600")
        self.settle(three)
        self.assertEqual(fast("HEARSAY.SYNC 1 60000"), 1)
        restart_with_clock(fast, 86400)
        until(lambda: "s ahead" in str(fast("HDEL cart none")))  # it has reached both others
        self.assertRegex(str(fast("HSET cart other 1")), r"clock is 86\d{3} s ahead")
        fast.faults(clock=0)
        self.assertEqual(fast("HSET cart other 1"), 1)
        until(lambda: a("HLEN cart"), 2)

    def test_a_clock_that_stays_ahead_removes_only_what_has_expired_everywhere(self):
        a, b = both = self.cluster(2, faults=True)
        a("SET short 1 EX 600"), a("SET long 1 EX 3000")
        self.settle(both)
        a.faults(slept=1000), b.faults(slept=4000)
        until(lambda: stored(b) < 2)
        self.assertEqual((a("GET long"), stored(b)), ("1", 1))

    def test_a_server_that_was_frozen_waits_for_extensions(self):
        a, b = both = self.cluster(2, faults=True)
        a("SET login ada EX 600"), a("SET early 1 EX 100")
        self.settle(both)
        a.faults(slept=200), b.faults(slept=200)
        until(lambda: (stored(a), stored(b)), (1, 1))
        a.process.send_signal(signal.SIGSTOP)
        b("HEARSAY.ONLINE no")
        b("EXPIRE login 3600")
        a.faults(slept=1000), b.faults(slept=1000)
        a.process.send_signal(signal.SIGCONT)
        until(lambda: "dead" in statuses(a).values())
        self.settle(both)
        self.assertEqual(a("GET login"), "ada")

    def test_a_server_that_is_gone_is_forgotten_until_it_returns(self):
        a = self.server("name", "a", faults=True)
        b = self.server("name", "b", "seed", a.endpoint, faults=True)
        gone = self.server("name", "gone", "seed", a.endpoint, faults=True)
        a("SET k 1 EX 600")
        self.settle([a, b, gone])
        self.assertIn("no server 'nobody'", a("HEARSAY.FORGET nobody"))
        self.assertIn("stop it", a("HEARSAY.FORGET a"))
        gone.kill()
        a.faults(slept=1000), b.faults(slept=1000)
        until(lambda: statuses(a)["gone"], "dead")
        self.assertEqual(stored(b), 1)
        until(lambda: a("HEARSAY.FORGET gone"), "OK")
        until(lambda: (sorted(statuses(b)), stored(b)), (["a", "b"], 0))
        gone.faults(slept=1000)
        gone.start()
        until(lambda: statuses(b).get("gone"), "alive")

    def test_a_server_that_has_shut_down_keeps_a_key_whose_ttl_it_extends_alone(self):
        a = self.server("name", "a", faults=True)
        b = self.server("name", "b", "seed", a.endpoint, faults=True)
        a("SET cart 1 EX 600"), a("SET early 1 EX 100")
        self.settle([a, b])
        a.faults(slept=200)
        for each in a, b:
            each.process.terminate()
            self.assertEqual(each.process.wait(), 0)
            each.kill()
        self.assertEqual((a.start()("PERSIST cart"), a("HEARSAY.SYNC 1 60000")), (1, 1))
        a.kill()
        b.faults(slept=1000)
        b.start()
        until(lambda: stored(b) < 2)  # it frees the key that had expired when a shut down
        self.assertEqual((statuses(b)["a"], stored(b)), ("left", 1))
        a.faults(slept=1000)
        a.start()
        until(lambda: (a("GET cart"), b("GET cart")), ("1", "1"))

        b("EXPIRE cart 100")
        a.process.terminate()
        self.assertEqual(a.process.wait(), 0)
        b.faults(slept=2000)
        until(lambda: b("HEARSAY.FORGET a"), "OK")
        until(lambda: (sorted(statuses(b)), stored(b)), (["b"], 0))

    def test_sharing_goes_on_when_a_clock_is_set_back(self):
        a, b = both = self.cluster(2, "delay", "300", faults=True)
        self.settle(both)
        b("SET first 1"), b("PING"), b("PING")  # its timer runs now
        b.faults(clock=-3600)
        b("INCR there"), a("INCR here")
        until(lambda: (a("GET there"), b("GET here")), ("1", "1"))

    def test_writers_wait_for_a_slow_disk(self):
        a = self.server(faults=True)
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        a.faults(disk_hangs=True)
        a("INCR n")
        until(lambda: "disk does not answer" in (a.folder / "log").read_text())
        self.assertEqual((a("INCR n"), a("HEARSAY.SYNC 1 50")), (2, 0))
        answers = []
        writer = threading.Thread(target=lambda: answers.extend(a("SET", f"large{i}", f"{i:01000000}") for i in range(100)))
        writer.start()
        writer.join(3)
        waited = writer.is_alive()
        a.faults(disk_hangs=False)
        writer.join()
        self.assertEqual((waited, answers, a("HEARSAY.SYNC 1 60000")), (True, ["OK"] * 100, 1))

    def test_a_long_sync_counts_only_servers_that_have_saved(self):
        a, b = both = self.cluster(2, faults=True)
        self.settle(both)
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)
        b.faults(disk_hangs=True)
        a("INCR n")
        self.assertLess(a("HEARSAY.SYNC 2 1200"), 2)
        b.faults(disk_hangs=False)
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)

    def test_a_sync_also_waits_for_the_writes_from_before_a_restart(self):
        a, b = self.server(), Server()
        self.addCleanup(b.close)
        b.arguments += ["seed", a.endpoint, "advertise", self.enterContext(slow_link(b.endpoint))]
        self.settle([a, b.start()])
        for each in range(200):
            a("SET", each, "x" * 5000)
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        a.kill()
        self.assertEqual(a.start()("HEARSAY.SYNC 2 100000"), 2)
        a.kill()
        until(lambda: b("DBSIZE"), 200)

    def test_a_disk_that_stays_silent_ends_the_wait(self):
        a = self.server(faults=True)
        a.faults(disk_hangs=True)
        until(lambda: "disk does not answer" in a("SET", time.time_ns(), "x" * 100000))
        a.faults(disk_hangs=False)
        until(lambda: a("SET k 1"), "OK")
