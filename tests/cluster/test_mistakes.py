"""Every command, called with the likeliest mistakes, names what is wrong and the next step."""

import contextlib
import os
import pathlib
import re
import shlex
import subprocess

import skips
from cluster import WATCHDOG_S, Cluster

# {member} is a directory or a URL; {question} is an id.
REMOTE = [
    "ask {member} --title t --hypotheses a,b --evidence own",
    "certificate {member} {question} -o out",
    "close {member} {question}",
    "export {member} {question}",
    "family {member}",
    "feed {member} --misp {url} --allow-http",
    "group save {member} out",
    "import {member} evidence.csv --question Rain",
    "member list {member}",
    "member propose {member} remove m1",
    "members {member}",
    "proof list {member}",
    "proof save {member} 1 -o out",
    "retract {member} {question} seen",
    "reveal {member} {question}",
    "roster save {member} -o out",
    "show {member} {question}",
    "snapshot save out --genesis genesis.json --member {member}",
    "status {member}",
    "tell {member} {question} --observation seen --llr 1",
]
LOCAL = [
    "backup {member} out",
    "config check {member}",
    "config show {member}",
    "erase {member} {question} seen",
    "key next {member}",
    "log {member}",
    "member learn {member} --url {url}",
    "restore junk {member}",
    "snapshot restore junk {member}",
    "start {member}",
]
WRONG_DIRECTORIES = {
    "nowhere": "there is no directory nowhere; give the path",
    "empty": "empty is not a member's directory",
    "junk": "junk is not a member's directory",
    ".": "pick one member, like ./m0",
    "localhost:8100": "a URL begins with http://",
}
ASK = "ask m0 --title t --hypotheses a,b --evidence own"
VERIFY = "verify rain.cert --genesis genesis.json"
OTHERS = [
    ("stauts m0", 2, "did you mean `credimus status`?"),
    ("member lst", 2, "did you mean `credimus member list`?"),
    ("help shw", 2, "did you mean `credimus show`?"),
    ("member", 2, "credimus member propose MEMBER_DIR"),
    ("frobnicate", 2, "`credimus help all` lists them"),
    ("version", 2, "did you mean `credimus --version`?"),
    ("list", 2, "did you mean `credimus export`?"),
    ("block 192.0.2.1", 2, "did you mean `credimus report`?"),
    ("import m0 junk junk", 2, "once for each file"),
    ("import m0 /dev/null --source daily --replace", 1, "add --force"),
    ("verify rain.cert --genesis m0/config.json", 2, "the genesis is beside it"),
    ("show m0 --opn", 2, "did you mean --open?"),
    ("show m0 -xy", 2, "unknown option -x"),
    ("show m0 -15", 2, "unknown option -1"),
    ("show m0 --open=1", 2, "--open takes no value"),
    ("show m0 --token nowhere", 1, "nowhere cannot be read"),
    ("ask m0 --t x", 2, "--t is ambiguous"),
    ("ask m0 --title Is it", 2, "needs quotes"),
    (ASK + " --deadline 2x", 1, "--deadline takes seconds, or a number with s, m, h, d or w"),
    (ASK + " --window -1h", 1, "--window takes seconds"),
    (ASK + " --token m1/token", 1, "pass one of this member's tokens"),
    ("tell {question} --llr 1", 2, "the arguments are MEMBER_DIR QUESTION"),
    ("tell m0 Rain --observation seen --llr 1,5", 1, "write numbers like"),
    ("retract m0 Rain unseen", 1, "the exact name"),
    ("family m0 birds", 1, "credimus family m0"),
    ("member propose m0 remove nobody", 1, "credimus member list m0"),
    ("member new nowhere/a --address 127.0.0.1", 1, "nowhere/a cannot be created"),
    ("member card nowhere", 1, "credimus member new nowhere"),
    ("member card {url}", 1, "is a URL"),
    ("member join nowhere genesis.json", 1, "credimus member new nowhere"),
    ("group new out", 1, "`credimus member new` prints one"),
    ("group show junk", 1, "expected the JSON of a genesis or group file"),
    ("key new m0/key", 1, "was not overwritten"),
    ("key show nowhere", 1, "nowhere cannot be read"),
    ("token new m0/key", 1, "was not replaced"),
    ("token new m0", 1, "MEMBER_DIR/token-read"),
    ("testnet new .", 1, "choose another directory"),
    ("testnet up junk", 1, "Not a directory"),
    ("start m0", 1, "already running"),
    ("log m0", 1, "stop it first"),
    ("log --url {url}", 2, "works on local files"),
    ("log m3 --member nobody", 2, "a founder's name, or a place"),
    ("erase m3 {question} seen --member nobody", 1, "a founder's name, or a place"),
    ("erase m3 Rain seen", 2, "all 32 hex digits"),
    ("refound nowhere new", 2, "there is no file or directory nowhere"),
    ("refound empty new", 1, "not a member's directory"),
    ("debug bundle nowhere", 1, "not a member's directory"),
    ("proof save m0 9 -o out", 1, "credimus proof list"),
    ("proof verify junk --genesis genesis.json", 1, "it proves nothing"),
    ("roster check junk --genesis genesis.json", 1, "credimus roster save"),
    ("snapshot verify junk --genesis genesis.json", 1, "credimus snapshot save"),
    ("verify junk --genesis genesis.json", 1, "this is not a certificate"),
    ("verify rain.cert", 2, "missing option: --genesis"),
    (VERIFY + " --expect yes", 3, 'valid, but the question is open and you expected "yes"'),
    (VERIFY + " --min-margin 2", 3, "valid, but its margin is 0 and you asked for 2"),
    (VERIFY + " --min-probability 0.9", 3, "its probability is 0.500000 and you asked for 0.9"),
    (VERIFY + " --threshold 1/1", 3, "3 of 4 members signed and you asked for 1/1"),
    (VERIFY + " --max-age soon", 2, "--max-age takes seconds"),
    ("quorum many", 2, "use 1 to 256"),
    ("completion fish", 2, "use bash or zsh"),
    ("demo --keep empty", 1, "does not exist yet"),
    ("sim --script nowhere", 1, "No such file"),
    ("lab --attack bias-1", 2, "has been removed; --pools"),
]
# Each prints what its shell offers after the line in $1; $0 is the binary.
COMPLETERS = {
    "bash": 'source <("$0" completion bash); COMP_LINE="$0 $1 "; COMP_POINT=${#COMP_LINE}; '
    'COMP_WORDS=(${COMP_LINE//:/ : } ""); COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _credimus; echo "${COMPREPLY[@]}"',
    "zsh": "compdef() { : }; _files() { : }; _describe() { print -l ${(P)2} }; "
    "_arguments() { [[ $* == *_credimus_questions* ]] && _credimus_questions }; "
    'source <("$0" completion zsh); words=($0 ${=1} ""); CURRENT=$#words; _credimus',
}


