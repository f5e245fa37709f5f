/* Notes beside a question (api/notes.h). */
#include "api/notes.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/late.h"
#include "api/render.h"
#include "base/check.h"
#include "codec/rfc3339.h"
#include "crypto/sha256.h"

/* The most observations listed for a question. */
enum { NOTES_NAMED = 4 };
/* Room for members' names in a sentence. */
enum { NOTES_NAMES_BYTES = 100 };

struct note_list {
    struct text *text;
    unsigned count;
};

static void put_note(struct note_list *list, const char *kind, struct slice observation, const char *error,
                     const char *sentence) {
    struct text *text = list->text;
    text_format(text, "%s{\"kind\": \"%s\", \"observation\": ", list->count++ > 0 ? ", " : "", kind);
    if (observation.bytes > 0) {
        text_put_string(text, observation);
    } else {
        text_put_text(text, "null");
    }
    render_word(text, "error", error);
    text_put_text(text, ", \"text\": ");
    text_put_string(text, slice_of_text(sentence));
    text_put_text(text, "}");
}

static bool notes_counts_at_quorum(const struct record_belief *belief) {
    return belief->about.is_number && belief->about.lifetime_us > 0 && belief->has_terms;
}

/* Explains why a question has evidence but no contributors. */
static void put_uncounted(struct note_list *list, const struct machine *machine, const struct record_belief *belief) {
    struct refusal sentence;
    uint32_t heads = machine_heads(machine), quorum = late_quorum(machine);
    if (belief->contributors > 0 || belief->items == 0 || record_belief_is_round(belief)) return;
    if (mode_has_totals(belief->mode)) {
        (void)refusal_say(&sentence, STATUS_NOT_ALLOWED,
                          "none of it counts: the members who reported it have no weight");
    } else if (record_belief_is_open(belief)) {
        (void)refusal_say(&sentence, STATUS_SEALED,
                          "none of it counts so far: an observation counts once %" PRIu32 " of %" PRIu32
                          " members have reported on it%s",
                          quorum, heads,
                          notes_counts_at_quorum(belief) ? " within the lifetime of evidence"
                                                         : " and its window has ended, or once all have");
    } else {
        (void)refusal_say(&sentence, STATUS_SEALED,
                          "none of it counted: there was no observation on which %" PRIu32 " of %" PRIu32
                          " members had reported",
                          quorum, heads);
    }
    put_note(list, "uncounted", slice_of(NULL, 0), NULL, sentence.detail);
}

/* Whether this member has a report on it that can still be retracted. */
static enum status notes_standing_of(const struct machine *machine, const struct question_id *id, uint32_t member,
                                     struct slice observation) {
    struct item retract = {.kind = ITEM_RETRACT, .retract = {.question = *id, .observation = observation}};
    return machine_check_item(machine, member, &retract, slice_of(NULL, 0));
}

/* The members with weight who have no report on an observation. */
struct note_missing {
    uint32_t reports;
    uint32_t count;
    char names[NOTES_NAMES_BYTES]; /* of the first few */
};

static struct note_missing notes_find_missing(const struct machine *machine, const struct question_id *id,
                                              struct slice observation) {
    struct note_missing missing = {0};
    uint32_t named = 0;
    for (uint32_t m = 0; m < machine_members(machine); m++) {
        if (machine_weight(machine, m) == 0) continue;
        if (notes_standing_of(machine, id, m, observation) == STATUS_OK) {
            missing.reports++;
            continue;
        }
        const char *name = machine_roster(machine)->names[m];
        size_t used = strlen(missing.names);
        if (missing.count++ > named ||
            used + strlen(name) + sizeof ", " + sizeof " and others" > sizeof missing.names)
            continue;
        (void)snprintf(missing.names + used, sizeof missing.names - used, "%s%s", named++ > 0 ? ", " : "", name);
    }
    size_t used = strlen(missing.names);
    if (named < missing.count) (void)snprintf(missing.names + used, sizeof missing.names - used, " and others");
    return missing;
}

static uint64_t notes_window_end_us(const struct machine *machine, const struct question_id *id,
                                    struct slice observation) {
    struct hash name;
    uint64_t index;
    MUST(machine_find_question(machine, id, &index));
    sha256_of(observation, &name);
    return question_window_end_us(machine_question(machine, index).evidence, &name);
}

