"""credimus backtest: its verdicts against a plain model of the rule, and what it makes of users' files.

usage: test_backtest.py [streams]

With `streams`, the sensors are public ones. STREAMS names a folder of NAME.csv.xz, with the columns `subject`, `truth`
and SENSOR:HYPOTHESIS.
"""

import csv
import json
import lzma
import math
import os
import random
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import skips

BINARY = os.path.abspath(os.environ.get("CREDIMUS", "build/credimus"))
OFFICE = Path(__file__).resolve().parents[2] / "examples" / "sensors"
Report = Sequence[float] | None


class Stream(NamedTuple):
    """A truth is a hypothesis, "?" or None."""

    names: list[str]
    questions: list[list[Report]]
    truths: list[str | None]


class Model:
    """docs/trust/belief.md, "Track records", in floating point."""

    def __init__(self, sensors: int, count: int) -> None:
        self.liars, self.every = (sensors - 1) // 3, range(count)
        self.weights, self.thresholds = [0.25] * sensors, [2.0] * count
        self.answered, self.wrong, self.credit = [0] * count, [0] * count, [0] * count
        self.staked, self.confirmed, self.doubtful, self.peaks = [0] * count, [0] * count, [0] * count, [0.0] * count

    def lead(self, rows: list[list[float]], a: int, b: int) -> float:
        terms = sorted((w * (row[a] - row[b]) for w, row in zip(self.weights, rows, strict=True)), reverse=True)
        return sum(terms) - sum(max(0, term) for term in terms[: self.liars])

    def call(self, rows: list[list[float]]) -> int | None:
        for a in self.every:
            if all(self.lead(rows, a, b) > self.thresholds[b] for b in self.every if b != a):
                return a
        return None

    def verdict(self, call: int | None) -> int | None:
        """The call waits for its answer from now on."""
        if call is None:
            return None
        is_within = all(20 * max(1, self.wrong[b]) <= self.answered[b] for b in self.every if b != call)
        is_covered = self.credit[call] >= max(20, 4 * (self.staked[call] + 1))
        is_verdict = is_within and is_covered and self.confirmed[call] >= 4 * (self.doubtful[call] + 1)
        self.staked[call] += 1
        self.doubtful[call] += is_verdict
        return call if is_verdict else None

    def answer(self, rows: list[list[float]], call: int | None, verdict: int | None, truth: int) -> None:
        if call is not None:
            self.peaks[call] = max(self.peaks[call] - 1 / 8, self.staked[call])
            self.staked[call] -= 1
            self.confirmed[call] += call == truth
            self.doubtful[call] -= verdict == truth
            moved = self.credit[call] + (1 if call == truth else -4)
            self.credit[call] = min(100 + int(4 * self.peaks[call]), max(-self.staked[call], moved))
        self.answered[truth] += 1
        self.wrong[truth] += verdict not in (None, truth)
        allowed = min(1, (sum(self.answered) - self.answered[truth] + 1) / self.answered[truth]) / 20
        rise = (self.call(rows) not in (None, truth)) / 4
        self.thresholds[truth] = max(0, self.thresholds[truth] + rise - 3 / 16 * allowed)
        doubts = [math.exp(-self.lead(rows, truth, b)) for b in self.every]
        for i, row in enumerate(rows):
            gain = row[truth] - sum(d * x for d, x in zip(doubts, row, strict=True)) / sum(doubts)
            self.weights[i] = min(1, max(0, self.weights[i] + gain / 2048))


def modelled(stream: Stream) -> list[str]:
    """The verdicts on a stream that lacks nothing."""
    model, verdicts = Model(len(stream.questions[0]), len(stream.names)), []
    for first in range(0, len(stream.truths), 100):
        batch = [[[max(x - max(r), -8) for x in r] for r in q if r] for q in stream.questions[first : first + 100]]
        calls = [model.call(rows) for rows in batch]
        verdicts += [model.verdict(call) for call in calls]
        for at, (rows, call) in enumerate(zip(batch, calls, strict=True), first):
            model.answer(rows, call, verdicts[at], stream.names.index(str(stream.truths[at])))
    return ["" if verdict is None else stream.names[verdict] for verdict in verdicts]