def missing_arguments(cluster: Cluster) -> list[tuple[str, int, str]]:
    """Taken from the help, so that a new command is tried too."""
    rows = []
    for name in re.findall(r"^  ([\w-]+(?: \w+)?)  ", cluster.run("help", "all"), re.M):
        first = cluster.run(*name.split(), "--help").split(name, 1)[1].split()[0]
        if not first.startswith("["):
            rows.append((name, 2, f"missing argument: {first}"))
    assert len(rows) > 40, rows
    return rows


def wrong_members_and_ids() -> list[tuple[str, int, str]]:
    groups = [(REMOTE + LOCAL, member, words) for member, words in WRONG_DIRECTORIES.items()]
    by_option = [line for line in REMOTE if not line.startswith(("snapshot", "export"))]  # these have their own --url
    groups += [
        (REMOTE, "m3", "is it running? (credimus start m3)"),
        (LOCAL, "{url}", "run it on the member's host"),
        ([line for line in REMOTE if not line.startswith("snapshot")], "{stopped} --token m3/token", "is running"),
        (by_option, "--url {stopped} --token m3/token", "check the address and that the member is running"),
    ]
    for wrong in ("0" * 32, "Snow"):
        lines = [line.replace("{question}", wrong) for line in REMOTE if "{question}" in line]
        groups.append((lines, "m0", "list them with: credimus show m0"))
    return [(line.replace("{member}", member), 1, words) for lines, member, words in groups for line in lines]


