# SPDX-License-Identifier: BSL-1.0
"""Runs the commands, variables and mounts of the files in packaging/containers, in namespaces instead of a container engine.

The root of each container has this machine's /usr and the program of the build. With IMAGE, it is a folder that dockerfile.py has made.
"""
import os
import pathlib
import re
import shlex
import shutil
import signal

import dockerfile
from hosts import HEARSAY, PATIENCE, SECRET, Host, main, names, sh, skip_unless, together, until

try:
    import yaml
except ImportError:
    skip_unless(False, "PyYAML (Debian: python3-yaml)")


class Container(Host):
    def run(self, environment, mounts, read_only):
        """Starts the image's command as process 1. `mounts` has the source and the options for each path."""
        self.environment = {"PATH": "/opt:/usr/bin", "HOME": "/", **dockerfile.ENVIRONMENT, **environment}
        mounts = {**mounts, **{f"/etc/{name}": (f"/run/{name}", "ro") for name in ("hosts", "host.conf", "nsswitch.conf")}}
        root = self.folder / "root"
        if not root.exists():
            self.make_root(root, mounts)
        script = [["mount", "--rbind", root, root]]
        script += [["mount", "--bind", "-o", options, source, f"{root}{path}"] for path, (source, options) in mounts.items()]
        script += [["mount", "-o", "remount,bind,ro", root]] if read_only else []
        script += [["exec", "chroot", f"--userspec={dockerfile.USER}", root, *self.inside(), *dockerfile.CMD]]
        self.launch("unshare", "--mount", "--pid", "--fork", "sh", "-ec", "\n".join(shlex.join(map(str, each)) for each in script))
        until(lambda: self.log().count("takes commands") > self.starts or self.process.poll() is not None)
        self.starts += 1
        self.pid = int(sh("pgrep", "--parent", self.process.pid))

    def make_root(self, root, mounts):
        self.starts = 0
        root.mkdir()
        if image := os.environ.get("IMAGE"):
            sh("cp", "-a", f"{image}/.", root)
        else:
            for each in ("usr", "opt", "etc"):
                (root / each).mkdir()
            for each in ("lib", "lib64"):
                (root / each).symlink_to(f"usr/{each}")
            sh("mount", "--bind", "-o", "ro", "/usr", root / "usr")
            shutil.copy(HEARSAY, root / "opt")
        for path, (source, _) in mounts.items():
            target = pathlib.Path(f"{root}{path}")
            target.mkdir(parents=True, exist_ok=True) if os.path.isdir(source) else target.touch()

    def inside(self):
        return ["env", "-i", *(f"{name}={value}" for name, value in self.environment.items()), *dockerfile.ENTRYPOINT]

    def command(self):
        """As `docker exec` and `kubectl exec` run one."""
        user, group = dockerfile.USER.split(":")
        return ["nsenter", "--target", self.pid, "--mount", "--pid", "--root", "--wd", "--setuid", user, "--setgid", group, *self.inside()]

    def volume(self, name, owner, mode):
        path = self.folder / name
        if not path.exists():
            path.mkdir()
            sh("chown", owner, path)
            path.chmod(mode)
        return path, "rw"

    def stop(self, how=signal.SIGTERM):
        os.kill(self.pid, how)
        status = self.process.wait(PATIENCE)
        shutil.rmtree(self.folder / "tmp")
        return status

    def status_of(self, url):
        return self.sh("curl", "--silent", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{http_code}", url)


def replace_one_by_one(containers, name, start):
    """Each gets a new address, and keeps its data."""
    together(*containers)
    assert containers[0]("incr", "visits", "5", "--wait", "majority") is not None
    for i, each in enumerate(containers):
        assert each.stop() == 0
        each.move("pods", f"192.0.2.{101 + i}")
        names(**{name: [one.address for one in containers]})
        start(each)
        together(*containers)
    for each in containers:
        each.stop(signal.SIGKILL)
    start(containers[2])
    assert containers[2]("get", "visits")["counter"] == 5
    assert containers[2]("export", "/tmp/backup") is not None


def test_the_compose_file():
    services = yaml.safe_load((dockerfile.FILES / "compose.yaml").read_text())["services"]
    containers = [Container(service["hostname"], "pods", f"192.0.2.{i + 1}") for i, service in enumerate(services.values())]
    (alias,) = {name for service in services.values() for name in service["networks"]["default"]["aliases"]}

    def start(container):
        service = services[container.name]
        mounts = {path: container.volume("tmp", "0:0", 0o1777) for path in service["tmpfs"]}
        for name, path in (each.split(":") for each in service["volumes"]):
            assert path == dockerfile.VOLUME
            mounts[path] = container.volume(name, dockerfile.USER, 0o700)  # Docker copies both from the image
        environment = {name: re.sub(r"\$\{HEARSAY_SECRET:.*\}", SECRET, value) for name, value in service["environment"].items()}
        container.run(environment, mounts, service["read_only"])

    names(**{alias: [each.address for each in containers]})
    for each in containers:
        start(each)
    replace_one_by_one(containers, alias, start)


def test_the_stateful_set():
    service, budget, stateful_set = yaml.safe_load_all((dockerfile.FILES / "kubernetes.yaml").read_text())
    template = stateful_set["spec"]["template"]
    assert service["spec"]["clusterIP"] == "None" and service["spec"]["selector"] == template["metadata"]["labels"]
    (described,), volumes = template["spec"]["containers"], {each["name"]: each for each in template["spec"]["volumes"]}
    owner = f"0:{template['spec']['securityContext']['fsGroup']}"
    probe = described["readinessProbe"]["httpGet"]
    port = next(each["containerPort"] for each in described["ports"] if each["name"] == probe["port"])
    name, replicas = stateful_set["metadata"]["name"], stateful_set["spec"]["replicas"]
    assert budget["spec"]["selector"] == stateful_set["spec"]["selector"] and 2 * budget["spec"]["maxUnavailable"] < replicas
    pods = [Container(f"{name}-{i}", "pods", f"192.0.2.{i + 1}") for i in range(replicas)]

    def mount(pod, wanted):
        if "secret" not in volumes.get(wanted["name"], {}):
            return pod.volume(wanted["name"], owner, 0o2777 if wanted["name"] in volumes else 0o2775)
        folder, _ = pod.volume("secret", owner, 0o3777)
        if not (folder / "secret").exists():  # the kubelet's layout
            (folder / "..2026").mkdir()
            (folder / "..2026/secret").write_text(SECRET + "\n")
            (folder / "..2026/secret").chmod(volumes[wanted["name"]]["secret"]["defaultMode"])
            (folder / "..data").symlink_to("..2026")
            (folder / "secret").symlink_to("..data/secret")
        return folder, "ro" if wanted["readOnly"] else "rw"

    def start(pod):
        pod.run({each["name"]: each["value"] for each in described["env"]},
                {each["mountPath"]: mount(pod, each) for each in described["volumeMounts"]},
                described["securityContext"]["readOnlyRootFilesystem"])

    def readiness(pod):
        return pods[1].status_of(f"http://{pod.address}:{port}{probe['path']}")

    start(pods[0])  # its name does not exist yet
    assert readiness(pods[0]) == "503"
    until(lambda: readiness(pods[0]), "200")
    names(**{service["metadata"]["name"]: [each.address for each in pods]})
    for each in pods[1:]:
        start(each)
        until(lambda: readiness(each), "200")
    assert pods[1].status_of(f"http://{pods[0].address}:{port}/metrics") == "200"
    for i, each in enumerate(pods):  # the kubelet of a host with only IPv6
        each.sh("ip", "address", "add", f"2001:db8::{i + 1}/64", "dev", "pods", "nodad")
    for kind in ("readinessProbe", "startupProbe", "livenessProbe"):
        assert described[kind]["httpGet"]["port"] == probe["port"]
        until(lambda: pods[1].status_of(f"http://[2001:db8::1]:{port}{described[kind]['httpGet']['path']}"), "200")
    replace_one_by_one(pods, service["metadata"]["name"], start)


if __name__ == "__main__":
    main(globals())
