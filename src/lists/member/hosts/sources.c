#include "hosts/sources.h"

#include <inttypes.h>
#include <stdlib.h>

#include "api/number.h"
#include "api/render.h"
#include "base/check.h"
#include "crypto/sha256.h"
#include "health/troubles.h"
#include "hosts/hosts.h"
#include "http/server/state.h"
#include "text/array.h"
#include "wire/field.h"

enum {
    SOURCES_PORTION = 8192, /* subjects and reports: a few milliseconds */
    SOURCES_FRESH_US_PER_WORK = 20,
    /* A source is stale after so many of its periods without a success, but not before a daily one has missed a run. */
    SOURCES_STALE_PERIODS = 3,
    SOURCES_STALE_S_MIN = 2 * 86400,
    /* So long a feed counts the last good copy of one of its lists. */
    SOURCES_COPY_S = 2 * 86400,
    /* Hosts that get series of their own. */
    SOURCES_HOSTS_LABELLED = 256,
};

static const char *const sources_kind_names[SOURCE_KINDS] = {"import", "feed", "platform"};

static uint64_t sources_now_s(const struct http *http) { return http_now(http).wall_us / 1000000; }

/* Counting. */

struct sources_walk {
    struct http *http;
    const struct machine *machine;
    struct hash of_hosts;
    uint64_t work_max;
};

static void sources_count_report(const struct sources_walk *walk, struct slice topic, const uint8_t *tag) {
    struct sources *sources = &hosts_of(walk->http)->sources;
    struct source_page *page = source_book_find(&sources->book, topic, tag);
    struct machine_topic about;
    if (page != NULL)
        page->counted++;
    else if (memcmp(tag, walk->of_hosts.bytes, OBSERVATION_TAG_BYTES) != 0)
        sources->count.others +=
            machine_find_topic(walk->machine, topic, &about) == STATUS_OK && topic_is_list(&about.record.terms);
}

static bool sources_count_subject(void *context, uint64_t index) {
    const struct sources_walk *walk = context;
    struct sources_count *count = &hosts_of(walk->http)->sources.count;
    struct machine_subject subject = machine_subject(walk->machine, index);
    struct machine_report report = {0};
    for (uint32_t i = 0; i < subject.reports && report.member <= walk->http->self; i++, count->work++) {
        machine_subject_report(walk->machine, index, i, &report);
        if (report.member == walk->http->self) sources_count_report(walk, subject.name.topic, report.tag);
    }
    count->last = subject.id;
    count->has_last = true;
    return ++count->work < walk->work_max;
}

/* Goes on with a count that is under way. True while there is more. */
static bool sources_step(struct http *http) {
    struct sources *sources = &hosts_of(http)->sources;
    struct sources_count *count = &sources->count;
    if (!count->is_running) return false;
    struct sources_walk walk = {http, http_machine(http), .work_max = count->work + SOURCES_PORTION};
    const struct question_id after = count->last;
    sha256_of(slice_of_text(HOSTS_OBSERVATION), &walk.of_hosts);
    if (machine_room(walk.machine, http->self).held > 0)
        machine_subjects_each(walk.machine, count->has_last ? &after : NULL, sources_count_subject, &walk);
    if (count->work >= walk.work_max) return true;
    for (size_t i = 0; i < sources->book.count; i++) sources->book.pages[i].reports = sources->book.pages[i].counted;
    sources->others = count->others;
    /* One portion is cheap enough for every request. */
    sources->fresh_until_us =
        count->work > SOURCES_PORTION ? http_now(http).mono_us + count->work * SOURCES_FRESH_US_PER_WORK : 0;
    sources->is_counted = sources->has_sizes = true;
    count->is_running = false;
    return false;
}

static void sources_on_timer(uv_timer_t *timer) {
    if (!sources_step(timer->data)) (void)uv_timer_stop(timer);
}

