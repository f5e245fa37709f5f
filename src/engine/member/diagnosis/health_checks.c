#include "diagnosis/health_checks.h"

#include <inttypes.h>

#include "api/prometheus.h"
#include "base/num.h"
#include "codec/rfc3339.h"
#include "health/troubles.h"
#include "machine/juries/check_reads.h"
#include "machine/topic_reads.h"

/* Daemons draw by themselves, and a liar can hold that up for a minute. The rest takes a person, and gets a day, or half the time limit. */
#define HEALTH_CHECKS_DAEMONS_US UINT64_C(120000000)
#define HEALTH_CHECKS_PERSON_US  (UINT64_C(86400) * 1000000)

enum { HEALTH_CHECKS_KEY_BYTES = TOPIC_NAME_BYTES_MAX + 32, HEALTH_CHECKS_NAMED_MAX = 8 };

struct health_checks_jury {
    const struct machine *machine;
    const struct record_topic *topic;
    char name[TOPIC_NAME_BYTES_MAX + 1];
    uint64_t now_us;
    json_t *troubles;
};

/* The kind's key is its cause. Takes over the detail. */
static void health_checks_say(const struct health_checks_jury *jury, struct health_kind kind, struct text *detail) {
    char key[HEALTH_CHECKS_KEY_BYTES];
    const char *cause = kind.key;
    (void)snprintf(key, sizeof key, "%s %s", cause, jury->name);
    kind.key = key;
    json_t *trouble = health_add(jury->troubles, kind, "in the jury %s, %.*s", jury->name, (int)detail->bytes,
                                 detail->bytes > 0 ? detail->data : "");
    health_fill(health_label(cause, trouble), "TOPIC", jury->name);
    text_free(detail);
}

static void health_checks_add_broken(const struct health_checks_jury *jury) {
    static const struct health_kind kind = {
        "check_broken", HEALTH_WARNING, "A JURY'S BOUND IS BROKEN",
        "The checked tables keep their bound, so act on those. Members should renew their known answers. "
        "This ends when a later check finds the bound kept. To see the last result: credimus spot-check MEMBER_DIR --topic TOPIC"};
    struct text detail = {0};
    if (jury->topic->checks.broken == 0) return;
    text_format(&detail, "spot check %" PRIu64 " found more wrong immediate verdicts than the bound allows",
                jury->topic->checks.broken);
    health_checks_say(jury, kind, &detail);
}

static void health_checks_add_lapsed(const struct health_checks_jury *jury) {
    static const struct health_kind kind = {
        "check_lapsed", HEALTH_WARNING, "A SPOT CHECK HAS LAPSED",
        "Its cases get no checked table. Ask its checker why, since a lapse can hide a bad result. "
        "This ends when a later check is final. A checker begins one with: credimus spot-check MEMBER_DIR --topic TOPIC --draw auto -o sample.csv"};
    struct text detail = {0};
    if (jury->topic->checks.finding != FINDING_LAPSED) return;
    text_format(&detail, "spot check %" PRIu64 " ended without a table", jury->topic->checks.ended);
    health_checks_say(jury, kind, &detail);
}

static void health_checks_add_differing(const struct health_checks_jury *jury, const struct check_note *note) {
    static const struct health_kind kind = {
        "check_differs", HEALTH_CRITICAL, "A SPOT CHECK'S RESULT IS DISPUTED",
        "Either this machine is faulty, or a third of the members lie. Don't rely on that check. "
        "Save it with credimus certificate MEMBER_DIR --topic TOPIC --spot-check last --ballots, and verify that on another machine. "
        "This ends when a later check agrees."};
    struct text detail = {0};
    if (note == NULL || note->differing == 0) return;
    text_format(&detail,
                "this member computes another summary of spot check %" PRIu64 " than the group has made final",
                note->differing);
    health_checks_say(jury, kind, &detail);
}

/* Only a notice, and only where there are immediate verdicts to judge: small samples are in order, unless a gate relies on them. */
static void health_checks_add_unclear(const struct health_checks_jury *jury) {
    static const struct health_kind kind = {
        "check_unclear", HEALTH_OK, "A JURY'S BOUND IS UNCONFIRMED",
        "Its checked table keeps the bound, but credimus gate --checked-within stays closed. "
        "A check can confirm a bound of 1 in K once it has 10 K drawn cases whose ballots had odds, and by class as many of each class. "
        "Cases that fit no class count against it, so propose a new jury for a new class."};
    struct text detail = {0};
    if (jury->topic->checks.finding != FINDING_UNCLEAR ||
        machine_docket(jury->machine, jury->topic->name)->decided == 0)
        return;
    text_format(&detail, "spot check %" PRIu64 " could not tell whether the immediate verdicts keep their bound",
                jury->topic->checks.ended);
    health_checks_say(jury, kind, &detail);
}

static bool health_checks_add_no_checker(const struct health_checks_jury *jury) {
    static const struct health_kind kind = {
        "check_no_checker", HEALTH_WARNING, "A JURY HAS NO CHECKER",
        "A quorum names another with: credimus topic propose MEMBER_DIR TOPIC --checkers NAME"};
    const struct roster *roster = machine_roster(jury->machine);
    struct text detail = {0};
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && machine_is_checker(jury->machine, jury->topic, m)) return false;
    text_put_text(&detail,
                  "nobody can open a spot check, since each checker has left the group or has a proof against it");
    health_checks_say(jury, kind, &detail);
    return true;
}