def with_loud_liars(stream: Stream) -> Stream:
    """The last two know the truth, and always back the most tempting wrong hypothesis."""
    questions: list[list[Report]] = []
    for reports, truth in zip(stream.questions, stream.truths, strict=True):
        rivals = [h for h, name in enumerate(stream.names) if name != truth]
        said = max(rivals, key=lambda h, honest=reports[:-2]: sum(report[h] for report in honest if report))
        questions.append([*reports[:-2], *[[0 if h == said else -50 for h in range(len(stream.names))]] * 2])
    return stream._replace(questions=questions)


def shares(stream: Stream, outcomes: Sequence[str]) -> tuple[float, float]:
    """The share that is right, averaged over the truths, and the highest share that is wrong under one."""
    got = {name: [o for o, t in zip(outcomes, stream.truths, strict=True) if t == name] for name in stream.names}
    right = sum(these.count(name) / len(these) for name, these in got.items()) / len(got)
    return right, max(sum(o not in ("", name) for o in these) / len(these) for name, these in got.items())


def table(path: Path, heading: str, rows: Iterable[Iterable[object]]) -> Path:
    with path.open("w", newline="", encoding="utf-8") as file:
        file.write(heading + "\n")
        csv.writer(file, lineterminator="\n").writerows(rows)
    return path


def save(folder: Path, stream: Stream) -> list[Path]:
    table(folder / "truth.csv", "subject,truth", ((f"q{i}", t) for i, t in enumerate(stream.truths) if t))
    heading = ",".join(["subject", *(f"loglik_{name}" for name in stream.names)])
    columns = enumerate(zip(*stream.questions, strict=True))
    return [table(folder / f"m{m}.csv", heading, ((f"q{i}", *r) for i, r in enumerate(rs) if r)) for m, rs in columns]


def run(folder: Path, *arguments: object, expect: int = 0) -> subprocess.CompletedProcess[str]:
    line = [BINARY, "backtest", *map(str, arguments)]
    done = subprocess.run(line, capture_output=True, text=True, timeout=300, cwd=folder)
    assert done.returncode == expect, f"{arguments}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return done


def result(folder: Path, *arguments: object) -> tuple[list[dict[str, str]], dict[str, Any]]:
    record = json.loads(run(folder, *arguments, "--answers", "truth.csv", "-o", "out.csv", "--json").stdout)
    with (folder / "out.csv").open(encoding="utf-8") as file:
        return list(csv.DictReader(file)), record


def refusal(folder: Path, *arguments: object, expect: int = 1) -> str:
    return run(folder, *arguments, "--answers", "truth.csv", expect=expect).stderr


def office() -> Stream:
    paths = sorted({*OFFICE.glob("*.csv")} - {OFFICE / "presence.csv"})
    files = [list(csv.reader(path.read_text().splitlines()))[1:] for path in paths]
    truths: list[str | None] = [row[1] for row in files.pop()]
    questions: list[list[Report]] = [[list(map(float, row[1:])) for row in rows] for rows in zip(*files, strict=True)]
    return Stream(["empty", "occupied"], questions, truths)


def sure(count: int, sensors: int = 4) -> Stream:
    """Every sensor knows the truth, so each hypothesis has its credit after 100 answers."""
    truths: list[str | None] = ["ab"[i % 2] for i in range(count)]
    return Stream(["a", "b"], [[[-9 * (t != "a"), -9 * (t != "b")]] * sensors for t in truths], truths)


def noisy(count: int) -> Stream:
    dice, names = random.Random(127), ["cold", "hot", "mild"]
    truths: list[str | None] = [dice.choice(names) for _ in range(count)]
    rows = ([[round(dice.gauss(3 * (n == t), 1.5), 3) for n in names] for _ in range(7)] for t in truths)
    return Stream(names, [list(reports) for reports in rows], truths)


def numbered(folder: Path) -> list[Path]:
    """Three classes, as pandas writes frames and a Series that have no names."""
    table(folder / "truth.csv", ",0", ((i, i % 3) for i in range(300)))
    rows = [(i, *(-0.5 - 9 * (h != i % 3) for h in range(3))) for i in range(300)]
    return [table(folder / f"m{m}.csv", ",0,1,2", rows) for m in range(4)]


