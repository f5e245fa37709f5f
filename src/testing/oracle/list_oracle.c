#include "oracle/list_oracle.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "machine/sweep.h"
#include "machine/topic_reads.h"
#include "oracle/ground.h"

enum { ORACLE_SOURCES_MAX = 64, ORACLE_LAG_MAX = 256 };
/* A look-up costs more than all the rest, so each subject gets one at every so many looks. */
enum { ORACLE_LOOK_UP_EVERY = 8 };

/* The promises of docs/trust/THREATS.md, for each place in a liar's budget of objections. */
enum { ORACLE_FREED_EACH = 256, ORACLE_HOLE_LINES_EACH = 216, ORACLE_ENTRY_LINES_EACH = 256 };
enum { ORACLE_LINE_BYTES = 64 };

/* A name also stands for the names below it, and for the URLs on it, that nobody has reported. */
enum oracle_facet { ORACLE_ITSELF, ORACLE_BELOW, ORACLE_URLS, ORACLE_FACETS };

struct list_oracle {
    struct grounds grounds;
    uint64_t looks;
    uint64_t height;                     /* at the last look */
    bool had_covers;                     /* likewise */
    uint64_t digest;                     /* of the roster and the terms then */
    uint64_t changed_us;                 /* when those or an honest report last changed */
    uint64_t rows_most;                  /* in the state, at any look */
    uint64_t pending_us[ORACLE_LAG_MAX]; /* the times of blocks after `settled_us` */
    uint32_t pending_count;
};

struct oracle_look {
    struct list_oracle *oracle;
    const struct machine *machine;
    struct record_topic topic;
    struct list_promise promise;
    bool has_covers;
    bool has_gap;  /* blocks went unseen */
    bool is_recut; /* covers have come or gone, so that listed networks mean something else at once */
    uint64_t now_us;
    uint64_t held_all;
    uint64_t held_by[MEMBERS_MAX + 1];
    uint64_t hole_lines, entry_lines;
    uint32_t objections[MEMBERS_MAX]; /* that each honest member has made */
    struct list_findings found;
};

struct list_oracle *list_oracle_new(void) {
    struct list_oracle *oracle = calloc(1, sizeof *oracle);
    CHECK(oracle != NULL);
    return oracle;
}

void list_oracle_free(struct list_oracle *oracle) {
    if (oracle != NULL) grounds_free(&oracle->grounds);
    free(oracle);
}

const char *list_fault_text(enum list_fault fault) {
    static const char *const texts[LIST_FAULTS] = {
        [LIST_ADDED] = "a subject is blocked that has no honest witness",
        [LIST_ERASED] = "a subject with enough honest witnesses is missing from its list",
        [LIST_OVERHELD] = "liars hold back more than their budget",
        [LIST_MISREAD] = "a look-up differs from the list",
        [LIST_STALLED] = "the time up to which a list is settled does not advance",
        [LIST_FREED] = "liars free more addresses than their budget",
        [LIST_SWOLLEN] = "liars cost a consumer more lines than their budget",
        [LIST_OVERRULED] = "liars overrule an honest objection by hand"};
    return texts[fault];
}

/* Reports. */

static struct ground *oracle_probe(struct list_oracle *oracle, struct slice subject) {
    struct ground *ground = grounds_find(&oracle->grounds, subject);
    ground->is_probed = true;
    if (ground->twin != NULL) ground->twin->is_probed = true;
    return ground;
}

void list_oracle_tell(struct list_oracle *oracle, struct slice subject, struct oracle_report report) {
    struct ground *ground = oracle_probe(oracle, subject);
    uint32_t i = 0;
    while (i < ground->reports_count &&
           (ground->reports[i].member != report.member || ground->reports[i].source != report.source))
        i++;
    if (i == ground->reports_count)
        ground->reports = realloc(ground->reports, ++ground->reports_count * sizeof report);
    CHECK(ground->reports != NULL);
    ground->reports[i] = report;
}

