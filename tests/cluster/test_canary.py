"""Canaries and challenges on real members: what is hidden stays hidden until it is revealed, and a liar loses by it."""
import json

from cluster import Cluster

PICTURES = 12
CANARIES = 2  # the first ones
LIAR = 3
CHALLENGE_INTERVAL = 64  # blocks; an epoch of reputation is as long


def truth_of(picture):
    return "bunting" if picture % 3 == 0 else "grosbeak"


def drive(cluster, height):
    """Blocks until every member is past the height: one for each piece of evidence."""
    clock = cluster.members[0].ask(title=f"Tick to {height}", hypotheses=["a", "b"], mode="pool", decide_at="50000")
    cluster.wait_until(lambda: all(m.show(clock) for m in cluster.members), "every member knows the question")
    for tick in range(10 * height):
        member = cluster.members[tick % len(cluster.members)]
        if min(m.status()["height"] for m in cluster.members) >= height:
            return
        member.post("/v1/evidence?ack=committed", {"question": clock, "observation": f"tick {tick}", "llr": "0.001"})
    raise AssertionError(f"height {height} was not reached")


def members_of(cluster, asked=0):
    return json.loads(cluster.run("members", cluster.members[asked].directory, "--json"))["members"]


def answers_of(member, outcome):
    for line in member.get("/metrics").decode().splitlines():
        if line.startswith(f'credimus_challenge_answers_total{{outcome="{outcome}"}}'):
            return int(line.split()[-1])
    raise AssertionError("no such metric")


def challenge(cluster):
    """The first challenge: everybody answers it by itself, and nobody loses by it."""
    drive(cluster, CHALLENGE_INTERVAL + 1)
    cluster.wait_until(lambda: all(answers_of(m, "right") == 4 for m in cluster.members), "everybody has answered")
    drive(cluster, CHALLENGE_INTERVAL + 40)  # past the window, in which an answer could be missed
    assert all(answers_of(m, "missing") == 0 == answers_of(m, "wrong") for m in cluster.members)
    for member in members_of(cluster):
        assert member["reputation"] == member["weight"] == 1 and member["suspicion"] == 0 and member["proof"] is None, member
        assert member["challenges"] == {"right": 1, "wrong": 0, "missing": 0}, member
        assert member["canaries"] == {"answered": 0, "score": None}, member


def clocks(cluster: Cluster) -> None:
    """A clock is what the signed batches of its lane say."""
    cluster.settle()
    first = cluster.members[0]
    members, lanes = members_of(cluster), first.get("/v1/lanes?limit=64")["lanes"]
    shown = [line.split() for line in cluster.run("members", first.directory).splitlines()]
    for member, lane in zip(members, lanes, strict=True):
        seen = [dep for batch in lane["batches"] for dep in [batch, *batch["deps"]]]
        clock = [max(one["seq"] for one in seen if one["member"] == other) for other in range(len(members))]
        assert member["clock"] == clock and [member["name"], "1", "0", "0", *map(str, clock)] in shown, (member, shown)


def ask_pictures(cluster):
    m0 = cluster.members[0]
    questions = []
    for picture in range(PICTURES):
        canary = ["--canary", truth_of(picture)] if picture < CANARIES else []
        options = ["--title", f"What is on picture {picture}?", "--hypotheses", "bunting,grosbeak", "--mode", "pool",
                   "--decide-at", "40", "--cap", "2"]
        printed = cluster.run("ask", m0.directory, *options, *canary)
        assert printed == cluster.run("ask", m0.directory, *options, *canary), "the same ask is another question"
        questions.append(printed.strip())
    cluster.wait_until(lambda: all(m.show(questions[-1]) for m in cluster.members), "every member knows the questions")
    # Whoever looks at all that is shown sees no difference between the kinds.
    shown = [m0.show(question) for question in questions]
    for one in shown:
        assert one["opening"] == "not opened" and one["canary"] is None, one
        assert one.keys() == shown[0].keys()
    return questions


def tell_all(cluster, questions):
    for member in cluster.members:
        lines = []
        for picture, question in enumerate(questions):
            is_bunting = (truth_of(picture) == "bunting") != (member.number == LIAR)
            lines.append({"question": question, "observation": f"picture {picture}", "llr": "2" if is_bunting else "-2"})
        member.tell_lines(lines, ack="committed")
    cluster.settle()


