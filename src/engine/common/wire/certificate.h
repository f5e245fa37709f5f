/* Certificate file (*.cert): everything that an offline verifier needs besides the genesis (docs/clients/formats.md). Text,
 * strict, one encoding; every value is base64 unless it is a decimal number:
 *
 *     credimus/certificate/1
 *     belief <base64 of the record>                       a verdict or calibration record (log leaf) or a question
 *                                                         record (state leaf); or, for a snapshot, the parameters
 *                                                         record once more
 *     index <n>                                           in the log, or in the questions tree (question)
 *     proof <base64 hash>                                 one line per hash, zero or more: inclusion in that tree
 *     questions <n>                                       only for a question record: the size of the questions tree
 *     state <base64 of the state record>
 *     state-index <n>
 *     state-proof <base64 hash>                           zero or more
 *     parameters <base64 of the parameters record>
 *     member <base64 of the member record>                one per place, in order
 *     handover <base64>                                   one per epoch that ended before, in order (wire/handover.h)
 *
 *     <the checkpoint as a signed note, to the end of the file>
 *
 * Version 2 goes with a state record that has topics. It adds three claims, in place of the lines before `state`:
 *
 *     a subject                    an absence                       a list
 *     belief <record>              topic <record>                   topic <record>
 *     branch <bit> <hash> ...      topic-branch <bit> <hash> ...    topic-branch <bit> <hash> ...
 *     topic <record>               absent <subject>
 *     topic-branch ...             absent-branch <bit> <hash> ...
 *                                  neighbour-key <hash>
 *                                  neighbour-value <hash>
 *
 * and these lines:
 *
 *     first-epoch <n>                                     before the handovers, if the first n are left out
 *     later <base64>                                      after the handovers, zero or more: skipped
 *     entry <text>                                        then every entry of a list (wire/topic.h)
 *
 * Version 3 is for the lists and absences that a reader of version 2 would misread: those with covers. After `absent` it has one
 * **lookup** for each step of the search for the subject (wire/lists/nearest.h). That is the three kinds of line above, or
 *
 *     found <entry>
 *     found-branch <bit> <hash> ...
 *
 * From rules 6 on, the first `later` of a subject's certificate holds such lines for its own entry, if it has one.
 *
 * Version 4 is as version 2, for the cases of calibrated juries. A **table** is the certificate of its last verdict, with these lines in
 * the place of a list's entries (wire/juries/docket.h):
 *
 *     after <n>                                           the cases before its first
 *     after-hash <hash>
 *     case <row>                                          zero or more
 *
 * From rules 10 on, a table's first `later` holds the lines `topic` and `topic-branch` of its jury, and that of a single case from an
 * earlier epoch holds a line `jurors`. Version 5 is a table that goes on with its roll calls (wire/juries/roll_call.h):
 *
 *     ballots-hash <hash>                                 before the first
 *     jurors <text>                                       before the first, and wherever they change
 *     ballots <text>                                      one for each
 *
 * From rules 11 on, further lines `later` may have its late ballots (wire/juries/ballot_box.h). The first of them holds the lines `boxes`, with
 * their count, and `box-index` and `box-proof`, which place a box in the log. The others hold that box and those before it, newest first.
 *
 * Version 6 is for the group's spot check (wire/juries/group_check.h). `belief` is its record, and the first `later` is a table's. Then:
 *
 *     row <text>                                          one for each case
 *     box <base64>                                        all of its ballot boxes, newest first, or none
 *
 * Version 7 is the proof of one report, under any rules. It has every handover, no `later`, and these lines before `state`:
 *
 *     item <base64>                                       a tell
 *     item-index <n>                                      in its batch
 *     item-proof <hash>                                   zero or more
 *     header <base64>                                     of that batch, with its author's signature
 *     index <n>                                           in the log
 *     proof <hash>                                        zero or more
 *     roster-proof <hash>                                 zero or more: of the roster that brought the author's key, in the log
 *
 * Version 8 is as version 4, for the questions of a topic with a track record (wire/questions/track_record.h).
 *
 * Version 9 takes its place from rules 14 on. After the proof of a verdict it must have the topic as it is now, or one lookup that shows its
 * absence from the topics. A table has no first `later` then. A single verdict may go on with the record that has its question's answer
 * (wire/questions/answer_list.h):
 *
 *     answers <base64>
 *     answers-index <n>                                   in the log
 *     answers-proof <hash>                                zero or more
 *
 * A **list of answers** has no belief, and begins with its topic. Such a record has its last row, unless that is the topic's newest, or
 * there is none. It ends as a table does, with `after` and `after-hash`, and then:
 *
 *     answer <subject, or nothing> TAB <row>              zero or more
 */
