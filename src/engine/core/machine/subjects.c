/* The ids of subjects, and what items do to their rows. */
#include "machine/subjects.h"

#include "base/check.h"
#include "crypto/sha256.h"
#include "machine/state.h"

/* Ended questions that the search for an id passes over. */
enum { SUBJECT_ROUNDS_MAX = 16 };

_Static_assert(STATE_BYTES_MAX / ROW_CHARGE < UINT32_MAX / 2, "a place among the touched rows fits a tag");

uint64_t subjects_capacity(uint64_t budget) { return accounts_ceiling(budget) / ROW_CHARGE; }

size_t subjects_bytes(uint64_t budget) {
    return arena_rounded((size_t)subjects_capacity(budget) * sizeof(struct trie_pending)) +
           arena_rounded(hearing_bytes()) + arena_rounded(sizeof(struct trie_run)) +
           arena_rounded(MEMOS * sizeof(struct memo)) + arena_rounded(sizeof(struct subjects_import));
}

static void subjects_begin_import(struct subjects_import *import) {
    import->ask = (struct item_ask){.hypotheses_count = 2,
                                    .hypotheses = {slice_of_text("malicious"), slice_of_text("benign")},
                                    .mode = MODE_POOL,
                                    .cap = question_pool_cap(QUESTION_DECIDE_AT_DEFAULT),
                                    .rho_thousandths = 200,
                                    .decide_at = QUESTION_DECIDE_AT_DEFAULT,
                                    .window_us = QUESTION_WINDOW_DEFAULT_US,
                                    .about = {
                                        .lifetime_us = UINT64_C(180) * 86400 * 1000000
                                    }};
    item_shared_id_begin(&import->ask, &import->begun);
}

void subjects_move(struct subjects *subjects, struct arena *arena, uint64_t budget) {
    CHECK(subjects->touched_count == 0);
    subjects->capacity = subjects_capacity(budget);
    subjects->touched = arena_need(arena, (size_t)subjects->capacity * sizeof *subjects->touched);
    subjects->hearing = arena_need(arena, hearing_bytes());
    subjects->memos = arena_need(arena, MEMOS * sizeof *subjects->memos);
    subjects->unhashed = arena_need(arena, sizeof *subjects->unhashed);
    subjects->import = arena_need(arena, sizeof *subjects->import);
    subjects_begin_import(subjects->import);
}

void subjects_init(struct subjects *subjects, struct arena *arena, uint64_t budget) {
    *subjects = (struct subjects){.due_us = TRIE_NEVER};
    subjects_move(subjects, arena, budget);
}

struct row_home subjects_home(struct machine *machine) {
    return (struct row_home){&machine->pool,
                             &machine->subjects.trie,
                             &machine->setting.charged,
                             &machine->extents,
                             &machine->accounts,
                             machine->subjects.touched,
                             NULL,
                             machine->subjects.covers};
}

struct row *subjects_find(const struct machine *machine, const struct question_id *id) {
    struct hash key = topic_key_of_question(id);
    return (struct row *)trie_find(&machine->subjects.trie, &key);
}

void subjects_foresee(const struct machine *machine, const struct question_id *ids, uint64_t count) {
    struct hash keys[TRIE_FORESEE_MAX];
    size_t i = 0;
    for (; i < count && i < TRIE_FORESEE_MAX; i++) keys[i] = topic_key_of_question(&ids[i]);
    trie_foresee(&machine->subjects.trie, keys, i);
}

/* Its path must be marked, unless it is a case: most ballots leave its record alone. */
static void subjects_enlist(struct subjects *subjects, struct row *row) {
    if (row->flags & ROW_TOUCHED) return;
    CHECK(subjects->touched_count < subjects->capacity);
    row->flags |= ROW_TOUCHED;
    /* The first letter spares most rows a cache miss. */
    subjects->urls_touched += row->node != NULL && row->data[0] == 'h' && row->node->kind == COVER_URL;
    row->leaf.head.tag = (uint32_t)subjects->touched_count;
    subjects->touched[subjects->touched_count++].leaf = &row->leaf;
}

