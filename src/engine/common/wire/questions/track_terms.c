#include "wire/questions/track_terms.h"

#include "base/num.h"
#include "wire/field.h"

enum { TRACK_TERMS_PLAIN_FIELDS = 4, TRACK_TERMS_FIELDS = 9 };

struct slice track_lone_checker(const struct track_terms *terms) {
    struct name_list checkers = terms->checkers;
    struct slice name = {0};
    if (checkers.count == 1 && terms->answers_needed == 1) (void)name_list_next(&checkers, &name);
    return name;
}

bool track_terms_are_plain(const struct track_terms *terms) {
    return terms->checkers.count == 1 && terms->answers_needed == 1 && terms->waiting_max > 0 &&
           terms->stations.count == 0 && terms->period.length_s == 0 && terms->restarts == 0;
}

uint32_t track_quorum(uint32_t stations, uint32_t heads, struct threshold threshold) {
    if (stations < track_stations_needed(heads)) return track_stations_needed(heads);
    return (uint32_t)num_min_u64(quorum_size(stations, threshold), stations - quorum_minority(heads));
}

enum status track_terms_valid(const struct track_terms *terms) {
    TRY(name_list_valid(&terms->checkers, TRACK_CHECKERS_BYTES_MAX));
    TRY(name_list_valid(&terms->stations, TRACK_STATIONS_BYTES_MAX));
    if (terms->answers_needed > (terms->checkers.count > 0 ? terms->checkers.count : MEMBERS_MAX))
        return STATUS_BAD_VALUE;
    if (terms->check_one_in < 1 ||
        terms->check_one_in > (track_lone_checker(terms).bytes > 0 ? TRACK_CHECK_ONE_IN_MAX : 1))
        return STATUS_BAD_VALUE;
    if (terms->waiting_max > TRACK_WAITING_MAX || !period_valid(terms->period)) return STATUS_BAD_VALUE;
    const uint64_t within_us = terms->answer_within_us;
    return within_us >= TRACK_ANSWER_WITHIN_MIN_US && within_us <= TRACK_ANSWER_WITHIN_MAX_US ? STATUS_OK
                                                                                              : STATUS_BAD_VALUE;
}

void track_terms_put(struct writer *writer, const struct track_terms *terms) {
    const bool is_plain = track_terms_are_plain(terms);
    cbor_put_array(writer, is_plain ? TRACK_TERMS_PLAIN_FIELDS : TRACK_TERMS_FIELDS);
    if (is_plain)
        cbor_put_text(writer, track_lone_checker(terms));
    else
        name_list_put(writer, &terms->checkers);
    cbor_put_uint(writer, terms->check_one_in);
    cbor_put_uint(writer, terms->answer_within_us);
    cbor_put_uint(writer, terms->waiting_max);
    if (is_plain) return;
    cbor_put_uint(writer, terms->answers_needed);
    name_list_put(writer, &terms->stations);
    cbor_put_uint(writer, terms->period.length_s);
    cbor_put_uint(writer, terms->period.offset_s);
    cbor_put_uint(writer, terms->restarts);
}

static enum status track_terms_take_lone_checker(struct reader *reader, struct track_terms *terms) {
    const struct reader start = *reader;
    struct slice name;
    TRY(field_take_text(reader, &name));
    terms->checkers = (struct name_list){1, slice_of(start.data, start.bytes - reader->bytes)};
    terms->answers_needed = 1;
    return STATUS_OK;
}

static enum status track_terms_take_rest(struct reader *reader, struct track_terms *terms) {
    TRY(field_take_u32(reader, UINT32_MAX, &terms->answers_needed));
    TRY(name_list_take(reader, TRACK_STATIONS_BYTES_MAX, &terms->stations));
    TRY(field_take_u32(reader, UINT32_MAX, &terms->period.length_s));
    TRY(field_take_u32(reader, UINT32_MAX, &terms->period.offset_s));
    return field_take_u32(reader, UINT32_MAX, &terms->restarts);
}

enum status track_terms_take(struct reader *reader, struct track_terms *ret_terms) {
    uint64_t fields;
    *ret_terms = (struct track_terms){.restarts = 0};
    TRY(cbor_take_array(reader, &fields));
    const bool is_plain = fields == TRACK_TERMS_PLAIN_FIELDS;
    if (!is_plain && fields != TRACK_TERMS_FIELDS) return STATUS_BAD_VALUE;
    TRY(is_plain ? track_terms_take_lone_checker(reader, ret_terms)
                 : name_list_take(reader, TRACK_CHECKERS_BYTES_MAX, &ret_terms->checkers));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->check_one_in));
    TRY(cbor_take_uint(reader, &ret_terms->answer_within_us));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->waiting_max));
    if (!is_plain) TRY(track_terms_take_rest(reader, ret_terms));
    TRY(track_terms_valid(ret_terms));
    if (is_plain == track_terms_are_plain(ret_terms)) return STATUS_OK;
    return is_plain ? STATUS_BAD_VALUE : STATUS_NOT_CANONICAL;
}
