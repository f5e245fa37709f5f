/* Builds certificate files from each honest member's replica and disk, and verifies them offline from the genesis
 * alone. Every verdict is checked once per member, as soon as it is certified. Open questions, which need a
 * certificate of the exact height, are sampled.
 *
 * A file costs q signature checks, against 3n per member for a height. With a verdict every few dozen heights and a
 * sample every SAMPLE_EVERY, that is under 2 % of a run. */
#include <stdlib.h>

#include "base/check.h"
#include "base/rules.h"
#include "machine/juries/jury_reads.h"
#include "machine/topic_reads.h"
#include "replica/certificate.h"
#include "sim/world.h"
#include "verifier/verify.h"

enum { SAMPLE_EVERY = 16, TOPIC_EVERY = 4 };

/* Unused pages are never touched. */
struct certificate_room {
    struct certificate_capture capture;
    uint8_t pieces[CERTIFICATE_BYTES_MAX];
    uint8_t file[CERTIFICATE_BYTES_MAX];
    uint8_t scratch[CERTIFICATE_BYTES_MAX];
};

static struct certificate_room *certificates_room_of(struct sim *sim) {
    if (sim->room == NULL) sim->room = calloc(1, sizeof *sim->room);
    CHECK(sim->room != NULL);
    return sim->room;
}

/* Compares the certified record with the member's belief. After a verdict, only opening the commitment changes a
 * question. */
static bool same_belief(const struct record_belief *belief, const struct record_belief *certified) {
    bool is_opened = belief->opening != certified->opening;
    bool same_height = is_opened ? belief->height > certified->height : belief->height == certified->height;
    return memcmp(&belief->question, &certified->question, sizeof belief->question) == 0 &&
           slice_equal(belief->title, certified->title) && belief->status == certified->status &&
           belief->top == certified->top && belief->items == certified->items && same_height;
}

static void certificates_verify(struct sim_member *body, uint64_t question, const struct certificate_capture *capture,
                                struct slice file) {
    struct sim *sim = body->sim;
    const struct verify_policy policy = {0};
    struct verify_result result;
    struct record_belief belief;
    enum verify_step step;
    enum status status = verify_certificate(file, &sim->genesis, &policy, sim->room->scratch,
                                            sizeof sim->room->scratch, &result, &step);
    sim->report.certificates++;
    if (status != STATUS_OK) {
        sim_violation(sim, "a certificate file does not verify", "member %u, question %llu: not that %s: %s",
                      body->number, (unsigned long long)question, verify_step_text(step), status_text(status));
        return;
    }
    status = machine_belief_at(replica_machine(body->replica), question, &belief);
    if (status != STATUS_OK || result.is_verdict != (capture == NULL) || !same_belief(&belief, &result.belief))
        sim_violation(sim, "a certificate file says something else", "member %u, question %llu", body->number,
                      (unsigned long long)question);
    if (sim->watch != WATCH_NOTHING)
        sim_trace(sim,
                  "m%u: the certificate of question %llu verifies: %s at height %llu, signed by %u, needed are %u",
                  body->number, (unsigned long long)question, result.is_verdict ? "a verdict" : "still open",
                  (unsigned long long)result.checkpoint.height, result.signers, result.needed);
}

/* False if the file can't be built now: the state is past the certified height, or a handover still lacks signatures
 * (sim_settle checks that it completes). */
static bool certificates_check_question(struct sim_member *body, uint64_t question,
                                        const struct certificate_capture *capture, uint64_t leaf,
                                        uint64_t certified) {
    struct certificate_room *room = certificates_room_of(body->sim);
    const struct certificate_log log = {body->disk, body->sim->disk->read_leaf, body->sim->disk->read_node, 0};
    struct writer pieces = writer_of(room->pieces, sizeof room->pieces);
    struct writer file = writer_of(room->file, sizeof room->file);
    enum status made = replica_certificate(body->replica, &log, capture, leaf, &pieces, &file);
    bool past = machine_height(replica_machine(body->replica)) > certified;
    if (made == STATUS_NOT_FINAL && (past || !sim_handed_over(body->replica))) return false;
    if (made == STATUS_OK) {
        certificates_verify(body, question, capture, writer_slice(&file));
    } else {
        sim_violation(body->sim, "a certificate file can't be made", "member %u, question %llu: %s", body->number,
                      (unsigned long long)question, status_text(made));
    }
    return true;
}

static void make_room_for(struct sim_member *body, uint64_t questions) {
    if (questions <= body->judged_count) return;
    body->judged = realloc(body->judged, (questions + 16) * sizeof *body->judged);
    CHECK(body->judged != NULL);
    memset(body->judged + body->judged_count, 0, (questions + 16 - body->judged_count) * sizeof *body->judged);
    body->judged_count = questions + 16;
}

