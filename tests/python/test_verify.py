"""Offline verification, against the certificate of the format vectors."""

import ctypes
import inspect
import json
import os
import re
import subprocess
import tempfile
import unittest
from datetime import datetime, timedelta, timezone
from functools import partial
from pathlib import Path
from unittest.mock import Mock, patch

import credimus
from cluster import dice
from credimus import InvalidCertificate, UnexpectedVerdict, _library
from installed import SOURCE

VECTORS = json.loads((SOURCE / "tests/vectors/formats/vectors.json").read_bytes())
GOOD, GENESIS = VECTORS["certificates"][0]["file"].encode(), VECTORS["genesis"]["json"].encode()
# That verdict is a pool's.
verify = partial(credimus.verify, allow_unpromised=True)


class Verify(unittest.TestCase):
    def test_a_good_certificate_yields_its_verdict(self) -> None:
        got = verify(GOOD, GENESIS)
        self.assertEqual((got.title, got.status, got.outcome), ("Is the lamp of Cape Mist lit?", "decided", "lit"))
        self.assertEqual((got.signers, got.members, got.flip_margin, got.value, got.is_open), (3, 4, 2, None, False))
        self.assertTrue(0.95 < got.probabilities["lit"] < 0.96)

    def test_with_a_trust_a_certificate_takes_one_call(self) -> None:
        trust, spy = credimus.Trust(GENESIS), Mock(wraps=_library.library)
        with patch("credimus._verify.library", spy), patch("credimus._trust.library", spy):
            self.assertEqual([verify(GOOD, trust).outcome for _ in range(2)], ["lit"] * 2)
            self.assertRaises(InvalidCertificate, verify, GOOD[:-20] + GOOD[-20:].swapcase(), trust)
        self.assertEqual([name for name, _, _ in spy.method_calls], ["credimus_rely"] * 3)

    def test_files_are_read_by_path_and_as_windows_saves_them(self) -> None:
        example = SOURCE / "examples" / "verify"
        verify(example / "answer.cert", str(example / "genesis.json"), expect="lit")
        for encoding in ("utf-8-sig", "utf-16"):
            verify(GOOD, GENESIS.decode().replace("\n", "\r\n").encode(encoding))
        self.assertRaisesRegex(TypeError, "as bytes", verify, GOOD.decode(), GENESIS)

    def test_each_requirement_is_met_or_missed(self) -> None:
        got = verify(GOOD, GENESIS)
        age, day = datetime.now(timezone.utc) - got.time, timedelta(days=1)
        for name, met, missed in [
            ("expect", "lit", "dark"), ("expect", "lit", ""), ("min_probability", 0.95, "0.96"), ("min_margin", 2, 3),
            ("threshold", "3/4", "9/10"), ("title", got.title, ""), ("question", got.question.upper(), "0" * 32),
        ]:  # fmt: skip
            with self.subTest(name):
                self.assertEqual(verify(GOOD, GENESIS, **{name: met}), got)
                self.assertRaises(UnexpectedVerdict, verify, GOOD, GENESIS, **{name: missed})
        self.assertRaisesRegex(UnexpectedVerdict, "no signed time", verify, GOOD, GENESIS, max_age=age + day)
        self.assertEqual(verify(GOOD, GENESIS, max_age=age + day, valid_only=True), got)
        self.assertRaises(UnexpectedVerdict, verify, GOOD, GENESIS, max_age=age - day, valid_only=True)

    def test_nonsense_never_becomes_a_weaker_requirement(self) -> None:
        self.assertRaisesRegex(ValueError, "genesis.json", verify, GOOD, GOOD)
        for name, value in [
            ("expect", "lit\0not"), ("min_margin", 1 << 32), ("min_margin", -1), ("min_probability", 95),
            ("min_probability", float("nan")), ("threshold", "1/2"), ("threshold", "0"), ("roster", b""),
            ("min_support", 1 << 32), ("topic", "threats\0not"), ("subject", "\0"),
        ]:  # fmt: skip
            with self.subTest(name, value=value):
                self.assertRaises(ValueError, verify, GOOD, GENESIS, **{name: value})

    def test_a_damaged_certificate_is_invalid(self) -> None:
        chance = dice()
        for file in (b"", GENESIS, GOOD[:-9], GOOD * 2000):
            self.assertRaises(InvalidCertificate, verify, file, GENESIS)
        for _ in range(300):
            file = bytearray(GOOD)
            file[chance.randrange(len(file))] ^= 1 << chance.randrange(8)
            is_newer = re.match(rb"credimus/certificate/[7-9]\n", file)
            self.assertRaises(credimus.NotChecked if is_newer else InvalidCertificate, verify, file, GENESIS)

    def test_the_structures_are_laid_out_as_in_the_header(self) -> None:
        claims = [f"CREDIMUS_GENESIS_SIZE == {_library.GENESIS_SIZE}"]
        constants = ("SCRATCH_SIZE", "NOT_CHECKED", "LIST", "MEMBERS_MAX", "HYPOTHESES_MAX", "TOTAL_MAX", "WEIGHT_ONE")
        constants += ("VALID_ONLY", "ALLOW_UNPROMISED", "ALLOW_PARTIAL", "ALLOW_BROKEN_BOUND")
        constants += ("TABLE", "TWO_HISTORIES", "NO_ANSWER", "UNREADABLE", "SPOT_JSON", "SPOT_HTML", "SPOT_TEXT_SIZE")
        claims += [f"CREDIMUS_{name} == {getattr(_library, name)}" for name in constants]
        for kind in (one for one in vars(_library).values() if hasattr(one, "_fields_")):
            claims.append(f"sizeof({kind.__doc__}) == {ctypes.sizeof(kind)}")
            claims += [f"offsetof({kind.__doc__}, {name}) == {getattr(kind, name).offset}" for name, _ in kind._fields_]
        with tempfile.NamedTemporaryFile("w", suffix=".c") as file:
            print(*(f'_Static_assert({claim}, "");' for claim in claims), sep="\n", file=file, flush=True)
            headers = [f"-include{path}" for path in SOURCE.glob("include/credimus/*.h")]
            subprocess.run(["cc", "-fsyntax-only", f"-I{SOURCE}/include", *headers, file.name], check=True)

    def test_the_module_has_the_version_of_the_program(self) -> None:
        said = subprocess.check_output([os.environ["CREDIMUS"], "--version"], text=True)
        self.assertEqual(f"credimus {credimus.__version__}\n", said)

    def test_the_module_is_typed_and_documented(self) -> None:
        self.assertTrue(Path(credimus.__file__).with_name("py.typed").exists())
        for name, thing in (vars(credimus) | dict(vars(credimus.Member))).items():
            if not name.startswith("_") and (inspect.isclass(thing) or inspect.isfunction(thing)):
                self.assertTrue(thing.__doc__, name)


unittest.main(argv=["verify"])
