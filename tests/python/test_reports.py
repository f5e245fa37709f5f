"""Proofs of single reports, from a real member."""

import hashlib
import unittest
from decimal import Decimal

from cluster import Cluster
from credimus import Error, InvalidCertificate, Member, UnexpectedVerdict, verify, verify_report
from installed import SOURCE

CONTENT = b'{"celsius": 91}'
ODD = "heat & 100% \u00e4+?"


class Proofs(unittest.TestCase):
    def test_a_proof_says_what_was_told(self) -> None:
        report = verify_report(proof, cluster.genesis, question=question, observation=ODD, author="m3", content=CONTENT)
        self.assertEqual((report.author, report.loglik, report.value), (3, (Decimal("-1.5"),), None))
        self.assertEqual(report.content, hashlib.sha256(CONTENT).hexdigest())

    def test_each_item_of_the_evidence_has_its_proof(self) -> None:
        evidence = list(reader.evidence(question))
        self.assertEqual(len(evidence), 2)
        for said in evidence:
            report = verify_report(reader.report_certificate(question, said), cluster.genesis)
            found = report.author, report.observation, report.clock.seq, report.item_index
            self.assertEqual(found, (said.member, said.observation, said.seq, said.index))

    def test_another_report_is_unexpected(self) -> None:
        for demand in {"author": "m2"}, {"observation": "heat"}, {"question": "0" * 32}, {"content": b""}:
            self.assertRaises(UnexpectedVerdict, verify_report, proof, cluster.genesis, **demand)

    def test_a_report_and_a_verdict_never_pass_for_each_other(self) -> None:
        self.assertRaises(UnexpectedVerdict, verify, proof, cluster.genesis)
        self.assertRaises(UnexpectedVerdict, verify_report, reader.certificate(question), cluster.genesis)

    def test_a_proof_without_any_one_line_or_of_another_group_is_invalid(self) -> None:
        lines = proof[: proof.index(b"\n\n")].split(b"\n")
        for line in lines:
            self.assertRaises(InvalidCertificate, verify_report, proof.replace(line + b"\n", b"", 1), cluster.genesis)
        self.assertRaises(InvalidCertificate, verify_report, proof, SOURCE / "examples/verify/genesis.json")

    def test_what_was_not_reported_has_no_proof(self) -> None:
        for author, observation in (2, ODD), (3, "heat"), (3, None), (9, ODD), (-1, ODD):
            self.assertRaises(Error, reader.report_certificate, question, author, observation)


with Cluster(4) as cluster:
    reader, author = Member(cluster.members[0].directory), Member(cluster.members[3].directory)
    question = author.ask("Is the pump worn?", ["worn", "sound"], evidence="own")
    author.tell(question, ODD, llr="-1.5", content=CONTENT)
    author.tell(question, "flow", loglik={"sound": -0.1 / 3, "worn": 0.0}, round=True, ack="final")
    cluster.settle()
    proof = reader.report_certificate(question, 3, ODD)
    assert unittest.main(argv=["reports"], exit=False).result.wasSuccessful()
