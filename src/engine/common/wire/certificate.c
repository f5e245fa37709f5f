/* Writes and parses certificate files (docs/clients/formats.md). Syntax only; verifier/ checks the contents.
 *
 * Invariant: certificate_read accepts exactly the bytes that certificate_put writes. */
#include "wire/certificate.h"

#include "base/check.h"
#include "codec/base64.h"
#include "wire/field.h"
#include "wire/juries/group_check.h"
#include "wire/line.h"
#include "wire/lists/nearest.h"
#include "wire/questions/answer_list.h"

#define CERTIFICATE_NAME "credimus/certificate/"

enum {
    CERTIFICATE_PLAIN = 1,
    CERTIFICATE_TOPICS = 2,
    CERTIFICATE_COVERS = 3,
    CERTIFICATE_CASES = 4,
    CERTIFICATE_BALLOTS = 5,
    CERTIFICATE_CHECK = 6,
    CERTIFICATE_REPORT = 7,
    CERTIFICATE_TRACK = 8,
    CERTIFICATE_PRESENT = 9
};
enum { CERTIFICATE_LATER_BYTES_MAX = 48 * 1024 };

_Static_assert(RECORD_BELIEF_BYTES_MAX + GROUP_CHECK_BYTES_MAX + RECORD_TOPIC_BYTES_MAX + ANSWER_RECORD_BYTES_MAX +
                       ITEM_BYTES_MAX + HEADER_BYTES_MAX + MEMBERS_MAX * RECORD_MEMBER_BYTES_MAX +
                       HANDOVER_BYTES_MAX + RECORD_STATE_BYTES_MAX + RECORD_PARAMETERS_BYTES_MAX +
                       CERTIFICATE_LATER_BYTES_MAX <
                   CERTIFICATE_SCRATCH_BYTES,
               "the scratch need not grow with the file");

void certificate_put_proof(struct writer *writer, const char *word, const struct hash *proof, uint32_t count) {
    CHECK(count <= MERKLE_PROOF_MAX);
    for (uint32_t i = 0; i < count; i++) line_put_base64(writer, word, slice_of(proof[i].bytes, HASH_BYTES));
}

static void certificate_put_path(struct writer *writer, const char *word, const struct trie_path *path) {
    for (uint32_t i = 0; i < path->count; i++) {
        writer_put_text(writer, word);
        writer_put_u8(writer, ' ');
        writer_put_decimal(writer, path->steps[i].bit);
        line_put_base64(writer, "", slice_of(path->steps[i].sibling.bytes, HASH_BYTES));
    }
}

static void certificate_put_text(struct writer *writer, const char *word, struct slice text) {
    writer_put_text(writer, word);
    writer_put_u8(writer, ' ');
    writer_put(writer, text.data, text.bytes);
    writer_put_u8(writer, '\n');
}

static void certificate_put_lines(struct writer *writer, struct slice lines) {
    if (lines.data != NULL) writer_put(writer, lines.data, lines.bytes);
}

void certificate_put_lookup(struct writer *writer, const struct list_lookup *lookup) {
    if (lookup->entry.bytes > 0) {
        certificate_put_text(writer, "found", lookup->entry);
        certificate_put_path(writer, "found-branch", &lookup->proof.path);
        return;
    }
    certificate_put_path(writer, "absent-branch", &lookup->proof.path);
    certificate_put_proof(writer, "neighbour-key", &lookup->proof.key, 1);
    certificate_put_proof(writer, "neighbour-value", &lookup->proof.value, 1);
}

void certificate_put_topic(struct writer *writer, const struct claim_tries *tries) {
    line_put_base64(writer, "topic", tries->topic);
    certificate_put_path(writer, "topic-branch", &tries->topic_path);
}

static void certificate_put_report(struct writer *writer, const struct certificate *certificate) {
    const struct claim_report *report = &certificate->report;
    line_put_base64(writer, "item", report->path.item);
    line_put_decimal(writer, "item-index", report->path.index);
    certificate_put_proof(writer, "item-proof", report->path.proof, report->path.proof_count);
    line_put_base64(writer, "header", certificate->belief);
    line_put_decimal(writer, "index", certificate->index);
    certificate_put_proof(writer, "proof", certificate->proof, certificate->proof_count);
    certificate_put_proof(writer, "roster-proof", report->roster_proof, report->roster_proof_count);
}

