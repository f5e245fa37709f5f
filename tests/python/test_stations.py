"""Stations, a checker and a consumer in a topic of questions, on four real members."""

import math
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from unittest import mock

import pandas as pd

from cluster import WATCHDOG_S, Cluster
from credimus import Member, Refused, Roles, UnexpectedVerdict, verify, verify_table

NAMES = ["worn", "sound"]


class Stations(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = Cluster(4).__enter__()
        cls.addClassCleanup(cls.cluster.__exit__, None, None, None)
        cls.members, cls.genesis = [Member(it.directory) for it in cls.cluster.members], cls.cluster.genesis

    def adopt(self, topic: str, **terms: object) -> None:
        for member in self.members[:3]:
            member.propose_topic(
                topic,
                *[NAMES][: terms.get("kind") != "series"],
                **terms or {"kind": "question", "one_in": 20, "checker": "m0"},
            )
        self.cluster.wait_until(lambda: all(topic in it.topics() for it in self.members), "the topic is adopted")

    def all_find_worn(self, topic: str, subjects: list[str]) -> None:
        """Each in another form, and half of them the other way round."""
        forms = [
            ([{"sound": -math.inf, "worn": 1000}], {}), (pd.DataFrame({"sound": [-9.0], "worn": [0.0]}), {}),
            ([[0.1 + 0.2, -9]], {"hypotheses": NAMES}), ([[-9, 0]], {"hypotheses": NAMES[::-1]}),
        ]  # fmt: skip
        for member, (one, more) in zip(self.members, forms, strict=True):
            rows = one * len(subjects) if isinstance(one, list) else pd.concat([one] * len(subjects))
            self.assertEqual(member.tell_questions(topic, subjects, rows, **more, ack="final").accepted, len(subjects))
        self.cluster.settle()

    def show_the_rival(self, topic: str, subjects: list[str]) -> None:
        for member in self.members:
            member.tell_questions(topic, subjects, [{"worn": -9, "sound": 0}] * len(subjects), ack="final")
        self.cluster.settle()
        for checker in self.members[: 2 if topic == "halls" else 1]:
            checker.answer(topic, dict.fromkeys(subjects, "sound"), ack="final")

    def test_answers_earn_verdicts_that_a_consumer_verifies(self) -> None:
        self.adopt("pumps")
        checker, consumer, subjects = self.members[0], self.members[3], [f"p{i}" for i in range(60)]
        self.assertEqual(list(consumer.results("pumps", self.genesis)), [])
        self.all_find_worn("pumps", subjects)
        first = list(consumer.results("pumps", self.genesis))
        self.assertEqual([it[:5] for it in first], [(it, "undecided", None, "low_credit", None) for it in subjects])
        self.assertEqual(list(checker.results("pumps", self.genesis, first[9].position)), first[10:])
        self.assertRaisesRegex(UnexpectedVerdict, "low_credit", consumer.gate, "pumps", "p0", self.genesis)
        self.assertIn("too few answers", consumer.read_subject("pumps", "p0").explain())

        self.assertRaisesRegex(Refused, "NOT_CHECKER", consumer.answer, "pumps", {"p0": "worn"})
        said = checker.answer("pumps", {"p0": "sound", "nothing": "worn", "p1": "rusty", "p2": math.nan})
        refused = [(it.subject, it.error) for it in said.refused]
        self.assertEqual(refused, [("nothing", "UNKNOWN_QUESTION"), ("p1", "UNKNOWN_HYPOTHESIS")])
        self.assertEqual((said.accepted, said.calls, said.contradicted), (2, 1, 1))
        self.assertEqual(checker.answer("pumps", pd.Series("worn", subjects), correct=True).accepted, 60)

        self.show_the_rival("pumps", [f"s{i}" for i in range(20)])
        first = list(consumer.results("pumps", self.genesis))
        self.all_find_worn("pumps", ["earned"])
        for unnamed in (
            lambda: list(consumer.results("pumps", self.genesis)),
            lambda: consumer.gate("pumps", "earned", self.genesis),
        ):
            self.assertRaisesRegex(UnexpectedVerdict, "the checker m0.*checker", unnamed)
        (result,) = consumer.results("pumps", self.genesis, first[-1].position, one_in=20, checker="m0")
        self.assertEqual((result.outcome, result.record.counts["worn"].answered), ("worn", 60))
        self.assertEqual(
            result.position, verify_table(consumer.table_certificate("pumps"), self.genesis, checker="m0").until
        )
        self.assertEqual(list(consumer.results("pumps", self.genesis, "now", checker="m0")), [])
        self.assertRaises(UnexpectedVerdict, list, consumer.results("pumps", self.genesis, one_in=21, checker="m0"))
        verdict = consumer.gate("pumps", "earned", self.genesis, expect="worn", one_in=20, checker=["m1", "m0"])
        self.assertEqual(verdict.record.counts, result.record.counts)
        self.assertEqual(
            verify(consumer.certificate(verdict.question), self.genesis, checker="m0").record.counts,
            result.record.counts,
        )

        listed = list(consumer.answers("pumps", self.genesis))
        self.assertEqual(
            [it[:5] for it in listed if it.subject == "p0"],
            [("p0", "sound", None, None, ("m0",)), ("p0", "worn", "sound", None, ("m0",))],
        )
        checker.answer("pumps", {"earned": "sound"}, ack="final")
        (last,) = consumer.answers("pumps", self.genesis, listed[-1].position)
        self.assertEqual(last[:4], ("earned", "sound", None, "worn"))
        with self.assertRaisesRegex(UnexpectedVerdict, "the checkers say sound.*allow_refuted"):
            consumer.gate("pumps", "earned", self.genesis, checker="m0")
        consumer.gate("pumps", "earned", self.genesis, checker="m0", allow_refuted=True, allow_broken_bound=True)

    def test_gate_finds_an_assets_newest_period(self) -> None:
        everybody = [f"m{i}" for i in range(4)]
        self.adopt(
            "halls",
            kind="question",
            one_in=20,
            period=timedelta(hours=1),
            checkers=everybody[:3],
            answers_needed=2,
            stations=everybody,
        )
        topic = self.members[0].topics()["halls"]
        self.assertEqual(
            (topic.period, topic.period_offset, topic.roles),
            (3600, 0, Roles(2, False, tuple(everybody[:3]), tuple(everybody))),
        )
        hour = datetime.now(timezone.utc).replace(minute=0, second=0, microsecond=0)
        subjects = [f"hall/{hour - timedelta(hours=ago):%Y-%m-%dT%H:%M:%SZ}" for ago in range(64, 2, -1)]
        self.show_the_rival("halls", [f"other{it}" for it in subjects[:20]])
        self.all_find_worn("halls", subjects[:60])
        for checker in self.members[:2]:
            checker.answer("halls", dict.fromkeys(subjects[:60], "worn"), ack="final")
        self.all_find_worn("halls", subjects[60:])
        gate = self.members[3].gate
        self.assertRaisesRegex(UnexpectedVerdict, "stale.*max_age", gate, "halls", "hall", self.genesis, timeout=1)
        self.assertEqual(gate("halls", "hall", self.genesis, max_age=timedelta(hours=5)).subject, subjects[-1])

    def test_a_follower_outlasts_its_members_restart(self) -> None:
        self.adopt("valves")
        self.assertRaises(TimeoutError, next, self.members[3].results("valves", self.genesis, follow=True, timeout=0.3))
        results = self.members[3].results("valves", self.genesis, follow=True, timeout=WATCHDOG_S)
        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(lambda: [next(results).subject for _ in range(2)])
            self.all_find_worn("valves", ["before"])
            self.cluster.members[3].kill()
            self.cluster.members[3].start()
            self.cluster.wait_until(lambda: self.cluster.answers(self.cluster.members[3]), "it is back")
            self.all_find_worn("valves", ["after"])
            self.assertEqual(waiting.result(), ["before", "after"])

    def test_results_end_only_at_the_signed_count(self) -> None:
        self.adopt("belts")
        self.all_find_worn("belts", [f"b{i}" for i in range(6)])
        member = Member(self.cluster.members[3].directory)
        fetch = member._connection.fetch
        first = member.table_certificate("belts", limit=4)
        early = Refused({"error": "TOO_EARLY", "detail": "no case is sealed yet", "status": 409})

        def cutting(path: str, query: dict[str, object], *more: object, **named: object) -> bytes:
            if not path.endswith("/table"):
                return fetch(path, query, *more, **named)
            if query["after"] == "0":
                return first
            raise early

        with mock.patch.object(member._connection, "fetch", cutting):
            self.assertRaisesRegex(Refused, "TOO_EARLY", list, member.results("belts", self.genesis))

    def test_a_series_gives_its_rounds_oldest_first(self) -> None:
        self.adopt("level", kind="series", unit="m", decimals=1, tolerance="0.5", period=60)
        now = datetime.now(timezone.utc).replace(second=0, microsecond=0)
        times = [now - timedelta(minutes=ago) for ago in (2, 1, 0)]
        results = self.members[3].results("level", self.genesis, follow=True, timeout=WATCHDOG_S)
        for value, at in enumerate(times):
            for member in self.members:
                member.measure("level", "pier", value, observed_at=at, ack="final")
        found = [next(results) for _ in times]
        self.assertEqual([(it.subject, it.value, it.time) for it in found], [("pier", *it) for it in enumerate(times)])
        self.assertEqual(list(self.members[3].results("level", self.genesis, found[-1].position)), [])
        self.assertEqual(self.members[3].gate("level", "pier", self.genesis).value, 2)

    def test_nothing_is_sent_of_a_table_that_is_unusable(self) -> None:
        self.adopt("fans")
        member, good = self.members[0], {"worn": 0, "sound": -1}
        for words, bad in {
            "needs the names": [0, -1], "lacks 'sound'": {"worn": 0}, "'rusty'": good | {"rusty": 0},
            "NaN": good | {"sound": math.nan}, "finite": good | {"sound": math.inf},
        }.items():  # fmt: skip
            self.assertRaisesRegex(ValueError, words, member.tell_questions, "fans", ["a", "b"], [good, bad])
        for words, order in {"lacks": NAMES[:1], "'rusty'": ["worn", "rusty"], "twice": [*NAMES, "worn"]}.items():
            with self.assertRaisesRegex(ValueError, words):
                member.tell_questions("fans", ["a"], [[0] * len(order)], hypotheses=order)
        self.assertRaisesRegex(ValueError, "has 2", member.tell_questions, "fans", ["a", "b"], [good])
        self.assertRaisesRegex(ValueError, "is a list", member.tell_questions, "threats", ["a"], [good])
        self.assertRaisesRegex(TypeError, "needs its subjects", member.answer, "fans", pd.Series(["worn"]))
        self.assertEqual(member.tell_questions("fans", ["a"], [good]).accepted, 1)

    def test_a_plain_jury_takes_many_votes_by_name(self) -> None:
        self.adopt("review", kind="jury")
        self.assertRaisesRegex(ValueError, "wron", self.members[0].cast_votes, "review", ["a", "b"], ["worn", "wron"])
        for member in self.members:
            self.assertEqual(member.cast_votes("review", ["a", "b"], ["sound", None]).accepted, 2)
        self.assertEqual(self.members[0].gate("review", "a", self.genesis).outcome, "sound")


if __name__ == "__main__":
    unittest.main()
