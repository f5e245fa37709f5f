"""`credimus start` becomes credimus-member. The argument `pinned` means a plain build, whose libraries are known."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import network
from cluster import WATCHDOG_S, Cluster, Member
from test_net_allow import NAME, WEB, allow, entries, make_due

BUILT = Path(os.environ["CREDIMUS"]).resolve()
LINKED = {"crypto", "gnutls", "idn2", "jansson", "microhttpd", "psl", "sodium", "sqlite3", "ssl", "unistring", "uv"}
UNWANTED = {"curl", "expat", "ldap", "mnl", "seccomp", "ssh2", "zip"}
CURE = "install credimus and credimus-member of one build in one folder"


def install(folder: Path) -> str:
    """As a package manager does, by new files in the place of the old."""
    for name in ("credimus", "credimus-member"):
        (folder / name).unlink(missing_ok=True)
        shutil.copy(BUILT.with_name(name), folder)
    return str(folder / "credimus")


def process_of(member: Member) -> Path:
    return Path("/proc", str(member.process.pid))


def loaded(member: Member) -> set[str]:
    return set(re.findall(r"/lib([a-z0-9]+)[^/]*\.so", (process_of(member) / "maps").read_text()))


def start(member: Member, *options: str) -> None:
    member.kill()
    member.start(*options)
    member.cluster.wait_until(lambda: member.cluster.answers(member), "the member answers")


def links_only_what_a_member_needs() -> None:
    listing = subprocess.check_output(["objdump", "-p", BUILT.with_name("credimus-member")], text=True)
    assert set(re.findall(r"NEEDED\s+lib(\w+)\.so", listing)) - {"c", "m"} == LINKED, listing
    for engine, wanted in ("native", set()), ("cometbft", {"curl"}):
        cluster = Cluster(4, engine=engine)
        for member in cluster.members:
            member.node = None
        with cluster:
            found = loaded(cluster.members[0]) & (UNWANTED - {"ldap", "ssh2"} if wanted else UNWANTED)
            assert found == wanted, (engine, found)


def keeps_the_process_and_its_command_line(member: Member, folder: Path) -> None:
    start(member, "--history")
    assert (process_of(member) / "exe").resolve() == folder / "credimus-member"
    assert (process_of(member) / "cmdline").read_text().split("\0")[:-1] == member.cluster.command(member, "--history")
    assert (process_of(member) / "comm").read_text() == "credimus\n"


def renews_names_after_an_upgrade(member: Member, folder: Path, names: Path) -> None:
    names.write_text(f"{WEB} {NAME}\n")
    allow(member, "--add", NAME)
    for program in folder.glob("credimus*"):
        program.unlink()
        program.write_text("#!/bin/sh\nexit 1\n")
        program.chmod(0o755)
    member.cluster.binary = str(BUILT)
    names.write_text(f"198.51.100.77 {NAME}\n")
    make_due(member, "allowed-entries")
    member.cluster.wait_until(lambda: "198.51.100.77" in str(entries(member)[NAME]), "the name is renewed")
    member.kill()
    member.cluster.binary = install(folder)


def refuses_another_build(member: Member, folder: Path) -> None:
    program = folder / "credimus-member"
    stamp = re.findall(r'"(\w+)"', (BUILT.parent / "src/cmd/stamp.c").read_text())[0].encode()
    program.write_bytes(program.read_bytes().replace(stamp, b"x" * len(stamp)))
    member.cluster.refused(member.directory, f"from another build than credimus; {CURE}", "start", member.directory)


def runs_without_it_and_says_so(member: Member, folder: Path) -> None:
    def runs_alone(why: str) -> None:
        start(member)
        assert (process_of(member) / "exe").resolve() == folder / "credimus"
        assert re.search(rf"{program} can't be run \({why}\).*{CURE}", Path(member.directory, "log").read_text())

    program = folder / "credimus-member"
    program.write_text("no program")
    runs_alone("Exec format error")
    if Path("/proc/self/uid_map").read_text().split()[2] != "1":
        os.chown(program, 7100, 7100)
        runs_alone("it belongs to another user than credimus does")
    program.unlink()
    runs_alone("No such file or directory")


def main() -> None:
    network.enter()
    alone = subprocess.run([BUILT.with_name("credimus-member")], capture_output=True, text=True, timeout=WATCHDOG_S)
    assert alone.returncode == 2 and "usage: credimus start" in alone.stderr, alone
    if sys.argv[1:] == ["pinned"]:
        links_only_what_a_member_needs()
    with tempfile.TemporaryDirectory() as place:
        folder = Path(place).resolve()
        names = folder / "hosts"
        names.write_text("")
        subprocess.run(["mount", "--bind", str(names), "/etc/hosts"], check=True)
        with Cluster(1, binary=install(folder), engine="native") as cluster:
            member = cluster.members[0]
            keeps_the_process_and_its_command_line(member, folder)
            renews_names_after_an_upgrade(member, folder, names)
            refuses_another_build(member, folder)
            runs_without_it_and_says_so(member, folder)


if __name__ == "__main__":
    main()
