"""Four members, of whom m3 has lost its weight on m0's questions. m0 is shown, behind TLS, and wants a token."""

import os
from typing import Any

import world
from cluster import Cluster

STRIKES = 12


def group() -> Cluster:
    cluster = Cluster(4)
    cluster.members[0].use_tls("127.0.0.1")
    cluster.members[0].configure(reads_without_token="nobody")
    return cluster


def build(cluster: Cluster) -> dict[str, Any]:
    shown = cluster.members[0]
    for i in range(STRIKES):
        question = shown.ask(title=f"Is pump {i} worn?", hypotheses=["worn", "sound"], wait_for_all=True)
        cluster.settle()
        for member in reversed(cluster.members):
            world.tell(member, question, "heat", llr=-50 if member.number == 3 else 7)
    cluster.settle()
    members = [
        {"url": f"http{'s' * (it is shown)}://{it.config['api']}", "token": it.token, "pid": it.process.pid}
        for it in cluster.members
    ]
    return {**members[0], "peers": members, "authority": os.path.join(shown.directory, "tls-ca.crt")}
