/* An address in a detector's log is not always an attacker's: Suricata's `src_ip` is whoever sent the packet that matched, which
 * may be a site that a user has visited. So each detector that `report --from` knows has a judge of its own here, which
 * says whom an event accuses, if anybody.
 *
 * An attacker writes much of an event. Only the fields that are used are kept, so no other can spoil it or crowd them out. */
#ifndef READER_DETECTORS_H
#define READER_DETECTORS_H

#include "reader/field/guide.h"
#include "reader/table/csv.h"
#include "subject/range.h"

#define DETECTOR_NAMES "suricata|cowrie|crowdsec"

enum { DETECTOR_HOMES_MAX = 512, DETECTOR_FIELDS_MAX = 16 + GUIDE_RULES_MAX, DETECTOR_VALUE_BYTES = 512 };

/* The owner's side of the network. Private addresses belong to it anyway. */
struct detector_home {
    bool is_complete; /* the user has named it, so all else is outside */
    uint32_t count;
    struct address_range ranges[DETECTOR_HOMES_MAX];
};
/* An address, a network or a range. False if it is none, or one too many. */
bool detector_home_add(struct detector_home *home, struct slice text);

struct detector_event {
    uint32_t count;
    const struct column *columns;
    const struct slice *values;
};

struct detector_verdict {
    struct slice attacker; /* an address; empty: the event accuses nobody */
    const char *fault;     /* NULL, or why it can't be judged */
};

struct detector_log {
    const char *name;
    const char *input;  /* what it must be given, for an error */
    const char *fields; /* JSON paths or a table's columns, with blanks between them */
    bool is_table;
    bool has_home;
    struct detector_verdict (*judge)(struct detector_event event, const struct guide *guide,
                                     const struct detector_home *home);
};
/* NULL: none has this name. */
const struct detector_log *detector_named(const char *name);

/* What is kept of one event. It is large, and can be used again. */
struct detector_fields {
    struct tokens tokens;
    uint32_t count;
    struct column columns[DETECTOR_FIELDS_MAX];
    struct slice values[DETECTOR_FIELDS_MAX];
    char texts[DETECTOR_FIELDS_MAX][DETECTOR_VALUE_BYTES];
};
/* Keeps the detector's fields of one JSON object, and those that the guide chooses by; a long value is cut. A missing field is
 * empty. Fails as tokens_next does, with `tokens.blame`. */
enum status detector_read_event(const struct detector_log *detector, const struct guide *guide, struct slice line,
                                struct detector_fields *ret_fields) MUST_USE;

#endif
