"""Random lists of nested rules, and what an import makes of them, to be held against their own programs."""

import json
import random
from collections.abc import Callable

from cluster import Cluster

TREES = 60
# Of two labels that end alike, one must not be taken for the parent of the other.
LABELS = ("a", "b-a", "ba")


def forest(chance: random.Random) -> list[list[str]]:
    """Each tree is the names that get rules. Some between them get none."""
    trees = []
    for tree in range(TREES):
        names = [f"t{tree}.example"]
        for _ in range(9):
            names.append(f"{chance.choice(LABELS)}.{chance.choice(names[-3:])}")
        trees.append(sorted({names[0], *chance.sample(names, 5)}))
    return trees


def above(name: str) -> list[str]:
    return [name.split(".", i)[-1] for i in range(1, name.count("."))]


def probes(trees: list[list[str]]) -> list[str]:
    known = {wider for names in trees for name in names for wider in [name, *above(name)]}
    return sorted(known | {f"{label}.{name}" for name in known for label in ("0", "zz")})


def imported(cluster: Cluster, lines: list[str]) -> Callable[[str], bool]:
    """Whether the reports block a name, if the nearest decides."""
    command = "import", cluster.members[0].directory, "-", "--source", "rules", "--dry-run"
    reports = map(json.loads, cluster.run(*command, text="".join(f"{line}\n" for line in lines)).splitlines())
    said = {report["subject"]: (report.get("reach", "itself"), float(report["llr"]) > 0) for report in reports}

    def blocks(name: str) -> bool:
        for subject in name, *above(name):
            if subject in said and said[subject][0] != ("only-below" if subject == name else "itself"):
                return said[subject][1]
        return False

    return blocks


def compare(
    lines: list[str],
    names: list[str],
    ours: Callable[[str], bool],
    theirs: Callable[[str], bool],
    may_miss: bool = False,
) -> None:
    blocked = set(filter(theirs, names))
    assert 0.05 < len(blocked) / len(names) < 0.95, "the lists are too plain to show anything"
    for name in names:
        if ours(name) != (name in blocked) and (ours(name) or not may_miss):
            root = [name, *above(name)][-1]
            rules = [line for line in lines if root in line]
            raise AssertionError(f"{name}: the program says {name in blocked}: {rules}")
    print(f"the program blocks {len(blocked)} of {len(names)} names, the import {sum(map(ours, names))}", flush=True)
