/* Offline verification of a certificate, as a table with one function per step (docs/trust/protocol.md 5).
 *
 * Invariant: everything reported is bound to the signed checkpoint. Its root binds the state record, which binds
 * members, weights and threshold; the log or state binds the belief. The record must be the last leaf, so an outdated
 * belief or weight can't pass as current. */
#include "verifier/verify.h"

#include "base/check.h"
#include "base/decimal.h"
#include "base/num.h"
#include "base/rules.h"
#include "codec/note.h"
#include "verifier/accuracy.h"
#include "verifier/bound.h"
#include "verifier/late_ballots.h"
#include "verifier/probability.h"

/* State shared by the steps. */
struct inquiry {
    struct slice file;
    const struct genesis *genesis;
    const struct verify_policy *policy;
    uint8_t *scratch;
    size_t scratch_bytes;
    struct hash chain;
    struct certificate certificate;
    struct verify_result result;
};

static enum status step_version(struct inquiry *inquiry) {
    return certificate_is_newer(inquiry->file) ? STATUS_VERSION : STATUS_OK;
}

static enum status step_form(struct inquiry *inquiry) {
    return certificate_read(inquiry->file, inquiry->scratch, inquiry->scratch_bytes, &inquiry->certificate);
}

/* The epoch where trust starts. */
static uint64_t first_epoch(const struct inquiry *inquiry) {
    return inquiry->policy->pinned != NULL ? inquiry->policy->pinned->epoch : 0;
}

static enum status step_reach(struct inquiry *inquiry) {
    return inquiry->certificate.first_epoch <= first_epoch(inquiry) ? STATUS_OK : STATUS_MISSING;
}

/* Anyone with a past epoch's keys can forge its certificates. */
static enum status step_pinned(struct inquiry *inquiry) {
    uint64_t known = first_epoch(inquiry) - inquiry->certificate.first_epoch;
    return known <= inquiry->certificate.handovers_count ? STATUS_OK : STATUS_WRONG_EPOCH;
}

/* Each epoch's members vouch for the next ones, from the genesis or the pinned roster on (docs/trust/protocol.md 8). */
static enum status step_epoch(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    struct roster *roster = &inquiry->result.roster;
    roster_of(inquiry->genesis, roster);
    if (inquiry->policy->pinned != NULL) *roster = *inquiry->policy->pinned;
    inquiry->result.is_founder_alone = roster_heads(roster) == 1;
    inquiry->result.fewest = roster_heads(roster);
    struct slice rest = certificate->handovers, bytes;
    for (uint64_t ended = certificate->first_epoch; rest.bytes > 0; ended++) {
        struct handover handover;
        TRY(certificate_next_handover(certificate, &rest, &bytes));
        if (ended < first_epoch(inquiry)) continue;
        TRY(handover_read(bytes, &handover));
        TRY(handover_verify(&handover, &inquiry->chain, roster, roster));
        if (roster_heads(roster) < inquiry->result.fewest) inquiry->result.fewest = roster_heads(roster);
    }
    return STATUS_OK;
}

static enum status step_note(struct inquiry *inquiry) {
    struct checkpoint_signature signatures[MEMBERS_MAX];
    struct verify_result *result = &inquiry->result;
    TRY(checkpoint_note_read(inquiry->certificate.note, &inquiry->chain, &result->roster, &result->checkpoint,
                             signatures, &result->signers));
    member_set_clear(&result->who);
    for (uint32_t i = 0; i < result->signers; i++) member_set_add(&result->who, signatures[i].member);
    bool fits = result->checkpoint.epoch == result->roster.epoch && result->checkpoint.height > result->roster.height;
    return fits ? STATUS_OK : STATUS_WRONG_EPOCH;
}

static uint32_t verify_heads_of(const struct inquiry *inquiry) { return roster_heads(&inquiry->result.roster); }

static enum status step_base(struct inquiry *inquiry) {
    struct threshold in_force = inquiry->result.checkpoint.threshold;
    bool reaches = threshold_compare(in_force, inquiry->result.roster.threshold) >= 0;
    return reaches ? STATUS_OK : STATUS_BELOW_THRESHOLD;
}

