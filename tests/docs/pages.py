"""Pages of docs/ that are run: the commands of their sh blocks, in order, in one shell, and the text block that stands right below one is
what it has to print."""
import re
import shutil
import subprocess

BLOCKS = re.compile(r"```(?:sh|python)\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.S)
MARK = "@@ end of a block @@"
WAITING = re.compile(r"^credimus [a-z ]+: waiting for .*\n", re.MULTILINE)  # only a slow machine prints these
# What differs from run to run, and what stands for it in the comparison.
VARIES = [
    (re.compile(r"\t"), "  "),
    (re.compile(r"[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}"), "UUID"),
    (re.compile(r"\b[0-9a-f]{16,64}\b"), "HEX"),
    (re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z"), "TIME"),
    (re.compile(r"\b(height|height is|view|certified|certified is|batch|log of|for) \d+"), r"\1 N"),
    (re.compile(r"\b\d+ (bytes|ms|s)\b"), r"N \1"),
    (re.compile(r"signed by \d+ of (\d+) members \((\d+) needed\), \d+ % of the weight:.*"), r"signed by \1, \2 needed"),
]


def plain(text):
    """Without what varies, without blanks at the ends of lines."""
    for pattern, name in VARIES:
        text = pattern.sub(name, text)
    return "".join(line.rstrip() + "\n" for line in text.splitlines())


def same(said, printed):
    """Whether the page says what was printed."""
    pattern = ""
    for line in plain(said).splitlines():
        if line.strip() == "...":
            pattern += r"(?:.*\n)*?"
        else:
            pattern += ".*".join(re.escape(part) for part in line.split("...")) + r"\n"
    return re.fullmatch(pattern, plain(printed)) is not None


def run(commands, work, environment, timeout, stderr=subprocess.PIPE):
    """What each of the commands printed, as far as it got, and the process."""
    script = f"\necho '{MARK}'\n".join(commands)
    done = subprocess.run([shutil.which("sh"), "-u", "-c", script], cwd=work, env=environment, stdout=subprocess.PIPE, stderr=stderr,
                          text=True, encoding="utf-8", timeout=timeout, check=False)
    return done.stdout.split(MARK + "\n"), done


def write(path, texts):
    """Puts the texts below the blocks of the page; None leaves the one that is there."""
    replies = iter(texts)
    path.write_text(BLOCKS.sub(lambda match: _written(match, next(replies)), path.read_text(encoding="utf-8")), encoding="utf-8")


def _written(match, text):
    if text is None:
        return match.group(0)
    block = f"{match.group(0).split()[0]}\n{match.group(1)}```\n"
    return block + (f"\n```text\n{text}```\n" if text else "")
