# SPDX-License-Identifier: BSL-1.0
"""Reads packaging/containers/Dockerfile.

`dockerfile.py FOLDER` runs its commands in roots that debootstrap makes, and leaves the image in FOLDER/image.
"""
import json
import pathlib
import re
import shlex
import shutil
import subprocess
import sys

SOURCE = pathlib.Path(__file__).resolve().parents[2]
FILES = SOURCE / "packaging/containers"
INSTRUCTIONS = re.findall(r"^([A-Z]+) (.*)$", (FILES / "Dockerfile").read_text().replace("\\\n", ""), re.MULTILINE)
LAST = dict(INSTRUCTIONS)
USER, VOLUME = LAST["USER"], LAST["VOLUME"]
ENVIRONMENT = dict(each.split("=", 1) for each in shlex.split(LAST["ENV"]))
ENTRYPOINT, CMD = json.loads(LAST["ENTRYPOINT"]), json.loads(LAST["CMD"])


def build(folder):
    """The roots use the package sources of this machine."""
    def run(*command):
        subprocess.run(command, check=True)

    base = folder / "base"
    sources = subprocess.check_output(["apt-get", "indextargets", "--format", "$(REPO_URI)", "Created-By: Packages"], text=True)
    mirror = next(each for each in sources.split() if each.rstrip("/").endswith("/debian"))
    if not base.exists():
        run("debootstrap", "--variant=minbase", "--include=ca-certificates", "bookworm", base, mirror)
        run("cp", "-a", "/etc/apt/apt.conf.d", base / "etc/apt")  # such as a proxy
    for name, value in INSTRUCTIONS:
        words = value.split()
        if name == "FROM":
            assert words[0] == "debian:12-slim"
            root, directory = folder / (words[2] if len(words) > 1 else "image"), "/"
            run("rm", "-rf", root)
            run("cp", "-a", base, root)
        elif name == "WORKDIR":
            directory = value
        elif name == "COPY" and words[0].startswith("--from="):
            shutil.copy(f"{folder}/{words[0].partition('=')[2]}{words[1]}", f"{root}{words[2]}")
        elif name == "COPY":
            ignored = [line.removeprefix("**/") for line in (FILES / "Dockerfile.dockerignore").read_text().split()]
            shutil.copytree(SOURCE / words[0], f"{root}{words[1]}", symlinks=True, ignore=shutil.ignore_patterns(*ignored))
        elif name == "RUN":
            run("unshare", "--mount", "--pid", "--fork", f"--root={root}", f"--wd={directory}", "--mount-proc", "sh", "-c", value)


if __name__ == "__main__":
    build(pathlib.Path(sys.argv[1]).resolve())