void list_oracle_retract_all(struct list_oracle *oracle) {
    for (size_t i = 0; i < oracle->grounds.count; i++) oracle->grounds.all[i]->reports_count = 0;
}

/* What the honest members say: of each source, the nearest report counts. */

struct oracle_tally {
    uint8_t heard[MEMBERS_MAX];
    uint64_t sources[MEMBERS_MAX][ORACLE_SOURCES_MAX]; /* the first that were heard */
    struct member_set listing;
    struct member_set hinting;
    bool has_objection;
    uint8_t unwitnessed[MEMBERS_MAX]; /* how many of those sources were heard nearer than any witness */
    bool inherits_objection;
};

struct oracle_opinion {
    bool has_witness;
    bool has_objection;
    uint32_t sure; /* members all of whose reports are listings or exceptions, and not just exceptions */
};

static bool oracle_reaches(const struct ground *ground, enum oracle_facet facet, const struct oracle_report *report) {
    if (ground->kind != GROUND_NAME) return true;
    if (facet == ORACLE_URLS)
        return report->reach == REACH_AND_BELOW ||
               (report->reach == REACH_ITSELF && report->word <= ORACLE_EXCEPTION);
    return report->reach != (facet == ORACLE_ITSELF ? REACH_ONLY_BELOW : REACH_ITSELF);
}

/* An exception hides its source's objection to a cover. But without a witness at least as near, it lists nothing in there. */
static bool oracle_is_inherited(const struct oracle_tally *tally, const struct oracle_report *objection) {
    for (uint32_t i = 0; i < tally->unwitnessed[objection->member]; i++)
        if (tally->sources[objection->member][i] == objection->source) return true;
    return false;
}

static bool oracle_is_nearest(struct oracle_tally *tally, const struct oracle_report *report) {
    uint8_t *heard = &tally->heard[report->member];
    for (uint32_t i = 0; i < *heard; i++)
        if (tally->sources[report->member][i] == report->source) return false;
    if (*heard < ORACLE_SOURCES_MAX) tally->sources[report->member][(*heard)++] = report->source;
    return true;
}

static void oracle_hear(const struct oracle_look *look, const struct ground *ground, enum oracle_facet facet,
                        struct oracle_tally *tally) {
    for (uint32_t i = 0; i < ground->reports_count; i++) {
        const struct oracle_report *report = &ground->reports[i];
        if (report->end_us <= look->now_us || !oracle_reaches(ground, facet, report)) continue;
        tally->inherits_objection |= report->word == ORACLE_OBJECTION && oracle_is_inherited(tally, report);
        if (!oracle_is_nearest(tally, report)) continue;
        tally->has_objection |= report->word == ORACLE_OBJECTION;
        if (report->word >= ORACLE_HINT)
            member_set_add(report->word == ORACLE_HINT ? &tally->hinting : &tally->listing, report->member);
    }
    if (ground->reports_count > 0 && member_set_count(&tally->listing) + member_set_count(&tally->hinting) == 0)
        memcpy(tally->unwitnessed, tally->heard, machine_members(look->machine) * sizeof *tally->heard);
}

static struct oracle_opinion oracle_count(const struct oracle_look *look, const struct ground *ground,
                                          enum oracle_facet facet) {
    struct oracle_tally tally;
    memset(tally.heard, 0, machine_members(look->machine) * sizeof *tally.heard);
    tally.listing = tally.hinting = (struct member_set){{0}};
    memset(tally.unwitnessed, 0, sizeof tally.unwitnessed);
    tally.has_objection = tally.inherits_objection = false;
    oracle_hear(look, ground, facet, &tally);
    if (look->has_covers && ground->twin != NULL) oracle_hear(look, ground->twin, facet, &tally);
    for (; look->has_covers && ground->above != NULL; ground = ground->above)
        oracle_hear(look, ground->above, ground->kind == GROUND_URL ? ORACLE_URLS : ORACLE_BELOW, &tally);
    struct oracle_opinion opinion = {.has_witness =
                                         member_set_count(&tally.hinting) + member_set_count(&tally.listing) > 0,
                                     .has_objection = tally.has_objection};
    if (tally.inherits_objection) return opinion;
    for (uint32_t m = member_set_next(&tally.listing, 0); m < MEMBERS_MAX; m = member_set_next(&tally.listing, m + 1))
        opinion.sure += !member_set_has(&tally.hinting, m);
    return opinion;
}

