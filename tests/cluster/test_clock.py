"""A lone member, its hosts and a follower live through wrong clocks (docs/operate/clocks.md).

usage: test_clock.py LIBRARY, which is built from false_clock.c
"""

import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import skips
from clocks import DAY, Calendar, SteppedClock, faked, library, set_clock
from cluster import WATCHDOG_S, Cluster, Refused
from hosts import Host, reported

YEAR = 365 * DAY


def machine(off: int, boot: str = "elsewhere") -> dict[str, str]:
    """The environment of another machine, whose clock is off by so many seconds."""
    return os.environ | {"LD_PRELOAD": os.path.abspath(sys.argv[1]), "FAKETIME_BY": str(off), "CREDIMUS_BOOT_ID": boot}


def run(command: list[str], environment: dict[str, str], expect: int = 0) -> str:
    done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=WATCHDOG_S)
    assert done.returncode == expect, (command, done.returncode, done.stdout, done.stderr)
    return done.stdout + done.stderr


class Site(Cluster):
    def __init__(self) -> None:
        super().__init__(1)
        self.member, self.clock, self.boot = self.members[0], f"{self.directory}/clock", "first"
        self.host = Host(self.member, "web", role="report,own")
        set_clock(self.clock, 0)

    def environment(self, member: object) -> dict[str, str]:
        return os.environ | faked(library(), self.clock) | {"CREDIMUS_BOOT_ID": self.boot}

    def start(self) -> None:
        self.member.start()
        self.wait_until(lambda: self.answers(self.member), "the member answers")

    def causes(self) -> list[str]:
        return [cause["cause"] for cause in self.member.status()["causes"]]

    def own(self) -> str:
        return str(self.member.get("/v1/topics/threats/own").decode())

    def left_s(self, subject: str) -> float:
        return float(reported(self.member)[subject]["until_us"] - self.member.status()["wall_us"]) / 1e6

    def flush(self, environment: dict[str, str], expect: int = 0) -> str:
        return run([self.binary, "report", "--flush", "--spool", self.host.spool], environment, expect)

    def follow(self, *options: str) -> list[str]:
        trust = ("--genesis", self.genesis, "--state", f"{self.directory}/state")
        source = f"{self.host.url},{self.host.token_file}"
        return [self.binary, "follow", source, *trust, "-o", f"{self.directory}/blocked", *options]


def a_jump_signs_nothing_and_drops_nothing(site: Site) -> None:
    site.host.report("192.0.2.1")
    assert "192.0.2.1" in reported(site.member)
    for off, subject in (YEAR, "192.0.2.2"), (-YEAR, "192.0.2.3"):
        height = site.member.status()["height"]
        set_clock(site.clock, off)
        assert site.causes() == ["clock_in_doubt"] and "--trust-clock" in site.run("status", site.member.directory)
        site.host.report(subject)
        site.wait_until(lambda new=subject: new in site.own() and "192.0.2.1" in site.own(), "the own list goes on")
        try:
            site.member.ask(title="Is it now?", hypotheses=["yes", "no"])
            raise AssertionError("a question was taken")
        except Refused as refusal:
            assert refusal.code == 503 and "clock" in refusal.body
        assert site.member.status()["height"] == height
        set_clock(site.clock, 0)
        assert abs(site.left_s(subject) - 14 * DAY) < 60 and site.causes() == []


def hosts_send_ages(site: Site) -> None:
    for off, subject in (-20 * DAY, "192.0.2.4"), (2 * 3600, "192.0.2.5"):
        run(site.host.command(subject, "--for", "1h"), machine(off))
        assert 3500 < site.left_s(subject) <= 3600
    site.member.kill(signal.SIGTERM)
    run(site.host.command("192.0.2.6"), machine(-20 * DAY))
    run(site.host.command("192.0.2.7"), machine(0, "before a reboot"))
    site.flush(machine(YEAR), expect=1)
    site.start()
    assert site.flush(machine(YEAR)) == "2 reported\n"
    assert all(abs(site.left_s(subject) - 14 * DAY) < 60 for subject in ("192.0.2.6", "192.0.2.7"))


def a_follower_names_both_times(site: Site) -> None:
    said = run(site.follow("--once"), machine(2 * 3600), expect=1)
    assert "older than you allow" in said and "clock shows" in said, said
    assert "in the future" in run(site.follow("--once"), machine(-2 * 3600), expect=1)
    certificate = f"{site.directory}/list.cert"
    site.run("certificate", site.member.directory, "--topic", "threats", "-o", certificate)
    verify = [site.binary, "verify", certificate, "--genesis", site.genesis]
    run([*verify, "--valid-only"], machine(-DAY))
    assert "from the future" in run(verify, machine(-DAY), expect=3)
    assert "from the future" in run([*verify, "--max-age", "1h"], machine(-DAY), expect=3)