static void sources_count_if_old(struct http *http) {
    struct sources *sources = &hosts_of(http)->sources;
    uint64_t height = machine_height(http_machine(http));
    bool is_fresh = sources->height == height || http_now(http).mono_us < sources->fresh_until_us;
    if (sources->count.is_running || (sources->is_counted && is_fresh)) return;
    for (size_t i = 0; i < sources->book.count; i++) sources->book.pages[i].counted = 0;
    sources->count = (struct sources_count){.is_running = true};
    sources->height = height;
    if (sources_step(http) && !http->is_closing) (void)uv_timer_start(&sources->timer, sources_on_timer, 1, 1);
}

static bool sources_portion(struct request *request) {
    sources_count_if_old(request->http);
    return !sources_step(request->http);
}

/* All kinds alike. */

struct source_row {
    const char *name;
    const char *kind;
    const struct source_page *page; /* NULL: a host */
    const char *token;              /* a host's: its state */
    bool is_for_reports;            /* and whether it is a valid one with the role report */
    uint64_t reports;
    uint64_t success_s;
    uint64_t stale_s; /* from when; 0: never */
    bool checks_in;   /* a host that does so works, also before its first ban */
    bool is_failing;  /* its last run has failed; a host says so, or has lately been refused for lack of room */
};

struct source_rows {
    struct source_row *at;
    size_t count;
};

static void sources_add_row(struct source_rows *rows, struct source_row row) {
    rows->at = array_extended(rows->at, rows->count, sizeof row);
    rows->at[rows->count++] = row;
}

static struct source_row sources_row_of_page(const struct source_page *page) {
    uint64_t patience_s = num_max_u64(SOURCES_STALE_PERIODS * page->period_s, SOURCES_STALE_S_MIN);
    return (struct source_row){.name = page->last.name,
                               .kind = sources_kind_names[page->last.kind],
                               .page = page,
                               .reports = page->last.kind == SOURCE_PLATFORM ? page->last.served : page->reports,
                               .success_s = page->success_s,
                               .is_failing = page->is_failing,
                               .stale_s =
                                   page->last.repeats ? num_max_u64(page->success_s, page->first_s) + patience_s : 0};
}

/* Only a token that was made for reporting is expected to go on, until it is revoked. A host that calls may just have no bans. */
static struct source_row sources_row_of_host(const struct http *http, const struct token_table *table,
                                             const struct sighting_host *host, const char *name) {
    const struct api_token *token = caller_token_named(http, table, name);
    enum token_state state = token != NULL ? token_state_at(token, http_now(http).wall_us) : TOKEN_REVOKED;
    struct source_row row = {.name = name,
                             .kind = "host",
                             .token = token != NULL ? token_state_name(state) : "gone",
                             .reports = host != NULL ? host->live : 0,
                             .success_s = host != NULL ? host->success_s : 0};
    row.is_failing =
        host != NULL && host->overstep == SIGHTING_NO_ROOM && fleet_has_overstepped(&hosts_of(http)->fleet, host);
    if (state == TOKEN_REVOKED || token->role != ROLE_REPORT) return row;
    row.is_for_reports = state == TOKEN_VALID;
    const struct host_record *record = host_records_find(http, &token->hash);
    row.checks_in = record != NULL && record->checked_us > 0;
    row.is_failing |= host_record_trouble(http, record) != NULL;
    row.stale_s = num_max_u64(row.success_s, token->created_us / 1000000) + SOURCES_STALE_S_MIN;
    if (record != NULL && token->has_own_too && row.stale_s <= sources_now_s(http))
        row.stale_s =
            sources_now_s(http) - (http_now(http).mono_us - record->heard_us) / 1000000 + SOURCES_STALE_S_MIN;
    return row;
}

static int sources_compare_rows(const void *first, const void *second) {
    const struct source_row *a = first, *b = second;
    if ((a->page == NULL) != (b->page == NULL)) return a->page == NULL ? 1 : -1;
    int order = strcmp(a->name, b->name);
    return order != 0 || a->page == NULL ? order : strcmp(a->page->last.topic, b->page->last.topic);
}

