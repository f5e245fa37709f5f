"""Nothing can ask a panel any more, so a group that 0.9.0 has stored guards their replay. It has panels under an alarm,
open and closed families and canaries, once in its snapshot ("early") and once in the blocks after it ("late").

usage: test_stored_panels.py ARCHIVE
"""

import json
import pathlib
import signal
import sys
from urllib.parse import quote

from stored import Stored, lacks

# isort: split
import encoded
from cluster import Member, Refused
from roster import in_epoch, settled

PARTS = {"early": 3, "late": 2}  # with the member that lies in each
PICTURES, CANARIES = 12, 2


def truth_of(picture: int) -> str:
    return "dog" if picture % 3 else "cat"


def standing(member: Member) -> list[dict]:
    return member.get("/v1/members")["members"]


def says_the_same(group: Stored, member: Member) -> None:
    """Alone, so that no block is added."""
    said = group.json("said.json")
    member.start()
    group.wait_until(lambda: group.answers(member), "the member answers")
    status = member.status()
    assert all(status[name] == said[name] for name in ("height", "root", "snapshot_height")), status
    for answer in said["answers"].values():
        answer.pop("notes", None)  # on what the member has reported since its start
    wrong = lacks({path: member.get(path) for path in said["answers"]}, said["answers"])
    wrong += lacks(standing(member), said["standing"])
    assert not wrong, "\n".join(wrong)
    assert "ALARM; suspicion 0.800" in group.run("members", member.directory)
    member.kill(signal.SIGTERM)


def refusal(member: Member, title: str, family: str | None = None) -> str:
    try:
        encoded.ask_panel(member, title, family)
    except Refused as refused:
        return refused.body
    return ""


def the_move_ends_asking_and_suspicion(group: Stored) -> None:
    first = group.members[0]
    assert not refusal(first, "resubmitted under rules 12")
    for member in group.members[:3]:
        group.run("member", "propose", member.directory, "rules", "13", "--ack", "local")
    in_epoch(group, group.members, 1)
    assert "no new panels" in refusal(first, "too late")
    assert "no new panels" in refusal(first, "one more", "late open/birds")
    first.ask(title="A number is no such panel", mode="number", tolerance="1")
    settled(group, group.members)
    assert first.status()["snapshot_height"] > group.json("said.json")["height"], "the move takes a snapshot"
    assert not any(one["alarmed"] or one["suspicion"] or any(one["detectors"].values()) for one in standing(first))
    first.kill(signal.SIGTERM)
    first.start()
    group.wait_until(lambda: group.answers(first), "the member starts from that snapshot")
    settled(group, group.members)


def an_open_panel_is_decided(group: Stored, question: str) -> None:
    for member in group.members[2:]:
        member.post("/v1/evidence?ack=final", {"question": question, "observation": "waiting", "llr": 9})
    settled(group, group.members)
    assert group.members[0].show(question)["outcome"] == "cat"


def an_open_family_is_calibrated(group: Stored, part: str, ids: dict[str, str]) -> None:
    first, second = (member.directory for member in group.members[:2])
    name, file = f"{part} open/birds", f"{group.directory}/family.cert"
    assert "only the member that asked its first" in group.run("family", second, name, "--close", expect=1)
    assert "the family is open" in group.run("certificate", first, "--family", name, "-o", file, expect=1)
    for picture in range(CANARIES):
        group.run("close", first, ids[f"{part}-open-picture-{picture}"])
        assert f"answer is {truth_of(picture)}" in group.run("reveal", first, ids[f"{part}-open-picture-{picture}"])
    assert "canary: cat" in group.run("family", first, name, "--close")
    assert "already closed" in group.run("family", first, name, "--close", expect=1)
    settled(group, group.members)
    family, *others = (member.get(f"/v1/families/{quote(name)}") for member in group.members)
    assert others == [family] * 3 and family["canaries"] == CANARIES, family
    assert [row["label"] for row in family["questions"]] == [truth_of(picture) for picture in range(PICTURES)]
    assert [one["skill"] < 0 for one in family["members"]] == [place == PARTS[part] for place in range(4)], family
    assert f"In the family {name}, which says cat:" in group.run("show", second, ids[f"{part}-open-picture-0"])
    page = group.members[0].get(f"/v1/families/{quote(name)}?limit=5")
    rest = group.members[0].get(f"/v1/families/{quote(name)}?cursor={page['next']}")
    assert page["questions"] + rest["questions"] == family["questions"] and rest["next"] is None
    group.run("certificate", second, "--family", name, "-o", file)
    verified = json.loads(group.run("verify", file, "--genesis", group.genesis, "--valid-only", "--json"))
    assert (verified["family"], verified["results"]) == (name, family["results"]), verified


def a_newcomer_replays_all_blocks(group: Stored) -> None:
    last = group.members[3]
    last.kill(signal.SIGTERM)
    assert "calibration of the family late closed/birds: " in group.run("log", last.directory)
    for path in (*pathlib.Path(last.directory).glob("ledger.db*"), *pathlib.Path(last.directory).glob("index.db*")):
        path.unlink()
    last.start("--history")
    group.wait_until(lambda: group.answers(last), "the member answers")
    settled(group, group.members)


def main() -> None:
    group = Stored(sys.argv[1])
    ids = group.json("said.json")["ids"]
    for path in pathlib.Path(group.said).glob("*.cert"):
        group.run("verify", path, "--genesis", group.genesis, "--valid-only")
    says_the_same(group, group.members[0])
    with group:
        the_move_ends_asking_and_suspicion(group)
        for part in PARTS:
            an_open_panel_is_decided(group, ids[f"{part}-open"])
            an_open_family_is_calibrated(group, part, ids)
            group.run("close", group.members[0].directory, ids[f"{part}-drifting"])
        a_newcomer_replays_all_blocks(group)


main()
