"""A service keeps its demand on a jury while the group grows from three members, who tolerate no liar, to four."""

import unittest

from cluster import Cluster
from credimus import Ballots, InvalidCertificate, Member, Trust, UnexpectedVerdict, verify_table
from small import admit, ready

CLASSES, check = ["legit", "fraud"], unittest.TestCase()

with Cluster(3, engine="native") as cluster:
    ready(cluster, *cluster.members)
    first, *_ = members = [Member(member.directory) for member in cluster.members]
    for member in members:
        member.propose_topic("pay", CLASSES, kind="jury", one_in=20, ack="final")
    cluster.settle()
    for member in members:
        member.cast_votes("pay", ["a", "b"], Ballots.claimed(CLASSES, CLASSES, 90), ack="final")
    cluster.settle()
    trust, earlier, position = Trust(cluster.genesis), first.table_certificate("pay"), "0"
    admit(cluster, list(cluster.members))
    first.cast_votes("pay", ["signed by four"], Ballots.claimed(["legit"], CLASSES, 90), ack="final")

    for rows in 1, 1, 0:
        file = first.table_certificate("pay", position, limit=1, ballots=True)
        table = verify_table(file, trust, one_in=20, after=position, allow_partial=True)
        assert [[it.name for it in call] for call in table.jurors()] == [["m0", "m1", "m2"]] * rows
        assert (trust.epoch, table.caseload.missing) == (1, 0)
        position = table.until
    assert first.gate("pay", "b", trust, one_in=20).outcome == "fraud"
    check.assertRaises(UnexpectedVerdict, first.gate, "pay", "b", trust, one_in=21)
    check.assertRaises(InvalidCertificate, verify_table, earlier, trust, one_in=20)

    four = f"{cluster.directory}/four.json"
    cluster.run("roster", "save", cluster.members[0].directory, "--with-genesis", "-o", four)
    check.assertRaises(UnexpectedVerdict, first.gate, "pay", "b", Trust(four), one_in=20)
