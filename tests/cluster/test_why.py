"""Why a subject is listed, the content of reports, a list's moves, following verdicts, and commands that wait."""

import base64
import hashlib
import json
import pathlib
import signal
import subprocess
from typing import Any

from cluster import WATCHDOG_S, Cluster, Member, Refused

PAGE = b"<script>alert(1)</script>\n\x1b[2Jsecond line"
BINARY = bytes(range(256))


def tell(
    members: list[Member], subjects: list[str], llr: str = "1.4", observation: str = "feed", content: bytes = b""
) -> None:
    more = {"content_base64": base64.b64encode(content).decode()} if content else {}
    for member in members:
        member.tell_lines(
            [{"topic": "threats", "subject": one, "observation": observation, "llr": llr, **more} for one in subjects]
        )
    members[0].cluster.settle()


def retract(member: Member, subject: str) -> None:
    member.post("/v1/retract", {"topic": "threats", "subject": subject, "observation": "feed"})
    member.cluster.settle()


def restart(member: Member) -> None:
    member.start()
    member.cluster.wait_until(lambda: member.cluster.answers(member), "the member is back")
    member.cluster.settle()


def why(member: Member, *arguments: str) -> str:
    return member.cluster.run("why", member.directory, *arguments)


def refusal(member: Member, path: str) -> tuple[int, str]:
    try:
        member.get(path)
    except Refused as refused:
        return refused.code, json.loads(refused.body)["detail"]
    raise AssertionError(f"{path} was answered")


def why_names_reports_networks_and_what_is_missing(cluster: Cluster) -> None:
    m0, m1, m2, m3 = cluster.members
    tell([m0], ["198.51.100.0/24"], llr="0.5")
    tell([m0], ["198.51.100.0/24"], content=PAGE)
    tell([m1], ["198.51.100.0/24", "lone.example"], content=BINARY)
    tell([m2], ["198.51.100.0/24", "lone.example"])
    retract(m2, "lone.example")
    said = why(m3, "198.51.100.7", "--odds")
    assert "198.51.100.7 is listed in threats through 198.51.100.0/24." in said, said
    assert "198.51.100.0/24 is listed in threats: decided malicious since 2" in said and "No report from m3." in said, (
        said
    )
    assert said.count('malicious, 4.1 to 1  "feed"\n') == 3 and "1.6 to 1" not in said, said
    assert "| <script>alert(1)</script>\n      | ?[2Jsecond line\n" in said and "a content of 256 bytes" in said, said
    assert 'malicious, weakly  "feed"  (replaced)' in why(m3, "198.51.100.0/24", "--all")
    said = why(m3, "LONE[.]example")
    assert "lone.example is not listed in threats.\n  Reported by members: 1 of the 3 that it takes" in said, said
    assert "(retracted)" in said and 'takes back  "feed"' in said, said
    assert why(m3, "other.example") == "other.example is not listed in threats: nobody reports on it.\n"
    saved = pathlib.Path(cluster.directory, "saved")
    (network,) = json.loads(why(m3, "198.51.100.7", "--json", "--save", str(saved)))["networks"]
    assert [(one["name"], one["fate"]) for one in network["reports"]] == [(f"m{i}", "counts") for i in range(3)]
    assert [(one["loglik"], one["reports"]) for one in network["counted"]] == [([0, -1.4], 1)] * 3
    assert network["reports"][0]["content_text"] == PAGE.decode()
    assert base64.b64decode(network["reports"][1]["content_base64"]) == BINARY
    assert {file.name: file.read_bytes() for file in saved.iterdir()} == {
        hashlib.sha256(one).hexdigest(): one for one in (PAGE, BINARY)
    }
    assert "one subject" in cluster.run("why", m3.directory, "a.example\nb.example", expect=2)
    question = m0.ask(title="Is it genuine?", hypotheses=["yes", "no"], mode="pool")
    m0.post("/v1/evidence", {"question": question, "observation": "visit", "llr": "-1", "content": "a note"})
    cluster.settle()
    assert 'no, 2.7 to 1  "visit"\n      | a note\n' in why(m3, "--question", "genuine")


