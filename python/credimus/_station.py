"""A station inside a program: raw readings in, reports out. libcredimus does the learning."""

import math
import time as clock
import warnings
from collections import Counter, OrderedDict
from collections.abc import Iterable, Mapping
from ctypes import byref, c_void_p, create_string_buffer, string_at
from typing import Any, NamedTuple
from weakref import finalize

from ._amounts import Duration
from ._answer_list import FollowingAnswers
from ._arrays import call, is_missing
from ._errors import Refused
from ._labels import hypotheses_of, some, text_of
from ._learning import (
    HOLD,
    MODEL,
    QUIET,
    TAKEN,
    TOO_MANY,
    TRENDS,
    StationStep,
    StationTerms,
    Time,
    heap,
    microseconds,
    whole,
    whole_seconds,
    why_left_out,
)
from ._library import library
from ._member import Member, _topic
from ._trust import Trust

EXAMPLES_MAX = 200_000  # that await an answer or a correction; the oldest go first
UNSENT_MAX = 200_000  # reports that wait for the member; likewise
_PICKLE_VERSION = 1
_AHEAD_US = 60_000_000  # as in the command


class StationReport(NamedTuple):
    """One period of one asset. All log-likelihoods are 0 if it had no reading, or before the first answer."""

    subject: str
    loglik: dict[str, float]


