# SPDX-License-Identifier: BSL-1.0
"""Real servers with the module, on loopback. REDIS_SERVER, REDIS_MODULE and REDIS_FAULTS name the files."""
import functools
import os
import pathlib
import struct
import subprocess
import tempfile
import unittest

import redis

import support

until = functools.partial(support.until, patience=120)


class Server:
    def __init__(self, *arguments, config=(), module=True, faults=False):
        self.temporary = tempfile.TemporaryDirectory(prefix="hearsay-test-")
        self.folder = pathlib.Path(self.temporary.name)
        self.port, self.endpoint = support.free_port(), f"tcp://127.0.0.1:{support.free_port()}"
        self.arguments, self.config, self.module = list(arguments), list(config), module
        self.process = None
        self.client = redis.Redis("127.0.0.1", self.port, decode_responses=True, socket_timeout=120)
        self.raw = redis.Redis("127.0.0.1", self.port, decode_responses=True, socket_timeout=120)
        self.raw.response_callbacks.clear()
        self.preload = os.environ.get("REDIS_PRELOAD", "")
        if faults:
            self.preload += " " + os.environ["REDIS_FAULTS"]
            (self.folder / "faults").write_bytes(bytes(32))

    def faults(self, clock=0, slept=0, disk_hangs=False, ran=0):
        """Sets the lead of its clock and the times that it has slept and run, in seconds, and stops its disk; see faults.cpp."""
        with open(self.folder / "faults", "r+b") as file:
            file.write(struct.pack("qqqq", clock, slept, disk_hangs, ran))

    def start(self):
        self.launch()
        until(self.answers)
        return self

    def launch(self):
        command = [os.environ["REDIS_SERVER"], "--bind", "127.0.0.1", "--port", str(self.port), "--save", "", *self.config]
        if self.module:
            command += ["--loadmodule", os.environ["REDIS_MODULE"], "listen", self.endpoint, *self.arguments]
        with open(self.folder / "log", "w") as log:
            self.process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log,
                                            env={**os.environ, "LD_PRELOAD": self.preload})

    def answers(self):
        if self.process.poll() is not None:
            self.process = None
            raise RuntimeError((self.folder / "log").read_text())
        try:
            return self("PING") == "PONG"
        except redis.ConnectionError:
            return False

    def kill(self):
        if self.process:
            code = self.process.poll()
            self.process.kill()
            self.process.wait()
            self.process = None
            assert not code, f"status {code}: " + (self.folder / "log").read_text()
        self.client.connection_pool.disconnect()
        self.raw.connection_pool.disconnect()

    def close(self):
        with self.temporary:
            self.kill()

    def __call__(self, *words):
        """Sends a command, given as words or as one line. Returns an error as text."""
        try:
            return self.raw.execute_command(*(words[0].split() if len(words) == 1 else words))
        except redis.ResponseError as error:
            return f"error: {error}"

    def value(self, key):
        kind = self("TYPE", key)
        if kind == "set":
            return set(self("SMEMBERS", key))
        if kind in ("hash", "zset"):
            pairs = self("HGETALL", key) if kind == "hash" else self("ZRANGE", key, 0, -1, "WITHSCORES")
            return dict(zip(pairs[::2], pairs[1::2]))
        return self("GET", key)

    def content(self):
        return {key: (self("TYPE", key), self.value(key), self("PEXPIRETIME", key)) for key in self("KEYS *")}


class Case(unittest.TestCase):
    maxDiff = None

    def server(self, *arguments, **options):
        made = Server(*arguments, **options)
        self.addCleanup(made.close)
        return made.start()

    def cluster(self, count, *arguments, **options):
        servers = [Server(*arguments, **options) for _ in range(count)]
        for each in servers:
            self.addCleanup(each.close)
            for other in servers:
                each.arguments += ["seed", other.endpoint]
            each.start()
        return servers

    def settle(self, servers):
        """Connects all servers, and waits until they have all writes and show the same."""
        for each in servers:
            each("HEARSAY.ONLINE yes")
        marks = [f"s:mark:{os.urandom(8).hex()}" for _ in servers]
        for each, mark in zip(servers, marks):
            each("SET", mark, 1)
        until(lambda: all(each("EXISTS", *marks) == len(marks) for each in servers))
        servers[0]("DEL", *marks)

        def differences():
            first, *others = (each.content() for each in servers)
            return [(key, first.get(key), other.get(key)) for other in others for key in {*first, *other}
                    if first.get(key) != other.get(key)]
        until(differences, [])
