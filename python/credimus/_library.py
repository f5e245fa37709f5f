"""include/credimus for ctypes. The library beside this file was built with it, from the same sources."""

from ctypes import (
    CDLL,
    POINTER,
    Structure,
    c_char,
    c_char_p,
    c_double,
    c_int,
    c_int32,
    c_int64,
    c_size_t,
    c_uint8,
    c_uint32,
    c_uint64,
    c_void_p,
)
from importlib.resources import files

HOLDS, INVALID, MISUSE, UNEXPECTED, NOT_CHECKED, TWO_HISTORIES = range(6)
NO_ANSWER, UNREADABLE = -1, -2
BELIEF, ABSENCE, LIST, TABLE, CHECKED_TABLE = range(5)
VALID_ONLY, ALLOW_UNPROMISED, ALLOW_PARTIAL, ALLOW_BROKEN_BOUND, ALLOW_REFUTED = 1, 2, 4, 8, 16
DEMAND_PRESENT, DEMAND_RECENT, DEMAND_NEWEST = 1, 2, 4
GENESIS_SIZE = 26880
FORK_SIZE = 163840
SCRATCH_SIZE = 1 << 20
MEMBERS_MAX = 256
HYPOTHESES_MAX = 64
TRACK_HYPOTHESES_MAX = 16
TOTAL_MAX = 1 << 57
WEIGHT_ONE = 65536
ONE_IN_MAX = 1_000_000
DOUBTS_MAX = 16
SAMPLE_MAX = 100_000
DRAW_SEED_SIZE = 65
STAMP_SIZE = 160


class Policy(Structure):
    """struct credimus_policy"""

    _fields_ = [
        *((name, c_char_p) for name in ("expect", "min_probability")),
        *((name, c_uint32) for name in ("min_margin", "threshold_numerator", "threshold_denominator")),
    ]


class Verdict(Structure):
    """struct credimus_verdict"""

    _fields_ = [
        ("question", c_uint8 * 16),
        ("title", c_char * 513),
        ("outcome", c_char * 129),
        *((name, c_uint32) for name in ("status", "is_verdict", "flip_margin", "signers", "needed", "members")),
        *((name, c_uint64) for name in ("height", "time_us")),
    ]


class Belief(Structure):
    """struct credimus_belief"""

    _fields_ = [
        ("verdict", Verdict),
        ("log_odds", c_int64 * 64),
        *((name, c_uint32) for name in ("hypotheses_count", "is_open")),
        ("hypotheses", c_char * 129 * 64),
        ("subject", c_char * 401),
        ("unit", c_char * 33),
        ("tolerance", c_char * 25),
    ]


class Demand(Structure):
    """struct credimus_demand"""

    _fields_ = [
        ("policy", Policy),
        *((name, c_char_p) for name in ("topic", "subject", "question")),
        ("not_before_us", c_uint64),
        *((name, c_uint32) for name in ("kind", "min_support")),
        ("min_accuracy", c_char_p),
    ]


class Terms(Structure):
    """struct credimus_terms"""

    _fields_ = [
        ("prior", c_int64 * 64),
        *((name, c_int64) for name in ("cap", "decide_at")),
        *((name, c_uint64) for name in ("window_us", "deadline_us", "lifetime_us")),
        *((name, c_uint32) for name in ("rho_thousandths", "min_margin", "min_support", "min_contributors")),
        *((name, c_uint32) for name in ("track_verdicts", "track_right")),
    ]


class List(Structure):
    """struct credimus_list"""

    _fields_ = [("rest", c_void_p), ("size", c_size_t)]


class Claim(Structure):
    """struct credimus_claim"""

    _fields_ = [
        ("belief", Belief),
        ("terms", Terms),
        ("list", List),
        ("marking", c_char_p),
        ("as_of_us", c_uint64),
        *((name, c_uint32) for name in ("has_terms", "support", "is_disputed", "accuracy")),
        ("topic", c_char * 33),
    ]


class Entry(Structure):
    """struct credimus_entry"""

    _fields_ = [*((name, c_uint32) for name in ("outcome", "support", "is_disputed")), ("subject", c_char * 401)]


class Range(Structure):
    """struct credimus_range"""

    _fields_ = [("members", c_uint32), ("low", c_char * 25), ("high", c_char * 25)]


