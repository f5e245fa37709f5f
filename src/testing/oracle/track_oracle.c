#include "oracle/track_oracle.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/rules.h"
#include "machine/questions/packed_steps.h"
#include "machine/questions/track_reads.h"
#include "machine/topic_reads.h"
#include "wire/juries/docket.h"

struct plain_report {
    struct question_id id;
    uint32_t member;
    uint8_t steps[TRACK_HYPOTHESES_MAX];
};

struct plain_question {
    struct question_id id;
    uint32_t call, answer;
    bool is_verdict, is_overdue, is_drawn, has_left;
    uint64_t since_s;   /* of the record, when its time for an answer began */
    uint64_t sealed_at; /* these two count the oracle's events */
    uint64_t scored_at; /* 0: not yet */
    /* From rules 14 on. */
    uint64_t number;
    uint32_t needed, listed;
    int32_t gain;
    uint8_t votes[MEMBERS_MAX], corrections[MEMBERS_MAX]; /* TRACK_NONE: no vote */
};

/* A verdict of the block that is being executed. */
struct plain_seal {
    struct question_id id;
    enum track_reason reason;
    uint32_t top;
    uint64_t number;
    bool has_record;
    struct track_record record;
    struct member_set counted; /* the members with a report and any weight */
};

struct track_oracle {
    struct slice topic;
    struct plain_report *reports;
    struct plain_question *questions;
    struct plain_seal *seals;
    size_t reports_count, questions_count, seals_count;
    const char *difference; /* found while the block was executed */
    /* The topic's terms, as of the last item. They borrow from the proposal. Without a topic, one_in is 0. */
    uint8_t proposal[ITEM_BYTES_MAX];
    struct topic_terms terms;
    uint64_t followed; /* the height at which it has last looked at the roster */
    bool is_void;      /* the block has ended the record */
    struct docket_position answers;
    /* Of the present record. */
    bool has_stakes;
    uint64_t since_height, since_us, events;
    uint32_t hypotheses_count, trusted_count;
    char trusted[MEMBERS_MAX][MEMBER_NAME_BYTES_MAX + 1];
    double credit[TRACK_HYPOTHESES_MAX], peak[TRACK_HYPOTHESES_MAX];
    uint64_t confirmed[TRACK_HYPOTHESES_MAX], without_credit_at[TRACK_HYPOTHESES_MAX];
    struct track_oracle_tally tally;
};

#define PLAIN_EACH_QUESTION(oracle)                                                                                  \
    for (struct plain_question *one = (oracle)->questions; one < (oracle)->questions + (oracle)->questions_count;    \
         one++)

/* Makes room for one more. */
static void *plain_grow(void *array, size_t count, size_t bytes) {
    if (count & (count - 1)) return array;
    array = realloc(array, (2 * count + 1) * bytes);
    CHECK(array != NULL);
    return array;
}

struct track_oracle *track_oracle_new(const char *topic) {
    struct track_oracle *oracle = calloc(1, sizeof *oracle);
    CHECK(oracle != NULL);
    oracle->topic = slice_of_text(topic);
    return oracle;
}

void track_oracle_free(struct track_oracle *oracle) {
    if (oracle == NULL) return;
    free(oracle->reports);
    free(oracle->questions);
    free(oracle->seals);
    free(oracle);
}

struct track_oracle_tally track_oracle_tally(const struct track_oracle *oracle) {
    return oracle->tally;
}

/* Roles. */

static bool plain_is_among(const struct machine *machine, const struct name_list *names, uint32_t member) {
    const struct roster *roster = machine_roster(machine);
    return roster_has(roster, member) &&
           (names->count == 0 || name_list_has(names, slice_of_text(roster->names[member])));
}

static uint32_t plain_count_among(const struct machine *machine, const struct name_list *names) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < machine_roster(machine)->members; m++) count += plain_is_among(machine, names, m);
    return count;
}

static uint32_t plain_minority(const struct machine *machine) {
    return (roster_heads(machine_roster(machine)) - 1) / 3;
}

static uint32_t plain_needed(const struct track_oracle *oracle, const struct machine *machine) {
    const uint32_t given = oracle->terms.track.answers_needed, safe = plain_minority(machine) + 1;
    return given == 0 || (oracle->terms.track.checkers.count == 0 && given < safe) ? safe : given;
}

static bool plain_is_convicted(const struct machine *machine, uint32_t member) {
    return machine_weight(machine, member) == 0 && machine_member(machine, member).proof != 0;
}

static bool plain_trusts(const struct track_oracle *oracle, struct slice name) {
    for (uint32_t i = 0; i < oracle->trusted_count; i++)
        if (slice_equal(name, slice_of_text(oracle->trusted[i]))) return true;
    return false;
}

