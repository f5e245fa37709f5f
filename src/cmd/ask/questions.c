/* The list of questions. It is printed page by page, except for the newest N, which arrive in reverse order. */
#include "cmd/ask/questions.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/client/client.h"
#include "cli/terminal/pager.h"
#include "cli/terminal/screen.h"
#include "cmd/ask/number_view.h"
#include "cmd/rounds/case_view.h"

enum { PAGE = 1000, TEXT_BYTES = 1024 };

/* Column widths. Without a terminal they are fixed, because scripts rely on them. */
struct layout {
    size_t id;
    size_t title;
    size_t standing;
    bool has_subjects; /* in a last column; on a terminal they stand before the titles */
};
enum { ID_COLUMNS = 32, ID_COLUMNS_SHORT = 10, TITLE_COLUMNS = 48, TITLE_COLUMNS_MIN = 16, STANDING_COLUMNS = 28 };
/* The gaps between columns, plus the numbers and the finality. */
enum { REST_COLUMNS = 2 + 2 + 9 + 2 + 10 + 2 + 11 };

static struct layout layout_of(size_t width) {
    struct layout layout = {ID_COLUMNS, TITLE_COLUMNS, STANDING_COLUMNS, width == 0};
    if (width == 0 || width >= ID_COLUMNS + TITLE_COLUMNS + STANDING_COLUMNS + REST_COLUMNS) {
        if (width > 0) layout.title = width - ID_COLUMNS - STANDING_COLUMNS - REST_COLUMNS;
        return layout;
    }
    layout.id = ID_COLUMNS_SHORT;
    size_t left = width > ID_COLUMNS_SHORT + REST_COLUMNS ? width - ID_COLUMNS_SHORT - REST_COLUMNS : 0;
    layout.standing = num_min_size(STANDING_COLUMNS, left / 3 > TITLE_COLUMNS_MIN ? left / 3 : TITLE_COLUMNS_MIN);
    layout.title = left > layout.standing + TITLE_COLUMNS_MIN ? left - layout.standing : TITLE_COLUMNS_MIN;
    return layout;
}

/* The sole leading hypothesis, or NULL. */
static const char *questions_leading(const json_t *belief) {
    double top = 0;
    const char *name = NULL;
    json_t *posterior = json_object_get(belief, "posterior");
    const json_t *promise = json_object_get(belief, "promise");
    if (json_is_object(promise) && reply_whole(promise, "lead_quanta") <= 0) return NULL;
    for (size_t i = 0; i < json_array_size(posterior); i++) {
        double share = json_number_value(json_array_get(posterior, i));
        if (share >= top)
            name = share > top ? json_string_value(json_array_get(json_object_get(belief, "hypotheses"), i)) : NULL;
        top = fmax(top, share);
    }
    return name;
}

/* An open question names its leading hypothesis, since the probability means nothing without it. */
void questions_standing(const json_t *belief, char *ret_text, size_t bytes) {
    char outcome[512];
    const char *status = reply_text(belief, "status", "?");
    const char *decided = reply_text(belief, "outcome", NULL);
    char number[512];
    if (number_view_is(belief)) decided = number_view_text(belief, number, sizeof number) ? number : NULL;
    if (decided == NULL && strcmp(status, "open") == 0 && !number_view_is(belief))
        decided = questions_leading(belief);
    (void)snprintf(ret_text, bytes, "%s%s%s", status, decided != NULL ? ": " : "",
                   decided != NULL ? screen_cleaned(decided, outcome, sizeof outcome) : "");
}

struct questions_listing {
    const struct invocation *invocation;
    struct client *client;
    const struct questions_filter *filter;
    struct layout layout;
    uint32_t members;
    uint64_t rows;
    uint64_t matched;
};
/* In a list for people, unless they ask for more. */
enum { QUESTIONS_SHOWN_MAX = 1000 };