static void health_checks_add_without_ballots(const struct health_checks_jury *jury, const struct open_check *open) {
    static const struct health_kind kind = {
        "check_no_ballots", HEALTH_WARNING, "A SPOT CHECK LACKS ITS BALLOTS",
        "Start any member that may still have them. If they are lost, its checker makes way for the next check with: "
        "credimus spot-check MEMBER_DIR --topic TOPIC --abandon"};
    struct text detail = {0};
    text_format(&detail, "neither this member nor those that it reaches have the ballots of spot check %" PRIu64,
                open->record.link.number);
    health_checks_say(jury, kind, &detail);
}

static void health_checks_put_awaited(struct text *text, const struct roster *roster, const struct open_check *open) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < roster->members; m++) {
        enum check_step step;
        if (!roster_has(roster, m) || !open_check_awaits(open, m, &step)) continue;
        if (count == 0) text_format(text, " for the %s of %s", check_step_name(step), roster->names[m]);
        if (count > 0 && count < HEALTH_CHECKS_NAMED_MAX) text_format(text, ", %s", roster->names[m]);
        count++;
    }
    if (count > HEALTH_CHECKS_NAMED_MAX) text_format(text, " and %u more", count - HEALTH_CHECKS_NAMED_MAX);
    if (count == 0) text_put_text(text, " for enough equal summaries");
}

/* A check that is on its way is only a notice. */
static void health_checks_add_open(const struct health_checks_jury *jury, const struct open_check *open) {
    const bool awaits_person = open->record.stage == CHECK_ANSWERING;
    const uint64_t patience_us =
        num_min_u64(group_check_is_drawn(&open->record) ? HEALTH_CHECKS_PERSON_US : HEALTH_CHECKS_DAEMONS_US,
                    jury->topic->terms.jury.checkers.limit_us / 2);
    const struct health_kind kind = {
        "check_waits", jury->now_us >= open->record.opened_us + patience_us ? HEALTH_WARNING : HEALTH_OK,
        "A SPOT CHECK WAITS",
        awaits_person
            ? "If no answers will come, its checker or a quorum can end it with --abandon. Its checker gets the same sample again with: credimus spot-check MEMBER_DIR --topic TOPIC --draw auto -o sample.csv"
            : "Members take this step by themselves. See whether those are running, and whether they call themselves well."};
    char time[RFC3339_BYTES];
    struct text detail = {0};
    text_format(&detail, "spot check %" PRIu64 " waits", open->record.link.number);
    health_checks_put_awaited(&detail, machine_roster(jury->machine), open);
    text_format(&detail, "; it lapses at %s", rfc3339_put(open->lapses_us, RFC3339_SECONDS, time));
    health_checks_say(jury, kind, &detail);
}

/* A checker that never opens a check leaves no lapse. */
static void health_checks_add_overdue(const struct health_checks_jury *jury) {
    static const struct health_kind kind = {
        "check_overdue", HEALTH_WARNING, "A JURY GOES UNCHECKED",
        "Cases that wait beyond the jury's lifetime never get a checked table. "
        "A checker begins a check with: credimus spot-check MEMBER_DIR --topic TOPIC --draw auto -o sample.csv"};
    const struct topic_terms *terms = &jury->topic->terms;
    const uint64_t since_us = machine_unchecked_since_us(jury->machine, jury->topic->name);
    char time[RFC3339_BYTES];
    struct text detail = {0};
    if (since_us > jury->now_us || jury->now_us - since_us < terms->jury.checkers.limit_us) return;
    text_format(&detail, "no spot check has taken the cases of %s", rfc3339_put(since_us, RFC3339_SECONDS, time));
    health_checks_say(jury, kind, &detail);
}

void health_checks_add(const struct machine *machine, const struct check_notes *notes, uint64_t now_us,
                       json_t *troubles) {
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        struct health_checks_jury jury = {machine, &topic.record, "", now_us, troubles};
        if (!topic_has_checkers(&topic.record.terms)) continue;
        memcpy(jury.name, topic.record.name.data, topic.record.name.bytes);
        const struct open_check *open = machine_open_check(machine, topic.record.name);
        const struct check_note *note = check_notes_find(notes, &topic.record);
        health_checks_add_differing(&jury, note);
        health_checks_add_broken(&jury);
        health_checks_add_unclear(&jury);
        health_checks_add_lapsed(&jury);
        const bool has_checker = !health_checks_add_no_checker(&jury);
        if (open != NULL && note != NULL && note->without_ballots == open->record.link.number)
            health_checks_add_without_ballots(&jury, open);
        else if (open != NULL)
            health_checks_add_open(&jury, open);
        else if (has_checker)
            health_checks_add_overdue(&jury);
    }
}

void health_checks_put_metrics(struct text *text, const struct machine *machine) {
    metrics_put_head(text, "jury_spot_checks", "gauge", "A jury's spot checks.");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);) {
        const struct check_history *history = &topic.record.checks;
        const char *const states[] = {"open", "final", "lapsed"};
        const uint64_t counts[] = {history->opened - history->ended, history->ended - history->lapsed,
                                   history->lapsed};
        for (size_t i = 0; i < sizeof counts / sizeof *counts && topic_has_checkers(&topic.record.terms); i++)
            text_format(text, "credimus_jury_spot_checks{topic=\"%.*s\",state=\"%s\"} %" PRIu64 "\n",
                        (int)topic.record.name.bytes, (const char *)topic.record.name.data, states[i], counts[i]);
    }
}