def check_refusals(cluster: Cluster, names: dict[str, str]) -> None:
    rows = missing_arguments(cluster) + wrong_members_and_ids() + OTHERS
    key = pathlib.Path("m0/key").read_bytes()
    failures = []
    for line, status, words in rows:
        command = [cluster.binary, *shlex.split(line.format(**names))]
        done = subprocess.run(command, input="", capture_output=True, text=True, timeout=WATCHDOG_S, check=False)
        if done.returncode != status or words not in done.stderr:
            failures.append(f"{line}: expected {status} and {words!r}, got {done.returncode}: {done.stderr}")
    assert not failures, "".join(failures)
    assert pathlib.Path("m0/key").read_bytes() == key and not os.path.exists("out")
    print(f"{len(rows)} mistakes, each explained")


def check_corrected(cluster: Cluster, names: dict[str, str]) -> None:
    """The nearest thing to a mistake that does work."""
    cluster.run(*VERIFY.split(), "--valid-only", "--max-age", "1.5d")
    cluster.run(*ASK.split(), "--deadline", "2h", "--token", "m0/token")
    assert cluster.run("log", "m3", "--member", "m1") == cluster.run("log", "m3", "--member", "1")
    assert cluster.run("token", "new", "spare") != cluster.run("token", "new", "spare")
    usual = {**os.environ, "CREDIMUS_MEMBER": "m3"}
    assert "would start" in subprocess.check_output([cluster.binary, "config", "check"], env=usual, text=True)
    for shell in COMPLETERS:
        if not skips.can_try("completion", skips.missing(shell)):
            continue
        for line in ("show m0", "tell {url}", "close --url {url} --token m0/token", "import m0 junk --question"):
            command = [shell, "-c", COMPLETERS[shell], cluster.binary, line.format(**names)]
            assert names["question"] in subprocess.check_output(command, text=True, timeout=WATCHDOG_S), (shell, line)


def check_stub_of_man(cluster: Cluster) -> None:
    """A minimised system's apology is no manual page."""
    stub = pathlib.Path("stub/man").absolute()
    stub.parent.mkdir()
    for script, status in ("echo This system has been minimized", 1), (f"echo {stub}", 0):
        stub.write_text(f"#!/bin/sh\n{script}\n")
        stub.chmod(0o755)
        command = [cluster.binary, "help", "credimus-tables"]
        done = subprocess.run(command, env={"PATH": str(stub.parent)}, capture_output=True, text=True, check=False)
        assert (done.returncode, "is minimised" in done.stderr) == (status, bool(status)), done


def main() -> None:
    with Cluster(4) as cluster, contextlib.chdir(cluster.directory):
        running, stopped = cluster.members[0], cluster.members[3]
        stopped.kill()
        os.mkdir("empty")
        pathlib.Path("junk").write_text("hello\n")
        pathlib.Path("evidence.csv").write_text("observation,llr\nseen,1\n")
        names = {"url": f"http://{running.config['api']}", "stopped": f"http://{stopped.config['api']}"}
        asking = "ask m0 --title Rain --hypotheses yes,no --evidence own --ack final"
        names["question"] = cluster.run(*asking.split()).strip()
        cluster.run("certificate", "m0", "Rain", "-o", "rain.cert")
        check_refusals(cluster, names)
        check_corrected(cluster, names)
        check_stub_of_man(cluster)


main()
