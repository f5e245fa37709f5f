"""The child that reads foreign files: what it can't do once it is taken over, and how its failures end.

usage: test_confined.py INTRUDER, the library of intruder.c
"""

import ctypes
import json
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

import skips
from cluster import WATCHDOG_S, Cluster, Member
from feed_servers import Request, Server

LANDLOCK_CREATE_RULESET = 444
ATTEMPTS = 17
READS = {"read secrets", "read directory"}
WARNING = "can't fully confine"


class Publisher(Server):
    def answer(self, request: Request) -> None:
        request.send(b"11.0.0.1\n")


class Scene:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.member: Member = cluster.members[0]
        self.home = self.member.directory
        self.trap, self.plain = (os.path.join(cluster.directory, name) for name in ("trap", "plain"))
        for path in self.trap, self.plain:
            Path(path).write_text("11.0.0.1\n")
        self.ports = [self.member.config[key].rsplit(":", 1)[1] for key in ("api", "listen")]

    def environment(self, **orders: str) -> dict[str, str]:
        orders = {"member": self.home, "ports": " ".join(self.ports), **orders}
        return dict(os.environ, LD_PRELOAD=sys.argv[1], ASAN_OPTIONS="verify_asan_link_order=0", SECRET="1",
                    CREDIMUS_HANG_SECONDS="2" if orders.get("act") in ("spin", "sleep") else "",
                    **{f"LD_INTRUDER_{name.upper()}": value for name, value in orders.items()})

    def run(self, *arguments: str, **orders: str) -> subprocess.CompletedProcess[str]:
        """It inherits the token twice: as standard input, and as a further descriptor."""
        with open(os.path.join(self.home, "token")) as token:
            return subprocess.run([self.cluster.binary, *arguments], capture_output=True, text=True, timeout=WATCHDOG_S,
                                  stdin=token, pass_fds=[token.fileno()], env=self.environment(**orders))

    def probe(self, *arguments: str, **orders: str) -> set[str]:
        """What the intruder could do."""
        Path(self.home, "spare").write_text("spare")
        said = self.run(*arguments, act="probe", **orders).stderr
        lines = [line.split(" ", 1) for line in said.splitlines() if line.startswith(("DID ", "FAILED "))]
        return {what for how, what in lines if how == "DID"} | ({"run a program"} if len(lines) != ATTEMPTS else set())

    def fails(self, words: str, *arguments: str, **orders: str) -> subprocess.CompletedProcess[str]:
        done = self.run(*arguments, **orders)
        assert done.returncode == 1 and words in done.stderr, done
        return done

    def importing(self, place: str | None = None) -> list[str]:
        return ["import", self.home, place or self.trap, "--source", "s"]


def landlock_abi() -> int:
    return max(0, int(ctypes.CDLL(None).syscall(LANDLOCK_CREATE_RULESET, None, ctypes.c_size_t(0), 1)))


def check_powers(scene: Scene, url: str) -> None:
    feed = ["feed", scene.home, "--list", url, "--allow-http"]
    offline = [scene.importing(), ["combine", scene.trap, scene.plain, "-o", os.path.join(scene.home, "list")],
               ["fit", scene.trap], ["export", scene.home, "--format", "list", "--allow", scene.trap]]
    # The attempts are sound: without any confinement, they work.
    free = scene.probe(*feed, abi="0", seccomp="none")
    assert free >= READS | {"write", "truncate", "create", "chmod", "link", "remove", "reach abci.sock", "reach ports",
                            "signal parent", "fork", "run a program"}, free
    newest = landlock_abi()
    if newest < 4:
        skips.skip_part("the member's ports" + " and files" * (newest == 0), f"this kernel has Landlock {newest}")
    for abi in sorted({min(abi, newest) for abi in (0, 1, 2, 3, 4, 5, 6, newest)}):
        allowed = READS if abi == 0 else set()
        for command in offline if abi in (0, newest) else offline[:1]:
            assert (did := scene.probe(*command, abi=str(abi))) == allowed, (abi, command, did)
        did = scene.probe(*feed, abi=str(abi))
        assert did == allowed | ({"reach ports"} if abi < 4 else set()), (abi, did)
        assert Path(scene.home, "spare").read_text() == "spare"


def check_frames(scene: Scene) -> None:
    member = scene.member
    before = member.get("/v1/proposals")
    for path in ("/v1/proposals", "/v1/evidence/../proposals", "/v1/topics/threats/proposals", "/v1/items"):
        done = scene.fails("must not, and was stopped; nothing was submitted", *scene.importing(),
                           act=f'post {path} {{"remove": 3}}')
        assert "DID post" not in done.stderr
    for act in "huge", "output":
        scene.fails("must not", *scene.importing(), act=act)
    assert member.get("/v1/proposals") == before

    def asking(title: str) -> str:
        return "/v1/questions?ack=committed " + json.dumps({"title": title, "hypotheses": ["a", "b"], "mode": "pool"})

    scene.fails("crashed (Aborted); nothing was submitted", *scene.importing(), act="half " + asking("half"))
    scene.fails("crashed (Aborted); what it had submitted is kept", *scene.importing(), act="post " + asking("whole"))
    asked = [one["title"] for one in member.get("/v1/questions?topics=false")["questions"]]
    assert asked == ["whole"], asked
    done = scene.fails("no valid result", "export", scene.home, "--format", "list", "--allow", scene.trap,
                       act="nonsense")
    assert done.stdout == ""


