"""libcredimus-client as others get it: installed, found by pkg-config, and used by examples outside the checkout.

usage: test_client_installed.py BUILD_FOLDER SOURCE_FOLDER
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
import skips
from cluster import WATCHDOG_S, Cluster, free_base_port

BUILD, SOURCE = Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()
STRICT = "-Wall", "-Wextra", "-Wpedantic", "-Werror"
# What a library must not call in another's program.
INTRUSIVE = re.compile(
    r"_?exit|abort|raise|signal|sigaction|std(out|err)|_*(v?f?printf|puts|perror)(_chk)?|mallopt|setrlimit\d*"
)


def run(*command: object, expect: int = 0) -> str:
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, timeout=WATCHDOG_S, check=False)
    assert done.returncode == expect, f"{command}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout


def names(*arguments: object) -> set[str]:
    rows = (line.split() for line in run("nm", *arguments).splitlines())
    return {row[-1].partition("@")[0] for row in rows if len(row) > 1}


def check_names(libraries: Path) -> None:
    """The header, both libraries, the Debian package and the manual page have the same functions."""
    header = (SOURCE / "include/credimus/client.h").read_text()
    declared = set(re.findall(r"\b(credimus_client_\w+)\(", header))
    shared = libraries / "libcredimus-client.so"
    assert names("-D", "--defined-only", shared) == declared | {"CREDIMUS_CLIENT_0"}
    assert names("-g", "--defined-only", libraries / "libcredimus-client.a") == declared
    assert "libcredimus-client.so.0]" in run("readelf", "-d", shared)
    assert "NODELETE" in run("readelf", "-d", shared), "dlclose would take the code of a lookup's thread"
    assert not list(filter(INTRUSIVE.fullmatch, names("-D", "-u", shared)))
    promised = (SOURCE / "packaging/debian/libcredimus-client0.symbols").read_text()
    assert set(re.findall(r"^ (\w+)@", promised, re.M)) == declared | {"CREDIMUS_CLIENT_0"}
    page = (SOURCE / "packaging/man/credimus_client.3").read_text()
    assert set(re.findall(r"^\.Nm (\w+)", page, re.M)) == declared | {"credimus_client"}
    assert set(re.findall(r"CREDIMUS_(?:E|ACK)_\w+", page)) == set(re.findall(r"CREDIMUS_(?:E|ACK)_\w+", header))


def compiled(example: str, *flags: object) -> str:
    source = Path(shutil.copy(SOURCE / "examples" / example, "."))
    run(os.environ.get("CC", "cc"), "-std=c99", "-O1", *STRICT, "-o", source.stem, source, *flags)
    return f"./{source.stem}"


def flags_of(*packages: str) -> list[str]:
    return run("pkg-config", "--cflags", "--libs", *packages).split()


def check_headers() -> None:
    """A function must not hide a struct of another header."""
    headers = [f"#include <credimus/{path.name}>\n" for path in sorted((SOURCE / "include/credimus").iterdir())]
    tags = "credimus_ask a; credimus_tell b; credimus_question c; credimus_reading d; credimus_client *e;\n"
    Path("all.cc").write_text("".join(headers) + tags + "int main() { credimus_client_close(e); }\n")
    run("c++", "-std=c++11", *STRICT, "-o", "all", "all.cc", *flags_of("credimus-client"))
    run("./all")


def check_liars() -> None:
    """The guide has this program, and what it prints."""
    source, guide = (SOURCE / "examples/client/liars.c").read_text(), (SOURCE / "docs/clients/c.md").read_text()
    assert len(source.splitlines()) <= 45 and f"```c\n{source}```" in guide
    program = compiled("client/liars.c", *flags_of("credimus-client"))
    with Cluster(25) as cluster:
        Path("group").symlink_to(cluster.directory)
        for _ in range(2):
            said = run(program)
            assert f"```text\n{said}```" in guide, said


def check_offline_proof() -> None:
    program = compiled("verify/report.c", *flags_of("credimus"))
    with Cluster(4) as cluster:
        home, genesis = cluster.members[1].directory, shutil.copy(cluster.genesis, ".")
        asked = cluster.members[1].ask(title="Worn?", hypotheses=["worn", "sound"])
        cluster.run("tell", home, asked, "--observation", "heat", "--llr", "2", "--ack", "final")
        cluster.run("certificate", home, asked, "--report", "m1", "--observation", "heat", "-o", "heat.proof")
    assert run(program, "heat.proof", genesis, "heat").startswith('m1 sent "heat", and ')
    run(program, "heat.proof", genesis, "hum", expect=3)
    Path("forged.proof").write_text(re.sub(r"(?m)^(index \d+)", r"\g<1>1", Path("heat.proof").read_text()))
    run(program, "forged.proof", genesis, "heat", expect=1)
    Path("newer.proof").write_text(re.sub(r"^(credimus/certificate/)\d+", r"\g<1>99", Path("heat.proof").read_text()))
    run(program, "newer.proof", genesis, "heat", expect=2)


def check_sensors(libraries: Path) -> None:
    """Linked statically, beside the program that speaks HTTP by itself."""
    archives = libraries / "libcredimus-client.a", libraries / "libcredimus.a"
    rest = [word for word in flags_of("credimus", "--static") + flags_of("libcurl", "jansson") if word != "-lcredimus"]
    sensor = compiled("client/sensor.c", *archives, *rest, "-lunistring")
    assert "libcredimus" not in run("readelf", "-d", sensor)
    ask = compiled("ask/ask.c", "-std=gnu17", *flags_of("credimus", "libcurl"))
    with Cluster(4) as cluster:
        for member, ratio in zip(cluster.members, [6, -50, 7, 8], strict=True):
            words = f"http://{member.config['api']}", f"{member.directory}/token", cluster.genesis, ratio
            said = run(sensor, *words, expect=int(ratio != 8)), run(ask, *words)
        assert said[0] == said[1] and said[0].startswith("decided: worn"), said
        if skips.can_try("tracing signals", skips.missing("strace")):
            # Not even for a moment, and not if the client is closed unused.
            for genesis, code in (cluster.genesis, 0), ("missing", 1):
                run("strace", "-fo", "trace", "-e", "rt_sigaction", sensor, *words[:2], genesis, 8, expect=code)
                assert not re.search(r"rt_sigaction\(SIG[A-Z]+, \{", Path("trace").read_text())


def check_office() -> None:
    """Its page has the end of what it prints, but for the date and the position."""
    for name in "station", "consumer":
        assert len((SOURCE / f"examples/office/{name}.c").read_text().splitlines()) <= 45
        compiled(f"office/{name}.c", *flags_of("credimus-client"))
    said = run("env", f"BASE_PORT={free_base_port(7)}", SOURCE / "examples/office/play").splitlines()
    assert [line.partition(":")[0] for line in said[:2000]] == [f"q{i}" for i in range(2000)]
    page = (SOURCE / "examples/office/README.md").read_text()
    assert all(f"    {line}\n" in page for line in [said[0], *said[1999:2003]]), said[1999:]


with tempfile.TemporaryDirectory(prefix="credimus-client-") as folder:
    os.chdir(folder)
    run("meson", "install", "-C", BUILD, "--no-rebuild", "--tags", "runtime,devel", "--destdir", f"{folder}/root")
    found = next(Path(folder).rglob("credimus-client.pc")).parent
    searched = ":".join(filter(None, [str(found), os.environ.get("PKG_CONFIG_PATH")]))
    os.environ.update(
        PKG_CONFIG_PATH=searched, PKG_CONFIG_SYSROOT_DIR=f"{folder}/root", LD_LIBRARY_PATH=str(found.parent)
    )
    check_names(found.parent)
    if skips.can_try("the header in C++", skips.missing("c++")):
        check_headers()
    check_sensors(found.parent)
    check_offline_proof()
    check_office()
    check_liars()
