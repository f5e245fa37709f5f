/* The further chapters of `credimus demo --all`: the same group answers questions while members lie, contradict themselves and
 * are cut off. Figures are those of this run. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/check.h"
#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "quorum/quorum.h"
#include "wire/item.h"

/* m0 and m1 lie, m0 runs the copy; m0 and m7 are cut off, so that what is left is a quorum with a liar in it. */
enum { GUILTY = 0, ASKER = 2, READER = 3, CUT_FIRST = 0, CUT_SECOND = 7, BORNE = 2 };
enum { NAT_BYTES = 16 };

#define FIRST_TITLE  "Is login-harbor.example malicious?"
#define SECOND_TITLE "Is 203.0.113.9 part of it?"
#define THIRD_TITLE  "Is 198.51.100.77 its control server?"
#define NUMBER_TITLE "How warm is it in the server room?"
/* With the default cap, five against one just reach the margin, and miss it once a slow member has lost any weight. */
#define POOL_CAP "2.8"
#define FORGED   "forged.cert"

/* The honest members' evidence in nats, by place; the liars' entries are unused. */
static const char *const seen_by_all[DEMO_MEMBERS] = {NULL, NULL, "9.1", "8.6", "9.4", "8.9", "9.6", "8.8"};
static const char *const seen_in_the_cut[DEMO_MEMBERS] = {NULL, NULL, "3.1", "2.8", "3.4", "2.9", "3.2", NULL};

/* Readings in degrees. m0 has no weight by then, so it isn't asked. */
static const char *const read_by_all[DEMO_MEMBERS] = {NULL, "9000", "21.4", "21.6", "21.5", "21.3", "21.7", "21.5"};

/* --- asking and telling --- */

int demo_ask(struct demo *demo, json_t *body) {
    struct reply reply;
    CHECK(body != NULL);
    int code = demo_call(demo, ASKER, "/v1/questions?ack=committed", body, &reply);
    if (code != COMMAND_DONE) return code;
    (void)snprintf(demo->question, sizeof demo->question, "%s", reply_text(reply.json, "question", ""));
    reply_free(&reply);
    return COMMAND_DONE;
}

/* Asks the question in the body, with the margin that its answer must have. */
static int ask_whole(struct demo *demo, json_t *body) {
    MUST(json_object_set_new(body, "min_margin", json_integer(BORNE)));
    return demo_ask(demo, body);
}

static int story_ask_pool(struct demo *demo, const char *title) {
    return ask_whole(demo, json_pack("{s:s, s:s, s:[s, s], s:s}", "title", title, "mode", "pool", "hypotheses", "yes",
                                     "no", "cap", POOL_CAP));
}

static json_t *story_words_of(const struct demo *demo, const char *observation, const char *llr) {
    json_t *body = json_pack("{s:s, s:s, s:s}", "question", demo->question, "observation", observation, "llr", llr);
    CHECK(body != NULL);
    return body;
}

/* The strongest false report that the format allows. */
static void strongest_lie(char ret_text[NAT_BYTES]) {
    (void)snprintf(ret_text, NAT_BYTES, "-%lld", (long long)(ITEM_LIMIT_QUANTA / QUANTA_PER_NAT));
}

static bool story_knows_question(struct demo *demo, uint32_t place) {
    json_t *belief = demo_look_at_question(demo, place, "committed");
    bool knows = reply_text(belief, "question", NULL) != NULL;
    json_decref(belief);
    return knows;
}

static bool story_teller_knows(struct demo *demo) { return story_knows_question(demo, demo->teller); }

/* The member may be a block behind the one that asked. */
int demo_report(struct demo *demo, uint32_t member, json_t *body) {
    struct reply reply;
    demo->teller = member;
    int code = demo_wait(demo, "the member knows the question", story_teller_knows);
    if (code != COMMAND_DONE) {
        json_decref(body);
        return code;
    }
    code = demo_call(demo, member, "/v1/evidence?ack=committed", body, &reply);
    if (code == COMMAND_DONE) reply_free(&reply);
    return code;
}