static void plain_trust(struct track_oracle *oracle, const struct machine *machine) {
    struct slice name;
    if (plain_needed(oracle, machine) > plain_minority(machine)) return;
    for (struct name_list rest = oracle->terms.track.checkers; name_list_next(&rest, &name);)
        if (!plain_trusts(oracle, name))
            (void)snprintf(oracle->trusted[oracle->trusted_count++], sizeof *oracle->trusted, "%.*s", (int)name.bytes,
                           (const char *)name.data);
}

/* Answers under rules 13. */

static void plain_score(struct track_oracle *oracle, struct plain_question *question, int32_t points) {
    if (question->call == TRACK_NONE || question->is_overdue || points == 0) return;
    double *credit = &oracle->credit[question->call];
    question->scored_at = ++oracle->events;
    *credit = *credit + points > 100 ? 100 : *credit + points;
    if (*credit > 0) return;
    *credit = 0;
    oracle->without_credit_at[question->call] = oracle->events;
}

static void plain_answer(struct track_oracle *oracle, struct plain_question *question,
                         const struct item_truth *truth) {
    const uint32_t was = question->answer, answer = truth->value < 0 ? TRACK_UNKNOWN : (uint32_t)truth->value;
    if (truth->value >= (int32_t)oracle->hypotheses_count || was == TRACK_PASSED_OVER || was == answer) return;
    if (was != TRACK_NONE && !truth->is_correction) return;
    oracle->tally.corrections += was != TRACK_NONE;
    oracle->tally.late_answers += was == TRACK_NONE && question->is_overdue;
    question->is_drawn = true;
    question->answer = answer;
    if (was == TRACK_NONE)
        plain_score(oracle, question, answer == question->call ? 1 : -4);
    else if (answer == question->call)
        plain_score(oracle, question, question->sealed_at > oracle->without_credit_at[answer] ? 5 : 1);
    else
        plain_score(oracle, question, was == question->call ? -5 : 0);
}

/* Stakes. */

static bool plain_waits(const struct plain_question *one) { return one->answer == TRACK_NONE && !one->is_overdue; }

static uint32_t plain_waiting_calls(const struct track_oracle *oracle, uint32_t call) {
    uint32_t count = 0;
    PLAIN_EACH_QUESTION(oracle) count += one->call == call && plain_waits(one);
    return count;
}

static int32_t plain_gain(const struct plain_question *one) {
    if (one->answer == TRACK_PASSED_OVER) return 0;
    return one->answer == one->call ? 1 : one->answer < TRACK_NONE || one->is_verdict ? -4 : -2;
}

/* An answer of TRACK_NONE makes it overdue. */
static void plain_move(struct track_oracle *oracle, struct plain_question *one, uint32_t answer) {
    const bool is_first = plain_waits(one);
    const uint32_t call = one->call, was = one->answer;
    const double waited = call != TRACK_NONE ? plain_waiting_calls(oracle, call) : 0;
    one->answer = answer;
    one->is_overdue |= answer == TRACK_NONE;
    if (call == TRACK_NONE) return;
    if (is_first && answer < TRACK_NONE)
        oracle->peak[call] = oracle->peak[call] - 0.125 > waited ? oracle->peak[call] - 0.125 : waited;
    if (was == call && oracle->confirmed[call] > 0) oracle->confirmed[call]--;
    oracle->confirmed[call] += answer == call;
    if (is_first || plain_gain(one) < one->gain) {
        oracle->credit[call] += plain_gain(one) - one->gain;
        one->gain = plain_gain(one);
    }
    const double least = -(waited - is_first), most = 100 + 4 * oracle->peak[call];
    oracle->credit[call] = oracle->credit[call] < least  ? least
                           : oracle->credit[call] > most ? most
                                                         : oracle->credit[call];
}

/* Votes. */

static bool plain_has_answer(const struct plain_question *one) {
    return one->answer < TRACK_NONE || one->answer == TRACK_OUTAGE;
}

static void plain_drop_vote(struct plain_question *one, uint32_t member) {
    one->votes[member] = TRACK_NONE;
    one->corrections[member] = 0;
}

/* With TRACK_NONE, the checkers that have not voted. */
static uint32_t plain_votes_for(const struct track_oracle *oracle, const struct machine *machine,
                                const struct plain_question *one, uint32_t value) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < machine_roster(machine)->members; m++)
        count += one->votes[m] == value && plain_is_among(machine, &oracle->terms.track.checkers, m) &&
                 (plain_has_answer(one) || !plain_is_convicted(machine, m));
    return count;
}

