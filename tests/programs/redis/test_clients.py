# SPDX-License-Identifier: BSL-1.0
"""Clients in other languages, on three servers. The other tests use redis-py."""
import os
import pathlib
import subprocess

from servers import Case

HERE = pathlib.Path(__file__).parent


class Clients(Case):
    def test_hiredis(self):
        servers = self.cluster(3)
        benchmark = os.environ["REDIS_SERVER"].replace("-server", "-benchmark")  # is built on hiredis
        for each in servers:
            subprocess.run([benchmark, "-p", str(each.port), "-c", "2", "-n", "8000", "-P", "16", "INCR", "n"], check=True,
                           capture_output=True)
        self.settle(servers)
        sent = sum(each.client.info("commandstats")["cmdstat_incr"]["calls"] for each in servers)
        self.assertEqual(servers[0]("GET n"), str(sent))

    def test_javascript(self):
        subprocess.run([HERE / "../../harness/npm_install", HERE / "../.."], check=True)
        subprocess.run(["node", HERE / "clients.mjs", *(str(each.port) for each in self.cluster(3))], check=True, timeout=200)
