#include "wire/juries/round.h"

#include "base/check.h"
#include "codec/rfc3339.h"
#include "crypto/sha256.h"

static const char round_joint[] = " at ";

uint64_t round_start_us(const struct series_terms *series, uint64_t observed_us) {
    return observed_us - observed_us % (series->period_s * UINT64_C(1000000));
}

void round_subject_put(struct writer *writer, struct slice name, uint64_t start_us) {
    char time[RFC3339_BYTES];
    writer_put(writer, name.data, name.bytes);
    writer_put_text(writer, round_joint);
    writer_put_text(writer, rfc3339_put(start_us, RFC3339_SECONDS, time));
}

enum status round_subject_read(const struct series_terms *series, struct slice subject, struct slice *ret_name,
                               uint64_t *ret_start_us) {
    const size_t joint_bytes = sizeof round_joint - 1;
    uint64_t start_us;
    if (subject.bytes <= ROUND_TIME_BYTES) return STATUS_BAD_FORMAT;
    struct slice name = slice_of(subject.data, subject.bytes - ROUND_TIME_BYTES);
    const uint8_t *joint = subject.data + name.bytes;
    /* At this length, a strict time has one spelling. */
    if (memcmp(joint, round_joint, joint_bytes) != 0 ||
        rfc3339_read_strict(slice_of(joint + joint_bytes, ROUND_TIME_BYTES - joint_bytes), &start_us) != STATUS_OK)
        return STATUS_BAD_FORMAT;
    if (start_us == 0 || round_start_us(series, start_us) != start_us) return STATUS_BAD_FORMAT;
    *ret_name = name;
    *ret_start_us = start_us;
    return STATUS_OK;
}

struct hash ballot_commitment(uint32_t member, const struct question_id *question, int64_t vote, struct slice salt) {
    static const char prefix[] = "credimus/ballot/1";
    uint8_t bytes[sizeof prefix + 4 + QUESTION_ID_BYTES + OBSERVATION_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct hash hash;
    CHECK(vote >= BALLOT_ABSTAINS && vote < JURY_HYPOTHESES_MAX);
    writer_put_text(&writer, prefix);
    writer_put_u32(&writer, member);
    writer_put(&writer, question->bytes, QUESTION_ID_BYTES);
    writer_put_u8(&writer, (uint8_t)(vote + 1));
    writer_put(&writer, salt.data, salt.bytes);
    CHECK(writer_status(&writer) == STATUS_OK);
    sha256_of(writer_slice(&writer), &hash);
    return hash;
}