/* The value with the most votes; TRACK_NONE for a tie. */
static uint32_t plain_leader(const struct track_oracle *oracle, const struct machine *machine,
                             const struct plain_question *one, uint32_t *ret_votes) {
    uint32_t leader = TRACK_NONE;
    *ret_votes = 0;
    for (uint32_t h = 0; h <= oracle->hypotheses_count; h++) {
        const uint32_t value = h < oracle->hypotheses_count ? h : TRACK_OUTAGE,
                       votes = plain_votes_for(oracle, machine, one, value);
        if (votes >= *ret_votes) leader = votes > *ret_votes ? value : TRACK_NONE;
        if (votes > *ret_votes) *ret_votes = votes;
    }
    return leader;
}

static uint32_t plain_correctors(const struct track_oracle *oracle, const struct machine *machine,
                                 const struct plain_question *one) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < machine_roster(machine)->members; m++)
        count += one->corrections[m] > 0 && plain_is_among(machine, &oracle->terms.track.checkers, m);
    return count;
}

/* A first vote that abstains undoes nothing. */
static void plain_check_backing(struct track_oracle *oracle, const struct machine *machine,
                                const struct plain_question *one, uint32_t answer) {
    const struct roster *roster = machine_roster(machine);
    uint32_t voters = 0, strangers = 0;
    for (uint32_t m = 0; m < roster->members; m++) {
        const bool has_spoken =
            one->corrections[m] > 0 || (one->votes[m] != TRACK_NONE && one->votes[m] != TRACK_UNKNOWN);
        const bool backs = answer == TRACK_UNKNOWN ? has_spoken : one->votes[m] == answer;
        if (!backs || !plain_is_among(machine, &oracle->terms.track.checkers, m)) continue;
        voters++;
        strangers += !plain_trusts(oracle, slice_of_text(roster->names[m]));
    }
    if (voters <= plain_minority(machine) && strangers > 0)
        oracle->difference = "an answer that liars alone could have made or undone";
}

static void plain_vote(struct track_oracle *oracle, const struct machine *machine, uint32_t member,
                       struct plain_question *one, const struct item_truth *truth) {
    const uint32_t value = truth->value == TRUTH_UNKNOWN  ? TRACK_UNKNOWN
                           : truth->value == TRUTH_OUTAGE ? TRACK_OUTAGE
                                                          : (uint32_t)truth->value;
    const uint32_t checkers = plain_count_among(machine, &oracle->terms.track.checkers), own = one->votes[member];
    uint32_t needed = one->needed < checkers ? one->needed : checkers, most;
    if (needed < plain_needed(oracle, machine)) needed = plain_needed(oracle, machine);
    uint32_t winner = plain_leader(oracle, machine, one, &most);
    if (most < needed) winner = TRACK_NONE;
    const uint32_t said =
        own == TRACK_NONE && needed == 1 && winner == TRACK_NONE && plain_has_answer(one) ? one->answer : own;
    if (truth->value >= (int32_t)oracle->hypotheses_count || one->answer == TRACK_PASSED_OVER || said == value)
        return;
    if ((said != TRACK_NONE && !truth->is_correction) || one->corrections[member] == 3) return;
    for (uint32_t m = 0; m < machine_roster(machine)->members && !plain_has_answer(one); m++)
        if (plain_is_convicted(machine, m)) plain_drop_vote(one, m);
    if (own != TRACK_NONE) one->corrections[member]++;
    one->votes[member] = (uint8_t)value;
    one->is_drawn = true;
    uint32_t answer = plain_leader(oracle, machine, one, &most);
    if (answer == TRACK_NONE || most < needed) {
        const bool is_deserted = own == one->answer && plain_votes_for(oracle, machine, one, own) == 0 &&
                                 plain_correctors(oracle, machine, one) >= needed;
        const bool falls = needed == 1 || most >= needed || is_deserted;
        const bool is_lost =
            one->answer == TRACK_NONE ? most + plain_votes_for(oracle, machine, one, TRACK_NONE) < needed : falls;
        answer = is_lost ? TRACK_UNKNOWN : one->answer;
    }
    if (answer == one->answer) return;
    if (answer != TRACK_UNKNOWN || plain_has_answer(one)) plain_check_backing(oracle, machine, one, answer);
    oracle->tally.corrections += one->answer != TRACK_NONE;
    oracle->tally.late_answers += one->answer == TRACK_NONE && one->is_overdue;
    oracle->tally.outages += answer == TRACK_OUTAGE;
    oracle->tally.undone += answer == TRACK_UNKNOWN && plain_has_answer(one);
    plain_move(oracle, one, answer);
}

