"""What a check of scripts/release-check has read, found in what it ran rather than kept in lists.

The recipe of its target names scripts, and Meson's logs name tests. Those import and name further files. Of a C
program, the objects count that the linker pulls in, with the headers that Ninja has seen them include. In doubt, a file
counts. All paths are relative to the root of the repository, which is the working directory.
"""

from __future__ import annotations

import ast
import collections
import fnmatch
import json
import os
import re
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path, PurePath

WORD = re.compile(r"[\w.*/-]+")
RULE = re.compile(r"^([a-z][\w-]*):(?!=)([^#\n]*).*\n((?:\t.*\n)*)", re.M)


class Unknown(Exception):
    """The build folder does not tell."""


def output_of(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, encoding="utf-8", errors="surrogateescape", check=False)
    if done.returncode != 0:
        raise Unknown(f"{command[0]}: {done.stderr.strip()[:200]}")
    return done.stdout


def listed(*pathspecs: str) -> set[str]:
    """The files that git knows or would add."""
    names = output_of("git", "ls-files", "-zco", "--exclude-standard", "--", *pathspecs) if pathspecs else ""
    return set(filter(os.path.isfile, names.split("\0")))


def uncommented(text: str) -> str:
    return re.sub(r"^\s*#.*", "", text, flags=re.M)


def recipes(targets: Iterable[str]) -> str:
    """Those of the targets and of their prerequisites."""
    rules = {name: (needs, recipe) for name, needs, recipe in RULE.findall(Path("Makefile").read_text("utf-8"))}
    queue = [target for target in targets if target in rules]
    for target in queue:
        queue += [need for need in rules[target][0].split() if need in rules and need not in queue]
    return "".join(f"{target}:\n{rules[target][1]}" for target in queue)


def make_variables() -> str:
    """All of the Makefile that is no rule."""
    rest = uncommented(RULE.sub("", Path("Makefile").read_text("utf-8")))
    return "\n".join(line for line in rest.splitlines() if line and not line.startswith(".PHONY"))


class Mentions:
    """The files that scripts and tests import or name."""

    def __init__(self, files: set[str]) -> None:
        self.files = files
        self.by_name = collections.defaultdict(set)
        for file in files:
            self.by_name[PurePath(file).name].add(file)

    def in_shell(self, text: str, folder: str = ".") -> Iterator[str]:
        """Paths from the root or from the script's folder, also after a variable, and patterns with a folder."""
        for word in WORD.findall(uncommented(text)):
            parts = word.split("/")
            for tail in ("/".join(parts[i:]) for i in range(len(parts))):
                paths = [tail, f"{folder}/{tail}"] if "/" in word else [tail]
                yield from self.files.intersection(map(os.path.normpath, paths))
            if "*" in word and "/" in word.strip("/*"):
                yield from fnmatch.filter(self.files, word)

    def in_python(self, text: str, folder: str) -> Iterator[str]:
        """Tests join paths in many ways. A string stands for the files whose paths end in it: for those whose other
        folders the test names too or lies in, and if it looks like a file's name and there are none such, for all."""
        nodes = list(ast.walk(ast.parse(text)))
        for node in nodes:
            if isinstance(node, ast.Import | ast.ImportFrom):
                modules = [alias.name for alias in node.names] + [getattr(node, "module", None) or ""]
                for name in (f"{part}.py" for module in modules for part in module.split(".")):
                    yield from {f"{folder}/{name}"} & self.files or self.by_name[name]
        strings = {node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)}
        paths = {string.removeprefix("./").lstrip("/") for string in strings if WORD.fullmatch(string)}
        known = {part for path in (*paths, folder) for part in path.split("/")}
        for path in paths:
            tail = path.rpartition("../")[2]
            ending = {file for file in self.by_name[PurePath(tail).name] if f"/{file}".endswith(f"/{tail}")}
            named = {file for file in ending if known.issuperset(file.split("/"))}
            yield from named or (ending if "." in tail else ())

    def of_file(self, file: str) -> Iterable[str]:
        content, folder = Path(file).read_bytes(), os.path.dirname(file) or "."
        if file.endswith(".py") or re.match(rb"#!.*python", content):
            try:
                return set(self.in_python(content.decode(), folder))
            except (SyntaxError, ValueError) as error:
                raise Unknown(f"{file}: {error}") from error
        return self.in_shell(content.decode(errors="replace"), folder) if content.startswith(b"#!") else ()

    def reach(self, roots: Iterable[str]) -> set[str]:
        queue = sorted(self.files.intersection(roots))
        for file in queue:
            queue += sorted(set(self.of_file(file)).difference(queue))
        return set(queue)


class Build:
    """A build folder, after the programs in question were built there."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        try:
            entries = json.loads(Path(folder, "compile_commands.json").read_text("utf-8"))
        except (OSError, ValueError) as error:
            raise Unknown(str(error)) from error
        self.objects = [entry["output"] for entry in entries if Path(folder, entry["output"]).exists()]

    def path(self, name: str) -> str:
        return os.path.relpath(os.path.join(self.folder, name))

    def matching(self, pattern: str) -> set[str]:
        if not (found := fnmatch.filter(self.objects, pattern)):
            raise Unknown(f"{self.folder} has no {pattern}")
        return set(found)

    def of_programs(self, paths: Iterable[str]) -> set[str]:
        """The own objects of those paths that are programs or modules of this build."""
        homes = {f"{os.path.relpath(path, self.folder)}.p" for path in paths if path}
        return {name for name in self.objects if os.path.dirname(name) in homes}

    def linked(self, roots: set[str]) -> set[str]:
        """The roots, and the members of static libraries that they need."""
        members = {name for name in self.objects if ".a.p/" in name}
        names = {os.path.join(self.folder, name): name for name in members | roots}
        homes, needs = collections.defaultdict(set), collections.defaultdict(set)
        for line in output_of("nm", "-APg", *names).splitlines():
            path, row = line.rsplit(": ", 1)
            symbol, kind = row.split()[:2]
            if kind in "Uwv":
                needs[names[path]].add(symbol.removeprefix("__real_"))
            elif names[path] in members:
                homes[symbol].add(names[path])
        reached, queue = set(roots), list(roots)
        for name in queue:
            new = {home for symbol in needs[name] for home in homes[symbol]} - reached
            reached |= new
            queue += new
        return reached

    def sources(self, objects: set[str]) -> set[str]:
        """What the objects were compiled from, what that was generated from, and the build files above them."""
        listing = output_of("ninja", "-C", self.folder, "-t", "deps", *sorted(objects))
        if len(re.findall(r"#deps \d+.*\(VALID\)$", listing, re.M)) != len(objects):
            raise Unknown(f"Ninja does not know the headers of every object in {self.folder}")
        read = set(re.findall(r"^    (.+)", listing, re.M))
        if generated := sorted(name for name in read if not name.startswith(("/", "../"))):
            read |= set(output_of("ninja", "-C", self.folder, "-t", "inputs", *generated).splitlines())
        above = {str(parent / "meson.build") for name in objects for parent in PurePath(name).parents}
        return {*map(self.path, read), *above, "meson_options.txt"}
