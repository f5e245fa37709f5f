"""Models' scores in a calibrated jury, by `combine`, `fit`, `import` and `vote`, against tests/oracle/calibrated.py.

usage: test_models.py [real]      (PREDICTIONS: tables with the columns subject, truth and MEMBER:CLASS)
"""

import csv
import itertools
import json
import math
import os
import random
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import skips
from cluster import SANITIZED, Cluster

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "oracle"))
from calibrated import Ballot, calibrate, decide

PROGRAM = os.environ["CREDIMUS"] = os.path.abspath(os.environ.get("CREDIMUS", "build/credimus"))
SEED = int(os.environ.get("SEED", "1"))
CLASSES = ["legit", "fraud", "mule"]
chance = random.Random(SEED)


class Models(NamedTuple):
    classes: list[str]
    rows: list[list[list[float]]]  # by member and case
    truths: list[int]

    def file(self, name: str, member: int, cases: Iterable[int], with_truth: bool = False) -> str:
        """Probabilities, with rows and columns in an order of their own."""
        order, lines = chance.sample(range(len(self.classes)), len(self.classes)), []
        for case in cases:
            weights = [math.exp(self.rows[member][case][h]) for h in order]
            truth = [self.classes[self.truths[case]]] * with_truth
            lines.append([f"q{case}", *(weight / sum(weights) for weight in weights), *truth])
        chance.shuffle(lines)
        return write(name, ["id", *(self.classes[h] for h in order), *["truth"] * with_truth], lines)

    def files(self, with_truth: bool = False) -> list[str]:
        return [self.file(f"m{i}.csv", i, range(len(self.truths)), with_truth) for i in range(len(self.rows))]

    def answers(self, cases: Iterable[int]) -> str:
        return write("truth.csv", ["id", "truth"], ([f"q{case}", self.classes[self.truths[case]]] for case in cases))

    def ballots(self, known: Sequence[int], new: Iterable[int], by_class: bool = False) -> dict[int, list[Ballot]]:
        casts = [calibrate([rows[k] for k in known], [self.truths[k] for k in known], by_class) for rows in self.rows]
        return {case: [cast(rows[case]) for cast, rows in zip(casts, self.rows, strict=True)] for case in new}

    def table(self, ballots: dict[int, list[Ballot]], one_in: int) -> list[str]:
        lines = ["subject,status,outcome,one_in,ballots"]
        for case, cast in ballots.items():
            said, odds = decide(cast, one_in)
            outcome = "undecided," if said is None else f"decided,{self.classes[said]}"
            lines.append(f"q{case},{outcome},{odds},{len(cast)}")
        return sorted(lines)


def invent(members: int, cases: int, skill: float = 3, shares: Sequence[int] = (1, 1, 1)) -> Models:
    """They err together, and are coarse enough to tie."""
    truths = chance.choices(range(len(shares)), shares, k=cases)
    shared = [[chance.gauss(skill * (h == truth), 1) for h in range(len(shares))] for truth in truths]
    rows = [[[round(chance.gauss(x, 0.7), 1) for x in row] for row in shared] for _ in range(members)]
    return Models(CLASSES if len(shares) == len(CLASSES) else [f"kind{h}x" for h in range(len(shares))], rows, truths)


def write(name: str, header: list[str], rows: Iterable[Sequence[object]]) -> str:
    with open(name, "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([header, *rows])
    return name


def run(*arguments: object, expect: int = 0, says: str = "") -> str:
    """Returns standard output. There must be no warning unless something is to be said."""
    done = subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True, check=False)
    warnings = [line for line in done.stderr.splitlines() if "warning" in line and "sandbox" not in line]
    assert done.returncode == expect and (says in done.stderr if says else not warnings), (arguments, done.stderr)
    return done.stdout


def notes(*arguments: object) -> list[str]:
    done = subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True, check=True)
    return [line.partition(": ")[2] for line in done.stderr.splitlines() if "confine" not in line]


def terms(one_in: int, by_class: bool = False) -> list[str]:
    return ["--one-in", str(one_in), *["--by-class"] * by_class]


# Without a group.


def combine_equals_the_model(models: Models, files: list[str], known: int, odds: list[int]) -> None:
    answers = models.answers(range(known))
    for by_class in False, True:
        ballots = models.ballots(range(known), range(known, len(models.truths)), by_class)
        for one_in in odds:
            options = *terms(one_in, by_class), "--despite-drift"  # one of the real tables drifts
            table = run("combine", *files, "--answers", answers, *options, says="cases decided")
            assert sorted(table.splitlines()) == models.table(ballots, one_in), (files, one_in, by_class)


