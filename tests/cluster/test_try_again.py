"""A member that has lost its ledger says "try again" until it is back, and never that the group lacks something."""

import json
import signal
from pathlib import Path

from cluster import Cluster, Member, Refused

REPORT = {"topic": "pumps", "loglik": {"worn": 0, "sound": -5}}


def call(member: Member, path: str, body: object = None, token: str | bool = True) -> tuple[int, dict[str, object]]:
    try:
        answer = member.request("GET" if body is None else "POST", path, body, token=token)
    except Refused as refusal:
        return refusal.code, json.loads(refusal.body)
    return 200, answer


def main() -> None:
    with Cluster(4) as cluster:
        first, *others = cluster.members
        for member in others:
            propose = ("topic", "propose", member.directory)
            cluster.run(*propose, "pumps", "--kind", "question", "--hypotheses", "worn,sound", "--checker", "m0")
            cluster.run(*propose, "scanners")
        cluster.settle()
        for member in cluster.members:
            member.tell_lines([REPORT | {"subject": f"q{number}"} for number in range(3)], ack="final")
        question = first.ask(title="Is it worn?", hypotheses=["yes", "no"])
        cluster.settle()
        lists = cluster.run("token", "add", first.directory, "firewall", "--role", "list").strip()
        position = first.get("/v1/topics/pumps/cases?limit=1")["cases"][0]["position"]
        reads = {
            "/v1/topics/pumps": True,
            f"/v1/topics/pumps/table?after={position}": True,
            "/v1/topics/pumps/question?subject=q1": True,
            "/v1/verdicts?after=now": True,
            f"/v1/questions/{question}": True,
            "/v1/topics/scanners/list": lists,
        }
        first.kill()
        for path in Path(first.directory).glob("ledger.db*"):
            path.unlink()
        for member in others:
            member.process.send_signal(signal.SIGSTOP)
        first.start()
        cluster.wait_until(lambda: cluster.answers(first), "the member answers")
        answers = [call(first, path, token=token) for path, token in reads.items()]
        answers.append(call(first, "/v1/evidence", REPORT | {"subject": "q9"}))
        assert all(status == 503 for status, _ in answers), answers
        file = Path(cluster.directory) / "pumps.csv"
        file.write_text("subject,worn,sound\nq9,0,-5\n")
        assert "try again" in cluster.run("import", first.directory, str(file), "--topic", "pumps", expect=1)
        for member in others:
            member.process.send_signal(signal.SIGCONT)

        def is_back() -> bool:
            statuses = {path: call(first, path, token=token)[0] for path, token in reads.items()}
            assert set(statuses.values()) <= {200, 503}, statuses
            return set(statuses.values()) == {200}

        cluster.wait_until(is_back, "the member has all again")
        cluster.wait_until(lambda: call(first, "/v1/topics/valves")[0] == 404, "it knows what the group lacks")


main()
