#include "machine/juries/checks.h"

#include "base/check.h"
#include "base/planted_bug.h"
#include "machine/state.h"

/* Daemons reveal by themselves, so a liar need not hold the checker up for a window that is meant for daily imports. */
#define CHECKS_TURN_MAX_US UINT64_C(60000000)
enum { CHECKS_TURNS_IN_LIMIT = 4 };

/* A check is strict if it was opened under these rules. */
static bool checks_is_lasting(const struct open_check *open) {
    _Static_assert(RULES_LASTING_CHECKS == RULES_STRICT_FINDING, "one flag serves both");
    return open->record.is_strict;
}

static uint32_t checks_checker_place(const struct open_check *open) {
    return open->record.members[open->record.checker].place;
}

/* Whether an item is taken. */

static enum status checks_check_opening(const struct machine *machine, const struct topic_slot *topic,
                                        uint32_t member, const struct item_check *item) {
    const struct record_topic *record = &topic->shown.record;
    if (!machine_is_checker(machine, record, member)) return STATUS_NOT_ALLOWED;
    if (topic_has_open_check(topic)) return STATUS_STALE;
    if (item->size < check_sample_least(record->terms.terms.one_in)) return STATUS_BAD_VALUE;
    return item->size <= machine_unchecked(machine, record->name) ? STATUS_OK : STATUS_TOO_MANY;
}

static enum status checks_check_value(const struct group_check *check, uint32_t member,
                                      const struct item_check *item) {
    struct reader reader = reader_of(item->value);
    struct check_summary summary;
    if (item->step == CHECK_ANSWER) return check_answers_valid(check, item->value);
    if (item->step == CHECK_SUM_UP)
        return check_summary_take(&reader, check, &summary) == STATUS_OK && reader.bytes == 0 ? STATUS_OK
                                                                                              : STATUS_BAD_VALUE;
    if (item->step != CHECK_REVEAL) return STATUS_OK;
    const struct hash commitment = check_commitment(member, item->value.data);
    return hash_equal(&commitment, &check->members[group_check_find(check, member)].said) ? STATUS_OK
                                                                                          : STATUS_WRONG_OPENING;
}

enum status checks_check(const struct machine *machine, uint32_t member, const struct item_check *item) {
    enum check_step awaited;
    uint32_t slot;
    TRY(topic_table_find(&machine->topics, item->topic, &slot));
    const struct topic_slot *topic = &machine->topics.slots[slot];
    const struct record_topic *record = &topic->shown.record;
    if (!topic_has_checkers(&record->terms)) return STATUS_NOT_ALLOWED;
    if (item->jury != record->caseload.since_height || item->number != record->checks.ended + 1) return STATUS_STALE;
    if (item->step == CHECK_OPEN) return checks_check_opening(machine, topic, member, item);
    if (!topic_has_open_check(topic) || topic->open.lapses_us <= machine->setting.now_us) return STATUS_STALE;
    const bool has_turn = item->step == CHECK_ABANDON
                              ? !member_set_has(&topic->open.abandoning, member)
                              : open_check_awaits(&topic->open, member, &awaited) && awaited == item->step;
    if (!has_turn) return item->step == CHECK_ANSWER ? STATUS_NOT_ALLOWED : STATUS_STALE;
    const struct hash tag = group_check_tag(&topic->open.record, item->step);
    return hash_equal(&tag, &item->tag) ? checks_check_value(&topic->open.record, member, item) : STATUS_STALE;
}

/* What it does. */

static void checks_fix_members(const struct machine *machine, uint32_t slot, struct group_check *check) {
    const struct roster *roster = &machine->membership.roster;
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        struct check_member *one = &check->members[check->members_count++];
        one->place = m;
        memcpy(one->name, roster->names[m], sizeof one->name);
        one->since_height = juries_juror(machine, slot, m)->since_height;
        one->is_guilty = members_is_guilty(machine, m);
    }
}

static void checks_fix_cases(const struct machine *machine, struct topic_slot *topic, struct group_check *check) {
    const struct topic_terms *terms = &topic->shown.record.terms;
    struct checks *checks = &topic->checks;
    check->classes_count = terms->hypotheses_count;
    for (uint32_t c = 0; c < terms->hypotheses_count; c++)
        memcpy(check->classes[c], terms->hypotheses[c].data, terms->hypotheses[c].bytes);
    check->one_in = terms->terms.one_in;
    check->is_by_class = terms->terms.is_by_class;
    check->after = checks_start(topic);
    check->until = boxes_reach(machine, &topic->boxes, check->after.number);
    check->skipped = checks->skipped + check->after.number - checks->taken.number;
    check->left_out = checks->left_out;
    checks->taken = check->until.at;
    checks->skipped = checks->left_out = checks->waiting_us = 0;
}

