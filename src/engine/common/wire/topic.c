#include "wire/topic.h"

#include "crypto/sha256.h"
#include "crypto/sha256_many.h"
#include "wire/field.h"
#include "wire/line.h"

enum { RECORD_TOPIC_FIELDS = 6 };

/* An array of three whose first is the text "list". */
static const uint8_t record_list_start[] = {CBOR_ARRAY << 5 | 3, CBOR_TEXT << 5 | 4, 'l', 'i', 's', 't'};
/* An array of two whose first is the text "jury". */
static const uint8_t record_jury_start[] = {CBOR_ARRAY << 5 | 2, CBOR_TEXT << 5 | 4, 'j', 'u', 'r', 'y'};
/* An array of six whose first is the text "cases". */
static const uint8_t record_cases_start[] = {CBOR_ARRAY << 5 | 6, CBOR_TEXT << 5 | 5, 'c', 'a', 's', 'e', 's'};
/* An array of three whose first is the text "checks". */
static const uint8_t record_checks_start[] = {CBOR_ARRAY << 5 | 3, CBOR_TEXT << 5 | 6, 'c', 'h', 'e', 'c', 'k', 's'};

struct question_id topic_question_id(struct slice topic, struct slice subject) {
    static const char prefix[] = "credimus/question/3";
    struct question_id id;
    struct sha256 sha;
    struct hash hash;
    sha256_begin(&sha);
    sha256_add(&sha, prefix, sizeof prefix - 1);
    sha256_add(&sha, topic.data, topic.bytes);
    sha256_add(&sha, "\n", 1);
    sha256_add(&sha, subject.data, subject.bytes);
    sha256_end(&sha, &hash);
    memcpy(id.bytes, hash.bytes, QUESTION_ID_BYTES);
    return id;
}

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

static void record_topic_put_cases(struct writer *writer, const struct record_topic *topic) {
    writer_put(writer, record_cases_start, sizeof record_cases_start);
    jury_timing_put(writer, &topic->terms.jury);
    cbor_put_uint(writer, topic->caseload.since_height);
    cbor_put_uint(writer, topic->caseload.sealed);
    cbor_put_uint(writer, topic->caseload.pending);
    cbor_put_uint(writer, topic->caseload.lapsed);
    if (!topic_has_checkers(&topic->terms)) return;
    writer_put(writer, record_checks_start, sizeof record_checks_start);
    checkers_put(writer, &topic->terms.jury.checkers);
    check_history_put(writer, &topic->checks);
}

/* Any two of the counts can be added. */
static enum status record_topic_take_cases(struct reader *reader, struct record_topic *topic) {
    struct caseload *load = &topic->caseload;
    TRY(jury_timing_take(reader, &topic->terms));
    TRY(cbor_take_uint(reader, &load->since_height));
    TRY(cbor_take_uint(reader, &load->sealed));
    TRY(cbor_take_uint(reader, &load->pending));
    TRY(cbor_take_uint(reader, &load->lapsed));
    return load->since_height > 0 && (load->sealed | load->pending | load->lapsed) <= INT64_MAX ? STATUS_OK
                                                                                                : STATUS_BAD_VALUE;
}

void record_topic_put(struct writer *writer, const struct record_topic *topic) {
    bool has_answers = jury_has_answers(&topic->terms), has_cases = topic->caseload.since_height > 0;
    field_put_kind(writer,
                   topic->later.count + RECORD_TOPIC_FIELDS + (topic->witnesses > 0) + has_answers + has_cases +
                       (has_cases && topic_has_checkers(&topic->terms)),
                   RECORD_TOPIC);
    cbor_put_text(writer, topic->name);
    topic_terms_put(writer, &topic->terms);
    cbor_put_uint(writer, topic->height);
    field_put_hash(writer, &topic->list);
    cbor_put_uint(writer, topic->entries);
    if (topic->witnesses > 0) {
        writer_put(writer, record_list_start, sizeof record_list_start);
        list_terms_put(writer, &topic->terms.list);
        cbor_put_uint(writer, topic->witnesses);
    }
    if (has_answers) {
        writer_put(writer, record_jury_start, sizeof record_jury_start);
        jury_answers_put(writer, &topic->terms);
    }
    if (has_cases) record_topic_put_cases(writer, topic);
    later_put(writer, &topic->later);
}

