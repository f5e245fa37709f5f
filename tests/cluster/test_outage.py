"""Two of eight are switched off. While the threshold is raised, the others shorten its time, and a follower goes on."""

import re

from cluster import Cluster
from following import Follower, source, tell
from roster import in_epoch
from small import vote

with Cluster(8) as cluster:
    others, first = cluster.members[:6], cluster.members[0]
    cluster.await_links(cluster.members)
    for time in ("0s", "1.5s", "366d", "never"):
        assert "raise-for takes" in cluster.run("member", "propose", first.directory, "raise-for", time, expect=2)
    assert "in force already" in cluster.run("member", "propose", first.directory, "raise-for", "1h", expect=1)
    for member in cluster.members[6:]:
        member.kill()
    cluster.wait_until(lambda: first.status().get("outage_in_ms", 0) > 3000e3, "the threshold is raised for an hour")
    assert "it falls back in about" in cluster.run("status", first.directory)
    tell(others, ["late.example"], ack="committed")
    line = cluster.run("status", first.directory).splitlines()[0]
    assert re.match(r"WARNING: certificates pause until \S+T\S+Z, or until m6 and m7 are back", line), line
    question = first.ask(title="Late?", hypotheses=["yes", "no"], mode="median")
    said = cluster.run("certificate", first.directory, question, "-o", f"{cluster.directory}/late.cert", expect=1)
    assert "Certificates pause until 2" in said and "m6 and m7" in said, said

    vote(cluster, others[1:], "raise-for", "2s")
    cluster.wait_until(lambda: "raise-for 2s" in str(first.status()["awaiting_vote"]), "its vote is awaited")
    vote(cluster, [first], "raise-for", "2s")
    cluster.wait_until(lambda: first.status()["outage"], "it is an outage")
    assert first.status()["enhanced"] and "has fallen back" in cluster.run("status", first.directory)
    with Follower(cluster, "follower") as follower:
        follower.start(source(first), "-o", str(follower.output))
        follower.await_listed("late.example")

    vote(cluster, others, "raise-for", "ever")
    in_epoch(cluster, others, 2)
    cluster.wait_until(lambda: first.status()["threshold"] == "9/10", "it is raised again")
    assert first.status()["raise_for"] == "ever"

with Cluster(4, rules=6) as cluster:
    assert "rules 7" in cluster.run("member", "propose", cluster.members[0].directory, "raise-for", "5s", expect=1)
    move = cluster.run("member", "propose", cluster.members[0].directory, "rules", "7")
    assert "can't be undone" in move, move
