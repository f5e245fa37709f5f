/* The demo's twelve questions about coins, on which two members lie. They show the attack that adding up evidence invites,
 * how liars lose their weight, and the proof of one report.
 *
 * Invariant: all evidence is fixed, and every question waits for all members, so each run has the same verdicts and weights. */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "base/check.h"
#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "home/keys.h"
#include "standing/dissent.h"

#define COIN_CERTIFICATE "coin.cert"
#define COIN_FORGED      "forged-lie.cert"
#define COIN_PROVEN      "flip 500"
/* Each small lie claims odds of 1.03 for the wrong side, and each flip of a 60:40 coin has odds of 1.5. */
#define COIN_LIE  0.03
#define COIN_FLIP 0.405465108

enum { COIN_LIES = 1000, COIN_FLIPS = 100, COIN_READER = 3, COIN_COLUMNS = 30 };
/* A weight falls for all once more members have asked than may lie. */
enum { COIN_ASKERS = DEMO_LIARS + 1 };

/* The side that each coin favours, and how often the honest members see it. They take turns with these counts. */
static const char coin_sides[] = "hthhtthtthht";
static const uint32_t coin_seen[DEMO_MEMBERS - DEMO_LIARS] = {58, 63, 55, 61, 59, 64};
enum { COIN_QUESTIONS = sizeof coin_sides - 1 };
_Static_assert((int)COIN_QUESTIONS == (int)DISSENT_ALARM, "the last verdict takes the liars' last weight");

static const char *coin_side(uint32_t coin) { return coin_sides[coin] == 'h' ? "heads" : "tails"; }

/* A question. */

/* On the first coin, every flip and every lie is a report. On the others, each member reports its total. */
static json_t *coin_reports_of(const struct demo *demo, uint32_t coin, uint32_t member) {
    const bool lies = member < DEMO_LIARS;
    const uint32_t count = lies ? COIN_LIES : COIN_FLIPS;
    const uint32_t seen = lies ? 0 : coin_seen[(member - DEMO_LIARS + coin) % (DEMO_MEMBERS - DEMO_LIARS)];
    const double step = (lies ? COIN_LIE : COIN_FLIP) * (coin_sides[coin] == 'h' ? 1 : -1);
    json_t *reports = json_array();
    for (uint32_t i = 0; i < (coin == 0 ? count : 1); i++) {
        const double ratio = coin > 0 ? (2.0 * seen - count) * step : i < seen ? step : -step;
        MUST(
            json_array_append_new(reports, json_pack("{s:s, s:o, s:o}", "question", demo->question, "observation",
                                                     coin > 0 ? json_string("all flips") : json_sprintf("flip %u", i),
                                                     "llr", json_sprintf("%.9f", ratio))));
    }
    return reports;
}

/* All who ask the same about one subject share the question. */
static int coin_ask(struct demo *demo, uint32_t coin, uint32_t member) {
    struct reply reply;
    json_t *body = json_pack("{s:s, s:o, s:[s, s], s:i, s:b, s:b}", "title", "Which side does the coin favour?",
                             "subject", json_sprintf("coin %u", coin + 1), "hypotheses", "heads", "tails", "one_in",
                             99, "independent", true, "wait_for_all", true);
    const int code = demo_call(demo, member, "/v1/questions?ack=committed", body, &reply);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(demo->question, sizeof demo->question, "%s", reply_text(reply.json, "question", ""));
    reply_free(&reply);
    return COMMAND_DONE;
}

