"""An import shows how it read a file, counts late votes, and keeps markings on the way in and out."""

import json
import pathlib
import re
import shlex
import subprocess

from cluster import Cluster
from feed_reader import Reader
from feed_servers import Json, Taxii, indicator, stix

AMBER = "marking-definition--f88d31f6-486f-44da-b317-01333bde0b82"
FATES = ("for", "against", "neither", "withdrawn", "withheld", "merged", "skipped")
TABLE = """type,value,Our Verdict,tlp,note
domain,bad.table.example,malicious,clear,
domain,BAD.table.example,malicious,clear,
domain,good.table.example,benign,clear,
domain,gone.table.example,revoked,clear,
domain,secret.table.example,malicious,members,
domain,shared.table.example,malicious,clear,do not block
filename,table.example,malicious,clear,
domain,odd.table.example,$odd one,clear,
"""


def load(cluster: Cluster, text: str, *options: str, member: int = 0, expect: int = 0) -> str:
    command = [cluster.binary, "import", cluster.members[member].directory, "-", *options]
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    assert done.returncode == expect, done
    return done.stdout if "--json" in options else done.stdout + done.stderr


def counts(cluster: Cluster, text: str, *options: str, member: int = 0) -> Json:
    return json.loads(load(cluster, text, "--json", "--ack", "final", *options, member=member))


def ask(cluster: Cluster, title: str, *options: str) -> str:
    question = cluster.run("ask", cluster.members[0].directory, "--title", title, "--ack", "final", *options).split()[0]
    cluster.settle()
    return question


def the_rows_add_up_once_the_printed_option_is_given(cluster: Cluster) -> None:
    refusal = load(cluster, TABLE, "--ask", expect=1)
    advice = re.search(r"--map '.*?'", refusal)
    assert advice and ":9: Our Verdict:" in refusal, refusal
    options = ["--ask", *shlex.split(advice[0])]
    said = counts(cluster, TABLE, *options)
    assert [said["reading"][fate] for fate in FATES] == [2, 1, 0, 1, 1, 1, 2] and said["reading"]["rows"] == 8, said
    assert said["accepted"] == 3 and said["unknown_markings"] == "members", said
    assert set(Reader(cluster).held("table.example")) == {f"{name}.table.example" for name in ("bad", "good", "odd")}
    shown = load(cluster, TABLE, *options)
    assert "type, subject (value), verdict (Our Verdict), marking (tlp)" in shown, shown
    assert "8 rows: 2 for malicious, 1 against, 1 withdrawn, 1 withheld, 1 merged, 2 skipped" in shown, shown
    doubted = TABLE.replace("bad.table.example,malicious,clear,", "bad.table.example,malicious,clear,false positive")
    assert counts(cluster, doubted, *options)["retracted"] == 1


def a_row_that_is_marked_later_leaves_the_topic(cluster: Cluster) -> None:
    table = "domain,tlp\nlater.mark.example,{}\nshared.mark.example,amber\n"
    assert counts(cluster, table.format("clear"), "--ask", "--tlp", "amber")["accepted"] == 2
    said = counts(cluster, table.format("red"), "--ask")
    assert (said["accepted"], said["retracted"], said["reading"]["withheld"]) == (0, 1, 2), said
    assert not any(Reader(cluster).held("mark.example").values())


def late_votes_are_skipped_and_counted(cluster: Cluster) -> None:
    terms = ("--hypotheses", "pass,fail", "--evidence", "own")
    decided, first, second = (ask(cluster, title, *terms) for title in ("Decided?", "First?", "Second?"))
    vote = '{"observation": "review", "vote": "fail", "probability": 0.95}'
    for member in range(3):
        counts(cluster, vote, "--question", decided, member=member)
    cluster.settle()
    belief = cluster.members[3].get(f"/v1/questions/{decided}")
    assert belief["status"] == "decided" and belief["posterior"][1] > 0.9, belief
    for question, options in ((first, ()), (second, ("--no-atomic",))):
        votes = f"question,observation,vote\n{question},a,pass\n{decided},b,pass\n{question},c,\n"
        votes += f"{decided},d,fail\n{question},e,fail\n"
        dry = counts(cluster, votes, "--dry-run", *options, member=3)
        said = counts(cluster, votes, *options, member=3)
        assert (dry["items"], dry["late"]) == (2, 2) == (said["accepted"], said["late"]), (dry, said)
        assert said["abstained"] == 1, said
        evidence = cluster.members[3].get(f"/v1/questions/{question}/evidence")["evidence"]
        assert sorted(item["observation"] for item in evidence) == ["a", "e"], evidence


def readings_are_imported_in_their_zone(cluster: Cluster) -> None:
    question = ask(cluster, "Waves?", "--tolerance", "0.5", "--unit", "m", "--standing", "--lifetime", "1h")
    readings = "Time;Value;Unit\n1.3.2026 13:00;2,1;m\n"
    shown = load(cluster, readings, "--question", question, "--timezone", "+01:00", "--dry-run")
    assert '"value":"2.1"' in shown and '"observation":"2026-03-01T12:00:00Z"' in shown, shown
    assert "uses m" in load(cluster, "observation,value,unit\na,7,ft\n", "--question", question, expect=1)
    assert "numbers" in load(cluster, "time,sensor,value\n2026-03-01 12:00,a,21.4\n", "--ask", expect=1)


def a_feed_looks_up_the_markings_that_a_page_lacks(cluster: Cluster) -> None:
    notice = stix("marking-definition", "notice", definition={"statement": "Copyright Example"})
    closed = stix("marking-definition", "closed") | {"name": "Partners"}
    lost = stix("marking-definition", "lost")
    reader, server = Reader(cluster), Taxii()
    for name, marking in (("notice", notice), ("closed", closed), ("lost", lost)):
        server.add(indicator(f"{name}.marked.example", object_marking_refs=[marking["id"]]))
    server.add(notice, closed)
    reader.run(*server.options, "--page-size", "1", items=1, tlp_red=2)
    assert set(reader.held("marked.example")) == {"notice.marked.example"}
    reader.run(*server.options, "--map", "Partners=green", items=1, tlp_red=1)


def a_marking_leaves_with_the_verdict(cluster: Cluster) -> None:
    table = "domain,tlp,source\namber.out.example,amber,a\namber.out.example,amber,b\n"
    for member in range(4):
        counts(cluster, table, "--ask", "--tlp", "amber", "--rho", "0", member=member)
        cluster.settle()
    path = pathlib.Path(cluster.directory, "out.json")
    cluster.run("export", cluster.members[0].directory, "amber.out.example", "--format", "stix", "-o", str(path))
    objects = json.loads(path.read_text())["objects"]
    (exported,) = [thing for thing in objects if "amber.out" in thing.get("pattern", "")]
    assert exported["object_marking_refs"] == [AMBER], exported
    assert "amber.out.example (TLP:AMBER)" in cluster.run("export", cluster.members[0].directory, "--format", "csv")
    del exported["created_by_ref"]  # or it would be refused as the group's own
    assert counts(cluster, json.dumps([exported]), "--ask")["tlp_amber"] == 1


def main() -> None:
    with Cluster(4) as cluster:
        for case in (
            the_rows_add_up_once_the_printed_option_is_given,
            a_row_that_is_marked_later_leaves_the_topic,
            late_votes_are_skipped_and_counted,
            readings_are_imported_in_their_zone,
            a_feed_looks_up_the_markings_that_a_page_lacks,
            a_marking_leaves_with_the_verdict,
        ):
            case(cluster)


if __name__ == "__main__":
    main()
