#include "lab/choosers.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/prng.h"
#include "base/rules.h"
#include "belief/juries/conformal_jury.h"
#include "lab/group.h"
#include "machine/juries/attendance.h"
#include "machine/juries/jury_reads.h"
#include "machine/topic_reads.h"
#include "verifier/table.h"
#include "wire/juries/round.h"
#include "wire/line.h"

#define CHOOSERS_TOPIC   "chosen"
#define CHOOSERS_TURN_US UINT64_C(1000000)

/* The truth is always 0. The invented cases follow the real ones, and only liars vote on them. */
enum { CHOOSERS_MEMBERS_MAX = 16, CHOOSERS_ONE_IN = 5, CHOOSERS_REAL = 120, CHOOSERS_CASES = 130 };
/* In turns, of one block each. Ballots come in the first ones, and by the last every case has ended. */
enum { CHOOSERS_WINDOW = 3, CHOOSERS_VOTING = 12, CHOOSERS_LIFETIME = 16, CHOOSERS_TURNS = 30, CHOOSERS_NEVER = 0 };

enum choosers_ploy { CHOOSE_WINS_ONLY, CHOOSE_WINS_FIRST, CHOOSE_TO_HURRY, CHOOSE_AT_RANDOM, CHOOSERS_PLOYS };

/* Who says what, and when. The liars have the first places. */
struct choosers_script {
    struct choosers_plan plan;
    uint32_t deadline; /* 0: none */
    struct choosers_move {
        uint32_t turn;
        struct conformal_ballot ballot;
    } moves[CHOOSERS_CASES][CHOOSERS_MEMBERS_MAX];
};

struct choosers_game {
    const struct choosers_script *script;
    struct group *group;
    uint32_t turn;
    /* What a member would serve. */
    uint8_t rows[CHOOSERS_CASES * CERTIFICATE_CASE_BYTES_MAX], last[RECORD_BELIEF_BYTES_MAX];
    struct writer rows_writer, last_writer;
    /* What the reader has verified. */
    struct choosers_row {
        uint32_t turn;
        int32_t outcome; /* -1: undecided */
    } read[CHOOSERS_CASES];
    struct choosers_outcome outcome;
};

/* The script. */

static struct choosers_move choosers_lie(struct prng *prng, enum choosers_ploy ploy, bool can_win) {
    const struct conformal_ballot lie = {1, UINT32_MAX}, any[] = {lie, {0, UINT32_MAX}, {2, 1}, CONFORMAL_NO_BALLOT};
    switch (ploy) {
    case CHOOSE_WINS_ONLY: return (struct choosers_move){can_win ? 1 : CHOOSERS_NEVER, lie};
    case CHOOSE_WINS_FIRST: return (struct choosers_move){can_win ? 1 : CHOOSERS_VOTING, lie};
    case CHOOSE_TO_HURRY: return (struct choosers_move){1, can_win ? lie : CONFORMAL_NO_BALLOT};
    default: break;
    }
    uint32_t turn = (uint32_t)prng_below(prng, CHOOSERS_VOTING + 1);
    return (struct choosers_move){turn, any[prng_below(prng, sizeof any / sizeof *any)]};
}

/* The honest members take turns to err, just enough of them at a time for the liars to make a majority. */
static void choosers_write(struct choosers_script *script) {
    const uint32_t n = script->plan.members, liars = quorum_minority(n), honest = n - liars,
                   erring = n / 2 + 1 - liars;
    const uint32_t needed = (uint32_t)conformal_odds_needed(n, CHOOSERS_ONE_IN);
    const uint32_t winnable = CHOOSERS_REAL / needed * honest / erring;
    const enum choosers_ploy ploy = (enum choosers_ploy)(script->plan.seed % CHOOSERS_PLOYS);
    struct prng prng = prng_seeded(script->plan.seed);
    if (script->plan.rules >= RULES_DOCKETS && prng_chance(&prng, 1, 2))
        script->deadline = 1 + (uint32_t)prng_below(&prng, CHOOSERS_VOTING);
    for (uint32_t i = 0; i < CHOOSERS_CASES; i++) {
        for (uint32_t m = 0; m < liars; m++)
            script->moves[i][m] = choosers_lie(&prng, ploy, i < winnable || i >= CHOOSERS_REAL);
        for (uint32_t m = liars; m < n && i < CHOOSERS_REAL; m++) {
            struct choosers_move *move = &script->moves[i][m];
            bool errs = i < winnable && (m + i * erring) % honest < erring;
            move->turn = 1 + (uint32_t)prng_below(&prng, CHOOSERS_VOTING / 2);
            move->ballot = (struct conformal_ballot){errs, needed - (!errs && prng_chance(&prng, 1, 5))};
        }
    }
}

