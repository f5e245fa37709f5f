/* The survey of a list (sightings/fleet_blocking.h). No order of bans is kept anywhere, so each page goes through the record, and keeps
 * the first that follow its cursor. Counting what is blocked takes both lists, so its result is kept with the own list. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "machine/topic_reads.h"
#include "sightings/fleet_blocking.h"

enum {
    /* Entries, or buckets of the record; and rows of the answer, each of which is explained. */
    SURVEY_PORTION = 1024,
    SURVEY_ROWS_PORTION = 32,
    /* However fast the lists change, counting takes at most a tenth of the member's time. Shorter counts are always fresh. */
    SURVEY_REST_TIMES = 9,
    SURVEY_BRIEF_US = 50000,
    SURVEY_OBJECTIONS_NAMED = 5,
};

enum survey_stage { SURVEY_BEGINS, SURVEY_GROUP, SURVEY_OWN, SURVEY_BANS, SURVEY_ROWS, SURVEY_DONE };

struct survey_row {
    struct cursor key; /* when the ban began, and a hash of its subject and host */
    struct blocking_ban *ban;
};

struct ban_survey {
    enum survey_stage stage;
    const struct fleet_blocking *blocking; /* during a portion */
    uint32_t looked;

    struct own_census census;
    uint64_t spent_us;
    bool has_last;
    struct question_id last;
    struct own_cursor own_cursor;

    const char *wanted;
    bool has_address;
    struct prefix address;
    struct cursor after;
    size_t limit, bucket, count, rows_put;
    uint64_t banned, matched, following;
    struct survey_row *rows; /* in order */
    struct text text;

    uint64_t objected;
    struct text objections;
};

static bool survey_is_ip(const struct subject *subject) {
    return subject->kind == SUBJECT_ADDRESS || subject->kind == SUBJECT_NETWORK;
}

struct ban_survey *ban_survey_new(const char *wanted, const struct cursor *after, size_t limit) {
    struct ban_survey *survey = malloc(sizeof *survey);
    struct subject subject;
    CHECK(survey != NULL && limit > 0);
    *survey = (struct ban_survey){
        .wanted = wanted, .after = *after, .limit = limit, .rows = calloc(limit, sizeof *survey->rows)};
    CHECK(survey->rows != NULL);
    subject_of(slice_of_text(wanted != NULL ? wanted : ""), &subject);
    survey->has_address = survey_is_ip(&subject);
    if (survey->has_address) survey->address = prefix_of(subject.text);
    return survey;
}

void ban_survey_free(struct ban_survey *survey) {
    if (survey == NULL) return;
    for (size_t i = 0; i < survey->count; i++) free(survey->rows[i].ban);
    free(survey->rows);
    text_free(&survey->text);
    text_free(&survey->objections);
    free(survey);
}

/* Counting. */

static enum survey_stage survey_begin(struct ban_survey *survey) {
    const struct fleet *fleet = survey->blocking->fleet;
    const struct own_topic *own = survey->blocking->own;
    if (own == NULL) return SURVEY_BANS;
    survey->census = (struct own_census){.height = machine_height(fleet_machine(fleet)),
                                         .position = own_list_position(own->list),
                                         .wishes = own_overrides_position(&own->overrides)};
    bool is_same = own->census.height == survey->census.height && own->census.position == survey->census.position &&
                   own->census.wishes == survey->census.wishes;
    if (!is_same && fleet_now(fleet).mono_us >= own->census.rests_until_us) return SURVEY_GROUP;
    survey->census = own->census;
    return SURVEY_BANS;
}

static bool survey_count_row(void *context, uint64_t index) {
    struct ban_survey *survey = context;
    const struct machine *machine = fleet_machine(survey->blocking->fleet);
    const struct machine_subject subject = machine_subject(machine, index);
    struct list_entry entry;
    survey->has_last = true;
    survey->last = subject.id;
    if (slice_equal(subject.name.topic, survey->blocking->topic.name) &&
        machine_subject_entry(machine, index, &entry))
        blocking_count(&survey->blocking->view, BLOCKING_GROUP, &entry, &survey->census.counts);
    return ++survey->looked < SURVEY_PORTION;
}

