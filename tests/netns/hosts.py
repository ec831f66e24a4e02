# SPDX-License-Identifier: BSL-1.0
"""Hosts, switches, NATs and names in namespaces, with hearsay's programs on them.

Each scenario runs in namespaces of its own. They have no way to this machine's network, and end with it, as do its processes and files.
EXAMPLES names the folder `examples` of a build.
"""
import base64
import concurrent.futures
import itertools
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

from support import PATIENCE, until

EXAMPLES = pathlib.Path(os.environ["EXAMPLES"]).resolve()
HEARSAY = EXAMPLES / "hearsay/hearsay"
SECRET = base64.b64encode(os.urandom(32)).decode()
SKIPPED = 77
NUMBERS = itertools.count(1)


def sh(*command, **options):
    return subprocess.run([str(each) for each in command], check=True, text=True, stdout=subprocess.PIPE, **options).stdout


def skip_unless(holds, what):
    if not holds:
        print(f"skipped: it needs {what}")
        sys.exit(SKIPPED)


def names(**addresses):
    """Replaces all names by these. Each has a list of addresses."""
    lines = [f"{address} {name}\n" for name, some in addresses.items() for address in some]
    pathlib.Path("hosts").write_text("127.0.0.1 localhost\n" + "".join(lines))


class Host:
    def __init__(self, name, network=None, address=None, gateway=None):
        self.name, self.folder, self.process, self.program = name, pathlib.Path(name).resolve(), None, HEARSAY
        self.folder.mkdir(mode=0o700)
        self.enter = ["nsenter", f"--net={self.folder}/net", f"--uts={self.folder}/uts"]
        for each in ("net", "uts"):
            (self.folder / each).touch()
        sh("unshare", *self.enter[1:], "sh", "-c", f"hostname {name}; ip link set lo up")
        if network:
            self.plug(network, address, gateway)

    def sh(self, *command, **options):
        return sh(*self.enter, *command, **options)

    def plug(self, network, address, gateway=None):
        """Connects the host to a switch. The interface has the name of the network."""
        if subprocess.run(["ip", "link", "show", "dev", network], capture_output=True).returncode != 0:
            sh("ip", "link", "add", "name", network, "up", "type", "bridge")
        sh("ip", "link", "add", f"cable{next(NUMBERS)}", "up", "master", network, "type", "veth", "peer", "name", network,
           "netns", self.folder / "net")
        self.sh("ip", "link", "set", "dev", network, "up")
        self.move(network, address, gateway)

    def move(self, network, address, gateway=None, leaving=None):
        """Replaces the address in a network, or that in the network that the host is leaving."""
        self.address = address
        commands = [f"address flush dev {leaving or network} scope global"]
        if address:
            commands.append(f"address add dev {network} {address}" + ("/64 nodad" if ":" in address else "/24"))
        if gateway:
            commands.append(f"route replace default via {gateway} onlink dev {network}")
        self.sh("ip", "-batch", "-", input="\n".join(commands) + "\n")

    def launch(self, *command, **environment):
        with open(self.folder / "log", "a") as log:
            self.process = subprocess.Popen([*self.enter, *map(str, command)], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                            cwd=self.folder, env={**os.environ, **environment})
        return self

    def command(self):
        """The beginning of a command for the agent."""
        return [self.program, "--ipc", self.folder / "ipc/agent", "--keys", self.folder / "keys"]

    def start(self, *options, wait=True, **environment):
        """Starts an agent."""
        self.launch(*self.command(), "agent", *options, **environment)
        if wait:
            until(self.runs)
        return self

    def runs(self):
        assert self.process.poll() is None, f"{self.name} has ended with {self.process.returncode}"
        return self("tags") is not None

    def stop(self, how=signal.SIGTERM):
        self.process.send_signal(how)
        return self.process.wait(PATIENCE)

    def attempt(self, *words, input=b""):
        """Runs a command of the agent. Returns its exit code and its output."""
        done = subprocess.run([*self.enter, *map(str, [*self.command(), *words])], capture_output=True, input=input)
        done.stdout, done.stderr = done.stdout.decode(errors="replace"), done.stderr.decode(errors="replace")
        return done

    def __call__(self, *words, input=b""):
        """Runs a command of the agent. Returns its JSON, or None if it fails."""
        done = self.attempt("--json", *words, input=input)
        return json.loads(done.stdout or "{}") if done.returncode == 0 else None

    def invite(self):
        return self("keys", "invite")["invitation"]

    def members(self):
        return {each["name"]: each for each in self("members") or []}

    def alive(self):
        return sorted(each["name"] for each in self("members") or [] if each["status"] == "alive")

    def leaves(self):
        return sorted(name for name, each in self.members().items() if "hearsay.via" in each["tags"])

    def log(self):
        return (self.folder / "log").read_text()


