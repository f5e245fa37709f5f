"""A group gets more members than its genesis has places, by the commands of docs/operate/members.md.

Without arguments, four members at four places become five. `test_growth.py MEMBERS` starts from the guide's eight
places under rules 4, moves to rules 5 and grows to that many."""
import json
import os
import re
import signal
import sys

from cluster import Cluster, Member, free_base_port
from roster import handed_over, in_epoch, log_of, propose, settled

NUMBER = {"title": "How much rain?", "mode": "number", "tolerance": 1, "standing": True, "window": 600}


def quorum_of(cluster: Cluster) -> list[Member]:
    return cluster.members[:-(-3 * len(cluster.members) // 4)]


def new_card(cluster: Cluster, name: str) -> str:
    port = free_base_port(1)
    said = cluster.run("member", "new", os.path.join(cluster.directory, name), "--address", f"127.0.0.1:{port}",
                       "--listen", f"127.0.0.1:{port}", "--api", f"127.0.0.1:{port + 1000}")
    return re.findall(r"credimus-member:\S+", said)[0]


def add(cluster: Cluster) -> Member:
    first, name = cluster.members[0], f"m{len(cluster.members)}"
    card, epoch = new_card(cluster, name), first.status()["epoch"]
    handed_over(cluster, cluster.members, epoch)
    for voter in quorum_of(cluster):
        cluster.run("member", "propose", voter.directory, "add", card, "--ack", "local")
    in_epoch(cluster, cluster.members, epoch + 1)
    handed_over(cluster, cluster.members, epoch + 1)
    file = os.path.join(cluster.directory, name + ".json")
    cluster.run("group", "save", first.directory, file)
    cluster.run("member", "join", os.path.join(cluster.directory, name), file)
    cluster.members.append(Member(cluster, len(cluster.members)))
    cluster.members[-1].start()
    in_epoch(cluster, cluster.members, epoch + 1)
    cluster.wait_until(lambda: cluster.members[-1].get("/readyz") is not None, "the newcomer is ready")
    for member in cluster.members:  # the next file then has its address
        cluster.wait_until(lambda m=member: all(peer["link"] for peer in m.status()["peers"]), "all are linked")
    return cluster.members[-1]


def tell(members: list[Member], question: str, observation: str) -> None:
    for member in members:
        member.tell_lines([{"question": question, "observation": observation, "value": "1"}], ack="committed")


def verifies(cluster: Cluster, member: Member, question: str, *options: str) -> dict:
    file = os.path.join(cluster.directory, "certificate")
    with open(file, "wb") as out:
        out.write(member.get(f"/v1/certificates/{question}"))
    return json.loads(cluster.run("verify", file, "--genesis", cluster.genesis, "--valid-only", "--json", *options))


def restart(cluster: Cluster, member: Member) -> None:
    member.kill(signal.SIGTERM)
    member.start()
    cluster.wait_until(lambda: member.get("/readyz") is not None, "it is back")


def move_to_rules_5(cluster: Cluster) -> None:
    """Older rules name the way on."""
    cluster.binary = os.environ.get("CREDIMUS") or os.path.abspath("build/credimus")
    for member in cluster.members:
        restart(cluster, member)
    while len(cluster.members) < 8:
        add(cluster)
    said = cluster.run("member", "propose", cluster.members[0].directory, "add", new_card(cluster, "late"), expect=1)
    assert "member propose MEMBER_DIR rules 5" in said, said
    cluster.await_links(cluster.members)
    propose(cluster, quorum_of(cluster), 4, change="rules", rules=5)
    in_epoch(cluster, cluster.members, 5)


def main() -> None:
    size = int(sys.argv[1]) if len(sys.argv) > 1 else 5
    is_long = len(sys.argv) > 1
    with Cluster(4, vacant=4 if is_long else 0, rules=4 if is_long else None) as cluster:
        first = cluster.members[0]
        question = first.post("/v1/questions?ack=final", NUMBER)["question"]
        cluster.settle()
        tell(cluster.members, question, "sealed before")
        tell(cluster.members[:2], question, "open meanwhile")
        if is_long:
            move_to_rules_5(cluster)
        while len(cluster.members) < size:
            newest = add(cluster)
        assert first.status()["places"] == max(8, 1 << (size - 1).bit_length())
        tell(cluster.members[2:], question, "open meanwhile")
        settled(cluster, cluster.members)
        assert newest.show(question)["contributors"] == size

        restart(cluster, newest)
        restart(cluster, first)
        newest.tell_lines([{"question": question, "observation": "after", "value": "1"}], ack="final")
        settled(cluster, cluster.members)
        roster, last = os.path.join(cluster.directory, "roster"), f"m{size - 1}"
        cluster.run("roster", "save", newest.directory, "-o", roster)
        for member, options in ((first, ()), (newest, ("--roster", roster))):
            cluster.wait_until(lambda m=member, o=options: last in verifies(cluster, m, question, *o)["signers"],
                               "a certificate with the newcomer's signature verifies")
        assert last in cluster.run("status", newest.directory, "--cluster")
        assert not any("refused a frame" in log_of(member) for member in cluster.members)
        newest.kill(signal.SIGTERM)
        cluster.run("log", newest.directory, "--check")


if __name__ == "__main__":
    main()