/* The liars go first, so that the result doesn't depend on timing. */
static int story_tell_all(struct demo *demo, const char *observation, uint32_t first, uint32_t end,
                          const char *const seen[DEMO_MEMBERS]) {
    char lie[NAT_BYTES];
    int code = COMMAND_DONE;
    strongest_lie(lie);
    for (uint32_t i = first; i < end && code == COMMAND_DONE; i++) {
        code = demo_report(demo, i, story_words_of(demo, observation, i < DEMO_LIARS ? lie : seen[i]));
    }
    return code;
}

/* Prints all reports from the log, and their plain sum. */
static int story_print_evidence(struct demo *demo, double *ret_sum) {
    char path[128];
    struct reply reply;
    double sum = 0;
    (void)snprintf(path, sizeof path, "/v1/questions/%s/evidence", demo->question);
    int code = demo_call(demo, READER, path, NULL, &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *list = json_object_get(reply.json, "evidence");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);
        double llr = json_number_value(json_object_get(item, "llr"));
        bool lies = reply_whole(item, "member") < DEMO_LIARS;
        (void)printf("    %s  %+6.1f%s\n", reply_text(item, "name", "?"), llr, lies ? "  (lies)" : "");
        sum += llr;
    }
    reply_free(&reply);
    *ret_sum = sum;
    return COMMAND_DONE;
}

/* --- states to wait for --- */

static bool is_final_at(struct demo *demo, uint32_t member) {
    json_t *answer = demo_look_at_question(demo, member, "final");
    bool is_final = strcmp(reply_text(answer, "finality", ""), "final") == 0 &&
                    strcmp(reply_text(answer, "status", ""), "decided") == 0;
    json_decref(answer);
    return is_final;
}

bool demo_is_final_for_all(struct demo *demo) {
    bool all = true;
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) all = is_final_at(demo, i);
    return all;
}

static bool is_decided(struct demo *demo) {
    json_t *answer = demo_look_at_question(demo, READER, "committed");
    bool decided = strcmp(reply_text(answer, "status", ""), "decided") == 0;
    json_decref(answer);
    return decided;
}

/* The index of the fork among a member's proofs, or -1. */
static int fork_known(struct demo *demo, uint32_t member) {
    int found = -1;
    json_t *answer = demo_try(demo, member, "/v1/proofs", NULL);
    const json_t *proofs = json_object_get(answer, "proofs");
    for (size_t i = 0; i < json_array_size(proofs) && found < 0; i++) {
        const json_t *proof = json_array_get(proofs, i);
        bool is_fork = strcmp(reply_text(proof, "kind", ""), "fork") == 0;
        if (is_fork && reply_whole(proof, "member") == GUILTY) found = (int)i;
    }
    json_decref(answer);
    return found;
}

/* The position after which m0 or its copy would sign a report at once; -1 while it would not. A process that has just started first
 * asks the others what it has signed, which its reports show and its status does not. */
static long long story_lane_end(struct demo *demo, uint32_t place) {
    json_t *own = demo_try(demo, place, "/v1/topics/" TOPIC_THREATS "/reports", NULL);
    bool would_sign = json_is_false(json_object_get(own, "recovering")) && story_knows_question(demo, place);
    long long end = would_sign ? reply_whole(own, "submitted_seq") : -1;
    json_decref(own);
    return end;
}

static bool both_would_sign_one_position(struct demo *demo) {
    long long end = story_lane_end(demo, GUILTY);
    return end >= 0 && end == story_lane_end(demo, DEMO_COPY);
}

/* A member that has ended is reported by the next wait. */
static void story_signal(struct demo *demo, bool (*is_meant)(uint32_t member), int number) {
    for (uint32_t i = 0; i < DEMO_MEMBERS; i++) {
        if (is_meant(i)) (void)kill(demo->processes.ids[i], number);
    }
}