static void plain_draw(struct track_oracle *oracle, struct plain_question *one, bool is_passed_over) {
    const struct track_terms *terms = &oracle->terms.track;
    if (one->is_drawn || terms->checkers.count != 1 || terms->answers_needed != 1) return;
    one->is_drawn = true;
    if (!is_passed_over) return;
    oracle->tally.passed_over++;
    if (oracle->has_stakes)
        plain_move(oracle, one, TRACK_PASSED_OVER);
    else
        one->answer = TRACK_PASSED_OVER;
}

static void plain_hear_truth(struct track_oracle *oracle, const struct machine *machine, uint32_t member,
                             const struct item_truth *truth) {
    if (oracle->is_void || !plain_is_among(machine, &oracle->terms.track.checkers, member)) return;
    if (oracle->has_stakes && plain_is_convicted(machine, member)) return;
    PLAIN_EACH_QUESTION(oracle) {
        if (one->has_left || !question_id_equal(&one->id, &truth->question)) continue;
        if (truth->value == TRUTH_DRAWN || truth->value == TRUTH_PASSED_OVER)
            plain_draw(oracle, one, truth->value == TRUTH_PASSED_OVER);
        else if (oracle->has_stakes)
            plain_vote(oracle, machine, member, one, truth);
        else if (truth->value != TRUTH_OUTAGE)
            plain_answer(oracle, one, truth);
    }
}

/* The list of answers. */

static void plain_put_value(struct writer *row, uint32_t value) {
    writer_put_text(row, value == TRACK_NONE      ? "\t-"
                         : value == TRACK_UNKNOWN ? "\t?"
                         : value == TRACK_OUTAGE  ? "\toutage"
                                                  : "\t");
    if (value < TRACK_NONE) writer_put_decimal(row, value);
}

static void plain_list(struct track_oracle *oracle, const struct machine *machine, struct plain_question *one) {
    const struct roster *roster = machine_roster(machine);
    char text[ANSWER_ROW_BYTES_MAX];
    struct writer row = writer_of(text, sizeof text);
    bytes_to_hex(one->id.bytes, QUESTION_ID_BYTES, text);
    row.bytes = strlen(text);
    writer_put_u8(&row, '\t');
    writer_put_decimal(&row, one->number);
    plain_put_value(&row, one->is_verdict ? one->call : TRACK_NONE);
    plain_put_value(&row, one->answer);
    plain_put_value(&row, one->listed);
    writer_put_u8(&row, '\t');
    writer_put_decimal(&row, machine_time_us(machine) / 1000000);
    for (uint32_t m = 0; m < roster->members; m++) {
        if (one->answer == TRACK_UNKNOWN ? one->votes[m] == TRACK_NONE : one->votes[m] != one->answer) continue;
        writer_put_u8(&row, '\t');
        writer_put_text(&row, roster->names[m]);
    }
    docket_advance(&oracle->answers, writer_slice(&row));
    one->listed = one->answer;
}

/* Items. */

static void plain_hear_report(struct track_oracle *oracle, uint32_t member, const struct item_tell *tell) {
    oracle->reports = plain_grow(oracle->reports, oracle->reports_count, sizeof *oracle->reports);
    struct plain_report *report = &oracle->reports[oracle->reports_count++];
    *report = (struct plain_report){tell->question, member, {0}};
    for (uint32_t h = 0; h < tell->loglik_count; h++) {
        for (uint32_t other = 0; other < tell->loglik_count; other++) {
            const int64_t below = tell->loglik[other] - tell->loglik[h],
                          steps = (below * 30 + 500000000) / 1000000000;
            if (steps > report->steps[h]) report->steps[h] = (uint8_t)(steps > 240 ? 240 : steps);
        }
    }
}

/* What a new epoch has changed. It does no harm to do this again. */
static void plain_follow_roster(struct track_oracle *oracle, const struct machine *machine) {
    const struct roster *roster = machine_roster(machine);
    if (oracle->terms.terms.one_in == 0 || roster->rules < RULES_STAKES) return;
    PLAIN_EACH_QUESTION(oracle) {
        for (uint32_t m = 0; m < roster->members; m++)
            if (!roster_has(roster, m)) plain_drop_vote(one, m);
        if (oracle->has_stakes) continue;
        one->gain = plain_waits(one) ? 0 : one->is_overdue ? -4 : plain_gain(one);
        one->listed = one->answer;
        if (one->is_verdict) oracle->confirmed[one->call] += one->answer == one->call;
    }
    for (uint32_t h = 0; h < oracle->hypotheses_count && !oracle->has_stakes; h++)
        if (oracle->credit[h] > (double)oracle->confirmed[h]) oracle->confirmed[h] = (uint64_t)oracle->credit[h];
    oracle->has_stakes = true;
    plain_trust(oracle, machine);
}

