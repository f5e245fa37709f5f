/* What was told in vain (api/ignored.h). */
#include "api/ignored.h"

#include <string.h>

#include "base/check.h"
#include "codec/cbor.h"
#include "text/refusal.h"

_Static_assert(IGNORED_BYTES >= 64 + IGNORED_NAMED * (OBSERVATION_BYTES_MAX + 80), "a question always fits");

static uint32_t ignored_number_of(const struct ignored *ignored, const struct question_id *id) {
    uint32_t number = 0;
    while (number < ignored->taken && !question_id_equal(&ignored->ids[number], id)) number++;
    return number;
}

static uint64_t newest_seq(const struct ignored_question *question) {
    return question->named > 0 ? question->newest[0].seq : 0;
}

/* Takes a free slot, or the least recently updated one. */
static uint32_t ignored_make_slot(struct ignored *ignored, const struct question_id *id) {
    uint32_t place = 0;
    if (ignored->taken < IGNORED_QUESTIONS) {
        place = ignored->taken++;
    } else {
        for (uint32_t i = 1; i < IGNORED_QUESTIONS; i++)
            if (newest_seq(&ignored->questions[i]) < newest_seq(&ignored->questions[place])) place = i;
    }
    ignored->ids[place] = *id;
    ignored->questions[place] = (struct ignored_question){0};
    return place;
}

static bool ignored_is_behind(const struct ignored_item *item, const struct ignored_item *other) {
    return item->seq > other->seq || (item->seq == other->seq && item->index > other->index);
}

void ignored_add(struct ignored *ignored, const struct question_id *id, const struct ignored_item *item) {
    uint32_t number = ignored_number_of(ignored, id);
    if (number == ignored->taken) number = ignored_make_slot(ignored, id);
    struct ignored_question *question = &ignored->questions[number];
    if (question->named > 0 && !ignored_is_behind(item, &question->newest[0])) return;
    if (question->named < IGNORED_NAMED) question->named++;
    memmove(question->newest + 1, question->newest, (question->named - 1) * sizeof *item);
    question->newest[0] = *item;
    question->count++;
    ignored->changed[number / 64] |= UINT64_C(1) << (number % 64);
}

const struct ignored_question *ignored_find(const struct ignored *ignored, const struct question_id *id) {
    uint32_t number = ignored_number_of(ignored, id);
    return number < ignored->taken && ignored->questions[number].count > 0 ? &ignored->questions[number] : NULL;
}

const struct ignored_item *ignored_at(const struct ignored *ignored, uint64_t seq, uint32_t index,
                                      struct question_id *ret_id) {
    for (uint32_t number = 0; number < ignored->taken; number++) {
        const struct ignored_question *question = &ignored->questions[number];
        for (uint32_t i = 0; i < question->named; i++) {
            if (question->newest[i].seq != seq || question->newest[i].index != index) continue;
            *ret_id = ignored->ids[number];
            return &question->newest[i];
        }
    }
    return NULL;
}

/* A question that has given way had no item in a later batch than the newest of any that is left. */
static bool ignored_may_have_dropped(const struct ignored *ignored, uint64_t seq) {
    if (ignored->taken < IGNORED_QUESTIONS) return false;
    for (uint32_t number = 0; number < IGNORED_QUESTIONS; number++)
        if (ignored->questions[number].count > 0 && newest_seq(&ignored->questions[number]) < seq) return false;
    return true;
}

bool ignored_may_have(const struct ignored *ignored, const struct question_id *id, uint64_t seq, uint32_t index) {
    const struct ignored_question *question = ignored_find(ignored, id);
    const struct ignored_item item = {.seq = seq, .index = index};
    if (question == NULL) return ignored_may_have_dropped(ignored, seq);
    for (const struct ignored_item *named = question->newest; named < question->newest + question->named; named++)
        if (!ignored_is_behind(named, &item)) return !ignored_is_behind(&item, named);
    return question->count > question->named || ignored_may_have_dropped(ignored, seq);
}