def real_tables_equal_the_model(files: list[Path]) -> None:
    assert files, "PREDICTIONS has no table"
    for file in files:
        header, *lines = csv.reader(file.read_text().splitlines())
        classes = list(dict.fromkeys(column.partition(":")[2] for column in header[2:]))
        starts = range(2, len(header), len(classes))
        rows = [[[float(cell) for cell in line[at : at + len(classes)]] for line in lines] for at in starts]
        models = Models(classes, rows, [classes.index(line[1]) for line in lines])
        combine_equals_the_model(models, [str(file)], 1000, [20, 100])
        combine_equals_the_model(models, models.files(), 1000, [20, 100])


def score(cases: list[tuple[list[Ballot], int]], members: int, one_in: int) -> dict[str, int]:
    """What `fit` should count, by trying every set of liars with every wrong answer."""
    honest = [(decide(cast, one_in)[0], truth) for cast, truth in cases]
    rights, wrongs = [], []
    for liars in itertools.combinations(range(members), (members - 1) // 3):
        rest = [([ballot for i, ballot in enumerate(cast) if i not in liars], truth) for cast, truth in cases]
        lies: list[list[Ballot]] = [[(h, 10**9)] * len(liars) for h in range(len(CLASSES))]
        reached = [({decide(cast + lie, one_in)[0] for lie in lies}, truth) for cast, truth in rest]
        rights.append(sum(verdicts == {truth} for verdicts, truth in reached))
        wrongs.append(sum(bool(verdicts - {None, truth}) for verdicts, truth in reached))
    return {
        "cases": len(cases),
        "decided": sum(said is not None for said, _ in honest),
        "wrong": sum(said not in (None, truth) for said, truth in honest),
        "right_with_liars": min(rights),
        "wrong_with_liars": max(wrongs),
    }


def each_known_case_is_left_out(members: int, by_class: bool) -> None:
    models, cases, one_in = invent(members, 90, skill=1.5), range(90), 3
    ballots = {case: models.ballots([k for k in cases if k != case], [case], by_class)[case] for case in cases}
    arguments = [*models.files(with_truth=True), *terms(one_in, by_class)]
    assert sorted(run("combine", *arguments).splitlines()) == models.table(ballots, one_in)
    row = json.loads(run("fit", *arguments, "--json"))["odds"][0]
    for part in row, *row["classes"]:
        chosen = [(ballots[k], h) for k, h in enumerate(models.truths) if part.get("class") in (None, CLASSES[h])]
        assert score(chosen, members, one_in).items() <= part.items(), (members, by_class, part)
        assert part["wrong_with_liars"] * one_in <= part["cases"] or not (by_class or part is row)


def many_liars_are_picked_one_by_one() -> None:
    row = json.loads(run("fit", *invent(25, 100, 2).files(with_truth=True), *terms(5), "--json"))["odds"][0]
    assert not row["exhaustive"] and row["wrong"] < row["wrong_with_liars"] <= 100 // 5, row
    assert 0 < row["right_with_liars"] < row["decided"] - row["wrong"], row


def remedies_are_named() -> None:
    models = invent(4, 300)
    files = models.files()
    run("combine", *files, *terms(20), expect=1, says="--answers FILE")
    run("combine", *files, "--answers", models.answers(range(29)), *terms(20), says="cases decided")
    few = [*files, "--answers", models.answers(range(28))]
    run("combine", *few, *terms(20), expect=1, says="takes at least 29")
    run("fit", *few, *terms(20), says="--one-in 10 would decide")
    run("combine", *few, *terms(10, by_class=True), says="at least 14 of each")
    run("combine", *few, expect=2, says="--one-in 20")
    run("combine", *few, *terms(5), "--min-support", 2, expect=2, says="--min-support is not for")
    run("combine", *few, *terms(5), "--hypotheses", "legit,legit", expect=2, says="different names")
    run("fit", *few, *terms(5), "-o", "terms.json", expect=2, says="--output is not for")
    for row, words in (["Q1", "legit"], "exactly the same subjects"), (["q1", "cat"], "cat"):
        run("combine", *files, "--answers", write("t.csv", ["id", "truth"], [row]), *terms(5), expect=1, says=words)


def verdicts_are_no_known_answers() -> None:
    models = invent(4, 300)
    combine, header = ["combine", *models.files(), *terms(20), "--answers"], ["subject", "status", "outcome"]
    rows = [[f"q{i}", "decided", CLASSES[truth]] for i, truth in enumerate(models.truths[:100])]
    run(*combine, write("t.csv", header, rows), expect=1, says="has verdicts, which are no known answers")
    run(*combine, "t.csv", "--column", "truth=outcome", says="cases decided")
    for row in rows[:50]:
        row[1] = "checked"
    run(*combine, write("t.csv", header, rows), says="only its checked cases are answers")


def true_affirms_the_heading() -> None:
    def combined(word: str, *options: str, expect: int = 0, says: str = "") -> str:
        files = [write(f"j{i}.csv", ["id", "is_no"], [["a", word], ["b", "false"]]) for i in range(4)]
        return run("combine", *files, "--hypotheses", "yes,no", *options, expect=expect, says=says)

    for table in combined("true"), combined("yes", "--map", "is_no:yes=no"):
        assert [row[2] for row in csv.reader(table.splitlines()[1:])] == ["no", "yes"], table
    combined("yes", expect=1, says="may name a class, or answer the heading")


def each_owner_has_known_cases_of_its_own() -> None:
    models, new = invent(4, 900, shares=(20, 20, 1)), range(800, 900)
    own = [range(200 * i, 200 * (i + 1)) for i in range(4)]
    casts = [models.ballots(cases, new) for cases in own]
    wanted = models.table({case: [cast[case][i] for i, cast in enumerate(casts)] for case in new}, 10)
    for form, word in ("{0}-{1}.csv", "new"), ("{1}_{0}.csv", "today"), ("known.{0}.{1}", "today"):
        names = list(enumerate(["m", "m1", "m11", "m_b"]))
        known = [models.file(form.format(name, "known"), i, own[i], with_truth=True) for i, name in names]
        today = [models.file(form.format(name, word), i, new) for i, name in names]
        table = run("combine", *chance.sample(known + today, 8), *terms(10), says="4 models")
        assert sorted(table.splitlines()) == wanted, form
    warnings = " ".join(json.loads(run("fit", *known, *terms(10), "--json"))["warnings"])
    assert warnings.count("is rare") == 1 and "never sure" not in warnings, warnings
    assert "%" not in run("fit", *known, *terms(10), says="800 of 800 known cases").partition("would decide")[2]
    for stranger in today[1], models.file("known.m.tuned", 1, new):
        run("combine", known[0], stranger, *terms(10), expect=1, says="like a-known.csv")
    run("combine", known[0], models.file(today[0], 0, own[0]), *terms(10), expect=1, says="row numbers")


def nothing_flatters_a_model() -> None:
    header, known = ["id", "vote", "confidence", "truth"], [[k, CLASSES[k % 2], 0.9, "legit"] for k in range(9)]
    combine = ["combine", "one.csv", *terms(2)]
    write("one.csv", header, [*known, ["new", "fraud", "", ""]])
    run(*combine, expect=1, says="one.csv:11: this is a bare label")
    write("one.csv", header, [*known, ["new", "fraud", 0.9, "none"]])
    run(*combine, expect=1, says="--map truth:none=skip")
    for answers in [], ["--answers", "one.csv"]:
        run(*combine, "--map", "truth:none=skip", *answers, says="of 1 cases decided")
    run(*combine, write("new.csv", header[:2], [["x", "fraud"]]), "--map", "none=skip", expect=1, says="into one file")


def subjects_stay_text() -> None:
    plain, guarded = ["107", "0107", "A.png", "a.png", "-5", 'a,"b"', "a;=1"], ["=1+1", "+1", "-1+1", "@a", "'a"]
    rows = [[f"k{i}", CLASSES[i % 2], CLASSES[i % 2 if i else 1]] for i in range(9)]
    write("one.csv", ["id", "vote", "truth"], rows + [[subject, "fraud", ""] for subject in plain + guarded])
    run("combine", "one.csv", *terms(2), "-o", "out.csv")
    table = Path("out.csv").read_text()
    assert [row["subject"] for row in csv.DictReader(table.splitlines())] == plain + [f"'{s}" for s in guarded], table
    assert '"a;=1"' in table


def combine_says_what_matters() -> None:
    for members, liars in (3, "only if no model lies"), (4, "1 of the 4 models lies"), (7, "2 of the 7 models lie"):
        files = invent(members, 200, skill=2).files(with_truth=True)
        *before, result, bound, tolerance = notes("combine", *files, *terms(5))
        assert "cases decided" in result and "like the known ones, at most 1 in 5" in bound and liars in tolerance
        assert "more than one model" not in str(before)
    rows = [[f"q{k}", *(CLASSES[k % n % 2] for n in (2, 12, 13))] for k in range(200)]
    files = [write(name, ["id", "truth", "vote"], (row[:3] for row in rows)) for name in ("a.csv", "b.csv")]
    write("two.csv", ["id", "truth", "ann", "bob"], rows)
    for options in [], terms(5):
        said = notes("combine", files[0], "two.csv", files[1], *options)
        assert [line.partition(":")[0] for line in said if "columns" in line] == ["a.csv and 1 more", "two.csv"], said
        assert "400 votes" in said[0], said
    assert "two.csv holds more than one model" in str(said)
    assert "more than one model" not in str(notes("combine", "two.csv", *terms(5)))


def divided(models: Models, shares: Sequence[float]) -> Models:
    rows = [[[x - math.log(p) for x, p in zip(row, shares, strict=True)] for row in rows] for rows in models.rows]
    return models._replace(rows=rows)


def a_rare_class_can_win() -> None:
    models = divided(invent(4, 1500, shares=(19, 1)), (1e-4, 1))._replace(classes=["well", "it's ill"])
    arguments = [*models.files(), "--answers", models.answers(range(1000)), *terms(5, by_class=True)]
    for command in "fit", "combine":
        (advice,) = (shlex.split(line.partition(", add ")[2]) for line in notes(command, *arguments) if "ever" in line)
    shares = [models.truths[:1000].count(h) / 1000 for h in range(2)]
    assert advice == ["--base-rates", f"it's ill={shares[1]},well={shares[0]}"], advice
    wanted = models.table(divided(models, shares).ballots(range(1000), range(1000, 1500), by_class=True), 5)
    assert sorted(run("combine", *arguments, *advice, says="decided").splitlines()) == wanted
    for header, cells, options in (
        (["ill", "well"], [[0.2, 0.8], [0.05, 0.95]], []),
        (["p_ill"], [[20], [5]], ["--scores", "percentages"]),
        (["p_ill"], [[-2.1], [-2.3]], ["--scores", "logits"]),
        (["ill", "well"], [[-1.6, -0.22], [-3, -0.05]], []),
        (["vote", "confidence"], [["well", 0.8], ["well", 0.95]], []),
    ):
        rows = [["x", *cells[0]], ["y", *cells[1]]]
        plain = ["combine", *(write(f"m{i}.csv", ["id", *header], rows) for i in range(4)), "--hypotheses", "ill,well"]
        for more, outcomes in ([], ["well", "well"]), (["--base-rates", "ill=10%"], ["ill", "well"]):
            assert [row["outcome"] for row in csv.DictReader(run(*plain, *options, *more).splitlines())] == outcomes
    for rates in "", "ill", "ill=0", "ill=1", "ill=nan", "ill=0.1,0.9":
        run(*plain, "--base-rates", rates, expect=2, says="--base-rates")
    for rates, words in ("sick=0.1", '"sick"'), ("ill=0.1,ill=0.9", "repeats"), ("ill=0.1,well=0.5", "add up to 0.6"):
        run(*plain, "--base-rates", rates, expect=1, says=words)
    run(*plain, "--base-rates", "ill=0.1", "--base-rates", "well=0.8", expect=2, says="twice")
    write("m3.csv", ["id", "vote"], [["x", "ill"]])
    run(*plain, "--base-rates", "ill=0.1", expect=1, says="m3.csv:2: this is a label without a probability")


def cores_and_memory_change_no_verdict() -> None:
    """The file has several stretches of the short path, and the table several blocks."""
    models, count = invent(1, 400), 100_000
    header, *lines = Path(models.file("one.csv", 0, range(400))).read_text().splitlines()
    rows = [f"{k}-{lines[k % 400]}" for k in range(count)]
    Path("one.csv").write_text("\n".join([header, *lines, *rows, ""]))
    command = [PROGRAM, "combine", "one.csv", "--answers", models.answers(range(400)), *terms(5), "-o", "out.csv"]
    verdicts = dict(line.split(",", 1) for line in models.table(models.ballots(range(400), range(400)), 5))
    subjects = ["subject", *(row.partition(",")[0] for row in rows)]
    wanted = [f"{subject},{verdicts[subject.rpartition('-')[2]]}" for subject in subjects]

    def succeeds(*limit: str) -> bool:
        Path("out.csv").unlink(missing_ok=True)
        done = subprocess.run([*limit, *command], capture_output=True, text=True, check=False)
        if done.returncode == 0:
            assert Path("out.csv").read_text().splitlines() == wanted, limit
        else:
            assert done.returncode == 1 and "more memory, or split" in done.stderr, (limit, done.stderr)
            assert "CHECK" not in done.stderr and not Path("out.csv").exists(), (limit, done.stderr)
        return done.returncode == 0

    assert succeeds() and succeeds("taskset", "-c", str(min(os.sched_getaffinity(0))))
    if SANITIZED:  # it can't start under any limit, and reports each try
        return
    limits = [["prlimit", f"--data={megabytes << 20}"] for megabytes in range(4, 100, 2)]
    while subprocess.run([*limits[0], PROGRAM, "--version"], capture_output=True, check=False).returncode:
        del limits[0]
    assert not succeeds(*limits[1]) and any(succeeds(*limit) for limit in limits[2:])


def exported_ballots_are_checked() -> None:
    models = invent(4, 1500)
    ballots = models.ballots(range(500), range(500, 1500))
    write("truth.csv", ["id", "truth"], ([f"={case}", CLASSES[models.truths[case]]] for case in ballots))
    arguments = ["fit", "ballots.csv", "--answers", "truth.csv", *terms(20)]
    for rotated in 0, 1, 3:
        rows = [
            [f"'={case}", f"m{i}", *((CLASSES[ballot[0] - (i < rotated)], ballot[1]) if ballot else ("", 0))]
            for case, cast in ballots.items()
            for i, ballot in enumerate(cast)
        ]
        write("ballots.csv", ["subject", "member", "vote", "odds"], rows)
        report = json.loads(run(*arguments, "--json", expect=rotated > 0))
        broken = [part["check"]["finding"] == "broken" for part in report["judges"] + report["odds"]]
        assert broken == [*(i < rotated for i in range(4)), rotated > 1], report
        if not rotated:
            wanted = score([(cast, models.truths[case]) for case, cast in ballots.items()], 4, 20)
            assert wanted.items() <= report["odds"][0].items()
    for row, words in (
        (["x", "m0", "legit", "1.5"], "needs odds"),
        (["'=500", "m0", "legit", "999"], "different ballot"),
    ):
        write("ballots.csv", ["subject", "member", "vote", "odds"], [*rows, row])
        run(*arguments, expect=1, says=words)


def combine_does_not_decide_on_drift() -> None:
    models = invent(4, 600)
    known = [models.file(f"m{m}-known.csv", m, range(300), with_truth=True) for m in range(4)]
    today = [models.file(f"m{m}-today.csv", m, range(300, 600)) for m in range(4)]
    command = "combine", *known, *today, *terms(10)
    for m, expect, says in (0, 0, "lose their odds"), (1, 1, "so nothing was decided"):
        write(today[m], ["id", *CLASSES], ([f"q{case}", 0.998, 0.001, 0.001] for case in range(300, 600)))
        run(*command, "-o", f"drift{m}.csv", expect=expect, says=says)
        assert Path(f"drift{m}.csv").exists() == (expect == 0)
    run(*command, "--despite-drift", says="may not hold")


# In a group.


def adopt(group: Cluster, topic: str, **more: object) -> None:
    for member in group.members[:3]:
        member.post(f"/v1/topics/{topic}/proposals", {"kind": "jury", "hypotheses": CLASSES, **more})
    group.settle()


def sealed(group: Cluster, topic: str) -> list[dict[str, Any]]:
    return list(group.members[0].get(f"/v1/topics/{topic}/cases?after=0&limit=1000")["cases"])


def members_cast_the_models_ballots(group: Cluster) -> None:
    """By a file, by a pipe that stays open, and the last case by `vote`."""
    models, known, new = invent(4, 501), range(300), range(300, 500)
    adopt(group, "each", one_in=10, by_class=True)
    for i, member in enumerate(group.members):
        options = ["--topic", "each", "--known", models.file("known.csv", i, known, with_truth=True)]
        today = models.file("today.csv", i, new)
        scores = zip(CLASSES, weights := [math.exp(x) for x in models.rows[i][500]], strict=True)
        run("vote", member.directory, "q500", ",".join(f"{h}={p / sum(weights)}" for h, p in scores), *options)
        if member is not group.members[-1]:
            assert run("import", member.directory, today, *options) == "200 cases: 200 accepted\n"
    command = [PROGRAM, "import", member.directory, "-", *options]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as pipe:
        print(Path(today).read_text(), file=pipe.stdin, flush=True)
        group.wait_until(lambda: len(sealed(group, "each")) == 201, "the open pipe's cases are sealed")
        assert (pipe.communicate()[0], pipe.returncode) == ("200 cases: 200 accepted\n", 0)
    ballots = models.ballots(known, [*new, 500], by_class=True)
    for case in sealed(group, "each"):
        cast = [one["vote"] and (CLASSES.index(one["vote"]), one["odds"]) for one in case["ballots"]]
        assert cast == ballots[int(case["subject"][1:])], case
    calibration = json.loads(run("import", member.directory, today, *options, "--json"))["calibration"]
    assert calibration["sure"] == sum((ballots[case][-1] or (0, 0))[1] >= 15 for case in new), calibration


def mistakes_are_told_in_time(group: Cluster) -> None:
    models, member, new = invent(1, 600, shares=(6, 2, 2)), group.members[0].directory, range(300, 600)
    adopt(group, "wary", one_in=5)
    options = ["--topic", "wary", "--known", models.file("known.csv", 0, range(300), with_truth=True)]
    write("wrong.csv", ["id", *CLASSES], ([f"q{case}", 0.001, 0.001, 0.998] for case in new))
    run("import", member, "wrong.csv", *options, expect=1, says="so nothing was cast; bring fresh known answers")
    assert json.loads(run("import", member, "wrong.csv", *options, "--json", expect=1))["error"] == "CONFLICT"
    run("import", member, "wrong.csv", *options, "--despite-drift", "--strict", expect=1, says="unlike the known ones")
    for result, says in ("300 accepted", ""), ("0 accepted, 300 voted on before", "nothing was accepted"):
        today = models.file("today.csv", 0, new)
        assert run("import", member, today, *options, "--strict", says=says) == f"300 cases: {result}\n"
    write("wrong.csv", ["id", *CLASSES], ([f"q{case}", 0.001, 0.001, 0.998] for case in ("fresh", *new)))
    again = "import", member, "wrong.csv", *options, "--despite-drift"
    for more in [], ["--dry-run"]:
        run(*again, *more, expect=1, says="add --keep-earlier if they are the same ones; nothing was submitted")
    assert json.loads(run(*again, "--json", expect=1, says="unlike"))["error"] == "DUPLICATE_OBSERVATION"
    kept = json.loads(run(*again, "--keep-earlier", "--json", says="unlike"))
    assert kept["different"] > 200 and kept["accepted"] == 1, kept
    run(*again, "--keep-earlier", says="differ from this member's earlier ones")
    run(*again, "--no-atomic", expect=1, says="the others were submitted")
    advice = run("topic", "end", member, "each").partition("save it first: credimus ")[2].partition("\n")[0]
    run(*advice.replace("MEMBER_DIR", str(member)).split())
    assert "no sealed case added" in run("verify", "FILE", "--genesis", group.genesis)


def drifted_ballots_lose_their_odds(group: Cluster) -> None:
    """In a jury with checkers, and in a pipe from the stretch on in which the drift shows."""
    models, member = invent(1, 300), group.members[0].directory
    adopt(group, "checked", one_in=5, checkers=["m0"])
    adopt(group, "piped", one_in=5)
    options = ["--dry-run", "--known", models.file("known.csv", 0, range(300), with_truth=True), "--topic"]
    write("wrong.csv", ["id", *CLASSES], ([f'a,"odds":7{case}', 0.001, 0.001, 0.998] for case in range(1200)))
    bare, kept = (
        list(map(json.loads, run("import", member, "wrong.csv", *options, "checked", *more, says=says).splitlines()))
        for more, says in (([], "lose their odds"), (["--despite-drift"], "may not hold"))
    )
    assert len(bare) == 1200 and kept[0]["odds"] > 5 and bare == [one | {"odds": 1} for one in kept], bare[0]
    command = [PROGRAM, "import", member, "-", *options, "piped"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as pipe:
        head, first, rest = Path("wrong.csv").read_text().split("\n", 2)
        print(head, first, sep="\n", file=pipe.stdin, flush=True)
        assert pipe.stdout and json.loads(pipe.stdout.readline())["odds"] > 5
        assert {json.loads(line)["odds"] for line in pipe.communicate(rest)[0].splitlines()[-200:]} == {1}


def members_divide_by_base_rates(group: Cluster) -> None:
    models, member = divided(invent(1, 320, shares=(5, 4, 1)), (1e-3, 1e-3, 1)), group.members[0].directory
    adopt(group, "rare", one_in=5)
    options = ["--topic", "rare", "--known", models.file("known.csv", 0, range(300), with_truth=True)]
    command = ["import", member, models.file("today.csv", 0, range(300, 320)), "--dry-run", *options]
    run(*command, says="add --base-rates legit=0.")
    rates = ["--base-rates", "legit=0.5,fraud=0.499"]
    wanted = divided(models, (0.5, 0.499, 0.001)).ballots(range(300), range(300, 320))
    lines = map(json.loads, run(*command, *rates, says="known answers").splitlines())
    assert {int(one["subject"][1:]): [(CLASSES.index(one["vote"]), one["odds"])] for one in lines} == wanted
    run("vote", member, "x", "legit=0.9,fraud=0.05,mule=0.05", *options, *rates, says='they back "mule"')
    question = run("ask", member, "--title", "Ill?", "--hypotheses", "ill,well").strip()
    command = ["import", member, "one.csv", "--question", question, "--dry-run", "--base-rates", "ill=0.2"]
    for heading in "probability", "p_ill":
        write("one.csv", ["observation", heading], [["x", 0.5]])
        assert float(json.loads(run(*command))["probability"]) == 0.8
    write("one.csv", ["observation", "llr"], [["x", 1]])
    run(*command, expect=1, says="leave the option out")


def owners_of_columns_certify_what_combine_says(file: Path) -> None:
    header, *lines = csv.reader(file.read_text().splitlines())
    owners, classes = (list(dict.fromkeys(column.split(":")[part] for column in header[2:])) for part in (0, 1))
    known = write("known.csv", header, lines[:1000])
    today = write("today.csv", [header[0], *header[2:]], ([line[0], *line[2:]] for line in lines[1000:]))
    with Cluster(len(owners)) as group:
        for member in group.members[:-1]:
            member.post("/v1/topics/real/proposals", {"kind": "jury", "hypotheses": classes, "one_in": 20})
        group.settle()
        for member, owner in zip(group.members, owners, strict=True):
            options = ["--topic", "real", "--known", known, "--column", f"vote={owner}:*", "--ack", "final"]
            run("import", member.directory, today, *options, "--despite-drift", says="1000 known answers")
        group.settle()
        run("certificate", group.members[0].directory, "--topic", "real", "--after", "1d", "-o", "day.cert")
        table = run("verify", "day.cert", "--genesis", group.genesis, "--topic", "real", *terms(20), "--format", "csv")
    assert table.count("\n") == len(lines) - 999 and ",decided," in table
    assert table == run("combine", known, today, *terms(20), "--despite-drift", says=f"{len(owners)} models")


def late_and_repeated_rows_fail_nothing(group: Cluster) -> None:
    models = invent(4, 330)
    adopt(group, "brief", one_in=20, window=0.1)
    options = ["--topic", "brief", "--known", models.file("known.csv", 0, range(300), with_truth=True)]
    for i, member in enumerate(group.members):
        group.wait_until(lambda i=i: i < 3 or len(sealed(group, "brief")) == 10, "the window ends")
        run(
            "import",
            member.directory,
            models.file("today.csv", i, range(310, 315) if i == 3 else range(300, 310)),
            *options,
        )
    before, today = sealed(group, "brief"), models.file("today.csv", 0, range(300, 330))
    said = run("import", member.directory, today, *options, "--keep-earlier", says="too late")
    assert said == "30 cases: 15 accepted, 5 voted on before, 10 too late\n" and sealed(group, "brief") == before, said


def doubts_are_named(group: Cluster) -> None:
    member, usual = group.members[0].directory, invent(1, 600)
    adopt(group, "calm", one_in=20)
    today = ["import", member, usual.file("today.csv", 0, range(300, 600)), "--dry-run", "--topic"]
    for known, expect, words in [
        (invent(1, 28), 1, "takes at least 29"),
        (usual._replace(classes=["cat", "dog", "fox"]), 1, "legit"),
        (usual._replace(truths=[truth - 1 for truth in usual.truths]), 0, "no better than chance"),
        (invent(1, 300, shares=(20, 20, 1)), 0, '"mule" is rare'),
        (invent(1, 300, shares=(8, 1, 1)), 1, "unlike the known ones: this model says legit"),
        (invent(1, 300, skill=12), 0, "not a single mistake"),
        (invent(1, 300, skill=5), 1, "is less sure"),
        (invent(1, 300, skill=1), 1, "is surer"),
        (invent(1, 500), 0, "200 cases have the id of a known one"),
        (invent(1, 300), 0, ""),
    ]:
        waiver = ["--despite-drift"] * (expect == 0 and words != "")
        run(*today, "calm", "--known", *known.files(with_truth=True), *waiver, expect=expect, says=words)
    run(*today, "calm", expect=1, says="add --known FILE")
    run(*today, "threats", "--known", "m0.csv", expect=2, says="needs a calibrated jury")
    run(*today, "calm", "--known", usual.file("bare.csv", 0, range(99)), expect=1, says='column "truth"')
    Path("named.csv").write_text(Path("m0.csv").read_text().replace("truth", "audited"))
    run(*today, "calm", "--known", "named.csv", "--column", "truth=audited")
    ballots = sorted(run(*today, "calm", "--known", "m0.csv").splitlines())
    write("today.csv", ["id", *CLASSES], ([f"q{case}", *usual.rows[0][case]] for case in range(300, 600)))
    assert sorted(run(*today, "calm", "--known", "m0.csv", "--scores", "logits").splitlines()) == ballots
    write("today.csv", ["id", "model", "vote"], [["x", "new", "fraud"]])
    for vote, words in ("fraud", "another model's"), ("", "needs the model's scores"):
        write("old.csv", ["id", "model", "vote", "truth"], ([k, "old", vote, CLASSES[k % 3]] for k in range(40)))
        run(*today, "calm", "--known", "old.csv", expect=1, says=words)
    write("today.csv", ["id", "vote"], [["x", "fraud"]])
    run(*today, "calm", "--known", "m0.csv", expect=1, says="the same columns")
    run("vote", member, "x", "fraud", "--topic", "calm", expect=1, says="--known")
    for typed in "fraud", "fraud=0.9", "fraud=0.99", "fraud=0.5,fraud=0.5", "cat=1", "fraud=nan", "fraud=2,legit=-1":
        run("vote", member, "x", typed, "--topic", "calm", "--known", "m0.csv", expect=2, says="add up to 1")
    rows = ([k, CLASSES[k % 3], CLASSES[k % 3 * (k > 9)], "reject" if k == 5 else "accept"] for k in range(200))
    doubtful = "--topic", "calm", "--known", write("old.csv", ["id", "vote", "truth", "answer"], rows)
    for command in ("import", member, "today.csv", "--dry-run"), ("vote", member, "x", "fraud"):
        run(*command, *doubtful, expect=1, says='old.csv: the column "answer" rejects some rows')
        assert "rejects" not in str(notes(*command, *doubtful, "--only", "answer=accept"))


def a_long_file_goes_in_pieces(group: Cluster) -> None:
    """Even a plain jury's, which is still refused as a whole. This one is too much for one request."""
    adopt(group, "plain")
    member, count = group.members[0].directory, 8200
    run("vote", member, "last", "legit", "--topic", "plain")
    rows = [[f"long{i}", "fraud", "-" * 4100] for i in range(count)]
    command = ["import", member, "long.csv", "--topic", "plain", "--column", "ignore=padding", "--json"]
    write("long.csv", ["id", "vote", "padding"], [*rows, ["last", "fraud", ""]])
    assert f"long.csv:{count + 2}: this member has voted" in group.run(*command, expect=1)
    write("long.csv", ["id", "vote", "padding"], rows)
    assert json.loads(run(*command))["accepted"] == count


def main() -> None:
    for members, shares in (1, [1] * 2), (4, [1] * 64), (6, [1] * 3), (7, [1] * 3):
        models = invent(members, 700, 4 if len(shares) > 3 else 3, shares)
        combine_equals_the_model(models, models.files(), 600, [2, 20])
    for members, by_class in itertools.product((3, 4, 7), (False, True)):
        each_known_case_is_left_out(members, by_class)
    combine_does_not_decide_on_drift()
    many_liars_are_picked_one_by_one()
    remedies_are_named()
    verdicts_are_no_known_answers()
    true_affirms_the_heading()
    each_owner_has_known_cases_of_its_own()
    nothing_flatters_a_model()
    subjects_stay_text()
    combine_says_what_matters()
    a_rare_class_can_win()
    cores_and_memory_change_no_verdict()
    exported_ballots_are_checked()
    with Cluster(4) as group:
        members_cast_the_models_ballots(group)
        late_and_repeated_rows_fail_nothing(group)
        doubts_are_named(group)
        mistakes_are_told_in_time(group)
        members_divide_by_base_rates(group)
        drifted_ballots_lose_their_odds(group)
        a_long_file_goes_in_pieces(group)


print(f"SEED={SEED}")
real = Path(os.environ.get("PREDICTIONS", "")).resolve()
with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    if sys.argv[1:] == ["real"]:
        skips.require(skips.unset("PREDICTIONS"))
        owners_of_columns_certify_what_combine_says(real / "bank-in-time.csv")
        real_tables_equal_the_model(sorted(real.glob("*.csv")))
    else:
        main()