static enum status step_heads(struct inquiry *inquiry) {
    uint32_t n = verify_heads_of(inquiry);
    struct threshold in_force = inquiry->result.checkpoint.threshold;
    inquiry->result.needed = quorum_size(n, in_force);
    return member_set_quorum(&inquiry->result.who, n, in_force) ? STATUS_OK : STATUS_BELOW_THRESHOLD;
}

static enum status step_state(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    const struct checkpoint *checkpoint = &inquiry->result.checkpoint;
    struct hash leaf;
    TRY(record_state_read(certificate->state, &inquiry->result.state));
    if (inquiry->result.state.height != checkpoint->height) return STATUS_CONFLICT;
    if (inquiry->result.state.has_topics != certificate->has_topics && certificate->claim != CLAIM_REPORT)
        return STATUS_CONFLICT;
    if (checkpoint->size == 0 || certificate->state_index != checkpoint->size - 1) return STATUS_CONFLICT;
    merkle_leaf(certificate->state, &leaf);
    return merkle_inclusion_check(&leaf, certificate->state_index, checkpoint->size, certificate->state_proof,
                                  certificate->state_proof_count, &checkpoint->root);
}

/* A vacant place has neither name nor key, and no weight. */
static enum status member_matches(const struct roster *roster, uint32_t number, const struct record_member *member) {
    if (member->number != number) return STATUS_CONFLICT;
    if (!slice_equal(member->name, slice_of_text(roster->names[number]))) return STATUS_CONFLICT;
    if (!roster_has(roster, number) && member->weight != 0) return STATUS_CONFLICT;
    return memcmp(member->key, roster->keys[number], KEY_BYTES) == 0 ? STATUS_OK : STATUS_CONFLICT;
}

/* Also totals weights and partition levels, which are valid only once the root matches. */
static enum status step_members(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    struct verify_result *result = &inquiry->result;
    struct merkle_frontier frontier;
    struct hash hash;
    if (certificate->members != result->roster.members) return STATUS_CONFLICT;
    merkle_frontier_init(&frontier);
    for (uint32_t i = 0; i < certificate->members; i++) {
        struct record_member member;
        TRY(record_member_read(certificate->member_records[i], &member));
        TRY(member_matches(&result->roster, i, &member));
        result->weight_total += member.weight;
        result->apart += roster_has(&result->roster, i) && level_is_apart(member.level);
        if (member_set_has(&result->who, i)) result->weight += member.weight;
        if (member.proof != 0) member_set_add(&result->guilty, i);
        merkle_leaf(certificate->member_records[i], &hash);
        merkle_append(&frontier, &hash);
    }
    merkle_frontier_root(&frontier, &hash);
    return hash_equal(&hash, &result->state.members) ? STATUS_OK : STATUS_BAD_PROOF;
}

/* The previous step bound the levels to the state, so a certificate made during a partition can't use the base
 * threshold (docs/trust/protocol.md 6). */
static enum status step_levels(struct inquiry *inquiry) {
    struct threshold least =
        level_threshold(verify_heads_of(inquiry), inquiry->result.roster.threshold, inquiry->result.apart);
    struct threshold in_force = inquiry->result.checkpoint.threshold;
    return threshold_compare(in_force, least) >= 0 ? STATUS_OK : STATUS_BELOW_THRESHOLD;
}

/* The parameters tree has one leaf, so its root is the hash of the leaf. */
static enum status step_parameters(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    struct hash root;
    TRY(record_parameters_read(inquiry->certificate.parameters, &result->parameters));
    merkle_leaf(inquiry->certificate.parameters, &root);
    if (!hash_equal(&root, &result->state.parameters)) return STATUS_BAD_PROOF;
    bool agrees = threshold_compare(result->parameters.threshold, result->checkpoint.threshold) == 0 &&
                  result->parameters.snapshot.height <= result->checkpoint.height;
    return agrees ? STATUS_OK : STATUS_CONFLICT;
}

static enum status check_worth(const struct verify_result *result, struct threshold threshold) {
    const struct signers signers = {result->who, result->guilty, result->weight, result->weight_total};
    const struct roster *roster = &result->roster;
    bool suffice = signers_suffice(&signers, roster->rules, roster_heads(roster), roster->threshold, threshold);
    return suffice ? STATUS_OK : STATUS_BELOW_WEIGHT;
}

