/* The unweighed content of a sharing platform's file. A report says that a source made one kind of statement about a
 * subject, a number of times, at some time.
 *
 * A file refers to things by ids that it may define earlier or later; reports_order resolves them.
 *
 * Invariant: every report in the list is valid in its format, and none appears twice. */
#ifndef READER_REPORT_H
#define READER_REPORT_H

#include <jansson.h>

#include "reader/field/meaning.h"
#include "wire/lists/cover.h"

/* Four times the largest public feeds; as much as fits into a file of TOKENS_BYTES_MAX. */
#define REPORTS_MAX (1u << 20)
/* All their texts; a report has some 150 bytes of them. */
#define REPORTS_TEXT_BYTES_MAX (256u * 1024 * 1024)
/* The most that STIX lets a sighting count (part 5.2). */
#define REPORT_COUNT_MAX UINT64_C(999999999)

/* Each kind's name in a model file, and its channel. On one occasion, a source's reports in one channel are mutually
 * exclusive. */
#define REPORT_KINDS(X)                                                                                              \
    X(PUBLISHED, "published", CHANNEL_PUBLICATION)                                                                   \
    X(BENIGN, "benign", CHANNEL_PUBLICATION)                                                                         \
    X(REVOKED, "revoked", CHANNEL_PUBLICATION)                                                                       \
    X(SEEN, "seen", CHANNEL_SIGHTING)                                                                                \
    X(NOT_SEEN, "not-seen", CHANNEL_SIGHTING)                                                                        \
    X(FALSE_POSITIVE, "false-positive", CHANNEL_SIGHTING)                                                            \
    X(EXPIRED, "expired", CHANNEL_SIGHTING)                                                                          \
    X(STRONGLY_DISAGREE, "strongly-disagree", CHANNEL_OPINION)                                                       \
    X(DISAGREE, "disagree", CHANNEL_OPINION)                                                                         \
    X(NEUTRAL, "neutral", CHANNEL_OPINION)                                                                           \
    X(AGREE, "agree", CHANNEL_OPINION)                                                                               \
    X(STRONGLY_AGREE, "strongly-agree", CHANNEL_OPINION)

enum report_channel { CHANNEL_PUBLICATION, CHANNEL_SIGHTING, CHANNEL_OPINION, CHANNELS };
enum report_kind {
#define REPORT_ENUM(code, name, channel) REPORT_##code,
    REPORT_KINDS(REPORT_ENUM)
#undef REPORT_ENUM
        REPORT_KINDS_COUNT,
};

const char *report_kind_name(enum report_kind kind);
enum report_channel report_kind_channel(enum report_kind kind);
/* STATUS_NOT_FOUND. */
enum status report_kind_find(struct slice name, enum report_kind *ret_kind) MUST_USE;

enum { CONFIDENCE_FULL = 100 };
/* As `until_us`: it has ended, whatever the time is. */
#define REPORT_ENDED   UINT64_C(1)
#define REPORT_ENDLESS UINT64_MAX

/* The source of a row that names none, and the id of every entry of a list. */
#define REPORT_NO_SOURCE "unknown"
#define REPORT_LISTED    REPORT_NO_SOURCE "/published"

enum { REPORTS_BAD_NAMED = 10, REPORTS_COLUMNS_BYTES = 512 };

/* A text in the list's own store. */
struct report_text {
    uint32_t at;
    uint32_t bytes;
};

struct report {
    enum report_kind kind;
    uint32_t confidence; /* in percent; CONFIDENCE_FULL if not given */
    uint64_t count;      /* 1 .. REPORT_COUNT_MAX */
    uint64_t at_us;      /* when it was first seen or said; 0: unknown */
    uint64_t version_us; /* among reports with one id, the newest version wins */
    uint64_t until_us;   /* a publication ends then; 0: never */
    uint64_t line;       /* in the file */
    enum marking marking;
    enum reach_of_name reach;
    enum row_omission omission; /* why a row is withdrawn, if its source did not say so */
    bool is_exception;          /* it weighs nothing, and takes its subject out of a cover of the same source */
    bool is_summary;            /* it sums up others, and does not count beside them */
    bool is_withdrawn;          /* its source has withdrawn it */
    bool is_unexplained;        /* it refers to an unresolved id */
    bool is_foreign;            /* that id is no indicator's, but that of malware, a report or the like */
    bool is_void;               /* withdrawn here, and counted as ignored or expired */
    /* For the caller's memory (`recall`). */
    bool is_recalled;           /* it is from an earlier file, and enters no count */
    bool is_moved;              /* it only marks a subject that the report has left */
    bool is_doubted;            /* an import that was cut short may have changed it */
    bool is_held;               /* the group has it as it is, and nothing about its subject has changed */
    struct report_text object;  /* the start of `id` that names an object with versions; empty in tables and lists */
    struct report_text id;      /* what becomes the observation: 1 .. OBSERVATION_BYTES_MAX bytes, printable */
    struct report_text about;   /* the file's own name for the subject; may be empty if `subject` is set */
    struct report_text subject; /* what it is about (subject/subject.h); until reports_order it may be empty */
    struct report_text source;  /* who saw or said it */
    uint64_t before;            /* counts of the same kind, source and subject that come before it: reports_order */
};