#ifndef WIRE_CERTIFICATE_H
#define WIRE_CERTIFICATE_H

#include "crypto/merkle.h"
#include "crypto/trie_proof.h"
#include "wire/handover.h"
#include "wire/item_path.h"
#include "wire/juries/docket.h"
#include "wire/topic.h"

/* The most past epochs that version 1 can span. */
enum { CERTIFICATE_HANDOVERS_MAX = 256 };

enum claim_kind {
    CLAIM_LEAF,    /* a record in the log or in the questions tree; the only claim of version 1 */
    CLAIM_SUBJECT, /* a question record in the trie of subjects */
    CLAIM_ABSENCE, /* a topic's list neither blocks a subject nor has a verdict or a dispute on it */
    CLAIM_LIST,    /* these are all the entries of a topic's list */
    CLAIM_TABLE,   /* these are all of a jury's cases from a position up to a verdict in the log */
    CLAIM_CHECK,   /* this is the table of a spot check in the log */
    CLAIM_REPORT,  /* a member signed this report, and its batch is in the log */
    CLAIM_ANSWERS, /* these are consecutive rows of a topic's list of answers */
};
static inline bool claim_has_belief(enum claim_kind kind) { return kind == CLAIM_LEAF || kind == CLAIM_SUBJECT; }
static inline bool claim_has_rows(enum claim_kind kind) { return kind == CLAIM_TABLE || kind == CLAIM_CHECK; }

/* What version 2 adds to a claim. */
struct claim_tries {
    struct trie_path path; /* to a subject's record */
    struct slice topic;    /* its record; empty for a question that belongs to none */
    struct trie_path topic_path;
    struct slice absent;  /* the subject */
    struct slice lookups; /* whole lines, for certificate_next_lookup; exactly one absence in versions 2 and 9 */
};

/* That a subject has this entry in a list, or none. */
struct list_lookup {
    struct slice entry;        /* its text; empty: none */
    struct trie_absence proof; /* of an entry, only the path */
};

/* What version 7 has besides its header, which takes the place of a belief. */
struct claim_report {
    struct item_path path;
    uint32_t roster_proof_count;
    struct hash roster_proof[MERKLE_PROOF_MAX];
};

/* A further leaf of the log. */
struct claim_leaf {
    struct slice record; /* empty: none */
    uint64_t index;
    uint32_t proof_count;
    struct hash proof[MERKLE_PROOF_MAX];
};

struct certificate {
    bool has_topics;  /* from version 2 on */
    bool has_covers;  /* version 3 */
    bool has_cases;   /* versions 4, 5, 8 and 9 */
    bool has_ballots; /* version 5 */
    bool has_track;   /* versions 8 and 9 */
    bool has_present; /* version 9 */
    enum claim_kind claim;
    struct slice belief;
    uint64_t index;
    uint32_t proof_count;
    struct hash proof[MERKLE_PROOF_MAX];
    uint64_t questions; /* 0 for a verdict */
    struct claim_tries tries;
    struct claim_report report;
    struct claim_leaf answers;
    struct slice state;
    uint64_t state_index;
    uint32_t state_proof_count;
    struct hash state_proof[MERKLE_PROOF_MAX];
    struct slice parameters;
    uint32_t members;
    struct slice member_records[MEMBERS_MAX];
    uint64_t first_epoch; /* the one that the first handover ends */
    /* Whole lines, as they stand in the file. */
    struct slice handovers;
    struct slice later;
    struct docket_position after; /* of a table */
    struct slice entries;         /* or cases, rows or answers */
    struct hash ballots_hash;
    struct slice calls; /* or boxes */
    struct slice note;
    /* Set by certificate_read. */
    uint64_t handovers_count;
    struct writer spare; /* the rest of the scratch, which holds any one handover */
};