/* A token that was made for reporting and never has is a source too, and likely a broken one. The caller frees `at`. */
static struct source_rows sources_rows(struct http *http) {
    const struct source_book *book = &hosts_of(http)->sources.book;
    const struct token_table *table = caller_table(http);
    struct source_rows rows = {0};
    for (size_t i = 0; i < book->count; i++) sources_add_row(&rows, sources_row_of_page(&book->pages[i]));
    for (const struct sighting_host *host = sightings_hosts(hosts_of(http)->fleet.record); host != NULL;
         host = host->next) {
        struct source_row row = sources_row_of_host(http, table, host, host->name);
        if (row.reports > 0 || row.success_s > 0 || row.is_for_reports) sources_add_row(&rows, row);
    }
    for (uint32_t i = 0; i < table->count; i++) {
        const char *name = table->at[i].name;
        if (table->at[i].role != ROLE_REPORT || sightings_find_host(hosts_of(http)->fleet.record, name) != NULL)
            continue;
        struct source_row row = sources_row_of_host(http, table, NULL, name);
        if (row.is_for_reports) sources_add_row(&rows, row);
    }
    if (rows.count > 0) qsort(rows.at, rows.count, sizeof *rows.at, sources_compare_rows);
    return rows;
}

enum source_health { SOURCE_OK, SOURCE_WAITING, SOURCE_FAILING, SOURCE_STALE, SOURCE_STATES };
static const char *const sources_state_names[SOURCE_STATES] = {"ok", "waiting", "failing", "stale"};

static enum source_health sources_state_of(const struct source_row *row, uint64_t now_s) {
    if (row->stale_s > 0 && now_s >= row->stale_s) return SOURCE_STALE;
    if (row->is_failing) return SOURCE_FAILING;
    return row->success_s > 0 || row->checks_in ? SOURCE_OK : SOURCE_WAITING;
}

/* The list. */

static void sources_put_time(struct text *text, const char *name, uint64_t time_s) {
    if (time_s > 0)
        text_format(text, ", \"%s\": %" PRIu64, name, text_readable(time_s * 1000000));
    else
        render_word(text, name, NULL);
}

static void sources_put_text(struct text *text, const char *name, const char *value) {
    text_format(text, ", \"%s\": ", name);
    if (value[0] != '\0')
        text_put_string(text, slice_of_text(value));
    else
        text_put_text(text, "null");
}

static enum source_health sources_state_of_list(const struct source_list *list, uint64_t now_s) {
    if (list->success_s == 0 || now_s >= list->success_s + SOURCES_COPY_S) return SOURCE_STALE;
    return list->failure[0] != '\0' ? SOURCE_FAILING : SOURCE_OK;
}

static void sources_put_lists(struct text *text, const struct source_run *run, uint64_t now_s) {
    for (size_t i = 0; i < run->lists_count; i++) {
        const struct source_list *list = &run->lists[i];
        text_put_text(text, i == 0 ? ", \"lists\": [{\"name\": " : ", {\"name\": ");
        text_put_string(text, slice_of_text(list->name));
        render_word(text, "state", sources_state_names[sources_state_of_list(list, now_s)]);
        text_format(text, ", \"entries\": %" PRIu64, list->entries);
        sources_put_time(text, "last_success_us", list->success_s);
        sources_put_time(text, "stale_from_us", list->success_s > 0 ? list->success_s + SOURCES_COPY_S : 0);
        sources_put_text(text, "origin", list->origin);
        sources_put_text(text, "publisher", list->publisher);
        sources_put_text(text, "terms", list->terms);
        sources_put_text(text, "failure", list->failure);
        if (list->notice[0] != '\0') sources_put_text(text, "notice", list->notice);
        text_put_text(text, i + 1 < run->lists_count ? "}" : "}]");
    }
}

static void sources_put_support(struct text *text, const struct source_support *support) {
    if (support->entries == 0) return;
    text_format(text, ", \"support\": {\"entries\": %" PRIu64 ", \"orphaned\": %" PRIu64 ", \"paired\": %" PRIu64,
                support->entries, support->orphaned, support->paired);
    sources_put_text(text, "first", support->pair[0]);
    sources_put_text(text, "second", support->pair[1]);
    text_put_text(text, "}");
}