/* Asks about the next coin, and ends the story unless the verdict is right. The caller releases the belief, whatever this returns. */
static int coin_decide(struct demo *demo, json_t **ret_belief) {
    const uint32_t coin = demo->coins++;
    int code = COMMAND_DONE;
    for (uint32_t m = DEMO_LIARS; m < DEMO_LIARS + COIN_ASKERS && code == COMMAND_DONE; m++)
        code = coin_ask(demo, coin, m);
    for (uint32_t m = 0; m < DEMO_MEMBERS && code == COMMAND_DONE; m++)
        code = demo_report(demo, m, coin_reports_of(demo, coin, m));
    if (code == COMMAND_DONE) code = demo_wait(demo, "the verdict is final everywhere", demo_is_final_for_all);
    *ret_belief = code == COMMAND_DONE ? demo_look_at_question(demo, COIN_READER, "final") : NULL;
    if (code != COMMAND_DONE || strcmp(reply_text(*ret_belief, "outcome", ""), coin_side(coin)) == 0) return code;
    return demo_fail(demo, "the verdict on coin %u should be %s, but is not", coin + 1, coin_side(coin));
}

/* A thousand small lies. */

/* A column is one nat. */
static void coin_print_total(const json_t *total) {
    static const char bar[] = "##############################";
    _Static_assert(sizeof bar == COIN_COLUMNS + 1, "the longest bar");
    double nats = (double)reply_whole(total, "total_quanta") / (double)QUANTA_PER_NAT;
    int columns = (int)fmin(round(fabs(nats)), COIN_COLUMNS);
    (void)printf("    %s %*.*s|%-*.*s %s\n", reply_text(total, "name", "?"), COIN_COLUMNS, nats < 0 ? columns : 0,
                 bar, COIN_COLUMNS / 2, nats < 0 ? 0 : columns, bar,
                 json_is_true(json_object_get(total, "kept")) ? "counts" : "left out");
}

static int coin_explain(struct demo *demo, const json_t *belief) {
    const json_t *promise = json_object_get(belief, "promise"), *totals = json_object_get(promise, "totals");
    const json_t *sum = json_object_get(json_object_get(belief, "textbook"), "sum");
    double tails = json_number_value(json_array_get(json_object_get(sum, "posterior"), 1));
    if (tails <= 0.9999) return demo_fail(demo, "the lies should have fooled a plain sum, but did not");
    (void)printf("       %*s| heads\n", COIN_COLUMNS, "tails ");
    for (size_t i = 0; i < json_array_size(totals); i++) coin_print_total(json_array_get(totals, i));
    demo_say("Textbook Bayes adds up all reports, and is over 99.99 %% sure of tails. Credimus certifies %s.",
             reply_text(belief, "outcome", "?"));
    demo_say("%s", reply_text(promise, "text", "?"));
    return COMMAND_DONE;
}

int demo_tell_coin(struct demo *demo) {
    json_t *belief = NULL;
    demo_say(
        "Which side does a coin favour? Six report 100 flips each. "
        "m0 and m1 each make up 1,000 reports that lean 3 %% to tails. Credimus adds up each member's evidence, and leaves out the extremes:");
    int code = coin_decide(demo, &belief);
    memcpy(demo->first_question, demo->question, sizeof demo->question);
    if (code == COMMAND_DONE)
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("certificate", "m3", demo->question, "-o", COIN_CERTIFICATE));
    if (code == COMMAND_DONE)
        code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("verify", COIN_CERTIFICATE, "--genesis", GENESIS_FILE, "--expect", "heads",
                                          "--allow-independent"));
    if (code == COMMAND_DONE) code = coin_explain(demo, belief);
    json_decref(belief);
    return code;
}

/* Dissent. */

struct coin_weights {
    double liars;     /* the higher of theirs */
    double others;    /* the lowest of theirs */
    bool has_counted; /* every verdict so far */
};

static struct coin_weights coin_weigh(struct demo *demo) {
    json_t *answer = demo_try(demo, COIN_READER, "/v1/members", NULL);
    struct coin_weights weights = {0, 1, true};
    for (uint32_t m = 0; m < DEMO_MEMBERS; m++) {
        const json_t *dissent = json_object_get(json_array_get(json_object_get(answer, "members"), m), "dissent");
        const double weight = json_number_value(json_object_get(dissent, "weight"));
        if (m < DEMO_LIARS) weights.liars = fmax(weights.liars, weight);
        if (m >= DEMO_LIARS) weights.others = fmin(weights.others, weight);
        if (m < DEMO_LIARS) weights.has_counted &= reply_whole(dissent, "strikes") == demo->coins;
    }
    json_decref(answer);
    return weights;
}