static void certificate_put_present(struct writer *writer, const struct certificate *certificate) {
    const struct claim_leaf *answers = &certificate->answers;
    if (certificate->tries.topic.bytes > 0) certificate_put_topic(writer, &certificate->tries);
    certificate_put_lines(writer, certificate->tries.lookups);
    if (answers->record.bytes == 0) return;
    line_put_base64(writer, "answers", answers->record);
    line_put_decimal(writer, "answers-index", answers->index);
    certificate_put_proof(writer, "answers-proof", answers->proof, answers->proof_count);
}

static void certificate_put_claim(struct writer *writer, const struct certificate *certificate) {
    const struct claim_tries *tries = &certificate->tries;
    bool is_leaf = certificate->claim == CLAIM_LEAF || claim_has_rows(certificate->claim);
    if (is_leaf || certificate->claim == CLAIM_SUBJECT) line_put_base64(writer, "belief", certificate->belief);
    if (is_leaf) {
        line_put_decimal(writer, "index", certificate->index);
        certificate_put_proof(writer, "proof", certificate->proof, certificate->proof_count);
        if (certificate->questions > 0) line_put_decimal(writer, "questions", certificate->questions);
    }
    if (certificate->has_present && certificate->claim != CLAIM_SUBJECT) certificate_put_present(writer, certificate);
    if (is_leaf || certificate->claim == CLAIM_ANSWERS) return;
    if (certificate->claim == CLAIM_SUBJECT) certificate_put_path(writer, "branch", &tries->path);
    if (tries->topic.bytes == 0) return;
    certificate_put_topic(writer, tries);
    if (certificate->claim != CLAIM_ABSENCE) return;
    certificate_put_text(writer, "absent", tries->absent);
    certificate_put_lines(writer, tries->lookups);
}

void certificate_put(struct writer *writer, const struct certificate *certificate) {
    CHECK(certificate->members >= 1 && certificate->members <= MEMBERS_MAX && certificate->note.bytes > 0);
    writer_put_text(writer, CERTIFICATE_NAME);
    writer_put_decimal(writer, certificate->claim == CLAIM_REPORT  ? CERTIFICATE_REPORT
                               : certificate->claim == CLAIM_CHECK ? CERTIFICATE_CHECK
                               : certificate->has_present          ? CERTIFICATE_PRESENT
                               : certificate->has_track            ? CERTIFICATE_TRACK
                               : certificate->has_ballots          ? CERTIFICATE_BALLOTS
                               : certificate->has_cases            ? CERTIFICATE_CASES
                               : certificate->has_covers           ? CERTIFICATE_COVERS
                               : certificate->has_topics           ? CERTIFICATE_TOPICS
                                                                   : CERTIFICATE_PLAIN);
    writer_put_u8(writer, '\n');
    if (certificate->claim == CLAIM_REPORT)
        certificate_put_report(writer, certificate);
    else
        certificate_put_claim(writer, certificate);
    line_put_base64(writer, "state", certificate->state);
    line_put_decimal(writer, "state-index", certificate->state_index);
    certificate_put_proof(writer, "state-proof", certificate->state_proof, certificate->state_proof_count);
    line_put_base64(writer, "parameters", certificate->parameters);
    for (uint32_t i = 0; i < certificate->members; i++)
        line_put_base64(writer, "member", certificate->member_records[i]);
    if (certificate->first_epoch > 0) line_put_decimal(writer, "first-epoch", certificate->first_epoch);
    certificate_put_lines(writer, certificate->handovers);
    certificate_put_lines(writer, certificate->later);
    if (certificate->claim == CLAIM_TABLE ||
        (certificate->claim == CLAIM_ANSWERS && certificate->entries.data != NULL))
        certificate_put_after(writer, &certificate->after);
    certificate_put_lines(writer, certificate->entries);
    certificate_put_proof(writer, "ballots-hash", &certificate->ballots_hash, certificate->has_ballots);
    certificate_put_lines(writer, certificate->calls);
    writer_put_u8(writer, '\n');
    certificate_put_lines(writer, certificate->note);
}

void certificate_put_entry(struct writer *writer, const struct list_entry *entry) {
    writer_put_text(writer, "entry ");
    list_entry_put(writer, entry);
    writer_put_u8(writer, '\n');
}

void certificate_put_after(struct writer *writer, const struct docket_position *after) {
    line_put_decimal(writer, "after", after->number);
    certificate_put_proof(writer, "after-hash", &after->hash, 1);
}

