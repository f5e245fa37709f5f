"""Receipts and certificates of a real group that gains a member (epoch 1) and then replaces the key of m0 (epoch 2)."""

import unittest

from cluster import Cluster, dice
from credimus import InvalidCertificate, InvalidReceipt, Member, Signer, verify, verify_receipt
from installed import SOURCE
from roster import handed_over, in_epoch, rotate
from test_members import add


class AcrossEpochs(unittest.TestCase):
    def test_each_receipt_names_its_signer_and_the_epochs_of_the_key(self) -> None:
        for receipt, signer in [
            (by_old_key, Signer(0, "m0", 0, 1, is_current=False)),
            (by_new_key, Signer(0, "m0", 2, 2, is_current=True)),
            (by_newcomer, Signer(4, "newcomer", 1, 2, is_current=True)),
        ]:
            self.assertEqual(verify_receipt(*receipt, cluster.genesis, handovers), signer)
            self.assertRaises(InvalidReceipt, verify_receipt, receipt[0], b"another entry", cluster.genesis, handovers)

    def test_a_later_key_or_a_vacant_place_needs_its_handover(self) -> None:
        verify_receipt(*by_old_key, cluster.genesis)
        self.assertRaisesRegex(InvalidReceipt, "signature", verify_receipt, *by_new_key, cluster.genesis, handovers[:1])
        self.assertRaisesRegex(InvalidReceipt, "member", verify_receipt, *by_newcomer, cluster.genesis)

    def test_handovers_that_are_forged_or_out_of_order_are_refused(self) -> None:
        chance, chains = dice(), [handovers[1:], handovers[::-1], handovers * 2, [b""]]
        for _ in range(100):
            chains.append([bytearray(handover) for handover in handovers])
            forged = chance.choice(chains[-1])
            forged[chance.randrange(len(forged))] ^= 1 << chance.randrange(8)
        for chain in chains:
            for receipt in (by_old_key, by_new_key):
                self.assertRaises(InvalidReceipt, verify_receipt, *receipt, cluster.genesis, chain)

    def test_a_pinned_roster_refuses_certificates_from_before_it(self) -> None:
        roster = f"{cluster.directory}/roster"
        cluster.run("roster", "save", cluster.members[0].directory, "-o", roster)
        self.assertEqual(
            verify(first.certificate(question), cluster.genesis, roster=roster, valid_only=True).members, 5
        )
        self.assertIsNone(verify(old_certificate, cluster.genesis, valid_only=True).outcome)
        self.assertRaises(InvalidCertificate, verify, old_certificate, cluster.genesis, roster=roster)

    def test_a_certificate_of_another_group_is_called_so(self) -> None:
        other = SOURCE / "examples/verify/genesis.json"
        foreign = "valid: it belongs to another group$"
        self.assertRaisesRegex(InvalidCertificate, foreign, verify, first.certificate(question), other)


with Cluster(4, vacant=1) as cluster:
    first = Member(cluster.members[0].directory)
    question, still_open = (first.ask(title, ["yes", "no"], evidence="own") for title in ("Closed?", "Open?"))
    first.close_question(question, ack="final")
    by_old_key, old_certificate = first.receipt(question), first.certificate(question)
    first.tell(still_open, "something to catch up with", llr=1)
    add(cluster, still_open)
    rotate(cluster, cluster.members[0], cluster.members, 1)
    in_epoch(cluster, cluster.members, 2)
    first.close_question(still_open, ack="final")
    cluster.settle()
    by_new_key, by_newcomer = first.receipt(question), Member(cluster.members[4].directory).receipt(question)
    handed_over(cluster, cluster.members[:1], 2)
    handovers = first.handovers()
    assert unittest.main(argv=["receipts"], exit=False).result.wasSuccessful()