class Total(Structure):
    """struct credimus_total"""

    _fields_ = [("total", c_int64), *((name, c_uint32) for name in ("member", "is_kept")), ("name", c_char * 65)]


class Promise(Structure):
    """struct credimus_promise"""

    _fields_ = [
        ("lead", c_int64),
        ("textbook", c_int64 * HYPOTHESES_MAX),
        ("assumption", c_char_p),
        *((name, c_uint32) for name in ("one_in", "liars", "members", "is_independent", "leader", "rival")),
        ("totals_count", c_uint32),
        ("totals", Total * MEMBERS_MAX),
        ("text", c_char * 128),
    ]


class Table(Structure):
    """struct credimus_table"""

    _fields_ = [
        *((name, POINTER(c_int64)) for name in ("totals", "prior")),
        ("weights", POINTER(c_uint32)),
        ("decide_at", c_int64),
        *((name, c_uint32) for name in ("members", "hypotheses", "is_independent")),
    ]


class Decision(Structure):
    """struct credimus_decision"""

    _fields_ = [("promise", Promise), ("log_odds", c_int64 * HYPOTHESES_MAX), ("is_decided", c_uint32)]


class Listing(Structure):
    """struct credimus_listing"""

    _fields_ = [
        ("list", List),
        *((name, c_uint64) for name in ("entries", "listed", "disputed", "exceptions")),
        *((name, c_uint32) for name in ("has_covers", "witnesses_wanted", "witnesses", "withstands")),
    ]


class ListingEntry(Structure):
    """struct credimus_listing_entry"""

    _fields_ = [
        *((name, c_uint32) for name in ("state", "is_decided", "outcome", "support", "witnesses", "has_below")),
        *((name, c_uint32) for name in ("below_state", "below_support", "below_witnesses")),
        ("subject", c_char * 401),
    ]


class Handover(Structure):
    """struct credimus_handover"""

    _fields_ = [("data", c_char_p), ("size", c_size_t)]


class Signer(Structure):
    """struct credimus_signer"""

    _fields_ = [
        *((name, c_uint64) for name in ("first_epoch", "last_epoch")),
        *((name, c_uint32) for name in ("member", "is_current")),
        ("name", c_char * 65),
    ]


class Roster(Structure):
    """struct credimus_roster"""

    _fields_ = [("epoch", c_uint64), ("members", c_uint32), ("size", c_uint32), ("file", c_char * 40960)]


class Inquiry(Structure):
    """struct credimus_inquiry"""

    _fields_ = [
        ("demand", Demand), ("history", c_char_p), ("history_size", c_size_t), ("after", c_char_p),
        ("one_in", c_uint32), ("allows_independent", c_uint32),
    ]  # fmt: skip


class Jury(Structure):
    """struct credimus_jury"""

    _fields_ = [(name, c_uint32) for name in ("one_in", "is_by_class", "members", "odds")]


class Docket(Structure):
    """struct credimus_docket"""

    _fields_ = [
        ("rows", List),
        *((name, c_uint64) for name in ("cases", "decided")),
        *((name, c_char * 32) for name in ("after", "until")),
    ]


class Case(Structure):
    """struct credimus_case"""

    _fields_ = [
        ("time_s", c_uint64),
        ("outcome", c_int32),
        *((name, c_uint32) for name in ("odds", "ballots", "members", "one_in")),
        ("subject", c_char * 401),
        ("reason", c_uint8),
    ]


class TrackCounts(Structure):
    """struct credimus_track_counts"""

    _fields_ = [
        *((name, c_uint64) for name in ("answered", "wrong", "right", "mistaken", "overdue", "forfeited")),
        ("credit", c_uint32),
    ]


class Track(Structure):
    """struct credimus_track"""

    _fields_ = [
        *((name, c_uint32) for name in ("one_in", "members", "reason", "check_one_in")),
        *((name, c_uint64) for name in ("waiting", "waiting_max", "answer_within_us", "since_height", "since_us")),
        ("of", TrackCounts * 16), ("checker", c_char * 65), ("text", c_char * 8192),
    ]  # fmt: skip