/* For subjects that one entry decides: it may follow either. */
static struct oracle_opinion oracle_either(struct oracle_opinion a, struct oracle_opinion b) {
    return (struct oracle_opinion){a.has_witness || b.has_witness, a.has_objection || b.has_objection,
                                   a.sure < b.sure ? a.sure : b.sure};
}

static bool oracle_has_own_listing(const struct oracle_look *look, const struct ground *ground) {
    for (uint32_t i = 0; i < ground->reports_count; i++)
        if (ground->reports[i].word == ORACLE_LISTING && ground->reports[i].end_us > look->now_us) return true;
    return false;
}

/* A URL may follow its twin or, unless somebody lists it, its host and the names below that. It is never cut out of a listed
 * domain. */
static struct oracle_opinion oracle_opinion_of(const struct oracle_look *look, const struct ground *ground,
                                               enum oracle_facet facet) {
    struct oracle_opinion opinion = oracle_count(look, ground, facet);
    if (!look->has_covers || (ground->kind != GROUND_URL && facet != ORACLE_URLS)) return opinion;
    if (ground->twin != NULL) opinion = oracle_either(opinion, oracle_count(look, ground->twin, facet));
    const struct ground *host = ground->kind == GROUND_URL ? ground->above : ground;
    if (host == NULL) return opinion;
    const struct oracle_opinion below = oracle_count(look, host, ORACLE_BELOW);
    struct oracle_opinion both =
        oracle_either(opinion, oracle_either(below, oracle_count(look, host, ORACLE_ITSELF)));
    both.has_witness = opinion.has_witness || below.has_witness;
    if (ground != host && oracle_has_own_listing(look, ground)) both.sure = opinion.sure;
    return both;
}

/* What the list says: the nearest entry decides. */

static bool oracle_has_entry(const struct oracle_look *look, const struct ground *ground) {
    return ground != NULL && ground->entered == look->oracle->looks;
}

static enum list_place oracle_place_inside(const struct oracle_look *look, const struct ground *ground) {
    for (; look->has_covers && ground != NULL; ground = ground->above) {
        if (!oracle_has_entry(look, ground)) continue;
        if (ground->kind == GROUND_NETWORK) return ground->place;
        if (ground->below.is_said) return ground->below.place;
    }
    return LIST_ABSENT;
}

static enum list_place oracle_place_of_urls(const struct oracle_look *look, const struct ground *host) {
    enum list_place below = oracle_place_inside(look, host);
    return below == LIST_ABSENT || !oracle_has_entry(look, host) || host->place == LIST_LISTED ? below : host->place;
}

static enum list_place oracle_place_of(const struct oracle_look *look, const struct ground *ground,
                                       enum oracle_facet facet) {
    if (facet == ORACLE_BELOW) return oracle_place_inside(look, ground);
    if (facet == ORACLE_URLS) return oracle_place_of_urls(look, ground);
    if (ground->kind == GROUND_URL && oracle_place_of_urls(look, ground->above) == LIST_LISTED) return LIST_LISTED;
    if (oracle_has_entry(look, ground)) return ground->place;
    if (ground->kind != GROUND_URL) return oracle_place_inside(look, ground->above);
    if (look->has_covers && oracle_has_entry(look, ground->twin)) return ground->twin->place;
    return oracle_place_of_urls(look, ground->above);
}

static void oracle_enter(void *context, const struct list_entry *entry, const struct question_id *id) {
    struct oracle_look *look = context;
    struct ground *ground = oracle_probe(look->oracle, entry->subject);
    uint64_t index;
    ground->entered = look->oracle->looks;
    ground->place = list_entry_place(entry);
    ground->below = entry->below;
    ground->holder = MEMBERS_MAX;
    look->found.entries++;
    if (!entry->is_disputed && entry->below.place != LIST_DISPUTED) return;
    MUST(machine_find_question(look->machine, id, &index));
    ground->holder = machine_subject_holder(look->machine, index);
}

