"""A spot check has no known cases by which to read each model's output. This reads all members' side by side."""

import math
import re
import warnings
from array import array
from collections import Counter
from collections.abc import Iterator, Mapping
from ctypes import c_char_p
from itertools import accumulate, chain
from typing import Any

from . import _library
from ._arrays import address, is_missing, number
from ._calibration import Ballots
from ._combine import answers_among, subjects_of
from ._guesses import Guesses, Output, side_by_side
from ._labels import (
    Names,
    check_same_cases,
    columns_of,
    fields_of,
    hypotheses_of,
    index_of,
    is_a,
    labelled,
    listed,
    some,
    text_of,
)
from ._library import HYPOTHESES_MAX, MEMBERS_MAX, UNREADABLE
from ._reading import Reading, Scale, class_in, classes_of, is_lone, unmarked

_Dialect = tuple[bool | None, Scale | None, object]  # the last arguments of a `Reading`
# Words that are no votes in a file, unless the classes are named (src/tables/reader/field/meaning.c).
_ABSTAINING = re.compile(
    r"|-1|--?|[\u2013\u2014?]|\[\]|\{\}|#?n/a|na|null|nil|none|nan|skip(ped)?|unknown|abstain\w*|abstention|unsure"
    r"|uncertain|unclear|undecided|undetermined|inconclusive|pending|tie|no.?(vote|answer|data|opinion)"
    r"|not.?(sure|applicable)|unavailable|unrated|refused|partial|err(or|ored)?|failed|failure|faulty?|timeout"
    r"|timed.?out|crashed|invalid|aborted|cancel\w*|missing|#(ref|value|div/0|num|null|spill|calc)!|#name\?",
    re.IGNORECASE,
)
_NUMBERED = re.compile(r"(label|class)[ _]?\d+", re.IGNORECASE)


def _by_member(models: Any, place: str) -> dict[str, Any]:
    if columns_of(models):
        return _split(models)
    if is_a(models, "numpy", "ndarray"):
        models = list(models)
    named = models.items() if isinstance(models, Mapping) else enumerate(labelled(models, place).entries)
    return {text_of(name): output for name, output in named}


def _split(frame: Any) -> dict[str, Any]:
    """A frame has a column of labels for each member, or columns of scores named MEMBER:CLASS.

    An empty label abstains, as it does in a file. Words are labels, also under a heading like llama3:8b.
    """
    names, members = fields_of(frame) or list(frame.columns), dict[str, Any]()
    if strays := [name for name in names if text_of(name).lower() in ("subject", "id", "truth")]:
        raise ValueError(f"models has the columns {some(strays)}, which are no members; leave them out")
    for name in names:
        member, _, answer = text_of(name).partition(":")
        if answer and not _has_words(frame[name]):
            members.setdefault(member, {})[answer] = frame[name]
        else:
            members[text_of(name)] = [None if is_missing(it) or it == "" else it for it in listed(frame[name], member)]
    return members


def _has_words(column: object) -> bool:
    cells = (it for it in listed(column, "models") if not is_missing(it))
    return isinstance(first := next(cells, None), str) and all(math.isnan(number(it)) for it in (first, *cells))


def _label_and_score(output: Any) -> tuple[Any, Any] | None:
    """The two columns of a frame such as a text classifier's pipeline gives."""
    header = columns_of(output)
    named = {text_of(it).lower(): it for it in (header.labels or () if header else ())}
    labels, scores = named.keys() & {"label", "prediction"}, named.keys() & {"score", "confidence"}
    if len(named) != 2 or not labels or not scores or not _has_words(label := output[named[min(labels)]]):
        return None
    score = output[named[min(scores)]]
    if len(set(listed(label, "models"))) <= 2 and any(0 <= number(it) < 0.5 for it in listed(score, "models")):
        raise ValueError("a score below 0.5 may be one class's; give it alone, or the labels alone and it as sureness=")
    return label, score


def _is_bare_score(output: Output) -> bool:
    """As a frame's column, it could be one member's, or one class's of a single model."""
    return not output.header and is_lone(output, Names(()), None)


