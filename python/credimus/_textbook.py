"""What plain Bayes would make of the members' totals. It is shown only for comparison."""

from msgspec import Struct


class TextbookSum(Struct, frozen=True):
    """What Bayes' rule gives, which adds all totals to the prior."""

    posterior: tuple[float, ...]
    log_odds_quanta: tuple[int, ...]


class Textbook(Struct, frozen=True):
    """Textbook Bayes, which takes every member at its word, so that one liar can set it at will. Don't act on it."""

    sum: TextbookSum