static void sources_put_row(struct text *text, const struct source_row *row, uint64_t now_s) {
    text_put_text(text, "{\"name\": ");
    text_put_string(text, slice_of_text(row->name));
    render_word(text, "kind", row->kind);
    render_word(text, "state", sources_state_names[sources_state_of(row, now_s)]);
    text_format(text, ", \"reports\": %" PRIu64, row->reports);
    sources_put_time(text, "last_success_us", row->success_s);
    sources_put_time(text, "stale_from_us", row->stale_s);
    if (row->page == NULL) {
        render_word(text, "token", row->token);
        text_format(text, ", \"may_report\": %s}", row->is_for_reports ? "true" : "false");
        return;
    }
    render_word(text, "topic", row->page->last.topic);
    sources_put_text(text, "origin", row->page->last.origin);
    sources_put_time(text, "last_failure_us", row->page->failure_s);
    sources_put_text(text, "failure", row->page->last.failure);
    sources_put_lists(text, &row->page->last, now_s);
    sources_put_support(text, &row->page->last.support);
    text_put_text(text, "}");
}

static void sources_put(struct text *text, struct http *http) {
    const struct sightings *record = hosts_of(http)->fleet.record;
    struct source_rows rows = sources_rows(http);
    text_put_text(text, "{\"sources\": [");
    for (size_t i = 0; i < rows.count; i++) {
        if (i > 0) text_put_text(text, ",\n");
        sources_put_row(text, &rows.at[i], sources_now_s(http));
    }
    free(rows.at);
    text_format(text, "], \"other_reports\": %" PRIu64 ", \"pending\": %zu}\n", hosts_of(http)->sources.others,
                sightings_due_count(record) + sightings_awaited_count(record));
}

void sources_handle_list(struct request *request) {
    struct http *http = request->http;
    struct text text = {0};
    if (!hosts_have_record(request)) return;
    sources_count_if_old(http);
    if (!hosts_of(http)->sources.is_counted && !portions_run(request, sources_portion)) return;
    sources_put(&text, http);
    answer_json(request, MHD_HTTP_OK, &text);
}

void sources_look(struct http *http, struct situation *situation) {
    const struct source_book *book = &hosts_of(http)->sources.book;
    for (const struct source_page *page = book->pages; page < book->pages + book->count; page++)
        for (size_t i = 0; i < page->last.lists_count; i++) {
            const struct source_list *list = &page->last.lists[i];
            if (sources_state_of_list(list, sources_now_s(http)) != SOURCE_STALE || situation->stale.lists++ > 0)
                continue;
            situation->stale.source = page->last.name;
            situation->stale.list = list->name;
            situation->stale.orphaned = page->last.support.orphaned;
            situation->stale.entries = page->last.support.entries;
            situation->stale.why = list->failure[0] != '\0' ? list->failure : "it has not been fetched for two days";
        }
}

void sources_judge(struct http *http, const struct situation *situation, json_t *troubles) {
    static const struct health_kind kind = {
        "list_stale", HEALTH_WARNING, "A FEED HAS STOPPED",
        "See why: credimus source list MEMBER_DIR. If it is retired: credimus source remove MEMBER_DIR FEED"};
    if (situation->stale.list != NULL) return;
    struct source_rows rows = sources_rows(http);
    for (size_t i = 0; i < rows.count; i++) {
        const struct source_row *row = &rows.at[i];
        if (row->page == NULL || sources_state_of(row, sources_now_s(http)) != SOURCE_STALE) continue;
        json_t *trouble = health_add(troubles, kind, "%s has not run well for days", row->name);
        health_fill(health_label("feed_stopped", trouble), "FEED", row->name);
    }
    free(rows.at);
}

/* Metrics. */

enum { SOURCES_REPORTS, SOURCES_SUCCESS, SOURCES_FAILING, SOURCES_STALE, SOURCES_GAUGES };