static void print_heading(const struct layout *layout) {
    (void)printf("%-*s  %-*s  %-*s%9s  %10s  %s\n", (int)layout->id, "QUESTION", (int)layout->title, "TITLE",
                 (int)layout->standing, "STANDING", "TOP", "MARGIN",
                 layout->has_subjects ? "FINALITY     SUBJECT" : "FINALITY");
}

static void questions_print_firmness(const json_t *belief, uint32_t members) {
    char odds[32] = "";
    double top = 0;
    const json_t *posterior = json_object_get(belief, "posterior");
    if (reply_is_case(belief)) {
        long long reached = reply_whole(json_object_get(belief, "jury"), "odds");
        if (reached > 0) (void)snprintf(odds, sizeof odds, "odds %lld", reached);
        (void)printf(" %-20s", screen_name(reply_text(belief, "reason", odds)));
        return;
    }
    for (size_t i = 0; i < json_array_size(posterior); i++)
        top = fmax(top, json_number_value(json_array_get(posterior, i)));
    if (number_view_is(belief))
        (void)printf("%9s", "");
    else
        screen_print_percent(stdout, top);
    (void)printf("  %3lld of %-3u", reply_whole(belief, "flip_margin"), members);
}

static void questions_print_row(struct questions_listing *listing, const json_t *belief) {
    char text[TEXT_BYTES], subject[TEXT_BYTES], both[2 * TEXT_BYTES + 2];
    const struct layout *layout = &listing->layout;
    const char *id = reply_text(belief, "question", "?");
    const char *title = screen_cleaned(reply_text(belief, "title", "?"), text, sizeof text);
    if (listing->filter->ids) {
        (void)printf("%s\t%s\n", id, title);
        return;
    }
    if (listing->rows++ == 0) print_heading(layout);
    (void)screen_cleaned(reply_text(belief, "subject", ""), subject, sizeof subject);
    (void)snprintf(both, sizeof both, "%s: %s", subject, title);
    (void)printf("%-*.*s  ", (int)layout->id, (int)layout->id, id);
    screen_print_fitted(stdout, layout->has_subjects || strstr(title, subject) != NULL ? title : both, layout->title);
    (void)printf("  ");
    questions_standing(belief, text, sizeof text);
    screen_print_cell(stdout, text, layout->standing);
    questions_print_firmness(belief, listing->members);
    if (layout->has_subjects && subject[0] != '\0')
        (void)printf("  %-11s  %s\n", reply_text(belief, "finality", "?"), subject);
    else
        (void)printf("  %s\n", reply_text(belief, "finality", "?"));
}

/* The query but for the cursor. */
static void put_query(const struct questions_filter *filter, char *ret_query, size_t bytes) {
    char text[3 * TITLE_BYTES_MAX + 1] = "";
    if (filter->text != NULL) path_escape(filter->text, text);
    const char *order = filter->order == NULL && filter->limit > 0 ? "newest" : filter->order;
    uint64_t page = filter->limit > 0 ? num_min_u64(filter->limit, PAGE) : PAGE;
    (void)snprintf(ret_query, bytes, "/v1/questions?limit=%llu%s%s%s%s%s%s%s", (unsigned long long)page,
                   filter->status != NULL ? "&status=" : "", filter->status != NULL ? filter->status : "",
                   text[0] != '\0' ? "&text=" : "", text, filter->is_own ? "&own=true" : "",
                   order != NULL ? "&order=" : "", order != NULL ? order : "");
}

