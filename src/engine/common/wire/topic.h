/* The values of the tries that a state record commits to, and their keys (docs/clients/formats.md, "Tries"):
 *
 *     subjects  question id, then 16 zeros   the question record (wire/record.h)
 *     topics    SHA-256(name)                [23, name, topic terms, height, list root, entries, later fields ...]
 *                                            from rules 6 on, a list's first later field is ["list", list terms, witnesses],
 *                                            and a jury's may be ["jury", answers]; from rules 10 on, a calibrated one's is
 *                                            ["cases", timing, since_height, sealed, pending, lapsed],
 *                                            and after it, with checkers, ["checks", checkers, history];
 *                                            from rules 14 on, a topic of questions goes on with its present record
 *                                            (wire/questions/answer_list.h)
 *     a list    SHA-256(subject)             subject TAB outcome TAB support TAB state [TAB "by=" witnesses
 *                                            [TAB "below=" state "," support "," witnesses]] [TAB later]
 *
 * A topic's list has every subject with a verdict, for whichever hypothesis, and every disputed one. With covers, the nearest
 * entry above a subject decides about it, and the list lacks those that would only repeat it. Entries are text, so that a
 * certificate can show them as they are hashed. */
#ifndef WIRE_TOPIC_H
#define WIRE_TOPIC_H

#include "wire/item.h"
#include "wire/later.h"
#include "wire/record.h"

/* The state keeps this much of the SHA-256 of a report's observation. It only has to tell one member's apart. */
enum { OBSERVATION_TAG_BYTES = 8 };

/* Of a subject in any topic but the first, which has the ids of earlier imports. */
struct question_id topic_question_id(struct slice topic, struct slice subject);
struct hash topic_key_of_question(const struct question_id *id);
/* Of a topic's name, or of a subject in a list. */
struct hash topic_key_of_text(struct slice text);
void topic_keys_of_texts(const struct slice *texts, size_t count, struct hash *ret_keys);

/* What has become of a calibrated jury's cases. One has begun once more members than can lie have voted on it. */
struct caseload {
    uint64_t since_height; /* of its adoption, or of the move to RULES_DOCKETS; 0: nothing is counted */
    uint64_t sealed;       /* the rows of its docket, also the earlier ones */
    uint64_t pending;      /* begun, and still open */
    uint64_t lapsed;       /* begun, and gone without a row */
};

struct record_topic {
    struct slice name;
    struct topic_terms terms;
    uint64_t height;  /* since which it has these terms */
    struct hash list; /* the root of its trie */
    uint64_t entries; /* in it */
    /* How many members' reports an entry takes now. 0 before rules 6, and in a jury or a series. */
    uint32_t witnesses;
    struct caseload caseload;
    struct check_history checks; /* zeros without checkers */
    struct later_fields later;   /* a topic of questions' record, and those that this release doesn't know */
};

/* Whether the nearest entry above a subject decides about it. Otherwise each entry stands alone. */
static inline bool record_topic_has_covers(const struct record_topic *topic) {
    return topic->witnesses > 0 && !topic->terms.list.is_exact;
}

#define RECORD_TOPIC_BYTES_MAX (TOPIC_TERMS_BYTES_MAX + TOPIC_NAME_BYTES_MAX + LATER_BYTES_MAX + 64)

void record_topic_put(struct writer *writer, const struct record_topic *topic);
/* Texts are borrowed. */
enum status record_topic_read(struct slice bytes, struct record_topic *ret_topic) MUST_USE;

/* What an entry says about the names and URLs below a name. */
struct list_below {
    bool is_said;          /* otherwise the nearest entry above decides */
    enum list_place place; /* LIST_ABSENT frees them */
    uint32_t support;
    uint32_t witnesses;
};

struct list_entry {
    struct slice subject;
    uint32_t outcome; /* the index of a hypothesis; 0 if it is disputed or free */
    uint32_t support; /* without the objections that hold it back, or that are a minority's */
    /* It has no verdict, but would have one for the first hypothesis without the members who object. */
    bool is_disputed;
    struct slice later; /* further columns, with their first tab */
    /* The rest is zero before rules 6. */
    bool is_free; /* it has no verdict: it is here to be cut out of a cover, or for the names below it */
    bool has_witnesses;
    uint32_t witnesses;
    struct list_below below;
};

/* What it says about its subject, and so about all of a network. */
static inline enum list_place list_entry_place(const struct list_entry *entry) {
    return entry->is_disputed ? LIST_DISPUTED : entry->is_free || entry->outcome > 0 ? LIST_ABSENT : LIST_LISTED;
}
/* Of one subject, apart from later columns. NULL stands for none. */
bool list_entries_equal(const struct list_entry *a, const struct list_entry *b);
/* "free", "decided" or "disputed". */
const char *list_place_word(enum list_place place);

#define LIST_ENTRY_BYTES_MAX 1024

/* Neither has a newline. Texts are borrowed. */
void list_entry_put(struct writer *writer, const struct list_entry *entry);
enum status list_entry_read(struct slice line, struct list_entry *ret_entry) MUST_USE;

#endif
