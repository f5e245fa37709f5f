#include "cli/client/find_question.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "subject/subject.h"
#include "wire/terms.h"

/* How well a text matches a question; only the best matches count. A whole title ties with an id and with a subject. */
enum question_match { FIT_NONE, FIT_PART, FIT_ID, FIT_SUBJECT, FIT_TITLE, FITS };

enum { NAMED_MAX = 5, LINE_BYTES = 224, LIMIT = 1000 };
/* A shorter text, such as a case's number, could be the start of some id by chance. */
enum { ID_DIGITS_MIN = 6 };

struct question_search {
    const char *text;
    struct subject subject;
    bool may_guess; /* the command only shows what it finds */
    uint64_t counts[FITS];
    char found[FITS][QUESTION_TEXT_BYTES];   /* the first of each */
    char named[FITS][NAMED_MAX][LINE_BYTES]; /* the first few */
    /* Of those with the very subject. */
    char title[TITLE_BYTES_MAX + 1];
    char decided[QUESTION_TEXT_BYTES];
    uint64_t decided_count;
    uint64_t open_count; /* that may have no honest report */
    bool has_strays;     /* some have reports all the same */
};

/* Whether the title has the subject as a word of its own, as in "Is 192.0.2.1 hostile?". */
static bool question_title_names(const char *title, const struct subject *wanted) {
    for (const char *at = title; *at != '\0'; at += strspn(at, " ")) {
        struct subject word;
        const char *start = at + strspn(at, "\"'(<");
        const char *end = at = start + strcspn(start, " ");
        while (end > start && strchr("\"')>,;:.!?", end[-1]) != NULL) end--;
        subject_of(slice_of(start, (size_t)(end - start)), &word);
        if (strcmp(word.text, wanted->text) == 0) return true;
    }
    return false;
}

/* A whole address, domain, URL or hash matches only itself, and a question's subject goes before its title. */
static enum question_match question_fit_whole(const struct subject *wanted, const json_t *belief) {
    const char *subject = reply_text(belief, "subject", NULL), *title = reply_text(belief, "title", "");
    struct subject about;
    subject_of(slice_of_text(subject != NULL ? subject : title), &about);
    if (strcmp(about.text, wanted->text) == 0) return FIT_SUBJECT;
    return about.kind == SUBJECT_TEXT && question_title_names(title, wanted) ? FIT_PART : FIT_NONE;
}

/* The member has found the text somewhere in the id, the title or the subject. */
static enum question_match question_fit_words(const struct question_search *search, const json_t *belief) {
    const char *subject = reply_text(belief, "subject", ""), *title = reply_text(belief, "title", "");
    if (reply_is_case(belief)) return strcmp(subject, search->text) == 0 ? FIT_SUBJECT : FIT_NONE;
    if (search->subject.kind != SUBJECT_TEXT) return question_fit_whole(&search->subject, belief);
    if (subject[0] != '\0' && (strcasecmp(subject, search->subject.text) == 0 || strcmp(subject, search->text) == 0))
        return FIT_SUBJECT;
    if (strcasecmp(title, search->text) == 0) return FIT_TITLE;
    if (search->may_guess || subject[0] == '\0') return FIT_PART;
    return strcasestr(title, search->text) != NULL && strcasestr(subject, search->subject.text) == NULL ? FIT_PART
                                                                                                        : FIT_NONE;
}

static bool question_is_ownerless(const json_t *belief) {
    return json_is_true(json_object_get(json_object_get(belief, "promise"), "ownerless"));
}

static void question_search_count(struct question_search *search, enum question_match fit, const json_t *belief) {
    const char *id = reply_text(belief, "question", ""), *title = reply_text(belief, "title", "?");
    const char *subject = reply_text(belief, "subject", title);
    uint64_t count = search->counts[fit]++;
    if (count == 0) (void)snprintf(search->found[fit], QUESTION_TEXT_BYTES, "%s", id);
    if (count >= NAMED_MAX) return;
    char *line = search->named[fit][count];
    if (strcmp(subject, title) != 0)
        (void)snprintf(line, LINE_BYTES, "%.12s  %.70s (about %.64s)", id, title, subject);
    else if (reply_text(belief, "topic", NULL) != NULL)
        (void)snprintf(line, LINE_BYTES, "%.12s  %.100s (in %.32s)", id, title, reply_text(belief, "topic", ""));
    else
        (void)snprintf(line, LINE_BYTES, "%.12s  %.140s", id, title);
    if (question_is_ownerless(belief))
        (void)snprintf(line + strlen(line), LINE_BYTES - strlen(line), " [%.9s, %lld reporting, deadline %.9g s]",
                       reply_text(belief, "status", "?"), reply_whole(belief, "contributors"),
                       json_number_value(json_object_get(json_object_get(belief, "terms"), "deadline")));
    screen_clean(line);
}

