"""An include shows what a file may call, not what ends up linked with it. This reads that from a build's objects."""
from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
from collections.abc import Iterable

# Each folder of src/ that holds modules, with the other folders whose headers its code sees.
SEES = {folder: set(re.findall(r"[\w/]+", seen)) for folder, seen in re.findall(
    r"'([\w/]+)': \{'sees': \[([^]]*)", pathlib.Path("src/meson.build").read_text(encoding="utf-8"))}
# The commands lie in src/ itself, and see all.
SEES[""] = set(SEES)


def folder_of(path: str | os.PathLike[str]) -> str:
    """The folder of SEES in which a file's module lies."""
    return max((folder for folder in SEES if pathlib.PurePath(path).is_relative_to(f"src/{folder}")), key=len)


def module_of(path: str | os.PathLike[str]) -> str:
    """A file of src/ as includes name it, without the suffix: its module first."""
    return str(pathlib.PurePath(path).with_suffix("").relative_to(f"src/{folder_of(path)}"))


def header_path(name: str) -> str | None:
    """Where the header that is included by this name lies."""
    paths = (pathlib.Path("src", folder, name) for folder in SEES)
    return next((str(path) for path in paths if path.is_file()), None)


class Linkage:
    """For each C file of src/, the files whose symbols it uses."""

    def __init__(self, folder: str) -> None:
        entries = json.loads(pathlib.Path(folder, "compile_commands.json").read_text(encoding="utf-8"))
        sources = {os.path.join(folder, entry["output"]): os.path.relpath(os.path.join(folder, entry["file"]))
                   for entry in entries if ".a.p/" in entry["output"] and entry["output"].startswith("src/")}
        sources = {built: source for built, source in sources.items()
                   if source.startswith("src/") and os.path.exists(built)
                   and source != "src/engine/verify/library/check.c"}
        listing = subprocess.run(["nm", "-APg", *sources], capture_output=True, text=True, check=True).stdout
        rows = [(sources[built[:-1]], name, kind) for built, name, kind, *_ in map(str.split, listing.splitlines())]
        homes = {name: source for source, name, kind in rows if kind != "U"}
        # The file that is used, and one of the symbols for which it is.
        self.uses: dict[str, dict[str, str]] = {source: {} for source in sources.values()}
        for source, name, kind in rows:
            if kind == "U" and name in homes:
                self.uses[source].setdefault(homes[name], name)

    def reach(self, roots: Iterable[str]) -> dict[str, str | None]:
        """Every file that a linker pulls in for the roots, with the file that is nearest to them among its users."""
        reached: dict[str, str | None] = dict.fromkeys(roots)
        queue = list(reached)
        for source in queue:
            for used in sorted(self.uses[source].keys() - reached.keys()):
                reached[used] = source
                queue.append(used)
        return reached