static enum survey_stage survey_count_group(struct ban_survey *survey) {
    const struct question_id after = survey->last;
    survey->looked = 0;
    machine_subjects_each(fleet_machine(survey->blocking->fleet), survey->has_last ? &after : NULL, survey_count_row,
                          survey);
    return survey->looked < SURVEY_PORTION ? SURVEY_OWN : SURVEY_GROUP;
}

static void survey_count_entry(void *context, const struct list_entry *entry) {
    struct ban_survey *survey = context;
    blocking_count(&survey->blocking->view, BLOCKING_OWN, entry, &survey->census.counts);
}

static enum survey_stage survey_count_own(struct ban_survey *survey) {
    struct own_topic *own = survey->blocking->own;
    if (own == NULL) return SURVEY_BANS;
    if (!own_list_each(own->list, &survey->own_cursor, SURVEY_PORTION, survey_count_entry, survey)) return SURVEY_OWN;
    if (survey->spent_us > SURVEY_BRIEF_US)
        survey->census.rests_until_us =
            fleet_now(survey->blocking->fleet).mono_us + SURVEY_REST_TIMES * survey->spent_us;
    own->census = survey->census;
    return SURVEY_BANS;
}

/* The bans. */

static bool survey_matches(const struct ban_survey *survey, const struct blocking_ban *ban) {
    struct cover_key key;
    if (survey->wanted == NULL || strcasestr(ban->subject, survey->wanted) != NULL ||
        strcasestr(ban->host, survey->wanted) != NULL || strcasestr(ban->jail, survey->wanted) != NULL)
        return true;
    enum cover_kind kind = survey->has_address ? cover_key_of(slice_of_text(ban->subject), &key) : COVER_NONE;
    if (kind != COVER_ADDRESS && kind != COVER_NETWORK) return false;
    const struct prefix banned = prefix_of(ban->subject);
    return prefix_contains(&banned, &survey->address) || prefix_contains(&survey->address, &banned);
}

/* FNV-1a. */
static uint64_t survey_hash(uint64_t hash, const char *text) {
    do {
        hash = (hash ^ (uint8_t)*text) * UINT64_C(0x100000001b3);
    } while (*text++ != '\0');
    return hash;
}

static bool survey_precedes(const struct cursor *a, const struct cursor *b) {
    return a->major != b->major ? a->major > b->major : a->minor > b->minor;
}

/* The record may show a subject twice while it grows. */
static void survey_keep(struct ban_survey *survey, const struct cursor *key, const struct blocking_ban *ban) {
    size_t at = survey->count;
    while (at > 0 && survey_precedes(key, &survey->rows[at - 1].key)) at--;
    if (at == survey->limit || (at > 0 && !survey_precedes(&survey->rows[at - 1].key, key))) return;
    struct blocking_ban *kept =
        survey->count == survey->limit ? survey->rows[--survey->count].ban : malloc(sizeof *kept);
    CHECK(kept != NULL);
    *kept = *ban;
    memmove(survey->rows + at + 1, survey->rows + at, (survey->count++ - at) * sizeof *survey->rows);
    survey->rows[at] = (struct survey_row){*key, kept};
}

static void survey_take_subject(void *context, const struct item_subject *subject) {
    struct ban_survey *survey = context;
    struct blocking_ban ban;
    if (!slice_equal(subject->topic, survey->blocking->topic.name)) return;
    const struct sighted *sighted = sightings_look_up(survey->blocking->fleet->record, subject);
    for (uint32_t i = 0; i < sighted_count(sighted); i++) {
        if (!fleet_blocking_ban(survey->blocking, sighted, i, &ban)) continue;
        survey->banned++;
        if (!survey_matches(survey, &ban)) continue;
        survey->matched++;
        const struct cursor key = {ban.since_us / 1000000,
                                   survey_hash(survey_hash(UINT64_C(0xcbf29ce484222325), ban.subject), ban.host), 1};
        if (survey->after.least != 0 && !survey_precedes(&survey->after, &key)) continue;
        survey->following++;
        survey_keep(survey, &key, &ban);
    }
}

static enum survey_stage survey_gather_bans(struct ban_survey *survey) {
    return sightings_each(survey->blocking->fleet->record, &survey->bucket, SURVEY_PORTION, survey_take_subject,
                          survey)
               ? SURVEY_BANS
               : SURVEY_ROWS;
}

