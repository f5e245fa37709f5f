"""The command line from anywhere: a member by its URL, by the environment, by whatever its directory is called;
questions by what people remember of them; output that can't be written is an error everywhere."""

import contextlib
import json
import os
import subprocess
import tempfile
import termios

from cluster import WATCHDOG_S, Cluster, Member

TITLES = [
    "Is 203.0.113.7 hostile?",
    "Is 203.0.113.8 hostile?",
    "indicator--2d8f4c56-7c20-4f70-8b20-5e7c913d4f32 [domain-name:value = 'login-harbor.example']",
]


def ask(cluster: Cluster, title: str, *where: str) -> str:
    return cluster.run(
        "ask", *where, "--title", title, "--hypotheses", "hostile,harmless", "--evidence", "own", "--ack", "final"
    ).strip()


def by_url(cluster: Cluster, one: Member, other: Member) -> list[str]:
    """Who has a URL and, to write, a token needs no directory."""
    url, token = f"http://{one.config['api']}", ["--token", os.path.join(one.directory, "token")]
    ids = [
        ask(cluster, TITLES[0], one.directory),
        ask(cluster, TITLES[1], other.directory),
        ask(cluster, TITLES[2], "--url", url, *token),
    ]
    said = cluster.run("ask", "--url", url, "--title", "x", "--hypotheses", "a,b", "--evidence", "own", expect=2)
    assert "--token FILE" in said, said
    cluster.run("tell", "--url", url, *token, TITLES[2], "--observation", "a scan", "--llr", "2", "--ack", "final")
    for member in (["--url", url], [url], [url + "/"], [one.directory]):
        assert json.loads(cluster.run("show", *member, ids[2], "--json"))["items"] == 1, member
    certificate = os.path.join(cluster.directory, "verdict.cert")
    cluster.run("certificate", "--url", url, ids[2], "-o", certificate)
    cluster.run("verify", certificate, "--genesis", cluster.genesis, "--valid-only")
    assert "epoch 0: 4 members" in cluster.run("member", "list", "--url", url)
    assert "m0, in a group of 4 members" in cluster.run("status", "--url", url)
    roster = cluster.run("roster", "save", "--url", url, "-o", os.path.join(cluster.directory, "roster"), expect=1)
    assert "have not changed since the genesis" in roster, roster
    assert "m3  127.0.0.1" in cluster.run("group", "save", "--url", url, os.path.join(cluster.directory, "group.json"))
    return ids


def by_memory(cluster: Cluster, member: Member, ids: list[str]) -> None:
    """Any beginning of an id that is one question's, its title, or a part of that."""

    def found(text: str) -> str:
        return json.loads(cluster.run("show", member.directory, text, "--json"))["question"]

    for i, title in enumerate(TITLES):
        assert found(title) == found(title.upper()) == found(ids[i][:12]) == found(ids[i].upper()) == ids[i]
    assert found("113.8") == ids[1] and found("login") == ids[2]
    several = cluster.run("show", member.directory, "hostile?", expect=1)
    assert "matches 2 questions" in several and ids[0][:12] in several and ids[1][:12] in several, several
    assert "no question matches" in cluster.run("show", member.directory, "\u202enothing", expect=1)


def filtered(cluster: Cluster, member: Member, ids: list[str]) -> None:
    def listed(*options: str) -> list[str]:
        text = cluster.run("show", member.directory, "--ids", *options)
        assert [q["question"] for q in json.loads(cluster.run("show", member.directory, "--json", *options))] == [
            x.split("\t")[0] for x in text.splitlines()
        ]
        return [line.split("\t")[0] for line in text.splitlines()]

    assert listed() == listed("--open") == ids and listed("--decided") == listed("--undecided") == []
    assert (
        listed("--mine") == [ids[0], ids[2]]
        and listed("--text", "HOSTILE") == ids[:2]
        and listed("--text", "hostile", "--mine") == ids[:1]
    )
    assert listed("--limit", "2") == ids[1:] and listed("--limit", "1", "--text", "203.") == [ids[1]]
    assert listed("--sort", "newest") == ids[::-1] and listed("--sort", "title", "--limit", "2") == [ids[2], ids[0]]
    assert "No questions match" in cluster.run("show", member.directory, "--decided")
    assert "login-harbor.example']" in cluster.run("show", member.directory)


def by_environment(cluster: Cluster, member: Member, ids: list[str]) -> None:
    def run(*arguments: str, **variables: str) -> str:
        done = subprocess.run(
            [cluster.binary, *arguments],
            capture_output=True,
            text=True,
            env={**os.environ, **variables},
            timeout=WATCHDOG_S,
            check=False,
        )
        assert done.returncode == 0, (arguments, done.stderr)
        return done.stdout

    for usual in (member.directory, f"http://{member.config['api']}"):
        assert json.loads(run("show", ids[0], "--json", CREDIMUS_MEMBER=usual))["question"] == ids[0]
        assert len(json.loads(run("show", "--json", CREDIMUS_MEMBER=usual))) == len(ids)
    assert '"member": 2' in run("status", cluster.members[2].directory, "--json", CREDIMUS_MEMBER=member.directory)
    with tempfile.TemporaryDirectory() as here, contextlib.chdir(here):
        os.mkdir("browser")  # a folder that happens to have the token's name
        run("token", "add", "browser", "--role", "read", CREDIMUS_MEMBER=member.directory)
    run(
        "tell",
        ids[0],
        "--observation",
        "b",
        "--llr",
        "1",
        CREDIMUS_MEMBER=f"http://{member.config['api']}",
        CREDIMUS_TOKEN_FILE=os.path.join(member.directory, "token"),
    )


