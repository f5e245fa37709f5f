"""Pools of the first release, which keep their arithmetic after a move but can no longer be asked."""

import os

import stored  # noqa: F401 (it finds the cluster's modules)
from cluster import Cluster, Refused
from roster import in_epoch, settled


class Group(Cluster):
    def ask(self, title: str, *options: str, compat: str = "", expect: int = 0) -> str:
        os.environ["CREDIMUS_COMPAT"] = compat
        try:
            words = ("--title", title, "--hypotheses", "yes,no", "--mode", "pool", "--decide-at", "50", *options)
            return self.run("ask", self.members[0].directory, *words, expect=expect).strip()
        finally:
            del os.environ["CREDIMUS_COMPAT"]

    def move(self, rules: int, epoch: int) -> None:
        self.wait_until(
            lambda: all(peer["rules_known"] for member in self.members for peer in member.status()["peers"]),
            "the members know each other's releases",
        )
        said = [self.run("member", "propose", member.directory, "rules", str(rules)) for member in self.members[:3]]
        assert all(f"  {rules}: " in words for words in said), said
        in_epoch(self, self.members, epoch)
        self.members[0].ask(title=f"Under rules {rules}?", hypotheses=["yes", "no"], mode="pool")

    def belief(self, question: str) -> dict:
        """After the same reports, on which the two arithmetics differ."""
        settled(self, self.members)
        for member, llr in zip(self.members, ("9", "9", "9", "0"), strict=True):
            member.post("/v1/evidence?ack=committed", {"question": question, "observation": "o", "llr": llr})
        settled(self, self.members)
        return self.members[0].show(question)


def main() -> None:
    with Group(4, rules=1) as group:
        assert "CREDIMUS_COMPAT has been removed; unset it" in group.ask("Is it so?", compat="0.1", expect=2)
        try:
            group.members[0].ask(title="Is it?", hypotheses=["yes", "no"], mode="pool", compat="0.1")
            raise AssertionError("the field compat is ignored")
        except Refused as refused:
            assert "compat: the field has been removed; leave it out" in str(refused), refused

        before, after = group.ask("Is it so?"), group.ask("Is it still so?")
        odds = group.belief(before)["log_odds_quanta"]
        group.move(5, 1)
        assert group.belief(after)["log_odds_quanta"] == odds
        assert group.belief(group.ask("Is it new?", "--cap", "2"))["log_odds_quanta"] != odds


main()