static enum status step_weight(struct inquiry *inquiry) {
    return check_worth(&inquiry->result, inquiry->result.checkpoint.threshold);
}

static enum status verify_check_in_log(const struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    const struct checkpoint *checkpoint = &inquiry->result.checkpoint;
    struct hash leaf;
    merkle_leaf(certificate->belief, &leaf);
    return merkle_inclusion_check(&leaf, certificate->index, checkpoint->size, certificate->proof,
                                  certificate->proof_count, &checkpoint->root);
}

/* A calibration is a leaf of the log, as a verdict is. */
static enum status check_calibration(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    struct verify_result *result = &inquiry->result;
    if (certificate->questions != 0) return STATUS_CONFLICT;
    if (!roster_places_follow(&result->roster, result->calibration.members)) return STATUS_CONFLICT;
    if (result->calibration.height > result->checkpoint.height) return STATUS_CONFLICT;
    return verify_check_in_log(inquiry);
}

/* A state-only certificate repeats the parameters record in place of a belief. */
static enum status check_state_alone(const struct certificate *certificate) {
    if (certificate->claim != CLAIM_LEAF || !slice_equal(certificate->belief, certificate->parameters))
        return STATUS_BAD_TYPE;
    bool is_alone = certificate->questions == 0 && certificate->index == 0 && certificate->proof_count == 0;
    return is_alone ? STATUS_OK : STATUS_CONFLICT;
}

static enum status verify_check_subject(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    struct verify_result *result = &inquiry->result;
    enum record_kind kind;
    TRY(record_belief_read(certificate->belief, &kind, &result->belief));
    if (kind != RECORD_QUESTION || result->belief.height > result->checkpoint.height) return STATUS_CONFLICT;
    const struct hash key = topic_key_of_question(&result->belief.question);
    return trie_check_presence(&result->state.subjects, &key, certificate->belief, &certificate->tries.path);
}

static enum status step_belief(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    struct verify_result *result = &inquiry->result;
    enum record_kind kind;
    struct hash leaf;
    if (inquiry->policy->is_snapshot) return check_state_alone(certificate);
    result->claim = certificate->claim;
    if (result->claim == CLAIM_SUBJECT) return verify_check_subject(inquiry);
    if (result->claim == CLAIM_CHECK) return verify_check_in_log(inquiry);
    if (result->claim != CLAIM_LEAF && result->claim != CLAIM_TABLE) return STATUS_OK;
    result->is_calibration = record_calibration_read(certificate->belief, &result->calibration) == STATUS_OK;
    if (result->is_calibration) return check_calibration(inquiry);
    TRY(record_belief_read(certificate->belief, &kind, &result->belief));
    result->is_verdict = kind == RECORD_VERDICT;
    if (result->is_verdict != (certificate->questions == 0)) return STATUS_CONFLICT;
    if (result->belief.height > result->checkpoint.height) return STATUS_CONFLICT;
    uint64_t size = result->is_verdict ? result->checkpoint.size : certificate->questions;
    const struct hash *root = result->is_verdict ? &result->checkpoint.root : &result->state.questions;
    merkle_leaf(certificate->belief, &leaf);
    return merkle_inclusion_check(&leaf, certificate->index, size, certificate->proof, certificate->proof_count,
                                  root);
}

/* The log keeps every verdict that a standing question ever had, and each later checkpoint covers them all. Even an
 * ended subject can come back under the same id, so the checkpoint's time says nothing about it. */
static enum status step_current(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    const struct record_belief *belief = &result->belief;
    result->as_of_us = result->state.time_us;
    if (result->state.has_topics && !result->is_verdict)
        result->as_of_us = num_min_u64(result->as_of_us, result->state.settled_us);
    bool was_standing = result->is_verdict && belief->about.lifetime_us > 0;
    if (was_standing && belief->topic.bytes > 0) result->as_of_us = belief->verdict_time_us;
    const uint64_t ended_us = belief->about.lifetime_us == 0 ? record_verdict_time_us(belief) : 0;
    if (ended_us > 0) result->as_of_us = num_min_u64(result->as_of_us, ended_us);
    if (belief->observed_us > 0) result->as_of_us = num_min_u64(result->as_of_us, belief->observed_us);
    return !was_standing || belief->is_closed ? STATUS_OK : STATUS_STALE;
}

