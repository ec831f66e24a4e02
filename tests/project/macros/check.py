#!/usr/bin/env python3
# SPDX-License-Identifier: BSL-1.0
"""check.py COMPILER FOLDER: no macro of Qt, X11 or windows.h changes a header in the folder.

It takes the macros from the real headers. Compiling would not be enough: windows.h does not compile here, and a macro that stands for
nothing can change the meaning of code without an error.
"""
import glob
import pathlib
import re
import subprocess
import sys

STANDARD = ["assert.h", "errno.h", "limits.h", "stddef.h", "stdint.h", "stdio.h", "stdlib.h"]
WINDOWS = ["-xc", "-D_WIN32", "-D_WIN64", "-D__MINGW32__", "-D__MINGW64__", "-D__x86_64__", "-I/usr/share/mingw-w64/include"]
NO_CODE = re.compile(r"""//.*|/\*[\s\S]*?\*/|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\]|\\.)'|^#(?:include|if|elif|error).*""", re.M)


def macros_of(compiler, headers, *flags):
    """The names of the macros. Those that take arguments end with a parenthesis."""
    source = "".join(f"#include <{each}>\n" for each in headers)
    found = subprocess.run([compiler, *flags, "-E", "-dM", "-w", "-"], input=source, text=True, capture_output=True)
    if found.returncode != 0:
        print(f"skipped: {headers[0]} cannot be read (Debian: qt6-base-dev libx11-dev mingw-w64-common)\n{found.stderr}")
        sys.exit(77)
    return set(re.findall(r"^#define ([A-Za-z]\w*\(?)", found.stdout, re.M))


def names_in(header):
    """Each name, and the same with a parenthesis if one follows. Leaves out a name where the header suspends its macro."""
    code = re.sub(r'#pragma push_macro\("(\w+)"\).*?#pragma pop_macro', lambda part: part[0].replace(part[1], ""), header, flags=re.S)
    found = re.findall(r"\b([A-Za-z]\w*)\s*(\(?)", NO_CODE.sub("", code))
    return {name + end for name, parenthesis in found for end in ("", parenthesis)}


def main(compiler, folder):
    qt = [f"-I{each}" for each in glob.glob("/usr/include/*/qt6")]
    macros = {
        "Qt": macros_of(compiler, ["QtCore/QtCore"], "-xc++", "-std=c++20", "-fPIC", *qt),
        "X11": macros_of(compiler, ["X11/Xlib.h", "X11/Xutil.h", "X11/Xatom.h"], "-xc"),
        "windows.h": macros_of(compiler, ["winsock2.h", "windows.h"], *WINDOWS) | {"small"},  # only in Microsoft's version
    }
    assert "slots" in macros["Qt"] and "None" in macros["X11"] and {"near", "max("} <= macros["windows.h"]
    standard = macros_of(compiler, STANDARD, "-xc")
    clashes = []
    for path in sorted(pathlib.Path(folder).rglob("*.h*")):
        names = names_in(path.read_text()) - standard
        clashes += [f"{path}: `{name}` is a macro of {owner}" for owner, own in macros.items() for name in sorted(names & own)]
    if clashes:
        sys.exit("\n".join(clashes) + "\nChoose another name, or put a function in parentheses: (std::max)(a, b)")


if __name__ == "__main__":
    main(*sys.argv[1:])
