"""A member that reads feeds, and what it has submitted: shared by the tests of `credimus feed`."""

import json
import os
import pathlib

from cluster import Cluster
from feed_servers import Json

# In nats, by the default model.
PUBLISHED, SEEN, FALSE_POSITIVE = 1.386, 0.693, -2.079
os.environ["no_proxy"] = "*"


class Reader:
    def __init__(self, cluster: Cluster, member: int = 0) -> None:
        self.cluster = cluster
        self.member = cluster.members[member]
        self.command = ["feed", self.member.directory, "--ask"]

    def secret(self, text: str) -> str:
        path = pathlib.Path(self.cluster.directory, "secret")
        path.write_text(text + "\r\n")
        path.chmod(0o600)
        return str(path)

    def run(self, *options: str, **expected: int) -> None:
        counts = json.loads(self.cluster.run(*self.command, "--json", *options))
        assert counts["complete"] and counts | expected == counts, (options, expected, counts)

    def fails(self, words: str, *options: str, status: int = 1) -> None:
        said = self.cluster.run(*self.command, "--retries", "0", *options, expect=status)
        print(said, end="")
        assert words in said, (words, said)

    def load(self, content: object, *options: str, expect: int = 0) -> str:
        """Imports it as a file."""
        path = pathlib.Path(self.cluster.directory, "file.json")
        path.write_text(json.dumps(content))
        command = ("import", self.member.directory, str(path), "--ask", "--ack", "committed")
        return self.cluster.run(*command, *options, expect=expect)

    def held(self, ending: str) -> dict[str, dict[str, int]]:
        """The member's reports in the topic, on subjects with this ending: quanta by subject and observation tag."""
        found, cursor = {}, ""
        while cursor is not None:
            page = self.member.get("/v1/topics/threats/reports" + (cursor and f"?cursor={cursor}"))
            for row in page["subjects"]:
                if row["subject"].endswith(ending):
                    found[row["subject"]] = {report["tag"]: report["ratios_quanta"][0] for report in row["reports"]}
            cursor = page["next"]
        return found

    def questions(self, text: str) -> list[Json]:
        return self.member.get(f"/v1/questions?text={text}&limit=1000")["questions"]

    def evidence(self, domain: str) -> list[float]:
        """What still counts, in ascending order."""
        self.cluster.settle()
        (question,) = [belief["question"] for belief in self.questions(domain) if belief["title"] == domain]
        items = self.member.get(f"/v1/questions/{question}/evidence?limit=1000")["evidence"]
        newest = {item["observation"]: item for item in items if item["member"] == self.member.number}
        return sorted(round(item["llr"], 3) for item in newest.values() if item["kind"] == "tell")