/* A subject comes with the record of its own topic, so that the marking can't be taken off. */
static enum status step_topic(struct inquiry *inquiry) {
    const struct claim_tries *tries = &inquiry->certificate.tries;
    struct verify_result *result = &inquiry->result;
    result->has_topic = tries->topic.bytes > 0;
    if (result->has_topic) TRY(record_topic_read(tries->topic, &result->topic));
    if (result->claim == CLAIM_SUBJECT && !slice_equal(result->topic.name, result->belief.topic))
        return STATUS_CONFLICT;
    result->topic_name = result->has_topic ? result->topic.name : result->belief.topic;
    result->subject = result->claim == CLAIM_ABSENCE ? tries->absent : result->belief.about.subject;
    if (!result->has_topic) return STATUS_OK;
    result->tally = entries_tally_of(&result->topic);
    /* The verdicts of a jury or a series are in no list, so its empty one proves nothing. */
    if (result->claim != CLAIM_SUBJECT && !inquiry->certificate.has_present && !topic_is_list(&result->topic.terms))
        return STATUS_BAD_TYPE;
    const struct hash key = topic_key_of_text(result->topic.name);
    return trie_check_presence(&result->state.topics, &key, tries->topic, &tries->topic_path);
}

/* Otherwise one lookup would pass for the absence of a covered subject. A list whose covers were just switched off can still have
 * free entries, and so version 3. */
static enum status step_covers(struct inquiry *inquiry) {
    const struct verify_result *result = &inquiry->result;
    const bool has_present = inquiry->certificate.has_track && result->roster.rules >= RULES_STAKES;
    if (inquiry->certificate.has_present != has_present) return STATUS_CONFLICT;
    if (result->claim == CLAIM_ANSWERS) return topic_is_tracked(&result->topic.terms) ? STATUS_OK : STATUS_BAD_TYPE;
    if (inquiry->certificate.has_cases != record_belief_is_case(&result->belief)) return STATUS_CONFLICT;
    if (inquiry->certificate.has_track != record_belief_is_tracked(&result->belief)) return STATUS_CONFLICT;
    if (claim_has_belief(result->claim) || has_present) return STATUS_OK;
    if (inquiry->certificate.has_covers == record_topic_has_covers(&result->topic)) return STATUS_OK;
    bool is_left_over = inquiry->certificate.has_covers && result->claim == CLAIM_LIST && result->topic.witnesses > 0;
    return is_left_over ? STATUS_OK : STATUS_CONFLICT;
}

/* A later topic of the same name says nothing more about the question. */
static enum status step_track(struct inquiry *inquiry) {
    const struct certificate *certificate = &inquiry->certificate;
    struct verify_result *result = &inquiry->result;
    const struct record_belief *question = result->claim == CLAIM_ANSWERS ? NULL : &result->belief;
    result->track.present.answer.answer = TRACK_NONE;
    if (!certificate->has_track) return STATUS_OK;
    if (question != NULL)
        TRY(result->is_verdict || !question->is_closed ? verify_track(question, &result->track) : STATUS_BAD_TYPE);
    if (!certificate->has_present) return result->track.record.has_stakes ? STATUS_CONFLICT : STATUS_OK;
    TRY(verify_present(certificate, &result->checkpoint, &result->state.topics,
                       result->has_topic ? &result->topic : NULL, question, &result->track));
    if (!result->track.present.has_ended) return STATUS_OK;
    result->has_topic = false;
    result->topic = (struct record_topic){.height = 0};
    result->tally = (struct entries_tally){0};
    return STATUS_OK;
}

enum status verify_check_entry(const struct record_topic *topic, const struct list_entry *entry) {
    if (entry->is_free && topic->witnesses == 0) return STATUS_BAD_FORMAT;
    return entry->outcome == 0 || entry->outcome < topic->terms.hypotheses_count ? STATUS_OK : STATUS_BAD_VALUE;
}

