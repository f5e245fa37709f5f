"""Every subcommand has a page, every page every option and an example, credimus(1) lists all, and mandoc has nothing to say.

usage: test_manual.py CREDIMUS_MANUAL SOURCES
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from commands import commands, output

sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
import skips


def check_page(name, options, text):
    """The options that its page explains are those that it has, neither fewer nor more."""
    explained = set()
    for line in text.splitlines():
        if line.startswith(".It "):
            explained |= {option.replace("\\-", "-") for option in re.findall(r" Fl (\S+)", line)}
    explained = {f"-{option}" for option in explained}
    assert explained == options, f"{name}: {explained ^ options}"
    sections = [line[4:] for line in text.splitlines() if line.startswith(".Sh ")]
    for section in ("NAME", "SYNOPSIS", "DESCRIPTION", "EXIT STATUS", "EXAMPLES", "SEE ALSO"):
        assert sections.count(section) == 1, f"{name}: {sections}"


def check_readers(program):
    """One has gone before the page comes, as `head` may have. A pager outlives a Ctrl-C, and so must the program."""
    command = [program, "help", "credimus-tables"]
    gone, pipe = os.pipe()
    os.close(gone)
    done = subprocess.run(command, stdout=pipe, stderr=subprocess.PIPE)
    assert (done.returncode, done.stderr) == (0, b""), done
    done = subprocess.run(command, stdout=os.open("/dev/full", os.O_WRONLY), stderr=subprocess.PIPE)
    assert done.returncode == 1 and b"can't be written" in done.stderr, done
    done = subprocess.run(command, stdout=os.openpty()[1], env={**os.environ, "PAGER": "cat >/dev/null; kill -INT $PPID"})
    assert done.returncode == 0, done


def check_help_without_man(folder, pages):
    """The program and the pages lie as in the wheel."""
    module = Path(folder, "site-packages", "credimus")
    (module / "bin").mkdir(parents=True)
    program = shutil.copy(os.environ["CREDIMUS"], module / "bin" / "credimus")

    def asked(*words, expect=0, path="/nonexistent"):
        done = subprocess.run([program, "help", *words], capture_output=True, encoding="utf-8", env={**os.environ, "PATH": path})
        assert done.returncode == expect, (words, done)
        return done.stdout + done.stderr

    assert "without `man`" in asked("credimus-tables", expect=1)
    Path(folder, "man").symlink_to(shutil.which("echo"))
    assert asked("credimus(5)", path=folder) == "5 credimus\n"
    subprocess.run([Path(__file__).resolve().parents[2] / "scripts" / "render-manual", sys.argv[1], "txt", module / "manual"], check=True)
    overview = asked("credimus")
    for page in pages:
        name, section = Path(page).name.split(".")
        text = asked(f"{name}({section})")
        assert text.upper().startswith(f"{name.upper()}({section})") and "\nDESCRIPTION\n" in text and not re.search("\x08|@version@", text), text
        assert f"{name}({section})" in overview or page.endswith("/credimus.1"), f"credimus(1) does not name {page}"
    assert asked("5", "credimus") == asked("credimus.5") != overview and asked("credimus-tables") == asked("credimus-tables.5")
    assert asked(asked("key", "new").split()[-1]).startswith("CREDIMUS-KEY-NEW(1)")
    for words in ["credimus-none"], ["3", "credimus"]:
        assert "there is no page" in asked(*words, expect=2)
    for words in ["credimus/../credimus.1"], ["credimus("], ["x", "credimus"], ["credimus" + "a" * 99]:
        assert "unknown command" in asked(*words, expect=2)
    check_readers(program)


def main():
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([sys.argv[1], sys.argv[2], folder], check=True)
        overview = open(os.path.join(folder, "credimus.1")).read()
        found = commands()
        for name, options in found.items():
            page = f"credimus-{name.replace(' ', '-')}"
            check_page(name, options, open(os.path.join(folder, f"{page}.1")).read())
            assert f".It Xr {page} 1\n" in overview, f"{page} is not listed in credimus.1"
        assert len(os.listdir(folder)) == len(found) + 1, os.listdir(folder)
        # A fragment that no command takes would be read by nobody.
        for name in os.listdir(sys.argv[2]):
            assert not name.endswith(".in") or os.path.exists(os.path.join(folder, name[:-3] + ".1")), f"{name} is of no command"
        # The keys of config.json are those that the binary shows.
        format_page = open(os.path.join(sys.argv[2], "credimus.5")).read()
        group = os.path.join(folder, "group")
        output("testnet", "new", group)
        for line in output("config", "show", os.path.join(group, "m0")).splitlines():
            key = line.split()[0].split("[")[0]
            assert "genesis.json" in line or key in ("NAME", "key", "key.next", "key.old", "token", "token-write", "token-read") or f".It Cm {key}\n" in format_page, key
        if not skips.can_try("linting the pages", skips.missing("mandoc")):
            return
        pages = [os.path.join(folder, f) for f in os.listdir(folder) if f.endswith(".1")]
        pages += [os.path.join(sys.argv[2], f) for f in os.listdir(sys.argv[2]) if f.endswith(".5")]
        check_help_without_man(folder, pages + [str(page) for page in Path(sys.argv[2]).glob("*.3")])
        lint = subprocess.run(["mandoc", "-Tlint", "-Wstyle", *pages], capture_output=True, text=True)
        said = [line for line in lint.stdout.splitlines() if "referenced manual not found" not in line and "Mdocdate" not in line]
        assert not said, "\n".join(said)
        print(f"{len(pages)} pages, every option of {len(found)} commands, mandoc has nothing to say")


main()