void certificate_put_case(struct writer *writer, const struct docket_row *row) {
    writer_put_text(writer, "case ");
    docket_row_put(writer, row);
    writer_put_u8(writer, '\n');
}

void certificate_mark_ballots(uint8_t *file) { file[sizeof CERTIFICATE_NAME - 1] = '0' + CERTIFICATE_BALLOTS; }

void certificate_mark_covers(uint8_t *file) { file[sizeof CERTIFICATE_NAME - 1] = '0' + CERTIFICATE_COVERS; }

size_t certificate_entries_offset(struct slice file) {
    struct slice rest = file, line;
    do {
        MUST(line_take(&rest, &line));
    } while (line.bytes > 0);
    return (size_t)(line.data - file.data);
}

/* Takes a line with the base64 of a record of at most `max` bytes; the record goes to the end of `scratch`. */
static enum status certificate_take_record(struct slice *rest, const char *word, size_t max, struct writer *scratch,
                                           struct slice *ret_record) {
    struct slice text;
    size_t bytes;
    uint8_t *record = scratch->data + scratch->bytes;
    TRY(line_take_value(rest, word, &text));
    if (text.bytes == 0) return STATUS_BAD_FORMAT;
    if (text.bytes > base64_encoded_bytes(max)) return STATUS_TOO_LARGE;
    TRY(base64_decode(text, record, scratch->capacity - scratch->bytes, &bytes));
    scratch->bytes += bytes;
    *ret_record = slice_of(record, bytes);
    return STATUS_OK;
}

enum status certificate_take_proof(struct slice *rest, const char *word, struct hash *ret_proof,
                                   uint32_t *ret_count) {
    uint32_t count = 0;
    while (line_next_is(*rest, word)) {
        if (count == MERKLE_PROOF_MAX) return STATUS_TOO_MANY;
        TRY(line_take_hash(rest, word, &ret_proof[count]));
        count++;
    }
    *ret_count = count;
    return STATUS_OK;
}

static enum status certificate_take_step(struct slice *rest, const char *word, struct trie_step *ret_step) {
    struct slice value;
    uint64_t bit;
    size_t digits = 0;
    TRY(line_take_value(rest, word, &value));
    while (digits < value.bytes && value.data[digits] != ' ') digits++;
    TRY(line_decimal(slice_of(value.data, digits), &bit));
    if (bit >= TRIE_KEY_BITS) return STATUS_BAD_VALUE;
    ret_step->bit = (uint8_t)bit;
    /* What is left, with its newline, is a line whose word is empty. */
    struct slice sibling = slice_of(value.data + digits, value.bytes - digits + 1);
    return line_take_hash(&sibling, "", &ret_step->sibling);
}

static enum status certificate_take_path(struct slice *rest, const char *word, struct trie_path *ret_path) {
    for (ret_path->count = 0; line_next_is(*rest, word); ret_path->count++) {
        if (ret_path->count == TRIE_KEY_BITS) return STATUS_TOO_MANY;
        TRY(certificate_take_step(rest, word, &ret_path->steps[ret_path->count]));
    }
    return STATUS_OK;
}

