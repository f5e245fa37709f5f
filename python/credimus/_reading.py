"""A quiet day's numbers can look like labels or another scale. So a model's first cases settle how all are read."""

import math
import sys
from array import array
from collections.abc import Callable, Sequence
from ctypes import byref, c_size_t
from functools import lru_cache
from numbers import Real
from typing import Any, Literal, get_args

from ._arrays import is_missing, number
from ._guesses import SAMPLE_ROWS, SCALES, Guesses, Output
from ._labels import Labelled, Names, hypotheses_of, labelled, listed, some, text_of
from ._library import NO_ANSWER, library

Scale = Literal["probabilities", "percentages", "logarithms", "logits"]

_AFFIRMED = {("0", "1"), ("0.0", "1.0"), ("-1", "1"), ("-1.0", "1.0"), ("false", "true"), ("no", "yes")}
_RANGES = dict(zip(get_args(Scale), [(0, 1), (0, 100), (-math.inf, 0), (-math.inf, math.inf)], strict=True))
_SHARES_SLACK = 0.021  # for base rates that were rounded


@lru_cache(maxsize=1024)
def class_in(heading: str) -> str:
    """By the command's rule. Empty for a heading that names no class, such as probability."""
    text, start = heading.encode(errors="surrogatepass"), c_size_t()
    size = library.credimus_heading_class(text, len(text), byref(start))
    return text[start.value : start.value + size].decode(errors="surrogatepass")


def unmarked(label: object) -> str:
    """The class in a heading such as prob_fraud or p(fraud); any other as it is."""
    return class_in(text_of(label)) or text_of(label)


class Headings(Names):
    def find(self, label: object) -> int | None:
        """Also by a marked heading."""
        for spelling in label, unmarked(label), number(unmarked(label)) if unmarked(label) != label else label:
            if (place := super().find(spelling)) is not None:
                return place
        return None


_Headings = Headings  # the name in stored pickles