/* Passes each page to `take` until the pages run out or it has enough. */
static int questions_walk_pages(struct questions_listing *listing,
                                bool (*take)(struct questions_listing *listing, json_t *questions, json_t *list),
                                json_t *list) {
    char query[3 * TITLE_BYTES_MAX + 256], path[sizeof query + 96], cursor[64] = "";
    put_query(listing->filter, query, sizeof query);
    for (;;) {
        struct reply reply;
        (void)snprintf(path, sizeof path, "%s%s%s", query, cursor[0] != '\0' ? "&cursor=" : "", cursor);
        int code = client_get(listing->client, path, &reply);
        if (code != COMMAND_DONE) return code;
        listing->matched = (uint64_t)reply_whole(reply.json, "matched");
        bool wants_more = take(listing, json_object_get(reply.json, "questions"), list);
        (void)snprintf(cursor, sizeof cursor, "%s", reply_text(reply.json, "next", ""));
        reply_free(&reply);
        if (!wants_more || cursor[0] == '\0') return COMMAND_DONE;
    }
}

static bool questions_take_rows(struct questions_listing *listing, json_t *questions, json_t *list) {
    (void)list;
    for (size_t i = 0; i < json_array_size(questions); i++)
        questions_print_row(listing, json_array_get(questions, i));
    return ferror(stdout) == 0;
}

static bool questions_take_list(struct questions_listing *listing, json_t *questions, json_t *list) {
    uint64_t limit = listing->filter->limit;
    for (size_t i = 0; i < json_array_size(questions) && (limit == 0 || json_array_size(list) < limit); i++)
        MUST(json_array_append(list, json_array_get(questions, i)));
    return limit == 0 || json_array_size(list) < limit;
}

/* Puts the newest last, as in the full list. */
static void questions_reverse(json_t *list) {
    size_t count = json_array_size(list);
    for (size_t i = 0; i < count; i++) {
        json_t *last = json_incref(json_array_get(list, count - 1));
        MUST(json_array_remove(list, count - 1));
        MUST(json_array_insert_new(list, i, last));
    }
}

static int show_list(struct questions_listing *listing) {
    json_t *list = json_array();
    int code = questions_walk_pages(listing, questions_take_list, list);
    if (listing->filter->limit > 0 && listing->filter->order == NULL) questions_reverse(list);
    if (code == COMMAND_DONE && listing->invocation->json) {
        reply_print(list);
    } else if (code == COMMAND_DONE) {
        (void)questions_take_rows(listing, list, NULL);
    }
    json_decref(list);
    return code;
}

int questions_count_members(struct client *client, uint32_t *ret_members) {
    struct reply reply;
    int code = client_get(client, "/v1/members?limit=1", &reply);
    if (code != COMMAND_DONE) return code;
    *ret_members = (uint32_t)reply_whole(reply.json, "heads");
    reply_free(&reply);
    return COMMAND_DONE;
}

int questions_show(const struct invocation *invocation, struct client *client,
                   const struct questions_filter *filter) {
    struct questions_filter bounded = *filter;
    const bool is_bounded = filter->limit == 0 && !invocation->json && !filter->ids;
    if (is_bounded) bounded.limit = QUESTIONS_SHOWN_MAX;
    filter = &bounded;
    struct questions_listing listing = {invocation, client, filter, .layout = layout_of(screen_width())};
    int code = questions_count_members(client, &listing.members);
    if (code != COMMAND_DONE) return code;
    if (!invocation->json) client_set_remark(client, CLIENT_PREFERS_BRIEF);
    if (!invocation->json && !filter->ids) pager_begin();
    code = invocation->json || filter->limit > 0 ? show_list(&listing)
                                                 : questions_walk_pages(&listing, questions_take_rows, NULL);
    bool is_filtered = filter->status != NULL || filter->text != NULL || filter->is_own;
    if (code == COMMAND_DONE && listing.rows == 0 && !invocation->json && !filter->ids)
        (void)printf(is_filtered ? "No questions match.\n" : "No questions yet. Ask one with: credimus ask\n");
    pager_end();
    if (code == COMMAND_DONE && is_bounded && listing.matched > QUESTIONS_SHOWN_MAX)
        (void)fprintf(
            stderr,
            "credimus show: these are %d of %llu questions; --limit N shows more, and `credimus export` all\n",
            QUESTIONS_SHOWN_MAX, (unsigned long long)listing.matched);
    return code;
}
