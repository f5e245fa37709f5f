"""A majority counts a good model no more than a useless one. This weighs them as a spot check does, on known cases."""

from array import array
from collections.abc import Sequence
from typing import Any

from ._arrays import address, call, zeros
from ._guesses import Guesses, side_by_side
from ._library import library


class Pool:
    """Several members as one model. It can be pickled."""

    def __init__(self, known: Sequence[Guesses], truths: "array[int]", classes: int, by_class: bool) -> None:
        self._lesson, self._classes = (known, truths, classes, by_class), classes
        size = library.credimus_pool_size(len(known), len(truths))
        self._memory, self.weights = zeros("Q", size // 8 + 1), zeros("d", len(known))
        lesson = side_by_side(known), len(known), address(truths), classes, by_class
        call(library.credimus_pool_learn, *lesson, address(self._memory), size, address(self.weights))

    def __reduce__(self) -> tuple[Any, ...]:
        return Pool, self._lesson

    def guesses(self, members: Sequence[Guesses], probabilities: "array[float] | None" = None) -> Guesses:
        """The gap is the lead in nats."""
        answers, gaps = zeros("b", len(members[0].answers)), zeros("d", len(members[0].answers))
        written = address(answers), address(gaps), None if probabilities is None else address(probabilities)
        call(library.credimus_pool_guess, address(self._memory), side_by_side(members), *written)
        return Guesses(answers, gaps)

    def probabilities(self, members: Sequence[Guesses]) -> "array[float]":
        """A row for each case, one after another."""
        self.guesses(members, rows := zeros("d", len(members[0].answers) * self._classes))
        return rows
