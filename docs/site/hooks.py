# SPDX-License-Identifier: BSL-1.0
"""Hooks of MkDocs: they collect the manual, the files that it links to and the API references, and sort them for the navigation."""
import html
import json
import os
import re
import shutil
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
DOXYGEN = ROOT / "build/docs/doxygen"
PAGES = ROOT / "build/docs/pages"
INDEX = ROOT / "docs/README.md"
REFERENCES = json.loads((ROOT / "build/docs/references.json").read_text("utf-8"))  # the pages that reference.py has written
REFERENCE_OF = {ROOT / source: page["file"] for page in REFERENCES for source in page["sources"]}

PICTURES = {".gif", ".jpg", ".png", ".svg"}
LANGUAGES = {".cpp": "cpp", ".hpp": "cpp", ".js": "js", ".mjs": "js", ".ts": "ts", ".py": "python"}
CODE = r"(?P<fence>`+)(?s:.*?)(?P=fence)"
CODE_OR_LINK = re.compile(CODE + r"|(?<=\]\()(?P<path>[^)#:\s]+)(?=[)#])")
CODE_OR_LIST = re.compile(CODE + r"|(?P<list>^(?:[-*]|1\.) .*\n(?:.+\n)*)", re.MULTILINE)
# A link, which stays as it is, or else a name in a declaration or in a sentence.
LINK_OR_NAME = re.compile(r'(?s)<a .*?</a>|<span class="(?:n[a-z]?|kt)">(?P<type>\w+)</span>|<code>(?P<name>[\w.]+)</code>')


def name_of(path: Path) -> str:
    """The name, within PAGES, of what shows a file or folder of the repository."""
    if path.is_dir():
        path /= "README.md"
    return str(path.relative_to(ROOT)) + ("" if path.suffix in PICTURES | {".md"} else ".md")


def markdown_of(path: Path) -> str:
    """A page of the manual as it is, a source file as a listing, or a folder as a list of its files."""
    if path.suffix == ".md" and path.exists():
        return CODE_OR_LIST.sub(portable_list, path.read_text("utf-8"))
    start = "---\nlisting: true\n---\n# `{}`\n\n".format
    if path.is_file():
        return f"{start(path.relative_to(ROOT))}````{LANGUAGES.get(path.suffix, 'text')}\n{path.read_text('utf-8')}\n````\n"
    files = sorted(each.name for each in path.parent.iterdir() if each.is_file())
    return start(path.parent.relative_to(ROOT)) + "".join(f"- [`{name}`]({name})\n" for name in files)


def portable_list(match: re.Match[str]) -> str:
    """Unlike GitHub, Python's Markdown needs an empty line before a list, and four spaces before a nested item."""
    return "\n" + re.sub(r"(?m)^ {2,3}(?=[-*] |\d+\. )", "    ", match["list"]) if match["list"] else match[0]


def add(path: Path) -> str:
    """Writes a file or folder to PAGES, and everything that it links to. Returns its name there.

    A source of a reference is not written. In the repository, the manual links to that source, and on the site to its reference.
    """
    if path in REFERENCE_OF:
        return str(REFERENCE_OF[path])
    name = name_of(path)
    page = PAGES / name
    if page.exists():
        return name
    page.parent.mkdir(parents=True, exist_ok=True)
    if path.suffix in PICTURES:
        shutil.copyfile(path, page)
        return name
    if path.is_dir():
        path /= "README.md"

    def follow(match: re.Match[str]) -> str:
        target = (path.parent / (match["path"] or "")).resolve()
        if not match["path"] or not target.exists() or not target.is_relative_to(ROOT):
            return match[0]  # code, or a broken link, which finish.py reports
        return os.path.relpath(PAGES / add(target), page.parent)

    page.touch()  # pages link to each other
    page.write_text(CODE_OR_LINK.sub(follow, markdown_of(path)), "utf-8")
    return name


def add_manual() -> list[dict[str, list[dict[str, str]]]]:
    """Returns a section of the navigation for each section of INDEX, with the pages that begin its table rows or list items."""
    sections = []
    unlisted = set(ROOT.glob("docs/*/*.md"))
    for heading, text in re.findall(r"(?m)^## (.*)((?:\n(?!## ).*)*)", INDEX.read_text("utf-8")):
        pages = {title: (INDEX.parent / link).resolve() for title, link in re.findall(r"(?m)^[|-] \[(.*?)\]\((.*?)\)", text)}
        sections.append({heading: [{title: add(path)} for title, path in pages.items() if path.exists()]})
        unlisted -= set(pages.values())
    if unlisted:
        raise SystemExit("docs/README.md does not list " + ", ".join(map(name_of, sorted(unlisted))))
    return sections


def add_api() -> list[str]:
    """Writes a page with only a title for each page of Doxygen. Returns the start page and the pages of the modules."""
    (PAGES / "api").mkdir(exist_ok=True)
    for path in DOXYGEN.glob("*.html"):
        if re.fullmatch(r"index|(class|struct|concept|namespace)(hearsay|std)\w*|group__\w+", path.stem):
            title = re.findall(r'<div class="title">([^<]*)', path.read_text("utf-8"))[0]
            title = html.unescape(title).replace("< ", "<").replace(" >", ">").strip()
            (PAGES / f"api/{path.stem}.md").write_text(f"# {title}\n", "utf-8")
    groups = re.findall(r"@defgroup (\w+)", (DOXYGEN.parent / "start.dox").read_text("utf-8"))
    return ["api/index.md"] + [f"api/group__{group}.md" for group in groups]


def references() -> list[dict[str, list[dict[str, str]]]]:
    """Returns a section of the navigation for each language but C++."""
    return [{f"{language} API": [{page["title"]: page["file"]} for page in REFERENCES if page["language"] == language]}
            for language in dict.fromkeys(page["language"] for page in REFERENCES)]


def link_names(content: str, links: dict[str, str]) -> str:
    """Links the names on a page of a reference, except a name in its own section."""
    def link(match: re.Match[str], section: str) -> str:
        name = match["type"] or match["name"]
        # In a declaration, only types get a link, since a parameter may have the name of a function.
        if name not in links or f' id="{name}"' in section or match["type"] and not re.match("[A-Z]|hearsay_", name):
            return match[0]
        return f'<a href="{links[name]}.html#{name}">{match[0]}</a>'

    return "".join(LINK_OR_NAME.sub(lambda match: link(match, section), section) for section in re.split(r'(?=<h[23] id=")', content))


def on_config(config: Any) -> None:
    config["nav"] = [{"Overview": add(ROOT / "README.md")}, {"Contents": add(INDEX)}, *add_manual(), {"C++ API": add_api()}, *references()]


def on_page_content(content: str, page: Any, **_: Any) -> str:
    if "links" in page.meta:
        return link_names(content, page.meta["links"])
    if not page.url.startswith("api/"):
        # In a table, GitHub shows \| as |, also in code.
        return re.sub(r"(?s)<table>.*?</table>", lambda table: table[0].replace(r"\|", "|"), content)
    text = (DOXYGEN / page.url.removeprefix("api/")).read_text("utf-8")
    contents = text[text.index('<div class="contents">'):text.index("<!-- contents -->")]
    return f"<h1>{html.escape(page.title)}</h1>\n{contents}"
