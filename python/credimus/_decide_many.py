"""`decide` spends its time on exact numbers and on the promise. Many tables of floats need one loop in C instead."""

from array import array
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, NamedTuple

from . import _library
from ._amounts import Amount
from ._arrays import Rows, address, call, doubles, is_missing, numeric, pieces, places_of, zeros
from ._decide import layout_of, members_of, terms_of
from ._labels import labelled, listed
from ._library import library
from ._promise import QUANTA_PER_NAT, short_lead


class Lead(NamedTuple):
    """How one table stands: its `outcome` or None, and the cautious log-odds of its `leader` in nats."""

    outcome: str | None
    leader: str
    lead: float


@dataclass(frozen=True, repr=False, eq=False)
class Decisions(Rows[Lead]):
    """A `Lead` for each table. `pandas.DataFrame` takes the whole, and `numpy.asarray` a column.

    Attributes:
        answers: The place of each outcome among the `hypotheses`; -1 if there is no verdict.
        leaders: That of each leader, decided or not.
        lead_quanta: Each lead, in 1e-9 nat; `decide_at_quanta` decides.
        unreadable: The table and the member of each row that counted as silence.
    """

    hypotheses: tuple[str, ...]
    answers: "array[int]"
    leaders: "array[int]"
    lead_quanta: "array[int]"
    decide_at_quanta: int
    unreadable: list[tuple[int, int]]

    def explain(self, table: int) -> str:
        """The outcome of the table at this place, or why it has none."""
        outcome, leader, _ = self[table]
        why = short_lead(leader, self.lead_quanta[table], self.decide_at_quanta)
        silent = [f"Row {m} can't be read, and counts as silent." for i, m in self.unreadable if i == table % len(self)]
        return "\n".join([f"no verdict\n{why}" if outcome is None else f"decided: {outcome}", *silent])

    def _row(self, case: int) -> Lead:
        return Lead(self._answer(case), self.hypotheses[self.leaders[case]], self.lead_quanta[case] / QUANTA_PER_NAT)


def decide_many(
    tables: Iterable[Any],
    hypotheses: Iterable[object] | None = None,
    *,
    independent: bool = False,
    prior: Iterable[Amount] | None = None,
    weights: Iterable[Amount] | None = None,
    decide_at: Amount | None = None,
) -> Decisions:
    """Apply `decide` to many tables of the same members and hypotheses. Every total is taken as a float.

    `tables` is an array of the shape (tables, members, hypotheses), such as `numpy.stack(each_members, axis=1)`, or a
    list of tables. A row with NaN, an infinity or a total beyond the limit counts as a silent member.
    """
    if (cases := numeric(tables)) is None:
        cases = listed(tables, "tables")
        if not cases:
            raise ValueError("tables is an empty list, which does not show the members")
        rows, names = layout_of(cases[0], hypotheses, "tables[0]", is_missing)
        cases[0] = rows
    elif len(cases.shape) != 3 or cases.shape[1] > _library.MEMBERS_MAX:
        raise ValueError(f"tables has the shape {cases.shape}; expected (tables, 1 to 256 members, hypotheses)")
    else:
        rows, names = layout_of([range(cases.shape[2])] * cases.shape[1], hypotheses, "tables[0]")
    members, terms = members_of(rows), terms_of(rows, names, independent, prior, weights, decide_at)

    def read(i: int) -> list[float]:
        table = labelled(cases[i], f"tables[{i}]")
        # The groups of one long frame have row numbers, which name no members.
        is_named = weights is not None or any(type(label) is not int for label in table.labels or ())
        ordered = members.arrange(table if is_named else table.entries, f"tables[{i}]")
        return [cell for m, row in enumerate(ordered) for cell in doubles(row, names, f"tables[{i}][{m}]")]

    columns = zeros("b", len(cases)), zeros("b", len(cases)), zeros("q", len(cases))
    unreadable = []
    for first, count, piece in pieces(cases, terms.members * terms.hypotheses, read):
        flags = zeros("b", count * terms.members)
        found = _library.Decisions(*(address(column, first) for column in columns), address(flags))
        call(library.credimus_decide_many, terms, address(piece), count, found)
        unreadable += [divmod(first * terms.members + row, terms.members) for row in places_of(1, flags)]
    return Decisions(names.texts, *columns, terms.decide_at, unreadable)