static bool record_topic_skip_start(struct reader *reader, struct slice start) {
    if (reader->bytes < start.bytes || memcmp(reader->data, start.data, start.bytes) != 0) return false;
    cbor_skip(reader, start.bytes);
    return true;
}

static enum status record_topic_take_later(struct reader *reader, uint64_t count, struct record_topic *topic) {
    topic->witnesses = 0;
    topic->caseload = (struct caseload){0};
    topic->checks = (struct check_history){0};
    if (count > 0 && record_topic_skip_start(reader, slice_of(record_cases_start, sizeof record_cases_start))) {
        TRY(record_topic_take_cases(reader, topic));
        count--;
    } else if (count > 0 && record_topic_skip_start(reader, slice_of(record_jury_start, sizeof record_jury_start))) {
        TRY(jury_answers_take(reader, &topic->terms));
        count--;
    } else if (count > 0 && record_topic_skip_start(reader, slice_of(record_list_start, sizeof record_list_start))) {
        TRY(list_terms_take(reader, &topic->terms.list));
        TRY(field_take_u32(reader, MEMBERS_MAX, &topic->witnesses));
        if (topic->witnesses == 0 || !topic_is_list(&topic->terms)) return STATUS_BAD_VALUE;
        count--;
    }
    if (count > 0 && topic->caseload.since_height > 0 &&
        record_topic_skip_start(reader, slice_of(record_checks_start, sizeof record_checks_start))) {
        TRY(checkers_take(reader, &topic->terms.jury.checkers));
        TRY(check_history_take(reader, &topic->checks));
        count--;
    }
    return later_take(reader, count, &topic->later);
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
    TRY(record_topic_take_later(&reader, fields - RECORD_TOPIC_FIELDS, &topic));
    TRY(reader_end(&reader));
    *ret_topic = topic;
    return STATUS_OK;
}

/* Entries. */

const char *list_place_word(enum list_place place) {
    static const char *const words[] = {
        [LIST_ABSENT] = "free", [LIST_LISTED] = "decided", [LIST_DISPUTED] = "disputed"};
    return words[place];
}

bool list_entries_equal(const struct list_entry *a, const struct list_entry *b) {
    if (a == NULL || b == NULL) return a == b;
    return a->outcome == b->outcome && a->support == b->support && list_entry_place(a) == list_entry_place(b) &&
           a->has_witnesses == b->has_witnesses && a->witnesses == b->witnesses &&
           a->below.is_said == b->below.is_said && a->below.place == b->below.place &&
           a->below.support == b->below.support && a->below.witnesses == b->below.witnesses;
}

static void list_entry_put_number(struct writer *writer, const char *before, uint32_t number) {
    writer_put_text(writer, before);
    writer_put_decimal(writer, number);
}

void list_entry_put(struct writer *writer, const struct list_entry *entry) {
    writer_put(writer, entry->subject.data, entry->subject.bytes);
    list_entry_put_number(writer, "\t", entry->outcome);
    list_entry_put_number(writer, "\t", entry->support);
    writer_put_u8(writer, '\t');
    writer_put_text(writer, list_place_word(entry->is_disputed ? LIST_DISPUTED
                                            : entry->is_free   ? LIST_ABSENT
                                                               : LIST_LISTED));
    if (entry->has_witnesses) list_entry_put_number(writer, "\tby=", entry->witnesses);
    if (entry->below.is_said) {
        writer_put_text(writer, "\tbelow=");
        writer_put_text(writer, list_place_word(entry->below.place));
        list_entry_put_number(writer, ",", entry->below.support);
        list_entry_put_number(writer, ",", entry->below.witnesses);
    }
    if (entry->later.bytes > 0) writer_put(writer, entry->later.data, entry->later.bytes);
}

