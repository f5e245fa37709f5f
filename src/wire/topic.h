/* The values of the tries that a state record commits to, and their keys (docs/clients/formats.md, "Tries"):
 *
 *     subjects  question id, then 16 zeros   the question record (wire/record.h)
 *     topics    SHA-256(name)                [23, name, topic terms, height, list root, entries, later fields ...]
 *     a list    SHA-256(subject)             subject TAB outcome TAB support TAB "decided" or "disputed" [TAB later]
 *
 * A topic's list has every subject with a verdict, for whichever hypothesis, and every disputed one. Its entries are
 * text, so that a certificate can show them as they are hashed. */
#ifndef WIRE_TOPIC_H
#define WIRE_TOPIC_H

#include "wire/item.h"
#include "wire/later.h"

/* The state keeps this much of the SHA-256 of a report's observation. It only has to tell one member's apart. */
enum { OBSERVATION_TAG_BYTES = 8 };

struct hash topic_key_of_question(const struct question_id *id);
/* Of a topic's name, or of a subject in a list. */
struct hash topic_key_of_text(struct slice text);
void topic_keys_of_texts(const struct slice *texts, size_t count, struct hash *ret_keys);

struct record_topic {
    struct slice name;
    struct topic_terms terms;
    uint64_t height;  /* since which it has these terms */
    struct hash list; /* the root of its trie */
    uint64_t entries; /* in it */
    struct later_fields later;
};

#define RECORD_TOPIC_BYTES_MAX (TOPIC_TERMS_BYTES_MAX + TOPIC_NAME_BYTES_MAX + LATER_BYTES_MAX + 64)

void record_topic_put(struct writer *writer, const struct record_topic *topic);
/* Texts are borrowed. */
enum status record_topic_read(struct slice bytes, struct record_topic *ret_topic) MUST_USE;

struct list_entry {
    struct slice subject;
    uint32_t outcome; /* the index of a hypothesis; 0 if it is disputed */
    uint32_t support; /* if it is disputed, without the objections */
    /* It has no verdict, but would have one for the first hypothesis without the members who object. */
    bool is_disputed;
    struct slice later; /* further columns, with their first tab */
};

#define LIST_ENTRY_BYTES_MAX 1024

/* Neither has a newline. Texts are borrowed. */
void list_entry_put(struct writer *writer, const struct list_entry *entry);
enum status list_entry_read(struct slice line, struct list_entry *ret_entry) MUST_USE;

#endif
