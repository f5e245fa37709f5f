/* Reports: what a file of a sharing platform says, before anybody weighs it. A report is that a source said something
 * of one kind about a subject, so many times, at a time.
 *
 * A file names things by its own ids; what they are stands elsewhere in it, before or after. reports_order brings both together.
 *
 * Invariant: the list holds nothing that its format would not allow; the same report never stands in it twice. */
#ifndef EXCHANGE_REPORT_H
#define EXCHANGE_REPORT_H

#include "exchange/tokens.h"

/* Four times the largest public feeds; as much as fits into a file of TOKENS_BYTES_MAX. */
#define REPORTS_MAX (1u << 20)
/* All their texts; a report has some 150 bytes of them. */
#define REPORTS_TEXT_BYTES_MAX (256u * 1024 * 1024)
/* The most that STIX lets a sighting count (part 5.2). */
#define REPORT_COUNT_MAX UINT64_C(999999999)

/* The name as in a model file, and the channel: what one source says through one channel at one occasion excludes
 * whatever else it could have said there. */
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

/* How far its source lets a report go (FIRST, Traffic Light Protocol 2.0). A group is a community of organisations, so what is for one
 * organisation, or for it and its clients, is not for the group. */
enum marking { MARKING_GREEN, MARKING_AMBER, MARKING_AMBER_STRICT, MARKING_RED, MARKINGS };
/* "green", "amber", "amber+strict", "red". */
extern const char *const marking_names[MARKINGS + 1];
static inline enum marking marking_stricter(enum marking a, enum marking b) { return a > b ? a : b; }
/* Of "TLP:RED", "tlp:amber+strict" and the like; MARKING_GREEN for any other text. */
enum marking marking_find(struct slice text);

/* Before a name that is no name on other servers: the number of an attribute. */
#define REPORT_LOCAL "attribute-"

/* A text in the list's own store. */
struct report_text {
    uint32_t at;
    uint32_t bytes;
};

struct report {
    enum report_kind kind;
    uint32_t confidence; /* of who says it, in hundredths; CONFIDENCE_FULL also when nothing is said */
    uint64_t count;      /* 1 .. REPORT_COUNT_MAX */
    uint64_t at_us;      /* when it was first seen or said; 0: unknown */
    uint64_t version_us; /* of reports with the same id the newest version stands */
    uint64_t line;       /* in the file */
    enum marking marking;
    bool is_summary;            /* it sums up others, and does not count beside them */
    bool is_withdrawn;          /* its source takes it back: it says nothing any more */
    bool is_unexplained;        /* nothing says what the id is that it is about */
    struct report_text id;      /* what becomes the observation: 1 .. OBSERVATION_BYTES_MAX bytes, printable */
    struct report_text about;   /* how the file names what it is about; may be empty when the subject is there */
    struct report_text subject; /* what it is about (exchange/subject.h); until reports_order it may be empty */
    struct report_text source;  /* who saw or said it */
    uint64_t before;            /* counts of the same kind, source and subject that come before it: reports_order */
};

/* What an object passes on to the reports about it. */
struct report_traits {
    bool is_benign;       /* agreeing with it speaks against malicious */
    enum marking marking; /* a report about it would disclose it */
};

/* What something is that the file has an id for. */
struct report_subject {
    struct report_text id;
    struct report_text subject;
    uint64_t version_us; /* the newest stands */
    struct report_traits traits;
};

struct reports {
    /* Set before reading. */
    uint64_t now_us;     /* what was valid until before then has expired; 0: never */
    enum marking widest; /* the strictest marking that is told all the same */
    /* What an id stands for that the file does not explain, into SUBJECT_BYTES_MAX + 1 bytes; false: unknown. NULL: nobody knows. */
    bool (*explain)(void *context, struct slice id, char *ret_subject, struct report_traits *ret_traits);
    void *explain_context;
    /* A page of a feed, which the user can't correct: it may hold no reports, and invalid objects are skipped. */
    bool is_page;

    struct report *list;
    uint32_t count;
    uint32_t capacity;
    struct report_subject *subjects; /* those that the file describes; others may be reported on */
    uint32_t subjects_count;
    uint32_t subjects_capacity;
    uint32_t ignored;             /* objects that say nothing here: identities, relationships ... */
    uint32_t expired;             /* indicators whose time is over: they say nothing about today */
    uint32_t kept_back[MARKINGS]; /* reports that are not for the group */
    uint32_t invalid;             /* objects of a page that were skipped */
    struct blame first_invalid;
    bool has_more;     /* the file is one page of several */
    char further[256]; /* columns of a table that say nothing here, with commas between them */
    char *text;
    uint32_t text_bytes;
    uint32_t text_capacity;
};

/* All zeros is an empty list. Frees what it holds. */
void reports_free(struct reports *reports);
/* The text is valid until the next reports_keep. */
struct slice reports_text(const struct reports *reports, struct report_text text);
/* Copies a text into the store; STATUS_TOO_LARGE. */
enum status reports_keep(struct reports *reports, struct slice text, struct report_text *ret_text) MUST_USE;
/* STATUS_TOO_MANY beyond REPORTS_MAX. */
enum status reports_add(struct reports *reports, const struct report *report) MUST_USE;
enum status reports_add_subject(struct reports *reports, const struct report_subject *subject) MUST_USE;

/* Takes the status of one object. In a page, a refusal is counted and becomes STATUS_OK. */
enum status reports_tolerate(struct reports *reports, enum status status, const struct blame *blame) MUST_USE;

/* What an id of the file stands for; NULL: it does not say. After reports_order. */
const struct report_subject *reports_find_subject(const struct reports *reports, struct slice id);

/* To be called once all are there: finds the subjects (an id that the file does not explain stands for itself), drops what is not
 * for the group, older versions, repetitions, and summaries beside what they sum up, puts what is left in the order of subject,
 * source, kind, time and id, and fills `before`. STATUS_CONFLICT when two reports of one id and version say
 * different things: then `ret_line` is the second one's. O(n log n). */
enum status reports_order(struct reports *reports, uint64_t *ret_line) MUST_USE;

#endif
