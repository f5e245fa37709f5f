"""The network falls apart in different ways: who has a quorum goes on, who has none waits without losing anything, nothing is final that
not enough have signed, and after the heal all stand at one root."""
import sys
import time

import network
from story import Story, tell_all


def nobody_goes_on(story, seconds=2):
    """What was on its way has arrived; from then on no block is executed."""
    before = story.heights(story.members)
    time.sleep(seconds)
    settled = story.heights(story.members)
    time.sleep(seconds)
    assert story.heights(story.members) == settled, (before, settled)
    return settled


def evidence_is_taken(story, members):
    counts = [len(story.load.acknowledged[m.number]) for m in members]
    story.wait("evidence is taken meanwhile",
               lambda: all(len(story.load.acknowledged[m.number]) > c + 5 for m, c in zip(members, counts)))


def reads_answer(member, question):
    """Committed and local always do; local is ahead of it by what this member alone knows."""
    committed, local = member.show(question)["items"], member.show(question, "local")["items"]
    assert committed < local, (committed, local)


def is_decided(story, member):
    final = story.final_of(member, story.verdict)
    return final is not None and final["status"] != "open"


def split_in_halves():
    with Story("split 2|2", 4) as story:
        story.network.split([0, 1], [2, 3])
        story.level_is(story.members, "severe")
        nobody_goes_on(story)
        evidence_is_taken(story, story.members)
        for member in story.members:
            reads_answer(member, story.question)
        story.heal()
        story.goes_on(story.members)
        story.finish()


def one_is_cut_off():
    with Story("split 3|1", 4) as story:
        *most, alone = story.members
        story.network.isolate(3)
        story.level_is(most, "degraded")
        story.level_is([alone], "severe")
        story.close_verdict()
        stood = alone.status()["final_height"]
        story.goes_on(most, 20)
        evidence_is_taken(story, story.members)
        reads_answer(alone, story.question)
        # One absent member is an ordinary day: three of four certify.
        story.wait("the verdict is final without the fourth", lambda: all(is_decided(story, m) for m in most))
        assert all(m.status()["threshold"] == "3/4" for m in most), "raised for one"
        assert alone.show(story.verdict)["status"] == "open" and alone.status()["final_height"] == stood, "one of four certified alone"
        story.heal()
        story.finish()


def one_way():
    with Story("one way (packets reach m3, and none of its own arrives)", 4) as story:
        *most, mute = story.members
        story.network.shape(story.network.DROP, [(3, m.number) for m in most])
        story.level_is(most, "degraded")
        # Its acknowledgements are lost too, so TCP soon stops sending to it.
        story.level_is([mute], "severe")
        story.close_verdict()
        story.goes_on(most, 20)
        story.wait("the verdict is final without the fourth", lambda: all(is_decided(story, m) for m in most))
        evidence_is_taken(story, story.members)
        story.heal()
        story.finish()


def bridge():
    with Story("bridge (two halves joined through m2)", 5, asker=2) as story:
        middle = story.members[2]
        halves = [m for m in story.members if m is not middle]
        story.network.split([0, 1, 2], [2, 3, 4], joined=[2])
        story.level_is(halves, "severe")
        assert middle.status()["level"] == "connected"
        # The one that hears everybody passes on what the halves say, so order goes on. Signatures of checkpoints it does not pass on, so it alone
        # has enough of them.
        story.raised_at(story.members)
        stood = max(m.status()["final_height"] for m in halves)
        evidence_is_taken(story, story.members)
        story.goes_on(story.members, 10)
        story.wait("the one in the middle certifies", lambda: middle.status()["final_height"] > stood)
        assert max(m.status()["final_height"] for m in halves) == stood, "certified by members that do not hear each other"
        story.heal()
        story.finish()


def leader_is_cut_off():
    with Story("leader cut off", 4) as story:
        status = story.members[0].status()
        leader = (status["view"] + status["epoch"]) % 4
        others = [m for m in story.members if m.number != leader]
        story.network.isolate(leader)
        # More than once around: its turns come and pass.
        view = max(m.status()["view"] for m in others)
        story.wait("views pass", lambda: min(m.status()["view"] for m in others) > view + 12)
        story.goes_on(others, 12)
        story.heal()
        story.finish()


def loss():
    with Story("a tenth of all packets is lost", 4) as story:
        everybody = range(4)
        story.network.shape(story.network.loss(10), [(a, b) for a in everybody for b in everybody if a != b])
        story.goes_on(story.members, 30)
        story.close_verdict()
        story.heal()
        story.finish()


network.enter()
tell_all([globals()[name] for name in sys.argv[1:]] or [
    split_in_halves, one_is_cut_off, one_way, bridge, leader_is_cut_off, loss,
])