/* Counts those that look like rounds of the first one. */
static void question_search_note_round(struct question_search *search, const json_t *belief) {
    const char *title = reply_text(belief, "title", ""), *status = reply_text(belief, "status", "");
    if (search->title[0] == '\0') (void)snprintf(search->title, sizeof search->title, "%s", title);
    if (strcmp(title, search->title) != 0 || reply_text(belief, "topic", NULL) != NULL) return;
    long long liars = question_is_ownerless(belief) ? reply_whole(json_object_get(belief, "promise"), "liars") : 0;
    search->has_strays |= strcmp(status, "open") == 0 && reply_whole(belief, "contributors") > 0;
    search->open_count += strcmp(status, "open") == 0 && reply_whole(belief, "contributors") <= liars;
    if (strcmp(status, "decided") != 0) return;
    search->decided_count++;
    (void)snprintf(search->decided, sizeof search->decided, "%s", reply_text(belief, "question", ""));
}

/* Merely asking again must not hide the one verdict that there is to certify. */
static void question_search_prefer_verdict(struct question_search *search) {
    if (search->decided_count != 1 || search->open_count == 0 ||
        search->counts[FIT_SUBJECT] != 1 + search->open_count)
        return;
    (void)fprintf(stderr,
                  "note: this is the verdict so far; the question was asked again, and has %s reports there yet\n",
                  search->has_strays ? "too few" : "no");
    memcpy(search->found[FIT_SUBJECT], search->decided, QUESTION_TEXT_BYTES);
    search->counts[FIT_SUBJECT] = 1;
}

static void question_search_consider(struct question_search *search, const json_t *belief) {
    enum question_match fit = question_fit_words(search, belief);
    if (fit < FIT_ID && (search->may_guess || strlen(search->text) >= ID_DIGITS_MIN) &&
        strncasecmp(reply_text(belief, "question", ""), search->text, strlen(search->text)) == 0)
        fit = FIT_ID;
    question_search_count(search, fit, belief);
    if (fit == FIT_SUBJECT) question_search_note_round(search, belief);
    if (fit != FIT_TITLE) return;
    question_search_count(search, FIT_ID, belief);
    question_search_count(search, FIT_SUBJECT, belief);
}

static void question_search_consider_all(struct question_search *search, const json_t *page) {
    const json_t *questions = json_object_get(page, "questions");
    for (size_t i = 0; i < json_array_size(questions); i++)
        question_search_consider(search, json_array_get(questions, i));
}

/* A whole subject that has a question spares the member a search through all titles, unless it could be an id. */
static bool question_search_look_up(struct client *client, struct question_search *search) {
    struct config_detail detail;
    struct reply reply;
    bool may_be_id = strlen(search->text) < QUESTION_TEXT_BYTES && search->subject.kind == SUBJECT_HASH;
    if (search->subject.kind == SUBJECT_TEXT || may_be_id ||
        client_call(client, "/v1/lookup?limit=1000", slice_of_text(search->text), "text/plain", &reply, &detail) !=
            STATUS_OK)
        return false;
    if (json_is_null(json_object_get(reply.json, "next"))) question_search_consider_all(search, reply.json);
    reply_free(&reply);
    if (search->counts[FIT_SUBJECT] > 0) return true;
    memset(search->counts, 0, sizeof search->counts);
    return false;
}

/* A whole title, subject or id outranks all parts of titles, so those need no search. An older member refuses the query. */
static bool question_search_try_whole(struct client *client, struct question_search *search) {
    char text[3 * TITLE_BYTES_MAX + 1], path[sizeof text + 160];
    if (search->subject.kind != SUBJECT_TEXT) return false;
    path_escape(search->text, text);
    (void)snprintf(path, sizeof path, "/v1/questions?text=%s&limit=%d&whole=true", text, LIMIT);
    json_t *page = client_peek(client, path);
    if (json_is_null(json_object_get(page, "next"))) question_search_consider_all(search, page);
    json_decref(page);
    if (search->counts[FIT_SUBJECT] + search->counts[FIT_ID] > 0) return true;
    memset(search->counts, 0, sizeof search->counts);
    return false;
}

static int question_search_collect(struct client *client, struct question_search *search) {
    char text[3 * TITLE_BYTES_MAX + 1], cursor[64] = "", path[sizeof text + 160];
    path_escape(search->text, text);
    for (;;) {
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/questions?text=%s&limit=%d%s%s", text, LIMIT,
                       cursor[0] != '\0' ? "&cursor=" : "", cursor);
        int code = client_get(client, path, &reply);
        if (code != COMMAND_DONE) return code;
        question_search_consider_all(search, reply.json);
        (void)snprintf(cursor, sizeof cursor, "%s", reply_text(reply.json, "next", ""));
        reply_free(&reply);
        if (cursor[0] == '\0') return COMMAND_DONE;
    }
}