/* An objection lets its subject through for months, so it must not be forgotten. The newest are named. */
static void survey_put_objections(struct ban_survey *survey) {
    const struct own_objections *all = own_objections_all(survey->blocking->fleet);
    const struct own_objection *newest[SURVEY_OBJECTIONS_NAMED + 1];
    size_t count = 0;
    for (size_t i = 0; i < all->count; i++) {
        const struct objection_terms *terms = own_objection_terms(all->at[i]);
        if (terms->until_s == 0 || !slice_equal(slice_of_text(all->at[i]->topic), survey->blocking->topic.name))
            continue;
        size_t at = count;
        for (; at > 0 && own_objection_terms(newest[at - 1])->since_s < terms->since_s; at--)
            newest[at] = newest[at - 1];
        newest[at] = all->at[i];
        count += count < SURVEY_OBJECTIONS_NAMED;
        survey->objected++;
    }
    for (size_t i = 0; i < count; i++) {
        text_put_text(&survey->objections, i > 0 ? ", {\"subject\": " : "{\"subject\": ");
        text_put_string(&survey->objections, slice_of_text(newest[i]->subject));
        text_format(&survey->objections, ", \"until_us\": %" PRIu64 "}",
                    text_readable(own_objection_terms(newest[i])->until_s * 1000000));
    }
}

static enum survey_stage survey_put_rows(struct ban_survey *survey) {
    for (uint32_t i = 0; i < SURVEY_ROWS_PORTION && survey->rows_put < survey->count; i++) {
        const struct blocking_ban *ban = survey->rows[survey->rows_put].ban;
        struct subject subject;
        struct blocking blocking;
        subject_of(slice_of_text(ban->subject), &subject);
        blocking_explain(&survey->blocking->view, &subject, &blocking);
        if (survey->rows_put++ > 0) text_put_text(&survey->text, ",\n");
        blocking_open_ban(&survey->text, ban);
        blocking_put_outcome(&survey->text, &blocking);
        text_put_text(&survey->text, "}");
    }
    if (survey->rows_put < survey->count) return SURVEY_ROWS;
    if (survey->blocking->own != NULL) survey_put_objections(survey);
    return SURVEY_DONE;
}

/* A short list is done at once. */
bool ban_survey_work(struct ban_survey *survey, const struct fleet_blocking *blocking) {
    static enum survey_stage (*const steps[SURVEY_DONE])(struct ban_survey * survey) = {
        survey_begin, survey_count_group, survey_count_own, survey_gather_bans, survey_put_rows};
    uint64_t from_us = fleet_now(blocking->fleet).mono_us;
    survey->blocking = blocking;
    for (enum survey_stage was = SURVEY_DONE; survey->stage != was && survey->stage != SURVEY_DONE;) {
        was = survey->stage;
        survey->stage = steps[was](survey);
    }
    survey->spent_us += fleet_now(blocking->fleet).mono_us - from_us;
    survey->blocking = NULL;
    return survey->stage == SURVEY_DONE;
}

static void survey_put_part(struct text *text, const struct text *part) {
    if (part->bytes > 0) text_put(text, part->data, part->bytes);
    text->failed |= part->failed;
}

void ban_survey_put(const struct ban_survey *survey, struct text *text) {
    const struct blocking_counts *counts = &survey->census.counts;
    text_format(text, ", \"blocked\": %" PRIu64 ", \"by_own\": %" PRIu64 ", \"by_group\": %" PRIu64, counts->blocked,
                counts->by_list[BLOCKING_OWN], counts->by_list[BLOCKING_GROUP]);
    text_format(text, ", \"banned\": %" PRIu64 ", \"matched\": %" PRIu64 ", \"offset\": %" PRIu64 ", \"bans\": [",
                survey->banned, survey->matched, survey->matched - survey->following);
    survey_put_part(text, &survey->text);
    text_format(text, "], \"objected\": %" PRIu64 ", \"objections\": [", survey->objected);
    survey_put_part(text, &survey->objections);
    text_put_text(text, "], \"next\": ");
    if (survey->following > survey->limit)
        cursor_put(text, &survey->rows[survey->count - 1].key);
    else
        text_put_text(text, "null");
}
