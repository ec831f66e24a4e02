# SPDX-License-Identifier: BSL-1.0
"""The form in which the readers for C, Python and TypeScript describe an API."""
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/docs"


@dataclass
class Entry:
    """A public name. An entry without a declaration is a section, which needs no description."""

    name: str  # also its anchor, such as "Node.sync"
    declaration: str
    description: str  # in Markdown
    members: list["Entry"] = field(default_factory=list)


@dataclass
class Page:
    """A page of a reference. On the site, a link to one of its sources leads to this page."""

    name: str  # below api/, such as "python/node"
    title: str
    sources: list[str]
    description: str
    entries: list[Entry]
    imports: dict[str, str] | None = None  # the pages of the names that it uses, if several pages of the language can have the same name


def call(start: str, parameters: list[str], end: str) -> str:
    """A function's declaration. If it is long, each parameter gets a line."""
    line = f"{start}({', '.join(parameters)}){end}"
    return line if len(line) <= 100 else f"{start}(\n    " + ",\n    ".join(parameters) + f"\n){end}"
