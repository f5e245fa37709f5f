"""The demo tells of real sensors, small lies and the proof of a report in under 90 lines, and its whole story with --all. It leaves neither a process nor a directory: not when all
is well, not when a member dies, not when it is interrupted.

usage: test_demo.py short|whole|web|signals|unprivileged
"""
import atexit
import csv
import glob
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

import skips
from cluster import WATCHDOG_S, Cluster, free_base_port

BINARY = os.path.abspath(os.environ.get("CREDIMUS") or "build/credimus")
SECONDS = 500  # a watchdog against hanging
LINES_MAX, COLUMNS_MAX = 89, 100
EXAMPLES = Path(__file__).resolve().parents[2] / "examples" / "models"
NEXT = "What to try next"
RUNNING = "FALSE ALARMS"  # printed once the members and their stations run


def children_of(process):
    """Numbers of the processes that it started and that still are."""
    with open(f"/proc/{process}/task/{process}/children") as file:
        return [int(number) for number in file.read().split()]


def is_there(process):
    try:
        with open(f"/proc/{process}/stat") as file:
            return file.read().rsplit(")", 1)[1].split()[0] != "Z"
    except FileNotFoundError:
        return False


class Demo:
    """A demo that runs, with a folder of its own for whatever it makes."""

    def __init__(self, *options, under=()):
        self.folder = tempfile.mkdtemp(prefix="credimus-test-demo-")
        # The parts run side by side, so only the plain demo chooses its own ports.
        ports = ("--base-port", str(free_base_port(9))) if options else ()
        self.process = subprocess.Popen([*under, BINARY, "demo", *options, *ports], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                        text=True, env={**os.environ, "TMPDIR": self.folder})
        self.said = ""
        self.started = []
        atexit.register(self.stop)

    def stop(self):
        """After a failure of the test: nothing may go on."""
        if self.process.poll() is None:
            self.process.terminate()
            self.process.wait(SECONDS)

    def read_until(self, words):
        for line in self.process.stdout:
            self.said += line
            if words in line:
                return
        raise AssertionError(f"it never said {words!r}:\n{self.said}")

    def end(self, expected):
        """Waits for its end; nothing may be left but what is kept."""
        self.said += self.process.communicate(timeout=SECONDS)[0]
        assert self.process.returncode == expected, f"exit {self.process.returncode}, not {expected}\n{self.said}"
        assert glob.glob(os.path.join(self.folder, "*")) == [], os.listdir(self.folder)
        assert not any(is_there(process) for process in self.started), self.started
        os.rmdir(self.folder)
        return self.said

    def note_members(self):
        """Their numbers, by place. A command may be running beside them."""
        members = [int(path.read_text()) for path in sorted(Path(self.folder).glob("*/m?/pid"))]
        self.started = children_of(self.process.pid)
        assert len(members) == 8 and set(members) <= set(self.started), (members, self.started)
        return members

    def pause_two(self):
        """As the partition does. No other signal but SIGKILL and SIGCONT reaches them then."""
        for member in self.note_members()[-2:]:
            os.kill(member, signal.SIGSTOP)


def refused(*options, expect, words):
    done = subprocess.run([BINARY, "demo", *options], capture_output=True, text=True, timeout=SECONDS)
    assert done.returncode == expect and words in done.stderr, (options, done)


def check_said(said, *passages):
    """They come in this order, whatever the spacing."""
    rest = " ".join(said.split())
    for words in passages:
        assert words in rest, f"{words!r} is missing in:\n{said}"
        rest = rest.split(words, 1)[1]
    assert "\033" not in said, "colours are for terminals"


def check_size(said):
    lines = [line for line in said.splitlines() if ": waiting for " not in line]  # only a slow machine prints these
    assert len(lines) <= LINES_MAX and max(map(len, lines)) <= COLUMNS_MAX, said
    assert not re.search(r"\b(nats?|odds|probability)\b", said), said


def works(*command):
    return shutil.which(command[0]) is not None and subprocess.run(command, capture_output=True).returncode == 0


def check_record(said: str) -> None:
    """Each row of the plot has the counts that a backtest of the examples' own readings gives."""
    sensors, first = EXAMPLES.parent / "sensors", 1423072260
    truths = (line.partition(",")[2] for line in (sensors / "presence.csv").read_text().splitlines()[1:])
    names = "light", "co2", "temp", "lighthum", "tempco2", "ratio", "humidity"
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "truth.csv").write_text("time,truth\n" + "".join(f"{first + 60 * i},{it}\n" for i, it in enumerate(truths)))
        files = [*(sensors / "readings" / f"{name}.csv" for name in names), shutil.copy(sensors / "readings" / "co2.csv", f"{folder}/a.csv")]
        options = "--answers truth.csv --period 1m --since 2015-02-04T20:00:00Z --answer-every 240 --liars 2 -o out.csv"
        subprocess.run([BINARY, "backtest", "--readings", *files, *options.split()], cwd=folder, check=True, capture_output=True)
        rows = [(row["outcome"], row["truth"]) for row in csv.DictReader(Path(folder, "out.csv").read_text().splitlines())]
    expected = []
    for half_day in (rows[at : at + 720] for at in range(0, 7920, 720)):
        right, wrong = sum(a == b for a, b in half_day), [half_day.count(it) for it in (("occupied", "empty"), ("empty", "occupied"))]
        expected.append(tuple(map(str, (right, *wrong, 720 - right - sum(wrong)))))
    assert re.findall(r" to +\d+  [#x.]{40} +(\d+) +(\d+) +(\d+) +(\d+)", said) == expected, (said, expected)