/* Whether more members than can lie have voted on the case by that turn. */
static bool choosers_has_begun(const struct choosers_script *script, uint32_t i, uint32_t turn) {
    uint32_t voters = 0;
    for (uint32_t m = 0; m < script->plan.members; m++)
        voters += script->moves[i][m].turn != CHOOSERS_NEVER && script->moves[i][m].turn <= turn;
    return voters > quorum_minority(script->plan.members);
}

/* The members. */

static void choosers_on_verdict(void *context, const struct record_belief *verdict) {
    struct choosers_game *game = context;
    const struct docket_row row = docket_row_of(verdict);
    certificate_put_case(&game->rows_writer, &row);
    game->last_writer = writer_of(game->last, sizeof game->last);
    record_belief_put(&game->last_writer, RECORD_VERDICT, verdict);
}

static void choosers_propose(const struct choosers_game *game, uint32_t member, bool is_early) {
    struct item item = {.kind = ITEM_TOPIC, .topic.name = slice_of_text(CHOOSERS_TOPIC)};
    struct topic_terms *terms = &item.topic.terms;
    topic_terms_default(MODE_PANEL, terms);
    terms->hypotheses[terms->hypotheses_count++] = slice_of_text("other");
    terms->lifetime_us = CHOOSERS_LIFETIME * CHOOSERS_TURN_US;
    terms->terms = (struct terms){.window_us = CHOOSERS_WINDOW * CHOOSERS_TURN_US, .one_in = CHOOSERS_ONE_IN};
    terms->jury = (struct jury_terms){.deadline_us = game->script->deadline * CHOOSERS_TURN_US, .is_early = is_early};
    (void)group_say(game->group, member, &item);
}

static void choosers_vote(const struct choosers_game *game, uint32_t member) {
    for (uint32_t i = 0; i < CHOOSERS_CASES; i++) {
        const struct choosers_move *move = &game->script->moves[i][member];
        char subject[12];
        if (move->turn != game->turn) continue;
        (void)snprintf(subject, sizeof subject, "%u", i);
        struct item item = {.kind = ITEM_TELL,
                            .tell = {.subject = {slice_of_text(CHOOSERS_TOPIC), slice_of_text(subject)},
                                     .observation = slice_of_text(ROUND_VOTE),
                                     .is_value = true,
                                     .odds = move->ballot.odds,
                                     .loglik_count = 1,
                                     .loglik = {move->ballot.answer}}};
        MUST(machine_subject_id(group_machine(game->group), &item.tell.subject, &item.tell.question));
        (void)group_say(game->group, member, &item);
    }
}

/* The reader. */

/* As a verifier does, once it has checked the signatures. */
static struct verified_table choosers_verify(const struct choosers_game *game) {
    static uint8_t record[RECORD_TOPIC_BYTES_MAX];
    const struct certificate certificate = {.entries = writer_slice(&game->rows_writer)};
    struct writer writer = writer_of(record, sizeof record);
    struct verified_table table;
    struct record_belief last;
    struct record_topic topic;
    struct trie_path path;
    enum record_kind kind;
    MUST(record_belief_read(writer_slice(&game->last_writer), &kind, &last));
    MUST(verify_table(&certificate, &last, &table));
    MUST(machine_topic_proof(group_machine(game->group), last.topic, &writer, &path));
    MUST(record_topic_read(writer_slice(&writer), &topic));
    verify_table_caseload(&topic.caseload, &last, &table);
    return table;
}

/* Returns the promise that the table breaks, or NULL. */
static const char *choosers_read(struct choosers_game *game) {
    const struct choosers_script *script = game->script;
    const struct verified_table table = choosers_verify(game);
    struct choosers_outcome *outcome = &game->outcome;
    uint64_t told = table.until.number + table.pending + table.lapsed, begun = 0, number = 0, i;
    for (struct slice rest = table.rows, text; rest.bytes > 0;) {
        struct docket_row row;
        MUST(certificate_next_case(&rest, &text, &row));
        if (++number <= outcome->rows) continue;
        MUST(line_decimal(row.subject, &i));
        if (game->read[i].turn != CHOOSERS_NEVER) return "a case has two rows";
        if (row.is_decided && !quorum_met(row.ballots, row.heads, THRESHOLD_DEFAULT))
            return "a verdict lacks a quorum";
        game->read[i] = (struct choosers_row){game->turn, row.is_decided ? (int32_t)row.outcome : -1};
        outcome->rows++;
        outcome->wrong += row.outcome > 0;
    }
    for (uint32_t one = 0; one < CHOOSERS_CASES; one++) {
        begun += choosers_has_begun(script, one, game->turn);
        bool is_due = script->deadline > 0 && game->turn > script->deadline &&
                      choosers_has_begun(script, one, game->turn - script->deadline);
        if (is_due && game->read[one].turn == CHOOSERS_NEVER) return "a case has no row by its deadline";
    }
    if (game->turn >= CHOOSERS_VOTING / 2 && (uint64_t)outcome->wrong * CHOOSERS_ONE_IN > told)
        return "too many of the cases that the reader hears of are wrong";
    if (!table.is_counted) return script->plan.rules < RULES_DOCKETS ? NULL : "the table has no count";
    if (game->turn == CHOOSERS_TURNS && table.pending > 0) return "a case never ends";
    return told == begun ? NULL : "the reader does not hear of exactly the begun cases";
}