static int refuse_several(const struct invocation *invocation, const struct question_search *search,
                          enum question_match fit) {
    char list[NAMED_MAX * (LINE_BYTES + 4)] = "";
    for (uint64_t i = 0; i < NAMED_MAX && i < search->counts[fit]; i++) {
        size_t bytes = strlen(list);
        (void)snprintf(list + bytes, sizeof list - bytes, "%s%s", i > 0 ? "; " : "", search->named[fit][i]);
    }
    const char *rest = search->counts[fit] > NAMED_MAX ? "; ..." : "";
    if (fit == FIT_PART && !search->may_guess)
        return command_refuse(
            invocation, status_name(STATUS_UNKNOWN_QUESTION),
            "\"%.80s\" is only part of a title; give a whole title, a subject or an id, as of: %s%s", search->text,
            list, rest);
    return command_refuse(invocation, status_name(STATUS_CONFLICT),
                          "\"%.80s\" matches %llu questions; pick one by its id: %s%s", search->text,
                          (unsigned long long)search->counts[fit], list, rest);
}

int find_question(const struct invocation *invocation, const char *text, char ret_question[QUESTION_TEXT_BYTES]) {
    static struct question_search search;
    struct client *client;
    size_t bytes = strlen(text);
    if (bytes == 0 || bytes > TITLE_BYTES_MAX)
        return command_misuse(invocation, "give the question's id, the start of its id, its title or its subject");
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    const char *command = invocation->command->name;
    search = (struct question_search){.text = text,
                                      .may_guess = strcmp(command, "show") == 0 || strcmp(command, "why") == 0};
    subject_of(slice_of_text(text), &search.subject);
    if (!question_search_look_up(client, &search) && !question_search_try_whole(client, &search))
        code = question_search_collect(client, &search);
    client_close(client);
    if (code != COMMAND_DONE) return code;
    if (strcmp(command, "certificate") == 0) question_search_prefer_verdict(&search);
    bool has_subject = search.counts[FIT_SUBJECT] > search.counts[FIT_TITLE];
    for (enum question_match fit = has_subject ? FIT_SUBJECT : FIT_ID; fit > FIT_NONE; fit--) {
        if (search.counts[fit] == 0) continue;
        if (search.counts[fit] > 1 || (fit == FIT_PART && !search.may_guess))
            return refuse_several(invocation, &search, fit);
        memcpy(ret_question, search.found[fit], QUESTION_TEXT_BYTES);
        return COMMAND_DONE;
    }
    if (search.subject.kind != SUBJECT_TEXT)
        return command_refuse(
            invocation, status_name(STATUS_UNKNOWN_QUESTION),
            "no question matches the %s \"%.80s\" exactly; to report on it, use tell with --topic " TOPIC_THREATS,
            subject_kind_name(search.subject.kind), text);
    return command_refuse(invocation, status_name(STATUS_UNKNOWN_QUESTION),
                          "no question matches \"%.80s\" by id, title or subject; list them with: credimus show %s",
                          text, invocation->arguments[0]);
}

/* An asker can try titles until the id begins with a short one, so a title or a subject is never taken for the start of the id. */
static bool question_is_named_by_id(const json_t *belief, const char *given) {
    return strlen(given) >= ID_DIGITS_MIN &&
           strncasecmp(reply_text(belief, "question", ""), given, strlen(given)) == 0 &&
           strcasecmp(reply_text(belief, "title", ""), given) != 0 &&
           strcasecmp(reply_text(belief, "subject", ""), given) != 0;
}

/* One that has ended takes no report, and the member says so itself. */
static bool question_takes_reports(const json_t *belief) {
    return strcmp(reply_text(belief, "status", ""), "open") == 0 ||
           json_is_object(json_object_get(belief, "standing"));
}

int find_question_of_another(struct client *client, const char *given, const char *id, json_t **ret_belief) {
    char path[64];
    struct reply reply;
    *ret_belief = NULL;
    if (strcasecmp(id, given) == 0) return COMMAND_DONE;
    (void)snprintf(path, sizeof path, "/v1/questions/%s?read=local", id);
    const int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    if (question_takes_reports(reply.json) && !question_is_named_by_id(reply.json, given) &&
        reply_text(reply.json, "topic", NULL) == NULL && !json_is_true(json_object_get(reply.json, "asked_here")))
        *ret_belief = json_incref(reply.json);
    reply_free(&reply);
    return COMMAND_DONE;
}

int find_question_refuse_nameless(const struct invocation *invocation, const json_t *belief, const char *where,
                                  const char *advice) {
    const json_t *number = json_object_get(belief, "number");
    const char *id = reply_text(belief, "question", ""),
               *first = json_string_value(json_array_get(json_object_get(belief, "hypotheses"), 0));
    if (json_is_object(number))
        return command_refuse(
            invocation, status_name(STATUS_BAD_VALUE),
            "%sanother member has chosen this question's unit, \"%s\"; name yours, %s, or give the id %s", where,
            screen_name(reply_text(number, "unit", "")), advice, id);
    return command_refuse(
        invocation, status_name(STATUS_WRONG_HYPOTHESES),
        "%sanother member has chosen the order of these hypotheses, with \"%s\" first; name them, %s, or give the id %s",
        where, screen_name(first != NULL ? first : ""), advice, id);
}
