/* A report's first word is its value, or ROUND_HIDDEN. In a jury, a hidden vote's commitment follows. For a calibrated
 * one, see struct row_ballot. */
#include "machine/juries/rounds.h"

#include "base/check.h"
#include "belief/juries/backing.h"
#include "belief/juries/jury.h"
#include "belief/juries/series.h"
#include "codec/cbor.h"
#include "machine/juries/round_reads.h"
#include "machine/state.h"
#include "wire/juries/round.h"

enum { ROUND_HIDDEN = BALLOT_ABSTAINS - 1, ROUND_COMMITMENT_WORDS = HASH_BYTES / 8 };

/* The time is a word too. A row's charge covers its log-odds by its words, so a jury has one for each. */
uint32_t rounds_words(const struct topic_terms *terms) {
    if (topic_has_checkers(terms)) return ROW_GAP_WORD + 1;
    if (topic_is_tracked(terms)) return 1 + (terms->hypotheses_count + 7) / 8;
    return topic_is_jury(terms) && !topic_is_calibrated(terms) ? terms->hypotheses_count + ROUND_COMMITMENT_WORDS : 2;
}

struct tombstones *rounds_tombstones(const struct machine *machine, const struct topic_terms *terms) {
    return &machine->tombstones[topic_is_series(terms)];
}

static int64_t rounds_commitment_word(const struct hash *commitment, size_t i) {
    uint64_t word;
    memcpy(&word, commitment->bytes + sizeof word * i, sizeof word);
    return (int64_t)cbor_big_endian(word);
}

/* Items. */

/* A bare ratio would leave it to the order of the hypotheses what it means. */
static enum status rounds_check_logliks(const struct topic_terms *terms, const struct item_tell *tell) {
    if (tell->is_value) return STATUS_WANTS_HYPOTHESES;
    if (!report_marks_are_plain(&tell->marks)) return STATUS_NOT_ALLOWED;
    return tell->loglik_count == terms->hypotheses_count ? STATUS_OK : STATUS_WRONG_HYPOTHESES;
}

static enum status rounds_check_form(const struct topic_terms *terms, struct slice subject,
                                     const struct item_tell *tell) {
    struct slice name;
    uint64_t start_us;
    if (terms->track.period.length_s > 0 &&
        period_subject_read(terms->track.period, subject, &name, &start_us) != STATUS_OK)
        return STATUS_WANTS_PERIOD;
    if (topic_is_tracked(terms)) return rounds_check_logliks(terms, tell);
    if ((tell->odds > 0) != (topic_is_calibrated(terms) && tell->loglik[0] >= 0) ||
        (tell->gap > 0 && !topic_has_checkers(terms)))
        return topic_is_series(terms) ? STATUS_WANTS_NUMBER : STATUS_WANTS_VOTE;
    if (topic_is_series(terms))
        return tell->is_value ? round_subject_read(&terms->series, subject, &name, &start_us) : STATUS_WANTS_NUMBER;
    int64_t last =
        terms->jury.is_secret && tell->has_content ? BALLOT_ABSTAINS : (int64_t)terms->hypotheses_count - 1;
    return tell->is_value && tell->loglik[0] >= BALLOT_ABSTAINS && tell->loglik[0] <= last ? STATUS_OK
                                                                                           : STATUS_WANTS_VOTE;
}

static enum status rounds_check_opening(const struct machine_report *hidden, const struct question_id *id,
                                        const struct item_tell *tell) {
    if (hidden->ratios[0] != ROUND_HIDDEN) return STATUS_DUPLICATE_OBSERVATION;
    struct hash commitment = ballot_commitment(hidden->member, id, tell->loglik[0], tell->observation);
    for (uint32_t i = 0; i < ROUND_COMMITMENT_WORDS; i++)
        if (hidden->ratios[1 + i] != rounds_commitment_word(&commitment, i)) return STATUS_WRONG_OPENING;
    return STATUS_OK;
}