def a_browser_never_runs_content_and_erased_content_says_so(cluster: Cluster) -> None:
    member = cluster.members[3]
    found = json.loads(why(member, "198.51.100.0/24", "--json"))
    url = found["reports"][0]["attachment"]["url"]
    connection = member.connection()
    connection.request("GET", url, headers={"Authorization": f"Bearer {member.token}", "Accept": "text/html"})
    response = connection.getresponse()
    assert response.read() == PAGE
    for name, value in {
        "Content-Type": "application/octet-stream",
        "X-Content-Type-Options": "nosniff",
        "Cache-Control": "no-store",
        "Content-Disposition": 'attachment; filename="content.bin"',
        "Content-Security-Policy": "sandbox; default-src 'none'",
    }.items():
        assert response.getheader(name) == value, (name, response.getheader(name))
    connection.close()
    for place in ("0-1", "0-1-2-3", "256-1-0", "0-1-65536", "0--0", "-1-0", "0-1-", "0-01-0"):
        assert refusal(member, f"/v1/contents/{place}")[0] == 400, place
    assert "no such batch" in refusal(member, "/v1/contents/0-999-0")[1]
    assert "no content" in refusal(member, "/v1/contents/0-1-0")[1]
    member.kill(signal.SIGTERM)
    cluster.run("erase", member.directory, found["question"], "feed", "--member", "m0")
    restart(member)
    assert refusal(member, url) == (404, "this content was erased at this member; only its hash is kept")
    said = why(member, "198.51.100.0/24")
    assert "its content was erased at this member" in said and "script" not in said and "256 bytes" in said, said
    assert cluster.members[2].get(url) == PAGE


def moves_of(member: Member) -> dict[str, tuple[int, list[str]]]:
    moves = member.get("/v1/topics/threats/moves")
    return {
        kind: (sum(moves[kind]["days"]), [one["subject"] for one in moves[kind]["newest"]])
        for kind in ("added", "dropped", "disputed")
    }


def moves_count_each_change_once(cluster: Cluster) -> None:
    m0, _, m2, m3 = cluster.members
    tell(cluster.members[:3], [f"host-{i}.example" for i in range(40)])
    tell(cluster.members[:3], ["fine.example"], llr="-1.4")
    tell([m3], ["host-1.example"], llr="-3")
    tell([m3], ["host-3.example"])
    retract(m2, "host-2.example")
    retract(m2, "fine.example")
    moves = moves_of(m0)
    assert moves["added"][0] == 41 and len(moves["added"][1]) == 16, moves
    assert moves["dropped"] == (2, ["host-2.example", "host-1.example"]) and moves["disputed"] == (
        1,
        ["host-1.example"],
    ), moves
    overlap = m0.get("/v1/topics/threats/overlap?cached=true")
    assert overlap["listed"] == m0.get("/v1/topics/threats")["listed"] == 39
    assert [(one["listed"], one["objections"]) for one in overlap["sources"]] == [(39, 1), (39, 1), (39, 0), (1, 1)], (
        overlap
    )
    m0.kill()
    restart(m0)
    assert moves_of(m0) == moves
    m0.kill(signal.SIGTERM)
    pathlib.Path(m0.directory, "index.db").unlink()
    restart(m0)
    assert m0.get("/v1/topics/threats/moves")["since_us"] > 0 and moves_of(m0)["added"] == (0, [])


class Running:
    """A command whose output goes to files."""

    def __init__(self, cluster: Cluster, *arguments: str) -> None:
        self.out, self.err = (pathlib.Path(cluster.directory, name) for name in ("out", "err"))
        with self.out.open("w") as out, self.err.open("w") as err:
            self.process = subprocess.Popen([cluster.binary, *arguments], stdout=out, stderr=err)

    def __enter__(self) -> "Running":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def lines(self) -> list[dict[str, Any]]:
        return [json.loads(line) for line in self.out.read_text().split("\n")[:-1]]


