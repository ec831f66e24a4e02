# SPDX-License-Identifier: BSL-1.0
"""Remembers the units in which clang-tidy has found nothing. All clones of a user share the cache. Each result is an empty file."""
import contextlib
import functools
import hashlib
import os
import pathlib
import re
import shutil
import subprocess

FOLDER = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "hearsay/clang-tidy")
MAX_RESULTS = 2000


@functools.cache
def checksum(file: pathlib.Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


def key(root: pathlib.Path, source: pathlib.Path, flags: list[str], wanted: set[pathlib.Path]) -> str | None:
    """A checksum of all that the result depends on, without the path of the clone. None if the preprocessor refuses the source."""
    rule = subprocess.run(["clang-14", "-M", *flags, source], capture_output=True, text=True, check=False)
    if rule.returncode != 0:
        return None
    _, _, *included = (re.sub(r"\\(.)", r"\1", word) for word in re.findall(r"(?:\\.|[^\s\\])+", rule.stdout))
    tools = [str(shutil.which("clang-tidy-14")), str(root / ".clang-tidy"), str(pathlib.Path(__file__).with_name("tidy.py"))]
    # Whole files count, not the output of the preprocessor, since a comment can turn a check off.
    files = (pathlib.Path(os.path.realpath(name)) for name in tools + included)
    lines = [source.read_text(), *flags, *(f"{file} {file in wanted} {checksum(file)}" for file in files)]
    return hashlib.sha256("\n".join(lines).replace(str(root), "").encode()).hexdigest()


def has_passed(unit: str | None) -> bool:
    if unit is None or not (FOLDER / unit).exists():
        return False
    note_pass(unit)  # so `trim` keeps it
    return True


def note_pass(unit: str | None) -> None:
    if unit is not None:
        with contextlib.suppress(OSError):  # the check works without a cache
            FOLDER.mkdir(parents=True, exist_ok=True)
            (FOLDER / unit).touch()


def trim() -> None:
    """Keeps the results that were used last."""
    with contextlib.suppress(OSError):
        for each in sorted(FOLDER.iterdir(), key=os.path.getmtime)[:-MAX_RESULTS]:
            each.unlink()