/* The two together. */

static void oracle_blame(struct oracle_look *look, enum list_fault fault, const struct ground *ground) {
    if (look->found.faults[fault]++ == 0) look->found.examples[fault] = ground->text;
}

/* An entry that only repeats the dispute about a cover holds nothing back, and nor does the second of two twins. */
static void oracle_count_held(struct oracle_look *look, const struct ground *ground, bool has_objection) {
    if (!oracle_has_entry(look, ground) || has_objection) return;
    if (ground->place != LIST_DISPUTED && !(ground->below.is_said && ground->below.place == LIST_DISPUTED)) return;
    bool is_url = ground->kind == GROUND_URL;
    enum list_place above = (is_url ? oracle_place_of_urls : oracle_place_inside)(look, ground->above);
    bool repeats = above == LIST_DISPUTED || oracle_place_inside(look, ground->above) == LIST_DISPUTED;
    if (ground->holder == MEMBERS_MAX && repeats) return;
    look->held_all++;
    look->held_by[ground->holder]++;
    look->found.freed += ground->addresses;
}

/* Each network between a hole and its cover falls into halves, and each such name takes two records of a zone. */
static uint64_t oracle_hole_lines(const struct oracle_look *look, struct ground *ground) {
    uint64_t lines = 0;
    do {
        lines += ground->kind == GROUND_NAME ? 2 : 1;
        ground->split = look->oracle->looks;
        ground = ground->above;
    } while (ground != NULL && ground->split != look->oracle->looks && !oracle_has_entry(look, ground));
    return lines;
}

/* What is held back has a budget of its own. */
static void oracle_count_lines(struct oracle_look *look, struct ground *ground) {
    if (!oracle_has_entry(look, ground) || ground->reports_count > 0) return;
    if (ground->twin != NULL && ground->twin->reports_count > 0) return;
    bool frees = ground->place != LIST_LISTED || (ground->below.is_said && ground->below.place != LIST_LISTED);
    bool is_hole = frees && oracle_place_inside(look, ground->above) == LIST_LISTED;
    uint64_t lines = is_hole ? oracle_hole_lines(look, ground) : 1 + strlen(ground->text) / ORACLE_LINE_BYTES;
    look->found.lines += lines;
    if (ground->holder == MEMBERS_MAX) *(is_hole ? &look->hole_lines : &look->entry_lines) += lines;
}

/* Whether any report of that member may count for the subject as a witness. */
static bool oracle_may_witness(const struct ground *ground, const struct oracle_report *objection) {
    for (; ground != NULL; ground = ground->above) {
        for (uint32_t i = 0; i < ground->reports_count; i++) {
            const struct oracle_report *other = &ground->reports[i];
            if (other->member == objection->member && other->source != objection->source &&
                other->word >= ORACLE_HINT)
                return true;
        }
    }
    return false;
}

static bool oracle_is_unblocked(const struct oracle_look *look, const struct ground *ground) {
    bool is_unblocked = false;
    if (ground->kind == GROUND_URL || ground->addresses > ORACLE_FREED_EACH) return false;
    for (uint32_t i = 0; i < ground->reports_count; i++) {
        const struct oracle_report *report = &ground->reports[i];
        if (!report->is_by_hand || report->end_us <= look->now_us || report->reach == REACH_ONLY_BELOW) continue;
        if (report->word >= ORACLE_HINT) return false;
        is_unblocked |= report->word == ORACLE_OBJECTION && !oracle_may_witness(ground, report) &&
                        look->objections[report->member] <= look->promise.objections;
    }
    return is_unblocked;
}

static void oracle_count_delay(struct oracle_look *look, struct ground *ground, bool is_missing) {
    bool is_ban = ground->kind == GROUND_NETWORK && ground->addresses <= ORACLE_FREED_EACH;
    ground->waited = is_missing && is_ban && oracle_has_own_listing(look, ground) ? ground->waited + 1 : 0;
    look->found.delay = num_max_u64(look->found.delay, ground->waited);
}