def real_sensors_get_the_models_verdicts(folder: Path) -> None:
    for stream in (office(), with_loud_liars(office()), noisy(600)):
        rows, record = result(folder, *save(folder, stream))
        outcomes = [row["outcome"] for row in rows]
        differ = sum(a != b for a, b in zip(outcomes, modelled(stream), strict=True))
        assert differ <= len(rows) / 100 and record["decided"] > len(rows) / 4, (differ, record["decided"])
        assert shares(stream, outcomes)[1] <= 0.05
        assert list(rows[0]) == ["subject", "status", "outcome", "reason", "truth"]
        assert all((row["status"] == "decided") == (row["reason"] == "") == (row["outcome"] != "") for row in rows)
        for h, counts in enumerate(record["hypotheses"]):
            these = [row["outcome"] for row in rows if row["truth"] == counts["name"]]
            assert (counts["right"], counts["undecided"]) == (these.count(counts["name"]), these.count(""))
            assert record["history"][-1]["wrong"][h] == counts["wrong"]


def no_order_of_columns_rows_or_files_changes_a_verdict(folder: Path) -> None:
    stream, dice = noisy(3000), random.Random(1)
    for at, reports in enumerate(stream.questions):
        reports[0] = None if 300 <= at < 700 or dice.random() < 0.05 else reports[0]
        reports[1] = None if dice.random() < 0.05 else reports[1]
    files = save(folder, stream)
    wanted, _ = result(folder, *files)
    assert [row["subject"] for row in wanted] == [f"q{i}" for i in range(3000)]
    assert result(folder, *reversed(files))[0] == wanted

    # Quotes inside a field keep every row from the short path.
    rows = [(f"q{i}", 'a"b', *reversed(q[6] or ())) for i, q in enumerate(stream.questions)]
    table(files[6], "id,note,mild,hot,cold", rows + rows[:5])
    assert result(folder, *files)[0] == wanted

    heading = ",".join(["subject", "truth", *(f"s{m}:{name}" for m in range(7) for name in stream.names)])
    cells = ([x for report in q for x in report or ("",) * 3] for q in stream.questions)
    wide = table(folder / "wide.csv", heading, ((f"q{i}", stream.truths[i], *row) for i, row in enumerate(cells)))
    assert result(folder, wide)[0] == wanted
    long = ((f"q{i}", f"s{m}", *r) for i, q in enumerate(stream.questions) for m, r in enumerate(q) if r)
    assert result(folder, table(folder / "long.csv", "subject,sensor,cold,hot,mild", long))[0] == wanted

    table(folder / "truth.csv", "subject,truth", sorted((f"q{i}", t) for i, t in enumerate(stream.truths)))
    dice.shuffle(rows)
    table(files[6], "id,note,mild,hot,cold", rows)
    assert "different orders" in run(folder, *files, "--answers", "truth.csv", expect=1).stderr


def a_question_needs_a_quorum(folder: Path) -> None:
    stream = sure(400)
    stream.questions[300][0] = stream.questions[301][0] = stream.questions[301][1] = None
    stream.truths[301] = None
    rows, record = result(folder, *save(folder, stream))
    assert [row["reason"] for row in rows[300:302]] == ["", "no_quorum"]
    assert (record["answers"], record["unanswered"]) == (399, 0)
    assert "m0.csv on 2" in " ".join(record["remarks"])


def missing_answers_count_against_the_record(folder: Path) -> None:
    for truth, field, waiting in ((None, "overdue", 10), ("?", "forfeited", 0)):
        stream = sure(400)
        stream.truths[100:120:2] = [truth] * 10
        rows, record = result(folder, *save(folder, stream))
        assert rows[100]["outcome"] == "a" and rows[100]["truth"] == (truth or "")
        assert (record["hypotheses"][0][field], record["waiting"]) == (10, waiting)
        assert [row["reason"] for row in rows[200:202]] == ["over_bound", ""]


def the_terms_take_effect(folder: Path) -> None:
    files = save(folder, sure(1000))
    assert result(folder, *files)[1]["decided"] == sum(map(bool, modelled(sure(1000)))) > 700
    # Each hypothesis gets a verdict for every four confirmed calls: 150 and 300 of those, and then all 50 that remain.
    assert result(folder, *files, "--answer-every", 300)[1]["decided"] == 2 * (37 + 75 + 50)
    assert result(folder, *files, "--waiting-max", 30)[1]["decided"] == 2 * 12 + 8 * 30
    drawn = result(folder, *files, "--check-one-in", 4)[1]
    assert 200 < drawn["answers"] < 300 and 600 <= drawn["decided"] <= 748 and drawn["waiting"] == 0, drawn
    said = run(folder, *files, "--answers", "truth.csv", "--answer-every", 5000).stdout
    assert "0 of 1,000 questions would get a verdict" in said and "needs 20 confirmed calls" in said, said


