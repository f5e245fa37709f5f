/* A report's proof and a proof of misbehaviour in plain C types (credimus/report.h). */
#include "credimus/report.h"

#include "library/trusted.h"
#include "verifier/verify.h"
#include "wire/proof.h"

_Static_assert(CREDIMUS_OBSERVATION_SIZE == OBSERVATION_BYTES_MAX + 1, "any observation fits");
_Static_assert(CREDIMUS_MEMBERS_MAX == MEMBERS_MAX, "any clock fits");
_Static_assert(REACH_AND_BELOW == 1 && REACH_ONLY_BELOW == 2, "as the header numbers them");
_Static_assert(CREDIMUS_SCRATCH_SIZE >= PROOF_BYTES_MAX, "any proof of misbehaviour fits");

/* `to` has zeros, and room for the text. */
static void report_copy_text(char *to, struct slice text) {
    if (text.bytes > 0) memcpy(to, text.data, text.bytes);
}

static void report_fill_tell(struct credimus_logged *logged, const struct item_tell *tell) {
    memcpy(logged->question, tell->question.bytes, QUESTION_ID_BYTES);
    report_copy_text(logged->observation, tell->observation);
    report_copy_text(logged->topic, tell->subject.topic);
    report_copy_text(logged->subject, tell->subject.text);
    if (tell->is_value)
        logged->value = tell->loglik[0];
    else
        logged->loglik_count = tell->loglik_count;
    memcpy(logged->loglik, tell->loglik, logged->loglik_count * sizeof *tell->loglik);
    logged->odds = tell->odds;
    logged->has_content = tell->has_content;
    if (tell->has_content) memcpy(logged->content, tell->content.bytes, HASH_BYTES);
    logged->observed_us = tell->observed_us;
    logged->until_us = tell->marks.until_us;
    logged->reach = (uint32_t)tell->marks.reach;
    logged->by_hand = tell->marks.is_by_hand;
}

static void report_fill_clock(struct credimus_logged *logged, const struct logged_report *report) {
    const struct header *header = &report->header;
    logged->seq = header->seq;
    logged->claimed_us = header->wall_us;
    memcpy(logged->hash, report->header_hash.bytes, HASH_BYTES);
    memcpy(logged->prev, header->prev.bytes, HASH_BYTES);
    logged->deps_count = header->deps_count;
    for (uint32_t i = 0; i < header->deps_count; i++) {
        logged->deps[i].member = header->deps[i].member;
        logged->deps[i].seq = header->deps[i].seq;
        memcpy(logged->deps[i].hash, header->deps[i].hash.bytes, HASH_BYTES);
    }
}

static void report_fill(struct credimus_logged *logged, const struct verify_result *result) {
    const struct logged_report *report = &result->report;
    *logged = (struct credimus_logged){.size = sizeof *logged,
                                       .log_index = report->log_index,
                                       .height = result->checkpoint.height,
                                       .epoch = result->roster.epoch,
                                       .item_index = report->item_index,
                                       .signers = result->signers,
                                       .needed = result->needed,
                                       .members = roster_heads(&result->roster),
                                       .author = report->header.member};
    report_copy_text(logged->name, slice_of_text(report->author));
    memcpy(logged->key, report->key, KEY_BYTES);
    report_fill_tell(logged, &report->tell);
    report_fill_clock(logged, report);
}

/* The codes that the header explains mean nothing else, whatever a decoder has said. */
static enum status report_reason(enum status status, enum verify_step step) {
    if (verify_step_is_policy(step)) return STATUS_WRONG_OUTCOME;
    const bool is_taken = status == STATUS_VERSION || status == STATUS_MISSING;
    return is_taken && !verify_step_is_unchecked(step) ? STATUS_BAD_FORMAT : status;
}

int credimus_trust_report(const struct credimus_trust *trust, const uint8_t *proof, size_t proof_size,
                          const uint8_t question[CREDIMUS_QUESTION_SIZE], const char *observation, void *scratch,
                          size_t scratch_size, struct credimus_logged *logged) {
    struct verify_result result;
    enum verify_step step;
    if (trust == NULL || proof == NULL || scratch == NULL || logged == NULL) return (int)STATUS_BAD_VALUE;
    if (logged->size != 0 && logged->size < sizeof *logged) return (int)STATUS_BAD_VALUE;
    struct verify_policy policy = {.pinned = &trust->newest, .wanted = WANTED_REPORT};
    if (question != NULL) policy.question = slice_of(question, QUESTION_ID_BYTES);
    if (observation != NULL) policy.observation = slice_of_text(observation);
    const enum status status = verify_certificate(slice_of(proof, proof_size), &trust->genesis, &policy, scratch,
                                                  scratch_size, &result, &step);
    if (status == STATUS_OK) report_fill(logged, &result);
    return (int)report_reason(status, step);
}

/* In a small group an honest member may vote twice after losing its ledger (docs/trust/protocol.md 2). */
static enum status report_judge(const struct credimus_trust *trust, struct slice file, uint8_t *scratch,
                                struct proof *ret_proof) {
    const struct keyring keyring = roster_keyring(&trust->newest);
    struct slice bytes;
    TRY(proof_file_read(file, scratch, &bytes));
    TRY(proof_verify(bytes, &trust->chain, &keyring, ret_proof));
    if (ret_proof->kind == PROOF_FORK) return STATUS_OK;
    if (ret_proof->epoch > trust->newest.epoch) return STATUS_MISSING;
    return ret_proof->epoch >= trust->large_since ? STATUS_OK : STATUS_NOT_PROOF;
}

int credimus_trust_misbehaviour(const struct credimus_trust *trust, const uint8_t *proof, size_t proof_size,
                                void *scratch, size_t scratch_size, uint32_t *member) {
    struct proof read;
    if (trust == NULL || proof == NULL || scratch == NULL || member == NULL) return (int)STATUS_BAD_VALUE;
    if (scratch_size < PROOF_BYTES_MAX) return (int)STATUS_NO_SPACE;
    const enum status status = report_judge(trust, slice_of(proof, proof_size), scratch, &read);
    if (status == STATUS_OK) *member = read.member;
    return (int)status;
}
