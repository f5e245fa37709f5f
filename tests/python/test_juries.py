"""A calibrated jury of seven real members, from arrays to the verified table."""

import socket
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from functools import partial
from unittest.mock import patch

import numpy as np
import pandas as pd

import predictions
from cluster import Cluster, dice
from credimus import (
    Ballots,
    Calibration,
    InvalidCertificate,
    Jury,
    Member,
    Refused,
    Trust,
    UnexpectedVerdict,
    combine,
    follow,
    verify,
    verify_table,
)
from credimus._recent_check import JuryProofs

chance = np.random.default_rng(dice().getrandbits(64))
KNOWN = 1000
RECORD = Calibration([[1, 0]] * 99, [False] * 99, [False, True])


def adopt(topic: str, hypotheses: object, **terms: object) -> None:
    for member in members[:6]:
        member.propose_topic(topic, hypotheses, kind="jury", one_in=20, window=3600, **terms)
    cluster.settle()


class Juries(unittest.TestCase):
    def test_arrays_members_and_the_command_give_one_table(self) -> None:
        for number, table in enumerate(predictions.tables(chance, "satellite.csv")):
            adopt(topic := f"models-{number}", table.classes[::-1])
            subjects = pd.Index([f"q{i:05}" for i in range(len(table.truth))], name="id")
            truth = pd.Series(np.array(table.classes)[table.truth], subjects, name="truth")[:KNOWN]
            frames = [pd.DataFrame(scores, subjects, table.classes) for scores in table.scores]
            ballots = [Calibration(frame[:KNOWN], truth).ballots(frame[KNOWN:]) for frame in frames]
            for member, its in zip(members, ballots, strict=True):
                self.assertEqual(member.cast_votes(topic, subjects[KNOWN:], its, ack="final").accepted, len(its))
            cluster.settle()
            certified = verify_table(first.table_certificate(topic), cluster.genesis, topic=topic, one_in=20, after=0)
            rows = pd.DataFrame(combine(ballots, 20, subjects=subjects[KNOWN:]))
            pd.testing.assert_frame_equal(pd.DataFrame(certified).sort_values("subject", ignore_index=True), rows)
            self.assertTrue(0.2 < np.mean(rows.status == "decided") < 0.9)
            answers, *files = (f"{cluster.directory}/{name}.csv" for name in ("truth", *"abcdefg"))
            for frame, file in zip((truth, *frames), (answers, *files), strict=True):
                frame.to_csv(file)
            command = [cluster.binary, "combine", *files, "--answers", answers, "--one-in", "20", "--scores", "logits"]
            self.assertEqual(subprocess.check_output(command, text=True), rows.to_csv(index=False))

    def test_a_gate_waits_for_a_verified_verdict_and_gives_up_in_time(self) -> None:
        adopt("door", [False, True])
        gate, ballots = partial(first.gate, "door", genesis=cluster.genesis), RECORD.ballots([[0, 1], [0.5, 0.5]])
        self.assertRaisesRegex(TimeoutError, "no verdict within 0.1 s", gate, 1, timeout=0.1)
        self.assertRaisesRegex(ValueError, "never says 'pass'", gate, 1, expect="pass")
        self.assertRaises(TypeError, gate, 1, onein=20)
        self.assertRaises(FileNotFoundError, first.gate, "door", 1, "nowhere.json")
        self.assertRaises(Refused, first.gate, "dor", 1, cluster.genesis)
        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(gate, 1, expect=True, one_in=20, timeout=600)
            for member in members:
                self.assertFalse(waiting.done())
                member.cast_votes("door", [1, 2], ballots)
            self.assertEqual(waiting.result().outcome, "True")
        for case, demands in (1, {"expect": False}), (1, {"one_in": 1000}), (2, {}):
            self.assertRaises(UnexpectedVerdict, gate, case, **demands)
        self.assertRaisesRegex(UnexpectedVerdict, "no final verdict", gate, 2, one_in=20)
        another = first.certificate(waiting.result().question), "2", JuryProofs(first.table_certificate("door")), {}
        with patch("credimus._gate.await_answer", return_value=another):
            self.assertRaises(UnexpectedVerdict, gate, 2)
        self.assertRaises(TimeoutError, list, first.verdicts(topic="door", follow=True, timeout=0.1))
        with socket.create_server(("127.0.0.1", 0)) as mute:
            silent = Member(f"http://127.0.0.1:{mute.getsockname()[1]}", timeout=86400)
            self.assertRaises(TimeoutError, silent.gate, "door", 1, cluster.genesis, timeout=0.1)
            with follow([silent], cluster.genesis, timeout=0.1) as updates:
                self.assertRaises(TimeoutError, next, updates)
        with patch("credimus._connection.Connection._read", lambda *_: trickled.wait()):
            self.addCleanup((trickled := threading.Event()).set)
            self.assertRaisesRegex(TimeoutError, "no verdict within", gate, 1, timeout=0.1)

    def test_a_token_for_one_jury_is_enough(self) -> None:
        adopt("own", [False, True])
        home = cluster.members[0]
        token = cluster.run("token", "add", home.directory, "own", "--role", "write", "--topics", "own").strip()
        limited = Member(f"http://{home.config['api']}", token=token)
        for member in (limited, *members[1:]):
            member.cast_votes("own", [1], RECORD.ballots([[0, 1]]))
        self.assertEqual(limited.gate("own", 1, cluster.genesis, expect=True).outcome, "True")
        self.assertEqual([change.subject for change in limited.verdicts(topic="own")], ["1"])
        self.assertEqual([change.topic for change in limited.verdicts()], ["own"])
        self.assertEqual(list(limited.verdicts(limited.position())), [])
        self.assertRaises(Refused, list, limited.verdicts(topic="threats"))

    def test_asking_warns_of_a_second_question(self) -> None:
        ask = partial(first.ask, "Worn?", ["yes", "no"], subject="pump", one_in=99)
        self.assertWarnsRegex(UserWarning, ask()[:12], ask, deadline=60)

    def test_cases_and_tables_meet_requirements_or_are_refused(self) -> None:
        adopt("mail", np.array([False, True]))
        subjects, ballots = [107, "0107", "é=A"], RECORD.ballots([[0, 1], [0.5, 0.5], [1, 0]])
        sent = first.cast_votes("mail", subjects, RECORD.ballots([[0, 1], [0.5, 0.5], [np.nan, 0]]), ack="final")
        self.assertEqual((sent.accepted, sent.unreadable), (2, ("é=A",)))
        self.assertIn("still takes ballots", first.read_subject("mail", "107").explain())
        first.cast_vote("mail", "é=A", *ballots[2])
        for member in members[1:]:
            member.cast_votes("mail", subjects, ballots, ack="final")
        cluster.settle()
        second_day = "mail", ["new", *subjects], RECORD.ballots([[1, 0]] * 4)
        with self.assertRaisesRegex(Refused, r"2 differ .*keep_earlier=True.*DUPLICATE_OBSERVATION"):
            first.cast_votes(*second_day)
        again = first.cast_votes(*second_day, keep_earlier=True)
        self.assertEqual((again.accepted, again.duplicates + again.late, again.different), (1, 3, 2))

        trust, belief = Trust(cluster.genesis), first.read_subject("mail", "107")
        single, whole = first.certificate(belief.question), first.table_certificate("mail")
        verdict = verify(single, trust, topic="mail", subject="107", expect="True", one_in=20)
        self.assertEqual((verdict.jury, verdict.probabilities), (Jury(20, False, 40, 7), {}))
        self.assertEqual((verdict.jury, verdict.explain()), (belief.jury, belief.explain()))
        head = verify_table(first.table_certificate("mail", limit=2), trust, allow_partial=True)
        tail = verify_table(rest := first.table_certificate("mail", head.until), trust, after=head.until)
        self.assertEqual(
            [row[::2] for row in (*head, *tail)], [("107", "True", 7), ("0107", None, 7), ("é=A", "False", 7)]
        )
        self.assertEqual(len(verify_table(first.table_certificate("mail", tail.until), trust, after=tail.until)), 0)
        yesterday = datetime.now(timezone.utc) - timedelta(days=1)
        self.assertEqual(len(verify_table(first.table_certificate("mail", yesterday), trust)), 3)

        undecided = first.certificate(first.read_subject("mail", "0107").question)
        for check, file, wanted in [
            (verify, single, {"one_in": 21}), (verify, single, {"min_probability": 0.1}), (verify, whole, {}),
            (verify, undecided, {"one_in": 20}), (verify_table, single, {}), (verify_table, rest, {"after": 0}),
            (verify_table, whole, {"one_in": 21}), (verify_table, whole, {"topic": "other"}),
            (verify_table, whole, {"after": "0\0"}), (verify_table, whole, {"max_age": -60}),
        ]:  # fmt: skip
            self.assertRaises(UnexpectedVerdict, check, file, trust, **wanted)
        self.assertRaises(ValueError, verify_table, whole, trust, one_in=1 << 32)
        (row,) = (line for line in whole.splitlines(keepends=True) if line.startswith(b"case 107"))
        for forged in (b"", row * 2, row.replace(b"\t1\t", b"\t0\t")):
            self.assertRaises(InvalidCertificate, verify_table, whole.replace(row, forged), trust)

    def test_drifted_ballots_are_cast_only_for_checkers(self) -> None:
        adopt("drifting", [False, True])
        adopt("watched", [False, True], checkers=["m0"])
        with self.assertWarnsRegex(UserWarning, "unlike the known ones"):
            ballots = RECORD.ballots([[0, 1]] * 200)
        with self.assertRaisesRegex(ValueError, "nothing was cast.*despite_drift=True"):
            first.cast_votes("drifting", range(200), ballots)
        self.assertEqual((first.cast_votes("watched", range(200), ballots).accepted, set(ballots.odds)), (200, {1}))

    @patch("credimus._casting.PORTION", 1)
    def test_a_busy_member_and_a_case_just_sealed_stop_no_table(self) -> None:
        adopt("busy", [False, True])
        sealed = {"error": "QUESTION_CLOSED", "accepted": 1, "duplicates": 0, "ack": "committed", "refused": 1}
        fetch, troubles = first._connection.fetch, [{"error": "BUSY"}, sealed]

        def troubled(path: str, *more: object) -> bytes:
            if path == "/v1/evidence" and "dry_run" not in str(more[0]) and troubles:
                raise Refused(troubles.pop(0))
            return fetch(path, *more)

        with patch.object(first._connection, "fetch", troubled):
            sent = first.cast_votes("busy", range(3), RECORD.ballots([[1, 0]] * 3))
            self.assertEqual((sent.accepted, sent.refused), (3, 1))
            troubles.append(sealed | {"error": "STATE_FULL"})
            self.assertRaises(Refused, first.cast_votes, "busy", [3], RECORD.ballots([[1, 0]]))

    @patch("credimus._casting.PORTION", 1)
    def test_nothing_is_sent_of_a_table_that_does_not_fit(self) -> None:
        adopt("rare", [False, True], by_class=True)
        scores = [[1, 0], [0, 1]]
        few, good = (
            Calibration(scores * n, [0, 1] * n, [False, True], by_class=True).ballots(scores) for n in (48, 49)
        )
        for words, topic, subjects, ballots in [
            ("not a calibrated jury", "threats", ["a", "b"], good),
            ("by_class=True", "rare", ["a", "b"], RECORD.ballots(scores)),
            ("48 known answers in each.*at least 49", "rare", ["a", "b"], few),
            ("'no', 'yes', but the jury", "rare", ["a"], Ballots.claimed(["no"], ["no", "yes"])),
            ("2 cases, but subjects has 1", "rare", ["a"], good),
            ("both 'a'", "rare", ["a", "a"], good),
            *((r"subjects\[1\]", "rare", ["a", bad], good) for bad in ("", "b\n", "é" * 201, 7.0, None)),
        ]:
            self.assertRaisesRegex(ValueError, words, first.cast_votes, topic, subjects, ballots)
        self.assertRaisesRegex(TypeError, "Calibration", first.cast_votes, "rare", ["a", "b"], scores)
        self.assertRaisesRegex(Refused, "odds", first.cast_vote, "rare", "a", True)
        self.assertEqual(first.cast_votes("rare", ["a", "b"], good).accepted, 2)


with Cluster(7) as cluster:
    members = [Member(member.directory) for member in cluster.members]
    first = members[0]
    assert unittest.main(argv=["juries"], exit=False).result.wasSuccessful()