/* Takes the text up to the next separator or the end, after `skip` bytes. */
static struct slice list_entry_part(struct slice *rest, size_t skip, uint8_t separator) {
    size_t end = skip;
    if (rest->bytes == 0) return *rest;
    while (end < rest->bytes && rest->data[end] != separator) end++;
    struct slice part = slice_of(rest->data + skip, end - skip);
    *rest = slice_of(rest->data + end, rest->bytes - end);
    return part;
}

static struct slice list_entry_column(struct slice *rest, size_t skip) { return list_entry_part(rest, skip, '\t'); }

/* Takes the next column if it begins so, and gives the rest of it. */
static bool list_entry_named(struct slice *rest, const char *start, struct slice *ret_value) {
    size_t bytes = strlen(start);
    if (rest->bytes < bytes || memcmp(rest->data, start, bytes) != 0) return false;
    *ret_value = list_entry_column(rest, bytes);
    return true;
}

static enum status list_entry_count(struct slice text, uint32_t most, uint32_t *ret_count) {
    uint64_t count;
    TRY(line_decimal(text, &count));
    if (count > most) return STATUS_BAD_VALUE;
    *ret_count = (uint32_t)count;
    return STATUS_OK;
}

static enum status list_entry_state(struct slice text, enum list_place *ret_place) {
    for (*ret_place = LIST_ABSENT; *ret_place <= LIST_DISPUTED; ++*ret_place)
        if (slice_equal(text, slice_of_text(list_place_word(*ret_place)))) return STATUS_OK;
    return STATUS_BAD_FORMAT;
}

static enum status list_entry_take_witnesses(struct slice *line, struct list_entry *entry) {
    struct slice value;
    entry->has_witnesses = list_entry_named(line, "\tby=", &value);
    if (!entry->has_witnesses) return entry->is_free ? STATUS_BAD_FORMAT : STATUS_OK;
    TRY(list_entry_count(value, MEMBERS_MAX, &entry->witnesses));
    entry->below.is_said = list_entry_named(line, "\tbelow=", &value);
    if (!entry->below.is_said) return STATUS_OK;
    TRY(list_entry_state(list_entry_part(&value, 0, ','), &entry->below.place));
    TRY(list_entry_count(list_entry_part(&value, 1, ','), MEMBERS_MAX, &entry->below.support));
    return list_entry_count(list_entry_column(&value, 1), MEMBERS_MAX, &entry->below.witnesses);
}

enum status list_entry_read(struct slice line, struct list_entry *ret_entry) {
    enum list_place state;
    if (line.bytes > LIST_ENTRY_BYTES_MAX) return STATUS_TOO_LARGE;
    struct list_entry entry = {.subject = list_entry_column(&line, 0)};
    if (!field_text_valid(entry.subject, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    TRY(list_entry_count(list_entry_column(&line, 1), HYPOTHESES_MAX - 1, &entry.outcome));
    TRY(list_entry_count(list_entry_column(&line, 1), MEMBERS_MAX, &entry.support));
    TRY(list_entry_state(list_entry_column(&line, 1), &state));
    if (state != LIST_LISTED && entry.outcome > 0) return STATUS_BAD_VALUE;
    entry.is_disputed = state == LIST_DISPUTED;
    entry.is_free = state == LIST_ABSENT;
    TRY(list_entry_take_witnesses(&line, &entry));
    for (entry.later = line; line.bytes > 0;)
        if (!field_text_valid(list_entry_column(&line, 1), LIST_ENTRY_BYTES_MAX)) return STATUS_BAD_FORMAT;
    *ret_entry = entry;
    return STATUS_OK;
}