static struct slice plain_encode(const struct topic_terms *terms, uint8_t room[ITEM_BYTES_MAX]) {
    struct writer writer = writer_of(room, ITEM_BYTES_MAX);
    item_put(&writer, &(struct item){.kind = ITEM_TOPIC, .topic = {slice_of_text("any"), false, *terms}});
    return writer_slice(&writer);
}

static void plain_adopt(struct track_oracle *oracle, const struct topic_terms *terms) {
    struct reader reader = reader_of(plain_encode(terms, oracle->proposal));
    struct item item;
    MUST(item_take(&reader, &item, NULL));
    oracle->terms = item.topic.terms;
}

/* Items are heard in runs, after their execution. So the terms change at the proposal that the machine turns out to have. */
static void plain_hear_proposal(struct track_oracle *oracle, const struct machine *machine,
                                const struct item_topic *proposal) {
    const struct topic_terms *before = &oracle->terms, *after = &proposal->terms;
    uint8_t proposed[ITEM_BYTES_MAX], adopted[ITEM_BYTES_MAX];
    struct machine_topic topic;
    if (proposal->is_end || before->terms.one_in == 0 ||
        machine_find_topic(machine, oracle->topic, &topic) != STATUS_OK ||
        !slice_equal(proposal->name, oracle->topic) ||
        !slice_equal(plain_encode(after, proposed), plain_encode(&topic.record.terms, adopted)))
        return;
    oracle->is_void |= oracle->has_stakes
                           ? before->track.restarts != after->track.restarts
                           : before->terms.one_in != after->terms.one_in ||
                                 !slice_equal(before->track.checkers.encoded, after->track.checkers.encoded);
    plain_adopt(oracle, after);
    if (oracle->has_stakes) plain_trust(oracle, machine);
}

void track_oracle_hear_item(struct track_oracle *oracle, const struct machine *machine, uint32_t member,
                            const struct item *item) {
    if (!roster_has(machine_roster(machine), member)) return;
    if (oracle->followed != machine_height(machine)) plain_follow_roster(oracle, machine);
    oracle->followed = machine_height(machine);
    if (item->kind == ITEM_TOPIC) plain_hear_proposal(oracle, machine, &item->topic);
    if (item->kind == ITEM_TRUTH) plain_hear_truth(oracle, machine, member, &item->truth);
    if (item->kind == ITEM_TELL && !item->tell.is_value && item->tell.loglik_count <= TRACK_HYPOTHESES_MAX)
        plain_hear_report(oracle, member, &item->tell);
}

static uint64_t plain_seconds(const struct track_oracle *oracle, uint64_t now_us) {
    return (now_us - oracle->since_us + 999999) / 1000000;
}

/* An overdue verdict goes to the end of the list. */
static void plain_expire(struct track_oracle *oracle, uint64_t within_us, uint64_t now_us) {
    for (size_t i = 0, left = oracle->questions_count; left > 0; left--, i++) {
        struct plain_question *one = &oracle->questions[i];
        if (one->has_left || oracle->since_us + one->since_s * 1000000 + within_us > now_us) continue;
        if (one->answer == TRACK_NONE && oracle->has_stakes) plain_move(oracle, one, TRACK_NONE);
        if (one->answer == TRACK_NONE && !oracle->has_stakes) plain_score(oracle, one, -4);
        one->is_overdue |= one->answer == TRACK_NONE;
        one->has_left = one->answer != TRACK_NONE || !one->is_verdict;
        one->since_s = plain_seconds(oracle, now_us);
        if (one->has_left) continue;
        const struct plain_question overdue = *one;
        memmove(one, one + 1, (oracle->questions_count - 1 - i--) * sizeof *one);
        oracle->questions[oracle->questions_count - 1] = overdue;
    }
}

/* The record. */

static struct track_record plain_count(const struct track_oracle *oracle) {
    struct track_record record = {oracle->since_height, oracle->since_us,
                                  .hypotheses_count = oracle->hypotheses_count, .has_stakes = oracle->has_stakes,
                                  .listed = oracle->answers.number};
    for (uint32_t h = 0; h < oracle->hypotheses_count; h++) {
        record.of[h].credit = (int64_t)(oracle->credit[h] + 1e6) - 1000000;
        record.of[h].confirmed = oracle->confirmed[h];
    }
    PLAIN_EACH_QUESTION(oracle) {
        const bool is_known = one->answer < TRACK_NONE;
        if (is_known) record.of[one->answer].answered++;
        if (one->call != TRACK_NONE) record.of[one->call].staked += oracle->has_stakes && plain_waits(one);
        if (!one->is_verdict) continue;
        if (is_known) record.of[one->answer].wrong += one->answer != one->call;
        record.of[one->call].right += one->answer == one->call;
        record.of[one->call].mistaken += is_known && one->answer != one->call;
        record.of[one->call].forfeited += one->answer == TRACK_UNKNOWN;
        record.of[one->call].excused += one->answer == TRACK_OUTAGE;
        record.of[one->call].overdue += one->answer == TRACK_NONE && one->is_overdue;
        record.of[one->call].awaited += oracle->has_stakes && plain_waits(one);
        record.waiting += one->answer == TRACK_NONE;
    }
    return record;
}

