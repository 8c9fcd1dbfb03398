# SPDX-License-Identifier: Apache-2.0
"""Prints what a program can rely on in the Django package, one fact per line. The argument is the root of a release's sources.

A module is public if it has `__all__`. The script only parses the package, so it needs no Django.
"""

from __future__ import annotations

import ast
import re
import sys
from importlib.util import resolve_name
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterator

ROOT = Path(sys.argv[1], "src/main/python")


def parse(module: str) -> tuple[str, list[ast.stmt]]:
    """Returns the package to which the module's imports are relative, and its statements."""
    path = ROOT.joinpath(*module.split("."))
    if path.is_dir():
        return module, ast.parse((path / "__init__.py").read_bytes()).body
    return module.rpartition(".")[0], ast.parse(path.with_suffix(".py").read_bytes()).body


def name_of(node: ast.stmt) -> str:
    """The name that a statement defines, or an empty string."""
    if isinstance(node, ast.Assign):
        return ast.unparse(node.targets[0])
    if isinstance(node, ast.AnnAssign):
        return ast.unparse(node.target)
    return getattr(node, "name", "")


def find(module: str, name: str) -> tuple[str, ast.stmt] | None:
    """Follows relative imports to the definition of a name. Returns its module too, or nothing if it is not in the package."""
    package, statements = parse(module)
    for node in statements:
        if name_of(node) == name:
            return module, node
        if isinstance(node, ast.ImportFrom) and node.level:
            for alias in node.names:
                if (alias.asname or alias.name) == name:
                    return find(resolve_name("." * node.level + (node.module or ""), package), alias.name)
    return None


def calls(name: str, positional: list[str], required: int, required_keywords: list[str]) -> Iterator[str]:
    """Each way to pass arguments by position, so that a changed order or a newly required parameter removes a line."""
    for count in range(required, len(positional) + 1):
        yield f"call {name}({', '.join([*positional[:count], *required_keywords])})"


def describe_function(name: str, arguments: ast.arguments) -> Iterator[str]:
    for argument in [*arguments.args, *arguments.kwonlyargs]:
        yield f"parameter {argument.arg} of {name}"
    positional = [argument.arg for argument in [*arguments.posonlyargs, *arguments.args]]
    keywords = [f"{argument.arg}=" for argument, default in zip(arguments.kwonlyargs, arguments.kw_defaults) if default is None]
    yield from calls(name, positional, len(positional) - len(arguments.defaults), keywords)


def describe_class(name: str, module: str, node: ast.ClassDef) -> Iterator[str]:
    for base in map(ast.unparse, node.bases):
        found = find(module, base)
        yield from describe(name, *found) if found else [f"base {base} of {name}"]
    if any("dataclass" in ast.unparse(decorator) for decorator in node.decorator_list):
        fields = [member for member in node.body if isinstance(member, ast.AnnAssign)]
        yield from calls(name, [name_of(field) for field in fields], sum(field.value is None for field in fields), [])
    for member in node.body:
        own = name_of(member)
        # A method that extends one of Django's would still exist without it.
        if re.fullmatch(r"__init__|[^_]\w*", own) and not re.search(rf"super\(\)\.{own}\b(?<!__)", ast.unparse(member)):
            yield from describe(f"{name}.{own}", module, member)


def describe(name: str, module: str, node: ast.stmt) -> Iterator[str]:
    yield f"name {name}"
    if isinstance(node, ast.ClassDef):
        yield from describe_class(name, module, node)
    elif isinstance(node, ast.FunctionDef) and not any("property" in ast.unparse(decorator) for decorator in node.decorator_list):
        yield from describe_function(name, node.args)


def facts_of(path: Path) -> Iterator[str]:
    module = ".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")
    for node in ast.walk(ast.parse(path.read_bytes())):
        if name_of(node) == "__all__":
            yield f"module {module}"
            for name in ast.literal_eval(node.value):
                if found := find(module, name):
                    yield from describe(f"{module}.{name}", *found)
        word = node.attr if isinstance(node, ast.Attribute) else node.value if isinstance(node, ast.Constant) else ""
        if re.fullmatch(r"RTM_LOCKS_\w+", str(word)):
            yield f"setting {word}"


print(*sorted({fact for path in (ROOT / "rtm_locks").rglob("*.py") for fact in facts_of(path)}), sep="\n")