def _is_one_table(scores: Mapping[str, Output], classes: Names, column: object) -> bool:
    """Whether a frame's columns are rather one model's scores for each class than several members' for that one."""
    named = {classes.find(unmarked(name)) for name in scores if not name.isdecimal()}
    if named - {None, classes.find(column)}:
        return True
    sums = (sum(map(number, row)) for row in zip(*(it.cases for it in scores.values()), strict=True))
    return len(scores) == 2 and all(math.isnan(it) or abs(it - 1) < 1e-3 for it in sums)


def _is_all_or_nothing(output: Output) -> bool:
    """A decision tree's probabilities can all be 0.0 and 1.0, and then look like labels."""
    given = (it for it in output.cases if not is_missing(it))
    return not output.header and all(isinstance(it, float) and it in (0, 1) for it in given)


def _doubts_of_classes(labels: list[str], classes: list[str], lone: list[object]) -> Iterator[str]:
    """Where the command would find other classes. `lone` has the headings of scores that stand for two."""
    if silent := [it for it in labels if _ABSTAINING.fullmatch(it.strip()) and (it != "-1" or "0" in classes)]:
        yield f"{some(silent)} is taken for a class, since only None abstains"
    spelled = [re.sub(r"[ _]", "-", it.strip("*\"'`[]().! ").lower()) for it in classes[: HYPOTHESES_MAX + 1]]
    if alike := [it for it, spelling in zip(classes, spelled, strict=False) if spelled.count(spelling) > 1]:
        yield f"{some(alike)} are taken for different classes"
    named = {it for it in lone if isinstance(it, str) and class_in(it).lower() not in ("", "0", "1", "y", "label")}
    if named and not classes:
        yield f"the classes are taken to be 0 and 1, although a score is called {some(sorted(named))}"


def _classes(outputs: list[Output | Ballots], scale: Scale | None, column: list[Any] | None) -> list[str]:
    """All that any member names. Columns without labels count only if nothing else does."""
    named: dict[str, None] = {}
    labels: set[Any] = set()
    lone: list[object] = []
    width = 0
    for output in outputs:
        if isinstance(output, Ballots):
            named |= dict.fromkeys(output.hypotheses)
        elif is_lone(output, Names(()), scale):
            lone.append(column[0] if column else output.name)
        elif output.header is None:
            labels |= {it for it in set(output.cases) if not is_missing(it)}
        elif output.header.labels and not output.header.are_default:
            named |= dict.fromkeys(classes_of(output.header, (), None).texts)
        else:
            width = max(width, len(output.header.entries))
    texts = {text_of(_unfloated(it)) for it in labels}
    others = sorted(texts - set(named), key=lambda it: (int(it) if it.isdecimal() else -1, it))
    found = [*named, *others]
    is_settled = len(found) >= 2 and {unmarked(it).lower() for it in lone} <= {it.lower() for it in found} - {"0", "1"}
    places = [str(j) for j in range(width if is_settled or not lone else max(width, 2))]
    if places and not set(found) <= set(places):
        raise ValueError("some scores have columns without labels; give their order as hypotheses=")
    meanings = [it.strip().lower() if math.isnan(number(it)) else number(it) for it in found[: HYPOTHESES_MAX + 1]]
    if alike := [it for it, meaning in zip(found, meanings, strict=False) if meanings.count(meaning) > 1]:
        raise ValueError(f"the members name {some(alike)}; spell each class in one way, or give hypotheses=")
    for doubt in _doubts_of_classes(others, found, lone):
        warnings.warn(f"{doubt}; to settle the classes, give hypotheses=", stacklevel=4)
    return places or found


def _words_of(output: Output | Ballots) -> list[Any]:
    """What a member calls the classes. Columns without labels are numbered from 0."""
    if isinstance(output, Ballots):
        return list(output.hypotheses)
    if is_lone(output, Names(()), None):
        return [0, 1, output.name]
    return (output.header.labels or output.header.entries) if output.header else list(dict.fromkeys(output.cases))


def _as_given(classes: Names, words: list[Any]) -> tuple[Any, ...]:
    """Each class as the user has it, such as a whole number. The first word for it counts."""
    found = {text_of(it): it for word in reversed(words) if not is_missing(word) for it in (word, _unfloated(word))}
    return tuple(found.get(it, it) for it in classes.texts)