class Backtest(Structure):
    """struct credimus_backtest"""

    _fields_ = [
        ("questions", c_size_t), ("sensors", c_uint32), ("hypotheses", c_uint32),
        ("reports", POINTER(c_void_p)), ("truths", c_void_p),
        *((name, c_uint32) for name in ("one_in", "answer_every", "waiting_max", "check_one_in")),
    ]  # fmt: skip


class Findings(Structure):
    """struct credimus_findings"""

    _fields_ = [
        ("claim", Claim), ("listing", Listing), ("range", Range), ("promise", Promise), ("jury", Jury),
        ("docket", Docket), ("epoch", c_uint64),
    ]  # fmt: skip


class Calls(Structure):
    """struct credimus_calls"""

    _fields_ = [("uncalled", c_uint64), ("lines", List), ("jurors", List)]


class Account(Structure):
    """struct credimus_account"""

    _fields_ = [
        ("calls", Calls),
        *((name, c_uint64) for name in ("pending", "lapsed", "sealed_later")),
        *((name, c_uint32) for name in ("is_counted", "has_ballots")),
    ]


class Juror(Structure):
    """struct credimus_juror"""

    _fields_ = [
        *((name, c_uint32) for name in ("member", "has_ballot")),
        ("vote", c_int32),
        *((name, c_uint32) for name in ("odds", "has_proof")),
        ("name", c_char * 65),
    ]


class CheckHistory(Structure):
    """struct credimus_check_history"""

    _fields_ = [
        *((name, c_uint64) for name in ("ended", "lapsed", "lapsed_cases", "open", "last_final", "broken", "newest_s")),
        *((name, c_uint32) for name in ("one_in", "finding")),
    ]


class Immediate(Structure):
    """struct credimus_immediate"""

    _fields_ = [(name, c_uint32) for name in ("one_in", "decided", "wrong", "blank", "low", "high", "finding")]


class CheckMember(Structure):
    """struct credimus_check_member"""

    _fields_ = [
        *((name, c_uint32) for name in ("member", "weight", "votes", "right", "has_proof", "secret")),
        ("name", c_char * 65),
    ]


class Check(Structure):
    """struct credimus_check"""

    _fields_ = [
        *((name, List) for name in ("rows", "record", "boxes")),
        *((name, c_uint64) for name in ("number", "skipped", "left_out", "oldest_s", "newest_s")),
        *((name, c_uint32) for name in ("one_in", "is_by_class", "cases", "size", "decided", "wrong_at_most")),
        *((name, c_uint32) for name in ("checker", "members_count")),
        ("immediate", Immediate),
        ("members", CheckMember * MEMBERS_MAX),
        *((name, c_char * 32) for name in ("after", "until")),
    ]


class CheckRow(Structure):
    """struct credimus_check_row"""

    _fields_ = [
        ("number", c_uint64),
        ("outcome", c_int32),
        *((name, c_uint32) for name in ("is_checked", "odds", "ballots")),
        ("subject", c_char * 401),
    ]


class Late(Structure):
    """struct credimus_late"""

    _fields_ = [
        ("memory_size", c_size_t), ("calls", Calls), ("boxes", List), ("after", c_uint64), ("until", c_uint64),
        ("may_be_early", c_uint32),
    ]  # fmt: skip


class Audit(Structure):
    """struct credimus_audit"""

    _fields_ = [
        ("check", Check), ("history", CheckHistory), ("late", Late), ("jury_height", c_uint64),
        ("case_height", c_uint64), ("has_checkers", c_uint32),
    ]  # fmt: skip


ANSWER_UNKNOWN, ANSWER_OUTAGE = -2, -3


class ListedAnswer(Structure):
    """struct credimus_answer"""

    _fields_ = [
        ("size", c_size_t),
        *((name, c_uint64) for name in ("number", "time_s")),
        *((name, c_int32) for name in ("answer", "earlier", "verdict")),
        ("checkers_count", c_uint32),
        ("question", c_uint8 * 16),
        ("position", c_char * 32),
        ("subject", c_char * 401),
        ("truth", c_char * 129),
        ("checkers", c_char * 256),
    ]


class Answers(Structure):
    """struct credimus_answers"""

    _fields_ = [
        *((name, c_uint64) for name in ("count", "later", "as_of_us")),
        *((name, c_char * 32) for name in ("after", "until")),
        ("hypotheses_count", c_uint32),
        ("hypotheses", c_char * 129 * 16),
        ("rows", List),
        ("number", c_uint64),
        ("hash", c_uint8 * 32),
    ]


