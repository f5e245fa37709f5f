"""The library says what speaks against a calibration, as codes with numbers. These are Python's words for them."""

from collections.abc import Sequence

from . import _library

_DRIFT = "the new cases look unlike the known ones: the model {}, so its ballots have odds only with despite_drift=True"
# In the order of the library's codes, from 1.
_WORDS = {
    "few_known": "{found:.0f} known answers are too few: the jury takes at least {against:.0f}",
    "unknown_class": "no known answer is {answer}, so by class no ballot for another class can count",
    "short_class": "only {found:.0f} known answers are {answer}, and it takes {against:.0f} to rule that class out",
    "rare_class": "{answer} is rare, and only by_class=True bounds the wrong verdicts within each class",
    "neglected_class": "{answer} is hardly ever the model's answer: in {found:.0f} known cases, while it is true in "
    "{against:.0f}. To let a rare class win, give each class's share as base_rates=",
    "no_mistake": "the model has not a single mistake; if it was trained on the known cases, the bound is void",
    "chance": "the model does no better than chance; check that its columns name the right classes",
    "surer": _DRIFT.format("is surer of {answer}"),
    "less_sure": _DRIFT.format("is less sure of {answer}"),
    "other_answers": _DRIFT.format("says {answer} in {found:.0%} of them, against {against:.0%}"),
}


class Doubt(UserWarning):
    """A reason not to trust a calibration. The commands warn of the same ones.

    Attributes:
        code: About the known answers: "few_known", "unknown_class", "short_class", "rare_class", "neglected_class",
            "no_mistake" or "chance". About drift: "surer", "less_sure" or "other_answers".
        answer: The class that it is about, if any.
        found: A count or a share, and `against` the one that it is compared with.
    """

    def __init__(self, code: str, answer: str | None, found: float, against: float) -> None:
        super().__init__(code, answer, found, against)
        self.code, self.answer, self.found, self.against = code, answer, found, against

    def __str__(self) -> str:
        answer = "its answers" if self.answer is None else repr(self.answer)
        return _WORDS[self.code].format(answer=answer, found=self.found, against=self.against)


def doubt_of(doubt: _library.Doubt, hypotheses: Sequence[str]) -> Doubt:
    """For one that has a code."""
    answer = hypotheses[doubt.answer] if doubt.answer >= 0 else None
    return Doubt(list(_WORDS)[doubt.code - 1], answer, doubt.found, doubt.against)