static void checks_open(struct machine *machine, uint32_t slot, uint32_t member, const struct item_check *item) {
    struct topic_slot *topic = &machine->topics.slots[slot];
    struct group_check *check = &topic->open.record;
    memset(&topic->open, 0, sizeof topic->open);
    check->link = jury_chain_next(&topic->checks.chain, &topic->shown.record);
    checks_fix_cases(machine, topic, check);
    checks_fix_members(machine, slot, check);
    check->checker = group_check_find(check, member);
    check->size = item->size;
    check->nonce = item->tag;
    check->block = machine->block;
    check->opened_us = machine->setting.now_us;
    check->is_strict = machine->setting.rules >= RULES_STRICT_FINDING;
    check->withholds = machine->setting.rules >= RULES_WITHHOLDING;
    topic->open.lapses_us = subjects_after(check->opened_us, topic->shown.record.terms.jury.checkers.limit_us);
    topic->shown.record.checks.opened++;
    topic->is_stale = true;
}

static void checks_take_part(struct group_check *check, uint32_t member, const struct item_check *item) {
    struct check_member *one = &check->members[group_check_find(check, member)];
    one->part = item->step == CHECK_REVEAL ? PART_REVEALED : PART_COMMITTED;
    memcpy(one->said.bytes, item->value.data, HASH_BYTES);
    if (group_check_is_drawn(check)) check->stage = CHECK_ANSWERING;
}

/* A summary that differs proves nothing: an honest member's machine may be faulty. */
static void checks_take_summary(const struct machine *machine, struct open_check *open, uint32_t member,
                                struct slice summary) {
    const uint32_t heads = machine->setting.context.heads;
    struct reader reader = reader_of(summary);
    uint32_t equal = 0;
    (void)member_set_add(&open->summed, member);
    sha256_of(summary, &open->summaries[member]);
    for (uint32_t m = member_set_next(&open->summed, 0); m < MEMBERS_MAX; m = member_set_next(&open->summed, m + 1))
        equal += !members_is_guilty(machine, m) && hash_equal(&open->summaries[m], &open->summaries[member]);
    if (equal + PLANTED_BUG(MINORITY_CERTIFIES_TABLE) < (quorum_is_small(heads) ? heads : quorum_minority(heads) + 1))
        return;
    MUST(check_summary_take(&reader, &open->record, &open->record.summary));
    open->record.stage = CHECK_FINAL;
}

/* Its checker could as well let it lapse. Anybody else might have seen the sample, so it takes a quorum of them. */
static void checks_take_abandonment(const struct machine *machine, struct open_check *open, uint32_t member) {
    const struct roster *roster = &machine->membership.roster;
    const bool is_checker = member == checks_checker_place(open) && !member_set_has(&open->gone, member) &&
                            !members_is_guilty(machine, member);
    (void)member_set_add(&open->abandoning, member);
    if (is_checker || member_set_count(&open->abandoning) >= quorum_size(roster_heads(roster), roster->threshold))
        open->lapses_us = 0;
}

enum status checks_execute(struct machine *machine, uint32_t member, const struct item_check *item) {
    uint32_t slot;
    TRY(checks_check(machine, member, item));
    MUST(topic_table_find(&machine->topics, item->topic, &slot));
    struct open_check *open = &machine->topics.slots[slot].open;
    if (item->step == CHECK_OPEN) checks_open(machine, slot, member, item);
    if (item->step < CHECK_ANSWER) {
        checks_take_part(&open->record, member, item);
    } else if (item->step == CHECK_ANSWER) {
        memcpy(open->record.answers, item->value.data, item->value.bytes);
        open->record.has_answers = true;
        open->record.stage = CHECK_CERTIFYING;
        member_set_clear(&open->abandoning); /* or liars could complete that vote once they know the result */
    } else if (item->step == CHECK_SUM_UP) {
        checks_take_summary(machine, open, member, item->value);
    } else {
        checks_take_abandonment(machine, open, member);
    }
    return STATUS_OK;
}

/* Changes of the group. */

