# SPDX-License-Identifier: BSL-1.0
"""Real agents store what jobs in Python write. After each success, the test destroys the nodes that the success does not need.

HEARSAY_SEED chooses the actions, and HEARSAY_STORM_SECONDS how long they go on.
"""
import contextlib
import json
import os
import random
import shutil
import signal
import subprocess
import tempfile
import time

import hearsay
from support import PATIENCE, free_port, line_of, process, scaled, script, until

JOB = """
    import os, sys, hearsay
    ending, token, megabytes, *seeds = sys.argv[1:]
    node = hearsay.Node(name="job", seeds=seeds, advertise="none", catch_up=0)
    node.map("data")[token] = "yes"
    for _ in range(int(megabytes)):
        node.map("data").update({f"filler {each}": os.urandom(25_000).hex() for each in range(20)})
        node.sync(2, 60)
    if ending == "leave":
        assert node.leave()
    elif ending != "exit":
        node.sync(ending if ending == "majority" else int(ending), 60)
    print("confirmed", flush=True)
    if ending != "exit":
        os._exit(0)
"""


class Agent:
    def __init__(self, folder, name):
        self.endpoint = f"tcp://127.0.0.1:{free_port()}"
        self.name, self.data, self.process = name, f"{folder}/{name}", None
        self.command = [os.environ["AGENT"], "--ipc", f"{folder}/{name}.ipc/agent", "--timeout", str(PATIENCE)]

    def start(self, seeds):
        options = ["--name", self.name, "--listen", self.endpoint, "--data-dir", self.data, *(f"--seed={each}" for each in seeds)]
        self.process = subprocess.Popen([*self.command, "agent", *options], stdout=subprocess.DEVNULL)
        until(lambda: subprocess.run([*self.command, "tags"], capture_output=True).returncode, 0)

    def run(self, *words):
        return subprocess.run([*self.command, *words], stdout=subprocess.PIPE, check=True).stdout

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
        self.process = None

    def destroy(self):
        self.kill()
        shutil.rmtree(self.data)


class Storm:
    def __init__(self, seed, folder, job):
        self.random, self.folder, self.job = random.Random(seed), folder, job
        self.agents = [Agent(folder, name) for name in ("a", "b", "c")]
        self.seeds = [each.endpoint for each in self.agents]
        self.confirmed, self.count = set(), 0

    def unique(self, word):
        self.count += 1
        return f"{word}{self.count}"

    def export(self, agent):
        file = f"{self.folder}/{self.unique('export')}"
        agent.run("export", file)
        return file

    def keys_of(self, agent):
        """Reads an export, because a command would open the object in the agent."""
        file = self.export(agent)
        with hearsay.Node() as empty:
            empty.import_from(file)
            os.remove(file)
            return {key for key in empty.map("data") if key.startswith("token")}

    def calm_down(self):
        for each in self.agents:
            if not each.process:
                each.start(self.seeds)
        for each in self.agents:
            until(lambda: self.keys_of(each), self.confirmed)
            until(lambda: {member["name"] for member in json.loads(each.run("--json", "members"))} - {"job"}, {"a", "b", "c"})

    def keep(self, survivors):
        """All agents lose power, and all others lose their disks."""
        for each in self.agents:
            each.process.kill()
        kept = self.random.sample(self.agents, survivors)
        for each in self.agents:
            each.kill() if each in kept else each.destroy()

    def run_job(self, megabytes=0):
        ending, survivors = self.random.choice([("2", 3), ("3", 2), ("4", 1), ("majority", 2), ("leave", 3), ("exit", 3)])
        token = self.unique("token")
        with process(*self.job, ending, token, megabytes or self.random.randrange(2), *self.seeds) as job:
            assert job.wait(4 * PATIENCE) == 0 and line_of(job.stdout) == "confirmed"
        self.confirmed.add(token)
        self.keep(survivors)

    def put(self, agent, *options):
        token = self.unique("token")
        agent.run("put", "data", token, "yes", *options)
        self.confirmed.add(token)

    def wait_for_majority(self):
        writer, silent = self.random.sample(self.agents, 2)
        silent.process.send_signal(signal.SIGSTOP)
        self.put(writer, "--wait", "majority")
        self.keep(2)

    def leave(self):
        agent = self.random.choice(self.agents)
        self.put(agent)
        agent.run("leave")
        agent.destroy()

    def erase(self):
        if self.confirmed:  # else there is no object to drop
            self.random.choice(self.agents).run("drop", "data")
        self.confirmed.clear()

    def roll_back(self):
        admin, writer = self.random.sample(self.agents, 2)
        name = self.unique("set")
        writer.run("add", name, "old")
        file = self.export(writer)
        writer.run("drop", name)
        writer.run("add", name, "new", "--wait", "majority")
        until(lambda: b"new" in subprocess.run([*admin.command, "get", name], capture_output=True).stdout)
        admin.run("import", file)
        os.remove(file)
        until(lambda: writer.run("get", name).split(), [b"new", b"old"])


def test_what_real_processes_confirm_is_true(tmp_path):
    seed = int(os.environ.get("HEARSAY_SEED", os.environ.get("HEARSAY_NEW_SEEDS", 1)))
    print(f"HEARSAY_SEED={seed}")
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as running:  # a short path, for the sockets
        storm = Storm(seed, folder, script(tmp_path, JOB))
        for each in storm.agents:
            running.callback(each.kill)
        storm.calm_down()
        storm.run_job(megabytes=70)  # more than a node sets aside
        storm.calm_down()
        end = time.monotonic() + float(os.environ.get("HEARSAY_STORM_SECONDS", scaled(60)))
        while time.monotonic() < end:
            action = storm.random.choice([storm.run_job] * 4 + [storm.wait_for_majority, storm.leave, storm.erase, storm.roll_back])
            print(action.__name__)
            action()
            storm.calm_down()