static bool is_witness(uint32_t member) { return member != GUILTY; }

/* The others are paused meanwhile. They would pass the first batch on, and a process that hears of a batch under its
 * own key stops signing, so on a slow machine there would never be a fork. */
static void both_speak(struct demo *demo) {
    char observation[32];
    (void)snprintf(observation, sizeof observation, "sighting %u", ++demo->rounds);
    story_signal(demo, is_witness, SIGSTOP);
    json_decref(demo_try(demo, GUILTY, "/v1/evidence?ack=local", story_words_of(demo, observation, "2")));
    json_decref(demo_try(demo, DEMO_COPY, "/v1/evidence?ack=local", story_words_of(demo, observation, "-2")));
    story_signal(demo, is_witness, SIGCONT);
}

/* The original and the copy contradict each other until every honest member has both batches for one position. */
static bool both_have_spoken(struct demo *demo) {
    bool all = true;
    for (uint32_t i = GUILTY + 1; i < DEMO_MEMBERS && all; i++) all = fork_known(demo, i) >= 0;
    if (!all && both_would_sign_one_position(demo)) both_speak(demo);
    return all;
}

static json_t *record_of_guilty(struct demo *demo, uint32_t member) {
    json_t *answer = demo_try(demo, member, "/v1/members", NULL);
    json_t *record = json_incref(json_array_get(json_object_get(answer, "members"), GUILTY));
    json_decref(answer);
    return record;
}

static double weight_of_guilty(struct demo *demo, uint32_t member) {
    json_t *record = record_of_guilty(demo, member);
    const json_t *weight = json_object_get(record, "weight");
    double value = json_is_number(weight) ? json_number_value(weight) : -1;
    json_decref(record);
    return value;
}

static bool is_sealed_for_all(struct demo *demo) {
    bool all = true;
    for (uint32_t i = GUILTY + 1; i < DEMO_MEMBERS && all; i++) {
        json_t *status = demo_status(demo, i);
        const json_t *lane = json_array_get(json_object_get(status, "lanes"), GUILTY);
        all = json_is_true(json_object_get(lane, "sealed")) && weight_of_guilty(demo, i) == 0;
        json_decref(status);
    }
    return all;
}

static bool is_cut(uint32_t member) { return member == CUT_FIRST || member == CUT_SECOND; }

static bool cut_is_agreed(struct demo *demo) {
    bool all = true;
    for (uint32_t i = 0; i < DEMO_MEMBERS && all; i++) {
        if (is_cut(i)) continue;
        json_t *status = demo_status(demo, i);
        all = json_array_size(json_object_get(status, "unreachable")) == 2 &&
              strcmp(reply_text(status, "threshold", "?"), reply_text(status, "base_threshold", "?")) != 0;
        json_decref(status);
    }
    return all;
}

/* --- the chapters --- */

static int explain_belief(struct demo *demo, double sum) {
    json_t *answer = demo_look_at_question(demo, READER, "final");
    bool is_true = strcmp(reply_text(answer, "outcome", ""), "malicious") == 0;
    json_decref(answer);
    if (!is_true) return demo_fail(demo, "the group should have found the page malicious, but did not");
    demo_say("A plain sum of these reports gives %+.1f: \"%s\". "
             "Credimus totals each member's reports and leaves out the extreme totals, so shouting does not help.",
             sum, sum > 0 ? "malicious" : "benign");
    demo_say("Nobody can know who is honest, so the verdict allows for any %u of the %u members to lie.",
             quorum_minority(demo->genesis.members), demo->genesis.members);
    return COMMAND_DONE;
}