/* All that tells the reports of a block list apart, in a seventh of their room. */
struct report_entry {
    struct report_text subject;
    uint32_t line;   /* a file has at most TOKENS_BYTES_MAX */
    uint8_t marking; /* enum marking */
    uint8_t reach;   /* enum reach_of_name */
    bool is_exception;
};

static inline struct report_entry report_entry_of(const struct report *report) {
    return (struct report_entry){report->subject, (uint32_t)report->line, (uint8_t)report->marking,
                                 (uint8_t)report->reach, report->is_exception};
}

static inline bool report_is_counted(const struct report *report) { return !report->is_recalled && !report->is_void; }
/* Whether it only confirms the claim that it refers to, and so falls with it. An objection stands by itself. */
static inline bool report_kind_leans(enum report_kind kind) {
    return kind == REPORT_SEEN || kind == REPORT_AGREE || kind == REPORT_STRONGLY_AGREE;
}

/* What has become of an object's claim. These numbers are stored. */
enum report_fate { FATE_STANDS, FATE_WITHDRAWN, FATE_VANISHED };

/* What an object passes on to the reports about it. */
struct report_traits {
    bool is_benign;       /* agreeing with it speaks against malicious */
    enum marking marking; /* a report about it would disclose it */
    enum report_fate fate;
    uint64_t until_us; /* it is withdrawn from then on; 0: never */
};

/* The subject that one of the file's ids stands for. */
struct report_subject {
    struct report_text id;
    struct report_text subject;
    uint64_t version_us; /* the newest stands */
    struct report_traits traits;
};

/* How a table was read. */
struct table_notes {
    uint32_t rows;                       /* a row with several subjects counts for each; 0: it was no table */
    const char *form;                    /* the format's name, if it is more than a table; may be NULL */
    uint32_t titles;                     /* lines above the header */
    uint32_t totals;                     /* rows that add up others */
    char columns[REPORTS_COLUMNS_BYTES]; /* which was taken for what */
    struct names further;                /* the other columns */
    struct names rivals;                 /* those of them that hold indicators too */
    bool lacks_zone;                     /* a logger's times were taken for UTC */
};

/* Notes what a column was taken for. */
void table_notes_add(struct table_notes *notes, struct column column, enum column_role role);

/* Hears what the lines of a list name, for a caller to whom they mean something else than blocking. */
struct subject;
struct rule_listener {
    void (*subject)(struct rule_listener *listener, const struct subject *subject, enum reach_of_name reach,
                    bool is_exception);
    /* An exception with stars. */
    void (*pattern)(struct rule_listener *listener, struct slice pattern, bool covers_below);
    /* After those, for each line that is no comment or frame. Returns whether it is good after all. */
    bool (*line)(struct rule_listener *listener, uint64_t number, struct slice line, bool is_valid);
};

struct reports {
    /* Set before reading. */
    uint64_t now_us;            /* what was valid until before then has expired; 0: never */
    uint64_t span_us;           /* a report that has a time ends so long after it; 0: it doesn't */
    enum marking widest;        /* the strictest marking that is still shared */
    enum marking topic_marking; /* of the topic that gets the reports; only for `withhold` */
    const struct guide *guide;  /* may be NULL */
    json_t *undefined;          /* NULL, or an object whose keys become the ids of markings that nothing defines */
    const char *own_creator; /* NULL, or the STIX identity of the group, whose indicators are void (formats/echo.h) */
    /* Resolves an id that the file doesn't define, into SUBJECT_BYTES_MAX + 1 bytes; false if unknown. May be
     * NULL. */
    bool (*explain)(void *context, struct slice id, char *ret_subject, struct report_traits *ret_traits);
    /* Sees the newest version of each report and subject, still unresolved. It may change them, and add reports of
     * earlier files. May be NULL, like the next. */
    enum status (*recall)(void *context, struct reports *reports);
    /* Sees each report that is dropped for its marking. True: it has put a withdrawal in its place, which stays. */
    bool (*withhold)(void *context, const struct reports *reports, struct report *report);
    void *explain_context;          /* of all three */
    struct rule_listener *listener; /* NULL, or it gets a list's entries instead */
    bool keeps_void;                /* what carries no evidence stays in the list, as withdrawn */
    /* A page of a feed, which the user can't correct: it may hold no reports, and invalid objects are skipped. */
    bool is_page;
    bool has_covers;    /* reports may reach below a name, or be exceptions; otherwise each stands alone */
    bool keeps_entries; /* a block list stays in `entries`, for a caller that only uses reports_at */

