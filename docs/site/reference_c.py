# SPDX-License-Identifier: BSL-1.0
"""Reads the API for C from the XML that Doxygen makes of hearsay.h. Each group with @name is a section."""
import re
import textwrap
from xml.etree.ElementTree import Element, parse

from reference_model import BUILD, Entry, Page, call

FORMS = {"para": "{}\n\n", "computeroutput": "`{}`", "bold": "**{}**", "itemizedlist": "\n\n{}\n", "ndash": "--"}


def markdown_of(element: Element) -> str:
    text = (element.text or "") + "".join(markdown_of(child) + (child.tail or "") for child in element)
    if element.tag == "listitem":
        return f"- {' '.join(text.split())}\n"
    if element.tag == "verbatim":
        return f"\n\n```c\n{textwrap.dedent(text).strip()}\n```\n\n"
    return FORMS.get(element.tag, "{}").format(text)


def description_of(element: Element) -> str:
    """Comments in C do not mark the names of the API as code, so this does."""
    text = "".join(markdown_of(each).strip(" ") for each in element if each.tag.endswith("description")).strip()
    if re.fullmatch(r"[a-z]+ .*[^.]", text):  # a phrase behind a declaration
        text = f"{text[0].upper()}{text[1:]}."
    return re.sub(r"(?s)(`+).*?\1|\b(?:hearsay|HEARSAY)_\w+", lambda found: found[0] if found[1] else f"`{found[0]}`", text)


def text_of(element: Element, tag: str) -> str:
    return "".join(text for each in element.findall(tag) for text in each.itertext()).strip()


def typed(type_name: str, name: str) -> str:
    return re.sub(r" (\*+)", r"\1", f"{type_name} {name}").strip()


def line_of(element: Element) -> int:
    return min(int(each.attrib["line"]) for each in element.iter("location"))


def entries_of(member: Element) -> list[Entry]:
    """An enum gives its values, and the typedef of a struct is followed by its fields."""
    name, kind = text_of(member, "name"), member.get("kind")
    if kind == "enum":
        return [Entry(text_of(each, "name"), f"{text_of(each, 'name')} {text_of(each, 'initializer')}", description_of(each))
                for each in member.findall("enumvalue")]
    declaration = typed(text_of(member, "type"), name)
    if kind == "define":
        declaration = f"#define {name} {text_of(member, 'initializer')}"
    elif kind == "typedef":
        declaration = f"typedef {declaration}"
    elif kind == "function":
        declaration = call(declaration, [typed(text_of(each, "type"), text_of(each, "declname")) for each in member.findall("param")], "")
    entries = [Entry(name, declaration, description_of(member))]
    if (struct := BUILD / f"c/struct{name.replace('_', '__')}.xml").exists():
        for each in parse(struct).iter("memberdef"):
            entries += [Entry(f"{name}.{field.name}", field.declaration, field.description) for field in entries_of(each)]
    return entries


def pages() -> list[Page]:
    header = parse(BUILD / "c/hearsay_8h.xml").getroot()[0]
    sections = [Entry(text_of(section, "header") or "Other names", "", description_of(section),
                      [entry for member in sorted(section.findall("memberdef"), key=line_of) for entry in entries_of(member)])
                for section in sorted(header.findall("sectiondef"), key=line_of)]
    return [Page("c/index", "hearsay.h", ["include/hearsay.h"], description_of(header), sections)]