def a_follower_lets_nothing_expire_by_a_jump(site: Site) -> None:
    log = Path(site.directory, "follower.log")
    blocked = Path(site.directory, "blocked")
    blocked.unlink(missing_ok=True)
    with log.open("w") as file, SteppedClock(sys.argv[1]) as clock:
        follower = subprocess.Popen(site.follow(), env=machine(0), stderr=file)
        try:
            site.wait_until(lambda: "192.0.2.1" in blocked.read_text(), "the follower has its list")
            clock.jump(YEAR)
            site.wait_until(lambda: "has jumped" in log.read_text(), "the follower notices the jump")
        finally:
            follower.terminate()
            follower.wait()
    assert "expired" not in log.read_text() and "192.0.2.1" in blocked.read_text()


def a_host_confirms_a_long_absence(site: Site) -> None:
    site.member.kill(signal.SIGTERM)
    set_clock(site.clock, 400 * DAY)
    site.boot = "second"
    site.start()
    run(site.host.command("192.0.2.8", "--for", "1h"), machine(400 * DAY, site.boot))
    assert site.causes() == ["clock_in_doubt"], "a host on the same machine is no witness"
    run(site.host.command("192.0.2.9"), machine(400 * DAY))
    assert site.causes() == [] and 3500 < site.left_s("192.0.2.8") <= 3600
    site.wait_until(lambda: "192.0.2.1\n" not in site.own(), "the bans from before have ended")


def a_wrong_time_is_left_behind(site: Site) -> None:
    set_clock(site.clock, 0)
    site.run("status", site.member.directory, "--trust-clock")
    assert site.causes() == ["clock_behind"]
    site.host.report("192.0.2.10")
    site.member.kill(signal.SIGTERM)
    go_on = ("group", "continue", site.member.directory, "--as-of")
    site.refused(site.member.directory, "it has no state from", *go_on, "2001-01-01T00:00:00Z")
    site.run(*go_on, "yesterday", expect=2)
    site.run(*go_on, "now")
    site.start()
    site.wait_until(lambda: "192.0.2.10" in site.run("export", site.member.directory, "--format", "list"), "it lists")
    assert site.causes() == [] and {"192.0.2.1", "192.0.2.9"} <= reported(site.member).keys()
    assert all(0 < site.left_s(subject) <= 14 * DAY for subject in reported(site.member))
    site.run("unban", site.member.directory, "192.0.2.1", "--spool", site.host.spool)
    site.wait_until(lambda: "192.0.2.1" not in reported(site.member), "a ban from before the jump can be lifted")


def bans_under_a_slow_clock_keep_their_length(site: Site) -> None:
    run(site.host.command("192.0.2.11", "--for", "1h"), machine(DAY))
    assert "192.0.2.11" in reported(site.member)
    set_clock(site.clock, DAY)
    site.run("status", site.member.directory, "--trust-clock")
    assert 3500 < site.left_s("192.0.2.11") <= 3600 and "192.0.2.11" in site.own()


def a_restore_doubts_the_new_machines_clock(site: Site) -> None:
    def follow() -> str:
        subprocess.run(
            site.follow("--once", "--own"), env=machine(DAY), capture_output=True, check=False, timeout=WATCHDOG_S
        )
        return Path(site.directory, "blocked").read_text()

    backup, root = f"{site.directory}/m0.tar", Path(site.directory, "root")
    assert "192.0.2.11" in follow()
    site.run("backup", site.member.directory, backup, "--all")
    site.member.kill(signal.SIGTERM)
    root.mkdir()
    run([site.binary, "setup", "restore", backup, "--alone", "--root", str(root)], machine(YEAR))
    shutil.rmtree(site.member.directory)
    (root / "var/lib/credimus/m0").rename(site.member.directory)
    site.boot = "restored"
    set_clock(site.clock, YEAR)
    site.start()
    run(site.host.command("192.0.2.12"), machine(DAY))
    assert site.causes() == ["clock_in_doubt"] and {"192.0.2.9", "192.0.2.12"} <= set(follow().split())
    set_clock(site.clock, DAY)
    site.run("status", site.member.directory, "--trust-clock")
    assert {"192.0.2.9", "192.0.2.12"} <= reported(site.member).keys()


def main() -> None:
    skips.require(Calendar.obstacle())
    with Site() as site:
        for step in (
            a_jump_signs_nothing_and_drops_nothing,
            hosts_send_ages,
            a_follower_names_both_times,
            a_follower_lets_nothing_expire_by_a_jump,
            a_host_confirms_a_long_absence,
            a_wrong_time_is_left_behind,
            bans_under_a_slow_clock_keep_their_length,
            a_restore_doubts_the_new_machines_clock,
        ):
            began = time.monotonic()
            step(site)
            print(f"{step.__name__}: {time.monotonic() - began:.1f} s", flush=True)


main()