/* The game. */

static void choosers_run(struct choosers_game *game, const struct choosers_script *script, bool is_early) {
    game->script = script;
    game->group = group_new_within(script->plan.members, script->plan.rules, 16 * STATE_BYTES_MIN);
    game->rows_writer = writer_of(game->rows, sizeof game->rows);
    group_listen(game->group, (struct group_ears){.context = game, .judged = choosers_on_verdict});
    for (; game->turn <= CHOOSERS_TURNS && game->outcome.fault == NULL; game->turn++) {
        for (uint32_t m = 0; m < script->plan.members; m++) {
            if (game->turn == 0)
                choosers_propose(game, m, is_early);
            else
                choosers_vote(game, m);
            group_emit_batch(game->group, m, (1 + game->turn) * CHOOSERS_TURN_US, false);
        }
        group_block(game->group);
        if (game->rows_writer.bytes > 0) game->outcome.fault = choosers_read(game);
    }
}

static struct attendance choosers_attendance(const struct choosers_game *game) {
    return machine_docket(group_machine(game->group), slice_of_text(CHOOSERS_TOPIC))->attendance;
}

/* A run of cases with a quorum ends a shortfall, and an early jury seals those sooner. So one jury's shortfall may reach
 * further back than the other's, and a member may lack in those further cases, but in no others. */
static bool choosers_shortfalls_agree(uint64_t cases, uint64_t lacked, uint64_t other_cases, uint64_t other_lacked) {
    return cases >= other_cases && lacked >= other_lacked && lacked - other_lacked <= cases - other_cases;
}

static const char *choosers_compare(struct choosers_game *patient, const struct choosers_game *early) {
    if (early->outcome.fault != NULL) return early->outcome.fault;
    const struct attendance slow = choosers_attendance(patient), fast = choosers_attendance(early);
    if (slow.inquorate != fast.inquorate) return "the early jury has another number of inquorate cases";
    const bool may_recover = patient->script->deadline > 0 && slow.inquorate + ATTENDANCE_RUN_MIN <= CHOOSERS_CASES;
    patient->outcome.shortfalls_differ = slow.shortfall != fast.shortfall;
    if (patient->outcome.shortfalls_differ && !may_recover) return "the early jury has another shortfall";
    for (uint32_t i = 0; i < CHOOSERS_CASES; i++) {
        if (early->read[i].outcome != patient->read[i].outcome || early->read[i].turn > patient->read[i].turn)
            return "the early jury has another outcome, or a later one";
        patient->outcome.sooner += early->read[i].turn < patient->read[i].turn;
    }
    for (uint32_t m = 0; m < patient->script->plan.members; m++) {
        struct juror waited = *machine_juror(group_machine(patient->group), slice_of_text(CHOOSERS_TOPIC), m);
        const struct juror *hurried = machine_juror(group_machine(early->group), slice_of_text(CHOOSERS_TOPIC), m);
        /* A jury without any timing forgives no first miss. */
        if (patient->script->deadline == 0) waited.missed_us = num_min_u64(waited.missed_us, hurried->missed_us);
        if (choosers_shortfalls_agree(slow.shortfall, waited.shortfall, fast.shortfall, hurried->shortfall) ||
            choosers_shortfalls_agree(fast.shortfall, hurried->shortfall, slow.shortfall, waited.shortfall))
            waited.shortfall = hurried->shortfall;
        if (memcmp(&waited, hurried, sizeof waited) != 0) return "a member has another record in the early jury";
    }
    return early->outcome.rows == patient->outcome.rows ? NULL : "the early jury has other rows";
}

struct choosers_outcome choosers_play(struct choosers_plan plan) {
    struct choosers_script script = {.plan = plan};
    struct choosers_game *games = calloc(2, sizeof *games);
    CHECK(games != NULL && plan.members >= MEMBERS_MIN && plan.members <= CHOOSERS_MEMBERS_MAX);
    choosers_write(&script);
    choosers_run(&games[0], &script, false);
    if (games[0].outcome.fault == NULL && plan.rules >= RULES_DOCKETS) {
        choosers_run(&games[1], &script, true);
        games[0].outcome.fault = choosers_compare(&games[0], &games[1]);
        group_free(games[1].group);
    }
    const struct choosers_outcome outcome = games[0].outcome;
    group_free(games[0].group);
    free(games);
    return outcome;
}