static void put_waiting(struct note_list *list, const struct machine *machine, const struct record_belief *belief,
                        struct slice observation) {
    char time[RFC3339_BYTES];
    struct refusal sentence;
    struct note_missing missing = notes_find_missing(machine, &belief->question, observation);
    uint32_t quorum = late_quorum(machine);
    rfc3339_put(notes_window_end_us(machine, &belief->question, observation), RFC3339_SECONDS, time);
    if (missing.reports < quorum) {
        (void)refusal_say(&sentence, STATUS_SEALED,
                          "%" PRIu32 " of %" PRIu32 " members have reported, and the quorum is %" PRIu32
                          "; it waits for %s until %s",
                          missing.reports, machine_heads(machine), quorum, missing.names, time);
    } else if (notes_counts_at_quorum(belief)) {
        (void)refusal_say(&sentence, STATUS_SEALED, "it does not count, because it is older than evidence may be");
    } else {
        (void)refusal_say(
            &sentence, STATUS_SEALED,
            "%" PRIu32 " of %" PRIu32
            " members have reported: it counts once the rest have, or when its window ends; it waits for %s until %s",
            missing.reports, machine_heads(machine), missing.names, time);
    }
    put_note(list, "waiting", observation, NULL, sentence.detail);
}

static bool is_ignored(const struct ignored_question *ignored, struct slice observation) {
    for (uint32_t i = 0; ignored != NULL && i < ignored->named; i++) {
        const struct ignored_item *item = &ignored->newest[i];
        if (!item->is_retract && slice_equal(slice_of(item->observation, item->observation_bytes), observation))
            return true;
    }
    return false;
}

/* Lists this member's latest observations, while the question is open and none of them counts. */
static void put_own(struct note_list *list, const struct notes *notes, const struct record_belief *belief,
                    const struct ignored_question *ignored) {
    const struct machine *machine = notes->machine;
    struct slice observation;
    struct refusal why;
    uint64_t at = 0;
    bool is_weightless = late_is_weightless(machine, notes->self, &why);
    if (!record_belief_is_open(belief)) return;
    if (!is_weightless && (belief->contributors > 0 || mode_has_totals(belief->mode))) return;
    for (unsigned i = 0; i < NOTES_NAMED && recent_next(notes->recent, &belief->question, &at, &observation); i++) {
        enum status standing = notes_standing_of(machine, &belief->question, notes->self, observation);
        if (standing == STATUS_OK && is_weightless) {
            put_note(list, "weightless", observation, status_name(why.status), why.detail);
        } else if (standing == STATUS_OK) {
            put_waiting(list, machine, belief, observation);
        } else if (standing == STATUS_SEALED && !is_weightless && !is_ignored(ignored, observation)) {
            (void)refusal_say(&why, standing,
                              "void, because fewer than %" PRIu32 " members had reported when its window ended%s",
                              late_quorum(machine), notes_counts_at_quorum(belief) ? ", or it is too old" : "");
            put_note(list, "void", observation, status_name(standing), why.detail);
        }
    }
}

/* A refused item may have been resubmitted since, for example after a lack of space. */
static bool is_told_again(const struct notes *notes, const struct record_belief *belief,
                          const struct ignored_item *item) {
    struct slice observation = slice_of(item->observation, item->observation_bytes);
    return !item->is_retract && record_belief_is_open(belief) &&
           notes_standing_of(notes->machine, &belief->question, notes->self, observation) == STATUS_OK;
}

/* Returns how many there are in all. */
static uint64_t put_ignored(struct note_list *list, const struct notes *notes, const struct record_belief *belief,
                            const struct ignored_question *ignored) {
    uint64_t count = ignored->count;
    for (uint32_t i = 0; i < ignored->named; i++) {
        const struct ignored_item *item = &ignored->newest[i];
        struct refusal why, sentence;
        if (is_told_again(notes, belief, item)) {
            count--;
            continue;
        }
        (void)late_explain(notes->machine, &belief->question, item->is_retract, item->why, &why);
        (void)refusal_say(&sentence, item->why, "%s %s", item->is_retract ? "was not retracted;" : "did not count;",
                          why.detail);
        put_note(list, "refused", slice_of(item->observation, item->observation_bytes), status_name(item->why),
                 sentence.detail);
    }
    return count;
}

void notes_put(struct text *text, const struct notes *notes, const struct record_belief *belief) {
    const struct ignored_question *ignored = ignored_find(notes->ignored, &belief->question);
    struct note_list list = {text, 0};
    text_put_text(text, ", \"notes\": [");
    put_uncounted(&list, notes->machine, belief);
    put_own(&list, notes, belief, ignored);
    uint64_t in_vain = ignored != NULL ? put_ignored(&list, notes, belief, ignored) : 0;
    text_format(text, "], \"in_vain\": %" PRIu64, in_vain);
}