def odd_numbers_are_clamped_or_refused_by_name(folder: Path) -> None:
    files = save(folder, sure(300))
    wanted, text = result(folder, *files)[0], files[0].read_text()
    for strong in ("-inf", "-1e300", "-8.00000000000000123"):
        files[0].write_text(text.replace("-9", strong))
        assert result(folder, *files)[0] == wanted, strong
    for cells, why in (("nan,0", "loglik_a"), (",0", "loglik_a"), ("0,inf", "loglik_b"), ("-inf,-inf", "every class")):
        files[0].write_text(text.replace("q250,0,-9", f"q250,{cells}"))
        assert "m0.csv:252" in (said := refusal(folder, *files)) and why in said, said
    files[0].write_text(text + "q7,0,-1\n")
    assert '"q7" has a second, different report' in refusal(folder, *files)
    files[0].write_text(text)
    for heading, cells, why in (
        ("subject,loglik_a", [-1], 'log-likelihoods of "b"'),
        ("subject,loglik", ["0;-1"], 'log-likelihoods of "a"'),
        ("subject,llr", [2], 'log-likelihoods of "a"'),
        ("subject,vote", ["a"], 'log-likelihoods of "a"'),
        ("subject,loglik_a,loglik_b,loglik_c", [0, -1, -2], '"loglik_c"'),
        ("subject,loglik_a,loglik_b", [0, "(3)"], '"loglik_b" are not numbers'),
        ("subject,a,b", [0.25, 0.75], "--scores probabilities"),
        ("subject,loglik_a,loglik_b", [0.25, 0.75], "--scores probabilities"),
    ):
        table(files[1], heading, ((f"q{i}", *cells) for i in range(300)))
        assert why in (said := refusal(folder, *files)), said
    table(files[0], "subject,a,b,volts", ((f"q{i}", -9 * (i % 2), -9 * (1 - i % 2), 3.3) for i in range(300)))
    assert 'no answer is "volts"' in refusal(folder, files[0])


def bad_answers_are_named(folder: Path) -> None:
    files = save(folder, sure(300))
    text = (truth := folder / "truth.csv").read_text()
    for more, why in (("q3,c\n", 'truth.csv:302: the answer "c"'), ("q3,a\n", '"q3" has two different answers')):
        truth.write_text(text + more)
        assert why in (said := refusal(folder, *files)), said
    truth.write_text(text + "q3,b\nelse,a\n")
    assert "that no sensor has: 1" in (said := refusal(folder, *files, expect=0)) and "the column" not in said, said
    truth.write_text(text.replace("truth", "state"))
    assert 'the truth is in the column "state"' in refusal(folder, *files, expect=0)
    truth.write_text(text.replace("q", "other"))
    assert "answers none" in refusal(folder, *files)
    table(truth, "subject", [["q0"], ["q1"]])
    assert "no column has the answers" in refusal(folder, *files)
    table(truth, "truth", [["a"], ["b"]] * 100)
    nameless = table(files[0], "loglik_a,loglik_b", [[0, -9], [-9, 0]] * 100)
    assert result(folder, nameless)[1]["answers"] == 200
    table(truth, "truth", [["a"], ["b"]] * 99)
    assert "another number of rows" in refusal(folder, nameless)


def the_advice_for_answers_without_a_header_works(folder: Path) -> None:
    files = numbered(folder)
    rows = (truth := folder / "truth.csv").read_text().removeprefix(",0\n")
    combine = [BINARY, "combine", *files, "--one-in", "20", "--answers", truth]
    for first in (",0\n", ""):
        truth.write_text(first + rows)
        for said in (refusal(folder, *files), subprocess.run(combine, capture_output=True, text=True).stderr):
            assert 'put the line "subject,truth"' in said and "--column" not in said, said
    truth.write_text("subject,truth\n" + rows)
    assert result(folder, *files)[1]["answers"] == 300
    subprocess.run(combine, capture_output=True, check=True)


def the_column_of_truth_is_the_answers(folder: Path) -> None:
    files = numbered(folder)
    record = result(folder, *files, "--column", "truth=2", "--column", "subject=1")[1]
    assert [(it["name"], it["answered"]) for it in record["hypotheses"]] == [("0", 100), ("1", 100), ("2", 100)]
    both = table(folder / "truth.csv", "subject,was,0,1", ((i, i % 2, -9 * (i % 2), -4.5) for i in range(300)))
    assert result(folder, both.name, "--column", "truth=was")[1]["answers"] == 300