int demo_tell_question(struct demo *demo) {
    double sum;
    int code = demo_ask(demo, json_pack("{s:s, s:[s, s], s:b}", "title", FIRST_TITLE, "hypotheses", "malicious",
                                        "benign", "wait_for_all", 1));
    if (code != COMMAND_DONE) return code;
    demo_say(
        "m%d asks: %s Each member reports how strongly its evidence favours yes, in nats (1 nat multiplies the odds by e). "
        "m0 and m1 claim the opposite, as strongly as the format allows.",
        ASKER, FIRST_TITLE);
    code = story_tell_all(demo, "the page as it was found", 0, DEMO_MEMBERS, seen_by_all);
    if (code == COMMAND_DONE) code = demo_wait(demo, "the first verdict is final everywhere", demo_is_final_for_all);
    if (code == COMMAND_DONE) code = story_print_evidence(demo, &sum);
    if (code == COMMAND_DONE) {
        code = demo_run(demo, 0, DEMO_WORDS("show", "m3", demo->question, "--read", "final"));
    }
    return code == COMMAND_DONE ? explain_belief(demo, sum) : code;
}

/* Anyone with the genesis can verify the saved proof. */
static int save_proof(struct demo *demo) {
    char number[16];
    (void)snprintf(number, sizeof number, "%d", fork_known(demo, READER));
    int code = demo_run(demo, 0, DEMO_WORDS("proof", "save", "m3", number, "-o", DEMO_PROOF));
    if (code != COMMAND_DONE) return code;
    return demo_run(demo, 0, DEMO_WORDS("proof", "verify", DEMO_PROOF, "--genesis", GENESIS_FILE));
}

int demo_tell_fork(struct demo *demo) {
    double before = weight_of_guilty(demo, READER);
    int code = story_ask_pool(demo, SECOND_TITLE);
    if (code != COMMAND_DONE) return code;
    demo_say("m0 starts a second process with the same key and a copy of its ledger, and keeps it from giving way. "
             "Asked \"%s\", one says yes and the other no, before either can hear of the other. "
             "Both sign as m0, at the same position in m0's lane (its own chain of reports).",
             SECOND_TITLE);
    code = demo_copy_ledger(demo);
    if (code == COMMAND_DONE) code = demo_start(demo, DEMO_COPY);
    if (code == COMMAND_DONE) code = demo_wait(demo, "every member has the proof against m0", both_have_spoken);
    if (code == COMMAND_DONE) code = demo_wait(demo, "m0's lane is sealed everywhere", is_sealed_for_all);
    if (code == COMMAND_DONE) code = save_proof(demo);
    if (code != COMMAND_DONE) return code;
    demo_say("No honest member would sign both, so the two signatures are proof, and the proof goes into the log. "
             "Every member seals m0's lane and drops its weight from %g to %g, at the same height.",
             before, weight_of_guilty(demo, READER));
    processes_stop(&demo->processes, DEMO_COPY);
    return demo_wait(demo, "all members are one group again", demo_all_are_one);
}

static int explain_cut(struct demo *demo) {
    json_t *status = demo_status(demo, READER);
    size_t missing = json_array_size(json_object_get(status, "unreachable"));
    demo_say("The others have noticed: level %s, %zu of %u missing. "
             "They record this in the log, so certificates now need %s of the members instead of %s. "
             "Ordering still needs only %u signatures, so work continues. "
             "Five members answer a third question honestly, and m1 lies again.",
             reply_text(status, "level", "?"), missing, demo->genesis.members, reply_text(status, "threshold", "?"),
             reply_text(status, "base_threshold", "?"), quorum_size(demo->genesis.members, demo->genesis.threshold));
    json_decref(status);
    return COMMAND_DONE;
}