class _Respelled(Names):
    """The classes in one member's capitals, such as POSITIVE for positive."""

    def __init__(self, classes: Names, words: list[Any]) -> None:
        own = {it.lower(): it for it in words if isinstance(it, str) and classes.find(it) is None}
        plain = [it.lower() for it in classes.texts]
        super().__init__(
            own.get(it, text) if plain.count(it) == 1 else text for it, text in zip(plain, classes.texts, strict=True)
        )
        self._plain = {it: place for place, it in enumerate(plain) if plain.count(it) == 1}

    def find(self, label: object) -> int | None:
        """Also in any other capitals."""
        place = super().find(label)
        return self._plain.get(text_of(label).lower()) if place is None else place


def _unfloated(label: object) -> object:
    """pandas turns whole numbers into floats in a column that has a gap."""
    return int(label) if isinstance(label, float) and label.is_integer() else label


def _guesses(
    output: Output | Ballots, classes: Names, column: list[Any] | None, sureness: object, dialect: _Dialect
) -> Guesses:
    if isinstance(output, Ballots):
        return Guesses(array("b", answers_among(classes.texts, output, "ballots")), array("d", output.odds))
    if column is not None:
        if sureness is None and _is_all_or_nothing(output):
            if classes.find(1.0) is None:
                dialect = dialect[0], dialect[1] or "probabilities", dialect[2]
            elif classes.find(1.0) != classes.find(column[0]):
                raise ValueError("its 0.0 and 1.0 may be labels or probabilities; give its labels as whole numbers")
        is_named = isinstance(output.name, str) and classes.find(unmarked(output.name)) is not None
        column = column if is_lone(output, classes, dialect[1]) and not is_named else None
    answers, gaps = Reading(output, classes, column, sureness, *dialect)._guess(output, sureness)
    return Guesses(answers, array("d", [round(gap, 6) for gap in gaps]) if gaps and sureness is not None else gaps)


def _settle_numbered(outputs: Mapping[str, Output | Ballots], classes: Names) -> None:
    """A score called label_0 is for the class 0, unless label_2 beside it shows that they number models."""
    lone = [it for it in outputs.values() if isinstance(it, Output) and is_lone(it, classes, None)]
    numbered = [it for it in lone if isinstance(it.name, str) and _NUMBERED.fullmatch(it.name)]
    coded = [it for it in numbered if it.name not in classes.texts and classes.find(it.name) is not None]
    if any(classes.find(it.name) is None for it in numbered):
        for output in coded:
            output.name = None
    elif len({classes.find(it.name) for it in coded}) > 1:
        names = some(dict.fromkeys(it.name for it in coded))
        raise ValueError(
            f"the scores {names} may be numbered by class or by model; call each prob_CLASS, after its own class"
        )


def _unlike_a_file(output: Output, guesses: Guesses, has_sureness: bool) -> str | None:
    """Why the command would have other votes from the same table, and so refuse this sample."""
    if output.index is not None and UNREADABLE in guesses.answers:
        return (
            "it does not name the cases with NaN, whereas a file's empty row abstains, so the command will refuse this "
            "sample; to abstain, give None or a tie, or read labels with read_csv(keep_default_na=False)"
        )
    gaps = [it for it in guesses.gaps or () if it >= 0] if has_sureness else []
    if gaps and max(gaps) <= 100 and sum(gaps) > 10 * len(gaps):
        return "its sureness looks like percentages; divide it by 100 to have the same sample as the command"
    return None


