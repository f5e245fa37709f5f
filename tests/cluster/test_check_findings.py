"""A spot check says "kept" only of what it could have refuted, and a gate rests on recent cases and named checkers."""

import json
import random
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

from checked_jury import CheckedJury
from cluster import Cluster, dice
from pruned import prune, restart
from roster import propose

SURE, HARMFUL = [6.0] * 4, [-6.0] * 4


def gate(jury: CheckedJury, within: str, *options: str, expect: int) -> str:
    words = [jury.group.members[1].directory, f"case {len(jury.truth) - 1}", "--topic", jury.topic, "--any"]
    words += ["--genesis", jury.group.genesis, "--checked-within", within]
    return jury.group.run("gate", *words, *options, expect=expect)


def diluted(jury: CheckedJury, chance: random.Random) -> None:
    """Every immediate verdict is wrong, but most cases have none."""
    jury.judge(chance, 185, SURE)
    jury.judge(chance, 15, HARMFUL, odds=1000)


def finding(jury: CheckedJury, check: dict[str, object]) -> str:
    """The verifier must come to the same from the ballots."""
    found = str(jury.answer(check)["immediate"]["finding"])
    assert f": {found}." in jury.verify(jury.save(jury.group.members[2], "--ballots"), "--spot-check")
    return found


def a_check_keeps_the_rule_of_its_opening(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "diluted")
    diluted(jury, chance)
    drawn = jury.draw(200)
    propose(group, group.members, 0, change="rules", rules=12)
    older, jury = jury, CheckedJury(group, "strict")
    diluted(jury, chance)
    strict = jury.draw(200)
    for member in group.members:
        restart(member, "nothing", "1MB")
    prune(group.members[0])
    for member in group.members:  # Each now loads the open checks from a snapshot.
        restart(member, "nothing", "1MB")
    assert finding(older, drawn) == "kept"
    assert finding(jury, strict) == "unclear"
    assert "whose ballots had odds" in gate(jury, "1h", expect=3)
    jury.judge(chance, 100, SURE)
    jury.judge(chance, 100, SURE, odds=1000)
    assert finding(jury, jury.draw(200)) == "kept"


def each_class_needs_its_own_cases(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "classes", "--by-class")
    for size, wanted in (199, "unclear"), (400, "kept"):
        jury.judge(chance, size, SURE, odds=1000)
        assert finding(jury, jury.draw(size)) == wanted


def old_cases_do_not_open_the_gate(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "holiday")
    for skills, count, said in (SURE, 100, "OK"), (SURE, 99, "bound unclear"), (HARMFUL, 100, "bound broken"):
        jury.judge(chance, 900, SURE, odds=1000)
        time.sleep(8)
        began = time.monotonic()
        jury.judge(chance, count - 1, skills, odds=1000)
        jury.judge(chance, 1, SURE, odds=1000)
        assert finding(jury, jury.draw(900 + count)) == "kept"
        assert said in gate(jury, f"{time.monotonic() - began + 5:.0f}s", expect=0 if said == "OK" else 3)
        gate(jury, "1h", expect=0)


def a_reader_names_its_checkers(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "named")
    jury.judge(chance, 100, SURE, odds=1000)
    assert finding(jury, jury.draw(100)) == "kept"
    saved = jury.save(group.members[1])
    for names, status in ("m0", 0), ("m1,m0", 0), ("m1", 3), ("m,m00", 3), ("", 3):
        for said in (
            gate(jury, "1h", "--checker", names, expect=status),
            jury.verify(saved, "--spot-check", "--checker", names, expect=status),
        ):
            assert ("the word of m0" in said) == (status == 3), said
    assert "only with --spot-check" in jury.verify(saved, "--checker", "m0", expect=3)


