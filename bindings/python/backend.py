# SPDX-License-Identifier: BSL-1.0
"""The build backend of the Python package (PEP 517). It needs only the standard library and CMake, so pip downloads nothing.

The setting `module`, as in `pip wheel --config-settings module=FILE .`, names a `_native.abi3.so` that is built already.
"""
import base64
import csv
import hashlib
import io
import os
import pathlib
import re
import shutil
import subprocess
import sys
import sysconfig
import tarfile
import tempfile
import zipfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
VERSION = ".".join(re.findall(r"#define HEARSAY_VERSION_(?:MAJOR|MINOR|PATCH) (\d+)", (ROOT / "include/hearsay/version.hpp").read_text()))
NAME = f"hearsay_crdt-{VERSION}"
MODULE = "hearsay/_native.abi3.so"
SOURCES = ["CMakeLists.txt", "LICENSE", "pyproject.toml", "bindings", "cmake", "crdt", "include", "scripts/setup", "transport"]
METADATA = f"""Metadata-Version: 2.1
Name: hearsay-crdt
Version: {VERSION}
Summary: Counters, sets, maps and texts that processes share without a server
License: BSL-1.0
Classifier: Operating System :: POSIX :: Linux
Classifier: Typing :: Typed
Requires-Python: >=3.10
"""
NEEDS = ("Building hearsay needs a C++20 compiler, CMake, the headers of Python and some libraries. On Debian, "
         "`scripts/setup python3-dev` in the sources installs them. Or run: apt install g++ cmake ninja-build pkg-config python3-dev "
         "cppzmq-dev libsodium-dev libsqlite3-dev libssl-dev libcereal-dev libfmt-dev libxxhash-dev nlohmann-json3-dev libboost-dev "
         "(libboost1.81-dev on Debian 12)")


def compile_module(folder: pathlib.Path) -> bytes:
    options = {"CMAKE_BUILD_TYPE": "Release", "CMAKE_CXX_FLAGS_RELEASE": "-O2 -DNDEBUG -ffunction-sections",
               "CMAKE_MODULE_LINKER_FLAGS_RELEASE": "-s", "Python3_EXECUTABLE": sys.executable, "HEARSAY_BUILD_PYTHON": "ON",
               "HEARSAY_BUILD_TESTS": "OFF", "HEARSAY_BUILD_EXAMPLES": "OFF", "HEARSAY_INSTALL": "OFF", "HEARSAY_WERROR": "OFF"}
    generator = ["-GNinja"] if shutil.which("ninja") else []
    jobs = os.environ.get("CMAKE_BUILD_PARALLEL_LEVEL") or str(min(os.cpu_count() or 1, 4))  # each takes up to 2 GB
    # pip unpacks the sources to a new path each time. Behind a link, the compiler cache recognizes them.
    source, build = folder / "source", folder / "build"
    source.symlink_to(ROOT)
    try:
        subprocess.run(["cmake", "-S", source, "-B", build, *generator, *(f"-D{name}={value}" for name, value in options.items())],
                       check=True)
        subprocess.run(["cmake", "--build", build, "--parallel", jobs, "--target", "hearsay_python"], check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise SystemExit(f"{error}\n\n{NEEDS}") from None
    return (build / "bindings/python/_native.abi3.so").read_bytes()


def write_wheel(folder: str, platform: str, files: dict[str, bytes]) -> str:
    """Writes a wheel with these files and the metadata. Returns its name."""
    tag, about = f"cp310-abi3-{platform}", f"{NAME}.dist-info"
    files = {**files, f"{about}/METADATA": METADATA.encode(), f"{about}/LICENSE": (ROOT / "LICENSE").read_bytes(),
             f"{about}/WHEEL": f"Wheel-Version: 1.0\nGenerator: hearsay\nRoot-Is-Purelib: false\nTag: {tag}\n".encode()}
    record = io.StringIO()
    rows = csv.writer(record, lineterminator="\n")
    for name, data in files.items():
        rows.writerow([name, "sha256=" + base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode(), len(data)])
    rows.writerow([f"{about}/RECORD", "", ""])
    os.makedirs(folder, exist_ok=True)
    with zipfile.ZipFile(os.path.join(folder, f"{NAME}-{tag}.whl"), "w") as wheel:
        for name, data in {**files, f"{about}/RECORD": record.getvalue().encode()}.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o100644 << 16
            wheel.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return f"{NAME}-{tag}.whl"


def package_files(module: str | None) -> dict[str, bytes]:
    """The files of the package, with this module or a new one."""
    if sysconfig.get_config_var("Py_GIL_DISABLED"):
        raise SystemExit("hearsay needs a Python with the GIL, since others lack the stable ABI")
    package = ROOT / "bindings/python/hearsay"
    files = {f"hearsay/{each.name}": each.read_bytes() for each in sorted(package.iterdir()) if each.suffix in (".py", ".pyi", ".typed")}
    with tempfile.TemporaryDirectory() as folder:
        return {**files, MODULE: pathlib.Path(module).read_bytes() if module else compile_module(pathlib.Path(folder))}


def build_wheel(wheel_directory: str, config_settings: dict[str, str] | None = None, metadata_directory: str | None = None) -> str:
    files = package_files((config_settings or {}).get("module"))
    return write_wheel(wheel_directory, re.sub(r"[-.]", "_", sysconfig.get_platform()), files)


def prepare_metadata_for_build_wheel(metadata_directory: str, config_settings: dict[str, str] | None = None) -> str:
    """Without this, pip would compile to learn the version, even if that is installed already."""
    about = pathlib.Path(metadata_directory, f"{NAME}.dist-info")
    about.mkdir(parents=True, exist_ok=True)
    (about / "METADATA").write_text(METADATA)
    return about.name


def build_sdist(sdist_directory: str, config_settings: dict[str, str] | None = None) -> str:
    def plain(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        entry.uid, entry.gid, entry.uname, entry.gname = 0, 0, "", ""
        return None if entry.name.endswith(("__pycache__", ".mypy_cache")) else entry

    os.makedirs(sdist_directory, exist_ok=True)
    with tarfile.open(os.path.join(sdist_directory, f"{NAME}.tar.gz"), "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for each in SOURCES:
            archive.add(ROOT / each, f"{NAME}/{each}", filter=plain)
        info = tarfile.TarInfo(f"{NAME}/PKG-INFO")
        info.size = len(METADATA.encode())
        archive.addfile(info, io.BytesIO(METADATA.encode()))
    return f"{NAME}.tar.gz"
