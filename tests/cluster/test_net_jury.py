"""Runs docs/use/daily-jury.md: four hosts found a group with a jury and work for two days, and a fifth verifies it."""

import csv
import shutil
from pathlib import Path

from cluster import dice
from village import FOUNDERS, Village, all_agree, blocks_of, run_block, visit

PAGE = "docs/use/daily-jury.md"


def read(path: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(path.read_text().splitlines()))


def write_batch(village: Village, day: int) -> dict[str, str]:
    """Returns the truth. The model of gamma is wrong on purpose."""
    truth = {f"pay-{day}-{i}": CHANCE.choice(["legit", "fraud"]) for i in range(1000)}
    for host, skill in zip(FOUNDERS, [4, 5, 0.2, 3], strict=True):
        right = {case: round(CHANCE.betavariate(skill, 1), 4) for case in truth}
        legit = {case: share if truth[case] == "legit" else 1 - share for case, share in right.items()}
        rows = "".join(f"{case},{share:.4f},{1 - share:.4f}\n" for case, share in legit.items())
        (village.folder / host / "today.csv").write_text(f"id,legit,fraud\n{rows}")
    (village.folder / "delta" / "payments.csv").write_text("id,payee\n" + "".join(f"{it},a shop\n" for it in truth))
    return truth


def answer(sheet: Path, truth: dict[str, str]) -> None:
    rows = [row | {"truth": truth[row["subject"]]} for row in read(sheet)]
    with sheet.open("w", newline="") as file:
        csv.writer(file).writerows([rows[0], *(row.values() for row in rows)])


def work(village: Village, day: int) -> None:
    truth, checker, reader = write_batch(village, day), village.folder / "delta", village.folder / "eagle"
    for block, expected in blocks_of(PAGE, "Every day"):
        if day > 1 and "--save-layout" in block:
            continue
        all_agree(village, FOUNDERS)
        if "--sample" in block:
            answer(checker / "sample.csv", truth)
        for name in ("trust.json", "day.cert") if "credimus verify" in block else ():
            shutil.move(village.folder / "beta" / name, reader / name)
        run_block(village, block, expected)
    (checker / "sample.csv").unlink()
    table = read(reader / "verdicts.csv")
    assert table == read(checker / "verdicts.csv") and {row["subject"] for row in table} == set(truth)
    assert sum(row["outcome"] == truth[row["subject"]] for row in table) > 700


def run_page(village: Village) -> None:
    adoption = blocks_of(PAGE, "Agree on the terms")[: -len(blocks_of(PAGE, "Every day"))]
    for block, expected in blocks_of("docs/start/group.md", "Found the group") + adoption:
        run_block(village, block, expected)
        if "credimus start" in block:
            all_agree(village, FOUNDERS)
    for day in 1, 2:
        work(village, day)
    assert village.terminal("alpha", "credimus status alpha --check").startswith("OK")


CHANCE = dice()
visit(run_page)