/* The names of the trusted are borrowed, so only their count is compared. */
static bool plain_has_record(const struct track_oracle *oracle, const struct track_record *record) {
    const struct track_record own = plain_count(oracle);
    return own.since_height == record->since_height && own.since_us == record->since_us &&
           own.waiting == record->waiting && own.hypotheses_count == record->hypotheses_count &&
           own.has_stakes == record->has_stakes && own.listed == record->listed &&
           memcmp(own.of, record->of, own.hypotheses_count * sizeof *own.of) == 0 &&
           (!own.has_stakes || oracle->trusted_count == record->trusted.count);
}

/* Whatever the missing answers are, the rival's questions are within the bound. */
static bool plain_may_rule_out(const struct track_oracle *oracle, uint32_t rival) {
    uint64_t questions = 0, wrong = 0;
    for (const struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count;
         one++) {
        const bool is_against = one->is_verdict && one->call != rival;
        const bool is_missing = one->answer == TRACK_UNKNOWN || (one->answer == TRACK_NONE && one->is_overdue);
        const bool counts = one->answer == rival || (is_against && is_missing);
        questions += counts;
        wrong += counts && is_against;
    }
    return wrong * oracle->terms.terms.one_in <= questions;
}

/* Over four fifths of the calls that were scored since the credit was last 0 stand confirmed. */
static bool plain_is_mostly_confirmed(const struct track_oracle *oracle, uint32_t call) {
    uint64_t scored = 0, confirmed = 0;
    for (const struct plain_question *one = oracle->questions; one < oracle->questions + oracle->questions_count;
         one++) {
        if (one->call != call || one->scored_at <= oracle->without_credit_at[call]) continue;
        scored++;
        confirmed += one->answer == call && !one->is_overdue;
    }
    return confirmed >= 50 && 5 * confirmed > 4 * scored;
}

/* There are four confirmed calls for this verdict, and for each other that is not known to be right. */
static bool plain_is_staked(const struct track_oracle *oracle, uint32_t call) {
    uint64_t confirmed = 0, unconfirmed = 1;
    PLAIN_EACH_QUESTION(oracle) {
        if (one->call != call) continue;
        confirmed += one->answer == call;
        unconfirmed += one->is_verdict && one->answer != call && one->answer != TRACK_PASSED_OVER;
    }
    return confirmed >= 4 * unconfirmed;
}

static enum track_reason plain_reason(const struct track_oracle *oracle, uint32_t call) {
    const struct track_record record = plain_count(oracle);
    bool has_unseen_rival = false;
    if (call == TRACK_NONE) return REASON_WEAK_EVIDENCE;
    for (uint32_t rival = 0; rival < oracle->hypotheses_count; rival++) {
        if (rival != call && !plain_may_rule_out(oracle, rival)) return REASON_OVER_BOUND;
        has_unseen_rival |= rival != call && record.of[rival].answered < oracle->terms.terms.one_in;
    }
    if (oracle->terms.track.waiting_max > 0 && record.waiting >= oracle->terms.track.waiting_max)
        return REASON_TOO_MANY_WAITING;
    if (!oracle->has_stakes) return oracle->credit[call] < 50 ? REASON_LOW_CREDIT : REASON_NONE;
    const struct track_counts *of = &record.of[call];
    const uint64_t settled = of->mistaken + of->overdue + of->forfeited + of->excused;
    if (oracle->credit[call] < 20 || of->confirmed < 4 * (settled + 1)) return REASON_LOW_CREDIT;
    if (has_unseen_rival) return REASON_UNSEEN_RIVAL;
    const bool is_covered =
        oracle->credit[call] >= 4 * (double)(of->staked + 1) && of->confirmed >= 4 * (settled + of->awaited + 1);
    return is_covered ? REASON_NONE : REASON_TOO_MANY_WAITING;
}

/* Calls. */