static bool checks_is_still_member(const struct machine *machine, const struct check_member *one) {
    const struct roster *roster = &machine->membership.roster;
    return roster_has(roster, one->place) && strcmp(roster->names[one->place], one->name) == 0;
}

/* The checker's secret is lost, and nobody else knew it. The others' may be known by now, so all take new ones, under a new tag. */
static void checks_draw_again(const struct machine *machine, struct open_check *open) {
    struct group_check *check = &open->record;
    const struct hash earlier = check->block;
    sha256_of(slice_of(earlier.bytes, HASH_BYTES), &check->block);
    check->stage = CHECK_COMMITTING;
    open->turn_ends_us = 0;
    member_set_clear(&open->gone);
    for (struct check_member *one = check->members; one < check->members + check->members_count; one++) {
        one->part = PART_NONE;
        one->said = (struct hash){{0}};
        if (!checks_is_still_member(machine, one)) (void)member_set_add(&open->gone, one->place);
    }
}

/* False if the check can't go on with this checker. Once the sample is drawn, it needs no secret any more. */
static bool checks_outlast_secret(const struct machine *machine, struct open_check *open) {
    const struct check_member *checker = &open->record.members[open->record.checker];
    if (!checks_is_lasting(open) || member_set_has(&open->gone, checker->place) ||
        !checks_is_still_member(machine, checker))
        return false;
    if (!group_check_is_drawn(&open->record)) checks_draw_again(machine, open);
    return true;
}

/* Summaries and votes count against the liars of one roster, so all are sent again. */
static void checks_forget_roster(struct open_check *open) {
    member_set_clear(&open->summed);
    member_set_clear(&open->abandoning);
}

void checks_on_new_key(struct machine *machine, uint32_t member) {
    for (uint32_t next = 0; machine_open_check_next(machine, &next) != NULL;) {
        struct open_check *open = &machine->topics.slots[next - 1].open;
        if (member != checks_checker_place(open) || !checks_outlast_secret(machine, open))
            (void)member_set_add(&open->gone, member);
        checks_forget_roster(open);
    }
}

void checks_refound(struct machine *machine) {
    for (uint32_t next = 0; machine_open_check_next(machine, &next) != NULL;) {
        struct open_check *open = &machine->topics.slots[next - 1].open;
        const bool outlasts = checks_outlast_secret(machine, open);
        if (!checks_is_lasting(open) || (!outlasts && !open->record.has_answers)) open->lapses_us = 0;
        if (!checks_is_lasting(open)) continue;
        if (!outlasts) (void)member_set_add(&open->gone, checks_checker_place(open));
        checks_forget_roster(open);
    }
    for (uint32_t slot = 0; slot < TOPICS_MAX && machine->setting.rules >= RULES_LASTING_CHECKS; slot++) {
        struct topic_slot *topic = &machine->topics.slots[slot];
        if (!juries_have_caseload(machine, slot) || !topic_has_checkers(&topic->shown.record.terms)) continue;
        topic->checks.skipped += topic->boxes.newest.number - topic->checks.taken.number;
        topic->checks.taken = topic->boxes.newest;
        topic->checks.waiting_us = 0;
    }
}

/* The end of a block. */

/* Commitments close at n - f, so at least f honest members besides the checker have a secret. A lying checker has at most f - 1
 * accomplices, so f revealed secrets include an honest one. Whoever has lost its key counts as done, or the draw would stall.
 * A group that has shrunk spares only its present f, or the checker might be left to draw alone. */
static void checks_advance_draw(const struct machine *machine, struct open_check *open, uint64_t turn_us) {
    struct group_check *check = &open->record;
    const uint64_t now_us = machine->setting.now_us;
    const uint32_t liars = quorum_minority(check->members_count), heads = roster_heads(&machine->membership.roster),
                   spared = checks_is_lasting(open) && heads < check->members_count ? quorum_minority(heads) : liars;
    uint32_t others[PART_REVEALED + 1] = {0};
    for (uint32_t i = 0; i < check->members_count; i++)
        others[member_set_has(&open->gone, check->members[i].place) ? PART_REVEALED : check->members[i].part] +=
            i != check->checker;
    if (check->stage == CHECK_COMMITTING && others[PART_NONE] <= spared &&
        check->members[check->checker].part != PART_NONE)
        check->stage = CHECK_REVEALING;
    if (check->stage != CHECK_REVEALING) return;
    if (open->turn_ends_us == 0 && others[PART_REVEALED] >= liars && !PLANTED_BUG(EVERY_SECRET_AWAITED))
        open->turn_ends_us = subjects_after(now_us, turn_us);
    if (others[PART_COMMITTED] == 0 || (open->turn_ends_us > 0 && open->turn_ends_us <= now_us))
        check->stage = CHECK_DRAWING;
}

