"""Runs a test in a virtual environment into which pip has installed this checkout.

usage: installed.py [--with PACKAGE,...] TEST.py [SEED]

CREDIMUS is the binary. The environment is kept in its build folder.
"""

import fcntl
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "cluster"))
import skips

SOURCE = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("CREDIMUS", SOURCE / "build" / "credimus")).resolve().parent
FOLDER = BUILD / "tests" / "python" / "venv"


def last_change() -> float:
    """The built library stands for all of its sources."""
    files = [SOURCE / "pyproject.toml", *SOURCE.glob("python/**/*"), *BUILD.glob("src/**/libcredimus.so")]
    return max(file.stat().st_mtime for file in files if file.exists())


def python_with_module(*packages: str) -> Path | None:
    """None if pip cannot reach an index. A module or a package that does not install is an error."""
    FOLDER.parent.mkdir(parents=True, exist_ok=True)
    with FOLDER.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # several tests start at once
        return install(packages)


def install(packages: tuple[str, ...]) -> Path | None:
    python, stamp = FOLDER / "bin" / "python3", FOLDER / "installed"
    pip = [python, "-m", "pip", "install", "--quiet", "--no-compile"]
    if not stamp.exists():
        subprocess.run([sys.executable, "-m", "venv", FOLDER], check=True)
        if subprocess.run([*pip, "--retries", "1", "packaging"], check=False).returncode != 0:
            skips.skip_part("the Python module", "pip cannot reach an index")
            return None
    if not stamp.exists() or stamp.stat().st_mtime < last_change():
        subprocess.run([*pip, "--config-settings", "setup-args=-Dbuildtype=plain", SOURCE], check=True)
        stamp.touch()
    if packages:
        subprocess.run([*pip, *packages], check=True)
    return python


if __name__ == "__main__":
    wanted, test = (sys.argv[2].split(","), sys.argv[3:]) if sys.argv[1] == "--with" else ([], sys.argv[1:])
    if (found := python_with_module(*wanted)) is None:
        sys.exit(skips.SKIPPED)
    # pip has compiled nothing. What one test imports is compiled once, for all.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    os.execve(found, [found, *test], {**os.environ, "PYTHONPATH": str(SOURCE / "tests" / "cluster")})
