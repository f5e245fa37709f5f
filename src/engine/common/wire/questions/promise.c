#include "wire/questions/promise.h"

#include "wire/field.h"
#include "wire/later.h"

enum { PROMISE_FIELDS = 5 };

_Static_assert(PROMISE_BYTES_MAX + 1 <= LATER_BYTES_MAX, "a promise and its mark fit the room for later fields");

void promise_put(struct writer *writer, const struct promise *promise, uint32_t hypotheses_count) {
    cbor_put_array(writer, PROMISE_FIELDS);
    cbor_put_uint(writer, promise->members);
    cbor_put_int(writer, promise->lead);
    cbor_put_uint(writer, promise->rival);
    cbor_put_array(writer, hypotheses_count);
    for (uint32_t j = 0; j < hypotheses_count; j++) cbor_put_int(writer, promise->textbook[j]);
    cbor_put_array(writer, promise->places);
    for (uint32_t m = 0; m < promise->places; m++) {
        if (promise->totals[m] == PROMISE_SILENT)
            cbor_put_null(writer);
        else
            cbor_put_int(writer, promise->totals[m]);
    }
}

static enum status promise_take_textbook(struct reader *reader, uint32_t hypotheses_count, int64_t *ret_log_odds) {
    int64_t best = INT64_MIN;
    TRY(cbor_take_array_exactly(reader, hypotheses_count));
    for (uint32_t j = 0; j < hypotheses_count; j++) {
        TRY(cbor_take_int(reader, &ret_log_odds[j]));
        if (ret_log_odds[j] > best) best = ret_log_odds[j];
    }
    return best == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status promise_take_totals(struct reader *reader, struct promise *ret_promise) {
    uint32_t count = 0;
    TRY(field_take_count(reader, MEMBERS_MAX, &ret_promise->places));
    for (uint32_t m = 0; m < ret_promise->places; m++) {
        bool is_silent = cbor_next_is_null(reader);
        ret_promise->totals[m] = PROMISE_SILENT;
        TRY(is_silent ? cbor_take_null(reader) : cbor_take_int(reader, &ret_promise->totals[m]));
        if (!is_silent && ret_promise->totals[m] == PROMISE_SILENT) return STATUS_BAD_VALUE;
        count += !is_silent;
    }
    return count <= ret_promise->members && ret_promise->members <= ret_promise->places ? STATUS_OK
                                                                                        : STATUS_BAD_VALUE;
}

enum status promise_take(struct reader *reader, uint32_t hypotheses_count, struct promise *ret_promise) {
    TRY(cbor_take_array_exactly(reader, PROMISE_FIELDS));
    TRY(field_take_u32(reader, MEMBERS_MAX, &ret_promise->members));
    TRY(cbor_take_int(reader, &ret_promise->lead));
    TRY(field_take_u32(reader, HYPOTHESES_MAX, &ret_promise->rival));
    if (ret_promise->members == 0 || ret_promise->rival >= hypotheses_count) return STATUS_BAD_VALUE;
    TRY(promise_take_textbook(reader, hypotheses_count, ret_promise->textbook));
    return promise_take_totals(reader, ret_promise);
}
