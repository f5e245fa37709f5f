"""Ask a Credimus group, tell it evidence, follow its verdicts and verify its certificates.

`Member` talks to one running member. `verify` checks a certificate offline, with libcredimus. `decide`
applies the group's rule to a table of your own, without a group.
"""

from ._amounts import Amount, Duration
from ._answers import (
    Ack,
    Attachment,
    Belief,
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
from ._bans import Ban, Blocking, Listing, Spared
from ._blocklist import Below, Blocklist, BlocklistEntry, Finding, State, verify_blocklist
from ._decide import Decision, decide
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
from ._member import Member
from ._promise import Promise, Textbook, Total
from ._rounds import Round
from ._sightings import Refusal, Reported
from ._topics import Change, Cover, Found, LeftOut, ListStanding, Move, Moved, Moves, Overlap, Proposal, Source, Topic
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
    "Ack", "Amount", "Attachment", "BadAnswer", "Ban", "Belief", "Below", "Blocking", "Blocklist", "BlocklistEntry",
    "CertifiedEntry", "CertifiedList", "CertifiedTerms", "CertifiedTopic", "Change", "Cover", "Decision", "Duration",
    "Error", "Event", "Events", "Evidence", "Finding", "Follower", "Found", "InvalidCertificate", "InvalidReceipt",
    "LeftOut", "ListStanding", "Listing", "Member", "Move", "Moved", "Moves", "NotChecked", "Note", "Number", "Overlap",
    "Pending", "Promise", "Proposal", "Range", "Ranges", "Reading", "Refusal", "Refused", "Reported", "Round", "Said",
    "Signer", "Source", "Spared", "Standing", "State", "Status", "Terms", "Textbook", "Topic", "Total", "TrackRecord",
    "Trust", "TwoHistories", "UnexpectedVerdict", "Unreachable", "Update", "Verdict", "Written", "decide", "follow",
    "verify", "verify_absence", "verify_blocklist", "verify_list", "verify_receipt",
]  # fmt: skip
