"""The group that the browser tests look at: real members on this machine, with questions that have everything the page
shows, and one member whose directory was copied and who therefore signs two histories. Standard library only."""
import json
import os
import shutil
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "cluster"))
from cluster import Cluster, Member, Refused, free_base_port  # noqa: E402 (its folder has to be named first)

MEMBERS = 8
RULES = 5
LIAR = 0  # the member with the lower number dials, so both copies of this one reach everybody
SHOWN = 1  # whose page the tests look at
LIFETIME_S = 2  # of evidence, where it is to age
# What a stranger may write into a title: markup, a change of the writing direction, and a word that never ends.
HOSTILE = "<img src=x onerror=\"document.title='owned'\"> \u202etxet desrever\u202c " + "w" * 120
FILLERS = 60  # questions that make the list longer than two pages
SCRIPTS = {
    "Безопасен ли мост через Неву?": ["да", "нет"],
    "هل هذا النطاق ضار؟": ["نعم", "لا"],
    "这个域名是恶意的吗？": ["是", "否"],
    "क्या यह पुल सुरक्षित है?": ["हाँ", "नहीं"],
    "Είναι ασφαλής η γέφυρα;": ["ναι", "όχι"],
}


def group() -> Cluster:
    """With its guard on, the liar may notice its copy and fall silent before anybody has a proof."""
    os.environ["CREDIMUS_TWIN_GUARD"] = "off"
    return Cluster(MEMBERS, rules=RULES)


def tell(member, question, observation, **report):
    """A question that is decided early takes no more; that is as good here."""
    try:
        member.post("/v1/evidence?ack=committed", {"question": question, "observation": observation, **report})
    except Refused as refused:
        if refused.code != 409:
            raise


def add_tokens(cluster: Cluster) -> None:
    member = cluster.members[SHOWN]
    for role in ("read", "write"):
        cluster.run("token", "new", os.path.join(member.directory, f"token-{role}"))
    member.process.send_signal(signal.SIGHUP)


def ask_many(cluster: Cluster) -> None:
    """Older questions from another member, to search, sort and page through."""
    member = cluster.members[SHOWN + 1]
    titles = {f"Is host-{i:02}.example malicious?": ["malicious", "benign"] for i in range(FILLERS)} | SCRIPTS
    asks = [{"title": title, "hypotheses": hypotheses, "mode": "pool"} for title, hypotheses in titles.items()]
    for asked in member.post("/v1/questions", asks)["questions"][FILLERS:]:
        tell(member, asked["question"], "first look", llr="1.2")
    cluster.settle()


def ask_all(cluster):
    """One question of each kind; the ids by what they are for."""
    first = cluster.members[SHOWN]
    asked = {
        "decided": first.ask(title="Does 203.0.113.7 belong to the botnet?", hypotheses=["yes", "no"], mode="pool", min_margin=3),
        "open": first.ask(title="Which release candidate goes out?", hypotheses=["rc1", "rc2", "none of them"], mode="pool"),
        "bare": first.ask(title="Is the bridge at Arnstorf passable?", hypotheses=["passable", "closed"], mode="pool"),
        "second": first.ask(title="Does 198.51.100.23 scan ports?", hypotheses=["yes", "no"], mode="pool"),
        "waiting": first.ask(title="How high is the weir?", mode="number", tolerance="1"),
        "hostile": first.ask(title=HOSTILE, hypotheses=["<b>yes</b>", "no"], mode="pool"),
        "number": first.ask(title="How warm is the hall?", mode="number", tolerance="0.5", decimals=1, unit="<i>°C</i>", subject="<b>Hall 3</b>",
                            standing=True, lifetime=30 * 86400),
        "measured": first.ask(title="How deep is the ford?", mode="number", tolerance="0.25", decimals=2),
        "lapsed": first.ask(title="Is the ford passable?", hypotheses=["yes", "no"], mode="pool", standing=True, lifetime=LIFETIME_S),
    }
    cluster.settle()
    return asked


def tell_numbers(cluster, asked):
    """The liar is far off; in the end one observation is newer, but too few have told it to count."""
    for i, member in enumerate(cluster.members):
        tell(member, asked["number"], "noon", value="999" if i == LIAR else f"21.{i}")
        tell(member, asked["measured"], "at the pole", value=f"0.{40 + i}")
    tell(cluster.members[SHOWN], asked["number"], "one o'clock", value="30")
    first = cluster.members[SHOWN]
    cluster.wait_until(lambda: first.show(asked["measured"])["status"] == "decided", "the depth is known")