def on_a_terminal(cluster: Cluster, member: Member) -> None:
    """The list goes through the pager, fits the width and keeps the end of a long title."""
    paged = os.path.join(cluster.directory, "paged")
    screen, terminal = os.openpty()
    environment = {"PATH": os.environ["PATH"], "PAGER": f"cat >{paged}"}
    for columns in (80, 120, 200):
        termios.tcsetwinsize(terminal, (24, columns))
        command = [cluster.binary, "show", member.directory]
        subprocess.run(command, stdout=terminal, env=environment, timeout=WATCHDOG_S, check=True)
        with open(paged, encoding="utf-8") as file:
            lines = file.read().splitlines()
        assert columns - 10 < max(map(len, lines)) <= columns and "example']" in lines[-1], lines
    os.close(screen)
    os.close(terminal)


def still_open(cluster: Cluster) -> None:
    """An open question, found by its subject, says what it lacks in its own figures. The lead is never rounded up."""
    m0, m1, m2 = (member.directory for member in cluster.members[:3])
    for member in (m0, m1, m2):
        ask(cluster, "Phishing?", member, "--about", "bait.example", "--min-margin", "4", "--cap", "10")
    for spelling in ("BAIT.example.", "bait[.]example", "bait.example:443"):
        assert "Phishing?" in cluster.run("show", m0, spelling)
    for member, llr, lacks in (
        (m0, "0", "1 of 4 members has reported, 3 are needed; the lead is 1 to 1"),
        (m1, "1.833", "2 of 4 members have reported, 3 are needed; the lead is 6.2 to 1"),
        (m2, "2.762", "the lead is 98 to 1 and has to reach 99 to 1."),
        (m0, "1", "the margin is 1 and has to reach 4."),
    ):
        cluster.settle()
        cluster.run("tell", member, "bait.example", "--observation", llr, "--llr", llr, "--ack", "final")
        shown = cluster.run("show", member, "bait.example")
        assert f"Not enough evidence yet: {lacks}" in shown, shown


def renamed(cluster: Cluster) -> None:
    """Members of one machine are found by what stands in their directories."""
    moved = cluster.members[1].directory + "-moved"
    os.rename(cluster.members[1].directory, moved)
    for directory in (cluster.members[0].directory, moved):
        rows = json.loads(cluster.run("status", directory, "--cluster", "--json"))
        assert [row["name"] for row in rows] == ["m0", "m1", "m2", "m3"] and all("height" in row for row in rows), rows
    os.rename(moved, cluster.members[1].directory)


def unwritable(cluster: Cluster, member: Member, ids: list[str]) -> None:
    """Whoever says more than can be written ends with an error and the reason, whether a pipe was closed or a disk is
    full."""
    verdict = os.path.join(cluster.directory, "verdict.cert")
    for arguments in (
        ["--version"],
        ["help"],
        ["quorum", "8"],
        ["completion", "bash"],
        ["show", member.directory],
        ["show", member.directory, "--json"],
        ["show", member.directory, ids[0]],
        ["status", member.directory],
        ["status", member.directory, "--cluster"],
        ["members", member.directory],
        ["export", member.directory],
        ["config", "show", member.directory],
        ["verify", verdict, "--genesis", cluster.genesis, "--valid-only"],
        ["show", "--help"],
    ):
        with open("/dev/full", "wb") as full:
            done = subprocess.run(
                [cluster.binary, *arguments],
                stdout=full,
                stderr=subprocess.PIPE,
                text=True,
                timeout=WATCHDOG_S,
                check=False,
            )
        assert done.returncode == 1 and "can't be written: No space left on device" in done.stderr, (arguments, done)
        reader, writer = os.pipe()
        os.close(reader)
        done = subprocess.run(
            [cluster.binary, *arguments],
            stdout=writer,
            stderr=subprocess.PIPE,
            text=True,
            timeout=WATCHDOG_S,
            check=False,
        )
        os.close(writer)
        assert done.returncode == 1 and "can't be written: Broken pipe" in done.stderr, (arguments, done)
    # What is no file is written to, and stays what it is.
    said = cluster.run("certificate", member.directory, ids[0], "-o", "/dev/full", expect=1)
    assert "No space left on device" in said and not os.path.isfile("/dev/full"), said
    assert "credimus" in cluster.run("certificate", member.directory, ids[0], "-o", "/dev/stdout")


def steering(cluster: Cluster, member: Member) -> None:
    """A title can't be blank, nor turn the line around in which it is shown."""
    for title in ("", " ", "\u00a0\u3000", "\u200b\u2060"):
        said = cluster.run(
            "ask", member.directory, "--title", title, "--hypotheses", "a,b", "--evidence", "own", expect=1
        )
        assert "title" in said, said
    assert "blank" in cluster.run(
        "ask", member.directory, "--title", "x", "--hypotheses", "a,\u2003", "--evidence", "own", expect=1
    )
    ask(cluster, "Is \u202eelpmaxe.nigol\u202c safe?", member.directory)
    for shown in (
        cluster.run("show", member.directory),
        cluster.run("show", member.directory, "Is \u202e"),
        cluster.run("log", "--help"),
    ):
        assert "\u202e" not in shown, shown


def main() -> None:
    with Cluster(4, rules=3) as cluster:
        ids = by_url(cluster, cluster.members[0], cluster.members[1])
        cluster.settle()
        by_memory(cluster, cluster.members[3], ids)
        filtered(cluster, cluster.members[0], ids)
        by_environment(cluster, cluster.members[0], ids)
        on_a_terminal(cluster, cluster.members[0])
        still_open(cluster)
        renamed(cluster)
        unwritable(cluster, cluster.members[0], ids)
        steering(cluster, cluster.members[0])
        print("a member by URL, environment and any directory; questions by id, beginning, title")


main()