def refused(cluster, word, *arguments, expect=1):
    said = cluster.run(*arguments, expect=expect)
    assert word in said, f"{arguments}: {said} does not say {word}"


def reveal(cluster, questions):
    m0, m1 = cluster.members[0].directory, cluster.members[1].directory
    refused(cluster, "once it is decided", "reveal", m0, questions[0])
    refused(cluster, "only the member that asked", "close", m1, questions[0])
    for question in questions[:CANARIES + 1]:
        cluster.run("close", m0, question)
    # Said again in the same words it is answered as the first time; nobody else can close it.
    assert "accepted" in cluster.run("close", m0, questions[0])
    refused(cluster, "already closed", "close", m1, questions[0])
    # There is no way to say what an opening is: the member finds it from its key, or there is none.
    refused(cluster, "only the member that asked", "reveal", m1, questions[0])
    refused(cluster, "unexpected argument", "reveal", m0, questions[0], "grosbeak", expect=2)
    refused(cluster, "unknown option", "reveal", m0, questions[0], "--canary", "grosbeak", expect=2)
    refused(cluster, "no such question", "reveal", m0, "00" * 16)
    for picture, question in enumerate(questions[:CANARIES]):
        assert f"a canary, the true answer is {truth_of(picture)}" in cluster.run("reveal", m0, question)
    assert "an ordinary question" in cluster.run("reveal", m0, questions[CANARIES])
    refused(cluster, "already been revealed", "reveal", m0, questions[0])
    cluster.settle()
    for member in cluster.members:
        assert [member.show(q)["opening"] for q in questions[:4]] == ["canary", "canary", "ordinary", "not opened"]
        assert member.show(questions[0])["canary"] == truth_of(0)


def omission(cluster):
    """A canary that is never revealed counts for nobody, and shows."""
    m1 = cluster.members[1]
    before = members_of(cluster)[1]["questions"]
    question = cluster.run("ask", m1.directory, "--title", "Never told", "--hypotheses", "a,b", "--evidence", "own", "--canary", "a").strip()
    cluster.run("close", m1.directory, question)
    cluster.settle()
    for asked in range(4):
        after = members_of(cluster, asked)[1]["questions"]
        assert after == {"closed": before["closed"] + 1, "opened": before["opened"]}, after
    assert "0 of 1" in cluster.run("members", m1.directory)


def reputations(cluster):
    """Once the epoch is over the liar has less of it; who asked the canaries is not scored by them."""
    drive(cluster, CHALLENGE_INTERVAL * (2 + cluster.members[0].status()["height"] // CHALLENGE_INTERVAL) + 1)
    cluster.settle()
    # Whom a member reaches and how much of a lane it holds is its own view; all else is the state.
    view = {"reachable": None, "seq": None, "committed_seq": None}
    tables = []

    def agree() -> bool:
        """Answers to the newest challenge may still be on their way."""
        tables[:] = [[{**member, **view} for member in members_of(cluster, asked)] for asked in range(4)]
        return all(table == tables[0] for table in tables)

    cluster.wait_until(agree, "all members show the same table")
    reputation = [member["reputation"] for member in tables[0]]
    assert reputation[0] == 1 and min(reputation[:LIAR]) > 0.98, reputation
    assert reputation[LIAR] < 0.95 and tables[0][LIAR]["weight"] < 0.95, reputation
    shown = cluster.run("members", cluster.members[0].directory)
    rows = shown.split("  WHY\n")[1].splitlines()
    assert "scored 22.4 % on 2 canaries" in rows[LIAR] and "canar" not in rows[0], shown
    assert "a member counts in full unless" in shown, shown
    return reputation


def look_into_the_ledger(cluster):
    stopped = cluster.members[LIAR]
    stopped.kill()
    assert "verdict" in cluster.run("log", stopped.directory)
    lane = cluster.run("log", stopped.directory, "--member", "0")
    assert "reveal" in lane and "a canary, hypothesis" in lane and "an ordinary question" in lane
    asks = [line for line in lane.splitlines() if "What is on picture" in line]
    assert len(asks) == PICTURES and "canary" not in "".join(asks), asks


def main():
    with Cluster(4) as cluster:
        challenge(cluster)
        clocks(cluster)
        questions = ask_pictures(cluster)
        tell_all(cluster, questions)
        reveal(cluster, questions)
        omission(cluster)
        reputation = reputations(cluster)
        look_into_the_ledger(cluster)
        print(f"reputations {reputation}")


main()