static bool coin_is_counted(struct demo *demo) { return coin_weigh(demo).has_counted; }

static void coin_print_weights(const struct coin_weights weights[COIN_QUESTIONS]) {
    (void)printf("    %-20s", "the verdict");
    for (uint32_t coin = 0; coin < COIN_QUESTIONS; coin++) (void)printf(" %5s", coin_side(coin));
    (void)printf("\n    %-20s", "weight of m0 and m1");
    for (uint32_t coin = 0; coin < COIN_QUESTIONS; coin++) (void)printf(" %5.2f", weights[coin].liars);
    (void)printf("\n    %-20s", "weight of the others");
    for (uint32_t coin = 0; coin < COIN_QUESTIONS; coin++) (void)printf(" %5.2f", weights[coin].others);
    (void)putchar('\n');
}

int demo_tell_dissent(struct demo *demo) {
    struct coin_weights weights[COIN_QUESTIONS];
    int code = COMMAND_DONE;
    for (uint32_t coin = 0; coin < COIN_QUESTIONS && code == COMMAND_DONE; coin++) {
        json_t *belief = NULL;
        if (coin > 0) code = coin_decide(demo, &belief);
        json_decref(belief);
        if (code == COMMAND_DONE) code = demo_wait(demo, "the liars' opposition is counted", coin_is_counted);
        if (code == COMMAND_DONE) weights[coin] = coin_weigh(demo);
    }
    if (code != COMMAND_DONE) return code;
    if (weights[COIN_QUESTIONS - 1].liars > 0)
        return demo_fail(demo, "the liars should have lost their weight, but have not");
    demo_say(
        "The two lie about eleven more coins. All twelve verdicts are right, and each member counts from the log who has opposed them:");
    coin_print_weights(weights);
    return demo_run_abridged(demo, (const char *const[]){"m0, m1 ", NULL}, DEMO_WORDS("members", "m3"));
}

/* The proof of one report. */

/* The ratio follows the observation in an array of one, and CBOR has its sign in this bit. */
static int coin_forge(struct demo *demo) {
    enum { COIN_SIGN = 0x20, COIN_PROOF_BYTES = 1 << 15 };
    char path[CONFIG_PATH_BYTES], text[COIN_PROOF_BYTES] = "";
    struct config_detail detail;
    struct reply proof = {.text = text};
    MUST(config_path(demo->directory, DEMO_REPORT, path, sizeof path));
    if (file_read(path, false, text, sizeof text - 1, &proof.bytes, &detail) != STATUS_OK)
        return demo_fail(demo, "%s", detail.text);
    if (!demo_forge(&proof, "\nitem ", COIN_PROVEN, strlen(COIN_PROVEN) + 1, COIN_SIGN))
        return demo_fail(demo, "the proof should have the report, but lacks it");
    return demo_write_file(demo, COIN_FORGED, slice_of(text, proof.bytes));
}

int demo_tell_report(struct demo *demo) {
    static const char *const shown[] = {"OK", "observation", "signed", NULL};
    demo_say("Each report has a proof: its author's signature, and Merkle paths to a root that the group has signed. "
             "Here is one of m0's lies. Checking it takes only the public keys in " GENESIS_FILE ":");
    int code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("certificate", "m3", demo->first_question, "--report", "m0",
                                          "--observation", COIN_PROVEN, "-o", DEMO_REPORT));
    if (code == COMMAND_DONE)
        code =
            demo_run_abridged(demo, shown, DEMO_WORDS("verify", DEMO_REPORT, "--genesis", GENESIS_FILE, "--report"));
    if (code == COMMAND_DONE) code = coin_forge(demo);
    if (code != COMMAND_DONE) return code;
    demo_say("m0 passes on a copy in which that report favours heads.");
    return demo_run(demo, COMMAND_REFUSED, DEMO_WORDS("verify", COIN_FORGED, "--genesis", GENESIS_FILE, "--report"));
}