def check_short_story():
    said = Demo().end(0)
    check_size(said)
    check_record(said)
    check_said(said, "1. Stations learn from raw readings", "reputation 0.00 0.00",
               "m0: occupied, m1: occupied, m2: empty, m3: empty, m4: empty, so the answer is empty",
               'OK 2015-02-10T04:00:00Z decided: empty It has said "empty"',
               "2. The same two tell a thousand small lies",
               "tails | heads", f"m0 {'#' * 30}| left out", "m2 |###### counts", "sure of tails", "certifies heads",
               "If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict",
               "even if 2 of 8",
               "the verdict heads tails heads heads tails tails heads tails tails heads heads tails",
               f"weight of m0 and m1{' 1.00' * 6} 0.83 0.67 0.50 0.33 0.17 0.00", f"weight of the others{' 1.00' * 12}",
               "m0, m1 keep opposing verdicts", "OK a report by m0", "observation flip 500", "signed vector clock", "REFUSED forged-lie.cert", "credimus demo --all")
    assert "\n5. " not in said, said


def check_error_rates(said, kept):
    """They follow from the certificate, the members' files and the examples' own tables. The draw is random, so no figure is fixed."""
    def read(*paths):
        return {row["id"]: row for path in paths for row in csv.DictReader(Path(path).read_text().splitlines())}

    truth = {name: row["truth"] for name, row in read(EXAMPLES / "m0-known.csv", EXAMPLES / "truth.csv").items()}
    digits, members = set(truth.values()), [read(f"{kept}/m{i}.csv") for i in range(8)]
    for i, member in enumerate(members[2:]):
        model = read(*EXAMPLES.glob(f"m{i % 4}-*.csv"))
        assert all(float(member[name][digit]) == float(model[name][digit]) for name in truth for digit in digits), i
    table = subprocess.check_output([BINARY, "verify", "digits.cert", "--genesis", "genesis.json", "--topic", "digits", "--spot-check", "--format", "csv"],
                                    cwd=kept, text=True, stderr=subprocess.DEVNULL)
    labels = {row["subject"]: row["outcome"] for row in csv.DictReader(table.splitlines()) if row["status"] != "checked"}
    averaged = {name: max(digits, key=lambda digit: sum(float(member[name][digit]) for member in members)) for name in labels}
    for method, answers in ("the signed table", labels), ("averaging the eight scores", averaged):
        right, undecided = sum(answers[name] == truth[name] for name in answers), list(answers.values()).count("")
        wrong = 400 - right - undecided
        check_said(said, f"{method} {right} {wrong} {undecided} {wrong / 4:.1f} %")


def check_firewall(said):
    plain = " ".join(said.split())
    has_host = works("unshare", "-rn", "sh", "-c", "PATH=$PATH:/usr/sbin; ip link add type veth && nft add table inet t")
    if not has_host:
        skips.skip_part("the firewall", "this machine allows no network namespace with veth and nftables")
    assert "203.0.113.66 is dropped" in plain or (not has_host and "to show that, the demo needs" in plain), said


def check_interrupted():
    """While the group starts, and while it runs. With --all, the demo can't end before the signal comes."""
    for words, number in (("1. Stations learn", signal.SIGTERM), (RUNNING, signal.SIGINT)):
        demo = Demo("--all")
        demo.read_until(words)
        if words == RUNNING:
            demo.note_members()
        demo.process.send_signal(number)
        assert "interrupted; nothing is left" in demo.end(128 + number)


def check_interrupted_while_a_command_waits():
    """Without a quorum, the spot check would wait for ten minutes."""
    demo = Demo("--all")
    demo.read_until("$ credimus spot-check")
    for member in demo.note_members()[-3:]:
        os.kill(member, signal.SIGSTOP)
    demo.process.send_signal(signal.SIGINT)
    assert "interrupted; nothing is left" in demo.end(128 + signal.SIGINT)


def check_killed():
    """The kernel ends the members, the stopped ones too. The directory stays: nobody is left to remove it."""
    demo = Demo("--all")
    demo.read_until(RUNNING)
    demo.pause_two()
    demo.process.kill()
    demo.process.communicate(timeout=SECONDS)
    Cluster.wait_until(lambda: not any(is_there(process) for process in demo.started), "the members end with the demo")
    shutil.rmtree(demo.folder)


