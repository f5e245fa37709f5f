"""A member's directory is copied and both copies run without their guard: a proof of misbehaviour that anybody can check, and never two histories.
The same with a key that the genesis does not know."""
import itertools
import json
import os
import shutil
import signal
import threading
import time

from cluster import Cluster, Member, Refused, free_base_port
from roster import handed_over, rotate


def verify(cluster, path, *more, expect=0):
    said = cluster.run("proof", "verify", path, "--genesis", cluster.genesis, *more, *(["--json"] if expect == 0 else []), expect=expect)
    return json.loads(said) if expect == 0 else said


def check_with_handovers(cluster, path, source):
    """Who the members were is told by a file that anybody can make, and anybody can check."""
    said = verify(cluster, path, expect=1)
    assert "--handovers" in said, said
    cluster.run("member", "learn", source.directory, "--url", "http://" + source.config["api"])
    handovers = os.path.join(source.directory, "handovers")
    said = verify(cluster, path, "--handovers", handovers)
    with open(handovers) as file:
        text = file.read()
    bad = os.path.join(cluster.directory, "bad-handovers")
    for broken in (text[:-1], text[1:], text[:300] + ("A" if text[300] != "A" else "B") + text[301:]):
        with open(bad, "w") as file:
            file.write(broken)
        assert "bad-handovers, line 1: " in verify(cluster, path, "--handovers", bad, expect=1)
    return said


def copy_of(cluster, member):
    """Another directory with all that the member has in this instant, at other ports."""
    directory = os.path.join(cluster.directory, "m4")
    shutil.copytree(member.directory, directory)
    port = free_base_port(4)
    config = {**member.config, "listen": f"127.0.0.1:{port}", "api": f"127.0.0.1:{port + 1000}"}
    with open(os.path.join(directory, "config.json"), "w") as file:
        json.dump(config, file)
    copy = Member(cluster, 4)
    cluster.members.append(copy)  # so that it is stopped at the end
    return copy


def has_all_links(member):
    return all(peer["link"] for peer in member.status()["peers"] if peer["member"] != 0)


def tell(member, question, observation, ack="local"):
    try:
        member.post(f"/v1/evidence?ack={ack}", {"question": question, "observation": observation, "llr": "0.1"})
    except Refused:
        pass  # its lane is sealed by now


def both_speak(cluster, original, copy, question, number):
    """The copy speaks while the original stands still, and that says its own before it hears of it."""
    original.process.send_signal(signal.SIGSTOP)
    cluster.wait_until(lambda: has_all_links(copy), "the copy is linked to all")
    tell(copy, question, f"copy {number}", "committed")
    teller = threading.Thread(target=lambda: [tell(original, question, f"original {number}.{i}") for i in range(3)])
    teller.start()
    original.process.send_signal(signal.SIGCONT)
    teller.join()


def noticed():
    """Both run and speak whenever they can: they take turns, and each of them says why, unless they are convicted before."""
    with Cluster(4) as cluster:
        original, others = cluster.members[0], cluster.members[1:]
        question = others[0].ask(title="Do they notice?", hypotheses=["yes", "no"], mode="pool", decide_at=10000, cap=1000)
        cluster.settle()
        original.process.send_signal(signal.SIGSTOP)
        copy = copy_of(cluster, original)
        original.process.send_signal(signal.SIGCONT)
        copy.start()
        cluster.wait_until(lambda: cluster.answers(copy), "the copy answers")
        count = itertools.count()

        def is_told():
            for member in (original, copy):
                tell(member, question, f"m{member.number} {next(count)}")
            causes = [cause["cause"] for member in (original, copy) for cause in member.status()["causes"]]
            return "key_copied" in causes or any(m.get("/v1/proofs")["proofs"] for m in others)
        cluster.wait_until(is_told, "somebody notices that one key runs twice")


def story(is_rotated):
    with Cluster(4) as cluster:
        original, others = cluster.members[0], cluster.members[1:]
        question = others[0].ask(title="Is one key in one place?", hypotheses=["yes", "no"], mode="pool", decide_at=10000, cap=1000)
        cluster.settle()
        if is_rotated:
            rotate(cluster, original, others, 0)
            handed_over(cluster, others, 1)
            cluster.settle()
        original.process.send_signal(signal.SIGSTOP)
        copy = copy_of(cluster, original)
        copy.start()
        cluster.wait_until(lambda: cluster.answers(copy), "the copy answers")
        for number in range(10):
            both_speak(cluster, original, copy, question, number)
            end = time.monotonic() + 5
            while time.monotonic() < end and not all(m.get("/v1/proofs")["proofs"] for m in others):
                time.sleep(0.05)
            if all(m.get("/v1/proofs")["proofs"] for m in others):
                break
        print(f"proven after {number + 1} rounds")
        path = os.path.join(cluster.directory, "guilty.proof")
        cluster.run("proof", "save", others[0].directory, "0", "-o", path)
        said = check_with_handovers(cluster, path, others[0]) if is_rotated else verify(cluster, path)
        assert said["ok"] and said["member"] == 0 and said["name"] == "m0", said
        # The last column is about the member of the row, whoever it was that answered.
        rows = [line.split() for line in cluster.run("status", others[0].directory, "--cluster").splitlines()]
        proofs = {row[0]: int(row[-1]) for row in rows if row[0] in ("m0", "m1", "m2", "m3")}
        assert proofs["m0"] > 0 and proofs["m1"] == proofs["m2"] == proofs["m3"] == 0, proofs
        with open(path, "rb") as file:
            data = bytearray(file.read())
        data[200] ^= 1
        with open(path, "wb") as file:
            file.write(data)
        verify(cluster, path, expect=1)
        # The honest rest goes on, with one history.
        for i, member in enumerate(others):
            member.post("/v1/evidence?ack=committed", {"question": question, "observation": f"after {i}", "llr": "0.1"})
        def same():
            seen = [m.status() for m in others]
            return len({(s["height"], s["root"]) for s in seen}) == 1
        cluster.wait_until(same, "the others have one root")
        print(f"proof against {said['name']} ({said['kind']} at {said['at']}), one history among the others")


os.environ["CREDIMUS_TWIN_GUARD"] = "off"
noticed()
story(is_rotated=False)
story(is_rotated=True)