uint32_t ignored_changed(struct ignored *ignored) {
    for (uint32_t i = 0; i < IGNORED_QUESTIONS / 64; i++) {
        if (ignored->changed[i] == 0) continue;
        uint32_t bit = (uint32_t)__builtin_ctzll(ignored->changed[i]);
        ignored->changed[i] &= ignored->changed[i] - 1;
        return 64 * i + bit;
    }
    return IGNORED_QUESTIONS;
}

static void ignored_put_item(const struct ignored_item *item, struct writer *writer) {
    cbor_put_array(writer, 6);
    cbor_put_uint(writer, item->seq);
    cbor_put_uint(writer, item->index);
    cbor_put_uint(writer, item->height);
    cbor_put_uint(writer, item->is_retract);
    cbor_put_text(writer, slice_of_text(status_name(item->why)));
    cbor_put_text(writer, slice_of(item->observation, item->observation_bytes));
}

void ignored_put(const struct ignored *ignored, uint32_t number, struct writer *writer) {
    CHECK(number < ignored->taken);
    const struct ignored_question *question = &ignored->questions[number];
    cbor_put_array(writer, 3);
    cbor_put_bytes(writer, slice_of(ignored->ids[number].bytes, QUESTION_ID_BYTES));
    cbor_put_uint(writer, question->count);
    cbor_put_array(writer, question->named);
    for (uint32_t i = 0; i < question->named; i++) ignored_put_item(&question->newest[i], writer);
}

static enum status ignored_take_item(struct reader *reader, struct ignored_item *ret_item) {
    struct slice why, observation;
    uint64_t index, is_retract;
    TRY(cbor_take_array_exactly(reader, 6));
    TRY(cbor_take_uint(reader, &ret_item->seq));
    TRY(cbor_take_uint_max(reader, UINT32_MAX, &index));
    TRY(cbor_take_uint(reader, &ret_item->height));
    TRY(cbor_take_uint_max(reader, 1, &is_retract));
    TRY(cbor_take_text(reader, &why));
    TRY(cbor_take_text(reader, &observation));
    if (refusal_find(why, &ret_item->why) != STATUS_OK) return STATUS_BAD_VALUE;
    if (observation.bytes == 0 || observation.bytes > OBSERVATION_BYTES_MAX) return STATUS_BAD_VALUE;
    ret_item->index = (uint32_t)index;
    ret_item->is_retract = is_retract == 1;
    ret_item->observation_bytes = (uint32_t)observation.bytes;
    memcpy(ret_item->observation, observation.data, observation.bytes);
    return STATUS_OK;
}

static enum status ignored_take_question(struct reader *reader, struct question_id *ret_id,
                                         struct ignored_question *ret_question) {
    uint64_t named;
    TRY(cbor_take_array_exactly(reader, 3));
    TRY(cbor_take_bytes_exactly(reader, ret_id->bytes, QUESTION_ID_BYTES));
    TRY(cbor_take_uint(reader, &ret_question->count));
    TRY(cbor_take_array(reader, &named));
    if (named > IGNORED_NAMED || named > ret_question->count) return STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < named; i++) {
        TRY(ignored_take_item(reader, &ret_question->newest[i]));
        if (i > 0 && !ignored_is_behind(&ret_question->newest[i - 1], &ret_question->newest[i]))
            return STATUS_BAD_VALUE;
    }
    ret_question->named = (uint32_t)named;
    return reader_end(reader);
}

enum status ignored_take(struct ignored *ignored, uint32_t number, struct slice bytes) {
    struct ignored_question question = {0};
    struct question_id id;
    struct reader reader = reader_of(bytes);
    if (number >= IGNORED_QUESTIONS) return STATUS_BAD_VALUE;
    TRY(ignored_take_question(&reader, &id, &question));
    uint32_t other = ignored_number_of(ignored, &id);
    if (other < ignored->taken && ignored->questions[other].count > 0) return STATUS_DUPLICATE;
    ignored->ids[number] = id;
    ignored->questions[number] = question;
    if (ignored->taken <= number) ignored->taken = number + 1;
    return STATUS_OK;
}
