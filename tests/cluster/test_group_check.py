"""The group's spot check with real members: one sample, one table, and nobody but the checker in charge of either."""

import base64
import json
import random
import subprocess
from collections.abc import Callable
from pathlib import Path

from checked_jury import CheckedJury, Json
from cluster import ENGINE, Cluster, Member, Refused, dice


def refuses(member: Member, path: str, body: Json | None, words: str) -> None:
    try:
        member.request("GET" if body is None else "POST", path, body)
    except Refused as refusal:
        if words in str(refusal):
            return
        raise
    raise AssertionError(f"{path} took {body}")


def liars_lose_their_weight(jury: CheckedJury, chance: random.Random) -> None:
    members = jury.group.members
    liars = (len(members) - 1) // 3
    jury.judge(chance, 1500, [1.2] * (len(members) - liars) + [-2] * liars)
    drawn = jury.draw(400)
    final = jury.answer(drawn)
    assert final["sample"] == drawn["sample"] and final["answers"] == jury.answers(drawn)["answers"]
    assert [one["weight"] < 0.05 for one in final["members"]] == [False] * (len(members) - liars) + [True] * liars, (
        final
    )
    first, *others = (jury.rows(jury.save(member, "--ballots")) for member in members)
    assert all(rows == first for rows in others) and sorted(row["subject"] for row in first) == sorted(jury.truth)
    assert [row["subject"] for row in first if row["status"] == "checked"] == [
        one["subject"] for one in drawn["sample"]
    ]
    right = [row["outcome"] == jury.truth[row["subject"]] for row in first if row["status"] == "decided"]
    assert len(right) == final["decided"] > 600 and right.count(False) < 220, final


def change_line(text: str, word: str, change: Callable[[bytes], bytes]) -> str:
    before, rest = text.split(f"\n{word} ", 1)
    value, after = rest.split("\n", 1)
    return f"{before}\n{word} {base64.b64encode(change(base64.b64decode(value))).decode()}\n{after}"


def changed_certificates_are_refused(jury: CheckedJury, chance: random.Random) -> None:
    path = jury.save(jury.checker, "--ballots")
    text = path.read_text()
    lines = text.splitlines(keepends=True)
    assert json.loads(jury.verify(path, "--spot-check", "--one-in", "10", "--max-age", "1h", "--json"))["recomputed"]
    for options in [], ["--format", "csv"], ["--one-in", "10"], ["--spot-check", "--one-in", "11"]:
        assert "case 1" not in jury.verify(path, *options, expect=3)

    def flip(data: bytes) -> bytes:
        at = chance.randrange(len(data))
        return data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]

    forged = [text.replace(f"\t{status}\t0\t", f"\t{status}\t1\t", 1) for status in ("decided", "checked")]
    forged += [change_line(text, word, flip) for word in ["belief"] * 20 + ["box", "later"] * 3]
    for word in "row ", "box ", "later ":
        forged.append(text.replace([line for line in lines if line.startswith(word)][-1], ""))
    for one in forged:
        path.write_text(one)
        jury.verify(path, "--spot-check", expect=1)


def weak_tokens_are_refused(jury: CheckedJury, path: str, body: Json) -> None:
    own = jury.checker.token
    for i, role in enumerate((["read"], ["report"], ["write", "--topics", "threats"])):
        file = jury.folder / f"weak{i}"
        if not file.exists():
            jury.group.run("token", "add", jury.checker.directory, file.name, "--role", *role, "-o", str(file))
        jury.checker.token = file.read_text().strip()
        refuses(jury.checker, path, body, "403")
    jury.checker.token = own


