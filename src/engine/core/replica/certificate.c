/* Making certificate files (docs/trust/protocol.md 5, docs/clients/formats.md).
 *
 * Invariant: every part is of the certified height: the state record is its last leaf, and the members' records are those that it names. */
#include "replica/certificate.h"

#include <stddef.h>

#include "base/check.h"
#include "base/num.h"
#include "base/rules.h"
#include "machine/topic_reads.h"
#include "wire/handover_file.h"
#include "wire/juries/group_check.h"
#include "wire/juries/roll_call.h"
#include "wire/line.h"

/* Appends a copy. Overflow is checked once, at the end. */
static struct slice certificate_piece(struct writer *pieces, struct slice bytes) {
    size_t at = pieces->bytes;
    writer_put(pieces, bytes.data, bytes.bytes);
    return slice_of(pieces->data + at, bytes.bytes);
}

static enum status certificate_add_leaf(const struct certificate_log *log, struct writer *pieces, uint64_t index,
                                        uint64_t size, struct slice *ret_bytes, struct hash *ret_proof,
                                        uint32_t *ret_proof_count) {
    struct slice bytes;
    size_t count;
    TRY(log->read_leaf(log->context, index, &bytes));
    *ret_bytes = certificate_piece(pieces, bytes);
    TRY(merkle_inclusion_make(index, size, log->read_node, log->context, ret_proof, &count));
    *ret_proof_count = (uint32_t)count;
    return writer_status(pieces);
}

/* The parameters must match their root in the certified state. */
static enum status add_parameters(const struct replica *replica, struct writer *pieces,
                                  struct certificate *certificate) {
    uint8_t bytes[RECORD_PARAMETERS_BYTES_MAX];
    struct writer writer = writer_of(bytes, sizeof bytes);
    struct record_state state;
    struct hash hash;
    if (replica_certified_parameters(replica)->threshold.denominator == 0) return STATUS_NOT_FINAL;
    record_parameters_put(&writer, replica_certified_parameters(replica));
    CHECK(writer_status(&writer) == STATUS_OK);
    certificate->parameters = certificate_piece(pieces, writer_slice(&writer));
    merkle_leaf(writer_slice(&writer), &hash);
    TRY(record_state_read(certificate->state, &state));
    return hash_equal(&hash, &state.parameters) ? STATUS_OK : STATUS_NOT_FINAL;
}

/* The records must match their root in the certified state. */
static enum status add_members(const struct replica *replica, const struct roster *roster, struct writer *pieces,
                               struct certificate *certificate) {
    struct merkle_frontier frontier;
    struct record_state state;
    struct hash hash;
    const struct machine_member *standing = replica_certified_standing(replica);
    merkle_frontier_init(&frontier);
    certificate->members = roster->members;
    for (uint32_t m = 0; m < certificate->members; m++) {
        uint8_t bytes[RECORD_MEMBER_BYTES_MAX];
        struct writer writer = writer_of(bytes, sizeof bytes);
        machine_record_member(roster, m, &standing[m], &writer);
        CHECK(writer_status(&writer) == STATUS_OK);
        certificate->member_records[m] = certificate_piece(pieces, writer_slice(&writer));
        merkle_leaf(writer_slice(&writer), &hash);
        merkle_append(&frontier, &hash);
    }
    merkle_frontier_root(&frontier, &hash);
    TRY(record_state_read(certificate->state, &state));
    return hash_equal(&hash, &state.members) ? STATUS_OK : STATUS_NOT_FINAL;
}

static void certificate_add_later(struct writer *pieces, struct slice lines, struct certificate *certificate) {
    size_t at = pieces->bytes;
    if (lines.bytes > 0) line_put_base64(pieces, "later", lines);
    certificate->later = slice_of(pieces->data + at, pieces->bytes - at);
}