static void look_at_verdicts(struct sim_member *body, const struct checkpoint *certified) {
    const struct machine *machine = replica_machine(body->replica);
    uint64_t leaf;
    make_room_for(body, machine_questions_count(machine));
    for (uint64_t q = 0; q < machine_questions_count(machine); q++) {
        if (body->judged[q] || machine_verdict_index(machine, q, &leaf) != STATUS_OK || leaf >= certified->size)
            continue;
        body->judged[q] = certificates_check_question(body, q, NULL, leaf, certified->height);
    }
}

static void certificates_put_entry(void *context, const struct list_entry *entry, const struct question_id *id) {
    (void)id;
    certificate_put_entry(context, entry);
}

struct certificate_capture *sim_capture(struct sim *sim) {
    return &certificates_room_of(sim)->capture;
}

enum status sim_certificate_of_capture(struct sim_member *body, uint64_t first_epoch, struct slice *ret_file) {
    const struct sim_disk *disk = body->sim->disk;
    struct certificate_room *room = certificates_room_of(body->sim);
    const struct certificate_log log = {body->disk, disk->read_leaf, disk->read_node, first_epoch};
    struct writer pieces = writer_of(room->pieces, sizeof room->pieces);
    struct writer file = writer_of(room->file, sizeof room->file);
    TRY(replica_certificate(body->replica, &log, &room->capture, 0, &pieces, &file));
    *ret_file = writer_slice(&file);
    return STATUS_OK;
}

enum status sim_certificate_of_topic(struct sim_member *body, const struct item_subject *name,
                                     struct slice *ret_file) {
    struct certificate_room *room = certificates_room_of(body->sim);
    struct writer whole = writer_of(room->pieces, sizeof room->pieces);
    struct slice file;
    TRY(replica_capture_topic(body->replica, name, &room->capture));
    TRY(sim_certificate_of_capture(body, 0, &file));
    size_t at = name->text.bytes == 0 ? certificate_entries_offset(file) : 0;
    writer_put(&whole, file.data, at);
    if (at > 0) TRY(machine_list_each(replica_machine(body->replica), name->topic, certificates_put_entry, &whole));
    writer_put(&whole, file.data + at, file.bytes - at);
    *ret_file = writer_slice(&whole);
    return STATUS_OK;
}

static enum status certificates_prove_topic(struct sim_member *body, const struct item_subject *name,
                                            struct verify_result *ret_result) {
    struct sim *sim = body->sim;
    struct certificate_room *room = certificates_room_of(sim);
    const struct verify_policy policy = {.wanted = WANTED_ANY, .topic = name->topic, .subject = name->text};
    struct slice file;
    enum verify_step step;
    TRY(sim_certificate_of_topic(body, name, &file));
    sim->report.certificates++;
    return verify_certificate(file, &sim->genesis, &policy, room->scratch, sizeof room->scratch, ret_result, &step);
}

static void look_at_topic(struct sim_member *body, uint64_t height) {
    const struct machine *machine = replica_machine(body->replica);
    uint64_t turn = height + body->number, sample = turn / TOPIC_EVERY;
    struct item_subject name = sim_subject(body->sim, sample, sample / 2);
    struct machine_topic topic;
    struct verify_result result;
    if (turn % TOPIC_EVERY != 0 || machine_height(machine) != height || !sim_handed_over(body->replica)) return;
    if (machine_find_topic(machine, name.topic, &topic) != STATUS_OK) return;
    if (sample % 2 == 0) name.text = slice_of(NULL, 0);
    enum status status = certificates_prove_topic(body, &name, &result);
    if (status == STATUS_CONFLICT && name.text.bytes > 0 && certificates_room_of(body->sim)->capture.height == 0)
        return; /* it is covered */
    if (status != STATUS_OK)
        sim_violation(body->sim, "a topic's certificate can't be made or verified", "member %u: %s", body->number,
                      status_text(status));
    else if (sample % 2 == 0 && (result.tally.listed != topic.listed || result.tally.disputed != topic.disputed))
        sim_violation(body->sim, "a certificate file says something else", "member %u, about a list", body->number);
}

