"""Credimus is Bayesian consensus that tolerates Byzantine members.

`Member` talks to one running member of a group. `verify` and its relatives check a certificate offline, with
libcredimus. `decide` applies the group's rule for likelihoods without a group. For models' scores, a `SpotCheck`
decides a batch by a checked sample of it; for single cases, a `Calibration` makes ballots, and `combine` or a group
decides on them.
"""

from ._amounts import Amount, Duration
from ._answer_list import ListedAnswer
from ._answers import (
    Ack,
    Attachment,
    Belief,
    Lack,
    Note,
    Number,
    Range,
    Ranges,
    Reading,
    Said,
    Standing,
    Status,
    Terms,
    TrackRecord,
    Written,
)
from ._backtest import Backtest, BacktestRow, backtest
from ._backtest_readings import backtest_readings
from ._bans import Ban, Blocking, Listing, Spared
from ._blocklist import Below, Blocklist, BlocklistEntry, Finding, State, verify_blocklist
from ._calibration import Ballot, Ballots, Calibration
from ._casting import Cast
from ._check_answers import Checkers, CheckHistory, CheckMember, DrawnCase, GroupCheck, GroupChecks, Immediate
from ._checked_table import CheckedTable, verify_spot_check
from ._combine import Case, Cases, Combined, combine
from ._decide import Decision, decide
from ._decide_many import Decisions, Lead, decide_many
from ._doubts import Doubt
from ._errors import (
    BadAnswer,
    Error,
    InvalidCertificate,
    InvalidReceipt,
    NotChecked,
    Pending,
    Refused,
    TwoHistories,
    UnexpectedVerdict,
    Unreachable,
)
from ._events import Event, Events
from ._evidence import Evidence
from ._follow import Follower, Update, follow
from ._library import version as _version
from ._logged import Clock, LoggedReport, Tip, verify_report
from ._member import Member
from ._promise import Jury, Promise, Total
from ._results import Result
from ._rounds import Round
from ._sample import Sample, ToReview
from ._sightings import Refusal, Reported
from ._spot_check import SpotCheck
from ._spot_checked import SpotCase, SpotChecked, Weighed
from ._spot_figures import ClassFigures, CurvePoint, Estimate, Figures, MemberFigures, TableClass, TableFigures
from ._station import Station, StationReport
from ._stations import Answered, RefusedAnswer
from ._table import Caseload, CertifiedJuror, CertifiedTable, verify_table
from ._textbook import Textbook, TextbookSum
from ._topics import (
    Change,
    Cover,
    Found,
    LeftOut,
    ListStanding,
    Move,
    Moved,
    Moves,
    Overlap,
    Proposal,
    Roles,
    Source,
    Topic,
)
from ._tracked import CertifiedRecord, Reason, RecordCounts
from ._trust import Trust
from ._verify import (
    CertifiedEntry,
    CertifiedList,
    CertifiedTerms,
    CertifiedTopic,
    Signer,
    Verdict,
    verify,
    verify_absence,
    verify_list,
    verify_receipt,
)

__version__ = _version

__all__ = [
    "Ack", "Amount", "Answered", "Attachment", "Backtest", "BacktestRow", "BadAnswer", "Ballot", "Ballots", "Ban",
    "Belief", "Below", "Blocking", "Blocklist", "BlocklistEntry", "Calibration", "Case", "Caseload", "Cases", "Cast",
    "CertifiedEntry", "CertifiedJuror", "CertifiedList", "CertifiedRecord", "CertifiedTable", "CertifiedTerms",
    "CertifiedTopic", "Change", "CheckHistory", "CheckMember", "CheckedTable", "Checkers", "ClassFigures", "Clock",
    "Combined", "Cover", "CurvePoint", "Decision", "Decisions", "Doubt", "DrawnCase", "Duration", "Error", "Estimate",
    "Event", "Events", "Evidence", "Figures", "Finding", "Follower", "Found", "GroupCheck", "GroupChecks", "Immediate",
    "InvalidCertificate", "InvalidReceipt", "Jury", "Lack", "Lead", "LeftOut", "ListStanding", "ListedAnswer",
    "Listing", "LoggedReport", "Member", "MemberFigures", "Move", "Moved", "Moves", "NotChecked", "Note", "Number",
    "Overlap", "Pending", "Promise", "Proposal", "Range", "Ranges", "Reading", "Reason", "RecordCounts", "Refusal",
    "Refused", "RefusedAnswer", "Reported", "Result", "Roles", "Round", "Said", "Sample", "Signer", "Source", "Spared",
    "SpotCase", "SpotCheck", "SpotChecked", "Standing", "State", "Station", "StationReport", "Status", "TableClass",
    "TableFigures", "Terms", "Textbook", "TextbookSum", "Tip", "ToReview", "Topic", "Total", "TrackRecord", "Trust",
    "TwoHistories", "UnexpectedVerdict", "Unreachable", "Update", "Verdict", "Weighed", "Written", "backtest",
    "backtest_readings", "combine", "decide", "decide_many", "follow", "verify", "verify_absence", "verify_blocklist",
    "verify_list", "verify_receipt", "verify_report", "verify_spot_check", "verify_table",
]  # fmt: skip