def check_failures(scene: Scene) -> None:
    output = Path(scene.cluster.directory, "list")
    output.write_text("old")
    scene.fails("crashed (Aborted); nothing was written", "combine", scene.plain, scene.trap, "-o", str(output),
                act="crash")
    assert output.read_text() == "old"
    assert json.loads(scene.run(*scene.importing(), "--json", act="crash").stdout)["error"] == "UNAVAILABLE"

    def start(arguments: list[str], **orders: str) -> subprocess.Popen[str]:
        return subprocess.Popen([scene.cluster.binary, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, text=True, env=scene.environment(**orders))

    # The first never opens the trap: waiting for a pipe is no hang.
    patient = start(scene.importing("-"), act="sleep")
    for hanging in [start(scene.importing(), act=act) for act in ("spin", "sleep")]:
        said = hanging.communicate(timeout=WATCHDOG_S)[1]
        assert hanging.returncode == 1 and "hung for 2 s" in said and "nothing was submitted" in said, said
    assert patient.communicate("11.0.0.2\n", timeout=WATCHDOG_S) and patient.returncode == 0
    # Its pipes reach their end only when the child has gone too.
    doomed = start(scene.importing("-"))
    children = Path(f"/proc/{doomed.pid}/task/{doomed.pid}/children")
    scene.cluster.wait_until(lambda: not children.exists() or children.read_text() != "", "there is a child")
    doomed.send_signal(signal.SIGTERM)
    assert doomed.stdout is not None and doomed.stdout.read() == "" and doomed.wait() == -signal.SIGTERM


def check_warnings(scene: Scene, url: str, has_seccomp: bool) -> None:
    plain = scene.importing(scene.plain)
    for orders, words in ({"abi": "0"}, "without Landlock"), ({"seccomp": "none"}, "without seccomp"):
        done = scene.run(*plain, **orders)
        assert done.returncode == 0 and done.stderr.count(WARNING) == 1 and words in done.stderr, done
        assert scene.fails(words, *plain, "--sandbox", "required", **orders).stdout == ""
    if has_seccomp and landlock_abi() > 0:
        done = scene.run(*plain, "--sandbox", "required", abi="1")
        assert done.returncode == 0 and WARNING not in done.stderr, done
    assert scene.run(*plain, "--sandbox", "yes").returncode == 2
    every = ["feed", scene.home, "--list", url, "--allow-http", "--every", "1"]
    scene.fails("without Landlock", *every, "--sandbox", "required", abi="0")
    with subprocess.Popen([scene.cluster.binary, *every], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          env=scene.environment(abi="0")) as feed:
        assert feed.stdout is not None and feed.stdout.readline() and feed.stdout.readline()
        feed.terminate()
        assert feed.communicate(timeout=WATCHDOG_S)[1].count(WARNING) == 1 and feed.returncode == 0


def check_tcp_abci(url: str) -> None:
    """A member that waits for its CometBFT node on a port."""
    cluster = Cluster(4, engine="cometbft")
    scene = Scene(cluster)
    port = cluster.members[1].config["api"].rsplit(":", 1)[1]
    scene.member.configure(cometbft={**scene.member.config["cometbft"], "abci": f"tcp://127.0.0.1:{port}"})
    scene.member.node = None
    scene.ports = [port]
    cluster.members = [scene.member]
    try:
        scene.member.start()
        cluster.wait_until(lambda: cluster.answers(scene.member), "the member answers")
        download = scene.importing(url)
        assert "reach ports" in scene.probe(*download, abi="3")
        scene.fails("ports of CometBFT", *download, "--sandbox", "required", abi="3")
        assert landlock_abi() < 4 or scene.probe(*download) == set()
    finally:
        cluster.__exit__(None, None, None)


def main() -> None:
    with Cluster(4, engine="native") as cluster, Publisher() as server, socket.socket(socket.AF_UNIX) as abci:
        scene = Scene(cluster)
        abci.bind(os.path.join(scene.home, "abci.sock"))
        abci.listen()
        has_seccomp = "without seccomp" not in scene.run(*scene.importing(scene.plain)).stderr
        if not has_seccomp:
            skips.skip_part("the child's powers", "this system has no seccomp")
        else:
            check_powers(scene, server.root)
            check_tcp_abci(server.root)
        check_frames(scene)
        check_failures(scene)
        check_warnings(scene, server.root, has_seccomp)


if __name__ == "__main__":
    main()
