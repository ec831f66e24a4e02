# SPDX-License-Identifier: BSL-1.0
"""Reads the API for Python with the module `ast`. It imports nothing of the package, so the native module need not be built.

A name is public if `__all__` lists it. A module without `__all__` offers its classes and functions that begin with no underscore.
"""
import ast
import functools
import inspect
import re
from collections.abc import Iterator

from reference_model import ROOT, Entry, Page, call

PACKAGE = "bindings/python/hearsay"
# The names of `hearsay` are on the page that lists their module. Each public module gets a page of its own.
TOPICS = {
    "index": ("hearsay", ["__init__", "_native", "_errors"]),
    "node": ("Nodes", ["_node"]),
    "counters": ("Counters", ["_counters"]),
    "sets": ("Sets", ["_set"]),
    "maps": ("Maps", ["_maps", "_keyed"]),
    "texts": ("Texts", ["_text"]),
    "documents": ("Documents and trees", ["_document", "_parts", "_place", "_json_values"]),
    "merged": ("Merged values", ["_merged"]),
    "streams": ("Streams and listeners", ["_streams"]),
}
FILES = {path.stem: path for path in sorted((ROOT / PACKAGE).glob("*.py*")) if path.suffix in (".py", ".pyi")}
MODULES = {name: ast.parse(path.read_text("utf-8")) for name, path in FILES.items()}
MODULE_OF = {each: name for name, module in MODULES.items() for each in module.body}

Function = ast.FunctionDef | ast.AsyncFunctionDef
Types = dict[str, str]  # what the type variables of a base class stand for


@functools.cache
def find(module: str, name: str) -> ast.stmt | None:
    """The definition of a name, which the module may have imported from the package."""
    for each in MODULES[module].body:
        if isinstance(each, ast.ImportFrom) and each.level and each.module and name in (alias.name for alias in each.names):
            return find(each.module, name)
        if name == (ast.unparse(each.targets[0]) if isinstance(each, ast.Assign) else getattr(each, "name", None)):
            return each
    return None


def public_names(module: str) -> list[str]:
    if isinstance(listed := find(module, "__all__"), ast.Assign):
        return [name for name in ast.literal_eval(listed.value) if name not in MODULES]
    return [each.name for each in MODULES[module].body if isinstance(each, (ast.ClassDef, ast.FunctionDef)) and each.name[0] != "_"]


def type_of(annotation: ast.expr | None, module: str, types: Types) -> str:
    """Spells out the aliases of types, since they are not public."""
    def expand(word: re.Match[str]) -> str:
        alias = find(module, word[0])
        if isinstance(alias, ast.Assign) and isinstance(alias.value, ast.BinOp | ast.Subscript):
            return type_of(alias.value, MODULE_OF[alias], {})
        return types.get(word[0], word[0])

    return re.sub(r"(?<![.'])\b\w+", expand, ast.unparse(annotation)) if annotation else ""


def signature_of(function: Function, module: str, types: Types) -> str:
    def parameter(argument: ast.arg, default: ast.expr | None = None, stars: str = "") -> str:
        value = re.sub(r"^_\w+$", "...", ast.unparse(default)) if default else ""
        return f"{stars}{argument.arg}: {type_of(argument.annotation, module, types)}" + (value and f" = {value}")

    given, decorators = function.args, [ast.unparse(each) for each in function.decorator_list]
    result = type_of(function.returns, module, types)
    if "property" in decorators:
        return f"{function.name}: {result}"
    if "contextlib.contextmanager" in decorators:
        result = result.replace("Iterator", "ContextManager", 1)
    positional = given.posonlyargs + given.args
    defaults: list[ast.expr | None] = [None] * (len(positional) - len(given.defaults))
    parameters = [parameter(*each) for each in zip(positional, [*defaults, *given.defaults])]
    if given.posonlyargs:
        parameters.insert(len(given.posonlyargs), "/")
    parameters += [parameter(given.vararg, stars="*")] if given.vararg else ["*"] if given.kwonlyargs else []
    parameters += [parameter(*each) for each in zip(given.kwonlyargs, given.kw_defaults)]
    parameters += [parameter(given.kwarg, stars="**")] if given.kwarg else []
    start = f"{'async ' if isinstance(function, ast.AsyncFunctionDef) else ''}def {function.name}"
    return call(start, [each for each in parameters if each != "self: "], f" -> {result}")


def attributes_in(body: list[ast.stmt], module: str, types: Types, of: Function | None = None) -> Iterator[Entry]:
    """The fields of a class, or the attributes that its `__init__` assigns. A string below an attribute describes it."""
    for each, below in zip(body, [*body[1:], None]):
        text = below.value.value if isinstance(below, ast.Expr) and isinstance(below.value, ast.Constant) else ""
        if isinstance(each, ast.AnnAssign) and not of:
            name, default = ast.unparse(each.target), f" = {ast.unparse(each.value)}" if each.value else ""
            yield Entry(name, f"{name}: {type_of(each.annotation, module, types)}{default}", inspect.cleandoc(str(text)))
        elif isinstance(each, ast.Assign) and of and (own := re.fullmatch(r"self\.(\w+)", ast.unparse(each.targets[0]))):
            annotation = {argument.arg: argument.annotation for argument in of.args.args}.get(ast.unparse(each.value))
            yield Entry(own[1], f"{own[1]}: {type_of(annotation, module, types) or 'Any'}", inspect.cleandoc(str(text)))