def only_the_checker_acts_and_only_once(jury: CheckedJury, chance: random.Random) -> None:
    checker, other = jury.group.members[:2]
    before = checker.get(f"{jury.path}/last")["position"]
    jury.judge(chance, 200, [1] * 4)
    refuses(other, jury.path, {"size": 100}, "only a checker")
    refuses(checker, jury.path, {"size": 201}, "larger than the 200 cases")
    refuses(checker, jury.path, {"size": 16}, "at least 17")
    weak_tokens_are_refused(jury, jury.path, {"size": 100})
    drawn = jury.draw(100)
    path, answers = f"{jury.path}/2/answers", jury.answers(drawn)
    jury.judge(chance, 50, [1] * 4)
    refuses(checker, jury.path, {"size": 20}, "still open")
    refuses(checker, f"{jury.path}/2/certificate", None, "still open")
    refuses(other, path, answers, "only m0")
    weak_tokens_are_refused(jury, path, answers)
    refuses(checker, path, {**answers, "seed": "0" * 64}, "another sample")
    refuses(checker, path, {**answers, "answers": answers["answers"][1:]}, "there are 99")
    refuses(checker, path, {**answers, "answers": ["froud"] * 100}, "froud")
    checker.post(f"{path}?ack=local", answers)
    checker.kill()
    checker.start()
    jury.group.wait_until(lambda: jury.group.answers(checker), "the checker's return")
    assert jury.await_stage(2, "final")["sample"] == drawn["sample"]
    assert checker.post(path, answers)["duplicate"]
    refuses(checker, path, {**answers, "answers": [None] * 100}, "can't be changed")
    saved = jury.save(checker)
    assert len(jury.rows(saved)) == 200
    jury.verify(saved, "--spot-check", "--after", before)


def a_lapse_stays_on_record(jury: CheckedJury, chance: random.Random) -> None:
    before = jury.checker.get(f"{jury.path}/last")["position"]
    drawn = jury.draw(20)
    jury.propose("--checkers", "m1")
    jury.checker.post(f"{jury.path}/3/abandon", {})
    assert jury.await_stage(3, "lapsed")["sample"] == drawn["sample"]
    refuses(jury.checker, f"{jury.path}/3/answers", jury.answers(drawn), "lapsed")
    refuses(jury.checker, f"{jury.path}/3/certificate", None, "lapsed")
    assert "spot check 3 has ended since" in jury.verify(jury.save(jury.checker), "--spot-check")
    jury.checker = jury.group.members[1]
    jury.judge(chance, 60, [1] * 4)
    assert jury.answer(jury.draw(20))["cases"] == 60
    saved = jury.save(jury.checker)
    assert "1 of this jury's 4 spot checks lapsed, with 50 cases" in jury.verify(saved, "--spot-check")
    said = jury.verify(saved, "--spot-check", "--after", before, expect=3)
    assert "there is a gap" in said and "Verify spot check 3 first" in said, said
    jury.verify(saved, "--spot-check", "--latest")
    assert "lacks the ballots" in jury.verify(saved, "--spot-check", "--ballots", expect=3)
    earlier = jury.save(jury.checker, "--ballots", which="1")
    jury.verify(earlier, "--spot-check", "--ballots")
    assert "not the latest" in jury.verify(earlier, "--spot-check", "--latest", expect=3)
    assert len(jury.rows(jury.save(jury.checker, which="1"))) == 1500
    assert [one["number"] for one in jury.checker.get(f"{jury.path}?until=3&limit=2")["spot_checks"]] == [3, 2]


def models_need_no_known_answers(group: Cluster) -> None:
    jury = CheckedJury(group, "files", "--early")
    file = Path(jury.folder, "today.csv")
    file.write_text("id,legit,fraud\n" + "".join(f"c{i},{i / 100:.2f},{1 - i / 100:.2f}\n" for i in range(101)))
    jury.truth = {f"c{i}": "legit" if i > 50 else "fraud" for i in range(101)}
    for member in group.members:
        command = [group.binary, "import", member.directory, str(file), "--topic", "files"]
        subprocess.run([*command, "--dry-run", "--save-layout", f"{file}.json"], capture_output=True, check=True)
        command += ["--layout", f"{file}.json"] * (member is group.members[0])
        assert b"no immediate verdict" in subprocess.run(command, capture_output=True, check=True).stderr
    group.settle()
    final = jury.answer(jury.draw(40))
    assert final["immediate"]["decided"] == 0 and final["decided"] >= 60, final
    assert {row["ballots"] for row in jury.rows(jury.save(jury.checker))} == {"4"}


def main() -> None:
    chance = dice()
    for size in (4, 7, 1) if ENGINE == "native" else (4, 7):
        with Cluster(size) as group:
            jury = CheckedJury(group, "pay")
            liars_lose_their_weight(jury, chance)
            if size == 4:
                changed_certificates_are_refused(jury, chance)
                only_the_checker_acts_and_only_once(jury, chance)
                a_lapse_stays_on_record(jury, chance)
                models_need_no_known_answers(group)


main()
