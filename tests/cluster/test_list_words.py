"""What a user says to a list and hears from it: witnesses, covers and objections, in the commands and the API."""

import http.server
import json
import re
import subprocess
import threading
from typing import Any

from cluster import Cluster, Member, Refused
from encoded import cbor


def run(member: Member, command: str, *arguments: str, expect: int = 0) -> str:
    return str(member.cluster.run(*command.split(), member.directory, *arguments, expect=expect))


def tell(members: list[Member], subjects: list[str], llr: str = "1.4", **more: object) -> None:
    for member in members:
        lines = [{"topic": "threats", "subject": one, "observation": "feed", "llr": llr, **more} for one in subjects]
        member.tell_lines(lines)
    members[0].cluster.settle()


def adopt(cluster: Cluster, *options: str) -> None:
    for member in cluster.members:
        run(member, "topic propose", "threats", *options)
    cluster.settle()


def unblock(member: Member, subject: str, *options: str, expect: int = 0) -> str:
    return str(json.loads(run(member, "unblock", subject, "--json", *options, expect=expect))["result"])


def standing(member: Member, subject: str) -> str:
    return run(member, "lookup", subject).split("\t")[1]


def proposed(member: Member, name: str, *options: str) -> dict[str, Any]:
    run(member, "topic propose", name, *options)
    (proposal,) = (one for one in member.get("/v1/topics")["proposals"] if one["topic"] == name)
    run(member, "topic vote", name, "none")
    return dict(proposal)


def refusal(member: Member, path: str, body: object) -> str:
    try:
        member.post(path, body)
    except Refused as refused:
        return str(json.loads(refused.body)["detail"])
    raise AssertionError(f"{body} was accepted")


def proposals_name_witnesses_or_leave_them_to_the_arithmetic(cluster: Cluster) -> None:
    m0 = cluster.members[0]

    def terms(*options: str) -> tuple[object, ...]:
        proposal = proposed(m0, "fresh", *options)
        return proposal["witnesses"], proposal["covers"], proposal["objections"]

    assert terms() == terms("--lifetime", "7d") == ("auto", True, 256)
    assert terms("--witnesses", "4", "--exact", "--objections", "0") == (4, False, 0)
    assert terms("--witnesses", "auto", "--covers", "--cap", "2") == ("auto", True, 256)
    for option in ("--min-support=3", "--min-margin=1", "--decide-at=1", "--cap=2", "--rho=0.1", "--prior=0.4,0.6"):
        assert terms(option) == (None, True, 256), option
    assert "witnesses" not in proposed(m0, "panel", "--kind", "jury")
    for options, words in (
        (("--witnesses", "5"), "the group has only 4 members, so with 5 nothing could ever be listed"),
        (("--witnesses", "0"), "expected auto, or a number of members"),
        (("--witnesses", "many"), "expected auto, or a number of members"),
        (("--witnesses", "3", "--min-support", "2"), "either witnesses or min_support"),
        (("--objections", "1000001"), "from 0 to 1000000"),
        (("--kind", "jury", "--exact"), "covers: a jury has no such term"),
    ):
        assert words in run(m0, "topic propose", "fresh", *options, expect=1), options
    assert "either --exact or --covers" in run(m0, "topic propose", "fresh", "--exact", "--covers", expect=2)


def lookup_and_why_name_the_cover_and_count_members(cluster: Cluster) -> None:
    m0, m1, m2, m3 = cluster.members
    tell([m0, m1, m2], ["198.51.100.0/24", "10.0.0.1", "github.io", "relay.example", "http://files.example/a"])
    tell([m0, m1, m2], ["ads.example"], reach="and-below")
    tell([m0], ["lone.example", "203.0.113.0/24"])
    tell([m1, m2], ["203.0.113.5"])
    assert run(m3, "lookup", "198.51.100.7", "cdn.ads.example", "https://files.example/a", "a.relay.example") == (
        "198.51.100.7\tlisted\tsupport 2\tmembers 3\twithin 198.51.100.0/24 (listed)\n"
        "cdn.ads.example\tlisted\tsupport 2\tmembers 3\twithin ads.example (listed)\n"
        "https://files.example/a\tlisted\tsupport 2\tmembers 3\twithin http://files.example/a (listed)\n"
        "a.relay.example\tunknown\tsupport 0\tmembers 0\n"
    )
    (found,) = m3.get("/v1/topics/threats/lookup?subject=cdn.ads.example")["subjects"]
    assert (found["standing"], found["contributors"], found["list"]["standing"]) == ("unknown", 0, "listed"), found
    said = run(m3, "why", "cdn.ads.example")
    assert said.startswith("cdn.ads.example is listed in threats through ads.example.\n"), said
    assert said.count('malicious, with the names below  "feed"') == 3 and "It lies in a domain" in said, said
    said = run(m3, "why", "203.0.113.5")
    assert "3 of the 3 that it takes (m0, m1, m2)" in said and "1 of the 3 that it takes (m0)" in said, said
    for command, odds in (("why", "4.1 to 1"), ("show", "nats")):
        plain, full = run(m3, command, "lone.example"), run(m3, command, "lone.example", "--odds")
        assert "1 of the 3 that it takes (m0)" in plain and " to 1" not in plain and "nats" not in plain, plain
        assert "1 of the 3 that it takes (m0)" in full and odds in full, full
    for subject, words in (("10.0.0.1", "private"), ("github.io", "on the Public Suffix List")):
        assert all(f"left out of every file: {words}" in run(m3, one, subject) for one in ("lookup", "why")), subject
    assert "left out" not in run(m3, "lookup", "10.0.0.2", "relay.example")


