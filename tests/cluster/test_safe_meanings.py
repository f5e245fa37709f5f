"""No member chooses what the others' reports mean: not by asking first, by a longer title, by the order of
hypotheses, or by words that make an indicator."""

import json
from pathlib import Path

from cluster import Cluster, Member

THREAT = ("--hypotheses", "malicious,benign")


def ask(cluster: Cluster, member: int, title: str, *options: str, expect: int = 0) -> str:
    said = cluster.run("ask", cluster.members[member].directory, "--title", title, *options, expect=expect)
    cluster.settle()
    return said.strip()


def tell(cluster: Cluster, member: int, question: str, *strength: str, expect: int = 0) -> str:
    words = ["tell", cluster.members[member].directory, question, "--observation", "seen", "--ack", "final"]
    return cluster.run(*words, *strength, expect=expect)


def a_shared_question_has_no_owner(cluster: Cluster) -> None:
    about = ("--about", "well 7", "--hypotheses", "yes,no")
    poisoned = ask(cluster, 3, "Is well 7 poisoned?", *about)
    clean = ask(cluster, 0, "Is well 7 clean?", *about)
    assert poisoned != clean == ask(cluster, 1, "Is well 7 clean?", *about)
    assert "without an owner" in cluster.run("close", cluster.members[0].directory, clean, expect=1)


def one_with_an_owner_is_joined_only_under_its_title(cluster: Cluster) -> None:
    for number, terms in enumerate((("--owned",), ("--evidence", "own"))):
        about = ("--about", f"spring {number}", "--hypotheses", "yes,no", *terms)
        first = ask(cluster, 3, "Poisoned?", *about)
        assert "under another title" in ask(cluster, 0, "Clean?", *about, expect=1)
        assert ask(cluster, 0, "Poisoned?", *about) == first
        cluster.run("close", cluster.members[3].directory, first)
    assert "owned" in ask(cluster, 0, "Both?", "--hypotheses", "yes,no", "--owned", "--one-in", "9", expect=1)


def writing_takes_a_whole_title(cluster: Cluster) -> None:
    twelve = ask(cluster, 0, "Wear of pump 12", "--hypotheses", "worn,sound")
    home = cluster.members[0].directory
    assert twelve[:12] in tell(cluster, 0, "Wear of pump 1", "--llr", "7", expect=1)
    for words in (("close",), ("certificate", "-o", f"{cluster.directory}/pump.cert")):
        for text in ("Wear of pump 1", twelve[:4]):
            cluster.run(words[0], home, text, *words[1:], expect=1)
    assert "Wear of pump 12" in cluster.run("show", home, "Wear of pump 1")
    assert cluster.members[0].show(twelve)["contributors"] == 0
    tell(cluster, 0, "Wear of pump 12", "--llr", "7")
    tell(cluster, 1, twelve[:8], "--llr", "7")


def a_bare_number_needs_a_known_order(cluster: Cluster) -> None:
    fan = ask(cluster, 3, "Is the fan worn?", "--hypotheses", "sound,worn")
    for bare in (("--llr", "7"), ("--probability", "0.999"), ("--loglik", "7,0")):
        assert '"sound" first' in tell(cluster, 0, "Is the fan worn?", *bare, expect=1)
    for wrong in ("worn=7", "worn=7,fine=0", "worn=7,sound=0,fine=0"):
        assert "each of the question's hypotheses" in tell(cluster, 0, fan, "--loglik", wrong, expect=1)
    for member in range(3):
        tell(cluster, member, "Is the fan worn?", "--loglik", "worn=7,sound=0")
    cluster.settle()
    assert cluster.members[0].show(fan)["outcome"] == "worn"
    for member in (3, 0):
        ask(cluster, member, "Is the belt worn?", "--about", "belt", "--hypotheses", "worn,sound")
    for member, status in ((0, 0), (1, 1), (3, 0)):
        tell(cluster, member, "belt", "--llr", "7", expect=status)


def so_does_one_on_a_standing_question_or_in_a_unit(cluster: Cluster) -> None:
    gear = ask(cluster, 3, "Is the gear worn?", "--hypotheses", "sound,worn", "--standing", "--evidence", "own")
    for member in range(4):
        tell(cluster, member, gear, "--loglik", "worn=7,sound=0")
    cluster.settle()
    assert cluster.members[0].show(gear)["status"] == "decided"
    again = ("Is the gear worn?", "--observation", "again", "--llr", "7")
    assert '"sound" first' in cluster.run("tell", cluster.members[0].directory, *again, expect=1)
    cluster.run("tell", cluster.members[3].directory, *again)
    depth = ask(cluster, 3, "How deep is it?", "--tolerance", "0.5", "--unit", "ft")
    assert 'unit, "ft"' in tell(cluster, 0, "How deep is it?", "--value", "3", expect=1)
    tell(cluster, 0, "How deep is it?", "--value", "3", "--unit", "ft")
    tell(cluster, 1, depth, "--value", "3")


def a_file_needs_names_too(cluster: Cluster) -> None:
    title, path = "Is the shaft worn?", Path(cluster.directory) / "evidence"
    shaft = ask(cluster, 3, title, "--hypotheses", "sound,worn")

    def imported(member: int, question: str, text: str, *options: str, expect: int = 0) -> str:
        path.write_text(text)
        where = cluster.members[member].directory
        return cluster.run("import", where, str(path), "--question", question, *options, expect=expect)

    for text in (
        "observation,llr\nquiet,0\nhum,7\n",
        "observation,probability\nhum,0.99\n",
        "observation,loglik\nhum,7;0\n",
        "observation,vote\nhum,1\n",
        '{"observation": "hum", "loglik": [7, 0]}\n',
    ):
        assert '"sound" first' in imported(0, title, text, expect=1), text
        imported(0, shaft, text, "--dry-run")
        imported(3, title, text, "--dry-run")
    imported(0, title, "observation,worn,sound\nhum,0.999,0.001\nquiet,0.5,0.5\n")
    imported(1, title, "observation,vote,confidence\nhum,worn,0.999\n")
    imported(2, title, "observation,p_worn\nhum,0.999\n")
    cluster.wait_until(lambda: cluster.members[0].show(shaft)["outcome"] == "worn", "the names count")


def taxii(member: Member) -> str:
    return json.dumps(member.request("GET", "/taxii2/root/collections/verdicts/objects/"))


def only_topics_make_indicators(cluster: Cluster) -> None:
    reader = cluster.members[0]
    asked = ask(cluster, 3, "Is evil.example malicious?", "--about", "rival.example", *THREAT)
    for member in range(3):
        tell(cluster, member, asked, "--llr", "7")
    for member in range(3):
        tell(cluster, member, "listed.example", "--topic", "threats", "--probability", "0.99")
    cluster.wait_until(lambda: "listed.example" in taxii(reader), "the list's entry in TAXII")
    everything = cluster.run("export", reader.directory, "--format", "stix")
    assert "listed.example" in everything
    assert "rival.example" not in everything + taxii(reader)
    assert "rival.example" in cluster.run("export", reader.directory, asked, "--format", "stix")


def main() -> None:
    with Cluster(4) as cluster:
        a_shared_question_has_no_owner(cluster)
        one_with_an_owner_is_joined_only_under_its_title(cluster)
        writing_takes_a_whole_title(cluster)
        a_bare_number_needs_a_known_order(cluster)
        so_does_one_on_a_standing_question_or_in_a_unit(cluster)
        a_file_needs_names_too(cluster)
        only_topics_make_indicators(cluster)


main()
