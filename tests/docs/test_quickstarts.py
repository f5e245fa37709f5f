"""Runs README.md and the tutorials of docs/ as a new user would: their commands, in order, in an empty folder with a copy of examples/, against a real group;
each must print what stands below it.

usage: test_quickstarts.py SOURCE_FOLDER [--readme | --mqtt | --cometbft | --library LIBCREDIMUS LIBCREDIMUS_CLIENT] [--write]    (CREDIMUS: the binary)

--readme runs only the README's shell commands, which takes no pip.
--mqtt runs docs/use/stations.md instead, with a broker on a free port, or skips where mosquitto is not installed.
--cometbft runs docs/operate/cometbft.md instead, or skips where CometBFT is not installed.
--library runs docs/use/questions.md instead, which compiles a program against those shared libraries.

Ids, times, heights and sizes differ from run to run and may; probabilities, margins, thresholds and words may not. A line "..." stands
for any lines, "..." within a line for any text. Three things differ from what a user types: `credimus testnet up`
runs in the background, and is waited for; the ports are free ones; and `pgrep` looks for members of this group alone. --write puts
what is printed into the pages where it is not what stands there.
"""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
SOURCE = pathlib.Path(sys.argv[1])
sys.path.insert(0, str(SOURCE / "tests" / "cluster"))
sys.path.insert(0, str(SOURCE / "tests" / "python"))
import cometbft
import pages  # pylint: disable=wrong-import-position
from pages import same  # pylint: disable=wrong-import-position
import skips
from cluster import WATCHDOG_S, free_base_port  # pylint: disable=wrong-import-position
from installed import python_with_module

COMETBFT = cometbft.program() if "--cometbft" in sys.argv else ""
LIBRARIES = [pathlib.Path(name).resolve() for name in sys.argv[sys.argv.index("--library") + 1:][:2]] if "--library" in sys.argv else []
PYTHON = None if COMETBFT or {"--readme", "--mqtt"} & {*sys.argv} else python_with_module("pandas", "scikit-learn")
TUTORIALS = [["docs/use/input-formats.md"], ["docs/use/likelihoods.md"],
             ["README.md"], ["docs/trust/defences.md"], ["docs/use/lists.md", "docs/use/exchange.md"], ["docs/use/juries.md"],
             ["docs/use/spot-check.md"], ["docs/use/track-record.md"], ["docs/use/group-spot-check.md"],
             ["docs/use/series.md", "examples/alarms/README.md"], ["docs/clients/python.md", "docs/clients/models.md"]]
BROKER = "mosquitto", "mosquitto_pub", "mosquitto_sub"
MEMBERS_MAX = 8
FIRST_PORT, FIRST_API = 7100, 8100  # those of a group that was made without --base-port
# Between two blocks a user takes longer than the members take to tell one another: until those that answer have one height.
SETTLE = """settling=0
while [ $settling -lt 50 ] && [ "$(for port in {ports}; do curl -s -m 0.3 http://127.0.0.1:$port/v1/status |
    sed 's/\\("final_height": [0-9]*\\).*/\\1/; s/.*\\("height":\\)/\\1/'; done | sort -u | wc -l)" -gt 1 ]; do settling=$((settling + 1)); sleep 0.1; done
"""
UP = re.compile(r"credimus testnet up (\S+)(.*?)(?: &)?\n")

def check_comparison():
    """It lets through what may differ, and nothing else."""
    said = "decided: a  99.59 %\n...\nsigned by 3 of 4 members (3 needed), 75 % of the weight: m0 m1 m2\nheight 6, 2026-01-02T03:04:05.6Z at 3/4\n"
    other = "decided: a  99.59 %\nb\nc\nsigned by 4 of 4 members (3 needed), 100 % of the weight: m0 m1\nheight 17, 2027-01-02T03:04:05.7Z at 3/4\n"
    assert same(said, said) and same(said, other)
    for old, new in [("99.59", "99.60"), ("decided: a", "decided: b"), ("3/4", "9/10"), ("(3", "(4"), ("height", "depth")]:
        assert not same(said, other.replace(old, new)), new
    assert not same("a\n", "") and not same("", "a\n") and same("", "") and not same("a...\n", "b\n")

def is_python(block: str) -> bool:
    return block.startswith(("import ", "from "))

def as_typed(block, base):
    """The block with the ports of this run; a group is left running, and its table is printed once it is there and linked."""
    if is_python(block):
        return f"'{PYTHON}' - <<'END'\n{block}END\n"
    up = UP.fullmatch(block)
    if up is None:
        block = block.replace(f"127.0.0.1:{FIRST_API + 500}", f"127.0.0.1:{base + 1500}")
        block = block.replace(f"$(({FIRST_API} + ", f"$(({base + 1000} + ")
        return block.replace(f"127.0.0.1:{FIRST_API}", f"127.0.0.1:{base + 1000}").replace("pgrep -f", "pgrep -P $up -f")
    return (f": >up.log\ncredimus testnet up {up[1]}{up[2]} --base-port {base} >up.log 2>&1 &\nup=$!\n"
            "until grep -q running up.log || ! kill -0 $up 2>/dev/null; do sleep 0.1; done\n"
            f"curl -s http://127.0.0.1:{base + 1000}/v1/status | grep -o '\"link\": false' || cat up.log\n")

def as_printed(text, base):
    for first, real in ((FIRST_PORT, base), (FIRST_API, base + 1000)):
        for member in range(MEMBERS_MAX):
            text = text.replace(f"127.0.0.1:{real + member}", f"127.0.0.1:{first + member}")
    return text