/* Without the members of `left_out`, and then without the `trimmed` that favour `a` most. */
static int64_t plain_lead(const struct track *track, struct slice steps, uint32_t a, uint32_t b,
                          struct member_set left_out, uint32_t trimmed) {
    const size_t count = track->record.hypotheses_count;
    for (;; trimmed--) {
        int64_t sum = 0, most = 0;
        uint32_t keenest = MEMBERS_MAX;
        for (uint32_t m = 0; m < steps.bytes / count; m++) {
            if (member_set_has(&left_out, m)) continue;
            const int64_t term =
                (int64_t)track->reputations[m] * (steps.data[m * count + b] - steps.data[m * count + a]);
            sum += term;
            keenest = term > most ? m : keenest;
            most = term > most ? term : most;
        }
        if (trimmed == 0 || keenest == MEMBERS_MAX) return sum;
        (void)member_set_add(&left_out, keenest);
    }
}

static bool plain_reaches(const struct track *track, struct slice steps, uint32_t a,
                          const struct member_set *left_out, uint32_t trimmed) {
    for (uint32_t b = 0; b < track->record.hypotheses_count; b++)
        if (b != a && plain_lead(track, steps, a, b, *left_out, trimmed) <= track->thresholds[b]) return false;
    return true;
}

static bool plain_has_reported(const struct track_oracle *oracle, const struct plain_seal *seal, uint32_t member,
                               const uint8_t *steps) {
    static const uint8_t silence[TRACK_HYPOTHESES_MAX];
    if (!member_set_has(&seal->counted, member)) return memcmp(steps, silence, oracle->hypotheses_count) == 0;
    for (size_t i = oracle->reports_count; i > 0; i--) {
        const struct plain_report *report = &oracle->reports[i - 1];
        if (report->member == member && question_id_equal(&report->id, &seal->id) &&
            memcmp(report->steps, steps, oracle->hypotheses_count) == 0)
            return true;
    }
    return false;
}

/* Seals. */

void track_oracle_hear_verdict(struct track_oracle *oracle, const struct machine *machine,
                               const struct record_belief *verdict) {
    struct track_terms terms;
    struct docket_entry entry;
    if (!slice_equal(verdict->topic, oracle->topic) || !record_belief_is_tracked(verdict)) return;
    oracle->seals = plain_grow(oracle->seals, oracle->seals_count, sizeof *oracle->seals);
    struct plain_seal *seal = &oracle->seals[oracle->seals_count++];
    *seal = (struct plain_seal){verdict->question, verdict->reason, verdict->top, .has_record = false};
    seal->has_record = record_track_of(verdict, &terms, &seal->record) == STATUS_OK;
    MUST(docket_entry_of(verdict, &entry));
    seal->number = entry.before.number + 1;
    for (uint32_t i = 0; i < entry.ballots_count; i++)
        if (machine_weight(machine, entry.ballots[i].member) > 0)
            (void)member_set_add(&seal->counted, entry.ballots[i].member);
}

static bool plain_has_quorum(const struct track_oracle *oracle, const struct machine *machine, uint32_t reports) {
    const uint32_t stations = plain_count_among(machine, &oracle->terms.track.stations),
                   minority = plain_minority(machine);
    if (stations < 2 * minority + 1) return false;
    return quorum_met(reports, stations, machine_roster(machine)->threshold) ||
           (oracle->has_stakes && reports >= stations - minority);
}

