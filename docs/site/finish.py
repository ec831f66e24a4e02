# SPDX-License-Identifier: BSL-1.0
"""finish.py SITE: writes the index that search.js reads. Fails if a link leads nowhere, or if a page loads a file from another host."""
import json
import posixpath
import sys
from dataclasses import dataclass
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

HEADINGS = ("h1", "h2", "h3", "h4")


@dataclass
class Section:
    anchor: str
    heading: str = ""
    text: str = ""


class Page(HTMLParser):
    """The anchors and links of a page, and the sections of its <article class="searchable">."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors = {""}
        self.links: set[str] = set()
        self.loads: set[str] = set()
        self.sections: list[Section] = []
        self.anchor = ""  # the latest one: Doxygen puts it before the heading
        self.searchable = self.in_heading = False
        self.skip_until = ""  # the tag that ends a part which the search leaves out
        self.feed(path.read_text("utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        values = dict(attrs)
        if anchor := values.get("id"):
            self.anchors.add(anchor)
            self.anchor = anchor
        if address := values.get("href") or values.get("src"):
            (self.links if tag == "a" else self.loads).add(address)
        if tag == "article":
            self.searchable = values.get("class") == "searchable"
        elif values.get("class") in ("memberdecls", "groupheader", "names"):  # summaries of members, and Doxygen's stock headings
            self.skip_until = self.skip_until or tag
        elif self.searchable and tag in HEADINGS and not self.skip_until:
            self.sections.append(Section("" if tag == "h1" else self.anchor))
            self.in_heading = True

    def handle_endtag(self, tag: str) -> None:
        if tag == "article":
            self.searchable = False
        elif tag == self.skip_until:
            self.skip_until = ""
        elif tag in HEADINGS:
            self.in_heading = False

    def handle_data(self, data: str) -> None:
        if self.in_heading:
            self.sections[-1].heading += data
        elif self.searchable and self.sections and not self.skip_until:
            self.sections[-1].text += data


def faults_of(name: str, pages: dict[str, Page], site: Path) -> list[str]:
    faults = []
    for address in sorted(pages[name].links | pages[name].loads):
        url = urlsplit(address)
        target = posixpath.normpath(posixpath.join(posixpath.dirname(name), unquote(url.path))) if url.path else name
        if url.scheme or url.netloc:
            if url.netloc and address in pages[name].loads:
                faults.append(f"{name} loads a file from another host: {address}")
        elif not (unquote(url.fragment) in pages[target].anchors if target in pages else (site / target).is_file()):
            faults.append(f"{name} has a link that leads nowhere: {address}")
    return faults


def main(site: Path) -> int:
    pages = {path.relative_to(site).as_posix(): Page(path) for path in sorted(site.rglob("*.html"))}
    index = [
        {
            "url": f"{name}#{section.anchor}".rstrip("#"),
            "page": page.sections[0].heading.strip("# "),
            "heading": section.heading.strip("#◆ \n\xa0"),
            "text": " ".join(section.text.split()),
        }
        for name, page in pages.items() for section in page.sections
    ]
    # A script, because a page that is opened from file:// may not fetch JSON.
    (site / "sections.js").write_text(f"globalThis.sections = {json.dumps(index)};\n")
    faults = [fault for name in pages for fault in faults_of(name, pages, site)]
    for fault in faults:
        print(fault, file=sys.stderr)
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])))
