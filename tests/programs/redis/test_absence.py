# SPDX-License-Identifier: BSL-1.0
"""Expired keys while a server is away for longer than the list of members keeps it."""
from servers import Case, until
from test_trouble import statuses, stored

hour = 3600


def await_absence(server):
    """No command shows an absence while the list of members still has its server."""
    until(lambda: any(b"redis.absences" in each.read_bytes() for each in server.folder.glob("hearsay/state.sqlite*")))


class Absence(Case):
    def pair(self):
        self.passed = 0
        a = self.server("name", "a", faults=True)
        b = self.server("name", "b", "seed", a.endpoint, faults=True)
        a("HSET session user ada"), a("INCRBY quota 100"), a("SET token abc")
        a("EXPIRE session 600"), a("EXPIRE quota 600"), a("EXPIRE token 600")
        a("SET early 1 EX 30")
        self.settle([a, b])
        self.let_pass(100, a, b)
        until(lambda: (stored(a), stored(b)), (3, 3))  # so each has looked at the other one
        return a, b

    def let_pass(self, seconds, *servers):
        self.passed += seconds
        for each in servers:
            each.faults(ran=self.passed)

    def outlast_the_member(self, server, *others):
        """Lets time pass until the server frees a key that has come later, so it no longer waits for everybody."""
        most = stored(server)

        def frees_a_key():
            nonlocal most
            most += 1
            until(lambda: server("SET", f"later{self.passed}", 1, "EX", 1), "OK")  # a jump makes the disk look slow for a moment
            until(lambda: server("HEARSAY.SYNC 1 60000"), 1)
            self.let_pass(3 * hour, server, *others)
            return stored(server) < most
        until(frees_a_key)

    def assert_all_kept(self, *servers):
        until(lambda: [each("SET ready 1") for each in servers], ["OK"] * len(servers))
        self.settle(servers)
        self.assertEqual([servers[0].value(key) for key in ("session", "quota", "token")], [{"user": "ada"}, "100", "abc"])

    def cut_and_heal(self, asleep):
        a, b = self.pair()
        b("HEARSAY.ONLINE no")
        self.assertEqual((a("PERSIST session"), a("PERSIST quota"), b("PERSIST token")), (1, 1, 1))
        self.assertEqual((a("HEARSAY.SYNC 1 60000"), b("HEARSAY.SYNC 1 60000")), (1, 1))
        self.let_pass(asleep, a, b)
        until(lambda: (statuses(a).get("b", "dead"), statuses(b).get("a", "dead")), ("dead", "dead"))
        self.outlast_the_member(a, b)
        self.outlast_the_member(b, a)
        self.assert_all_kept(a, b)

    def test_a_server_that_is_cut_off_frees_no_key_that_the_other_side_keeps_alive(self):
        self.cut_and_heal(asleep=0)

    def test_nor_does_one_that_wakes_up_alone(self):
        self.cut_and_heal(asleep=100 * hour)

    def test_nor_does_one_that_starts_alone_after_all_have_shut_down(self):
        a, b = self.pair()
        for each in a, b:
            each.process.terminate()
            self.assertEqual(each.process.wait(), 0)
            each.kill()
        self.assertEqual((a.start()("PERSIST session"), a("PERSIST quota"), a("PERSIST token")), (1, 1, 1))
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        a.kill()
        self.let_pass(100 * hour, a, b)
        await_absence(b.start())
        self.outlast_the_member(b, a)
        self.assert_all_kept(a.start(), b)

    def test_nor_does_one_that_gets_the_list_of_members_long_before_the_keys(self):
        a, b = self.pair()
        a("HEARSAY.ONLINE no")
        for key in ("session", "quota", "token"):
            b("PERSIST", key)
        for each in range(200):
            b("SET", each, "x" * 100_000)
        self.assertEqual(b("HEARSAY.SYNC 1 60000"), 1)
        b.kill()
        b.start()  # so its announcements no longer name the process that has written
        until(lambda: (statuses(a)["b"], statuses(b)["a"]), ("dead", "dead"))
        self.outlast_the_member(a, b)
        self.outlast_the_member(b, a)
        a("HEARSAY.ONLINE yes")
        until(lambda: a("EXISTS 0 199"), 2)
        b("DEL", *range(200))
        self.assert_all_kept(a, b)

    def test_nor_does_one_that_was_down_while_a_third_server_missed_the_other_side(self):
        a, b = self.pair()
        c = self.server("name", "c", "seed", a.endpoint, faults=True)
        self.let_pass(0, c)
        self.settle([a, b, c])
        c.kill()
        a("HSET cart user ann"), a("EXPIRE cart 600")
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)
        a.kill()
        self.assertEqual((b("PERSIST cart"), b("HEARSAY.SYNC 1 60000")), (1, 1))
        b.kill()
        await_absence(c.start())
        self.outlast_the_member(c, a, b)
        self.settle([a.start(), c])
        self.outlast_the_member(a, b, c)
        self.settle([a, b.start(), c])
        self.assertEqual([each.value("cart") for each in (a, b, c)], [{"user": "ann"}] * 3)

    def test_a_server_that_is_back_keeps_no_keys(self):
        a, b = self.pair()
        b.kill()
        until(lambda: statuses(a)["b"], "dead")
        self.outlast_the_member(a, b)
        b.start()
        until(lambda: self.let_pass(100, a, b) or (stored(a), stored(b)), (0, 0))

    def test_nor_does_one_that_is_forgotten_right_after_its_shutdown(self):
        a, b = self.pair()
        b.process.terminate()
        until(lambda: a("HEARSAY.FORGET b"), "OK")
        self.let_pass(1000, a)
        until(lambda: (sorted(statuses(a)), stored(a)), (["a"], 0))

    def test_a_new_server_waits_for_a_lost_one_too_until_that_is_forgotten(self):
        a, b = self.pair()
        b.kill()
        until(lambda: statuses(a)["b"], "dead")
        self.outlast_the_member(a)
        c = self.server("name", "c", faults=True)
        c.kill()
        c.arguments += ["seed", a.endpoint]
        self.let_pass(0, c)
        self.settle([a, c.start()])
        self.outlast_the_member(c, a)
        self.assertEqual(statuses(c)["b"], "dead")
        self.assertGreaterEqual(stored(c), 3)
        self.assertEqual(c("HEARSAY.FORGET b"), "OK")
        until(lambda: [(sorted(statuses(each)), stored(each)) for each in (a, c)], [(["a", "c"], 0)] * 2)

    def test_a_restart_keeps_no_further_keys_for_a_dead_server(self):
        a, b = self.pair()
        b.kill()
        await_absence(a)
        a("SET unknown 1 EX 1")
        self.assertEqual(a("HEARSAY.SYNC 1 60000"), 1)
        a.kill()
        self.outlast_the_member(a.start())
        until(lambda: self.let_pass(100, a) or stored(a), 3)

    def test_a_dead_server_that_returns_only_to_shut_down_keeps_no_keys(self):
        a, b = self.pair()
        b.kill()
        await_absence(a)
        self.let_pass(1000, a, b)
        b.start().process.terminate()
        self.assertEqual(b.process.wait(), 0)
        until(lambda: (statuses(a)["b"], stored(a)), ("left", 0))

    def test_a_server_that_has_shut_down_keeps_no_keys_for_long(self):
        a, b = self.pair()
        a("SET probe 1 EX 1")
        self.assertEqual(a("HEARSAY.SYNC 2 60000"), 2)
        self.let_pass(40, a, b)
        b.faults(ran=self.passed + 40)  # so only its last announcement lets the probe go
        b.process.terminate()
        self.assertEqual(b.process.wait(), 0)
        until(lambda: statuses(a)["b"], "left")
        self.let_pass(200, a)
        until(lambda: stored(a), 3)  # it has seen that b has left, before the days below pass within a second
        self.outlast_the_member(a)
        until(lambda: (sorted(statuses(a)), stored(a)), (["a"], 0))
