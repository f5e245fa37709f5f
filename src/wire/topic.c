#include "wire/topic.h"

#include "crypto/sha256.h"
#include "crypto/sha256_many.h"
#include "wire/field.h"
#include "wire/line.h"
#include "wire/record.h"

enum { RECORD_TOPIC_FIELDS = 6 };

struct hash topic_key_of_question(const struct question_id *id) {
    struct hash key = {{0}};
    memcpy(key.bytes, id->bytes, QUESTION_ID_BYTES);
    return key;
}

struct hash topic_key_of_text(struct slice text) {
    struct hash key;
    sha256_of(text, &key);
    return key;
}

void topic_keys_of_texts(const struct slice *texts, size_t count, struct hash *ret_keys) {
    sha256_many(SHA256_NO_PREFIX, texts, count, ret_keys);
}

void record_topic_put(struct writer *writer, const struct record_topic *topic) {
    field_put_kind(writer, RECORD_TOPIC_FIELDS + topic->later.count, RECORD_TOPIC);
    cbor_put_text(writer, topic->name);
    topic_terms_put(writer, &topic->terms);
    cbor_put_uint(writer, topic->height);
    field_put_hash(writer, &topic->list);
    cbor_put_uint(writer, topic->entries);
    later_put(writer, &topic->later);
}

enum status record_topic_read(struct slice bytes, struct record_topic *ret_topic) {
    struct reader reader = reader_of(bytes);
    struct record_topic topic;
    uint64_t fields, kind;
    TRY(cbor_take_array(&reader, &fields));
    TRY(cbor_take_uint(&reader, &kind));
    if (kind != RECORD_TOPIC || fields < RECORD_TOPIC_FIELDS) return STATUS_BAD_VALUE;
    TRY(field_take_text(&reader, &topic.name));
    if (!topic_name_valid(topic.name)) return STATUS_BAD_FORMAT;
    TRY(topic_terms_take(&reader, &topic.terms));
    TRY(cbor_take_uint(&reader, &topic.height));
    TRY(cbor_take_hash(&reader, &topic.list));
    TRY(cbor_take_uint(&reader, &topic.entries));
    TRY(later_take(&reader, fields - RECORD_TOPIC_FIELDS, &topic.later));
    TRY(reader_end(&reader));
    *ret_topic = topic;
    return STATUS_OK;
}

void list_entry_put(struct writer *writer, const struct list_entry *entry) {
    writer_put(writer, entry->subject.data, entry->subject.bytes);
    writer_put_u8(writer, '\t');
    writer_put_decimal(writer, entry->outcome);
    writer_put_u8(writer, '\t');
    writer_put_decimal(writer, entry->support);
    writer_put_text(writer, entry->is_disputed ? "\tdisputed" : "\tdecided");
    if (entry->later.bytes > 0) writer_put(writer, entry->later.data, entry->later.bytes);
}

/* Takes the text up to the next tab or the end, after `skip` bytes. */
static struct slice list_entry_column(struct slice *rest, size_t skip) {
    size_t end = skip;
    if (rest->bytes == 0) return *rest;
    while (end < rest->bytes && rest->data[end] != '\t') end++;
    struct slice column = slice_of(rest->data + skip, end - skip);
    *rest = slice_of(rest->data + end, rest->bytes - end);
    return column;
}

enum status list_entry_read(struct slice line, struct list_entry *ret_entry) {
    uint64_t outcome, support;
    if (line.bytes > LIST_ENTRY_BYTES_MAX) return STATUS_TOO_LARGE;
    struct slice subject = list_entry_column(&line, 0);
    if (!field_text_valid(subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    TRY(line_decimal(list_entry_column(&line, 1), &outcome));
    TRY(line_decimal(list_entry_column(&line, 1), &support));
    struct slice state = list_entry_column(&line, 1);
    bool is_disputed = slice_equal(state, slice_of_text("disputed"));
    if (!is_disputed && !slice_equal(state, slice_of_text("decided"))) return STATUS_BAD_FORMAT;
    if (outcome >= (is_disputed ? 1 : HYPOTHESES_MAX) || support > MEMBERS_MAX) return STATUS_BAD_VALUE;
    for (struct slice rest = line; rest.bytes > 0;)
        if (!field_text_valid(list_entry_column(&rest, 1), LIST_ENTRY_BYTES_MAX)) return STATUS_BAD_FORMAT;
    *ret_entry = (struct list_entry){subject, (uint32_t)outcome, (uint32_t)support, is_disputed, line};
    return STATUS_OK;
}