enum status rounds_check(const struct record_topic *topic, const struct row *row, struct slice subject,
                         uint32_t member, const struct item *item) {
    struct record_belief belief;
    struct row_extra extra;
    struct machine_report report;
    if (item->kind != ITEM_TELL) return STATUS_NOT_ALLOWED;
    TRY(rounds_check_form(&topic->terms, subject, &item->tell));
    bool is_opening = topic->terms.jury.is_secret && !item->tell.has_content;
    if (row == NULL) return is_opening ? STATUS_TOO_EARLY : STATUS_OK;
    if (!topic->terms.jury.is_secret && row->reports > 0)
        return row_first_report(row, member, &report) ? STATUS_DUPLICATE_OBSERVATION : STATUS_OK;
    row_belief(row, topic, &belief, &extra);
    if (belief.is_closed) return STATUS_QUESTION_CLOSED;
    bool has_spoken = row_first_report(row, member, &report);
    if (!is_opening && has_spoken) return STATUS_DUPLICATE_OBSERVATION;
    if (!is_opening) return extra.closed_height > 0 ? STATUS_QUESTION_CLOSED : STATUS_OK;
    if (extra.closed_height == 0) return STATUS_TOO_EARLY;
    return has_spoken ? rounds_check_opening(&report, &belief.question, &item->tell) : STATUS_UNKNOWN_OBSERVATION;
}

bool rounds_is_early(const struct topic_terms *terms, struct slice subject, uint64_t now_us) {
    struct slice name;
    uint64_t start_us;
    if (terms->track.period.length_s > 0)
        return period_subject_split(subject, &name, &start_us) == STATUS_OK && start_us > now_us;
    return topic_is_series(terms) && round_subject_read(&terms->series, subject, &name, &start_us) == STATUS_OK &&
           start_us - num_min_u64(start_us, ROUND_EARLY_US) > now_us;
}

void rounds_fill_report(const struct topic_terms *terms, const struct item_tell *tell,
                        struct machine_report *report) {
    bool is_hidden = terms->jury.is_secret && tell->has_content;
    report->ratios[0] = is_hidden ? ROUND_HIDDEN : tell->loglik[0];
    for (uint32_t i = 0; is_hidden && i < ROUND_COMMITMENT_WORDS; i++)
        report->ratios[1 + i] = rounds_commitment_word(&tell->content, i);
}

static bool rounds_is_value(int64_t value) { return value >= -VALUE_MAX && value <= VALUE_MAX; }

enum status rounds_check_loaded(const struct topic_terms *terms, const struct row *row,
                                const struct record_belief *belief, const struct row_extra *extra) {
    static const uint8_t no_tag[OBSERVATION_TAG_BYTES];
    int64_t least = terms->jury.is_secret ? ROUND_HIDDEN : BALLOT_ABSTAINS;
    for (uint32_t i = 0; i < row->reports; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        int64_t value = row->is_case ? row_ballot(row, i).vote : report.ratios[0];
        if ((!row->is_case && memcmp(report.tag, no_tag, sizeof no_tag) != 0) || !rounds_is_value(value))
            return STATUS_BAD_VALUE;
        if (row->is_case && row_ballot(row, i).gap > BALLOT_GAP_MAX) return STATUS_BAD_VALUE;
        for (uint32_t h = 0; row->is_tracked && h < terms->hypotheses_count; h++)
            if (row_steps(row, i)[h] > TRACK_STEPS_MAX) return STATUS_BAD_VALUE;
        if (topic_is_jury(terms) && (value < least || value >= terms->hypotheses_count)) return STATUS_BAD_VALUE;
    }
    if (row->reports == 0 && row->stage != CASE_NAMED) return STATUS_BAD_VALUE;
    if (belief->is_closed != (row->reports == 0 || row->stage == CASE_SEALED) ||
        extra->closed_height > belief->height)
        return STATUS_BAD_VALUE;
    if (extra->closed_height > 0 && (belief->is_closed || !terms->jury.is_secret)) return STATUS_BAD_VALUE;
    if (topic_has_cases(terms) && !record_case_valid(belief)) return STATUS_BAD_VALUE;
    if (topic_is_tracked(terms) && belief->is_closed) return STATUS_BAD_VALUE;
    if (!topic_is_series(terms)) return STATUS_OK;
    return belief->tolerance > 0 && rounds_is_value(belief->value) ? STATUS_OK : STATUS_BAD_VALUE;
}