/* A file of version 1, and whatever a member writes besides entries. */
#define CERTIFICATE_BYTES_MAX (1024u * 1024)
/* What the records of any one file decode to. */
#define CERTIFICATE_SCRATCH_BYTES (CERTIFICATE_BYTES_MAX / 2)
/* A file of a later version without entries, which grows with its handovers. */
#define CERTIFICATE_BARE_BYTES_MAX ((size_t)256 * 1024 * 1024)
/* With entries. Each takes more of the state's budget than its line has bytes, so every list fits. */
#define CERTIFICATE_LIST_BYTES_MAX                                                                                   \
    ((size_t)(STATE_BYTES_MAX < SIZE_MAX / 4 ? STATE_BYTES_MAX : SIZE_MAX / 4) + CERTIFICATE_BARE_BYTES_MAX)
#define CERTIFICATE_ENTRY_BYTES_MAX (LIST_ENTRY_BYTES_MAX + sizeof "entry ")
#define CERTIFICATE_CASE_BYTES_MAX  (DOCKET_ROW_BYTES_MAX + sizeof "case ")

/* A list of answers whose `entries` have NULL data is written without its position too, for the caller to add both. */
void certificate_put(struct writer *writer, const struct certificate *certificate);
void certificate_put_entry(struct writer *writer, const struct list_entry *entry);
void certificate_put_after(struct writer *writer, const struct docket_position *after);
void certificate_put_case(struct writer *writer, const struct docket_row *row);
void certificate_put_lookup(struct writer *writer, const struct list_lookup *lookup);
void certificate_put_topic(struct writer *writer, const struct claim_tries *tries);
/* One line for each hash, of up to MERKLE_PROOF_MAX. */
void certificate_put_proof(struct writer *writer, const char *word, const struct hash *proof, uint32_t count);
enum status certificate_take_proof(struct slice *rest, const char *word, struct hash *ret_proof,
                                   uint32_t *ret_count) MUST_USE;
/* Makes a table of version 4 one of version 5. */
void certificate_mark_ballots(uint8_t *file);
/* Makes a list of version 2 one of version 3. */
void certificate_mark_covers(uint8_t *file);
/* Where the entries belong in a file that certificate_put wrote without them. */
size_t certificate_entries_offset(struct slice file);

/* Whether the first line names a version after those that this release reads. */
bool certificate_is_newer(struct slice bytes);
/* Checks syntax only; verifier/ does the rest. Records are decoded into `scratch`, which must be as long as `bytes` or
 * have CERTIFICATE_SCRATCH_BYTES. Texts borrow from `bytes`. */
enum status certificate_read(struct slice bytes, uint8_t *scratch, size_t scratch_bytes,
                             struct certificate *ret_certificate) MUST_USE;
/* These take one line off `rest`, a copy of `handovers` or of `entries`. A handover is valid until the next one. */
enum status certificate_next_handover(const struct certificate *certificate, struct slice *rest,
                                      struct slice *ret_handover) MUST_USE;
enum status certificate_next_entry(struct slice *rest, struct slice *ret_text, struct list_entry *ret_entry) MUST_USE;
enum status certificate_next_case(struct slice *rest, struct slice *ret_text, struct docket_row *ret_row) MUST_USE;
enum status certificate_next_lookup(struct slice *rest, struct list_lookup *ret_lookup) MUST_USE;
/* Likewise for a copy of `later` or of a spot check's `calls`, by the lines' word. */
enum status certificate_next_piece(struct slice *rest, const char *word, struct writer *scratch,
                                   struct slice *ret_piece) MUST_USE;
/* The record goes to the end of `scratch`. */
enum status certificate_take_topic(struct slice *rest, struct writer *scratch,
                                   struct claim_tries *ret_tries) MUST_USE;
/* The lines in the first `later`, valid until the next handover. Empty unless they begin with this word. */
struct slice certificate_later(const struct certificate *certificate, const char *word);

#endif