/* Asked for a final answer, the member refuses and offers the provisional one. */
static int explain_provisional(struct demo *demo) {
    json_t *answer = demo_look_at_question(demo, READER, "final");
    const json_t *shares = json_object_get(answer, "signed");
    bool is_refused = strcmp(reply_text(answer, "error", ""), "NOT_FINAL") == 0;
    bool is_provisional =
        strcmp(reply_text(json_object_get(answer, "provisional"), "finality", ""), "provisional") == 0;
    long long heads = reply_whole(shares, "heads");
    long long needed = reply_whole(shares, "needed");
    json_decref(answer);
    if (!is_refused || !is_provisional)
        return demo_fail(demo, "the verdict should have been provisional during the partition");
    int code = demo_run(demo, COMMAND_REFUSED, DEMO_WORDS("show", "m3", demo->question, "--read", "final"));
    if (code != COMMAND_DONE) return code;
    demo_say("If a provisional answer will do, you have it. "
             "If you ask for a final one, you learn that %lld of %lld have signed, and who is missing. "
             "The other side is too small to decide anything, so there can't be a second history.",
             heads, needed);
    return COMMAND_DONE;
}

int demo_tell_partition(struct demo *demo) {
    uint32_t n = demo->genesis.members;
    struct threshold t = demo->genesis.threshold;
    demo_say(
        "A decision needs %u of %u signatures. "
        "Any two quorums share at least %u members, so even %u liars can't create two histories, and the group keeps deciding with up to %u members down.",
        quorum_size(n, t), n, quorum_available(n, t), quorum_safe(n, t), quorum_live(n, t));
    demo_say("m%d and m%d fall silent, one liar and one honest member. "
             "Their processes are paused, which looks like a cut cable to the others.",
             CUT_FIRST, CUT_SECOND);
    story_signal(demo, is_cut, SIGSTOP);
    int code = demo_wait(demo, "the others agree that two are missing", cut_is_agreed);
    if (code == COMMAND_DONE) code = explain_cut(demo);
    if (code == COMMAND_DONE) code = story_ask_pool(demo, THIRD_TITLE);
    if (code == COMMAND_DONE) code = story_tell_all(demo, "own logs", CUT_FIRST + 1, CUT_SECOND, seen_in_the_cut);
    if (code == COMMAND_DONE) code = demo_wait(demo, "the remaining members have decided", is_decided);
    return code == COMMAND_DONE ? explain_provisional(demo) : code;
}