def timed(folder: Path, heading: str, *rows: Sequence[object], order: int = 1) -> list[Path]:
    """Four sensors and their answers. The rows are what stands before the numbers, or before the truth."""
    table(folder / "truth.csv", f"{heading},truth", [(*row, "ab"[i % 2]) for i, row in enumerate(rows)][::-1])
    reports = [(*row, -9 * (i % 2), -9 * (1 - i % 2)) for i, row in enumerate(rows)][::order]
    return [table(folder / f"m{m}.csv", f"{heading},loglik_a,loglik_b", reports) for m in range(4)]


MINUTES = [f"2026-03-02 {8 + i // 60:02}:{i % 60:02}:00" for i in range(120)]


def no_time_is_dropped_without_a_word(folder: Path) -> None:
    for heading, rows, advice in (
        ("time", [[t] for t in MINUTES], "--column subject=time"),
        ("logged", [[t] for t in MINUTES], "--column subject=logged"),
        (",time", list(enumerate(MINUTES)), "--column subject=time"),
        ("id,timestamp", list(enumerate(MINUTES)), "--column subject=timestamp"),
        ("date,time", [t.split() for t in MINUTES], "--column subject=date --column subject=time"),
        ("datetime,machineID", [(t, m) for t in MINUTES[:60] for m in (1, 2)],
         "--column subject=machineID --column subject=datetime"),
    ):
        files = timed(folder, heading, *rows)
        assert f"add {advice}, and else --column ignore=" in (said := refusal(folder, *files)), said
        outcomes = result(folder, *files, *advice.split())[0]
        assert [row["truth"] for row in outcomes] == ["a", "b"] * 60, heading
    named = timed(folder, "subject,time", *enumerate(MINUTES))
    assert result(folder, *named)[1]["answers"] == 120
    assert "--timezone has no effect" in refusal(folder, *named, "--timezone", "+01:00")


def times_that_cannot_be_joined_are_named(folder: Path) -> None:
    assert "newest row comes first" in refusal(folder, *timed(folder, "subject", *zip(MINUTES), order=-1))
    files = timed(folder, "subject", *zip(MINUTES))
    table(folder / "truth.csv", "start,end,truth", [(MINUTES[i], MINUTES[i + 9], "a") for i in range(0, 120, 10)])
    for options in ((), ("--column", "subject=start")):
        assert "like intervals" in (said := refusal(folder, *files, *options)) and "subject=" not in said, said
    files[3].write_text(files[3].read_text().replace(":00,", ":07,"))
    assert "m3.csv shares no question" in refusal(folder, *files)
    log = table(folder / "log.csv", "subject,humidity,temperature", [(t, 60.5, 39.5) for t in MINUTES])
    assert "backtest --readings" in refusal(folder, log)


def a_flag_is_no_hypothesis(folder: Path) -> None:
    sensor = table(folder / "m.csv", "subject,loglik_ok,loglik_fault", [(f"q{i}", 0, -5) for i in range(50)])
    for flags in ("01", ("0.0", "1.0"), ("False", "True"), ("no", "yes")):
        table(folder / "truth.csv", "subject,label", [(f"q{i}", flags[i % 5 == 0]) for i in range(50)])
        assert "--map" in (said := refusal(folder, sensor)), said
        truths = [row["truth"] for row in result(folder, sensor, "--map", "1=fault")[0]]
        assert truths == ["fault", "ok", "ok", "ok", "ok"] * 10, flags


def an_inverted_sensor_shows_in_its_reputation(folder: Path) -> None:
    files = save(folder, sure(400))
    files[2].write_text(files[2].read_text().replace("loglik_a,loglik_b", "loglik_b,loglik_a"))
    said = run(folder, *(file.name for file in files), "--answers", "truth.csv").stdout
    assert "m1.csv 0.32, m2.csv 0.18, m3.csv 0.32." in said and "proves no fault" in said, said


def no_output_replaces_an_input(folder: Path) -> None:
    files = save(folder, sure(10))
    before = {path: path.read_bytes() for path in (*files, folder / "truth.csv")}
    (folder / "link.csv").symlink_to(files[1])
    for option, name in (("-o", "./m0.csv"), ("-o", "truth.csv"), ("--report", "link.csv")):
        assert "among the files to read" in refusal(folder, *files, option, name, expect=2)
    assert "written twice" in refusal(folder, *files, "-o", "x", "--report", "./x", expect=2)
    assert "given twice" in refusal(folder, *files, "link.csv", expect=2)
    assert before == {path: path.read_bytes() for path in before}


