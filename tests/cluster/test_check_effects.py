"""What a group's spot check finds must reach its operators, and the services that act on immediate verdicts."""

import json
import random
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from checked_jury import CheckedJury
from cluster import Cluster, Member, dice

SURE, HARMFUL = [6.0] * 4, [-1.0] * 4


def troubles(member: Member) -> dict[str, str]:
    """Their levels by cause. The command, the page's route and the metrics must agree."""
    health = member.get("/v1/health")
    check = ["status", member.directory, "--check", "--json"]
    said = json.loads(member.cluster.run(*check, expect=int(health["verdict"] != "ok")))
    found = {one["cause"]: one["level"] for one in health["troubles"] if one["cause"].startswith("check_")}
    assert found.keys() <= {one["cause"] for one in said["troubles"]}
    causes = [line.split('"')[1] for line in member.get("/metrics").decode().splitlines() if 'cause="check_' in line]
    assert sorted(causes) == sorted(cause for cause, level in found.items() if level != "ok")
    return found


def gate(jury: CheckedJury, *options: str, expect: int) -> str:
    genesis = f"{jury.checker.directory}/genesis.json"
    words = [jury.group.members[1].directory, "case 0", "--topic", jury.topic, "--genesis", genesis, "--any"]
    return jury.group.run("gate", *words, *options, expect=expect)


def day(jury: CheckedJury, chance: random.Random, skills: list[float], size: int = 100) -> str:
    jury.judge(chance, 150, skills, odds=1000)
    return str(jury.answer(jury.draw(size))["immediate"]["finding"])


def a_broken_bound_is_a_trouble_and_closes_the_gate(jury: CheckedJury, chance: random.Random) -> None:
    other, within = jury.group.members[2], ("--checked-within", "1h")
    jury.judge(chance, 1, SURE, odds=1000)
    assert "none of the jury's spot checks has ended" in gate(jury, *within, expect=3)
    assert day(jury, chance, SURE) == "kept" and not troubles(other)
    assert "OK" in gate(jury, *within, expect=0)
    assert "dates from" in gate(jury, "--checked-within", "1ms", expect=3)
    assert day(jury, chance, HARMFUL) == "broken" and troubles(other) == {"check_broken": "warning"}
    assert "calls the jury's bound broken" in gate(jury, *within, expect=3)
    assert "--allow-broken-bound" in gate(jury, expect=3) and "OK" in gate(jury, "--allow-broken-bound", expect=0)
    said = jury.group.run("status", other.directory)
    assert "calls the bound on immediate verdicts broken" in said and " verdicts; " in said, said
    table = jury.group.run("members", other.directory).split("jury pay:")[1].split("\n\n")[0]
    assert table.count("  right in ") == len(jury.group.members), table
    assert "last_check" not in jury.group.run("status", other.directory, "--json")
    assert day(jury, chance, SURE, size=40) == "unclear"
    assert troubles(other) == {"check_broken": "warning", "check_unclear": "ok"}
    assert "unclear" in gate(jury, *within, expect=3)
    jury.judge(chance, 150, SURE)  # without odds, so that no case has an immediate verdict
    assert jury.answer(jury.draw(100))["immediate"]["finding"] == "unclear" and "check_broken" in troubles(other)
    gate(jury, *within, expect=3)
    assert day(jury, chance, SURE) == "kept" and not troubles(other)
    gate(jury, *within, expect=0)
    assert b'credimus_jury_spot_checks{topic="pay",state="final"} 5' in other.get("/metrics")


def a_server_cannot_hide_a_later_check(jury: CheckedJury, chance: random.Random) -> None:
    """A relay serves another table than the one that it is asked for."""
    member, path = jury.checker, f"/v1/topics/{jury.topic}/table?limit=1"
    old = member.get(path)
    assert day(jury, chance, HARMFUL) == "broken"
    served = [b""]

    class Relay(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            reply = served[0] if self.path == path else member.get(self.path)
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(reply if isinstance(reply, bytes) else json.dumps(reply).encode())

    for one in jury.group.members:
        one.tell_lines([{"topic": jury.topic, "subject": "late", "vote": "legit", "odds": 1000}], ack="final")
    jury.group.settle()
    new = member.get(path)
    bare = b"".join(line for line in new.splitlines(keepends=True) if not line.startswith(b"later "))
    with HTTPServer(("127.0.0.1", 0), Relay) as relay:
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        words = ["gate", f"http://127.0.0.1:{relay.server_port}", "late", "--topic", jury.topic, "--any"]
        words += ["--genesis", f"{member.directory}/genesis.json", "--checked-within", "1h"]
        for table, status, cause in (
            (new, 3, "broken"),
            (old, 3, "out of date"),
            (bare, 3, "proves no spot checks"),
            (new.replace(b"\nindex ", b"\nindex 1"), 1, "REFUSED the proof"),
        ):
            served[0] = table
            assert cause in jury.group.run(*words, expect=status)
            assert cause in jury.group.run(*words[:-2], expect=status)
        relay.shutdown()


def a_check_that_waits_or_lapses_is_a_trouble(group: Cluster, chance: random.Random) -> None:
    jury, other = CheckedJury(group, "slow", "--check-limit", "1s"), group.members[2]

    def await_warning(cause: str) -> None:
        group.wait_until(lambda: f'cause="{cause}"'.encode() in other.get("/metrics"), cause)

    jury.judge(chance, 100, SURE, odds=1000)
    await_warning("check_overdue")
    jury.checker.post(jury.path, {"size": 100})
    await_warning("check_lapsed")
    assert troubles(other) == {"check_lapsed": "warning"}
    assert "spot check 1 has lapsed" in gate(jury, "--checked-within", "1h", expect=3)

    jury.propose("--check-limit", "1h")
    jury.judge(chance, 100, SURE, odds=1000)
    drawn = jury.draw(100)
    assert troubles(other) == {"check_lapsed": "warning", "check_waits": "ok"}
    assert "spot check 2 waits for the answers of m0" in group.run("status", other.directory)
    jury.propose("--check-limit", "1s")
    await_warning("check_waits")
    assert jury.answer(drawn)["immediate"]["finding"] == "kept" and not troubles(other)
    gate(jury, "--checked-within", "1h", expect=0)


def cases_that_grow_too_old_stay_a_trouble(group: Cluster, chance: random.Random) -> None:
    jury = CheckedJury(group, "idle", "--check-limit", "2s")
    jury.judge(chance, 100, SURE)
    jury.propose("--lifetime", "1s", "--window", "500ms")

    def are_too_old() -> bool:
        jury.checker.ask(title=f"another block {chance.random()}", hypotheses=["a", "b"])
        return bool(jury.checker.get(jury.path)["unchecked"] == 0)

    group.wait_until(are_too_old, "the cases are too old")
    assert "in the jury idle, no spot check has taken" in json.dumps(jury.checker.get("/v1/health"))


def main() -> None:
    chance = dice()
    with Cluster(4) as group:
        a_check_that_waits_or_lapses_is_a_trouble(group, chance)
        jury = CheckedJury(group, "pay")
        a_broken_bound_is_a_trouble_and_closes_the_gate(jury, chance)
        a_server_cannot_hide_a_later_check(jury, chance)
        cases_that_grow_too_old_stay_a_trouble(group, chance)


main()