static void oracle_look_up(struct oracle_look *look, const struct ground *ground) {
    const struct item_subject subject = {look->topic.name, slice_of_text(ground->text)};
    struct machine_finding finding;
    if (subject.text.bytes > SUBJECT_BYTES_MAX) return;
    MUST(machine_list_find(look->machine, &subject, &finding));
    if (finding.place != oracle_place_of(look, ground, ORACLE_ITSELF)) oracle_blame(look, LIST_MISREAD, ground);
}

static bool oracle_has_changed(const struct ground *ground) {
    if (ground->twin != NULL && ground->twin->has_changed) return true;
    while (ground != NULL && !ground->has_changed) ground = ground->above;
    return ground != NULL;
}

static void oracle_judge(struct oracle_look *look, struct ground *ground) {
    uint32_t facets = look->has_covers && ground->kind == GROUND_NAME ? ORACLE_FACETS : 1;
    unsigned owed = 0, unfounded = 0, blocked = 0, absent = 0;
    bool has_objection = false;
    for (uint32_t facet = 0; facet < facets; facet++) {
        const struct oracle_opinion opinion = oracle_opinion_of(look, ground, (enum oracle_facet)facet);
        enum list_place place = oracle_place_of(look, ground, (enum oracle_facet)facet);
        owed |= (unsigned)(opinion.sure >= look->promise.witnesses && !opinion.has_objection) << facet;
        unfounded |= (unsigned)!opinion.has_witness << facet;
        blocked |= (unsigned)(place == LIST_LISTED) << facet;
        absent |= (unsigned)(place == LIST_ABSENT) << facet;
        has_objection |= opinion.has_objection;
    }
    oracle_count_delay(look, ground, (absent & owed) != 0);
    if (look->found.is_settled && (blocked >> ORACLE_ITSELF & 1) && oracle_is_unblocked(look, ground))
        oracle_blame(look, LIST_OVERRULED, ground);
    if (!look->found.is_settled) owed &= look->has_gap || oracle_has_changed(ground) ? 0 : ground->owed;
    if (!look->found.is_settled) unfounded &= look->has_gap || look->is_recut ? 0 : ground->unfounded;
    if ((blocked & unfounded) != 0) oracle_blame(look, LIST_ADDED, ground);
    if ((absent & owed) != 0) oracle_blame(look, LIST_ERASED, ground);
    look->found.owed += owed != 0;
    ground->owed = (uint8_t)(owed & ~absent);
    ground->unfounded = (uint8_t)(unfounded & ~blocked);
    oracle_count_held(look, ground, has_objection);
    oracle_count_lines(look, ground);
}

static uint64_t oracle_excess(uint64_t amount, uint64_t allowed) { return amount - num_min_u64(amount, allowed); }

/* These bounds hold in the middle of a sweep too. */
static void oracle_judge_lines(struct oracle_look *look) {
    uint64_t places = num_max_u64(look->promise.liars, 1) * num_max_u64(look->promise.objections, OBJECTIONS_DEFAULT);
    look->found.faults[LIST_SWOLLEN] = oracle_excess(look->hole_lines, places * ORACLE_HOLE_LINES_EACH) +
                                       oracle_excess(look->entry_lines, places * ORACLE_ENTRY_LINES_EACH);
}

/* The liars may share out what no holder is named for. */
static void oracle_judge_budgets(struct oracle_look *look) {
    uint64_t liars = num_max_u64(look->promise.liars, 1), most = (look->held_all + liars - 1) / liars;
    uint64_t budget = look->promise.liars > 0 ? look->promise.objections : 0;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) most = num_max_u64(most, look->held_by[m]);
    look->found.held = most;
    look->found.faults[LIST_OVERHELD] = oracle_excess(most, budget);
    look->found.faults[LIST_FREED] = oracle_excess(look->found.freed, liars * budget * ORACLE_FREED_EACH);
}

