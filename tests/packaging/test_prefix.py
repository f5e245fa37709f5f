"""`make install` honours PREFIX, LIBDIR and DESTDIR in a folder that was configured otherwise. The folder is that of a
tiny project, because the one under test must not be reconfigured; try-install does the same with the real one.

usage: test_prefix.py SOURCE_FOLDER
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

NOBODY = 65534
PROJECT = """project('tiny')
configure_file(output: 'prefix.h', configuration: {'PREFIX': get_option('prefix')}, install_dir: get_option('libdir'))
"""


def run(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, env={"PATH": os.environ["PATH"]}).strip()


def check_install(folder: Path, variables: list[str], prefix: str, libdir: str) -> None:
    with tempfile.TemporaryDirectory() as root:
        run("make", "-C", sys.argv[1], "install", "DEPS=no", f"BUILD={folder}/build", f"DESTDIR={root}", *variables)
        assert f"PREFIX {prefix}\n" in Path(root + prefix, libdir, "prefix.h").read_text(), variables


with tempfile.TemporaryDirectory() as name:
    project = Path(name)
    (project / "meson.build").write_text(PROJECT)
    run("meson", "setup", project / "build", project, "--prefix=/opt/first", "--libdir=lib64")
    owner = os.geteuid() or NOBODY
    run("chown", "-R", str(owner), project)
    multiarch = run("gcc", "-print-multiarch")
    check_install(project, ["PREFIX=/usr/local/"], "/usr/local", f"lib/{multiarch}" if multiarch else "lib64")
    check_install(project, ["LIBDIR=lib32"], "/opt/first", "lib32")
    assert {file.stat().st_uid for file in project.rglob("*")} == {owner}, "root left files in the build folder"