/* Beliefs. */

uint32_t rounds_quorum(const struct machine *machine) {
    return quorum_size(machine->setting.context.heads, machine->membership.roster.threshold);
}

bool rounds_is_station(const struct machine *machine, uint32_t topic, uint32_t member) {
    const struct topic_slot *slot = &machine->topics.slots[topic];
    return slot->shown.record.terms.track.stations.count == 0 ||
           member_set_has(&slot->tracked.roles.stations, member);
}

bool rounds_counts(const struct machine *machine, const struct row *row, uint32_t member) {
    return machine->setting.context.weights[member] > 0 &&
           (!row->is_tracked || rounds_is_station(machine, row->topic, member));
}

uint32_t rounds_quorum_of(const struct machine *machine, const struct row *row) {
    return row->is_tracked ? machine->topics.slots[row->topic].tracked.roles.quorum : rounds_quorum(machine);
}

static struct question_context rounds_context(const struct machine *machine) {
    struct question_context context = machine->setting.context;
    context.quorum = rounds_quorum(machine);
    return context;
}

void rounds_read(const struct machine *machine, const struct row *row, const struct row_extra *extra,
                 struct machine_round *ret_round) {
    const struct topic_terms *terms = &subjects_topic(machine, row)->terms;
    const struct question_context context = rounds_context(machine);
    *ret_round = (struct machine_round){.is_opening = extra->closed_height > 0,
                                        .until_us = extra->until_us,
                                        .wanted = machine->setting.rules >= RULES_ONE_VERDICT
                                                      ? backing_wanted(&terms->terms, &context)
                                                      : terms_contributors_wanted(&terms->terms, context.quorum)};
    if (row->is_tracked) ret_round->wanted = rounds_quorum_of(machine, row);
    for (uint32_t m = 0; m < machine_places(machine); m++) {
        ret_round->values[m] = BALLOT_ABSTAINS;
        if (!rounds_is_station(machine, row->topic, m)) (void)member_set_add(&ret_round->excused, m);
    }
    for (uint32_t i = 0; i < row->reports; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        (void)member_set_add(&ret_round->heard, report.member);
        if (row->is_case) {
            const struct row_ballot ballot = row->is_tracked ? tracks_leaning(machine, row, i) : row_ballot(row, i);
            ret_round->values[report.member] = ballot.vote;
            ret_round->odds[report.member] = ballot.odds;
        } else if (topic_is_jury(terms) && report.ratios[0] == ROUND_HIDDEN) {
            (void)member_set_add(&ret_round->hidden, report.member);
        } else {
            ret_round->values[report.member] = report.ratios[0];
        }
    }
}

bool rounds_evaluate(const struct machine *machine, const struct row *row, const struct row_extra *extra,
                     struct record_belief *belief) {
    const struct topic_terms *terms = &subjects_topic(machine, row)->terms;
    const struct question_context context = rounds_context(machine);
    struct machine_round round;
    struct question_result result;
    const int64_t *strengths = machine->topics.slots[row->topic].strengths;
    if (topic_has_cases(terms)) return false;
    rounds_read(machine, row, extra, &round);
    if (topic_is_series(terms))
        belief->tolerance =
            series_evaluate(terms, machine->setting.rules, &context, &round.heard, round.values, &result);
    else
        jury_evaluate(terms, &context, strengths, round.values, &result);
    entry_fill_result(&machine->setting, &result, belief);
    belief->support = result.support;
    belief->items = row->reports;
    if (topic_is_jury(terms)) belief->terms.accuracy = jury_record_of(terms, result.top);
    if (!result.decided || machine->setting.rules < RULES_ONE_VERDICT) return result.decided;
    return topic_is_series(terms) ? backing_of_value(&context, &round.heard, round.values, belief->tolerance, &result)
                                  : backing_of_verdict(&context, strengths, round.values, &result);
}

