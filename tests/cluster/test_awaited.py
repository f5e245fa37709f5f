"""A member's status and log show each proposal that lacks its vote, with a command that works as printed."""
import os
import subprocess

from cluster import Cluster, Member
from roster import log_of, post_change, wait_for_log

# A shell would run part of this name, and the command would take it for an option.
HOSTILE = "-$(touch${IFS}ran)'\\`touch${IFS}ran`"


def awaited(cluster: Cluster, member: Member, count: int) -> list[dict]:
    cluster.wait_until(lambda: len(member.status()["awaiting_vote"]) == count, f"{count} proposals wait")
    return member.status()["awaiting_vote"]


def paste(cluster: Cluster, member: Member, command: str) -> None:
    line = command.replace("credimus", '"$0"', 1).replace("MEMBER_DIR", '"$1"', 1)
    binary = os.path.abspath(cluster.binary)
    subprocess.run(["sh", "-c", line, binary, member.directory], cwd=cluster.directory, check=True)
    assert not os.path.exists(os.path.join(cluster.directory, "ran"))


def each_kind_of_change_can_be_seconded(cluster: Cluster, key: str) -> None:
    first, second, third, _ = cluster.members
    for change, what in (({"change": "threshold", "threshold": "4/5"}, "set the threshold to 4/5"),
                         ({"change": "budget", "budget": 1 << 24}, "set the state's budget to 16777216 bytes"),
                         ({"change": "key", "member": "m3", "key": key}, "replace the key of m3"),
                         ({"change": "add", "name": HOSTILE, "key": key}, f"add the member {HOSTILE}")):
        post_change(first, {**change, "epoch": 0})
        cluster.wait_until(lambda what=what: [a["what"] for a in second.status()["awaiting_vote"]] == [what], what)
        paste(cluster, second, awaited(cluster, second, 1)[0]["command"])
        cluster.settle()
        one, = awaited(cluster, third, 1)
        assert ([p["name"] for p in one["proposers"]], one["needed"], one["kind"]) == (["m0", "m1"], 3, "group")
        assert first.status()["awaiting_vote"] == second.status()["awaiting_vote"] == []


def status_and_log_have_the_command(cluster: Cluster) -> None:
    third = cluster.members[2]
    cluster.run("topic", "propose", cluster.members[0].directory, "spam")
    group, topic = awaited(cluster, third, 2)
    assert (topic["kind"], topic["what"]) == ("topic", "adopt terms for the topic spam")
    said = cluster.run("status", third.directory)
    for one in (group, topic):
        assert one["what"] in said and one["command"] in said, said
        wait_for_log(third, one["command"])
    assert log_of(third).count(group["command"]) == 1
    assert third.get("/readyz") is not None
    paste(cluster, third, topic["command"])
    assert awaited(cluster, third, 1) == [group]
    paste(cluster, third, group["command"])
    cluster.wait_until(lambda: third.status()["epoch"] == 1, "the change is decided")
    assert HOSTILE in [member["name"] for member in third.get("/v1/members")["members"]]
    awaited(cluster, third, 0)


def main() -> None:
    with Cluster(4, vacant=1) as cluster:
        key = os.path.join(cluster.directory, "fifth")
        cluster.run("key", "new", key)
        each_kind_of_change_can_be_seconded(cluster, cluster.run("key", "show", key).strip())
        status_and_log_have_the_command(cluster)


if __name__ == "__main__":
    main()
