#include "wire/terms.h"

#include "wire/field.h"

enum { TERMS_FIELDS = 9, TOPIC_TERMS_FIELDS = 5 };

const char *const marking_names[MARKINGS + 1] = {"green", "amber", "amber+strict", "red", NULL};

static bool terms_amount_valid(int64_t amount, int64_t least) {
    return amount >= least && amount <= PARAMETER_LIMIT_QUANTA;
}

enum status terms_valid(const struct terms *terms, uint32_t hypotheses_count) {
    for (uint32_t i = 0; i < hypotheses_count; i++)
        if (!terms_amount_valid(terms->prior[i], -PARAMETER_LIMIT_QUANTA)) return STATUS_BAD_VALUE;
    if (!terms_amount_valid(terms->cap, 1) || !terms_amount_valid(terms->decide_at, 1)) return STATUS_BAD_VALUE;
    if (terms->min_margin > MEMBERS_MAX || terms->min_support > MEMBERS_MAX) return STATUS_BAD_VALUE;
    return terms->rho_thousandths <= 1000 && terms->min_contributors <= MEMBERS_MAX ? STATUS_OK : STATUS_BAD_VALUE;
}

void terms_put(struct writer *writer, const struct terms *terms, uint32_t hypotheses_count) {
    cbor_put_array(writer, TERMS_FIELDS);
    cbor_put_array(writer, hypotheses_count);
    for (uint32_t i = 0; i < hypotheses_count; i++) cbor_put_int(writer, terms->prior[i]);
    cbor_put_int(writer, terms->cap);
    cbor_put_uint(writer, terms->rho_thousandths);
    cbor_put_int(writer, terms->decide_at);
    cbor_put_uint(writer, terms->min_margin);
    cbor_put_uint(writer, terms->min_support);
    cbor_put_uint(writer, terms->min_contributors);
    cbor_put_uint(writer, terms->window_us);
    cbor_put_uint(writer, terms->deadline_us);
}

enum status terms_take(struct reader *reader, uint32_t hypotheses_count, struct terms *ret_terms) {
    memset(ret_terms->prior, 0, sizeof ret_terms->prior);
    TRY(cbor_take_array_exactly(reader, TERMS_FIELDS));
    TRY(cbor_take_array_exactly(reader, hypotheses_count));
    for (uint32_t i = 0; i < hypotheses_count; i++) TRY(cbor_take_int(reader, &ret_terms->prior[i]));
    TRY(cbor_take_int(reader, &ret_terms->cap));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->rho_thousandths));
    TRY(cbor_take_int(reader, &ret_terms->decide_at));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->min_margin));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->min_support));
    TRY(field_take_u32(reader, UINT32_MAX, &ret_terms->min_contributors));
    TRY(cbor_take_uint(reader, &ret_terms->window_us));
    TRY(cbor_take_uint(reader, &ret_terms->deadline_us));
    return terms_valid(ret_terms, hypotheses_count);
}

enum status topic_terms_valid(const struct topic_terms *terms) {
    uint32_t count = terms->hypotheses_count;
    if (terms->mode > MODE_NUMBER || terms->marking >= MARKINGS) return STATUS_BAD_VALUE;
    if (terms->mode == MODE_NUMBER ? count > 0 : count < HYPOTHESES_MIN) return STATUS_BAD_VALUE;
    if (count > HYPOTHESES_MAX) return STATUS_TOO_MANY;
    for (uint32_t i = 0; i < count; i++)
        if (!field_text_valid(terms->hypotheses[i], HYPOTHESIS_BYTES_MAX)) return STATUS_BAD_FORMAT;
    return field_texts_distinct(terms->hypotheses, count) ? terms_valid(&terms->terms, count) : STATUS_DUPLICATE;
}

void topic_terms_put(struct writer *writer, const struct topic_terms *terms) {
    cbor_put_array(writer, TOPIC_TERMS_FIELDS);
    cbor_put_array(writer, terms->hypotheses_count);
    for (uint32_t i = 0; i < terms->hypotheses_count; i++) cbor_put_text(writer, terms->hypotheses[i]);
    cbor_put_uint(writer, terms->mode);
    cbor_put_uint(writer, terms->lifetime_us);
    cbor_put_uint(writer, terms->marking);
    terms_put(writer, &terms->terms, terms->hypotheses_count);
}

enum status topic_terms_take(struct reader *reader, struct topic_terms *ret_terms) {
    uint32_t mode, marking;
    TRY(cbor_take_array_exactly(reader, TOPIC_TERMS_FIELDS));
    TRY(field_take_count(reader, HYPOTHESES_MAX, &ret_terms->hypotheses_count));
    for (uint32_t i = 0; i < ret_terms->hypotheses_count; i++)
        TRY(field_take_text(reader, &ret_terms->hypotheses[i]));
    TRY(field_take_u32(reader, MODE_NUMBER, &mode));
    TRY(cbor_take_uint(reader, &ret_terms->lifetime_us));
    TRY(field_take_u32(reader, MARKINGS - 1, &marking));
    ret_terms->mode = (enum question_mode)mode;
    ret_terms->marking = (enum marking)marking;
    TRY(terms_take(reader, ret_terms->hypotheses_count, &ret_terms->terms));
    return topic_terms_valid(ret_terms);
}

bool topic_name_valid(struct slice name) {
    if (name.bytes == 0 || name.bytes > TOPIC_NAME_BYTES_MAX) return false;
    for (size_t i = 0; i < name.bytes; i++) {
        uint8_t c = name.data[i];
        bool may_follow = (c >= '0' && c <= '9') || c == '-';
        if ((c < 'a' || c > 'z') && (i == 0 || !may_follow)) return false;
    }
    return true;
}

/* Two plain listings lead by 2.233 nats, and one member at the cap by 1.915. With a verdict at ln 7 = 1.946 and a
 * support of 2, it takes three members, whatever two of them claim. */
void topic_terms_threats(struct topic_terms *ret_terms) {
    *ret_terms = (struct topic_terms){
        .hypotheses_count = 2,
        .hypotheses = {slice_of_text("malicious"), slice_of_text("benign")},
        .mode = MODE_POOL,
        .lifetime_us = UINT64_C(180) * 86400 * 1000000,
        .terms = {.cap = INT64_C(2297559925),
                  .decide_at = INT64_C(1945910149),
                  .rho_thousandths = 200,
                  .min_support = 2,
                  .min_contributors = 1},
    };
}