class Reliance(Structure):
    """struct credimus_reliance"""

    _fields_ = [
        ("size", c_size_t),
        ("inquiry", Inquiry),
        ("now_us", c_uint64),
        *((name, c_uint32) for name in ("waivers", "wants_whole")),
        ("max_missing", c_uint64),
        *((name, c_char_p) for name in ("checkers", "jury_table")),
        ("jury_table_size", c_size_t),
        ("checked_since_s", c_uint64),
        ("last_check", c_char_p),
        ("last_check_size", c_size_t),
        ("memory", c_void_p),
        ("memory_size", c_size_t),
        ("answers", c_char_p),
        ("answers_size", c_size_t),
        ("demands", c_uint64),
    ]


class Judgement(Structure):
    """struct credimus_judgement"""

    _fields_ = [
        ("size", c_size_t),
        ("findings", POINTER(Findings)),
        ("account", POINTER(Account)),
        ("audit", POINTER(Audit)),
        ("track", POINTER(Track)),
        *((name, c_char_p) for name in ("code", "waiver")),
        ("memory_size", c_size_t),
        ("fault", c_char * 256),
    ]


class Guesses(Structure):
    """struct credimus_guesses"""

    _fields_ = [("answers", c_void_p), ("gaps", c_void_p), ("cases", c_size_t)]


class Ballots(Structure):
    """struct credimus_ballots"""

    _fields_ = [("answers", c_void_p), ("odds", c_void_p)]


class Decisions(Structure):
    """struct credimus_decisions"""

    _fields_ = [(name, c_void_p) for name in ("answers", "leaders", "leads", "unreadable")]


class Doubt(Structure):
    """struct credimus_doubt"""

    _fields_ = [("code", c_uint32), ("answer", c_int32), ("found", c_double), ("against", c_double)]


class Votes(Structure):
    """struct credimus_votes"""

    _fields_ = [
        ("members", POINTER(Guesses)), ("classes", POINTER(c_char_p)), ("subjects", c_char_p), ("offsets", c_void_p),
        ("rows", c_size_t), ("members_count", c_uint32), ("classes_count", c_uint32),
    ]  # fmt: skip


class Stamp(Structure):
    """struct credimus_stamp"""

    _fields_ = [
        *((name, c_uint32) for name in ("size", "members", "witnesses")),
        ("seed", c_char * DRAW_SEED_SIZE),
        ("digest", c_uint8 * 32),
        ("withholds", c_uint8),
    ]


class Draw(Structure):
    """struct credimus_draw"""

    _fields_ = [("stamp", Stamp), ("cases", c_size_t), ("sample", POINTER(c_uint32)), ("ballots", POINTER(c_char))]


class SpotTerms(Structure):
    """struct credimus_spot_terms"""

    _fields_ = [("one_in", c_uint32), ("confidence", c_uint32), ("is_by_class", c_int)]


class SpotMember(Structure):
    """struct credimus_spot_member"""

    _fields_ = [("weight", c_double), ("votes", c_uint32), ("right", c_uint32)]


class SpotReport(Structure):
    """struct credimus_spot_report"""

    _fields_ = [
        ("rows", c_uint32 * 5),
        *((name, c_uint32) for name in ("wrong_at_most", "confidence", "tested", "mistakes")),
        *((name, c_uint32) for name in ("tested_decided", "tested_wrong", "rarest", "rarest_tested")),
        ("members", SpotMember * MEMBERS_MAX),
    ]


class SpotOutlook(Structure):
    """struct credimus_spot_outlook"""

    _fields_ = [(name, c_uint32) for name in ("cases", "backed", "fewer_witnesses", "backed_by_fewer")]


class SpotTable(Structure):
    """struct credimus_spot_table"""

    _fields_ = [
        ("fates", c_void_p), ("verdicts", POINTER(Ballots)), ("report", POINTER(SpotReport)), ("reviews", c_void_p),
        ("members", POINTER(c_char_p)), ("notes", POINTER(c_char_p)), ("notes_count", c_size_t),
    ]  # fmt: skip