def site(*all_names):
    """Hosts in one network, for `start_member`."""
    return [Host(name, "wan", f"192.0.2.{i + 1}") for i, name in enumerate(all_names)]


def start_member(host, *options, secret=SECRET, **environment):
    """Starts an agent of a `site`, with the first host as its seed."""
    return host.start("--data-dir", "data", "--seed", "tcp://192.0.2.1:7400", *options, HEARSAY_SECRET=secret, **environment)


def small_disk(folder, megabytes):
    folder.mkdir()
    sh("mount", "-t", "tmpfs", "-o", f"size={megabytes}m,mode=700", "none", folder)


def nat(name, address):
    """A router between the network `wan` and one with its own name, where it has 198.51.100.1. It lets no connection in."""
    skip_unless(shutil.which("nft"), "nftables")
    router = Host(name, name, "198.51.100.1")
    router.plug("wan", address)
    router.sh("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward")
    router.sh("nft", """add table ip nat; add chain ip nat out { type nat hook postrouting priority 100; }
        add rule ip nat out oifname wan masquerade; add chain ip nat through { type filter hook forward priority 0; }
        add rule ip nat through iifname wan ct state new drop""")
    return router


def slow(host, network, rate):
    limit = [*host.enter, *f"tc qdisc add dev {network} root tbf rate {rate} burst 16kbit latency 2s".split()]
    skip_unless(subprocess.run(limit).returncode == 0, "tbf in the kernel")


def behind(router, name, address="198.51.100.2"):
    return Host(name, router.name, address, "198.51.100.1")


def together(*hosts):
    """Each agent writes something. Waits until all have everything, and list just these members as alive."""
    word, everybody = f"word{next(NUMBERS)}", sorted(each.name for each in hosts)
    for each in hosts:
        until(lambda: each("add", word, each.name) is not None)
    for each in hosts:
        until(lambda: ((each("get", word) or {}).get("set"), each.alive()), (everybody, everybody))


def calm(seconds, *hosts):
    """Watches the agents for a time. Fails if one of them has ever taken a member for dead."""
    end = time.monotonic() + seconds

    def over():
        for each in hosts:
            assert "believed to be dead" not in each.log(), f"{each.name} has taken a member for dead"
        return time.monotonic() >= end

    until(over)


def run_inside(scenario):
    sh("mount", "-t", "tmpfs", "none", "/run")
    os.chdir("/run")
    names()
    for name, text in {"resolv.conf": "nameserver 127.0.0.1", "host.conf": "multi on", "nsswitch.conf": "hosts: files dns"}.items():
        pathlib.Path(name).write_text(text + "\n")
    for name in ("hosts", "resolv.conf", "host.conf", "nsswitch.conf"):
        if os.path.exists(f"/etc/{name}"):
            sh("mount", "--bind", name, f"/etc/{name}")
    try:
        scenario()
    except Exception:
        for log in pathlib.Path("/run").glob("*/log"):
            print(f"--- {log.parent.name}\n{log.read_text()[-3000:]}")
        raise


def main(module, at_once=4):
    """Runs the functions `test_*` of a module, or those whose names contain the first argument."""
    if name := os.environ.get("SCENARIO"):
        return run_inside(module[name])
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    skip_unless(os.geteuid() == 0 and shutil.which("ip") and subprocess.run([*unshare, "true"]).returncode == 0, "root and iproute2")
    clean = {name: value for name, value in os.environ.items() if not name.startswith("HEARSAY_")}

    def run(name):
        begin = time.monotonic()
        done = subprocess.run([*unshare, sys.executable, "-B", os.path.abspath(sys.argv[0])], env={**clean, "SCENARIO": name},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        passed = done.returncode in (0, SKIPPED)
        print(f"{'ok' if passed else 'FAILED'}: {name}, {time.monotonic() - begin:.0f} s\n{done.stdout}", end="", flush=True)
        return passed

    chosen = [name for name in module if name.startswith("test_") and "".join(sys.argv[1:2]) in name]
    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        sys.exit(0 if all(list(pool.map(run, chosen))) and chosen else 1)