static double story_seconds(void) {
    struct timespec now;
    MUST(clock_gettime(CLOCK_MONOTONIC, &now));
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

int demo_tell_healing(struct demo *demo) {
    story_signal(demo, is_cut, SIGCONT);
    double began = story_seconds();
    int code = demo_wait(demo, "the verdict is final everywhere after the partition", demo_is_final_for_all);
    double took = story_seconds() - began;
    if (code == COMMAND_DONE)
        code = demo_wait(demo, "all members have the same root after the partition", demo_all_are_one);
    if (code != COMMAND_DONE) return code;
    json_t *status = demo_status(demo, READER);
    demo_say("m%d and m%d are back. %.1f s later the verdict is final at all %u members, without any new evidence: "
             "they fetched the blocks they missed, computed the same state and signed it.",
             CUT_FIRST, CUT_SECOND, took, demo->genesis.members);
    demo_say(
        "All members are at height %lld with root %.16s: one history. "
        "m0's signature still counts, because it computes the same state as the others, but its evidence has no weight.",
        reply_whole(status, "height"), reply_text(status, "root", "?"));
    json_decref(status);
    return COMMAND_DONE;
}

/* --- the certificate --- */

static int judge_certificates(struct demo *demo) {
    int code = demo_run(
        demo, 0,
        DEMO_WORDS("verify", DEMO_VERDICT, "--genesis", GENESIS_FILE, "--expect", "yes", "--allow-unpromised"));
    if (code != COMMAND_DONE) return code;
    demo_say("A certificate holds signatures over one root, and the hashes that link that root to the verdict. "
             "If you trust the genesis file, you need to trust nobody else. "
             "A pool has no bound on wrong verdicts, so it passes only with --allow-unpromised. "
             "Now we change one byte in a copy: 7 becomes 6 in the title.");
    code = demo_run(demo, COMMAND_REFUSED, DEMO_WORDS("verify", FORGED, "--genesis", GENESIS_FILE));
    if (code != COMMAND_DONE) return code;
    demo_say("The changed verdict no longer hashes to the root that the members signed.");
    return COMMAND_DONE;
}

int demo_tell_verdict(struct demo *demo) {
    char path[128];
    struct reply reply;
    (void)snprintf(path, sizeof path, "/v1/certificates/%s", demo->question);
    int code = demo_call(demo, READER, path, NULL, &reply);
    if (code != COMMAND_DONE) return code;
    size_t bytes = reply.bytes;
    code = demo_write_file(demo, DEMO_VERDICT, slice_of(reply.text, reply.bytes));
    bool is_forged =
        code == COMMAND_DONE && demo_forge(&reply, "\nbelief ", THIRD_TITLE, strcspn(THIRD_TITLE, "7"), '7' ^ '6');
    if (is_forged) code = demo_write_file(demo, FORGED, slice_of(reply.text, reply.bytes));
    reply_free(&reply);
    if (code == COMMAND_DONE && !is_forged) code = demo_fail(demo, "the certificate does not contain the verdict");
    if (code != COMMAND_DONE) return code;
    demo_say("m%d hands out a certificate for the verdict, %zu bytes long. "
             "Checking it needs only the genesis file, not a running member.",
             READER, bytes);
    return judge_certificates(demo);
}

/* --- a number --- */

static int tell_value(struct demo *demo, uint32_t member, const char *value) {
    json_t *body = json_pack("{s:s, s:s, s:s}", "question", demo->question, "observation", "at noon", "value", value);
    CHECK(body != NULL);
    return demo_report(demo, member, body);
}

/* Lists the readings, "9000 (lies), 21.4, ...", and computes their average. */
static double list_read(char *ret_text, size_t bytes) {
    double sum = 0;
    uint32_t count = 0;
    size_t at = 0;
    for (uint32_t i = 0; i < DEMO_MEMBERS; i++) {
        if (read_by_all[i] == NULL) continue;
        int put = snprintf(ret_text + at, bytes - at, "%s%s%s", count > 0 ? ", " : "", read_by_all[i],
                           i < DEMO_LIARS ? " (lies)" : "");
        CHECK(put > 0 && (size_t)put < bytes - at);
        at += (size_t)put;
        sum += strtod(read_by_all[i], NULL);
        count++;
    }
    return sum / count;
}

static int explain_number(struct demo *demo) {
    char told[128];
    double average = list_read(told, sizeof told);
    json_t *answer = demo_look_at_question(demo, READER, "final");
    const json_t *range = json_object_get(json_object_get(json_object_get(answer, "number"), "ranges"), "live");
    const char *value = reply_text(answer, "outcome", "?");
    bool is_near = strtod(value, NULL) > 21 && strtod(value, NULL) < 22;
    if (is_near)
        demo_say(
            "m1 to m7 say how warm the server room is: %s. The average is %.1f °C; "
            "the group's answer is %s °C, and whatever any %lld of them had said instead, it would be %s to %s °C.",
            told, average, value, reply_whole(range, "members"), reply_text(range, "low", "?"),
            reply_text(range, "high", "?"));
    json_decref(answer);
    return is_near ? COMMAND_DONE : demo_fail(demo, "the group should have found about 21.5 degrees, but did not");
}

int demo_tell_number(struct demo *demo) {
    int code = ask_whole(demo, json_pack("{s:s, s:s, s:s, s:s, s:i}", "title", NUMBER_TITLE, "mode", "number",
                                         "tolerance", "0.5", "unit", "°C", "decimals", 1));
    for (uint32_t i = 0; i < DEMO_MEMBERS && code == COMMAND_DONE; i++)
        if (read_by_all[i] != NULL) code = tell_value(demo, i, read_by_all[i]);
    if (code == COMMAND_DONE) code = demo_wait(demo, "the number is final everywhere", demo_is_final_for_all);
    return code == COMMAND_DONE ? explain_number(demo) : code;
}