/* The lookups that a search has not used yet. */
struct proven_list {
    const struct record_topic *topic;
    struct slice rest;
};

static enum status verify_lookup(void *context, struct slice subject, struct list_entry *ret_entry) {
    struct proven_list *list = context;
    struct list_lookup lookup;
    const struct hash key = topic_key_of_text(subject);
    TRY(certificate_next_lookup(&list->rest, &lookup));
    if (lookup.entry.bytes == 0) {
        TRY(trie_check_absence(&list->topic->list, &key, &lookup.proof));
        return STATUS_NOT_FOUND;
    }
    TRY(trie_check_presence(&list->topic->list, &key, lookup.entry, &lookup.proof.path));
    TRY(list_entry_read(lookup.entry, ret_entry));
    return slice_equal(ret_entry->subject, subject) ? verify_check_entry(list->topic, ret_entry) : STATUS_CONFLICT;
}

static enum status step_entry(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim != CLAIM_SUBJECT || result->topic.witnesses == 0) return STATUS_OK;
    struct proven_list proven = {&result->topic, certificate_later(&inquiry->certificate, "found")};
    if (proven.rest.bytes > 0) TRY(verify_lookup(&proven, result->subject, &result->entry));
    return proven.rest.bytes == 0 ? STATUS_OK : STATUS_BAD_FORMAT;
}

static enum status step_absence(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim != CLAIM_ABSENCE) return STATUS_OK;
    struct proven_list proven = {&result->topic, inquiry->certificate.tries.lookups};
    const struct nearest_list list = {verify_lookup, &proven, inquiry->certificate.has_covers};
    struct nearest nearest;
    TRY(nearest_find(&list, result->subject, &nearest));
    result->entry = nearest.entry;
    return proven.rest.bytes == 0 && nearest_is_absence(&nearest) ? STATUS_OK : STATUS_BAD_PROOF;
}

/* A later checkpoint makes it no more recent than its newest case. */
static enum status verify_check_spot_check(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    TRY(verify_checked_table(&inquiry->certificate, &result->check, &result->table));
    result->topic_name = result->check.topic;
    result->as_of_us = result->check.newest_s * 1000000;
    return STATUS_OK;
}

static enum status step_table(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim == CLAIM_CHECK) return verify_check_spot_check(inquiry);
    if (result->claim == CLAIM_ANSWERS)
        return verify_answers(&inquiry->certificate, &result->checkpoint, &result->topic,
                              result->track.present.answers, &result->answers);
    if (result->claim != CLAIM_TABLE) return STATUS_OK;
    result->subject = slice_of(NULL, 0);
    return verify_table(&inquiry->certificate, &result->belief, &result->table);
}

static enum status step_count(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim == CLAIM_CHECK)
        return verify_checked_history(&inquiry->certificate, &result->check, &result->state.topics, &result->table);
    if (result->claim != CLAIM_TABLE) return STATUS_OK;
    if (result->has_topic) verify_table_topic(&result->topic, &result->belief, &result->table);
    if (inquiry->certificate.has_present) return STATUS_OK;
    return verify_table_count(&inquiry->certificate, &result->belief, &result->state.topics, &result->table);
}

static enum status step_jurors(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim == CLAIM_TABLE)
        return verify_late_ballots(&inquiry->certificate, &result->checkpoint, &result->belief, &result->table);
    if (result->claim != CLAIM_LEAF || !inquiry->certificate.has_cases) return STATUS_OK;
    return verify_jurors(&inquiry->certificate, &result->belief, &result->jurors);
}

static enum status step_batch(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim != CLAIM_REPORT) return STATUS_OK;
    return logged_check_batch(&inquiry->certificate, &inquiry->chain, &result->checkpoint, &result->report);
}

/* A later checkpoint makes a report no more recent. Members take no batch from the future, so its own date is the latest it can have. */
static enum status step_item(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim != CLAIM_REPORT) return STATUS_OK;
    TRY(logged_check_item(&inquiry->certificate, &result->report));
    result->topic_name = result->report.tell.subject.topic;
    result->subject = result->report.tell.subject.text;
    result->as_of_us = num_min_u64(result->state.time_us, result->report.header.wall_us);
    return STATUS_OK;
}