def watched(member: Member, *options: str) -> list[dict[str, Any]]:
    return [json.loads(line) for line in member.cluster.run("watch", member.directory, "--once", *options).splitlines()]


def watch_loses_nothing_in_restarts(cluster: Cluster) -> None:
    *others, last = cluster.members
    position = pathlib.Path(cluster.directory, "position")
    many = [f"192.0.{i >> 8}.{i & 255}" for i in range(1200)]
    with Running(cluster, "watch", last.directory, "--topic", "threats", "--position", str(position)) as watch:
        cluster.wait_until(position.exists, "the watch has begun")
        tell(others, ["first.example"])
        cluster.wait_until(watch.lines, "the first change")
        last.kill()
        cluster.wait_until(lambda: "credimus watch: waiting: " in watch.err.read_text(), "it says that it waits")
        for member in others:
            member.tell_lines(
                [{"topic": "threats", "subject": one, "observation": "feed", "llr": "1.4"} for one in many]
            )
        restart(last)
        end = last.get("/v1/verdicts")["position"]
        cluster.wait_until(
            lambda: (
                len(watch.lines()) > len(many)
                and int(position.read_text().split(".")[0], 16) >= int(end.split(".")[0], 16)
            ),
            "the watch has caught up",
        )
        lines = watch.lines()
    assert lines[0]["subject"] == "first.example" and sorted(line["subject"] for line in lines[1:]) == sorted(many)
    assert {(line["standing"], line["outcome"]) for line in lines} == {("listed", "malicious")}
    retract(others[0], "first.example")
    tell([last], [many[0]], llr="-3")
    question = last.ask(title="Shall we?", hypotheses=["yes", "no"], mode="pool")
    last.post("/v1/close", {"question": question})
    cluster.settle()
    missed = watched(others[1], "--position", str(position))
    assert [(line["subject"], line["standing"], line["status"]) for line in missed] == [
        ("first.example", "open", "open"),
        (many[0], "disputed", "open"),
        (None, None, "undecided"),
    ], missed
    assert watched(others[1], "--position", str(position)) == []
    assert watched(last, "--after", lines[-1]["position"], "--topic", "threats") == missed[:2]
    assert watched(last, "--after", "start")[-len(lines) - 3 :] == lines + missed


def watch_refuses_what_it_cannot_go_on_from(cluster: Cluster) -> None:
    member, position = cluster.members[0], pathlib.Path(cluster.directory, "position")
    assert "another group" in cluster.run("watch", member.directory, "--after", "1.1.0", expect=1)
    assert "typo" in cluster.run("watch", member.directory, "--topic", "typo", expect=1)
    cluster.run("watch", member.directory, "--after", "yesterday", expect=2)
    position.write_text("")
    assert "holds no position" in cluster.run("watch", member.directory, "--position", str(position), expect=1)
    position.write_text(kept := watched(member, "--after", "start")[0]["position"])
    with open("/dev/full", "w") as full:
        done = subprocess.run(
            [cluster.binary, "watch", member.directory, "--position", position],
            stdout=full,
            stderr=subprocess.PIPE,
            timeout=WATCHDOG_S,
        )
    assert done.returncode == 1 and position.read_text() == kept, done


def a_command_says_what_it_waits_for(cluster: Cluster) -> None:
    for member in cluster.members[2:]:
        member.kill()
    report = ("late.example", "--topic", "threats", "--observation", "feed", "--llr", "1", "--ack", "final")
    with Running(cluster, "tell", cluster.members[0].directory, *report) as telling:
        cluster.wait_until(
            lambda: "credimus tell: waiting for a quorum of the members" in telling.err.read_text(), "it says so"
        )


def main() -> None:
    with Cluster(4) as cluster:
        why_names_reports_networks_and_what_is_missing(cluster)
        a_browser_never_runs_content_and_erased_content_says_so(cluster)
        moves_count_each_change_once(cluster)
        watch_loses_nothing_in_restarts(cluster)
        watch_refuses_what_it_cannot_go_on_from(cluster)
        a_command_says_what_it_waits_for(cluster)


if __name__ == "__main__":
    main()
