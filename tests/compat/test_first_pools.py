"""Pools of the first release, before and after a group has moved to newer rules."""

import os

import stored  # noqa: F401 (it finds the cluster's modules)
from cluster import Cluster, Member
from roster import in_epoch, settled


class Group(Cluster):
    def environment(self, member: Member) -> dict[str, str]:
        return os.environ | {"CREDIMUS_COMPAT": "0.1" if member.number == 1 else ""}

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
        assert all("verifies" in words and f"  {rules}: " in words for words in said), said
        in_epoch(self, self.members, epoch)
        self.members[0].ask(title=f"Under rules {rules}?", hypotheses=["yes", "no"], mode="panel")

    def belief(self, question: str) -> dict:
        """After the same reports, on which the two arithmetics differ."""
        settled(self, self.members)
        for member, llr in zip(self.members, ("9", "9", "9", "0"), strict=True):
            member.post("/v1/evidence?ack=committed", {"question": question, "observation": "o", "llr": llr})
        settled(self, self.members)
        return self.members[0].show(question)


def main() -> None:
    with Group(4, rules=1) as group:
        assert "can only be 0.1" in group.ask("Is it so?", compat="0.2", expect=2)
        old = group.ask("Is it so?")
        odds = group.belief(old)["log_odds_quanta"]
        assert group.ask("Is it so?", compat="0.1") == old
        group.move(4, 1)
        assert group.ask("Is it so?") == old
        assert "move to rules 5" in group.ask("Is it new?", compat="0.1", expect=1)
        group.move(5, 2)
        assert group.ask("Is it so?") == group.ask("Is it so?", compat="0.1") == old

        capped, by_command = group.ask("Is it new?", "--cap", "2"), group.ask("Is it new?", compat="0.1")
        assert len({capped, by_command, group.ask("Is it new?")}) == 3
        by_member = group.members[1].ask(title="Is it?", hypotheses=["yes", "no"], mode="pool", decide_at=50)
        for question in (by_command, by_member):
            belief = group.belief(question)
            assert belief["log_odds_quanta"] == odds and belief["terms"]["compat"] == "0.1", belief
        belief = group.belief(capped)
        assert belief["log_odds_quanta"] != odds and "compat" not in belief["terms"], belief
        assert "compat" not in group.members[0].show(group.ask("Standing?", "--standing", compat="0.1"))["terms"]

        certificate = os.path.join(group.directory, "first.cert")
        group.run("certificate", group.members[0].directory, by_command, "-o", certificate)
        assert "arithmetic of release 0.1" in group.run(
            "verify", certificate, "--genesis", group.genesis, "--valid-only"
        )


main()
