#include "recovery/leftovers.h"

#include <jansson.h>
#include <stdlib.h>

#include "api/finding.h"
#include "base/check.h"
#include "codec/base64.h"
#include "codec/cbor.h"
#include "codec/rfc3339.h"
#include "home/config.h"
#include "text/fields.h"
#include "wire/frame.h"

enum { NATS_SCALE = 9 };

struct collecting {
    struct leftovers *leftovers;
    struct ledger *ledger;
    const struct machine *machine;
    uint32_t member;
    struct header header;
};

static json_t *leftovers_content_of(struct slice content) {
    size_t bytes = base64_encoded_bytes(content.bytes);
    char *text = malloc(bytes + 1);
    CHECK(text != NULL);
    base64_encode(content, text);
    json_t *json = json_stringn(text, bytes);
    free(text);
    return json;
}

/* In a ledger a question with two hypotheses has one number. */
static json_t *leftovers_evidence_of(const struct item_tell *tell, uint32_t decimals, struct slice content) {
    char question[2 * sizeof tell->question + 1], time[RFC3339_BYTES];
    bytes_to_hex((const uint8_t *)&tell->question, sizeof tell->question, question);
    json_t *json = json_pack("{s:s, s:s%}", "question", question, "observation", (const char *)tell->observation.data,
                             tell->observation.bytes);
    CHECK(json != NULL);
    if (tell->is_value) {
        MUST(json_object_set_new(json, "value", evidence_decimal(tell->loglik[0], decimals)));
    } else if (tell->loglik_count == 1) {
        MUST(json_object_set_new(json, "llr", evidence_decimal(tell->loglik[0], NATS_SCALE)));
    } else {
        json_t *list = json_array();
        for (uint32_t i = 0; i < tell->loglik_count; i++)
            MUST(json_array_append_new(list, evidence_decimal(tell->loglik[i], NATS_SCALE)));
        MUST(json_object_set_new(json, "loglik", list));
    }
    if (content.bytes > 0) MUST(json_object_set_new(json, "content_base64", leftovers_content_of(content)));
    if (tell->observed_us > 0) {
        rfc3339_put(tell->observed_us, RFC3339_MICROS, time);
        MUST(json_object_set_new(json, "observed_at", json_string(time)));
    }
    return json;
}

static FILE *leftovers_file(struct leftovers *leftovers, uint32_t member, enum leftover_file kind) {
    FILE **file = &leftovers->files[member][kind];
    if (*file == NULL && leftovers->open != NULL) *file = leftovers->open(leftovers->context, member, kind);
    leftovers->has_failed |= *file == NULL;
    return *file;
}

/* Only the state tells a number's decimals, and an import can't name a new subject by its id. Nor can it give marks, without
 * which a report would mean something else, or report by id in a topic of questions; the file of items has those. */
static void leftovers_put_evidence(const struct collecting *collecting, uint32_t member, const struct item_tell *tell,
                                   struct slice content) {
    struct record_belief belief = {.height = 0};
    uint64_t index;
    bool is_known = machine_find_question(collecting->machine, &tell->question, &index) == STATUS_OK &&
                    machine_belief_at(collecting->machine, index, &belief) == STATUS_OK;
    if (!is_known && (tell->is_value || tell->subject.topic.bytes > 0)) return;
    if (!report_marks_are_plain(&tell->marks) || (is_known && record_belief_is_tracked(&belief))) return;
    FILE *file = leftovers_file(collecting->leftovers, member, LEFTOVER_EVIDENCE);
    if (file == NULL) return;
    json_t *json = leftovers_evidence_of(tell, belief.about.decimals, content);
    (void)json_dumpf(json, file, JSON_COMPACT);
    (void)fputc('\n', file);
    json_decref(json);
}

/* Such a report would last for the topic's whole lifetime. An objection blocks nothing, and is kept. */
static bool leftovers_ends_wrongly(const struct collecting *collecting, const struct item *item) {
    uint64_t as_of_us = collecting->leftovers->as_of_us;
    return as_of_us > 0 && collecting->header.wall_us > as_of_us && item->kind == ITEM_TELL &&
           item->tell.marks.until_us > 0 && !slice_equal(item->tell.observation, slice_of_text(OBSERVATION_UNBLOCK));
}

/* The caller checks the files for errors. */
static void leftovers_take_item(const struct collecting *collecting, uint32_t member, const struct item *item,
                                struct slice bytes, struct slice content) {
    struct leftovers *leftovers = collecting->leftovers;
    uint8_t head[CBOR_HEAD_BYTES_MAX];
    struct writer writer = writer_of(head, sizeof head);
    leftovers->proposals[member] += item->kind == ITEM_RECONFIGURE;
    if (!item_is_lasting(item->kind) || leftovers_ends_wrongly(collecting, item)) return;
    leftovers->items[member]++;
    leftovers->questions[member] += item->kind == ITEM_ASK;
    leftovers->evidence[member] += item->kind == ITEM_TELL;
    if (item->kind == ITEM_TELL) leftovers_put_evidence(collecting, member, &item->tell, content);
    FILE *file = leftovers_file(leftovers, member, LEFTOVER_ITEMS);
    if (file == NULL) return;
    (void)fwrite(bytes.data, 1, bytes.bytes, file);
    if (content.bytes == 0) return;
    cbor_put_head(&writer, CBOR_BYTES, content.bytes);
    (void)fwrite(head, 1, writer.bytes, file);
    (void)fwrite(content.data, 1, content.bytes, file);
}

