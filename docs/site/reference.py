# SPDX-License-Identifier: BSL-1.0
"""reference.py: writes the references for C, Python and JavaScript as Markdown. Fails and lists every public name without a description.

It also writes references.json, from which hooks.py makes the navigation and the links to these pages.
"""
import html
import json
import re
import sys
import textwrap
from typing import Any

import reference_c
import reference_python
from reference_model import BUILD, Entry, Page

CODE_OR_PATH = re.compile(r"(?s)(`+).*?\1|\bdocs/[\w/-]+\.md(#[\w-]+)?")
INDENTED = re.compile(r"(?m)(?<=\n\n)(?: {4}.*(?:\n+|\Z))+")


def javascript_pages() -> list[Page]:
    def entry(given: dict[str, Any]) -> Entry:
        return Entry(given["name"], given["declaration"], given["description"], [entry(each) for each in given["members"]])

    return [Page(each["name"], each["title"], each["sources"], each["description"], list(map(entry, each["entries"])), each["imports"])
            for each in json.loads((BUILD / "javascript.json").read_text("utf-8"))]


def anchor_of(entry: Entry) -> str:
    return re.sub(r"[ ,]+", "-", entry.name)


def prose(text: str, language: str) -> str:
    """Indented lines are code, and the path of a page of the manual is a link to it."""
    if "```" not in text:
        text = INDENTED.sub(lambda code: f"```{language}\n{textwrap.dedent(code[0]).rstrip()}\n```\n\n", text)
    return CODE_OR_PATH.sub(lambda found: found[0] if found[1] else f"[{found[0].partition('#')[0]}](../../{found[0]})", text)


def contents(entries: list[Entry], owner: str = "") -> str:
    links = (f'<a href="#{anchor_of(each)}">{html.escape(each.name.removeprefix(owner + "."))}</a>' for each in entries)
    return f'<div class="names">{" ".join(links)}</div>' if len(entries) > 4 else ""


def markdown_of(entry: Entry, level: int, language: str) -> str:
    """The heading is HTML, since the anchors that MkDocs makes lose the case and the dots."""
    anchor = anchor_of(entry)
    fence = f"{{.{language} .lines}}" if "(\n" in entry.declaration else language
    return "\n\n".join([
        f'<h{level} id="{anchor}">{html.escape(entry.name)}<a class="headerlink" href="#{anchor}">#</a></h{level}>',
        entry.declaration and f"```{fence}\n{entry.declaration}\n```",
        prose(entry.description, language),
        contents(entry.members, entry.name),
        *(markdown_of(each, level + 1, language) for each in entry.members),
    ])


def named_in(page: Page) -> list[Entry]:
    return [each for entry in page.entries for each in (entry, *entry.members) if each.declaration]


def write(page: Page, pages: list[Page], language: str) -> None:
    """`links` has the page of each name that this page can mention, and `headings` is for the list beside the page."""
    links = {each.name: other.name for other in pages for each in named_in(other)} if page.imports is None else page.imports
    links = links | {each.name: page.name for each in named_in(page)}
    settings = {"links": {name: target.partition("/")[2] for name, target in links.items()},
                "headings": [{"title": each.name, "url": f"#{anchor_of(each)}"} for each in page.entries]}
    parts = [f"---\n{json.dumps(settings)}\n---\n# {page.title}", prose(page.description, language), contents(page.entries),
             *(markdown_of(each, 2, language) for each in page.entries)]
    path = BUILD / f"pages/api/{page.name}.md"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("\n\n".join(parts) + "\n", "utf-8")


def main() -> int:
    references = {"C": ("c", reference_c.pages()), "Python": ("python", reference_python.pages()), "JavaScript": ("ts", javascript_pages())}
    listed, status = [], 0
    for title, (language, pages) in references.items():
        for page in pages:
            write(page, pages, language)
            listed.append({"language": title, "file": f"api/{page.name}.md", "title": page.title, "sources": page.sources})
            for each in named_in(page):
                if not each.description:
                    print(f"{', '.join(page.sources)}: {each.name} is not documented", file=sys.stderr)
                    status = 1
    (BUILD / "references.json").write_text(json.dumps(listed), "utf-8")
    return status


if __name__ == "__main__":
    sys.exit(main())