static enum status add_belief(const struct certificate_log *log, struct writer *pieces,
                              const struct certificate_capture *capture, uint64_t leaf,
                              const struct checkpoint *checkpoint, struct certificate *certificate) {
    if (capture != NULL && capture->height != checkpoint->height) return STATUS_NOT_FINAL;
    if (capture != NULL) certificate_add_later(pieces, capture->later, certificate);
    if (capture != NULL && capture->answers_leaf > 0) {
        struct claim_leaf *answers = &certificate->answers;
        answers->index = capture->answers_leaf;
        TRY(certificate_add_leaf(log, pieces, answers->index, checkpoint->size, &answers->record, answers->proof,
                                 &answers->proof_count));
    }
    if (capture == NULL || capture->leaf > 0) {
        if (capture != NULL) leaf = capture->leaf;
        if (capture != NULL && capture->later.bytes == 0) certificate->tries = capture->tries;
        if (leaf >= checkpoint->size) return STATUS_NOT_FINAL;
        certificate->index = leaf;
        return certificate_add_leaf(log, pieces, leaf, checkpoint->size, &certificate->belief, certificate->proof,
                                    &certificate->proof_count);
    }
    certificate->belief = certificate_piece(pieces, slice_of(capture->record, capture->bytes));
    certificate->claim = capture->claim;
    certificate->tries = capture->tries;
    certificate->has_covers = capture->has_covers;
    certificate->index = capture->question;
    certificate->questions = capture->questions;
    certificate->proof_count = capture->proof_count;
    memcpy(certificate->proof, capture->proof, capture->proof_count * sizeof *capture->proof);
    return STATUS_OK;
}

static enum status capture_question(struct machine *machine, uint64_t question, struct certificate_capture *c) {
    struct writer writer = writer_of(c->record, sizeof c->record);
    size_t proof_count;
    TRY(machine_question_proof(machine, question, &writer, c->proof, &proof_count, &c->questions));
    c->claim = CLAIM_LEAF;
    c->question = question;
    c->proof_count = (uint32_t)proof_count;
    c->bytes = writer.bytes;
    return writer_status(&writer);
}

static enum status capture_topic(const struct machine *machine, struct slice name, struct certificate_capture *c,
                                 struct record_topic *ret_topic) {
    struct writer writer = writer_of(c->topic, sizeof c->topic);
    TRY(machine_topic_proof(machine, name, &writer, &c->tries.topic_path));
    TRY(writer_status(&writer));
    c->tries.topic = writer_slice(&writer);
    return record_topic_read(c->tries.topic, ret_topic);
}

/* A list that writes down a proof for each lookup. */
struct proving_list {
    const struct machine *machine;
    struct slice topic;
    struct writer lines;
};