/* How far the machine has come. */

static uint64_t oracle_mix(uint64_t a, uint64_t b) { return ((a ^ a >> 29) + b) * UINT64_C(0x9e3779b97f4a7c15); }

/* Notes which subjects' honest reports have changed since the last look, and returns whether any have. */
static bool oracle_note_changes(struct oracle_look *look) {
    bool has_changed = false;
    for (size_t g = 0; g < look->oracle->grounds.count; g++) {
        struct ground *ground = look->oracle->grounds.all[g];
        uint64_t digest = 0;
        for (const struct oracle_report *r = ground->reports;
             r != NULL && r < ground->reports + ground->reports_count; r++) {
            look->objections[r->member] += r->word == ORACLE_OBJECTION;
            if (r->end_us > look->now_us)
                digest = oracle_mix(digest + r->source,
                                    r->member << 8 | r->word << 4 | r->reach << 2 | (r->is_by_hand ? 3 : 1));
        }
        ground->has_changed = digest != ground->digest;
        ground->digest = digest;
        has_changed |= ground->has_changed;
    }
    return has_changed;
}

static void oracle_judge_lag(struct oracle_look *look, uint64_t settled_us) {
    struct list_oracle *oracle = look->oracle;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < oracle->pending_count; i++)
        if (oracle->pending_us[i] > settled_us && oracle->pending_us[i] < look->now_us)
            oracle->pending_us[kept++] = oracle->pending_us[i];
    if (look->now_us > settled_us && kept < ORACLE_LAG_MAX) oracle->pending_us[kept++] = look->now_us;
    oracle->pending_count = kept;
    uint64_t rows = machine_subjects_count(look->machine) + machine_questions_count(look->machine);
    oracle->rows_most = num_max_u64(oracle->rows_most, rows);
    uint64_t allowed = 2 * (oracle->rows_most / SETTLE_STEP + 2);
    look->found.lag = kept;
    look->found.faults[LIST_STALLED] = oracle_excess(kept, allowed);
}

static void oracle_follow(struct oracle_look *look) {
    struct list_oracle *oracle = look->oracle;
    struct record_state state;
    struct slice bytes;
    uint64_t index, digest = oracle_mix(machine_roster(look->machine)->epoch << 32, look->topic.height);
    MUST(machine_state_record(look->machine, &bytes, &index));
    MUST(record_state_read(bytes, &state));
    look->has_gap = state.height != oracle->height + 1;
    look->is_recut = look->has_covers != oracle->had_covers;
    oracle->had_covers = look->has_covers;
    if (oracle_note_changes(look) || look->has_gap || digest != oracle->digest) oracle->changed_us = look->now_us;
    oracle->height = state.height;
    oracle->digest = digest;
    oracle->looks++;
    look->found.is_settled = state.settled_us >= oracle->changed_us;
    oracle_judge_lag(look, state.settled_us);
}

struct list_findings list_oracle_look(struct list_oracle *oracle, const struct machine *machine, struct slice topic,
                                      struct list_promise promise) {
    struct machine_topic shown;
    MUST(machine_find_topic(machine, topic, &shown));
    CHECK(topic_is_list(&shown.record.terms));
    struct oracle_look look = {.oracle = oracle,
                               .machine = machine,
                               .topic = shown.record,
                               .promise = promise,
                               .has_covers = record_topic_has_covers(&shown.record),
                               .now_us = machine_time_us(machine)};
    oracle_follow(&look);
    MUST(machine_list_each(machine, topic, oracle_enter, &look));
    for (size_t i = 0; i < oracle->grounds.count; i++) {
        struct ground *ground = oracle->grounds.all[i];
        if (!ground->is_probed) continue;
        oracle_judge(&look, ground);
        if ((i + oracle->looks) % ORACLE_LOOK_UP_EVERY == 0) oracle_look_up(&look, ground);
    }
    if (look.found.is_settled) oracle_judge_budgets(&look);
    oracle_judge_lines(&look);
    return look.found;
}