def let_lapse(cluster: Cluster, question: str) -> None:
    """On a slow machine the first reports expire before the last arrive, so all report again until it is decided."""
    first = cluster.members[SHOWN]

    def has_had_a_verdict() -> bool:
        observation = f"look at height {first.status()['height']}"
        for member in cluster.members:
            member.post("/v1/evidence", {"question": question, "observation": observation, "llr": "7"})
        cluster.settle()
        return first.show(question)["standing"]["since_us"] > 0

    cluster.wait_until(has_had_a_verdict, "a verdict")
    cluster.wait_until(lambda: first.show(question)["contributors"] == 0, "the verdict has lapsed")


def tell_all(cluster, asked):
    tell_numbers(cluster, asked)
    let_lapse(cluster, asked["lapsed"])
    tell(cluster.members[LIAR], asked["decided"], "flow of a liar", llr="-9")
    for i, member in enumerate(cluster.members[LIAR + 1:]):
        tell(member, asked["decided"], f"flow {i}", llr=str(7 + i % 3))
        tell(member, asked["second"], f"scan {i}", llr=str(-6 - i % 2))
        if i < 5:
            tell(member, asked["open"], f"run {i}", loglik=["-0.4", "-1.1", "-2.3"] if i % 3 else ["-1.2", "-0.6", "-2.0"])
        if i < 2:
            tell(member, asked["hostile"], "<script>alert(1)</script>", llr="0.7")


def report_too_few(cluster, question):
    """Reports on one observation of a number, fewer than it takes; the member that is shown gives one of them."""
    for member in cluster.members[SHOWN:SHOWN + 3]:
        tell(member, question, "<b>3 o'clock</b>", value="2")


def copy_liar(cluster):
    """Runs a member twice, on two copies of its directory, until the others have a proof."""
    original, others = cluster.members[LIAR], cluster.members[LIAR + 1:]
    question = original.ask(title="Who is who?", hypotheses=["one", "two"], mode="pool", decide_at=10000)
    cluster.settle()
    if original.node is not None:
        original.node.stop()
    original.process.send_signal(signal.SIGSTOP)
    copied = os.path.join(cluster.directory, f"m{MEMBERS}")
    shutil.copytree(original.directory, copied, ignore=shutil.ignore_patterns("cometbft", "abci.sock"))
    copy, port = Member(cluster, MEMBERS), free_base_port(1)
    copy.configure(listen=f"127.0.0.1:{port}", api=f"127.0.0.1:{port + 1000}")
    copy.node = None  # it needs none to fork its lane
    cluster.members.append(copy)
    copy.start()
    cluster.wait_until(lambda: all(p["link"] for p in copy.status()["peers"]), "the copy has taken over all links")
    word = {"question": question, "observation": "who", "llr": "0.1"}
    cluster.wait_until(lambda: copy.post("/v1/evidence?ack=available", word), "the others hold the copy's batch")
    copy.kill()
    # The original signs before anybody can tell it of its copy; it would hold back then.
    for member in others:
        member.process.send_signal(signal.SIGSTOP)
    original.process.send_signal(signal.SIGCONT)
    original.post("/v1/evidence?ack=local", {**word, "llr": "-0.1"})
    for member in others:
        member.process.send_signal(signal.SIGCONT)
    if original.node is not None:
        original.node.start()
    # The copies may contradict each other in a view as well.
    cluster.wait_until(lambda: all(any(proof["kind"] == "fork" for proof in m.get("/v1/proofs")["proofs"]) for m in others),
                       "the others have a proof against the copied member")
    original.kill()


def certified(cluster, question):
    first = cluster.members[SHOWN]
    cluster.wait_until(lambda: first.show(question)["finality"] == "final", "a certificate covers the question")


def build(cluster):
    """Fills the group; what a test has to know of it."""
    add_tokens(cluster)
    ask_many(cluster)
    asked = ask_all(cluster)
    tell_all(cluster, asked)
    report_too_few(cluster, asked["waiting"])
    certified(cluster, asked["decided"])
    certified(cluster, asked["second"])
    first = cluster.members[SHOWN]
    return {
        "url": f"http://{first.config['api']}", "token": first.token, "genesis": cluster.genesis, "binary": cluster.binary,
        "directory": cluster.directory, "members": MEMBERS, "liar": f"m{LIAR}", "asked": asked, "hostile": HOSTILE,
        "peers": [{"url": f"http://{m.config['api']}", "token": m.token, "pid": m.process.pid} for m in cluster.members],
    }


def main():
    """By hand: a world to look at, until the standard input ends."""
    with group() as cluster:
        told = build(cluster)
        if "--liar" in sys.argv:
            copy_liar(cluster)
        print(json.dumps(told, indent=2), flush=True)
        sys.stdin.read()


if __name__ == "__main__":
    main()
