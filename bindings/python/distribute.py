#!/usr/bin/env python3
# SPDX-License-Identifier: BSL-1.0
"""bindings/python/distribute.py FOLDER [MODULE]: writes an sdist, and a wheel for machines without the libraries that hearsay needs.

The wheel has copies of these libraries and their licenses. It runs wherever glibc and libstdc++ are at least as new as here. MODULE is a
`_native.abi3.so` that is built already. Needs patchelf, and dpkg to find the licenses.
"""
import hashlib
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tempfile

import backend

# Every system has these (PEP 600).
SYSTEM = re.compile(r"lib(c|m|dl|rt|pthread|resolv|gcc_s|stdc\+\+)\.so")
# The module contains code from these headers.
HEADERS = ["boost/version.hpp", "cereal/cereal.hpp", "nlohmann/json.hpp", "xxhash.h", "zmq.hpp"]


def output_of(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def licenses_of(file: pathlib.Path) -> dict[str, bytes]:
    """The copyright file of the Debian package that has this file, and the licenses to which it refers."""
    package = output_of("dpkg", "--search", "*" + str(file.resolve()).removeprefix("/usr")).split(":")[0]  # it may know /lib only
    text = pathlib.Path("/usr/share/doc", package, "copyright").read_bytes()
    named = (pathlib.Path(name.decode()) for name in re.findall(rb"/usr/share/common-licenses/[\w.-]*\w", text))
    return {package: text, **{each.name: each.read_bytes() for each in named if each.exists()}}


def with_libraries(files: dict[str, bytes], work: pathlib.Path) -> dict[str, bytes]:
    module = work / "module"
    module.write_bytes(files[backend.MODULE])
    found = {name: pathlib.Path(path) for name, path in re.findall(r"(\S+) => (/\S+)", output_of("ldd", module)) if not SYSTEM.match(name)}
    # Under their old names, other modules of the process would get these copies, such as Python's own sqlite3.
    renamed = {name: name.replace(".so", f"-{hashlib.sha256(path.read_bytes()).hexdigest()[:8]}.so", 1) for name, path in found.items()}

    def patched(file: pathlib.Path, *changes: list[str]) -> bytes:
        needed = [word for old, new in renamed.items() for word in ("--replace-needed", old, new)]
        for change in (needed, *changes):  # patchelf 0.14 damages a file if it makes several kinds of changes at once
            output_of("patchelf", *change, file)
        return file.read_bytes()

    made = {**files, backend.MODULE: patched(module, ["--set-rpath", "$ORIGIN/../hearsay_crdt.libs"])}
    for name, path in found.items():
        copy = pathlib.Path(shutil.copyfile(path, work / name))
        made[f"hearsay_crdt.libs/{renamed[name]}"] = patched(copy, ["--set-soname", renamed[name]], ["--set-rpath", "$ORIGIN"])
    for path in [*found.values(), *(pathlib.Path("/usr/include", each) for each in HEADERS)]:
        made.update({f"{backend.NAME}.dist-info/licenses/{name}": text for name, text in licenses_of(path).items()})
    return made


def main() -> None:
    if len(sys.argv) not in (2, 3) or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    if not shutil.which("patchelf") or not shutil.which("dpkg"):
        sys.exit("this script needs Debian or Ubuntu, and patchelf: run scripts/setup patchelf")
    folder, glibc = sys.argv[1], "_".join(platform.libc_ver()[1].split(".")[:2])
    with tempfile.TemporaryDirectory() as work:
        files = with_libraries(backend.package_files(sys.argv[2] if sys.argv[2:] else None), pathlib.Path(work))
    for name in (backend.build_sdist(folder), backend.write_wheel(folder, f"manylinux_{glibc}_{platform.machine()}", files)):
        print(pathlib.Path(folder, name))


if __name__ == "__main__":
    main()
