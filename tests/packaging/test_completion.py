"""Completions: bash and zsh offer every subcommand, and of each every option.

usage: test_completion.py BASH_FILE ZSH_FILE
"""
import subprocess
import sys
from pathlib import Path

from commands import commands

sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
import skips

BASH = r"""
source "$1"
shift
COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
_credimus
printf '%s\n' "${COMPREPLY[@]}"
"""

# The functions of zsh's own completion are replaced by ones that print what they are given.
ZSH = r"""
compdef() { : }
_describe() { print -rl -- ${(P)2%%:*} }
_files() { print -r -- _files }
_arguments() { print -rl -- "$@" }
source "$1"
shift
words=("$@") CURRENT=$#
_credimus
"""


def run(shell, script, file, *words):
    done = subprocess.run([*shell, "-c", script, shell[0], file, *words], capture_output=True, text=True)
    assert done.returncode == 0 and done.stderr == "", (words, done.stderr)
    return [line for line in done.stdout.splitlines() if line]


def check_bash(found):
    bash = lambda *words: run(["bash", "--norc", "--noprofile"], BASH, sys.argv[1], "credimus", *words)
    assert set(bash("")) == {name.split()[0] for name in found} | {"help", "--help", "--version"}
    for family in {name.split()[0] for name in found if " " in name}:
        assert set(bash(family, "")) == {name.split()[1] for name in found if name.startswith(family + " ")}, family
    for name, options in found.items():
        offered = set(bash(*name.split(), "-"))
        assert offered == options - {"-h"}, f"{name}: {offered ^ options}"
    assert sorted(bash("sta")) == ["start", "station", "status"] and bash("key", "s") == ["show"] and bash("completion", "z") == ["zsh"]
    assert bash("setup", "undo", "") == ["member", "host", "invite", "join", "admit"]
    assert bash("token", "add", "m0", "x", "--role", "rep") == ["report", "report,list", "report,own"]
    assert bash("follow", "--publish-marking", "a") == ["amber", "amber+strict"]
    assert bash("start", "--rec") == ["--recover"]
    assert "/etc/passwd" in bash("start", "/etc/passw") and "/etc/passwd" in bash("certificate", "-o", "/etc/passw")
    assert bash("nonsense", "--x") == []
    assert bash("tell", "m0", "x", "--ack", "") == ["local", "available", "committed", "final"] and bash("show", "m0", "--read", "f") == ["final"]


def check_zsh(found):
    zsh = lambda *words: run(["zsh", "-f"], ZSH, sys.argv[2], "credimus", *words)
    assert set(zsh("")) == {name.split()[0] for name in found} | {"help"}
    for family in {name.split()[0] for name in found if " " in name}:
        assert set(zsh(family, "")) == {name.split()[1] for name in found if name.startswith(family + " ")}, family
    for name, options in found.items():
        offered = " ".join(zsh(*name.split(), "-", "-"))
        for option in options:
            assert option in offered, f"{name}: {option} is missing in {offered}"


def main():
    found = commands()
    check_bash(found)
    if not skips.can_try("zsh's completion", skips.missing("zsh")):
        return
    check_zsh(found)
    print(f"bash and zsh complete {len(found)} commands and their options")


main()