static enum status step_author(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim != CLAIM_REPORT) return STATUS_OK;
    return logged_check_author(&inquiry->certificate, inquiry->genesis, inquiry->policy->pinned, &result->checkpoint,
                               &result->report);
}

static enum status step_vouched(struct inquiry *inquiry) {
    return inquiry->result.claim != CLAIM_REPORT || inquiry->result.report.is_vouched ? STATUS_OK : STATUS_MISSING;
}

static enum status step_list_run(struct slice *rest, struct trie_builder *builder, struct verify_result *result) {
    struct slice texts[TRIE_RUN_MAX] = {0}, subjects[TRIE_RUN_MAX] = {0};
    struct hash keys[TRIE_RUN_MAX];
    size_t count = 0;
    for (; count < TRIE_RUN_MAX && rest->bytes > 0; count++) {
        struct list_entry entry;
        TRY(certificate_next_entry(rest, &texts[count], &entry));
        TRY(verify_check_entry(&result->topic, &entry));
        subjects[count] = entry.subject;
        entries_count(&result->tally, &result->topic, &entry);
    }
    topic_keys_of_texts(subjects, count, keys);
    return trie_builder_add(builder, keys, texts, count);
}

static enum status step_list(struct inquiry *inquiry) {
    struct verify_result *result = &inquiry->result;
    if (result->claim != CLAIM_LIST) return STATUS_OK;
    if (inquiry->policy->is_bare) return inquiry->certificate.entries.bytes == 0 ? STATUS_OK : STATUS_BAD_FORMAT;
    struct trie_builder builder = {0};
    struct hash root;
    result->entries = inquiry->certificate.entries;
    for (struct slice rest = result->entries; rest.bytes > 0;) TRY(step_list_run(&rest, &builder, result));
    trie_builder_root(&builder, &root);
    if (!hash_equal(&root, &result->topic.list)) return STATUS_BAD_PROOF;
    return builder.count == result->topic.entries ? STATUS_OK : STATUS_CONFLICT;
}

/* A policy below the threshold in force is already met. */
static enum status step_more_heads(struct inquiry *inquiry) {
    struct threshold wanted = inquiry->policy->threshold;
    struct verify_result *result = &inquiry->result;
    uint32_t n = verify_heads_of(inquiry);
    if (!inquiry->policy->has_threshold) return STATUS_OK;
    TRY(threshold_check(wanted));
    if (threshold_compare(wanted, result->checkpoint.threshold) > 0) result->needed = quorum_size(n, wanted);
    return member_set_quorum(&result->who, n, wanted) ? STATUS_OK : STATUS_BELOW_THRESHOLD;
}

static enum status step_more_weight(struct inquiry *inquiry) {
    if (!inquiry->policy->has_threshold) return STATUS_OK;
    return check_worth(&inquiry->result, inquiry->policy->threshold);
}

static enum status step_claim(struct inquiry *inquiry) {
    static const enum verify_wanted answers[] = {
        [CLAIM_LEAF] = WANTED_BELIEF,   [CLAIM_SUBJECT] = WANTED_BELIEF, [CLAIM_ABSENCE] = WANTED_ABSENCE,
        [CLAIM_LIST] = WANTED_LIST,     [CLAIM_TABLE] = WANTED_TABLE,    [CLAIM_CHECK] = WANTED_CHECK,
        [CLAIM_REPORT] = WANTED_REPORT, [CLAIM_ANSWERS] = WANTED_ANSWERS};
    enum verify_wanted wanted = inquiry->policy->wanted, found = answers[inquiry->result.claim];
    if (found == WANTED_ANSWERS) return wanted == found ? STATUS_OK : STATUS_BAD_TYPE;
    if (wanted == WANTED_ANY && found != WANTED_CHECK && found != WANTED_REPORT) return STATUS_OK;
    return wanted == WANTED_VALID || wanted == found ? STATUS_OK : STATUS_BAD_TYPE;
}