    struct report *list;
    /* While a block list is read, these stand in for `list`, and `common` has what they leave out. */
    struct report_entry *entries;
    struct report common;
    uint32_t count;
    uint32_t capacity;
    struct report_subject *subjects; /* those that the file describes; others may be reported on */
    uint32_t subjects_count;
    uint32_t subjects_capacity;
    uint32_t ignored;             /* irrelevant objects, such as identities and relationships */
    uint32_t echoed;              /* those of them that are the group's own indicators */
    uint32_t expired;             /* indicators past their validity */
    uint32_t outdated;            /* reports whose time is more than the span ago */
    uint32_t superseded;          /* reports of which there is a newer version */
    uint32_t kept_back[MARKINGS]; /* reports that are not for the group */
    uint32_t invalid;             /* objects of a page that were skipped */
    struct blame first_invalid;
    bool has_more; /* the file is one page of several */
    /* The reports are the entries of a block list. They differ only in subject, reach, marking and being an exception,
     * and are not ordered yet. */
    bool is_list;
    uint32_t exceptions;   /* lines that exempt something */
    uint32_t narrower;     /* rules that block less than a whole subject */
    uint32_t cancelled;    /* entries that those take back, wholly or in part */
    uint32_t headed;       /* subjects that are exceptions only because a comment above them says so */
    uint64_t heading_line; /* the first such comment */
    uint32_t spared;       /* reports that are exceptions */
    uint32_t uncovered;    /* entries that lose the names below them, for want of covers */
    uint32_t suffixes;     /* the same, because they are public suffixes */
    uint32_t bad;          /* lines that were skipped */
    struct blame bad_lines[REPORTS_BAD_NAMED];
    struct omissions omitted;
    struct remarks remarks;
    uint32_t merged; /* reports that repeat another */
    struct table_notes table;
    char *text;
    uint32_t text_bytes;
    uint32_t text_capacity;
};

static inline struct meaning_reader reports_meanings(struct reports *reports) {
    return (struct meaning_reader){reports->guide, reports->now_us, &reports->omitted, &reports->remarks,
                                   reports->listener != NULL};
}
static inline struct marking_reader reports_markings(struct reports *reports) {
    return meaning_markings(reports_meanings(reports));
}

/* From `list` or `entries`, whichever is in use. */
static inline struct report reports_at(const struct reports *reports, uint32_t index) {
    if (reports->entries == NULL) return reports->list[index];
    const struct report_entry *entry = &reports->entries[index];
    struct report report = reports->common;
    report.about = report.subject = entry->subject;
    report.line = entry->line;
    report.marking = (enum marking)entry->marking;
    report.reach = (enum reach_of_name)entry->reach;
    report.is_exception = entry->is_exception;
    return report;
}

/* All zeros is an empty list. Frees what it holds. */
void reports_free(struct reports *reports);
/* The text is valid until the next reports_keep. */
static inline struct slice reports_text(const struct reports *reports, struct report_text text) {
    return slice_of(reports->text + text.at, text.bytes);
}
/* Copies a text into the store; STATUS_TOO_LARGE. */
enum status reports_keep(struct reports *reports, struct slice text, struct report_text *ret_text) MUST_USE;
/* STATUS_TOO_MANY beyond REPORTS_MAX. */
enum status reports_add(struct reports *reports, const struct report *report) MUST_USE;
enum status reports_add_subject(struct reports *reports, const struct report_subject *subject) MUST_USE;
/* The report is `common` but for what an entry holds, and `list` is not in use. */
enum status reports_add_entry(struct reports *reports, const struct report *report) MUST_USE;
/* Turns `entries` into `list`. */
void reports_unfold(struct reports *reports);

/* When it stops counting, by its validity or by its time and the span; else REPORT_ENDLESS. */
uint64_t reports_end_us(const struct reports *reports, const struct report *report);

/* Takes the status of one object. In a page, a refusal is counted and becomes STATUS_OK. */
enum status reports_tolerate(struct reports *reports, enum status status, const struct blame *blame) MUST_USE;

/* Counts a line that is skipped because it is no indicator. */
void reports_note_bad(struct reports *reports, uint64_t line, struct slice text);
/* STATUS_MISSING unless there are no bad lines, or more good ones. */
enum status reports_judge_bad(const struct reports *reports, uint32_t good, struct blame *ret_blame) MUST_USE;

/* What a failure of `recall` means. */
#define REPORTS_TOO_MANY_RECALLED                                                                                    \
    "too many reports, together with the earlier ones on the same subjects; split the file"

/* Resolves one of the file's ids, or returns NULL. Call after reports_order. */
const struct report_subject *reports_find_subject(const struct reports *reports, struct slice id);

/* Whether any report is about the subject. Call after reports_order. */
bool reports_mention(const struct reports *reports, struct slice subject);

/* Call once all reports are added. Resolves subjects (an undefined id stands for itself); drops restricted reports,
 * old versions and duplicates; voids redundant summaries, expired publications and what leans on a withdrawn one;
 * sorts by subject, source, kind, time and id; and fills `before`.
 * STATUS_CONFLICT if two reports with one id and version differ, with the second one's line in `ret_line`. O(n log
 * n). */
enum status reports_order(struct reports *reports, uint64_t *ret_line) MUST_USE;

#endif