def names_stay_text(folder: Path) -> None:
    rows = [(f"={i}", -9 * (i % 2), -9 * (1 - i % 2)) for i in range(300)]
    sensor = table(folder / "<i>.csv", "subject,<b>x,@y", rows)
    table(folder / "truth.csv", "subject,truth", ((f"'={i}", ("<b>x", "@y")[i % 2]) for i in range(300)))
    rows_out, _ = result(folder, sensor, "--report", "record.html", "--answer-every", 10)
    assert list(rows_out[-1].values()) == ["'=299", "decided", "'@y", "", "'@y"], rows_out[-1]
    html = (folder / "record.html").read_text()
    assert "&lt;b&gt;x" in html and "&lt;i&gt;.csv" in html and "<b>x" not in html and "<i>.csv" not in html
    assert html.count('over time">') == 2 and "<script" not in html and "http" not in html


def single_readings_are_tested(folder: Path) -> None:
    def script(*arguments: str, expect: int = 0) -> str:
        line = [sys.executable, str(OFFICE.parent / "likelihoods" / "likelihoods.py"), *arguments]
        done = subprocess.run(line, capture_output=True, text=True, timeout=300, cwd=folder)
        assert done.returncode == expect and "Traceback" not in done.stderr, done.stderr
        return done.stdout + done.stderr

    dice, heading = random.Random(1), "day,question,truth,reading"
    rows = [(i // 100, i % 100, "ab"[i % 2], dice.gauss(9 * (i % 2), 1)) for i in range(600)]
    table(folder / "raw.csv", heading, rows)
    assert script("raw.csv").endswith("passes\n")
    table(folder / "s.csv", "subject,truth", [(0, "a")])
    assert "none.csv" in script("none.csv", expect=1) and 'no column "day"' in script("s.csv", expect=1)
    for cells, why in ((["x"], "line 2 is not a number"), (["nan"], "not a number"), ([], "line 2 has no reading")):
        table(folder / "raw.csv", heading, [(0, 0, "a", *cells)])
        assert why in script("raw.csv", expect=1)
    table(folder / "raw.csv", heading, ((*row[:3], 1) for row in rows))
    assert "different readings" in script("raw.csv", expect=1)


def public_streams(folder: Path) -> None:
    paths = sorted(Path(os.environ["STREAMS"]).glob("*.csv.xz")) if os.environ.get("STREAMS") else []
    if not paths:
        skips.skip("STREAMS is not set")
    for path in paths:
        with lzma.open(path, "rt") as file:
            heading, *rows = csv.reader(file)
        names = list(dict.fromkeys(column.split(":")[1] for column in heading[2:]))
        starts = range(2, len(heading), len(names))
        questions: list[list[Report]] = [[list(map(float, row[i : i + len(names)])) for i in starts] for row in rows]
        honest, cells = Stream(names, questions, [row[1] for row in rows]), []
        for stream in (honest, with_loud_liars(honest)):
            right, worst = shares(stream, [row["outcome"] for row in result(folder, *save(folder, stream))[0]])
            model_right, model_worst = shares(stream, modelled(stream))
            cells += [f"{100 * right:.1f} ({100 * model_right:.1f})", f"{100 * worst:.1f} ({100 * model_worst:.1f})"]
            assert right >= 0.9 * model_right and worst <= max(0.05, model_worst + 0.005), (path, cells)
        print(f"| {path.name.split('.')[0]} | {len(rows):,} | {' | '.join(cells)} |", flush=True)


TESTS = [
    real_sensors_get_the_models_verdicts,
    no_order_of_columns_rows_or_files_changes_a_verdict,
    a_question_needs_a_quorum,
    missing_answers_count_against_the_record,
    the_terms_take_effect,
    odd_numbers_are_clamped_or_refused_by_name,
    bad_answers_are_named,
    the_advice_for_answers_without_a_header_works,
    the_column_of_truth_is_the_answers,
    no_time_is_dropped_without_a_word,
    times_that_cannot_be_joined_are_named,
    a_flag_is_no_hypothesis,
    an_inverted_sensor_shows_in_its_reputation,
    no_output_replaces_an_input,
    names_stay_text,
    single_readings_are_tested,
]

if __name__ == "__main__":
    for test in [public_streams] if sys.argv[1:] == ["streams"] else TESTS:
        with tempfile.TemporaryDirectory() as name:
            test(Path(name))
        print("ok", test.__name__)