class SpotCaption(Structure):
    """struct credimus_spot_caption"""

    _fields_ = [("name", c_char_p), ("date", c_char_p)]


class Tip(Structure):
    """struct credimus_tip"""

    _fields_ = [("member", c_uint32), ("seq", c_uint64), ("hash", c_uint8 * 32)]


class Logged(Structure):
    """struct credimus_logged"""

    _fields_ = [
        ("size", c_size_t),
        *((name, c_uint64) for name in ("log_index", "height", "epoch")),
        *((name, c_uint32) for name in ("item_index", "signers", "needed", "members", "author")),
        ("name", c_char * 65), ("key", c_uint8 * 32), ("question", c_uint8 * 16), ("observation", c_char * 129),
        ("topic", c_char * 33), ("subject", c_char * 401), ("loglik", c_int64 * HYPOTHESES_MAX),
        ("loglik_count", c_uint32), ("value", c_int64), ("odds", c_uint32), ("has_content", c_uint32),
        ("content", c_uint8 * 32), ("observed_us", c_uint64), ("until_us", c_uint64), ("reach", c_uint32),
        ("by_hand", c_uint32), ("seq", c_uint64), ("claimed_us", c_uint64),
        ("hash", c_uint8 * 32), ("prev", c_uint8 * 32), ("deps_count", c_uint32), ("deps", Tip * MEMBERS_MAX),
    ]  # fmt: skip


SPOT_JSON, SPOT_HTML, SPOT_TEXT_SIZE, SPOT_NO_CLASS = 0, 1, 1000000, -2
FAULT = POINTER(c_char_p)
BUFFER = (c_char_p, c_size_t)