static void sources_put_series(struct text *text, const char *gauge, const struct source_row *row, uint64_t value) {
    text_format(text, "credimus_%s{kind=\"%s\",topic=\"%s\",source=\"", gauge, row->kind,
                row->page != NULL ? row->page->last.topic : "");
    metrics_put_label(text, row->name);
    text_format(text, "\"} %" PRIu64 "\n", value);
}

static void sources_put_list_metrics(struct text *text, const struct source_book *book, uint64_t now_s) {
    metrics_put_head(text, "source_list_stale", "gauge", "1 if one of a feed's lists has no good copy that counts.");
    for (const struct source_page *page = book->pages; page < book->pages + book->count; page++)
        for (size_t i = 0; i < page->last.lists_count; i++) {
            text_format(text, "credimus_source_list_stale{topic=\"%s\",source=\"", page->last.topic);
            metrics_put_label(text, page->last.name);
            text_put_text(text, "\",list=\"");
            metrics_put_label(text, page->last.lists[i].name);
            text_format(text, "\"} %d\n", sources_state_of_list(&page->last.lists[i], now_s) == SOURCE_STALE);
        }
}

void sources_put_metrics(struct text *text, struct http *http) {
    static const char *const gauges[SOURCES_GAUGES][2] = {
        {"source_reports", "Reports that this member has from an import, a feed or a host."},
        {"source_last_success_seconds", "When it last succeeded, since 1970; 0 if it never has."},
        {"source_failing", "1 if its last run has failed, or if a host is in trouble or lacks room."},
        {"source_stale", "1 if it has been without a success for longer than it should."},
    };
    uint64_t states[SOURCE_STATES] = {0}, now_s = sources_now_s(http);
    if (hosts_of(http)->sources.book.count > 0) sources_count_if_old(http);
    struct source_rows rows = sources_rows(http);
    for (size_t gauge = 0; gauge < SOURCES_GAUGES; gauge++) {
        metrics_put_head(text, gauges[gauge][0], "gauge", gauges[gauge][1]);
        for (size_t i = 0; i < num_min_size(rows.count, hosts_of(http)->sources.book.count + SOURCES_HOSTS_LABELLED);
             i++) {
            const struct source_row *row = &rows.at[i];
            const uint64_t values[SOURCES_GAUGES] = {row->reports, row->success_s, row->is_failing,
                                                     sources_state_of(row, now_s) == SOURCE_STALE};
            if (gauge != SOURCES_REPORTS || row->page == NULL || hosts_of(http)->sources.has_sizes)
                sources_put_series(text, gauges[gauge][0], row, values[gauge]);
        }
    }
    for (size_t i = 0; i < rows.count; i++) states[sources_state_of(&rows.at[i], now_s)]++;
    free(rows.at);
    sources_put_list_metrics(text, &hosts_of(http)->sources.book, now_s);
    metrics_put_head(text, "sources", "gauge", "Imports, feeds and hosts, by their state.");
    for (size_t state = 0; state < SOURCE_STATES; state++)
        text_format(text, "credimus_sources{state=\"%s\"} %" PRIu64 "\n", sources_state_names[state], states[state]);
}

/* Runs. */

struct sources_form {
    struct source_run run;
    bool is_removed;
    struct source_list lists[SOURCE_BOOK_LISTS_MAX];
};

static enum status sources_take_text(struct json *json, char *ret_text, size_t capacity) {
    struct slice text;
    TRY(json_take_string(json, &text));
    if (!field_text_valid(text, capacity - 1)) return STATUS_BAD_VALUE;
    memcpy(ret_text, text.data, text.bytes);
    return STATUS_OK;
}

static enum status sources_take_count(struct json *json, uint64_t *ret_count) {
    int64_t count;
    TRY(number_take(json, 0, 0, UINT32_MAX, &count));
    *ret_count = (uint64_t)count;
    return STATUS_OK;
}

static struct source_run *sources_run_of(void *form) { return &((struct sources_form *)form)->run; }