static enum status capture_lookup(void *context, struct slice subject, struct list_entry *ret_entry) {
    struct proving_list *list = context;
    const struct item_subject name = {list->topic, subject};
    uint8_t text[LIST_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct list_lookup lookup;
    enum status status = machine_absence_proof(list->machine, &name, &lookup.proof, ret_entry);
    if (status != STATUS_OK && status != STATUS_CONFLICT) return status;
    if (status == STATUS_CONFLICT) list_entry_put(&writer, ret_entry);
    lookup.entry = writer_slice(&writer);
    certificate_put_lookup(&list->lines, &lookup);
    TRY(writer_status(&list->lines));
    return status == STATUS_CONFLICT ? STATUS_OK : STATUS_NOT_FOUND;
}

/* Its witnesses are in its entry, not in its record. */
static enum status capture_subject(const struct machine *machine, uint64_t index, struct certificate_capture *c) {
    const struct item_subject name = machine_subject(machine, index).name;
    struct proving_list list = {machine, name.topic, writer_of(c->lookups, sizeof c->lookups)};
    struct writer writer = writer_of(c->record, sizeof c->record);
    struct record_topic topic;
    struct list_entry entry;
    TRY(machine_subject_proof(machine, index, &writer, &c->tries.path));
    TRY(writer_status(&writer));
    c->claim = CLAIM_SUBJECT;
    c->bytes = writer.bytes;
    TRY(capture_topic(machine, name.topic, c, &topic));
    if (topic.witnesses > 0 && capture_lookup(&list, name.text, &entry) == STATUS_OK)
        c->later = writer_slice(&list.lines);
    return STATUS_OK;
}

static enum status capture_entry(const struct machine *machine, const struct item_subject *name,
                                 const struct record_topic *topic, struct certificate_capture *c) {
    struct proving_list proving = {machine, name->topic, writer_of(c->lookups, sizeof c->lookups)};
    const struct nearest_list list = {capture_lookup, &proving, record_topic_has_covers(topic)};
    struct nearest nearest;
    struct question_id id;
    uint64_t index;
    if (name->text.bytes > sizeof c->absent) return STATUS_TOO_LARGE;
    TRY(machine_subject_id(machine, name, &id));
    TRY(nearest_find(&list, name->text, &nearest));
    if (list.has_covers ? nearest.has_own : nearest_is_found(&nearest)) {
        TRY(machine_find_question(machine, &id, &index));
        return capture_subject(machine, index, c);
    }
    if (!nearest_is_absence(&nearest)) return STATUS_CONFLICT;
    c->claim = CLAIM_ABSENCE;
    memcpy(c->absent, name->text.data, name->text.bytes);
    c->tries.absent = slice_of(c->absent, name->text.bytes);
    c->tries.lookups = writer_slice(&proving.lines);
    return STATUS_OK;
}

enum status replica_capture(struct replica *replica, uint64_t question, struct certificate_capture *ret_capture) {
    struct machine *machine = replica_machine(replica);
    memset(ret_capture, 0, offsetof(struct certificate_capture, lookups));
    TRY(machine_is_subject(question) ? capture_subject(machine, question, ret_capture)
                                     : capture_question(machine, question, ret_capture));
    ret_capture->height = machine_height(machine);
    return STATUS_OK;
}

enum status replica_capture_topic(struct replica *replica, const struct item_subject *name,
                                  struct certificate_capture *ret_capture) {
    const struct machine *machine = replica_machine(replica);
    struct record_topic topic;
    memset(ret_capture, 0, offsetof(struct certificate_capture, lookups));
    ret_capture->claim = CLAIM_LIST;
    TRY(capture_topic(machine, name->topic, ret_capture, &topic));
    if (name->text.bytes > 0) TRY(capture_entry(machine, name, &topic, ret_capture));
    ret_capture->has_covers = !claim_has_belief(ret_capture->claim) && record_topic_has_covers(&topic);
    ret_capture->height = machine_height(machine);
    return STATUS_OK;
}

enum status replica_capture_table(struct replica *replica, struct slice topic, uint64_t leaf,
                                  struct certificate_capture *ret_capture) {
    struct writer lines = writer_of(ret_capture->lookups, sizeof ret_capture->lookups);
    struct record_topic record;
    memset(ret_capture, 0, offsetof(struct certificate_capture, lookups));
    TRY(capture_topic(replica_machine(replica), topic, ret_capture, &record));
    const bool has_present =
        topic_is_tracked(&record.terms) && machine_roster(replica_machine(replica))->rules >= RULES_STAKES;
    if (record.caseload.since_height > 0 && !has_present) certificate_put_topic(&lines, &ret_capture->tries);
    TRY(writer_status(&lines));
    ret_capture->claim = CLAIM_TABLE;
    ret_capture->leaf = leaf;
    ret_capture->later = writer_slice(&lines);
    ret_capture->height = machine_height(replica_machine(replica));
    return STATUS_OK;
}

enum status replica_capture_present(struct replica *replica, struct slice topic, uint64_t leaf, uint64_t answers_leaf,
                                    struct certificate_capture *ret_capture) {
    const struct machine *machine = replica_machine(replica);
    struct writer lines = writer_of(ret_capture->lookups, sizeof ret_capture->lookups);
    struct list_lookup lookup = {.entry.bytes = 0};
    struct record_topic record;
    memset(ret_capture, 0, offsetof(struct certificate_capture, lookups));
    const enum status status = capture_topic(machine, topic, ret_capture, &record);
    if (status != STATUS_UNKNOWN_TOPIC || leaf == 0) TRY(status);
    if (status == STATUS_UNKNOWN_TOPIC) {
        machine_topic_absence(machine, topic, &lookup.proof);
        certificate_put_lookup(&lines, &lookup);
        ret_capture->tries.lookups = writer_slice(&lines);
    }
    ret_capture->claim = leaf > 0 ? CLAIM_LEAF : CLAIM_ANSWERS;
    ret_capture->leaf = leaf;
    ret_capture->answers_leaf = answers_leaf;
    ret_capture->height = machine_height(machine);
    return STATUS_OK;
}

/* One for each epoch before the checkpoint's. The newest may still lack signatures. */
static enum status add_handovers(struct replica *replica, struct writer *pieces, uint64_t first, uint64_t epoch,
                                 struct certificate *certificate) {
    size_t at = pieces->bytes;
    if (!certificate->has_topics && epoch > CERTIFICATE_HANDOVERS_MAX) return STATUS_TOO_MANY;
    certificate->first_epoch = certificate->has_topics ? num_min_u64(first, epoch) : 0;
    for (uint64_t ended = certificate->first_epoch; ended < epoch; ended++) {
        struct slice bytes;
        if (replica_handover(replica, ended, &bytes) != STATUS_OK) return STATUS_NOT_FINAL;
        handover_file_put(pieces, bytes);
        TRY(writer_status(pieces));
    }
    certificate->handovers = slice_of(pieces->data + at, pieces->bytes - at);
    return writer_status(pieces);
}

/* Everything but the subject, at the newest certified height. */
static enum status add_rest(struct replica *replica, const struct certificate_log *log,
                            const struct checkpoint *checkpoint, const struct checkpoint_signature *signatures,
                            uint32_t count, struct writer *pieces, struct certificate *certificate) {
    const struct roster *roster = replica_certified_roster(replica);
    if (roster == NULL) return STATUS_NOT_FINAL;
    certificate->state_index = checkpoint->size - 1;
    TRY(certificate_add_leaf(log, pieces, certificate->state_index, checkpoint->size, &certificate->state,
                             certificate->state_proof, &certificate->state_proof_count));
    struct record_state state;
    TRY(record_state_read(certificate->state, &state));
    certificate->has_topics = state.has_topics;
    /* The block that ends the older rules commits to no topics yet. */
    if (!state.has_topics && certificate->claim != CLAIM_LEAF && certificate->claim != CLAIM_REPORT)
        return STATUS_NOT_FINAL;
    TRY(add_parameters(replica, pieces, certificate));
    TRY(add_members(replica, roster, pieces, certificate));
    TRY(add_handovers(replica, pieces, log->first_epoch, checkpoint->epoch, certificate));
    size_t note_at = pieces->bytes;
    checkpoint_note_put(pieces, checkpoint, machine_chain(replica_machine(replica)), roster, signatures, count);
    certificate->note = slice_of(pieces->data + note_at, pieces->bytes - note_at);
    return writer_status(pieces);
}

/* The signers' names say nothing about the voters of an earlier epoch. */
static void certificate_add_jurors(struct replica *replica, const struct record_belief *verdict,
                                   struct writer *pieces, struct certificate *certificate) {
    uint8_t text[ROLL_JURORS_BYTES_MAX + sizeof "jurors "];
    struct writer line = writer_of(text, sizeof text);
    struct roll_seal seal;
    struct roster roster;
    if (verdict->verdict_height > replica_certified_roster(replica)->height ||
        roll_seal_of(verdict, &seal) != STATUS_OK || replica_jurors(replica, verdict, &roster) != STATUS_OK)
        return;
    writer_put_text(&line, "jurors ");
    roll_put_jurors(&line, &roster, &seal.guilty);
    writer_put_u8(&line, '\n');
    certificate_add_later(pieces, writer_slice(&line), certificate);
}

enum status replica_certificate(struct replica *replica, const struct certificate_log *log,
                                const struct certificate_capture *capture, uint64_t leaf, struct writer *pieces,
                                struct writer *ret_file) {
    struct certificate certificate = {0};
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    if (replica_certified(replica, &checkpoint, signatures, &count) != STATUS_OK) return STATUS_NOT_FINAL;
    const struct roster *roster = replica_certified_roster(replica);
    if (roster == NULL) return STATUS_NOT_FINAL;
    TRY(add_belief(log, pieces, capture, leaf, &checkpoint, &certificate));
    TRY(add_rest(replica, log, &checkpoint, signatures, count, pieces, &certificate));
    struct record_belief belief;
    enum record_kind kind;
    certificate.has_cases =
        record_belief_read(certificate.belief, &kind, &belief) == STATUS_OK && record_belief_is_case(&belief);
    certificate.has_track = certificate.has_cases && record_belief_is_tracked(&belief);
    certificate.has_present =
        (certificate.has_track && roster->rules >= RULES_STAKES) || certificate.claim == CLAIM_ANSWERS;
    if (certificate.has_present && certificate.tries.topic.bytes == 0 && certificate.tries.lookups.bytes == 0)
        return STATUS_NOT_FINAL;
    if (group_check_is_record(certificate.belief)) certificate.claim = CLAIM_CHECK;
    if (certificate.has_cases && capture == NULL) certificate_add_jurors(replica, &belief, pieces, &certificate);
    TRY(writer_status(pieces));
    certificate_put(ret_file, &certificate);
    return writer_status(ret_file);
}

/* Only a reader who trusts a later roster needs this proof, so a log that lacks its nodes does without. */
static void certificate_add_roster(struct replica *replica, const struct certificate_log *log, uint64_t epoch,
                                   const struct checkpoint *checkpoint, struct claim_report *report) {
    struct handover handover;
    struct slice bytes;
    size_t count;
    if (epoch == 0 || epoch >= checkpoint->epoch || replica_handover(replica, epoch - 1, &bytes) != STATUS_OK ||
        handover_read(bytes, &handover) != STATUS_OK)
        return;
    if (merkle_inclusion_make(handover.log.count, checkpoint->size, log->read_node, log->context,
                              report->roster_proof, &count) == STATUS_OK)
        report->roster_proof_count = (uint32_t)count;
}

enum status replica_report_certificate(struct replica *replica, const struct certificate_log *log,
                                       const struct certificate_report *report, struct writer *pieces,
                                       struct writer *ret_file) {
    struct certificate certificate = {
        .claim = CLAIM_REPORT, .belief = report->header, .index = report->leaf, .report.path = report->path};
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    size_t hashes;
    CHECK(log->first_epoch == 0);
    if (replica_certified(replica, &checkpoint, signatures, &count) != STATUS_OK || report->leaf >= checkpoint.size)
        return STATUS_NOT_FINAL;
    TRY(merkle_inclusion_make(report->leaf, checkpoint.size, log->read_node, log->context, certificate.proof,
                              &hashes));
    certificate.proof_count = (uint32_t)hashes;
    certificate_add_roster(replica, log, seq_epoch(report->seq), &checkpoint, &certificate.report);
    TRY(add_rest(replica, log, &checkpoint, signatures, count, pieces, &certificate));
    certificate_put(ret_file, &certificate);
    return writer_status(ret_file);
}

enum status replica_state_certificate(struct replica *replica, const struct certificate_log *log,
                                      struct writer *pieces, struct writer *ret_file) {
    struct certificate certificate = {0};
    struct checkpoint checkpoint;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    if (replica_certified(replica, &checkpoint, signatures, &count) != STATUS_OK) return STATUS_NOT_FINAL;
    TRY(add_rest(replica, log, &checkpoint, signatures, count, pieces, &certificate));
    certificate.belief = certificate.parameters;
    certificate_put(ret_file, &certificate);
    return writer_status(ret_file);
}