class Station:
    """Turns raw readings into reports for a topic with a period, and learns from answers. This is the code of
    `credimus station`.

    Give it readings with `read`, and call `exchange` after each period. Without a group, use `reports` and `learn`.
    To keep what it has learned, pickle it; that drops only the readings of periods that it has not reported.

    Args:
        hypotheses: The topic's, in its order.
        period: The topic's.
        period_offset: Likewise.
        hold: A sensor without a reading keeps its last one for so many periods.

    Attributes:
        left_out: How many readings were no evidence, by the reason.
    """

    def __init__(
        self, hypotheses: Iterable[object], period: Duration, *, period_offset: Duration = 0, hold: int = HOLD
    ) -> None:
        self._names = hypotheses_of(hypotheses)
        self.hypotheses = self._names.texts
        self._terms = (whole_seconds("period", period, 1), whole_seconds("period_offset", period_offset), hold)
        self.left_out: Counter[str] = Counter()
        self._examples: OrderedDict[str, bytes] = OrderedDict()
        self._unsent: list[StationReport] = []
        self._position = "0"
        terms = StationTerms(heap(), len(self.hypotheses), *self._terms[:2], whole("hold", hold), QUIET)
        self._station = c_void_p()
        call(library.credimus_station_open, byref(terms), byref(self._station))
        finalize(self, library.credimus_station_close, self._station)

    @classmethod
    def for_topic(cls, member: Member, topic: str, *, hold: int = HOLD) -> "Station":
        """A new one with that topic's hypotheses and period."""
        terms = member.topics().get(topic)
        if terms is None or terms.kind != "question" or not terms.period:
            raise ValueError(f"a station needs a topic of questions with a period, and {topic} is none")
        return cls(terms.hypotheses, float(terms.period), period_offset=float(terms.period_offset or 0), hold=hold)

    def read(self, readings: Mapping[str, float | None], time: Time | None = None, *, asset: object = "") -> None:
        """Take one reading of each of these sensors. None and NaN are no readings.

        Args:
            readings: By the sensor's name, which means the same on every asset.
            time: When they were taken; by default now. Late ones, and those that lie ahead, are only counted.
            asset: What they are of, unless the topic has only one.
        """
        now_us = microseconds(clock.time())
        time_us, name = now_us if time is None else microseconds(time), text_of(asset)
        if "\0" in name or any("\0" in sensor for sensor in readings):
            raise ValueError("the name of an asset or a sensor has a control character")
        for sensor, value in readings.items():
            number = math.nan if value is None or is_missing(value) else float(value)
            if time_us > now_us + _AHEAD_US:
                self.left_out["its time lies ahead"] += 1
                continue
            fate = library.credimus_station_read(self._station, name.encode(), sensor.encode(), time_us, number)
            if fate == TOO_MANY and why_left_out(fate) not in self.left_out:
                warnings.warn(f"{sensor!r} is left out, since {why_left_out(fate)}; see left_out", stacklevel=2)
            if fate != TAKEN and not math.isnan(number):
                self.left_out[why_left_out(fate)] += 1

    def reports(self, until: Time | None = None) -> list[StationReport]:
        """Close the periods that have ended by this time, by default now, and return a report on each asset in each."""
        until_us, step, made = microseconds(clock.time() if until is None else until), StationStep(), []
        while library.credimus_station_next(self._station, until_us, byref(step)):
            subject = step.subject.decode()
            made.append(StationReport(subject, dict(zip(self.hypotheses, step.loglik, strict=False))))
            if step.stuck:
                self.left_out[f"{step.stuck.decode()} is stuck, and counts as missing until it changes"] += 1
            if step.example_size:
                self._examples[subject] = string_at(step.example, step.example_size)
            if len(self._examples) > EXAMPLES_MAX:
                self._examples.popitem(last=False)
        return made

    def learn(self, subject: str, truth: object) -> bool:
        """Learn what was true of a report's question. Another call replaces that, and None takes it back.

        Returns whether the station has that report's example.
        """
        place = -1 if is_missing(truth) else self._names.find(truth)
        if place is None:
            raise ValueError(f"the truth {truth!r} is none of {some(self.hypotheses)}")
        if (example := self._examples.get(subject)) is not None:
            call(library.credimus_station_learn, self._station, example, len(example), place)
        return example is not None

    def exchange(self, member: Member, topic: str, trust: Trust, *, until: Time | None = None) -> list[StationReport]:
        """Learn the answers that the group has signed since the last call, and send the `reports`. Returns those.

        After an error it is safe to call again: the newest 200,000 reports that were not sent are kept. If the member
        no longer has the next answers, it warns, and learns from those that come from now on.
        """
        try:
            self._learn_answers(member, topic, trust)
        except Refused as refusal:
            # A member may have pruned the answers, and a topic that was begun anew has other positions.
            if self._position == "now" or refusal.error not in ("NOT_FOUND", "CONFLICT"):
                raise
            warnings.warn(f"{refusal}; the station learns from the answers that come from now on", stacklevel=2)
            self._position = "now"
            self._learn_answers(member, topic, trust)
        self._unsent += self.reports(until)
        if (excess := len(self._unsent) - UNSENT_MAX) > 0:
            first = self._unsent[0].subject
            del self._unsent[:excess]
            warnings.warn(f"gave up {excess} reports from {first} on, which could not be sent", stacklevel=2)
        if self._unsent:
            member.tell_questions(topic, *zip(*self._unsent, strict=True), keep_earlier=True)
        sent, self._unsent = self._unsent, []
        return sent

    def _learn_answers(self, member: Member, topic: str, trust: Trust) -> None:
        _topic(topic)
        answers = FollowingAnswers(member._connection, topic, trust, self._position, {})
        for answer in answers.rows(follow=False, patience=math.inf):
            if answer.subject is not None:
                self.learn(answer.subject, answer.answer if answer.answer in self.hypotheses else None)
            self._position = answer.position
        self._position = answers.position

    def _save(self, part: int) -> bytes:
        saved = create_string_buffer(library.credimus_station_save(self._station, part, None, 0))
        library.credimus_station_save(self._station, part, saved, len(saved))
        return saved.raw

    def __getstate__(self) -> dict[str, Any]:
        return {
            "version": _PICKLE_VERSION, "hypotheses": self.hypotheses, "terms": self._terms,
            "parts": [self._save(TRENDS), self._save(MODEL)], "examples": list(self._examples.items()),
            "unsent": list(map(tuple, self._unsent)), "position": self._position, "left_out": dict(self.left_out),
        }  # fmt: skip

    def __setstate__(self, state: dict[str, Any]) -> None:
        if state["version"] > _PICKLE_VERSION:
            raise ValueError("a later release has stored this station")
        period, offset, hold = state["terms"]
        Station.__init__(self, state["hypotheses"], period, period_offset=offset, hold=hold)
        for part in state["parts"]:
            call(library.credimus_station_load, self._station, part, len(part))
        self._examples.update(state["examples"])
        self._unsent = [StationReport(*report) for report in state["unsent"]]
        self._position, self.left_out = state["position"], Counter(state["left_out"])

    def __repr__(self) -> str:
        return f"<Station: {some(self.hypotheses)}, every {self._terms[0]} s>"