def each_number_of_witnesses_has_the_entries_that_were_foretold(cluster: Cluster) -> None:
    m0 = cluster.members[0]
    tell([m0], ["198.51.100.8", "a.ads.example"])
    tell([cluster.members[3]], ["198.51.100.9"])
    choices = m0.get("/v1/topics/threats/witnesses")["choices"]
    assert [one["withstands"] for one in choices] == [0, 1, 2, 3]
    said = run(m0, "topic propose", "threats", "--witnesses", "2")
    assert f"3 {choices[2]['entries']:10}  2 liars can add nothing (now) (auto)\n" in said, said
    for choice in choices:
        adopt(cluster, "--witnesses", str(choice["witnesses"]))
        topic, status = m0.get("/v1/topics/threats"), run(m0, "status")
        assert (topic["listed"], topic["withstands"]) == (choice["entries"], choice["withstands"]), (topic, choice)
        assert ("A MINORITY COULD FORGE A LIST" in status) == (choice["witnesses"] == 1), status
    adopt(cluster, "--witnesses", "auto")
    for command in ("status", "topic list"):
        assert "an entry takes 3 members, and 2 liars can add nothing" in run(m0, command)


def unblock_says_what_happened_and_can_be_undone(cluster: Cluster) -> None:
    m0, _, _, m3 = cluster.members
    assert unblock(m3, "https://cdn.ads.example/ours", expect=1) == "covered"
    assert unblock(m3, "https://cdn.ads.example/ours", "--undo") == "taken_back"
    assert "is held back" in run(m3, "unblock", "RELAY[.]example", "--reason", "our mail relay\x1b[2J")
    assert unblock(m3, "198.51.100.25") == unblock(m3, "ads.example", "--reason", "é" * 151) == "held_back"
    assert unblock(m3, "fine.example") == "not_listed"
    cluster.settle()
    subjects = ("relay.example", "198.51.100.25", "198.51.100.26", "cdn.ads.example")
    assert [standing(m0, one) for one in subjects] == ["disputed", "disputed", "listed", "disputed"]
    assert run(m0, "objections") == (
        "3 entries of threats are held back.\n  m3 uses 3 of its budget of 256.\n\n198.51.100.25\tm3\tno reason\n"
        f'ads.example\tm3\t"{"é" * 150}"\nrelay.example\tm3\t"our mail relay?[2J"\n'
    ), run(m0, "objections")
    first = m0.get("/v1/topics/threats/objections?limit=2")
    rest = m0.get(f"/v1/topics/threats/objections?cursor={first['next']}")
    assert len({one["subject"] for one in first["entries"] + rest["entries"]}) == 3 and rest["next"] is None
    assert "m3 holds it back" in run(m0, "why", "relay.example")
    assert 'credimus_topic_objections_held{topic="threats",member="3",name="m3"} 3\n' in m0.get("/metrics").decode()
    for subject in ("relay.example", "198.51.100.25", "ads.example"):
        assert f"{subject} is listed in threats." in run(m3, "unblock", subject, "--undo")
    assert "no objection" in run(m3, "unblock", "relay.example", "--undo", expect=1)
    assert re.fullmatch(
        r"0 entries of threats are held back.\n\n"
        r"This member objects .*\n  fine.example until \S+\nTo withdraw .* --undo\n",
        run(m3, "objections"),
    )
    assert unblock(m0, "relay.example") == "dropped"
    tell(cluster.members[:3], ["wild.example"], reach="only-below")
    assert unblock(m3, "wild.example") == "held_back" and standing(m3, "a.wild.example") == "disputed"
    run(m3, "unblock", "wild.example", "--undo")
    adopt(cluster, "--witnesses", "1")
    tell(cluster.members[:3], ["firm.example"], llr="9")
    assert unblock(m3, "firm.example") == "held_back"
    for member in cluster.members[:2]:
        assert standing(m3, "firm.example") == "disputed"
        insisting = "--topic", "threats", "--observation", "checked", "--llr", "2", "--by-hand", "--ack", "final"
        run(member, "tell", "firm.example", *insisting)
    assert "overruled by 3 witnesses, enough of whom insist" in run(m3, "unblock", "firm.example", expect=1)
    tell(cluster.members[:3], ["198.18.0.0/23"])
    assert "Alone, you can unblock up to a /24" in run(m3, "unblock", "198.18.0.0/23", expect=1)
    assert unblock(m3, "198.18.1.0/24") == "held_back"
    assert re.search(r"\nm3 +1 +0 +0 % +0 +0 % +0 %\n", run(m3, "members")), run(m3, "members")
    assert 'credimus_topic_covered_ipv4{topic="threats",member="0",name="m0"} ' in m3.get("/metrics").decode()
    for subject in ("198.18.0.0/23", "198.18.1.0/24"):
        run(m3, "unblock", subject, "--undo")
    adopt(cluster, "--witnesses", "auto")
    run(m3, "unblock", "firm.example", "--undo")