class Reading:
    """How one model's output becomes guesses. Pickles of 0.6.0 lack the attributes that have a default here."""

    _lone_scale: Scale | None = None  # of one column that stands for two classes
    _has_log_confidence = False
    _base_rates: list[float] | None = None

    def __init__(
        self,
        output: Output,
        names: Names,
        columns: object,
        confidence: object,
        logarithms: bool | None,
        scale: Scale | None,
        base_rates: object,
    ) -> None:
        if scale is not None and (scale not in get_args(Scale) or logarithms not in (None, scale.startswith("log"))):
            raise ValueError(f"scale is {scale!r}; expected one of {some(get_args(Scale))}, without logarithms=")
        own = None if columns is None else listed(columns, "columns")
        self._names, self._form = names, _form(output, confidence)
        if confidence is None and is_lone(output, names, scale):
            if logarithms and scale is None:
                raise ValueError('scores has one column; give scale="logarithms" or "logits" instead of logarithms=')
            self._settle_lone(output, own, scale)
        else:
            self._settle_columns(output, own, logarithms if scale is None else scale.startswith("log"))
        if confidence is not None:
            numbers = [it for it in map(number, listed(confidence, "confidence")) if not math.isnan(it)]
            self._has_log_confidence = bool(numbers) and min(numbers) < 0 and max(numbers) <= 0
        if base_rates is not None and not self._rates_all():
            raise ValueError("base_rates needs a probability for each class, and these are labels")
        self._base_rates = None if base_rates is None else _shares(base_rates, names)

    def _settle_columns(self, output: Output, own: list[Any] | None, logarithms: bool | None) -> None:
        self._columns = _columns(output.header, Headings(self._names.texts), own)
        self._has_two_orders = own is None and self._columns.texts != self._names.texts
        self._look = output.look_logarithmic(self._columns) if output.header else False
        if logarithms is None and self._look is None:
            raise ValueError("the scores are not plainly probabilities or logarithms; give logarithms=True or False")
        self._logarithms = bool(self._look if logarithms is None else logarithms)
        if output.header and own is None and (intruders := output.intruders(self._columns)):
            raise ValueError(
                f"the numbers of {some(intruders)} are unlike the other scores; leave that column out, "
                "or if it is a class, name all with columns="
            )

    def _settle_lone(self, output: Output, own: list[Any] | None, scale: Scale | None) -> None:
        texts, names = self._names.texts, Headings(self._names.texts)
        if all(map(math.isnan, numbers := _lone_numbers(output))):
            raise ValueError("scores is one column without numbers; give labels as a list or a Series, not as a table")
        if len(texts) != 2:
            raise ValueError(f"scores has one number for {len(texts)} classes; give a column for each hypothesis")
        pair = sorted(texts, key=str.lower)
        owner = names.places(own, "columns")[0] if own and len(own) == 1 else _named(output, names)
        if owner is None and tuple(map(str.lower, pair)) not in _AFFIRMED:
            choices = " or ".join(f"columns={[text]}" for text in texts)
            raise ValueError(f"scores has one column, which could be for either class; say which, with {choices}")
        owner = texts.index(pair[1]) if owner is None else owner
        if scale is None and any(it < 0 or it > 1 for it in numbers):
            raise ValueError(f"scores has one column of no probabilities; give scale= as {some(get_args(Scale)[1:])}")
        self._columns, self._lone_scale = Headings([texts[1 - owner], texts[owner]]), scale or "probabilities"
        self._form, self._logarithms = "one number for two classes", scale == "logits"

    def _rates_all(self) -> bool:
        """Whether there is a probability for each class."""
        return self._form == "scores" or (self._form != "bare labels" and len(self._names.texts) == 2)

    def _check_alike(self, output: Output, confidence: object) -> None:
        """That later cases come as the first did."""
        form = _form(output, confidence)
        if self._lone_scale and confidence is None and _has_one_number(output):
            if _named(output, self._columns) == 0:
                raise ValueError(f"the known scores were for {self._columns.texts[1]!r}, but these are {output.name!r}")
            (least, most), numbers = _RANGES[self._lone_scale], _lone_numbers(output)
            if SAMPLE_ROWS <= len(numbers) < 2 * sum(it < least or it > most for it in numbers):
                raise ValueError(f"the known scores were {self._lone_scale}, but most of these can't be")
            return
        if form != self._form and (output.header or not all(map(is_missing, output.cases))):
            raise ValueError(f"the known cases had {self._form}, but these have {form}")
        if output.header and self._has_two_orders and not self._columns.apply_to(output.header):
            raise ValueError(f"the known scores were labelled {some(self._columns.texts)}; label these columns too")
        if output.header and len(output.cases) >= SAMPLE_ROWS:
            # 0.6.0 knew no percentages, so its pickles may have had such rows as logarithms.
            is_unaware = self._look is None and "_base_rates" not in vars(self)
            look = output.look_logarithmic(self._columns, (1,) if is_unaware else (1, 100))
            if look is not None and look not in (self._look, self._logarithms):
                raise ValueError(f"the known scores were {SCALES[self._logarithms]}, but these are {SCALES[look]}")

    def _guess(self, output: Output, confidence: object) -> Guesses:
        if self._lone_scale:
            output = Output(_both(_lone_numbers(output), self._lone_scale))
        if self._lone_scale or self._form == "scores":
            return output.by_scores(self._names, self._columns, self._logarithms, self._base_rates)
        guesses = output.by_labels(self._names, confidence, self._has_log_confidence)
        return _divided(guesses, self._base_rates) if self._base_rates else guesses


def _form(output: Output, confidence: object) -> str:
    if output.header and confidence is not None:
        raise ValueError("confidence goes with a label for each case, not with a table of scores")
    return "scores" if output.header else "bare labels" if confidence is None else "labels with a confidence"


