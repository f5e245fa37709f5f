"""What a user does with an installed wheel, and what could break because the program brings its own libraries.
try-wheel prepares the machine, and runs this."""

import http.server
import os
import re
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
from importlib.metadata import distribution
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
sys.path.append(str(SOURCE / "tests" / "docs"))
import pages

WATCHDOG_S = 300
UP = "credimus testnet up group"
# A user waits for the group's last line.
WAIT = " >up.log 2>&1 &\nuntil grep -qs running up.log || ! kill -0 $!; do sleep 0.1; done; cat up.log"
# The draw is random, and a few samples show that the models mostly miss one digit.
MISSED = re.compile(r"^<stdin>:\d+: UserWarning: .*(is mostly missed|are withheld)[:,] .*\n", re.MULTILINE)


def run(*words: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, capture_output=True, text=True, timeout=WATCHDOG_S, check=False)


def as_typed(block: str) -> str:
    if block.startswith(("import ", "from ")):
        return f"python3 - <<'END'\n{block}END"
    return block.rstrip("& \n") + WAIT if block.startswith(UP) else block


class InNewFolder(unittest.TestCase):
    def setUp(self) -> None:
        os.chdir(tempfile.mkdtemp(dir=Path.home()))

    def follow_pages(self, *names: str) -> None:
        shutil.copytree(f"{sys.prefix}/share/doc/credimus/examples", "examples")
        blocks = [block for name in names for block in pages.BLOCKS.findall((SOURCE / name).read_text())]
        blocks.append(("kill $!; wait $!; echo $?", "0\n"))
        said, _ = pages.run([as_typed(block) for block, _ in blocks], ".", os.environ, WATCHDOG_S, subprocess.STDOUT)
        for (block, expected), printed in zip(blocks, said, strict=True):
            steady = MISSED.sub("", pages.WAITING.sub("", printed))
            self.assertTrue(pages.same(expected, steady), f"{block}\nprinted\n{printed}")
        for port in range(8100, 8104):
            self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", port))


class Alone(InNewFolder):
    def test_the_user_is_ordinary_and_has_no_compiler(self) -> None:
        self.assertNotEqual(os.geteuid(), 0)
        self.assertFalse(any(map(shutil.which, ("cc", "gcc", "clang"))))

    def test_the_readme(self) -> None:
        self.follow_pages("README.md")

    def test_the_manual_pages_need_no_man(self) -> None:
        self.assertIsNone(shutil.which("man"))
        for page in "credimus-spot-check(1)", "credimus_verify(3)", "credimus-tables(5)":
            self.assertIn("\nDESCRIPTION\n", run("credimus", "help", page).stdout)

    def test_the_system_gives_only_glibc_and_zlib(self) -> None:
        for name in ("bin/credimus", "bin/credimus-lab", "bin/credimus-member", "libcredimus.so"):
            linked = run("ldd", str(distribution("credimus").locate_file(f"credimus/{name}"))).stdout
            foreign = set(re.findall(r"(\S+)\.so\S* => (?!.*/credimus\.libs/)", linked))
            self.assertEqual(foreign - {"libm", "libresolv", "libz"}, {"libc"})

    def test_licences_come_with_the_texts_that_they_cite(self) -> None:
        read = distribution("credimus").read_text
        self.assertIn("Frank Denis", read("licenses/libsodium23/copyright"))
        self.assertIn("LESSER GENERAL PUBLIC LICENSE", read("licenses/common-licenses/LGPL-3"))
        self.assertIn("apt-get source gmp=", read("licenses/SOURCES"))

    def test_public_suffixes_are_known_without_the_systems_list(self) -> None:
        self.assertFalse(Path("/usr/share/publicsuffix").exists())
        for name in "abc":
            Path(name).write_text(f"co.uk\nevil.co.uk\n{name}.example\n")
        done = run("credimus", "combine", *"abc", "--sandbox", "required")
        self.assertEqual(re.findall(r"^[^#\n]+", done.stdout, re.M), ["evil.co.uk"], done.stderr)

    def download_from(self, name: str) -> subprocess.CompletedProcess[str]:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(Path.home() / f"{name}.crt", Path.home() / f"{name}.key")
        server = http.server.HTTPServer(("127.0.0.1", 0), http.server.SimpleHTTPRequestHandler)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever).start()
        take = f"credimus import group/m0 https://localhost:{server.server_port}/list.txt --source s --sandbox required"
        return run("sh", "-c", f"mkdir {name}; cd {name}; {UP}{WAIT}; no_proxy=localhost {take}; kill $!; wait")

    def test_a_confined_download_trusts_the_systems_authorities_and_no_others(self) -> None:
        Path("list.txt").write_text("evil.example\nworse.example\n")
        done = self.download_from("trusted")
        self.assertIn("2 items accepted", done.stdout, done.stderr)
        self.assertRegex(self.download_from("unknown").stderr, "self.signed certificate")

    def test_setup_names_the_package_and_changes_nothing(self) -> None:
        for step in ("member alpha.example", "host", "invite beta", "join", "admit", "restore file", "undo host"):
            for root in ([], ["--root", "."]):
                done = run("credimus", "setup", *step.split(), *root)
                self.assertIn("install the Debian package", done.stderr)
                self.assertEqual((done.returncode, os.listdir()), (1, []))


class WithModels(InNewFolder):
    def test_both_python_pages(self) -> None:
        self.follow_pages("docs/clients/python.md", "docs/clients/models.md")


if __name__ == "__main__":
    unittest.main()
