"""One of eight members is stopped, and nothing else changes. With a second one order goes on, verdicts are provisional, and who asks for a final one
learns why; they go on, and all is final."""
import json
import os
import signal
import time

from cluster import Cluster, Refused


def final_of(member, question):
    """The belief when it is final, else the refusal."""
    try:
        return member.show(question, "final"), None
    except Refused as refused:
        if refused.code != 503:
            raise  # it may not know the question yet
        return None, json.loads(refused.body)


def sees_a_partition(member):
    status = member.status()
    return status["level"] == "major" and status["threshold"] == "9/10" and status["enhanced"]


def check_refusal(refused):
    assert refused["error"] == "NOT_FINAL" and refused["threshold"] == "9/10", refused
    assert refused["signed"]["heads"] == 6 and refused["signed"]["needed"] == 8 and refused["signed"]["members"] == 8, refused
    assert [m["member"] for m in refused["missing"]] == [6, 7] and "missing: m6, m7" in refused["detail"], refused
    assert refused["provisional"]["finality"] == "provisional" and refused["provisional"]["items"] == 2, refused


def check_command(cluster, member, question):
    """What `credimus show` tells who wants a final answer and can't have one."""
    said = cluster.run("show", member.directory, question, "--read", "final", expect=1)
    for words in ("Is it raining?", "provisional: decided, not certified yet", "The current threshold is 9/10",
                  "Signed by 6 of 8 members", "8 members are needed", "Missing: m6, m7.", "credimus show: "):
        assert words in said, f"{words!r} is missing in:\n{said}"
    check_refusal(json.loads(cluster.run("show", member.directory, question, "--read", "final", "--json", expect=1)))
    said = cluster.run("show", member.directory, "00" * 16, "--read", "final", expect=1)
    assert "Signed by" not in said, said


def one_is_stopped(others, stopped, question):
    os.kill(stopped.process.pid, signal.SIGSTOP)
    Cluster.wait_until(lambda: all(m.status()["level"] == "degraded" for m in others), "the others miss it")
    others[1].post("/v1/evidence?ack=final", {"question": question, "observation": "clouds", "llr": "1"})
    assert others[2].status()["threshold"] == "3/4"


def another_is_stopped(cluster, others, stopped, question):
    os.kill(stopped.process.pid, signal.SIGSTOP)
    cluster.wait_until(lambda: all(sees_a_partition(m) for m in others), "the others miss both and have said so")
    assert [m["member"] for m in others[1].status()["unreachable"]] == [6, 7]
    others[2].post("/v1/evidence?ack=committed", {"question": question, "observation": "puddles", "llr": "1"})
    others[0].post("/v1/close?ack=committed", {"question": question})
    cluster.wait_until(lambda: others[2].show(question)["finality"] == "provisional", "a provisional verdict")
    check_refusal(final_of(others[2], question)[1])
    check_command(cluster, others[2], question)
    levels = {m["member"]: m["level"] for m in others[0].get("/v1/members")["members"]}
    assert levels == {**{m.number: "major" for m in others}, 6: "degraded", 7: "connected"}, levels


def main():
    with Cluster(8) as cluster:
        others, stopped = cluster.members[:6], cluster.members[6:]
        question = others[0].ask(title="Is it raining?", hypotheses=["yes", "no"], mode="pool")
        cluster.wait_until(lambda: all(final_of(m, question)[0] for m in cluster.members), "all know the question")
        cluster.wait_until(lambda: all(m.status()["level"] == "connected" for m in cluster.members), "nobody is missed")
        one_is_stopped(cluster.members[:7], stopped[1], question)
        another_is_stopped(cluster, others, stopped[0], question)
        for member in stopped:
            os.kill(member.process.pid, signal.SIGCONT)
        began = time.monotonic()
        cluster.wait_until(lambda: all(final_of(m, question)[0] for m in cluster.members), "the verdict is final everywhere")
        took = time.monotonic() - began
        assert all(m.status()["provisional"] == 0 for m in cluster.members)
        # They stood still themselves, and blame nobody for that.
        assert [m.status()["level"] for m in stopped] == ["degraded", "connected"], [m.status() for m in stopped]
        print(f"final everywhere {took:.2f} s after they went on; one root {cluster.settle()[:16]}")


main()