def classes_of(header: Labelled | None, truths: Sequence[object], columns: object) -> Names:
    """For a model whose user names none."""
    known = sorted(set(map(text_of, truths)))
    if not header or len(header.entries) < 2:
        return hypotheses_of(known)
    if columns is not None:
        return hypotheses_of(columns)
    labels = list(map(text_of, header.labels or header.entries))
    are_marked = all(unmarked(label) != label and label not in known for label in labels)
    return hypotheses_of(list(map(unmarked, labels)) if are_marked else labels)


def _columns(header: Labelled | None, names: Names, own: list[Any] | None) -> Names:
    """The hypotheses that have a column."""
    if own is None and header and not header.are_default and names.apply_to(header):
        own = header.labels
    places = range(len(names.texts)) if own is None else names.places(own, "scores")
    if header and len(header.entries) != len(places):
        wanted = f"{len(places)}, for {some(names.texts[j] for j in places)}"
        raise ValueError(f"scores has {len(header.entries)} columns; expected {wanted}. Name them with columns=")
    return Headings((names.texts[j] for j in places), "known columns")


def _has_one_number(output: Output) -> bool:
    if output.header:
        return len(output.header.entries) == 1
    return all(type(it) is float or isinstance(it, Real) or is_missing(it) for it in output.cases)


def is_lone(output: Output, names: Names, scale: Scale | None) -> bool:
    """Whether it is one score for each case. Whole numbers are labels, unless the user gives a scale."""
    if output.header or not _has_one_number(output):
        return _has_one_number(output)
    return any(not is_missing(it) and (scale or it % 1) and names.find(it) is None for it in output.cases)


def _named(output: Output, names: Names) -> int | None:
    """pandas calls a nameless column 0, and the next 1, so such numbers don't count."""
    is_place = not isinstance(output.name, str) and text_of(output.name).isdigit()
    return None if output.name is None or is_place else names.find(output.name)


def _lone_numbers(output: Output) -> list[float]:
    if not output.header:
        return list(map(number, output.cases))
    rows = labelled(output.cases, "scores").entries
    return [math.nan if is_missing(row) else number(*labelled(row, "a row of scores").entries) for row in rows]


def _both(numbers: list[float], scale: Scale) -> object:
    """The other class's score, and then this one's."""
    as_share: dict[Scale, Callable[[float], float]] = {
        "percentages": lambda it: it / 100,
        "logarithms": lambda it: math.exp(it) if it <= 0 else math.nan,
    }
    own = list(map(as_share[scale], numbers)) if scale in as_share else numbers
    other = [0.0] * len(own) if scale == "logits" else [1 - it for it in own]
    numpy = sys.modules.get("numpy")
    return numpy.array([other, own]).T if numpy else list(zip(other, own, strict=True))


def _shares(base_rates: object, names: Names) -> list[float]:
    """One class may be left out, and has the rest."""
    given = labelled(base_rates, "base_rates")
    if given.labels is not None and len(given.labels) == len(names.texts) - 1:
        (lacking,) = set(range(len(names.texts))) - set(names.places(given.labels, "base_rates"))
        given = Labelled([*given.entries, 1 - sum(map(number, given.entries))], [*given.labels, names.texts[lacking]])
    shares = list(map(number, names.arrange(given, "base_rates")))
    if not all(0 < share < 1 for share in shares) or abs(sum(shares) - 1) > _SHARES_SLACK:
        raise ValueError(f"base_rates has {shares}; expected shares above 0 that add up to 1")
    return shares


def _divided(guesses: Guesses, shares: list[float]) -> Guesses:
    """Of two classes, a label's confidence is its probability. Doubt is no vote for the other."""
    answers, gaps = guesses.answers, guesses.gaps or array("d")
    for case, (answer, gap) in enumerate(zip(answers, gaps, strict=False)):
        if answer >= 0 and gap > 1:
            raise ValueError(f"confidence[{case}] is {gap}, but base_rates needs probabilities")
        if answer >= 0:
            own, other = max(gap, 0.5) / shares[answer], min(1 - gap, 0.5) / shares[1 - answer]
            answers[case] = answer if own > other else 1 - answer if other > own else NO_ANSWER
            gaps[case] = max(own, other) / (own + other)
    return guesses