/* The line is omitted for 0. */
static enum status certificate_take_optional(struct slice *rest, const char *word, uint64_t *ret_value) {
    *ret_value = 0;
    if (!line_next_is(*rest, word)) return STATUS_OK;
    TRY(line_take_decimal(rest, word, ret_value));
    return *ret_value > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status certificate_take_topic(struct slice *rest, struct writer *scratch, struct claim_tries *ret_tries) {
    TRY(certificate_take_record(rest, "topic", RECORD_TOPIC_BYTES_MAX, scratch, &ret_tries->topic));
    return certificate_take_path(rest, "topic-branch", &ret_tries->topic_path);
}

enum status certificate_next_lookup(struct slice *rest, struct list_lookup *ret_lookup) {
    ret_lookup->entry = slice_of(NULL, 0);
    if (line_next_is(*rest, "found")) {
        TRY(line_take_value(rest, "found", &ret_lookup->entry));
        if (ret_lookup->entry.bytes == 0) return STATUS_BAD_FORMAT;
        return certificate_take_path(rest, "found-branch", &ret_lookup->proof.path);
    }
    TRY(certificate_take_path(rest, "absent-branch", &ret_lookup->proof.path));
    TRY(line_take_hash(rest, "neighbour-key", &ret_lookup->proof.key));
    return line_take_hash(rest, "neighbour-value", &ret_lookup->proof.value);
}

static enum status certificate_take_lookups(struct slice *rest, bool has_covers, struct claim_tries *ret_tries) {
    const struct slice all = *rest;
    struct list_lookup lookup;
    uint32_t count = 0;
    do {
        if (count++ == NEAREST_LOOKUPS_MAX) return STATUS_TOO_MANY;
        TRY(certificate_next_lookup(rest, &lookup));
    } while (has_covers && !line_next_is(*rest, "state"));
    ret_tries->lookups = slice_of(all.data, all.bytes - rest->bytes);
    return has_covers || lookup.entry.bytes == 0 ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status certificate_take_absence(struct slice *rest, bool has_covers, struct claim_tries *ret_tries) {
    TRY(line_take_value(rest, "absent", &ret_tries->absent));
    if (!field_text_valid(ret_tries->absent, SUBJECT_BYTES_MAX)) return STATUS_BAD_FORMAT;
    return certificate_take_lookups(rest, has_covers, ret_tries);
}

static enum status certificate_take_present(struct slice *rest, struct writer *scratch, struct certificate *to) {
    struct claim_leaf *answers = &to->answers;
    if (!line_next_is(*rest, "topic")) return certificate_take_lookups(rest, false, &to->tries);
    TRY(certificate_take_topic(rest, scratch, &to->tries));
    if (!line_next_is(*rest, "answers")) return STATUS_OK;
    TRY(certificate_take_record(rest, "answers", ANSWER_RECORD_BYTES_MAX, scratch, &answers->record));
    TRY(line_take_decimal(rest, "answers-index", &answers->index));
    return certificate_take_proof(rest, "answers-proof", answers->proof, &answers->proof_count);
}

static enum status certificate_take_inclusion(struct slice *rest, struct certificate *to) {
    TRY(line_take_decimal(rest, "index", &to->index));
    return certificate_take_proof(rest, "proof", to->proof, &to->proof_count);
}

static enum status certificate_take_report(struct slice *rest, struct writer *scratch, struct certificate *to) {
    struct claim_report *report = &to->report;
    TRY(certificate_take_record(rest, "item", ITEM_BYTES_MAX, scratch, &report->path.item));
    TRY(line_take_decimal(rest, "item-index", &report->path.index));
    TRY(certificate_take_proof(rest, "item-proof", report->path.proof, &report->path.proof_count));
    TRY(certificate_take_record(rest, "header", HEADER_BYTES_MAX, scratch, &to->belief));
    TRY(certificate_take_inclusion(rest, to));
    return certificate_take_proof(rest, "roster-proof", report->roster_proof, &report->roster_proof_count);
}

static enum status certificate_take_claim(struct slice *rest, struct writer *scratch, struct certificate *to) {
    if (to->claim == CLAIM_REPORT) return certificate_take_report(rest, scratch, to);
    if (to->claim == CLAIM_CHECK) {
        TRY(certificate_take_record(rest, "belief", GROUP_CHECK_BYTES_MAX, scratch, &to->belief));
        return certificate_take_inclusion(rest, to);
    }
    if (to->has_present && line_next_is(*rest, "topic")) {
        to->claim = CLAIM_ANSWERS;
        return certificate_take_present(rest, scratch, to);
    }
    if (to->has_topics && !to->has_cases && line_next_is(*rest, "topic")) {
        TRY(certificate_take_topic(rest, scratch, &to->tries));
        to->claim = line_next_is(*rest, "absent") ? CLAIM_ABSENCE : CLAIM_LIST;
        return to->claim == CLAIM_ABSENCE ? certificate_take_absence(rest, to->has_covers, &to->tries) : STATUS_OK;
    }
    if (to->has_covers) return STATUS_BAD_FORMAT;
    TRY(certificate_take_record(rest, "belief", RECORD_BELIEF_BYTES_MAX, scratch, &to->belief));
    if (to->has_topics && !line_next_is(*rest, "index")) {
        to->claim = CLAIM_SUBJECT;
        TRY(certificate_take_path(rest, "branch", &to->tries.path));
        return line_next_is(*rest, "topic") ? certificate_take_topic(rest, scratch, &to->tries) : STATUS_OK;
    }
    TRY(certificate_take_inclusion(rest, to));
    if (to->has_present) return certificate_take_present(rest, scratch, to);
    return certificate_take_optional(rest, "questions", &to->questions);
}

static enum status certificate_take_members(struct slice *rest, struct writer *scratch,
                                            struct certificate *ret_certificate) {
    uint32_t count = 0;
    while (line_next_is(*rest, "member")) {
        if (count == MEMBERS_MAX) return STATUS_TOO_MANY;
        struct slice *record = &ret_certificate->member_records[count];
        TRY(certificate_take_record(rest, "member", RECORD_MEMBER_BYTES_MAX, scratch, record));
        count++;
    }
    ret_certificate->members = count;
    return count > 0 ? STATUS_OK : STATUS_BAD_FORMAT;
}

/* Takes any number of records, and keeps only their lines. */
static enum status certificate_take_lines(struct slice *rest, const char *word, size_t max, struct writer spare,
                                          struct slice *ret_lines, uint64_t *ret_count) {
    struct slice all = *rest, record;
    for (*ret_count = 0; line_next_is(*rest, word); (*ret_count)++) {
        struct writer scratch = spare;
        TRY(certificate_take_record(rest, word, max, &scratch, &record));
    }
    *ret_lines = slice_of(all.data, all.bytes - rest->bytes);
    return STATUS_OK;
}

static enum status certificate_take_entries(struct slice *rest, const char *word, struct slice *ret_lines) {
    struct slice all = *rest, line;
    while (line_next_is(*rest, word)) TRY(line_take(rest, &line));
    *ret_lines = slice_of(all.data, all.bytes - rest->bytes);
    return STATUS_OK;
}

static enum status certificate_take_table(struct slice *rest, struct certificate *to) {
    TRY(line_take_decimal(rest, "after", &to->after.number));
    TRY(line_take_hash(rest, "after-hash", &to->after.hash));
    if (to->claim == CLAIM_ANSWERS) return certificate_take_entries(rest, "answer", &to->entries);
    if (!to->has_cases || to->claim != CLAIM_LEAF || to->questions > 0 || to->answers.record.bytes > 0)
        return STATUS_BAD_FORMAT;
    to->claim = CLAIM_TABLE;
    TRY(certificate_take_entries(rest, "case", &to->entries));
    if (!to->has_ballots) return STATUS_OK;
    TRY(line_take_hash(rest, "ballots-hash", &to->ballots_hash));
    struct slice all = *rest, line;
    while (line_next_is(*rest, "ballots") || line_next_is(*rest, "jurors")) TRY(line_take(rest, &line));
    to->calls = slice_of(all.data, all.bytes - rest->bytes);
    return STATUS_OK;
}

/* The parts that only the size of the file limits. */
static enum status certificate_take_tail(struct slice *rest, struct certificate *to) {
    uint64_t later_count;
    if (to->has_topics && to->claim != CLAIM_REPORT)
        TRY(certificate_take_optional(rest, "first-epoch", &to->first_epoch));
    TRY(certificate_take_lines(rest, "handover", HANDOVER_BYTES_MAX, to->spare, &to->handovers,
                               &to->handovers_count));
    if (to->claim == CLAIM_REPORT) return STATUS_OK;
    if (!to->has_topics) return to->handovers_count <= CERTIFICATE_HANDOVERS_MAX ? STATUS_OK : STATUS_TOO_MANY;
    TRY(certificate_take_lines(rest, "later", CERTIFICATE_LATER_BYTES_MAX, to->spare, &to->later, &later_count));
    if (to->claim == CLAIM_CHECK) {
        TRY(certificate_take_entries(rest, "row", &to->entries));
        return certificate_take_entries(rest, "box", &to->calls);
    }
    if (to->has_ballots || to->claim == CLAIM_ANSWERS || line_next_is(*rest, "after"))
        return certificate_take_table(rest, to);
    return to->claim == CLAIM_LIST ? certificate_take_entries(rest, "entry", &to->entries) : STATUS_OK;
}

static enum status certificate_take_parts(struct slice *rest, struct certificate *to) {
    struct writer *scratch = &to->spare;
    TRY(certificate_take_claim(rest, scratch, to));
    TRY(certificate_take_record(rest, "state", RECORD_STATE_BYTES_MAX, scratch, &to->state));
    TRY(line_take_decimal(rest, "state-index", &to->state_index));
    TRY(certificate_take_proof(rest, "state-proof", to->state_proof, &to->state_proof_count));
    TRY(certificate_take_record(rest, "parameters", RECORD_PARAMETERS_BYTES_MAX, scratch, &to->parameters));
    TRY(certificate_take_members(rest, scratch, to));
    return certificate_take_tail(rest, to);
}

/* 0 if the first line names none. */
static uint64_t certificate_version(struct slice bytes) {
    const size_t name = sizeof CERTIFICATE_NAME - 1;
    struct slice line;
    uint64_t version;
    if (line_take(&bytes, &line) != STATUS_OK) return 0;
    if (line.bytes < name || memcmp(line.data, CERTIFICATE_NAME, name) != 0) return 0;
    return line_decimal(slice_of(line.data + name, line.bytes - name), &version) == STATUS_OK ? version : 0;
}

bool certificate_is_newer(struct slice bytes) { return certificate_version(bytes) > CERTIFICATE_PRESENT; }

enum status certificate_read(struct slice bytes, uint8_t *scratch, size_t scratch_bytes,
                             struct certificate *ret_certificate) {
    uint64_t version = certificate_version(bytes);
    struct certificate certificate = {.has_topics = version >= CERTIFICATE_TOPICS && version <= CERTIFICATE_PRESENT,
                                      .claim = version == CERTIFICATE_REPORT  ? CLAIM_REPORT
                                               : version == CERTIFICATE_CHECK ? CLAIM_CHECK
                                                                              : CLAIM_LEAF,
                                      .has_cases = version == CERTIFICATE_CASES || version == CERTIFICATE_BALLOTS ||
                                                   version >= CERTIFICATE_TRACK,
                                      .has_track = version >= CERTIFICATE_TRACK,
                                      .has_present = version == CERTIFICATE_PRESENT,
                                      .has_ballots = version == CERTIFICATE_BALLOTS,
                                      .has_covers = version == CERTIFICATE_COVERS,
                                      .spare = writer_of(scratch, scratch_bytes)};
    struct slice rest = bytes;
    struct slice line;
    if (bytes.bytes > (certificate.has_topics ? CERTIFICATE_LIST_BYTES_MAX : CERTIFICATE_BYTES_MAX))
        return STATUS_TOO_LARGE;
    if (scratch_bytes < bytes.bytes && scratch_bytes < CERTIFICATE_SCRATCH_BYTES) return STATUS_NO_SPACE;
    TRY(line_take(&rest, &line));
    if (version != CERTIFICATE_PLAIN && !certificate.has_topics) return STATUS_VERSION;
    TRY(certificate_take_parts(&rest, &certificate));
    TRY(line_take(&rest, &line));
    if (line.bytes > 0 || rest.bytes == 0) return STATUS_BAD_FORMAT;
    if (bytes.bytes - certificate.entries.bytes - certificate.calls.bytes > CERTIFICATE_BARE_BYTES_MAX)
        return STATUS_TOO_LARGE;
    certificate.note = rest;
    *ret_certificate = certificate;
    return STATUS_OK;
}

enum status certificate_next_handover(const struct certificate *certificate, struct slice *rest,
                                      struct slice *ret_handover) {
    struct writer scratch = certificate->spare;
    return certificate_take_record(rest, "handover", HANDOVER_BYTES_MAX, &scratch, ret_handover);
}

enum status certificate_next_piece(struct slice *rest, const char *word, struct writer *scratch,
                                   struct slice *ret_piece) {
    return certificate_take_record(rest, word, CERTIFICATE_LATER_BYTES_MAX, scratch, ret_piece);
}

struct slice certificate_later(const struct certificate *certificate, const char *word) {
    struct writer scratch = certificate->spare;
    struct slice rest = certificate->later, lines = slice_of(NULL, 0);
    if (rest.bytes > 0) MUST(certificate_take_record(&rest, "later", CERTIFICATE_LATER_BYTES_MAX, &scratch, &lines));
    return lines.bytes > 0 && line_next_is(lines, word) ? lines : slice_of(NULL, 0);
}

enum status certificate_next_entry(struct slice *rest, struct slice *ret_text, struct list_entry *ret_entry) {
    TRY(line_take_value(rest, "entry", ret_text));
    return list_entry_read(*ret_text, ret_entry);
}

enum status certificate_next_case(struct slice *rest, struct slice *ret_text, struct docket_row *ret_row) {
    TRY(line_take_value(rest, "case", ret_text));
    return docket_row_read(*ret_text, ret_row);
}
