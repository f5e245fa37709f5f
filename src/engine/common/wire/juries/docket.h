/* A service that acts on thousands of verdicts can't fetch a certificate for each, and must know that none was left out. So a
 * calibrated jury keeps a docket: it numbers its sealed cases from 1, and keeps a running hash of their rows
 * (docs/clients/formats.md, "Dockets"). The certificate of one verdict then proves all the rows before it.
 *
 *     row    subject TAB outcome or "-" TAB odds TAB ballots TAB heads TAB one_in TAB seconds since 1970
 *            a question with a track record has the name of its reason in place of the odds
 *     hash   SHA-256(the hash before || row), from 32 zeros
 *     entry  [number, decided, the hash before, previous leaf, skip leaf, [[place, vote, odds] ...]]
 *
 * The entry is the first later field of a verdict in the log. Its two leaves make the log its own index: any case is found from
 * the newest in O(log^2) reads. */
#ifndef WIRE_DOCKET_H
#define WIRE_DOCKET_H

#include "wire/record.h"

struct docket_row {
    struct slice subject;
    bool is_decided;
    uint32_t outcome; /* the index of a hypothesis; 0 unless it is decided */
    uint32_t odds;    /* that a majority reached */
    bool is_tracked;  /* then it has this in place of the odds: */
    enum track_reason reason;
    uint32_t ballots; /* abstentions included */
    uint32_t heads;   /* these three as the case was sealed */
    uint32_t one_in;
    uint64_t time_s;
};
enum { DOCKET_ROW_BYTES_MAX = SUBJECT_BYTES_MAX + 72 };

/* Of a sealed case. The subject is borrowed. */
struct docket_row docket_row_of(const struct record_belief *verdict);
/* Neither has a newline. */
void docket_row_put(struct writer *writer, const struct docket_row *row);
enum status docket_row_read(struct slice line, struct docket_row *ret_row) MUST_USE;

/* Where a docket stands after so many cases. All zeros is its start. */
struct docket_position {
    uint64_t number;
    struct hash hash;
};
void docket_advance(struct docket_position *position, struct slice row);

/* As people pass it on: "20000-1f28c201". The start of the hash tells apart the juries that one name has had. */
enum { DOCKET_POSITION_BYTES = 32 };
const char *docket_position_text(const struct docket_position *position, char ret_text[DOCKET_POSITION_BYTES]);
/* The number in such a text, or a bare one. STATUS_BAD_FORMAT, STATUS_OVERFLOW. */
enum status docket_position_number(struct slice text, uint64_t *ret_number) MUST_USE;
bool docket_position_is(const struct docket_position *position, struct slice text);

struct docket_ballot {
    uint32_t member;
    int32_t vote;  /* as in wire/juries/round.h */
    uint32_t odds; /* 0 for an abstention; in a topic of questions, the steps by which the report favours its vote */
};

struct docket_entry {
    struct docket_position before;
    uint64_t decided;       /* cases up to this one */
    uint64_t previous_leaf; /* of the case before; 0: none */
    uint64_t skip_leaf;     /* of the case that docket_skip names; likewise */
    uint32_t ballots_count;
    struct docket_ballot ballots[MEMBERS_MAX]; /* ascending by member */
};
enum { DOCKET_ENTRY_BYTES_MAX = 80 + 10 * MEMBERS_MAX };

static inline uint64_t docket_skip(uint64_t number) { return number & (number - 1); }

void docket_entry_put(struct writer *writer, const struct docket_entry *entry);
/* STATUS_BAD_TYPE for anything but a case's verdict from the log. `ret_entry` is undefined on failure. */
enum status docket_entry_of(const struct record_belief *verdict, struct docket_entry *ret_entry) MUST_USE;
struct docket_position docket_position_after(const struct docket_entry *entry, const struct record_belief *verdict);

#endif