def check_member_lost():
    demo = Demo("--all")
    demo.read_until(RUNNING)
    os.kill(demo.note_members()[4], signal.SIGKILL)
    said = demo.end(1)
    # Whether its end is noticed, or that it does not answer, is a matter of when.
    assert re.search("m4 (ended unexpectedly, by signal 9|does not answer)", said) and ". A number" not in said, said


def try_commands(said):
    """All that it proposes to try works, as it is printed; what needs members that run, when they run."""
    lines = said.split(NEXT)[1].splitlines()
    commands = [line.split("#")[0].split()[1:] for line in lines if line.startswith(f"    {BINARY} ")]
    assert len(commands) >= 4, said
    groups = []
    try:
        for words in commands:
            if words[0] == "testnet":
                groups.append(subprocess.Popen([BINARY, *words], stdout=subprocess.PIPE, text=True))
                while "are running" not in groups[0].stdout.readline():
                    assert groups[0].poll() is None, "testnet up ended"
                continue
            done = subprocess.run([BINARY, *words], capture_output=True, text=True, timeout=SECONDS)
            assert done.returncode == 0, (words, done)
    finally:
        for group in groups:
            group.send_signal(signal.SIGINT)
            group.wait(SECONDS)
    assert all(group.stdout.read() == "stopped\n" and group.returncode == 0 for group in groups)


def check_whole_story_kept():
    with tempfile.TemporaryDirectory() as folder:
        kept = os.path.join(folder, "kept")
        said = Demo("--all", "--keep", kept).end(0)
        check_error_rates(said, kept)
        check_firewall(said)
        check_said(said,
                   "5. The same group labels 600", "OK the table of spot check 1", "At most 1 in 20 of the unchecked cases", "2 of 8 members lie",
                   "0 % of 200 m1 0.", "0 % of 200 m2", "they give the same sample and table here", "an average over all draws", "the signed table", "averaging the eight scores",
                   "8. The group also keeps a block list", "203.0.113.9 listed reported by m2 m5 m6", "bank.example not listed reported by m0 m1",
                   "ads.example not listed")
        check_said(said, "REFUSED forged-digits.cert: its rows are not", "198.51.100.77 listed reported by m2 m3 m4 m5 m6 m7; objections from m0 m1", "198.51.100.77 203.0.113.9 login-harbor.example",
                   "REFUSED shortened.cert", "$ credimus report alone/m0 192.0.2.91 1 reported", "$ credimus unban alone/m0 192.0.2.91",
                   "decided: malicious", "allows for any 2 of the 8 members", "PROVEN m0", "from 1 to 0",
                   "provisional: decided", "Missing: m0, m7.", "the verdict is final at all 8 members", "OK Is 198.51.100.77",
                   "REFUSED forged.cert", "9000 (lies), 21.4", "the group's answer is 21.", "of them had said instead, it would be 21.", NEXT)
        try_commands(said)
        refused("--keep", kept, expect=1, words="choose a directory that does not exist yet")
        refused("--keep", os.path.join(folder, "no", "folder"), expect=1, words="No such file")
    refused("--keep", "", expect=2, words="is empty or too long")
    refused("--base-port", "70000", expect=2, words="--base-port")
    refused("extra", expect=2, words="credimus demo --help")


def check_web():
    demo = Demo("--web")
    demo.read_until("m1's web page: ")
    check_size(demo.said.split(NEXT)[0])
    address = re.search(r"m1's web page: (\S+)", demo.said).group(1)
    port = int(address.rsplit(":", 1)[1].strip("/")) - 1001
    refused("--base-port", str(port), expect=1, words="are in use")
    with urllib.request.urlopen(address, timeout=WATCHDOG_S) as page:
        assert page.status == 200 and b"<html" in page.read()
    assert "/office.cert --genesis" in demo.said, "the short story leaves a verdict's certificate"
    try_commands(demo.said)
    demo.pause_two()
    demo.process.send_signal(signal.SIGINT)
    demo.end(0)


def check_without_namespace():
    """For a user who may make no namespace, the firewall is a file."""
    if not works("unshare", "-U", "true"):
        skips.skip_part("the firewall as a file", "this machine allows no user namespace")
        return
    demo = Demo("--all", under=("unshare", "-U"))
    demo.read_until("even one owner")
    demo.process.send_signal(signal.SIGINT)
    check_said(demo.end(128 + signal.SIGINT), "has written 203.0.113.66 into", "to show that, the demo needs a network namespace")


def main():
    parts = {"short": [check_short_story], "whole": [check_whole_story_kept], "web": [check_web], "unprivileged": [check_without_namespace],
             "signals": [check_interrupted, check_interrupted_while_a_command_waits, check_killed, check_member_lost]}
    for check in parts[sys.argv[1]]:
        began = time.monotonic()
        check()
        print(f"{check.__name__}: as it should be, {time.monotonic() - began:.1f} s", flush=True)


sys.exit(main())
