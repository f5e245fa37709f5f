"""The subcommands as the binary itself lists them in its help: what pages and completions are held against."""
import os
import re
import subprocess

BINARY = os.environ.get("CREDIMUS") or os.path.join(os.getcwd(), "build", "credimus")


def output(*arguments):
    return subprocess.run([BINARY, *arguments], capture_output=True, text=True, check=True).stdout


def commands():
    """{"key new": {"--json", "--help", "-h"}, ...}"""
    names = re.findall(r"^  (\S+(?: \S+)?)  ", output("help", "all"), re.M)
    assert len(names) > 20 and len(set(names)) == len(names), names
    found = {}
    for name in names:
        lines = output(*name.split(), "--help").split("\noptions:\n")[1].split("\n\n")[0].splitlines()
        found[name] = {word for line in lines for word in re.findall(r"(?<!\S)-{1,2}[a-z][a-z0-9-]*", line[:28])}
        assert "--help" in found[name], (name, lines)
    return found