/* An empty pin, as from an unset variable, matches nothing. */
static enum status verify_check_pin(struct slice pin, struct slice found) {
    return pin.data == NULL || (found.bytes > 0 && slice_equal(pin, found)) ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_same_topic(struct inquiry *inquiry) {
    return verify_check_pin(inquiry->policy->topic, inquiry->result.topic_name);
}

static enum status step_same_subject(struct inquiry *inquiry) {
    return verify_check_pin(inquiry->policy->subject, inquiry->result.subject);
}

static enum status step_same_question(struct inquiry *inquiry) {
    const struct verify_result *result = &inquiry->result;
    const bool is_report = result->claim == CLAIM_REPORT;
    const struct question_id *id = is_report ? &result->report.tell.question : &result->belief.question;
    return verify_check_pin(inquiry->policy->question,
                            slice_of(id->bytes, is_report || verify_has_belief(result) ? QUESTION_ID_BYTES : 0));
}

static enum status step_same_observation(struct inquiry *inquiry) {
    return verify_check_pin(inquiry->policy->observation, inquiry->result.report.tell.observation);
}

/* Numbers compare by value: 21.5 equals 21.50. */
static bool is_outcome(const struct record_belief *belief, struct slice expect) {
    int64_t value;
    if (!belief->about.is_number) return slice_equal(belief->hypotheses[belief->top], expect);
    return decimal_parse(expect, belief->about.decimals, &value) == STATUS_OK && value == belief->verdict;
}

static enum status step_outcome(struct inquiry *inquiry) {
    const struct record_belief *belief = &inquiry->result.belief;
    if (!inquiry->policy->has_expect) return STATUS_OK;
    if (!verify_has_belief(&inquiry->result) || inquiry->policy->is_snapshot) return STATUS_WRONG_OUTCOME;
    bool expected = belief->status == QUESTION_DECIDED && is_outcome(belief, inquiry->policy->expect);
    return expected ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_margin(struct inquiry *inquiry) {
    bool enough = inquiry->result.belief.flip_margin >= inquiry->policy->min_margin;
    return enough ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_probability(struct inquiry *inquiry) {
    int64_t least = inquiry->policy->min_probability;
    if (least == 0) return STATUS_OK;
    if (least < 0 || least > PROBABILITY_ONE) return STATUS_BAD_VALUE;
    if (!verify_has_belief(&inquiry->result) || inquiry->result.belief.about.is_number) return STATUS_WRONG_OUTCOME;
    if (record_belief_is_case(&inquiry->result.belief)) return STATUS_WRONG_OUTCOME;
    return probability_reaches(&inquiry->result.belief, least) ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_support(struct inquiry *inquiry) {
    const struct record_belief *belief = &inquiry->result.belief;
    uint32_t support = belief->status == QUESTION_DECIDED ? belief->support : 0;
    return support >= inquiry->policy->min_support ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_accuracy(struct inquiry *inquiry) {
    uint32_t least = inquiry->policy->min_accuracy;
    bool is_enough = least == 0 || accuracy_bound(verify_measured_accuracy(&inquiry->result)) >= least;
    return is_enough ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_one_in(struct inquiry *inquiry) {
    const struct verify_policy *policy = inquiry->policy;
    if (policy->one_in == 0) return STATUS_OK;
    enum bound_flaw flaw = bound_judge(&inquiry->result, policy->one_in, policy->allows_independent);
    return flaw == BOUND_HOLDS ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_after(struct inquiry *inquiry) {
    const struct verify_result *result = &inquiry->result;
    if (inquiry->policy->after.data == NULL) return STATUS_OK;
    const bool is_of_answers = result->claim == CLAIM_ANSWERS;
    const bool follows =
        (is_of_answers || claim_has_rows(result->claim)) &&
        docket_position_is(is_of_answers ? &result->answers.after : &result->table.after, inquiry->policy->after);
    return follows ? STATUS_OK : STATUS_WRONG_OUTCOME;
}

static enum status step_age(struct inquiry *inquiry) {
    return inquiry->result.as_of_us >= inquiry->policy->not_before_us ? STATUS_OK : STATUS_STALE;
}

/* clang-format off */
static enum status (*const steps[VERIFY_DONE])(struct inquiry *inquiry) = {
    [VERIFY_VERSION] = step_version,
    [VERIFY_FORM] = step_form,
    [VERIFY_REACH] = step_reach,
    [VERIFY_PINNED] = step_pinned,
    [VERIFY_EPOCH] = step_epoch,
    [VERIFY_NOTE] = step_note,
    [VERIFY_BASE] = step_base,
    [VERIFY_HEADS] = step_heads,
    [VERIFY_STATE] = step_state,
    [VERIFY_MEMBERS] = step_members,
    [VERIFY_LEVELS] = step_levels,
    [VERIFY_PARAMETERS] = step_parameters,
    [VERIFY_WEIGHT] = step_weight,
    [VERIFY_BELIEF] = step_belief,
    [VERIFY_CURRENT] = step_current,
    [VERIFY_TOPIC] = step_topic,
    [VERIFY_COVERS] = step_covers,
    [VERIFY_TRACK] = step_track,
    [VERIFY_ENTRY] = step_entry,
    [VERIFY_ABSENCE] = step_absence,
    [VERIFY_TABLE] = step_table,
    [VERIFY_COUNT] = step_count,
    [VERIFY_JURORS] = step_jurors,
    [VERIFY_BATCH] = step_batch,
    [VERIFY_ITEM] = step_item,
    [VERIFY_AUTHOR] = step_author,
    [VERIFY_VOUCHED] = step_vouched,
    [VERIFY_LIST] = step_list,
    [VERIFY_MORE_HEADS] = step_more_heads,
    [VERIFY_MORE_WEIGHT] = step_more_weight,
    [VERIFY_CLAIM] = step_claim,
    [VERIFY_SAME_TOPIC] = step_same_topic,
    [VERIFY_SAME_SUBJECT] = step_same_subject,
    [VERIFY_SAME_QUESTION] = step_same_question,
    [VERIFY_SAME_OBSERVATION] = step_same_observation,
    [VERIFY_OUTCOME] = step_outcome,
    [VERIFY_MARGIN] = step_margin,
    [VERIFY_PROBABILITY] = step_probability,
    [VERIFY_SUPPORT] = step_support,
    [VERIFY_ACCURACY] = step_accuracy,
    [VERIFY_ONE_IN] = step_one_in,
    [VERIFY_AFTER] = step_after,
    [VERIFY_AGE] = step_age,
};
/* clang-format on */

const char *verify_step_text(enum verify_step step) {
    static const char *const texts[] = {
#define VERIFY_STEP_TEXT(code, text, fault) [VERIFY_##code] = text,
        VERIFY_STEP_TABLE(VERIFY_STEP_TEXT)
#undef VERIFY_STEP_TEXT
    };
    return step < VERIFY_DONE ? texts[step] : "everything holds";
}

const char *verify_step_fault(enum verify_step step) {
    static const char *const faults[] = {
#define VERIFY_STEP_FAULT(code, text, fault) [VERIFY_##code] = fault,
        VERIFY_STEP_TABLE(VERIFY_STEP_FAULT)
#undef VERIFY_STEP_FAULT
    };
    return step < VERIFY_DONE ? faults[step] : "nothing is wrong";
}

bool verify_is_foreign(struct slice file, const struct genesis *genesis, uint8_t *scratch, size_t scratch_bytes) {
    struct certificate certificate;
    struct note note;
    struct checkpoint checkpoint;
    struct hash chain;
    if (certificate_read(file, scratch, scratch_bytes, &certificate) != STATUS_OK) return false;
    if (note_read(certificate.note, &note) != STATUS_OK) return false;
    genesis_chain(genesis, &chain);
    return checkpoint_read(note.text, &chain, &checkpoint) == STATUS_WRONG_CHAIN;
}

enum status verify_certificate(struct slice file, const struct genesis *genesis, const struct verify_policy *policy,
                               uint8_t *scratch, size_t scratch_bytes, struct verify_result *ret_result,
                               enum verify_step *ret_step) {
    struct inquiry inquiry = {.file = file, .genesis = genesis, .policy = policy, .scratch_bytes = scratch_bytes};
    inquiry.scratch = scratch;
    genesis_chain(genesis, &inquiry.chain);
    for (*ret_step = VERIFY_VERSION; *ret_step < VERIFY_DONE; (*ret_step)++) TRY(steps[*ret_step](&inquiry));
    *ret_result = inquiry.result;
    return STATUS_OK;
}