/* The rows are the model's, and the proof is the member's. */
static void look_at_table(struct sim_member *body, const struct checkpoint *certified) {
    struct sim *sim = body->sim;
    const uint64_t leaf = sim_jury_last_leaf(sim);
    if (leaf == 0 || leaf >= certified->size || (certified->height + body->number) % SAMPLE_EVERY != 0) return;
    if (machine_height(body->machine) != certified->height || !sim_handed_over(body->replica)) return;
    struct certificate_room *room = certificates_room_of(sim);
    const struct certificate_log log = {body->disk, sim->disk->read_leaf, sim->disk->read_node, 0};
    const struct verify_policy policy = {.wanted = WANTED_TABLE, .topic = slice_of_text(SIM_JURY)};
    struct writer pieces = writer_of(room->pieces, sizeof room->pieces), whole = pieces;
    struct writer file = writer_of(room->file, sizeof room->file);
    struct verify_result result;
    enum verify_step step;
    enum status status = replica_capture_table(body->replica, policy.topic, leaf, &room->capture);
    if (status == STATUS_OK) status = replica_certificate(body->replica, &log, &room->capture, 0, &pieces, &file);
    if (status == STATUS_OK) {
        size_t at = certificate_entries_offset(writer_slice(&file));
        writer_put(&whole, file.data, at);
        sim_jury_put_table(sim, &whole);
        writer_put(&whole, file.data + at, file.bytes - at);
        status = verify_certificate(writer_slice(&whole), &sim->genesis, &policy, room->scratch, sizeof room->scratch,
                                    &result, &step);
    }
    sim->report.certificates++;
    if (status != STATUS_OK)
        sim_violation(sim, "a table's certificate can't be made or verified", "member %u: %s", body->number,
                      status_text(status));
    else if (sim->genesis.rules >= RULES_DOCKETS && !result.table.is_counted)
        sim_violation(sim, "a certificate file says something else", "member %u, without a count of cases",
                      body->number);
}

static void look_at_tracked(struct sim_member *body, const struct checkpoint *certified) {
    struct sim *sim = body->sim;
    const struct verify_policy policy = {.topic = slice_of_text(SIM_TRACKED)};
    struct machine_topic topic;
    if ((certified->height + body->number) % SAMPLE_EVERY != 0 || !sim_handed_over(body->replica)) return;
    if (machine_find_topic(body->machine, policy.topic, &topic) != STATUS_OK) return;
    const struct docket *docket = machine_docket(body->machine, policy.topic);
    const uint64_t leaf = docket_leaf(docket, docket->sealed.number);
    if (leaf == 0 || leaf >= certified->size) return;
    struct certificate_room *room = certificates_room_of(sim);
    const struct certificate_log log = {body->disk, sim->disk->read_leaf, sim->disk->read_node, 0};
    struct writer pieces = writer_of(room->pieces, sizeof room->pieces),
                  file = writer_of(room->file, sizeof room->file);
    struct verify_result result;
    enum verify_step step;
    const bool has_present = machine_roster(body->machine)->rules >= RULES_STAKES;
    if (has_present && machine_height(body->machine) != certified->height) return;
    enum status status =
        has_present ? replica_capture_present(body->replica, policy.topic, leaf, 0, &room->capture) : STATUS_OK;
    if (status == STATUS_OK)
        status = replica_certificate(body->replica, &log, has_present ? &room->capture : NULL, leaf, &pieces, &file);
    if (status == STATUS_OK)
        status = verify_certificate(writer_slice(&file), &sim->genesis, &policy, room->scratch, sizeof room->scratch,
                                    &result, &step);
    sim->report.certificates++;
    if (status != STATUS_OK)
        sim_violation(sim, "a question's certificate can't be made or verified", "member %u: %s", body->number,
                      status_text(status));
}

/* Samples a varying open question when the newest state is certified. */
static void look_at_sample(struct sim_member *body, const struct checkpoint *certified) {
    struct machine *machine = replica_machine(body->replica);
    uint64_t questions = machine_questions_count(machine), leaf;
    bool due = certified->height >= body->sampled + SAMPLE_EVERY && machine_height(machine) == certified->height;
    if (!due || questions == 0) return;
    uint64_t question = (certified->height + body->number) % questions;
    if (machine_verdict_index(machine, question, &leaf) == STATUS_OK) return;
    body->sampled = certified->height;
    struct certificate_capture *capture = &certificates_room_of(body->sim)->capture;
    enum status caught = replica_capture(body->replica, question, capture);
    CHECK(caught == STATUS_OK);
    certificates_check_question(body, question, capture, 0, certified->height);
}

void sim_check_certificates(struct sim_member *body, uint64_t height) {
    struct checkpoint certified;
    struct checkpoint_signature signatures[MEMBERS_MAX];
    uint32_t count;
    /* A failed disk lacks the newest leaves. Its member serves no certificate of a height that it has not committed, and is
     * checked after its restart. */
    if (height == body->certified_seen || body->failing) return;
    body->certified_seen = height;
    if (replica_certified(body->replica, &certified, signatures, &count) != STATUS_OK) return;
    look_at_verdicts(body, &certified);
    look_at_sample(body, &certified);
    look_at_table(body, &certified);
    look_at_tracked(body, &certified);
    if (body->sim->config.has_topics) look_at_topic(body, certified.height);
}

void sim_certificates_forget(struct sim_member *body) { free(body->judged); }

void sim_certificates_close(struct sim *sim) { free(sim->room); }