class Votes:
    """A copy of what all members said. `given` has the subjects as they came, and `subjects` as text."""

    # Pickles of earlier releases lack these.
    index_names: tuple[Any, ...] = ()
    given_classes: tuple[Any, ...] = ()

    def __init__(
        self,
        models: object,
        hypotheses: object,
        subjects: object,
        sureness: object,
        dialect: _Dialect,
        columns: object = None,
    ) -> None:
        raw, sure = _by_member(models, "models"), {} if sureness is None else _by_member(sureness, "sureness")
        if not 1 <= len(raw) <= MEMBERS_MAX:
            raise ValueError(f"models has {len(raw)} members; expected 1 to {MEMBERS_MAX}, each with all cases")
        if strangers := sure.keys() - raw.keys():
            raise ValueError(f"sureness has {some(sorted(strangers))}, but the members are {some(raw)}")
        for name, pair in {name: _label_and_score(it) for name, it in raw.items() if name not in sure}.items():
            if pair:
                raw[name], sure[name] = pair
        outputs = {name: it if isinstance(it, Ballots) else Output(it) for name, it in raw.items()}
        column = None if columns is None else listed(columns, "columns")
        if column is not None and len(column) != 1:
            raise ValueError("columns must name one class; for several, label the members' own columns")
        framed = outputs.items() if columns_of(models) else ()
        scores = {name: it for name, it in framed if isinstance(it, Output) and _is_bare_score(it)}
        if column is None and scores:
            raise ValueError(
                "models has columns of scores; give one model's table in a list, or name them MEMBER:CLASS. "
                "If each is one member's probability of one class, name that class, as in columns=['fraud']"
            )
        self._name_cases(outputs, index_of(models) if columns_of(models) else None, subjects)
        named = None if hypotheses is None else listed(hypotheses, "hypotheses")
        self.classes = hypotheses_of(_classes(list(outputs.values()), dialect[1], column) if named is None else named)
        if column is not None and _is_one_table(scores, _Respelled(self.classes, []), column[0]):
            raise ValueError(
                f"the columns {some(scores)} seem to be one model's scores for each class, not several members' for "
                f"{some(column)}; give that table in a list, without columns="
            )
        _settle_numbered(outputs, self.classes)
        words = {name: _words_of(it) for name, it in outputs.items()}
        self.given_classes = _as_given(self.classes, [*(named or ()), *chain(*words.values())])
        self.members: dict[str, Guesses] = {}
        for name, output in outputs.items():
            classes = _Respelled(self.classes, words[name])
            try:
                self.members[name] = _guesses(output, classes, column, sure.get(name), dialect)
            except ValueError as why:
                raise ValueError(f"member {name!r}: {why}") from None
            if all(answer == UNREADABLE for answer in self.members[name].answers):
                warnings.warn(f"member {name!r}: no case can be read; scores and sureness are numbers", stacklevel=3)
            elif isinstance(output, Output) and (doubt := _unlike_a_file(output, self.members[name], name in sure)):
                warnings.warn(f"member {name!r}: {doubt}", stacklevel=3)

    def _name_cases(self, outputs: dict[str, Output | Ballots], index: object, subjects: object) -> None:
        extents = [
            (f"member {name!r}", *((len(it), it._index) if isinstance(it, Ballots) else it.extent[1:]))
            for name, it in outputs.items()
        ]
        extents.append(("models", extents[0][1], index))
        if subjects is None:
            subjects = next((it for *_, it in extents if it is not None), None)
        self.given = range(extents[0][1]) if subjects is None else listed(subjects, "subjects")
        self.index_names = tuple(getattr(subjects, "names", ()))
        check_same_cases(*extents, ("subjects", len(self.given), index_of(subjects)))
        self.subjects = list(map(str, self.given)) if subjects is None else subjects_of(self.given)
        text = "".join(self.subjects)
        if subjects is not None:
            _check_subjects(self.subjects, text)
        sizes = map(len, self.subjects if text.isascii() else map(str.encode, self.subjects))
        self._text, self._offsets = text.encode(), array("Q", accumulate(sizes, initial=0))

    def for_library(self) -> _library.Votes:
        """It borrows the columns."""
        members = side_by_side(list(self.members.values()))
        classes = (c_char_p * len(self.classes.texts))(*map(str.encode, self.classes.texts))
        rows = self._text, address(self._offsets), len(self.subjects)
        return _library.Votes(members, classes, *rows, len(members), len(classes))


def _check_subjects(subjects: list[str], joined: str) -> None:
    """Each must come back from the sample's file as it went in."""
    if len(set(subjects)) < len(subjects):
        raise ValueError(f"subjects has {some(it for it, count in Counter(subjects).items() if count > 1)} twice")
    if " " in joined or not joined.isprintable():
        if odd := list(filter(re.compile(r"^[ \xa0]|[ \xa0]$|[\0-\x1f\x7f]").search, subjects)):
            raise ValueError(f"subjects has {some(odd)}, with a control character or a blank at one end")