static const char *plain_seal(struct track_oracle *oracle, const struct machine *machine,
                              const struct member_set *liars, struct plain_seal *seal) {
    const struct track *track = machine_track(machine, oracle->topic);
    const uint32_t minority = plain_minority(machine);
    struct waiting_question kept;
    uint32_t call = TRACK_NONE;
    oracle->tally.sealed[seal->reason]++;
    if (!seal->has_record || !plain_has_record(oracle, &seal->record)) return "the record that a verdict carries";
    for (uint32_t m = 0; m < MEMBERS_MAX; m++)
        if (member_set_has(&seal->counted, m) && !plain_is_among(machine, &oracle->terms.track.stations, m))
            member_set_remove(&seal->counted, m);
    const bool is_kept = machine_find_waiting(machine, &seal->id, &kept);
    if (!plain_has_quorum(oracle, machine, member_set_count(&seal->counted)))
        return is_kept || seal->reason != REASON_NO_QUORUM ? "a question without a quorum" : NULL;
    if (!is_kept) return "a question with a quorum is not due";
    uint8_t steps[MEMBERS_MAX * TRACK_HYPOTHESES_MAX];
    packed_steps_unpack(kept.steps, oracle->hypotheses_count, steps);
    kept.steps = slice_of(steps, (size_t)packed_steps_places(kept.steps.bytes, oracle->hypotheses_count) *
                                     oracle->hypotheses_count);
    for (size_t m = 0; m < kept.steps.bytes / oracle->hypotheses_count; m++)
        if (!plain_has_reported(oracle, seal, (uint32_t)m, kept.steps.data + m * oracle->hypotheses_count))
            return "a question's evidence";
    for (uint32_t h = 0; h < oracle->hypotheses_count; h++)
        if (plain_reaches(track, kept.steps, h, &(struct member_set){0}, minority)) call = h;
    if (call != kept.question.call) return "a call";
    if (call != TRACK_NONE && member_set_count(liars) <= minority &&
        !plain_reaches(track, kept.steps, call, liars, 0))
        return "a call that the honest members' evidence does not reach";
    if (seal->reason != plain_reason(oracle, call)) return "a question's status or reason";
    if (seal->top != (seal->reason == REASON_NONE ? call : 0)) return "a question's outcome";
    if (seal->reason == REASON_NONE &&
        !(oracle->has_stakes ? plain_is_staked : plain_is_mostly_confirmed)(oracle, call))
        return "a verdict whose calls were not confirmed";
    oracle->questions = plain_grow(oracle->questions, oracle->questions_count, sizeof *oracle->questions);
    struct plain_question *one = &oracle->questions[oracle->questions_count++];
    *one = (struct plain_question){.id = seal->id,
                                   .call = call,
                                   .answer = TRACK_NONE,
                                   .is_verdict = seal->reason == REASON_NONE,
                                   .is_drawn = oracle->terms.track.check_one_in == 1,
                                   .since_s = plain_seconds(oracle, machine_time_us(machine)),
                                   .sealed_at = ++oracle->events,
                                   .number = seal->number,
                                   .needed = plain_needed(oracle, machine),
                                   .listed = TRACK_NONE};
    memset(one->votes, TRACK_NONE, sizeof one->votes);
    return NULL;
}

/* Blocks. */

static void plain_begin(struct track_oracle *oracle, const struct machine *machine, const struct topic_terms *terms) {
    oracle->questions_count = oracle->trusted_count = 0;
    oracle->since_height = machine_height(machine);
    oracle->since_us = machine_time_us(machine);
    oracle->hypotheses_count = terms->hypotheses_count;
    oracle->tally.records++;
    memset(oracle->credit, 0, sizeof oracle->credit);
    memset(oracle->peak, 0, sizeof oracle->peak);
    memset(oracle->confirmed, 0, sizeof oracle->confirmed);
    plain_adopt(oracle, terms);
    plain_follow_roster(oracle, machine);
}

static const char *plain_check_topic(const struct track_oracle *oracle, const struct machine *machine,
                                     const struct record_topic *topic) {
    struct track_present present;
    struct slice name;
    if (!plain_has_record(oracle, &machine_track(machine, oracle->topic)->record)) return "the record after a block";
    if (!oracle->has_stakes) return NULL;
    if (track_present_of(topic, &present) != STATUS_OK || !plain_has_record(oracle, &present.record))
        return "the record that the members sign";
    while (name_list_next(&present.record.trusted, &name))
        if (!plain_trusts(oracle, name)) return "the checkers whom the record has trusted";
    return hash_equal(&present.answers.hash, &oracle->answers.hash) ? oracle->difference : "the list of answers";
}

const char *track_oracle_check(struct track_oracle *oracle, const struct machine *machine,
                               const struct member_set *liars) {
    const size_t seals_count = oracle->seals_count;
    const bool is_new = oracle->is_void || oracle->terms.terms.one_in == 0;
    struct machine_topic topic;
    oracle->seals_count = 0;
    oracle->is_void = false;
    if (machine_find_topic(machine, oracle->topic, &topic) != STATUS_OK || !topic_is_tracked(&topic.record.terms)) {
        oracle->questions_count = oracle->terms.terms.one_in = 0;
        oracle->answers = (struct docket_position){0};
        return seals_count > 0 ? "a verdict of a topic that has ended" : NULL;
    }
    plain_follow_roster(oracle, machine);
    PLAIN_EACH_QUESTION(oracle) {
        if (oracle->has_stakes && one->answer != one->listed && one->answer != TRACK_PASSED_OVER)
            plain_list(oracle, machine, one);
    }
    if (is_new) plain_begin(oracle, machine, &topic.record.terms);
    plain_expire(oracle, oracle->terms.track.answer_within_us, machine_time_us(machine));
    for (size_t i = 0; i < seals_count; i++) {
        const char *difference = plain_seal(oracle, machine, liars, &oracle->seals[i]);
        if (difference != NULL) return difference;
    }
    return plain_check_topic(oracle, machine, &topic.record);
}