/* Once it has answered, nothing that happens to the checker takes its answers back. A lasting check stays its own even if it is replaced. */
static bool checks_must_lapse(const struct machine *machine, const struct topic_slot *topic) {
    const struct open_check *open = &topic->open;
    const uint32_t checker = checks_checker_place(open);
    if (topic->is_ending || open->lapses_us <= machine->setting.now_us) return true;
    const bool may_answer = checks_is_lasting(open) ? !members_is_guilty(machine, checker)
                                                    : machine_is_checker(machine, &topic->shown.record, checker);
    return !open->record.has_answers && (member_set_has(&open->gone, checker) || !may_answer);
}

/* A secret that is withheld must not use up the time limit. */
static uint64_t checks_turn_us(const struct topic_slot *topic) {
    const struct topic_terms *terms = &topic->shown.record.terms;
    const uint64_t turn_us = num_min_u64(terms->terms.window_us, CHECKS_TURN_MAX_US);
    return checks_is_lasting(&topic->open)
               ? num_min_u64(turn_us, terms->jury.checkers.limit_us / CHECKS_TURNS_IN_LIMIT)
               : turn_us;
}

static void checks_record_end(const struct group_check *check, struct check_history *history) {
    const bool is_final = check->stage == CHECK_FINAL;
    history->ended++;
    history->lapsed += !is_final;
    history->lapsed_cases += is_final ? 0 : group_check_cases(check);
    history->finding = is_final ? check->summary.immediate.finding : FINDING_LAPSED;
    history->one_in = is_final ? check->summary.immediate.one_in : 0;
    history->newest_s = is_final ? check->summary.newest_s : 0;
    if (is_final) history->last_final = check->link.number;
    if (history->finding == FINDING_BROKEN) history->broken = check->link.number;
    if (history->finding == FINDING_KEPT) history->broken = 0;
}

static void checks_settle(struct machine *machine, struct topic_slot *topic, const struct machine_ports *ports) {
    struct writer writer = writer_of(machine->scratch, GROUP_CHECK_BYTES_MAX);
    struct group_check *check = &topic->open.record;
    struct hash hash;
    checks_advance_draw(machine, &topic->open, checks_turn_us(topic));
    if (check->stage != CHECK_FINAL && checks_must_lapse(machine, topic)) check->stage = CHECK_LAPSED;
    if (check->stage < CHECK_FINAL) return;
    check->ended_us = machine->setting.now_us;
    group_check_put(&writer, check);
    CHECK(writer_status(&writer) == STATUS_OK);
    jury_chain_add(&topic->checks.chain, machine_append_leaf(machine, ports, writer_slice(&writer), &hash));
    checks_record_end(check, &topic->shown.record.checks);
    topic->is_stale = true;
    if (check->stage != CHECK_FINAL) return;
    topic->checks.final_after = check->after.number;
    topic->checks.final_until = check->until.at.number;
}

void checks_end_block(struct machine *machine, const struct machine_ports *ports) {
    if (machine->setting.rules < RULES_LATE_BALLOTS || ports == NULL) return;
    for (uint32_t slot = 0; slot < TOPICS_MAX; slot++) {
        struct topic_slot *topic = &machine->topics.slots[slot];
        if (!juries_have_caseload(machine, slot)) continue;
        boxes_end_block(machine, topic, ports);
        if (topic_has_open_check(topic)) checks_settle(machine, topic, ports);
    }
}

/* A change of members reaches a check with the next block. */
uint64_t checks_next_due_us(const struct machine *machine) {
    uint64_t due_us = UINT64_MAX;
    const struct open_check *open;
    for (uint32_t next = 0; (open = machine_open_check_next(machine, &next)) != NULL;) {
        due_us = machine_next_roster(machine) != NULL ? 0 : num_min_u64(due_us, open->lapses_us);
        if (open->record.stage == CHECK_REVEALING && open->turn_ends_us > 0)
            due_us = num_min_u64(due_us, open->turn_ends_us);
    }
    return due_us;
}