/* Stations. */

/* An undecided round still shows who is far outside its range, if that range leaves any readings out. */
void rounds_judge_readings(struct machine *machine, const struct row *row, const struct row_extra *extra,
                           const struct record_belief *belief, bool is_decided) {
    const struct record_interval *range = &belief->live;
    struct machine_round round;
    if (!belief->about.is_number || machine->setting.rules < RULES_STRAYING) return;
    if (range->low == INT64_MIN || (!is_decided && range->members == 0)) return;
    uint64_t periods_us =
        subjects_topic(machine, row)->terms.series.period_s * UINT64_C(1000000) * ROUND_MISSES_KEPT_PERIODS;
    struct judged_reading reading = {
        .topic = belief->topic,
        .subject = slice_of(row->data, row->subject_bytes - ROUND_TIME_BYTES),
        .until_us = subjects_after(machine->setting.now_us, num_max_u64(periods_us, ROUND_MISSES_KEPT_US))};
    rounds_read(machine, row, extra, &round);
    for (uint32_t m = member_set_next(&round.heard, 0); m < MEMBERS_MAX; m = member_set_next(&round.heard, m + 1)) {
        reading.is_miss =
            round.values[m] < range->low - belief->tolerance || round.values[m] > range->high + belief->tolerance;
        standing_on_reading(machine->standing, m, &reading);
    }
}

bool machine_stray_next(const struct machine *machine, struct machine_stray *place) {
    for (; place->next < machine_places(machine) * STRAYS_MAX; place->next++) {
        place->member = place->next / STRAYS_MAX;
        place->stray = &standing_straying(machine->standing, place->member)->strays[place->next % STRAYS_MAX];
        if (!stray_is_suspect(place->stray)) continue;
        place->next++;
        return true;
    }
    return false;
}

/* Time. */

uint64_t rounds_enough_us(const struct machine *machine, const struct row *row, uint32_t wanted) {
    uint64_t times_us[MEMBERS_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < row->reports; i++) {
        struct machine_report report;
        row_report(row, i, &report);
        if (!rounds_counts(machine, row, report.member)) continue;
        uint32_t at = count++;
        for (; at > 0 && times_us[at - 1] > report.told_us; at--) times_us[at] = times_us[at - 1];
        times_us[at] = report.told_us;
    }
    return count >= wanted && wanted > 0 ? times_us[wanted - 1] : UINT64_MAX;
}

bool machine_round_awaits(const struct machine *machine, const struct machine_round *round, uint32_t member) {
    bool owes = round->is_opening ? member_set_has(&round->hidden, member) : !member_set_has(&round->heard, member);
    return owes && !member_set_has(&round->excused, member) && machine_weight(machine, member) > 0;
}

static bool rounds_awaits_anybody(const struct machine *machine, const struct machine_round *round) {
    for (uint32_t m = 0; m < machine_places(machine); m++)
        if (machine_round_awaits(machine, round, m)) return true;
    return false;
}

/* The window of a series begins no earlier than the end of the round, until which its sensors may still measure. */
bool rounds_advance(const struct machine *machine, const struct row *row, const struct record_belief *belief,
                    struct row_extra *extra) {
    const struct topic_terms *terms = &subjects_topic(machine, row)->terms;
    uint64_t now_us = machine->setting.now_us, window_us = terms->terms.window_us;
    struct machine_round round;
    rounds_read(machine, row, extra, &round);
    if (!round.is_opening) {
        uint64_t enough_us = rounds_enough_us(machine, row, round.wanted);
        uint64_t end_us = belief->observed_us + terms->series.period_s * UINT64_C(1000000);
        extra->until_us = enough_us == UINT64_MAX ? 0 : subjects_after(num_max_u64(enough_us, end_us), window_us);
    }
    if (extra->until_us == 0 || (now_us < extra->until_us && rounds_awaits_anybody(machine, &round))) return false;
    if (round.is_opening || !terms->jury.is_secret) return true;
    extra->closed_height = machine->setting.height;
    extra->until_us = subjects_after(now_us, window_us);
    return false;
}
