#include "wire/juries/ballot_box.h"

#include "crypto/merkle.h"
#include "wire/field.h"
#include "wire/log_piece.h"

enum { BALLOT_BOX_FIELDS = 6, BOXED_CASE_FIELDS = 7, BOXED_BALLOT_FIELDS = 4 };

_Static_assert((int)BALLOT_BOX_BYTES_MAX <= (int)LEAF_BYTES_MAX, "a box is a leaf");

/* Cases. */

void boxed_case_put(struct writer *writer, const struct boxed_case *one) {
    cbor_put_array(writer, BOXED_CASE_FIELDS);
    cbor_put_uint(writer, one->number);
    cbor_put_uint(writer, one->height);
    cbor_put_uint(writer, one->time_s);
    cbor_put_uint(writer, one->one_in);
    cbor_put_int(writer, one->outcome);
    field_put_optional_text(writer, one->subject);
    cbor_put_array(writer, (uint64_t)BOXED_BALLOT_FIELDS * one->ballots_count);
    for (const struct boxed_ballot *ballot = one->ballots; ballot < one->ballots + one->ballots_count; ballot++) {
        cbor_put_uint(writer, ballot->cast.member);
        cbor_put_int(writer, ballot->cast.vote);
        cbor_put_uint(writer, ballot->cast.odds);
        cbor_put_uint(writer, ballot->gap);
    }
}

static enum status boxed_take_class(struct reader *reader, uint32_t classes, int32_t *ret_class) {
    int64_t index;
    TRY(cbor_take_int(reader, &index));
    if (index < -1 || index >= classes) return STATUS_BAD_VALUE;
    *ret_class = (int32_t)index;
    return STATUS_OK;
}

static enum status boxed_take_ballots(struct reader *reader, uint32_t classes, struct boxed_case *one) {
    uint32_t fields;
    TRY(field_take_count(reader, BOXED_BALLOT_FIELDS * MEMBERS_MAX, &fields));
    if (fields % BOXED_BALLOT_FIELDS != 0) return STATUS_BAD_VALUE;
    one->ballots_count = fields / BOXED_BALLOT_FIELDS;
    for (uint32_t i = 0; i < one->ballots_count; i++) {
        struct boxed_ballot *ballot = &one->ballots[i];
        TRY(field_take_u32(reader, MEMBERS_MAX - 1, &ballot->cast.member));
        if (i > 0 && ballot->cast.member <= ballot[-1].cast.member) return STATUS_NOT_CANONICAL;
        TRY(boxed_take_class(reader, classes, &ballot->cast.vote));
        TRY(field_take_u32(reader, UINT32_MAX, &ballot->cast.odds));
        TRY(cbor_take_uint_max(reader, BALLOT_GAP_MAX, &ballot->gap));
    }
    return STATUS_OK;
}

enum status boxed_case_take(struct reader *reader, uint32_t classes, struct boxed_case *ret_case) {
    TRY(cbor_take_array_exactly(reader, BOXED_CASE_FIELDS));
    TRY(field_take_u63(reader, &ret_case->number));
    TRY(field_take_u63(reader, &ret_case->height));
    TRY(cbor_take_uint_max(reader, UINT64_MAX / 1000000, &ret_case->time_s));
    TRY(field_take_u32(reader, ONE_IN_MAX, &ret_case->one_in));
    if (ret_case->one_in < ONE_IN_MIN) return STATUS_BAD_VALUE;
    TRY(boxed_take_class(reader, classes, &ret_case->outcome));
    TRY(field_take_optional_text(reader, &ret_case->subject));
    if (ret_case->subject.bytes > 0 && !field_text_valid(ret_case->subject, SUBJECT_BYTES_MAX))
        return STATUS_BAD_FORMAT;
    return boxed_take_ballots(reader, classes, ret_case);
}

void boxed_case_complete(const struct boxed_case *one, struct docket_entry *entry) {
    for (uint32_t i = 0, at = 0; i < one->ballots_count; i++) {
        const struct docket_ballot *ballot = &one->ballots[i].cast;
        while (at < entry->ballots_count && entry->ballots[at].member < ballot->member) at++;
        if (at < entry->ballots_count && entry->ballots[at].member == ballot->member) continue;
        memmove(entry->ballots + at + 1, entry->ballots + at, (entry->ballots_count++ - at) * sizeof *ballot);
        entry->ballots[at] = *ballot;
    }
}

/* Boxes. */

void ballot_box_put(struct writer *writer, const struct ballot_box *box) {
    jury_link_put(writer, RECORD_BALLOT_BOX, BALLOT_BOX_FIELDS, &box->link);
    cbor_put_uint(writer, box->before.number);
    field_put_hash(writer, &box->before.hash);
    cbor_put_uint(writer, box->settled);
    cbor_put_uint(writer, box->sealed);
    cbor_put_uint(writer, box->count);
    cbor_put_bytes(writer, box->cases);
}

enum status ballot_box_take(struct reader *reader, struct ballot_box *ret_box) {
    TRY(jury_link_take(reader, RECORD_BALLOT_BOX, BALLOT_BOX_FIELDS, &ret_box->link));
    TRY(field_take_u63(reader, &ret_box->before.number));
    TRY(cbor_take_hash(reader, &ret_box->before.hash));
    TRY(field_take_u63(reader, &ret_box->settled));
    TRY(field_take_u63(reader, &ret_box->sealed));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_box->count));
    TRY(field_take_blob(reader, BALLOT_BOX_CASES_BYTES_MAX, &ret_box->cases));
    return ret_box->count > 0 && ret_box->count < ret_box->cases.bytes ? STATUS_OK : STATUS_BAD_VALUE;
}

enum status ballot_box_step_back(struct box_mark *mark, struct slice bytes, struct ballot_box *ret_box) {
    struct reader reader = reader_of(bytes);
    struct hash hash;
    merkle_leaf(bytes, &hash);
    if (!hash_equal(&hash, &mark->at.hash)) return STATUS_BAD_PROOF;
    TRY(ballot_box_take(&reader, ret_box));
    TRY(reader_end(&reader));
    if (ret_box->before.number + ret_box->count != mark->at.number) return STATUS_BAD_PROOF;
    *mark = (struct box_mark){ret_box->before, ret_box->link.previous_leaf};
    return STATUS_OK;
}

enum status ballot_boxes_index(struct slice boxes, uint32_t classes, uint64_t after, size_t count,
                               struct reader *ret_cases) {
    for (size_t i = 0; i < count; i++) ret_cases[i] = (struct reader){0};
    for (struct reader rest = reader_of(boxes); rest.bytes > 0;) {
        struct ballot_box box;
        TRY(ballot_box_take(&rest, &box));
        for (struct reader cases = reader_of(box.cases); cases.bytes > 0;) {
            const struct reader start = cases;
            struct boxed_case one;
            TRY(boxed_case_take(&cases, classes, &one));
            if (one.number > after && one.number - after <= count) ret_cases[one.number - after - 1] = start;
        }
    }
    return STATUS_OK;
}