void subjects_touch(struct machine *machine, struct row *row) {
    if (!(row->flags & ROW_TOUCHED)) trie_put(&machine->subjects.trie, &machine->pool, &row->leaf);
    subjects_enlist(&machine->subjects, row);
}

/* Ids. */

/* The id that an import got before there were topics: that of the first round that has not ended. False if the search
 * gives up, or passes `ended`, which may be NULL. */
static bool subjects_import_id(const struct machine *machine, struct slice subject, const struct question_id *ended,
                               struct question_id *ret_id) {
    const struct registry *registry = &machine->registry;
    struct subjects_import *import = machine->subjects.import;
    import->ask.about.subject = subject;
    for (import->ask.round = 0; import->ask.round < SUBJECT_ROUNDS_MAX; import->ask.round++) {
        uint32_t index;
        item_shared_id_end(&import->begun, &import->ask, ret_id);
        if (!registry_find(registry, ret_id, &index) || registry->entries[index].question != NULL) return true;
        if (ended != NULL && question_id_equal(ended, ret_id)) break;
    }
    return false;
}

bool subjects_need_ended(const struct machine *machine, const struct record_belief *belief) {
    struct question_id last;
    if (belief->about.subject.bytes == 0 || belief->about.lifetime_us == 0 || belief->mode != MODE_POOL) return false;
    return !subjects_import_id(machine, belief->about.subject, &belief->question, &last) &&
           question_id_equal(&last, &belief->question);
}

void subjects_id(const struct machine *machine, uint32_t topic, struct slice subject, struct question_id *ret_id) {
    if (topic == 0 && subjects_import_id(machine, subject, NULL, ret_id)) return;
    *ret_id = topic_question_id(machine->topics.slots[topic].shown.record.name, subject);
}

bool machine_ask_is_subject(const struct machine *machine, const struct item_ask *ask) {
    struct question_id asked, id;
    if (machine->setting.rules < RULES_TOPICS || ask->about.subject.bytes == 0) return false;
    item_shared_id(ask, &asked);
    subjects_id(machine, 0, ask->about.subject, &id);
    return question_id_equal(&asked, &id);
}

/* Items. */

struct subjects_target {
    uint32_t topic;
    const struct record_topic *record;
    struct slice subject;
};

uint32_t subjects_words(const struct topic_terms *terms) {
    return topic_is_list(terms) ? terms->hypotheses_count : rounds_words(terms);
}

static enum status subjects_target_of(const struct machine *machine, const struct row *row, const struct item *item,
                                      struct subjects_target *ret_target) {
    const struct item_subject *named = item_subject_of(item);
    struct subjects_target target = {.topic = 0};
    if (named != NULL) {
        TRY(topic_table_find(&machine->topics, named->topic, &target.topic));
        target.subject = named->text;
    } else if (item->kind == ITEM_ASK) {
        target.subject = item->ask.about.subject;
    } else if (row != NULL) {
        target = (struct subjects_target){.topic = row->topic, .subject = row_subject(row)};
    } else {
        return STATUS_UNKNOWN_QUESTION;
    }
    const struct topic_slot *topic = &machine->topics.slots[target.topic];
    if (topic->is_ending) return STATUS_UNKNOWN_TOPIC;
    target.record = &topic->shown.record;
    *ret_target = target;
    return STATUS_OK;
}

static bool subjects_id_fits(const struct machine *machine, const struct row *row, const struct question_id *id,
                             const struct subjects_target *target) {
    struct question_id own;
    uint32_t index;
    if (row != NULL) return row->topic == target->topic && slice_equal(row_subject(row), target->subject);
    subjects_id(machine, target->topic, target->subject, &own);
    return question_id_equal(&own, id) && !registry_find(&machine->registry, id, &index);
}

static uint64_t subjects_price_of(const struct subjects_target *target) {
    return row_charge(subjects_words(&target->record->terms), target->subject.bytes, 1);
}

