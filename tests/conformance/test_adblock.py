"""An import blocks what Brave's engine blocks with the same filters. That engine sees URLs, so "|NAME^" is left out.

usage: test_adblock.py [SEED]
"""

import random

import adblock

import rule_lists
from cluster import Cluster, dice

FILTERS = [*["||{}^"] * 5, "@@||{}^", "@@||{}^", "||{}^$important", "||{}^$badfilter", "@@||{}^$badfilter", "||{}/path"]
# No report can say these, so the import may block less.
PATTERNS = ["@@||b*.{}^", "@@||*a.{}^", "@@-a.{}^", "@@||a.*.{}^"]


def compare(cluster: Cluster, chance: random.Random, forms: list[str], may_miss: bool) -> None:
    trees = rule_lists.forest(chance)
    lines = [
        form.format(name)
        for names in trees
        for name in names
        for form in chance.sample(forms, chance.choice((1, 1, 2)))
    ]
    filters = adblock.FilterSet()
    filters.add_filters(lines)
    engine = adblock.Engine(filters)

    def blocks(name: str) -> bool:
        return bool(engine.check_network_urls(f"https://{name}/", "https://page.invalid/", "script").matched)

    rule_lists.compare(lines, rule_lists.probes(trees), rule_lists.imported(cluster, lines), blocks, may_miss)


def main() -> None:
    chance = dice()
    with Cluster(4) as cluster:
        compare(cluster, chance, FILTERS, may_miss=False)
        compare(cluster, chance, FILTERS + PATTERNS, may_miss=True)


main()