library = CDLL(str(files("credimus") / "libcredimus.so"))
library.credimus_trust_size.restype = c_size_t
library.credimus_trust_open.argtypes = (*BUFFER * 2, c_void_p)
library.credimus_trust_follow.argtypes = (c_void_p, *BUFFER * 2, POINTER(Roster))
library.credimus_rely.argtypes = (c_void_p, *BUFFER, POINTER(Reliance), *BUFFER, POINTER(Judgement))
library.credimus_track_reason_text.argtypes = (c_uint32,)
library.credimus_track_reason_text.restype = c_char_p
library.credimus_trust_report.argtypes = (c_void_p, *BUFFER, c_char_p, c_char_p, *BUFFER, POINTER(Logged))
library.credimus_check_next.argtypes = (POINTER(List), POINTER(CheckRow))
library.credimus_check_repeat_size.argtypes = (POINTER(Check),)
library.credimus_check_repeat_size.restype = c_size_t
library.credimus_check_since.argtypes = (POINTER(Check), c_uint64, c_void_p, c_size_t, POINTER(Immediate))
library.credimus_late_join.argtypes = (POINTER(Late), c_void_p, c_size_t, POINTER(Calls), POINTER(c_uint64))
library.credimus_calls_next.argtypes = (POINTER(Calls), POINTER(Juror))
library.credimus_docket_next.argtypes = (POINTER(List), POINTER(Case))
library.credimus_trust_answers.argtypes = (c_void_p, *BUFFER, POINTER(Inquiry), *BUFFER, POINTER(Answers), FAULT)
library.credimus_answers_next.argtypes = (POINTER(Answers), POINTER(ListedAnswer))
library.credimus_decide.argtypes = (POINTER(Table), POINTER(Decision), FAULT)
library.credimus_decide_many.argtypes = (POINTER(Table), c_void_p, c_size_t, POINTER(Decisions), FAULT)
library.credimus_textbook_sum.argtypes = (POINTER(Promise), POINTER(c_int64), c_uint32, POINTER(c_int64))
library.credimus_guess.argtypes = (c_void_p, c_size_t, c_uint32, c_int, c_void_p, c_void_p, FAULT)
library.credimus_heading_class.argtypes = (*BUFFER, POINTER(c_size_t))
library.credimus_heading_class.restype = c_size_t
library.credimus_calibration_size.argtypes = (c_size_t,)
library.credimus_calibration_size.restype = c_size_t
library.credimus_calibrate.argtypes = (POINTER(Guesses), c_void_p, c_uint32, c_int, c_void_p, c_size_t, FAULT)
library.credimus_cast.argtypes = (c_void_p, POINTER(Guesses), POINTER(Ballots), FAULT)
library.credimus_combine.argtypes = (POINTER(Ballots), c_uint32, c_size_t, c_uint32, POINTER(Ballots), FAULT)
library.credimus_doubt_known.argtypes = (c_void_p, c_uint32, c_uint32, POINTER(Doubt))
library.credimus_doubt_new.argtypes = (c_void_p, POINTER(Guesses), POINTER(Doubt), FAULT)
library.credimus_pool_size.argtypes = (c_uint32, c_size_t)
library.credimus_pool_size.restype = c_size_t
library.credimus_pool_learn.argtypes = (
    POINTER(Guesses), c_uint32, c_void_p, c_uint32, c_int, c_void_p, c_size_t, c_void_p, FAULT,
)  # fmt: skip
library.credimus_pool_guess.argtypes = (c_void_p, POINTER(Guesses), c_void_p, c_void_p, c_void_p, FAULT)
library.credimus_stamp_read.argtypes = (*BUFFER, POINTER(Stamp), FAULT)
library.credimus_stamp_write.argtypes = (POINTER(Stamp), c_char_p)
library.credimus_stamp_write.restype = None
library.credimus_needs_apostrophe.argtypes = BUFFER
library.credimus_draw_size.argtypes = (POINTER(Votes), c_uint32)
library.credimus_draw_size.restype = c_size_t
library.credimus_spot_draw.argtypes = (POINTER(Votes), POINTER(Stamp), POINTER(Draw), c_size_t, FAULT)
library.credimus_spot_reach.argtypes = (c_size_t, c_uint32, c_uint32)
library.credimus_spot_reach.restype = c_uint32
library.credimus_spot_decide.argtypes = (
    POINTER(Draw), c_void_p, POINTER(SpotTerms), c_void_p, POINTER(Ballots), POINTER(SpotReport), FAULT,
)  # fmt: skip
library.credimus_spot_foresee.argtypes = (POINTER(Votes), c_uint32, POINTER(SpotOutlook), FAULT)
library.credimus_spot_advise.argtypes = (c_size_t, POINTER(SpotTerms), c_double)
library.credimus_spot_advise.restype = c_uint32
library.credimus_spot_describe_batch.argtypes = (
    POINTER(Draw), POINTER(SpotTable), POINTER(SpotCaption), c_int, *BUFFER, FAULT,
)  # fmt: skip
library.credimus_backtest_pack.argtypes = (c_void_p, c_size_t, c_uint32, c_void_p, POINTER(c_size_t), FAULT)
library.credimus_backtest_size.restype = c_size_t
library.credimus_backtest_run.argtypes = (POINTER(Backtest), c_void_p, c_void_p, c_void_p, c_size_t, FAULT)
library.credimus_backtest_read.argtypes = (c_void_p, POINTER(TrackCounts), POINTER(c_double))
library.credimus_backtest_read.restype = None
library.credimus_backtest_describe.argtypes = (c_void_p, POINTER(c_char_p), POINTER(c_char_p), c_int, *BUFFER, FAULT)
library.credimus_nats.argtypes = (c_char_p, POINTER(c_int64))
library.credimus_listing_next.argtypes = (POINTER(Listing), POINTER(List), POINTER(ListingEntry))
library.credimus_listing_find.argtypes = (POINTER(Listing), c_char_p, POINTER(ListingEntry))
library.credimus_list_next.argtypes = (POINTER(List), POINTER(Entry))
library.credimus_receipt_signer.argtypes = (*BUFFER * 3, POINTER(Handover), c_size_t, POINTER(Signer))
library.credimus_genesis_read.argtypes = (*BUFFER * 2, POINTER(c_size_t))
library.credimus_history_fork.argtypes = (*BUFFER * 6, POINTER(c_size_t))
library.credimus_small_group.argtypes = (c_uint32,)
library.credimus_small_group.restype = c_char_p
library.credimus_verify_text.argtypes = (c_int,)
library.credimus_verify_text.restype = c_char_p
library.credimus_reason_name.argtypes = (c_int,)
library.credimus_reason_name.restype = c_char_p
library.credimus_version.restype = c_char_p
version: str = library.credimus_version().decode()