def a_reader_demands_every_case(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "whole")
    jury.judge(chance, 20, SURE)
    jury.answer(jury.draw(20))
    jury.verify(jury.save(jury.checker), "--spot-check", "--whole")
    for member in group.members[:2]:
        member.tell_lines([{"topic": "whole", "subject": f"late {i}", "vote": "legit", "odds": 1} for i in range(3)])
    group.settle()
    jury.propose("--deadline", "1s", "--window", "500ms")
    group.wait_until(lambda: jury.checker.get("/v1/topics/whole/table").count(b"\ncase ") == 23, "the deadline")
    jury.propose("--deadline", "1h", "--window", "10m")
    jury.judge(chance, 20, SURE)
    jury.answer(jury.draw(20))
    saved = jury.save(jury.checker)
    assert "3 had no quorum" in jury.verify(saved, "--spot-check", "--whole", expect=3)
    for allowed, status in ("2", 3), ("3", 0):
        jury.verify(saved, "--spot-check", "--max-missing", allowed, expect=status)


def a_relay_cannot_open_the_gate(group: Cluster, chance: random.Random) -> None:
    """Both checks are kept as a whole, but the recent cases of the second break the bound."""
    jury, other, member = CheckedJury(group, "relayed"), CheckedJury(group, "other"), group.members[1]
    for one in jury, other, other:
        one.judge(chance, 100, SURE, odds=1000)
        one.answer(one.draw(100))
    jury.judge(chance, 900, SURE, odds=1000)
    time.sleep(5)
    began = time.monotonic()
    jury.judge(chance, 99, HARMFUL, odds=1000)
    jury.judge(chance, 1, SURE, odds=1000)
    assert finding(jury, jury.draw(1000)) == "kept"
    served = [b""]

    class Relay(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            reply = served[0] if self.path.startswith(f"{jury.path}/2/certificate") else member.get(self.path)
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(reply if isinstance(reply, bytes) else json.dumps(reply).encode())

    bare = member.get(f"{jury.path}/2/certificate")
    with HTTPServer(("127.0.0.1", 0), Relay) as relay:
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        words = ["gate", f"http://127.0.0.1:{relay.server_port}", "case 1099", "--topic", jury.topic, "--any"]
        words += ["--genesis", group.genesis, "--checked-within"]
        for served[0], status, cause in (
            (bare, 0, "OK"),
            (member.get(f"{jury.path}/1/certificate"), 3, "another spot check than number 2"),
            (member.get(f"{other.path}/2/certificate"), 1, "REFUSED the proof"),
            (member.get(f"/v1/topics/{jury.topic}/table?limit=1"), 1, "REFUSED the proof"),
            (bare[: len(bare) // 2], 1, "REFUSED the proof"),
            (b"", 3, "has not served"),
        ):
            assert cause in group.run(*words, "1h", expect=status)
        served[0] = bare
        assert "without the ballots" in group.run(*words, f"{time.monotonic() - began + 2:.0f}s", expect=3)
        relay.shutdown()


def a_gate_fails_at_once_for_a_check_that_its_member_lacks(group: Cluster, chance: random.Random) -> None:
    """The member has only a snapshot, and the others have pruned, so only the next check helps."""
    jury = CheckedJury(group, "lacked")
    jury.judge(chance, 100, SURE, odds=1000)
    jury.answer(jury.draw(100))
    for member in group.members:
        prune(member)
    restart(group.members[1], "ledger.db*", "21d")
    jury.judge(chance, 100, SURE, odds=1000)
    assert "lacks the jury's last spot check" in gate(jury, "1h", expect=1)
    words = [group.members[1].directory, "case 0", "--topic", jury.topic, "--any", "--genesis", group.genesis]
    assert "has dropped its verdict" in group.run("gate", *words, expect=1)
    jury.answer(jury.draw(100))
    gate(jury, "1h", expect=0)


def main() -> None:
    chance = dice()
    with Cluster(4, rules=11) as group:
        group.damages = True
        a_check_keeps_the_rule_of_its_opening(group, chance)
        a_gate_fails_at_once_for_a_check_that_its_member_lacks(group, chance)
    with Cluster(4) as group:
        for story in (
            each_class_needs_its_own_cases,
            old_cases_do_not_open_the_gate,
            a_reader_names_its_checkers,
            a_reader_demands_every_case,
            a_relay_cannot_open_the_gate,
        ):
            story(group, chance)


main()