/* Erased contents are absent. `index` is that of the next content. */
struct contents {
    struct frame_contents rest;
    uint32_t index;
    struct slice content;
};

static void leftovers_move_on(struct contents *contents) {
    if (frame_contents_next(&contents->rest, &contents->index, &contents->content) != STATUS_OK)
        contents->index = UINT32_MAX;
}

static struct slice content_at(struct contents *contents, uint32_t index) {
    if (contents->index != index) return slice_of(NULL, 0);
    struct slice content = contents->content;
    leftovers_move_on(contents);
    return content;
}

static enum status leftovers_take_items(struct collecting *collecting, struct slice body,
                                        struct slice contents_bytes) {
    const struct header *header = &collecting->header;
    struct contents contents;
    struct item_cursor cursor;
    struct slice bytes;
    struct item item;
    TRY(frame_contents_open(contents_bytes, &contents.rest));
    leftovers_move_on(&contents);
    TRY(items_open(body, header->count, &cursor));
    for (uint32_t i = 0;; i++) {
        enum status status = items_next(&cursor, &item, &bytes);
        if (status == STATUS_NOT_FOUND) return STATUS_OK;
        TRY(status);
        leftovers_take_item(collecting, header->member, &item, bytes, content_at(&contents, i));
    }
}

/* Several ledgers may have the same batch. */
static bool leftovers_is_new(struct leftovers *leftovers, const struct hash *hash) {
    for (size_t i = 0; i < leftovers->batches_count; i++)
        if (hash_equal(&leftovers->batches[i], hash)) return false;
    if ((leftovers->batches_count & (leftovers->batches_count + 1)) == 0) {
        size_t room = 2 * (leftovers->batches_count + 1);
        leftovers->batches = realloc(leftovers->batches, room * sizeof *leftovers->batches);
        CHECK(leftovers->batches != NULL);
    }
    leftovers->batches[leftovers->batches_count++] = *hash;
    return true;
}

/* Skips batches that the state already includes. */
static enum status leftovers_take_batch(void *context, struct slice bytes, struct slice body, struct slice contents) {
    struct collecting *collecting = context;
    struct header *header = &collecting->header;
    struct machine_lane lane;
    struct hash hash;
    TRY(header_read(bytes, machine_chain(collecting->machine), header, &hash));
    if (header->member >= machine_members(collecting->machine)) return STATUS_CORRUPT;
    machine_lane(collecting->machine, header->member, &lane);
    if (header->seq <= lane.seq || !leftovers_is_new(collecting->leftovers, &hash)) return STATUS_OK;
    return leftovers_take_items(collecting, body, contents);
}

static enum status leftovers_take_waiting(void *context, uint64_t number, const struct hash *hash, struct slice bytes,
                                          struct slice content) {
    struct collecting *collecting = context;
    struct reader reader = reader_of(bytes);
    struct item item;
    (void)number;
    (void)hash;
    TRY(item_take(&reader, &item, NULL));
    leftovers_take_item(collecting, collecting->member, &item, bytes, content);
    return STATUS_OK;
}

/* Batches of a lane that this ledger has executed, and the state has not. */
static enum status leftovers_take_lane(struct collecting *collecting, uint32_t member) {
    struct ledger *ledger = collecting->ledger;
    struct machine_lane lane;
    machine_lane(collecting->machine, member, &lane);
    uint64_t seq = lane.seq;
    while (ledger_read_next(ledger, member, seq, &seq) == STATUS_OK) {
        struct slice header, body, contents;
        struct hash hash;
        TRY(ledger_read_lane(ledger, member, seq, &hash));
        TRY(ledger_read_batch(ledger, &hash, &header, &body, &contents));
        TRY(leftovers_take_batch(collecting, header, body, contents));
    }
    return STATUS_OK;
}

enum status leftovers_collect(struct leftovers *leftovers, struct ledger *ledger, uint32_t member,
                              const struct machine *machine) {
    struct collecting *collecting = calloc(1, sizeof *collecting);
    CHECK(collecting != NULL);
    *collecting = (struct collecting){.leftovers = leftovers, .ledger = ledger, .machine = machine, .member = member};
    const struct ledger_visitor visitor = {
        .context = collecting, .batch = leftovers_take_batch, .waiting = leftovers_take_waiting};
    enum status status = STATUS_OK;
    for (uint32_t m = 0; status == STATUS_OK && m < machine_members(machine); m++)
        status = leftovers_take_lane(collecting, m);
    if (status == STATUS_OK) status = ledger_visit(ledger, &visitor);
    free(collecting);
    return status;
}

void leftovers_free(struct leftovers *leftovers) {
    free(leftovers->batches);
    leftovers->batches = NULL;
}