def own_members(definition: ast.ClassDef, types: Types) -> list[Entry]:
    """Leaves out operators, and a constructor without a docstring: the package makes such objects itself."""
    module = MODULE_OF[definition]
    members = {each.name: each for each in attributes_in(definition.body, module, types)}
    overloads: dict[str, list[str]] = {}
    for each in definition.body:
        if not isinstance(each, (ast.FunctionDef, ast.AsyncFunctionDef)):
            continue
        decorators, signature = " ".join(map(ast.unparse, each.decorator_list)), signature_of(each, module, types)
        if each.name == "__init__":
            members |= {attribute.name: attribute for attribute in attributes_in(each.body, module, types, each)}
        if decorators == "overload":
            overloads.setdefault(each.name, []).append(signature)
        elif not decorators.endswith(".setter"):
            members[each.name] = Entry(each.name, "\n".join(overloads.get(each.name, [signature])), ast.get_docstring(each) or "")
    return [each for each in members.values() if not each.name.startswith("_") or each.name == "__init__" and each.description]


def arguments_of(base: ast.expr) -> list[ast.expr]:
    if not isinstance(base, ast.Subscript):
        return []
    return base.slice.elts if isinstance(base.slice, ast.Tuple) else [base.slice]


def lineage(definition: ast.ClassDef, types: Types) -> Iterator[tuple[ast.ClassDef, Types] | str]:
    """A class and its internal base classes. A base class that is public, or from another package, is only named."""
    yield definition, types
    module = MODULE_OF[definition]
    for base in definition.bases:
        name = ast.unparse(base).partition("[")[0]
        found = find(module, name)
        if isinstance(found, ast.ClassDef) and name not in public_names("__init__"):
            variables = dict.fromkeys(re.findall(r"\w+", " ".join(map(ast.unparse, found.bases))))
            names = [each for each in variables if "TypeVar(" in ast.unparse(find(MODULE_OF[found], each) or ast.Pass())]
            yield from lineage(found, dict(zip(names, (type_of(each, module, types) for each in arguments_of(base)))))
        elif name != "Generic" or not types:
            yield type_of(base, module, types)


def class_entry(definition: ast.ClassDef) -> Entry:
    members: dict[str, Entry] = {}
    bases: list[str] = []
    for each in lineage(definition, {}):
        if isinstance(each, str):
            bases.insert(0, each)
            continue
        for member in own_members(*each):
            first = members.setdefault(member.name, member)
            first.description = first.description or member.description  # an override is described where its base class declares it
    for name, member in members.items():
        member.name = f"{definition.name}.{name}"
    if any(each.startswith("MutableMapping") for each in bases):
        bases = [each for each in bases if not each.startswith("Mapping")]
    declaration = call(f"class {definition.name}", bases, "").removesuffix("()")
    return Entry(definition.name, declaration, ast.get_docstring(definition) or "", list(members.values()))


def entry_of(module: str, name: str) -> tuple[str, Entry]:
    """Also returns the module that defines the name. A native function is described by a comment with `#:` above its import."""
    definition = find(module, name)
    if isinstance(definition, ast.ClassDef):
        return MODULE_OF[definition], class_entry(definition)
    if not isinstance(definition, ast.FunctionDef):
        raise SystemExit(f"{FILES[module]}: {name} is public, but the reference can only show classes and functions")
    comment = re.search(rf"(?m)^#: (.*)\nfrom \S+ import {name}$", FILES[module].read_text("utf-8"))
    description = ast.get_docstring(definition) or (comment[1] if comment else "")
    return MODULE_OF[definition], Entry(name, signature_of(definition, MODULE_OF[definition], {}), description)


def pages() -> list[Page]:
    public = [name for name in MODULES if not name.startswith("_")]
    entries = [entry_of(module, name) for module in ["__init__", *public] for name in public_names(module)]
    entries.sort(key=lambda each: (each[1].name != "Node", getattr(find(each[0], each[1].name), "lineno", 0)))
    topics = TOPICS | {name: (f"hearsay.{name}", [name]) for name in public}
    if unlisted := {module for module, _ in entries} - {module for _, modules in topics.values() for module in modules}:
        raise SystemExit(f"TOPICS in docs/site/reference_python.py lacks {', '.join(sorted(unlisted))}")
    made = []
    for name, (title, modules) in topics.items():
        description = ast.get_docstring(MODULES[modules[0]]) if modules[0] in ["__init__", *public] else ""
        made.append(Page(f"python/{name}", title, [f"{PACKAGE}/{FILES[each].name}" for each in modules], description or "",
                         [entry for each in modules for module, entry in entries if module == each]))
    made[0].description += "\n\n| page | names |\n|---|---|\n" + "".join(
        f"| [{page.title}]({page.name.removeprefix('python/')}.md) | {', '.join(f'`{each.name}`' for each in page.entries)} |\n"
        for page in made[1:])
    return made