def end_members(work):
    """Also those that the page has stopped: they would not see that the group ends."""
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            if os.readlink(process / "cwd") == str(work) and re.search(b"credimus|mosquitto", (process / "cmdline").read_bytes()):
                os.kill(int(process.name), signal.SIGKILL)
        except OSError:
            continue  # it has ended, or is somebody else's

def move_broker(tools: pathlib.Path, port: int) -> None:
    """The page's broker and clients use that port, and never the machine's own broker."""
    for name in BROKER:
        (tools / name).write_text(f'#!/bin/sh\nexec {shutil.which(name)} -p {port} "$@"\n')
        (tools / name).chmod(0o755)

def run_page(blocks, folder):
    work = folder / "work"
    shutil.copytree(SOURCE / "examples", work / "examples")
    tools = folder / "bin"
    tools.mkdir()
    (tools / "credimus").symlink_to(os.path.abspath(os.environ.get("CREDIMUS", SOURCE / "build" / "credimus")))
    sizes = re.findall(r"testnet up .*--members (\d+)", "".join(block for block, _ in blocks))
    base = free_base_port(max([2 * MEMBERS_MAX, *map(int, sizes)]))
    environment = {"PATH": f"{tools}:{os.environ['PATH']}", "LC_ALL": "C.UTF-8", "HOME": str(work), "BASE_PORT": str(base + MEMBERS_MAX),
                   "TMPDIR": str(folder), "COMETBFT": COMETBFT}
    if "--mqtt" in sys.argv:
        move_broker(tools, base + MEMBERS_MAX)
    if LIBRARIES:
        linked = " ".join(f"{library} -Wl,-rpath,{library.parent}" for library in LIBRARIES)
        for name in ("credimus", "credimus-client"):
            (folder / f"{name}.pc").write_text(f"Name: {name}\nDescription: as built\nVersion: 0\nCflags: -I{SOURCE.resolve()}/include\nLibs: {linked}\n")
        environment["PKG_CONFIG_PATH"] = str(folder)
    end = '[ -z "${up:-}" ] || { kill -TERM $up; wait $up; }\n'
    try:
        settle = SETTLE.replace("{ports}", " ".join(str(base + 1000 + i) for i in range(MEMBERS_MAX)))
        commands = [settle + as_typed(block, base) for block, _ in blocks]
        said, done = pages.run([*commands, end], work, environment, WATCHDOG_S * len(blocks), subprocess.STDOUT)
    finally:
        end_members(work)
    assert len(said) == len(blocks) + 1, f"the shell ended with {done.returncode} after {len(said) - 1} blocks:\n{done.stdout}"
    return [as_printed(pages.WAITING.sub("", text), base) for text in said[:-1]]

def blocks_of(page: pathlib.Path) -> list[tuple[str, str]]:
    """A row of a table of defences has a command, and then words that it prints."""
    text = page.read_text(encoding="utf-8")
    if page.name != "defences.md":
        return pages.BLOCKS.findall(text)
    rows = re.findall(r"^\|[^|]+\|[^|]+\| `([^`]+)` \|[^|`]*`([^`]+)`", text, re.M)
    assert len(rows) == text.count("\n| ") - 1, "each row but the heading has both"
    return pages.BLOCKS.findall(text) + [(f"{command}\n", f"...\n...{words}...\n...\n") for command, words in rows]

def check_page(path, *sequels):
    """The sequels go on with the group and the folder of the first page."""
    began = time.monotonic()
    blocks = [block for page in (path, *sequels) for block in blocks_of(page)]
    is_brief = COMETBFT or path.name in ("README.md", "defences.md", "input-formats.md", "spot-check.md", "group-spot-check.md",
                                         "track-record.md", "stations.md")
    assert blocks and (is_brief or any(is_python(block) for block, _ in blocks)), f"{path.name} has no Python"
    if PYTHON is None and not COMETBFT:
        assert "--write" not in sys.argv or not any(is_python(block) for block, _ in blocks), "writing the pages takes the Python module"
        blocks = [block for block in blocks if not is_python(block[0])]
    with tempfile.TemporaryDirectory(prefix="credimus-quickstart-") as name:
        said = run_page(blocks, pathlib.Path(name))
    differing = [number for number, (block, got) in enumerate(zip(blocks, said)) if not same(block[1], got)]
    if "--write" in sys.argv:
        texts = (got if number in differing else None for number, got in enumerate(said))
        for page in (path, *sequels):
            pages.write(page, texts)
    for number in differing:
        print(f"{path.name} says\n{blocks[number][1]}\nand this is printed:\n{said[number]}\nby\n{blocks[number][0]}")
    print(f"{path.name}: {len(blocks) - len(differing)} of {len(blocks)} blocks print what they should, {time.monotonic() - began:.1f} s")
    return not differing

def main():
    for tool in ("awk", "curl", "pgrep", "sed", "sha256sum"):
        if shutil.which(tool) is None:
            skips.skip(f"{tool} is not installed")
    check_comparison()
    if COMETBFT:
        sys.exit(0 if check_page(SOURCE / "docs" / "operate" / "cometbft.md") else 1)
    if "--readme" in sys.argv:
        sys.exit(0 if check_page(SOURCE / "README.md") else 1)
    if "--mqtt" in sys.argv:
        os.environ["PATH"] += ":/usr/sbin"
        skips.require(skips.missing(*BROKER))
        sys.exit(0 if check_page(SOURCE / "docs" / "use" / "stations.md") else 1)
    if LIBRARIES:
        sys.exit(0 if check_page(SOURCE / "docs" / "use" / "questions.md") else 1)
    sys.exit(0 if all([check_page(*(SOURCE / name for name in names)) for names in TUTORIALS]) else 1)

main()