static enum status sources_take_name(struct json *json, void *form) {
    return sources_take_text(json, sources_run_of(form)->name, SOURCE_BOOK_NAME_BYTES + 1);
}

static enum status sources_take_origin(struct json *json, void *form) {
    return sources_take_text(json, sources_run_of(form)->origin, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_failure(struct json *json, void *form) {
    return sources_take_text(json, sources_run_of(form)->failure, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_kind(struct json *json, void *form) {
    struct slice text;
    TRY(json_take_string(json, &text));
    for (enum source_kind kind = 0; kind < SOURCE_KINDS; kind++) {
        sources_run_of(form)->kind = kind;
        if (slice_equal(text, slice_of_text(sources_kind_names[kind]))) return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

static enum status sources_take_repeats(struct json *json, void *form) {
    return json_take_bool(json, &sources_run_of(form)->repeats);
}

static enum status sources_take_every(struct json *json, void *form) {
    return sources_take_count(json, &sources_run_of(form)->every_s);
}

static enum status sources_take_reports(struct json *json, void *form) {
    return sources_take_count(json, &sources_run_of(form)->served);
}

static enum status sources_take_removed(struct json *json, void *form) {
    return json_take_bool(json, &((struct sources_form *)form)->is_removed);
}

static enum status sources_take_list_name(struct json *json, void *list) {
    return sources_take_text(json, ((struct source_list *)list)->name, SOURCE_BOOK_NAME_BYTES + 1);
}

static enum status sources_take_list_origin(struct json *json, void *list) {
    return sources_take_text(json, ((struct source_list *)list)->origin, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_list_publisher(struct json *json, void *list) {
    return sources_take_text(json, ((struct source_list *)list)->publisher, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_list_terms(struct json *json, void *list) {
    return sources_take_text(json, ((struct source_list *)list)->terms, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_list_failure(struct json *json, void *list) {
    return sources_take_text(json, ((struct source_list *)list)->failure, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_list_notice(struct json *json, void *list) {
    return sources_take_text(json, ((struct source_list *)list)->notice, SOURCE_BOOK_TEXT_BYTES + 1);
}

static enum status sources_take_list_entries(struct json *json, void *list) {
    return sources_take_count(json, &((struct source_list *)list)->entries);
}

static enum status sources_take_list_success(struct json *json, void *list) {
    return sources_take_count(json, &((struct source_list *)list)->success_s);
}

static enum status sources_take_lists(struct json *json, void *form) {
    static const struct json_field fields[] = {
        {"name", sources_take_list_name, true, NULL},
        {"origin", sources_take_list_origin, false, NULL},
        {"publisher", sources_take_list_publisher, false, NULL},
        {"terms", sources_take_list_terms, false, NULL},
        {"failure", sources_take_list_failure, false, NULL},
        {"notice", sources_take_list_notice, false, NULL},
        {"entries", sources_take_list_entries, false, NULL},
        {"last_success", sources_take_list_success, false, NULL},
    };
    struct source_run *run = sources_run_of(form);
    struct refusal refusal;
    uint64_t present;
    bool is_first = true, has_more;
    run->lists = ((struct sources_form *)form)->lists;
    TRY(json_open_array(json));
    for (;;) {
        TRY(json_next_element(json, &is_first, &has_more));
        if (!has_more) return STATUS_OK;
        if (run->lists_count == SOURCE_BOOK_LISTS_MAX) return STATUS_TOO_MANY;
        struct source_list *list = &run->lists[run->lists_count++];
        TRY(json_take_object(json, fields, sizeof fields / sizeof fields[0], list, &present, &refusal));
        for (const struct source_list *before = run->lists; before < list; before++)
            if (strcmp(before->name, list->name) == 0) return STATUS_DUPLICATE;
    }
}

static enum status sources_take_entries(struct json *json, void *form) {
    return sources_take_count(json, &sources_run_of(form)->support.entries);
}

static enum status sources_take_orphaned(struct json *json, void *form) {
    return sources_take_count(json, &sources_run_of(form)->support.orphaned);
}

static enum status sources_take_paired(struct json *json, void *form) {
    return sources_take_count(json, &sources_run_of(form)->support.paired);
}

static enum status sources_take_first(struct json *json, void *form) {
    return sources_take_text(json, sources_run_of(form)->support.pair[0], SOURCE_BOOK_NAME_BYTES + 1);
}

static enum status sources_take_second(struct json *json, void *form) {
    return sources_take_text(json, sources_run_of(form)->support.pair[1], SOURCE_BOOK_NAME_BYTES + 1);
}

static enum status sources_take_support(struct json *json, void *form) {
    static const struct json_field fields[] = {
        {"entries", sources_take_entries, true, NULL}, {"orphaned", sources_take_orphaned, false, NULL},
        {"paired", sources_take_paired, false, NULL},  {"first", sources_take_first, false, NULL},
        {"second", sources_take_second, false, NULL},
    };
    const struct source_support *support = &sources_run_of(form)->support;
    struct refusal refusal;
    uint64_t present;
    TRY(json_take_object(json, fields, sizeof fields / sizeof fields[0], form, &present, &refusal));
    return num_max_u64(support->paired, support->orphaned) <= support->entries ? STATUS_OK : STATUS_BAD_VALUE;
}

static enum status sources_take_worked(struct json *json, void *form) {
    return json_take_bool(json, &sources_run_of(form)->has_worked);
}

static enum status sources_read_form(struct request *request, struct sources_form *form,
                                     struct refusal *ret_refusal) {
    static const struct json_field fields[] = {
        {"name", sources_take_name, true, "1 to 64 bytes of text"},
        {"kind", sources_take_kind, false, "import, feed or platform"},
        {"origin", sources_take_origin, false, "1 to 300 bytes of text"},
        {"failure", sources_take_failure, false, "1 to 300 bytes of text"},
        {"repeats", sources_take_repeats, false, "true or false"},
        {"every", sources_take_every, false, "whole seconds"},
        {"reports", sources_take_reports, false, "a whole number"},
        {"lists", sources_take_lists, false, "up to 32 objects, each with a name of its own"},
        {"support", sources_take_support, false, "an object with entries, and parts of them"},
        {"worked", sources_take_worked, false, "true or false"},
        {"removed", sources_take_removed, false, "true or false"},
    };
    struct json json = json_of(request->body, request->body_bytes);
    uint64_t present;
    memcpy(form->run.topic, request->topic, sizeof form->run.topic);
    TRY(json_take_object(&json, fields, sizeof fields / sizeof fields[0], form, &present, ret_refusal));
    if (json_end(&json) == STATUS_OK) return STATUS_OK;
    return refusal_say(ret_refusal, STATUS_TRAILING_BYTES, "the body must be one object");
}

/* A source can be removed even after its topic has ended. */
void sources_handle_run(struct request *request) {
    struct sources *sources = &hosts_of(request->http)->sources;
    struct sources_form form = {0};
    struct machine_topic topic;
    struct refusal refusal = {0};
    struct text text = {0};
    size_t before = sources->book.count;
    if (sources_read_form(request, &form, &refusal) != STATUS_OK) {
        answer_refusal(request, &refusal);
        return;
    }
    if (form.is_removed) {
        (void)source_book_remove(&sources->book, &form.run);
    } else if (!topics_find_kind(request, MODE_POOL, &topic)) {
        return;
    } else if (!source_book_note(&sources->book, &form.run, sources_now_s(request->http))) {
        (void)refusal_say(&refusal, STATUS_TOO_MANY, "a member keeps track of %d sources; remove one",
                          SOURCE_BOOK_MAX);
        answer_refusal(request, &refusal);
        return;
    }
    if (sources->book.count != before || sources->height != machine_height(http_machine(request->http)))
        sources->is_counted = sources->count.is_running = false;
    text_format(&text, "{\"sources\": %zu}\n", sources->book.count);
    answer_json(request, MHD_HTTP_OK, &text);
}