def a_sender_hears_when_its_budget_is_used_up(cluster: Cluster) -> None:
    m3 = cluster.members[3]
    names = [f"n{i}.example" for i in range(12)]
    tell(cluster.members[:3], names)
    adopt(cluster, "--objections", "8")
    objections = [{"topic": "threats", "subject": one, "observation": "bulk", "llr": "-5"} for one in names]
    assert "warning" not in m3.tell_lines(objections[:7], ack="committed")
    assert "can hold back only 7 entries" in m3.tell_lines(objections[7:8], ack="committed")["warning"]
    done = subprocess.run(
        [cluster.binary, "import", m3.directory, "-", "--ask", "--source", "ours"],
        input=f"domain,verdict\n{names[8]},benign\n",
        capture_output=True,
        text=True,
        check=True,
    )
    assert "can hold back only 7 entries" in done.stderr, done
    assert unblock(m3, names[9]) == "held_back"
    assert unblock(m3, names[10], expect=1) == "no_budget"
    assert [standing(m3, one) for one in names[6:11]] == ["disputed", "listed", "listed", "disputed", "listed"]
    assert "m3 uses 8 of its budget of 8" in run(m3, "objections")


def no_member_can_make_an_answer_unreadable(cluster: Cluster) -> None:
    m0, _, _, m3 = cluster.members
    question = bytes.fromhex(m0.get("/v1/topics/threats/lookup?subject=10.0.0.1")["subjects"][0]["question"])
    item = cbor([2, question, "far ahead", [10**9], None, 2**64 - 1, ["threats", "10.0.0.1"]])
    m3.post("/v1/items?ack=committed", item, kind="application/cbor-seq")
    cluster.settle()
    said = run(m0, "why", "10.0.0.1")
    assert said.count('"feed"') == 3 and '"far ahead"' in said, said


class Garbling(http.server.BaseHTTPRequestHandler):
    """Answers everything with a number that our parser refuses."""

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"subjects": [], "height": 18446744073709551615}')

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass


def an_unreadable_answer_is_an_error(cluster: Cluster) -> None:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Garbling) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}"
        for command in ("lookup a.example", "why a.example", "objections", "overlap", "status", "show", "watch"):
            name, *more = command.split()
            assert "can't be read as JSON" in cluster.run(name, url, *more, expect=1), command
        server.shutdown()


def rules_5_refuse_the_new_terms(cluster: Cluster) -> None:
    m0 = cluster.members[0]
    for body in ({"witnesses": "auto"}, {"covers": True}, {"objections": 256}):
        assert "need rules 6" in refusal(m0, "/v1/topics/threats/proposals", body)
    assert "needs at least 4; fewer take rules 6" in refusal(m0, "/v1/proposals", {"change": "remove", "member": "m1"})
    assert not {"witnesses", "covers", "objections"} & set(proposed(m0, "fresh"))


def unblock_works_on_rules_5(cluster: Cluster) -> None:
    m0, _, _, m3 = cluster.members
    tell(cluster.members[:3], ["relay.example", "198.51.100.0/24", "10.0.0.1"])
    assert unblock(m3, "relay.example", "--reason", "ours") == "held_back"
    assert unblock(m3, "198.51.100.7", expect=1) == "covered"
    assert run(m0, "objections") == '1 entry of threats is held back.\n\nrelay.example\tm3\t"ours"\n'
    assert "is listed" in run(m3, "unblock", "relay.example", "--undo")
    assert standing(m0, "198.51.100.8") == "unknown" and "left out" in run(m0, "lookup", "10.0.0.1")
    assert "4.1 to 1" in run(m0, "why", "relay.example")


def main() -> None:
    with Cluster(4) as cluster:
        proposals_name_witnesses_or_leave_them_to_the_arithmetic(cluster)
        lookup_and_why_name_the_cover_and_count_members(cluster)
        each_number_of_witnesses_has_the_entries_that_were_foretold(cluster)
        unblock_says_what_happened_and_can_be_undone(cluster)
        a_sender_hears_when_its_budget_is_used_up(cluster)
        no_member_can_make_an_answer_unreadable(cluster)
        an_unreadable_answer_is_an_error(cluster)
    with Cluster(4, rules=5) as cluster:
        rules_5_refuse_the_new_terms(cluster)
        unblock_works_on_rules_5(cluster)


if __name__ == "__main__":
    main()
