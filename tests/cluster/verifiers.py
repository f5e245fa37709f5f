"""Certificates before all verifiers: the command, C on the library, the Python module, web/verify.js and the oracle.

Run it through tests/python/installed.py, which provides the module. Without node, the page's verifier is left out."""

import json
import subprocess
import sys
from pathlib import Path

import credimus
import skips
from cluster import Cluster, Member

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "oracle"))
import verifier

PAGE = """
import { readFileSync } from 'node:fs';
globalThis.crypto ??= (await import('node:crypto')).webcrypto;
const page = await import(process.argv[1]);
const [genesis, certificate] = process.argv.slice(2).map((path) => readFileSync(path));
const { ok, reason, result } = await page.verifyCertificate(certificate, await page.readGenesis(genesis.toString()));
const heads = result?.roster.heads;
console.log(JSON.stringify(ok ? [heads, result.entries.length, page.smallGroup(heads)] : reason));
"""


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def example_program(cluster: Cluster) -> Path:
    program = Path(cluster.directory, "verify")
    library = Path(cluster.binary).resolve().parent / "src" / "engine" / "verify" / "library"
    if not program.exists():
        source = ROOT / "examples" / "verify" / "verify.c"
        linking = f"-L{library}", f"-Wl,-rpath,{library}", "-lcredimus"
        output_of("cc", source, f"-I{ROOT}/include", *linking, "-o", program)
    return program


def verified_list(cluster: Cluster, member: Member, subject: str) -> tuple[int, set[str]]:
    """The number of members and the listed subjects, which must include this one, from the first genesis."""
    file, single = Path(cluster.directory, "list.cert"), Path(cluster.directory, "subject.cert")
    cluster.run("certificate", member.directory, "--topic", "threats", "-o", str(file))
    cluster.run("certificate", member.directory, "--topic", "threats", subject, "-o", str(single))
    shown = json.loads(cluster.run("verify", str(file), "--genesis", cluster.genesis, "--json"))
    members, warning = shown["members"], shown.get("small_group")
    assert (warning is not None) == (members < 4), shown
    assert (warning or "") in cluster.run("verify", str(single), "--genesis", cluster.genesis)
    assert f"of {members} signed" in output_of(example_program(cluster), single, cluster.genesis, "malicious")
    claim = credimus.verify_list(file, cluster.genesis)
    assert (claim.members, len(claim.entries), claim.small_group) == (members, shown["entries"], warning), claim
    roster = verifier.trust(Path(cluster.genesis).read_text(encoding="utf-8"))
    whole, one = (verifier.verify(path.read_bytes(), roster) for path in (file, single))
    assert (len(whole.signed.roster.members), whole.witnesses()) == (members, shown["witnesses"]), shown
    assert one.subject == subject and whole.place(subject) == "listed"
    if skips.can_try("the page's verifier", skips.missing("node")):
        said = output_of("node", "--input-type=module", "-e", PAGE, ROOT / "web" / "verify.js", cluster.genesis, file)
        assert json.loads(said) == [members, shown["entries"], warning], said
    return members, {entry.subject for entry in claim.entries if entry.outcome == "malicious"}
