"""A member is killed with reports that nobody else has, and its key is replaced meanwhile. It must say them again
under the new key, from its ledger and not from a cache."""

from cluster import Cluster
from roster import in_epoch, next_key, propose, settled

REPORTS = 3

with Cluster(4, engine="native") as cluster:
    *others, one = cluster.members
    question = one.ask(title="Is it raining?", hypotheses=["yes", "no"], mode="pool", decide_at=10000)
    settled(cluster, cluster.members)
    fresh = next_key(cluster, one)
    for member in others:
        member.kill()
    for number in range(REPORTS):
        one.post("/v1/evidence?ack=local", {"question": question, "observation": f"o{number}", "llr": "0.25"})
    one.kill()
    for member in others:
        member.start()
    cluster.await_links(others)
    propose(cluster, others, 0, change="key", member=f"m{one.number}", key=fresh)
    one.start()
    in_epoch(cluster, cluster.members, 1)
    cluster.wait_until(lambda: others[0].show(question)["items"] == REPORTS, "its reports are executed")
    print("acknowledged reports outlive a kill and a new key")