uint64_t subjects_price(const struct machine *machine, const struct row *row, const struct item *item) {
    struct subjects_target target;
    return subjects_target_of(machine, row, item, &target) == STATUS_OK ? subjects_price_of(&target) : 0;
}

static enum status subjects_check_values(const struct item_tell *tell, uint32_t hypotheses) {
    if (tell->is_value) return STATUS_WANTS_HYPOTHESES;
    bool is_ratio = tell->loglik_count == 1 && hypotheses == 2;
    return is_ratio || tell->loglik_count == hypotheses ? STATUS_OK : STATUS_WRONG_HYPOTHESES;
}

/* Before a block, its time is not known yet, but it is no earlier than the last. */
static enum status subjects_check_times(const struct setting *setting, const struct item_tell *tell,
                                        uint64_t lifetime_us) {
    if (setting->rules < RULES_ENDS) return report_marks_are_plain(&tell->marks) ? STATUS_OK : STATUS_OLDER_RULES;
    uint64_t seen_us = tell->observed_us > 0 ? tell->observed_us : setting->now_us;
    return machine_end_us(seen_us, tell->marks.until_us, lifetime_us) > setting->now_us ? STATUS_OK : STATUS_EXPIRED;
}

/* A replacement needs no room, unless it would carry a report out of the room that is kept for those by hand. */
static enum status subjects_check_room(const struct setting *setting, const struct row *replaced_in, uint32_t member,
                                       const struct hashed_item *hashed, uint64_t price) {
    bool is_by_hand = hashed->item->tell.marks.is_by_hand;
    if (replaced_in != NULL && (setting->rules < RULES_FAIR_ROOM || is_by_hand ||
                                !row_has_report_by_hand(replaced_in, member, hashed->observation.bytes)))
        return STATUS_OK;
    if (is_by_hand && accounts_fit_by_hand(setting, member, price)) return STATUS_OK;
    return accounts_check(setting, member, price);
}

enum status subjects_check(const struct machine *machine, const struct row *row, const struct question_id *id,
                           uint32_t member, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    struct subjects_target target;
    TRY(subjects_target_of(machine, row, item, &target));
    if (!subjects_id_fits(machine, row, id, &target)) return STATUS_BAD_HASH;
    uint64_t price = subjects_price_of(&target);
    if (!topic_is_list(&target.record->terms)) {
        struct machine_report own;
        if (row == NULL && machine_is_sealed_case(machine, id))
            return caseload_is_late_note(machine, item)
                       ? rounds_check(target.record, NULL, target.subject, member, item)
                       : STATUS_QUESTION_CLOSED;
        if (row == NULL && tombstones_have(rounds_tombstones(machine, &target.record->terms), id))
            return STATUS_QUESTION_CLOSED;
        if (!rounds_is_station(machine, target.topic, member)) return STATUS_NOT_STATION;
        TRY(rounds_check(target.record, row, target.subject, member, item));
        return row != NULL && row_first_report(row, member, &own) ? STATUS_OK
                                                                  : accounts_check(&machine->setting, member, price);
    }
    bool is_known = row != NULL && row_has_report(row, member, hashed->observation.bytes);
    switch (item->kind) {
    /* An empty row is in no account, so it needs common room. */
    case ITEM_ASK:
        return row != NULL ? STATUS_QUESTION_EXISTS : accounts_check(&machine->setting, ACCOUNT_NOBODY, price);
    case ITEM_TELL:
        TRY(subjects_check_values(&item->tell, target.record->terms.hypotheses_count));
        TRY(subjects_check_times(&machine->setting, &item->tell, target.record->terms.lifetime_us));
        return subjects_check_room(&machine->setting, is_known ? row : NULL, member, hashed, price);
    case ITEM_RETRACT: return is_known ? STATUS_OK : STATUS_UNKNOWN_OBSERVATION;
    default: return STATUS_NOT_ALLOWED;
    }
}

