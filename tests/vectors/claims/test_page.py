"""Holds docs/clients/formats.md to its word. The verifier that was written from it must give every answer that the
product gives, and the page's examples must be what the files in examples/certificates say.

environment: CREDIMUS (the binary), CLAIMS (what the oracle wrote)
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import textwrap
import unittest
from dataclasses import replace
from fractions import Fraction
from pathlib import Path

ROOT = Path(__file__).parents[3]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "oracle"))
import cbor
import verifier
from readers import Refused, unbase64

PAGE = (ROOT / "docs" / "clients" / "formats.md").read_text(encoding="utf-8")
EXAMPLES = ROOT / "examples" / "certificates"
FILES = {path.name: path.read_bytes() for path in EXAMPLES.iterdir()}
ROSTER = verifier.trust(FILES["genesis.json"].decode())


def notation(value: object) -> str:
    if isinstance(value, list):
        return f"[{', '.join(map(notation, value))}]"
    return f"h'{value[:4].hex()}'" if isinstance(value, bytes) else json.dumps(value)


def as_shown(file: str) -> str:
    """With records decoded, and hashes and signatures cut short."""
    kinds = "belief|topic|state|parameters|member"
    file = re.sub(rf"(?m)^({kinds}) (.*)", lambda it: f"{it[1]} {notation(cbor.decode(unbase64(it[2])))}", file)
    file = re.sub(r"(?m)^later (.*)\n", lambda it: f"later {unbase64(it[1]).decode()}", file)
    return re.sub(r"[A-Za-z0-9+/]{43,}=", lambda it: notation(unbase64(it[0])), file)


def answer_to(file: bytes, roster: verifier.Roster) -> tuple[str, verifier.Claim | None]:
    try:
        return "valid", verifier.verify(file, roster)
    except Refused:
        return "invalid", None
    except verifier.NotChecked:
        return "not checked", None


def command_says(file: bytes) -> str:
    with tempfile.NamedTemporaryFile(buffering=0) as saved:
        saved.write(file)
        command = [os.environ["CREDIMUS"], "verify", saved.name, "--genesis", EXAMPLES / "genesis.json", "--valid-only"]
        status = subprocess.run(command, capture_output=True, check=False).returncode
    return ["valid", "invalid", "not checked"][status]


class Page(unittest.TestCase):
    def test_each_claim_gets_its_answer(self) -> None:
        claims = json.loads(Path(os.environ["CLAIMS"]).read_bytes())
        # Its 774 signatures would take seconds in plain Python.
        cases = claims["cases"] + claims["dockets"] + claims["tracks"] + claims["stakes"]
        for case in (case for case in cases if case["about"] != "258 handovers"):
            with self.subTest(case["about"]):
                answer, claim = answer_to(case["file"].encode(), verifier.trust(claims["genesis"], case["roster"]))
                self.assertEqual(answer, {"holds": "valid", "unexpected": "valid"}.get(case["answer"], case["answer"]))
                if wanted := case.get("listing", case).get("witnesses"):
                    self.assertEqual(claim.witnesses(), wanted)
                if "promise" in case:
                    self.assertEqual(claim.kept(), case["promise"]["kept"])
                if "caseload" in case:
                    self.assertEqual(claim.caseload, case["caseload"])
                if "late" in case:
                    self.assertEqual(claim.late, case["late"])
                if "capped" in case:
                    self.assertEqual(claim.capped(), case["capped"])
                for subject, place, _ in case.get("probes", []):
                    self.assertEqual(claim.place(subject), place, subject)

    def test_each_spot_check_gets_its_answer(self) -> None:
        claims = json.loads(Path(os.environ["CLAIMS"]).read_bytes())
        self.assertEqual({case.get("finding") for case in claims["checks"]}, {None, "kept", "unclear", "broken"})
        for case in claims["checks"]:
            answer, _ = answer_to(case["file"].encode(), verifier.trust(claims["genesis"]))
            self.assertEqual(answer, "valid" if case["answer"] == "holds" else "invalid", case["about"])

    def test_each_report_gets_its_answer(self) -> None:
        claims = json.loads(Path(os.environ["CLAIMS"]).read_bytes())
        for case in claims["reports"]:
            with self.subTest(case["about"]):
                answer, claim = answer_to(case["file"].encode(), verifier.trust(claims["genesis"], case["roster"]))
                self.assertEqual(answer, {"holds": "valid", "unexpected": "valid"}.get(case["answer"], case["answer"]))
                if case["answer"] == "holds":
                    self.assertEqual(claim.author, case["name"])

    def test_the_examples_are_the_files(self) -> None:
        shown = re.findall(r"(?m)^`([a-z]+\.(?:cert|delta))` .*\n\n((?:    .*\n|\n)+)", PAGE)
        self.assertEqual({name for name, _ in shown}, FILES.keys() - {"README.md", "genesis.json"})
        for name, block in shown:
            parts = [" ".join(part.split()) for part in textwrap.dedent(block).split("\n...\n")]
            whole = " ".join(as_shown(FILES[name].decode()).split())
            self.assertTrue(re.fullmatch(".+".join(map(re.escape, parts)), whole), f"{name} is\n{whole}")

    def test_the_examples_say_what_the_page_says(self) -> None:
        names = "list.cert", "subject.cert", "absent.cert"
        before, subject, absence = (verifier.verify(FILES[name], ROSTER) for name in names)
        after = verifier.apply(FILES["list.delta"], ROSTER, before)
        self.assertEqual((before.witnesses(), subject.witnesses(), subject.height), (3, 3, before.height))
        self.assertEqual((subject.kind, absence.kind, absence.subject), ("subject", "absence", "www.ok.ads.example"))
        probes = ["192.0.2.7", "198.51.100.1", "ads.example", "www.ads.example", "www.ok.ads.example"]
        self.assertEqual([it for it in probes if before.place(it) == "listed"], probes[1:4])
        self.assertEqual([it for it in probes if after.place(it) == "listed"], [probes[0], *probes[2:4]])
        for base, raised in re.findall(r"(\d+/\d+) gives (\d+/\d+)", PAGE):
            self.assertEqual(verifier.raised(Fraction(base)), Fraction(raised))

    def test_the_released_example_of_rules_5_still_holds(self) -> None:
        folder = ROOT / "examples" / "verify"
        roster = verifier.trust((folder / "list-genesis.json").read_text(encoding="utf-8"))
        claim = verifier.verify((folder / "list.cert").read_bytes(), roster)
        self.assertEqual([*map(claim.place, claim.entries), claim.witnesses()], ["disputed", "listed", "listed", None])

    def test_a_delta_that_does_not_fit_is_refused(self) -> None:
        delta, copy = FILES["list.delta"], verifier.verify(FILES["list.cert"], ROSTER)
        entry, gone = delta.splitlines(keepends=True)[2:4]
        for changed, to in [
            (delta.replace(gone, b""), copy), (delta.replace(entry + gone, gone + entry), copy),
            (delta.replace(b"by=3", b"by=4"), copy), (delta.replace(b"since 10", b"since 11"), copy), (delta, None),
            (delta, replace(copy, topic=replace(copy.topic, name="spam"))), (FILES["list.cert"], copy),
        ]:  # fmt: skip
            self.assertRaises(Refused, verifier.apply, changed, ROSTER, to)

    def test_unsigned_lines_are_judged_as_by_the_command(self) -> None:
        head, note = FILES["subject.cert"].decode().split("\n\n", 1)
        head, zeros = head[: head.index("later ")], "AAAA" * 16384
        for answer, later, signature in [
            ("valid", f"later {zeros}\n", ""), ("invalid", f"later {zeros}AA==\n", ""), ("invalid", "later \n", ""),
            ("invalid", "later AB==\n", ""), ("invalid", "later Zm91bmQg\n", ""), ("invalid", "other AA==\n", ""),
            ("valid", "", "— stranger AAAAAAA=\n"), ("invalid", "", "— stranger AAAAAA==\n"),
            ("invalid", "", "— a+b AAAAAAA=\n"), ("invalid", "", "- stranger AAAAAAA=\n"), ("invalid", "", "\n"),
            ("invalid", "", note.splitlines(keepends=True)[-1]), ("valid", "", note.splitlines()[-1][:-4] + "\n"),
        ]:  # fmt: skip
            file = f"{head}{later}\n{note}{signature}".encode()
            self.assertEqual((answer_to(file, ROSTER)[0], command_says(file)), (answer, answer), later[:20] + signature)


unittest.main()