static struct row *subjects_tell(const struct machine *machine, struct row_home home, struct row *row,
                                 uint32_t member, const struct hashed_item *hashed) {
    const struct topic_terms *terms = &subjects_topic(machine, row)->terms;
    const struct item_tell *tell = &hashed->item->tell;
    uint8_t steps[TRACK_HYPOTHESES_MAX] = {0};
    if (row->is_tracked) track_steps_of(tell->loglik, tell->loglik_count, steps);
    if (row->is_case)
        return row_cast(home, row,
                        (struct row_ballot){member, (int32_t)tell->loglik[0], tell->odds,
                                            juries_juror(machine, row->topic, member)->cast, machine->setting.now_us,
                                            tell->gap, steps});
    struct machine_report report = {.member = member, .told_us = machine->setting.now_us};
    if (topic_is_list(terms)) {
        int64_t last = tell->loglik_count > 1 ? tell->loglik[tell->loglik_count - 1] : 0;
        report.marks = tell->marks;
        memcpy(report.tag, hashed->observation.bytes, OBSERVATION_TAG_BYTES);
        for (uint32_t j = 0; j + 1 < row->words; j++) report.ratios[j] = tell->loglik[j] - last;
    } else {
        rounds_fill_report(terms, tell, &report);
    }
    return row_tell(home, row, &report);
}

struct row *subjects_apply(const struct machine *machine, struct row_home home, struct row *row,
                           const struct question_id *id, uint32_t member, const struct hashed_item *hashed) {
    const struct item *item = hashed->item;
    if (row == NULL) {
        struct subjects_target target;
        MUST(subjects_target_of(machine, NULL, item, &target));
        row = row_create(home, id, target.topic, subjects_words(&target.record->terms), target.subject);
        row_take_kind(row, &target.record->terms);
    }
    if (item->kind == ITEM_TELL) return subjects_tell(machine, home, row, member, hashed);
    bool is_tight = machine->setting.charged > accounts_tight(machine->setting.budget);
    if (item_subject_of(item) == NULL && (item->kind == ITEM_ASK || !is_tight)) row->flags |= ROW_KEPT;
    return item->kind == ITEM_RETRACT ? row_retract(home, row, member, hashed->observation.bytes) : row;
}

enum status subjects_execute(struct machine *machine, const struct question_id *id, uint32_t member,
                             const struct hashed_item *hashed) {
    const struct hash key = topic_key_of_question(id);
    struct row_home home = subjects_home(machine);
    struct trie_route route;
    struct row *row = (struct row *)trie_search(home.trie, &key, &route);
    struct subjects_target target;
    TRY(subjects_check(machine, row, id, member, hashed));
    if (row == NULL && caseload_is_late_note(machine, hashed->item)) {
        MUST(subjects_target_of(machine, NULL, hashed->item, &target));
        juries_juror(machine, target.topic, member)->active_us = machine->setting.now_us;
        return STATUS_OK;
    }
    if (row == NULL && hashed->item->kind == ITEM_TELL &&
        (hashed->item->tell.is_value || hashed->item->tell.loglik_count > 1)) {
        MUST(subjects_target_of(machine, NULL, hashed->item, &target));
        if (rounds_is_early(&target.record->terms, target.subject, machine->setting.now_us))
            return STATUS_CLOCK_AHEAD;
    }
    if (row != NULL && !row->is_case) trie_put_along(home.trie, home.pool, &route, &row->leaf);
    home.route = &route;
    home.covers = NULL;
    machine->subjects.items++;
    row = subjects_apply(machine, home, row, id, member, hashed);
    subjects_enlist(&machine->subjects, row);
    if (row->is_case) caseload_on_ballot(machine, row, member);
    return STATUS_OK;
}

void subjects_depart(struct machine *machine, const struct member_set *absent) {
    const struct trie *trie = &machine->subjects.trie;
    for (struct trie_leaf *leaf = trie_next(trie, NULL); leaf != NULL;) {
        caseload_count(machine, (struct row *)leaf, false);
        struct row *row = row_expire(subjects_home(machine), (struct row *)leaf, 0, 0, absent);
        caseload_count(machine, row, true);
        if (row->flags & ROW_CHANGED) subjects_touch(machine, row);
        leaf = trie_next(trie, &row->leaf.key);
    }
}
