/* credimus why: who said what and when, with the content (cmd/ask/why.h). */
#include "cmd/ask/why.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/client/evidence.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "codec/utf8.h"
#include "crypto/sha256.h"
#include "home/owner.h"
#include "lists_cli/lookup/found.h"
#include "lists_cli/lookup/inquiry.h"
#include "lists_cli/lookup/jail_bans.h"
#include "lists_cli/lookup/unapplied.h"
#include "lists_cli/lookup/wall_view.h"

/* Of each member, beyond those that count. One that floods a subject must not hide the others. */
enum { WHY_REPORTS_MAX = 4096 };
/* A host that is applying a change right now is not worth naming. */
enum { WHY_HOSTS_WAIT_MS = 2000 };

enum { OPTION_TOPIC, OPTION_QUESTION, OPTION_ALL, OPTION_SAVE, OPTION_ODDS };

static const struct option_spec options[] = {
    {"topic", "NAME", "the list to look in (default " TOPIC_THREATS ")", 0},
    {"question", NULL, "SUBJECT is any question, by its id or title", 0},
    {"all", NULL, "also show the reports that later ones have replaced", 0},
    {"save", "FOLDER", "write each content to a file there, named by its SHA-256", 0},
    {"odds", NULL, "for a list, also show the odds of each report and of the verdict", 0},
    {0},
};

struct why_inquiry {
    const struct invocation *invocation;
    struct client *client;
    json_t *reports; /* of the present question, by place */
    json_t *last;    /* the place of each member's last executed word on each observation */
    json_int_t omitted;
    long long member; /* whose reports are being read */
    size_t of_member;
};

static void why_set_text(json_t *object, const char *name, const char *text) {
    MUST(json_object_set_new(object, name, json_string(text)));
}

/* Reports. */

static const char *why_fate_of(const json_t *report) {
    const json_t *held = json_object_get(report, "held");
    if (!json_is_true(json_object_get(report, "executed"))) return "pending";
    if (strcmp(reply_text(report, "kind", ""), "retract") == 0) return "retraction";
    return held == NULL ? "stands" : json_is_true(held) ? "counts" : "uncounted";
}

/* The reports come by member, and then in the order of its lane. A retraction leaves its report in view. */
static void why_take_report(struct why_inquiry *inquiry, json_t *report) {
    char place[64], word[OBSERVATION_BYTES_MAX + 32];
    long long member = reply_whole(report, "member");
    const char *fate = why_fate_of(report);
    (void)snprintf(place, sizeof place, "%lld %lld %lld", member, reply_whole(report, "seq"),
                   reply_whole(report, "index"));
    (void)snprintf(word, sizeof word, "%lld %s", member, reply_text(report, "observation", ""));
    if (member != inquiry->member) inquiry->of_member = 0;
    inquiry->member = member;
    const char *earlier_place = strcmp(fate, "pending") != 0 ? reply_text(inquiry->last, word, "") : "";
    json_t *earlier = json_object_get(inquiry->reports, earlier_place);
    bool is_full = inquiry->of_member >= WHY_REPORTS_MAX, retracts = strcmp(fate, "retraction") == 0;
    if (earlier != NULL && strcmp(reply_text(earlier, "kind", ""), "tell") == 0)
        why_set_text(earlier, "fate", retracts ? "retracted" : "replaced");
    if (earlier != NULL && (is_full || (!retracts && !option_given(inquiry->invocation, OPTION_ALL) &&
                                        strcmp(reply_text(earlier, "fate", ""), "replaced") == 0))) {
        MUST(json_object_del(inquiry->reports, earlier_place));
        inquiry->omitted += is_full;
        inquiry->of_member--;
    } else if (is_full && strcmp(fate, "counts") != 0) {
        inquiry->omitted++;
        return;
    }
    why_set_text(report, "fate", fate);
    if (strcmp(fate, "pending") != 0) (void)json_object_set_new_nocheck(inquiry->last, word, json_string(place));
    MUST(json_object_set(inquiry->reports, place, report));
    inquiry->of_member++;
}

static int why_read_reports(struct why_inquiry *inquiry, const char *question, json_t *account) {
    char cursor[64] = "", path[192];
    do {
        struct reply reply;
        (void)snprintf(path, sizeof path, "/v1/questions/%s/evidence?limit=1000%s%s", question,
                       cursor[0] != '\0' ? "&cursor=" : "", cursor);
        int code = client_get(inquiry->client, path, &reply);
        if (code != COMMAND_DONE) return code;
        const json_t *evidence = json_object_get(reply.json, "evidence");
        for (size_t i = 0; i < json_array_size(evidence); i++)
            if (json_is_object(json_array_get(evidence, i))) why_take_report(inquiry, json_array_get(evidence, i));
        (void)json_object_set(account, "counted", json_object_get(reply.json, "counted"));
        (void)snprintf(cursor, sizeof cursor, "%s", reply_text(reply.json, "next", ""));
        reply_free(&reply);
    } while (cursor[0] != '\0');
    return COMMAND_DONE;
}

/* Contents. */

static int why_keep_content(const struct invocation *invocation, json_t *report, struct slice content) {
    const char *folder = option_text(invocation, OPTION_SAVE, NULL);
    char name[2 * HASH_BYTES + 1], path[CONFIG_PATH_BYTES];
    struct hash hash;
    sha256_of(content, &hash);
    bytes_to_hex(hash.bytes, HASH_BYTES, name);
    if (strcmp(name, reply_text(report, "content", "")) != 0)
        return command_refuse(invocation, status_name(STATUS_CORRUPT),
                              "the member sent a content that does not match its report's hash");
    evidence_set_content_bytes(report, content);
    if (utf8_valid(content) && memchr(content.data, '\0', content.bytes) == NULL)
        (void)json_object_set_new(report, "content_text", json_stringn((const char *)content.data, content.bytes));
    if (folder == NULL) return COMMAND_DONE;
    if (snprintf(path, sizeof path, "%s/%s", folder, name) >= (int)sizeof path)
        return command_misuse(invocation, "the path of --save is too long");
    if (OWNER_CALL(folder, mkdir(folder, 0700)) != 0 && errno != EEXIST)
        return command_refuse(invocation, status_name(STATUS_IO), "%s cannot be created: %s", folder,
                              strerror(errno));
    output_mark(MARKING_RED, false); /* an attachment may hold anything */
    return output_write(invocation, path, content);
}

static int why_read_content(const struct why_inquiry *inquiry, json_t *report) {
    char path[96];
    struct reply reply;
    if (strcmp(reply_text(json_object_get(report, "attachment"), "state", ""), "kept") != 0) return COMMAND_DONE;
    (void)snprintf(path, sizeof path, "/v1/contents/%lld-%lld-%lld", reply_whole(report, "member"),
                   reply_whole(report, "seq"), reply_whole(report, "index"));
    int code = client_get(inquiry->client, path, &reply);
    if (code != COMMAND_DONE) return code;
    code = why_keep_content(inquiry->invocation, report, slice_of(reply.text, reply.bytes));
    reply_free(&reply);
    return code;
}

/* Accounts. */

/* Adds the fields of an account to an object that names the question. */
static int why_fill_account(const struct invocation *invocation, struct client *client, json_t *account) {
    char question[QUESTION_TEXT_BYTES], path[64];
    uint8_t id[QUESTION_ID_BYTES];
    struct reply reply;
    if (strcmp(reply_text(account, "standing", ""), "unknown") == 0) return COMMAND_DONE;
    if (bytes_from_hex(slice_of_text(reply_text(account, "question", "")), id, sizeof id) != STATUS_OK)
        return client_refuse(invocation, &(struct reply){0});
    bytes_to_hex(id, sizeof id, question);
    (void)snprintf(path, sizeof path, "/v1/questions/%s", question);
    int code = client_get(client, path, &reply);
    if (code != COMMAND_DONE) return code;
    (void)json_object_set(account, "belief", reply.json);
    reply_free(&reply);
    struct why_inquiry inquiry = {invocation, client, json_object(), json_object(), .member = -1};
    json_t *reports = json_array();
    code = why_read_reports(&inquiry, question, account);
    for (void *at = json_object_iter(inquiry.reports); at != NULL && code == COMMAND_DONE;
         at = json_object_iter_next(inquiry.reports, at)) {
        MUST(json_array_append(reports, json_object_iter_value(at)));
        code = why_read_content(&inquiry, json_object_iter_value(at));
    }
    MUST(json_object_set_new(account, "reports", reports));
    MUST(json_object_set_new(account, "omitted", json_integer(inquiry.omitted)));
    json_decref(inquiry.reports);
    json_decref(inquiry.last);
    return code;
}

static int why_fill_accounts(const struct invocation *invocation, struct client *client, const json_t *accounts) {
    int code = COMMAND_DONE;
    for (size_t i = 0; i < json_array_size(accounts) && code == COMMAND_DONE; i++)
        code = why_fill_account(invocation, client, json_array_get(accounts, i));
    return code;
}

static int why_find(const struct invocation *invocation, struct client *client, json_t **ret_answer) {
    char question[QUESTION_TEXT_BYTES];
    if (!option_given(invocation, OPTION_QUESTION))
        return found_look_up(client, option_text(invocation, OPTION_TOPIC, TOPIC_THREATS), ret_answer);
    if (option_given(invocation, OPTION_TOPIC))
        return command_misuse(invocation, "give either --topic or --question");
    int code = question_parse(invocation, invocation->arguments[1], question);
    if (code == COMMAND_DONE) *ret_answer = json_pack("{s:s}", "question", question);
    return code;
}

/* What the hosts do comes first. */
static void why_print_both(const struct ban_inquiry *inquiry, const json_t *answer, const struct why_view *view) {
    if ((inquiry->has_hosts && json_object_get(answer, "hosts") != NULL) || inquiry_has_news(answer) ||
        json_object_get(answer, "this_host") != NULL || json_object_get(answer, "unapplied") != NULL) {
        inquiry_print_account(inquiry, answer);
        (void)putchar('\n');
    }
    why_print_subject(answer, view);
}

static int why_print(const struct ban_inquiry *inquiry, const json_t *answer) {
    const struct invocation *invocation = inquiry->invocation;
    struct reply members;
    if (invocation->json) {
        reply_print(answer);
        return COMMAND_DONE;
    }
    if (inquiry->is_limited) {
        inquiry_print_account(inquiry, answer);
        inquiry_print_gap(stdout, inquiry);
        return COMMAND_DONE;
    }
    int code = client_get(inquiry->client, "/v1/members", &members);
    if (code != COMMAND_DONE) return code;
    const struct why_view view = {json_object_get(members.json, "members"), option_given(invocation, OPTION_ODDS)};
    if (option_given(invocation, OPTION_QUESTION)) {
        why_print_question(answer, &view);
    } else {
        why_print_both(inquiry, answer, &view);
        inquiry_print_gap(stdout, inquiry);
    }
    reply_free(&members);
    return COMMAND_DONE;
}

static int why_ask_group(const struct invocation *invocation, struct client *client, json_t **ret_answer) {
    int code = why_find(invocation, client, ret_answer);
    if (code == COMMAND_DONE) code = why_fill_account(invocation, client, *ret_answer);
    if (code == COMMAND_DONE) code = why_fill_accounts(invocation, client, json_object_get(*ret_answer, "networks"));
    if (code != COMMAND_DONE) return code;
    return why_fill_accounts(invocation, client, json_object_get(json_object_get(*ret_answer, "list"), "covers"));
}

/* Adds to the group's answer, if there is one. */
static int why_ask_hosts(struct ban_inquiry *inquiry, json_t **answer) {
    json_t *answers;
    const struct slice asked = slice_of_text(inquiry->invocation->arguments[1]);
    int code = inquiry_ask(inquiry, asked, &answers);
    if (code == COMMAND_DONE && json_object_get(json_array_get(answers, 0), "unapplied") != NULL) {
        json_decref(answers);
        json_decref(unapplied_await(inquiry->client, inquiry->topic, asked, WHY_HOSTS_WAIT_MS));
        code = inquiry_ask(inquiry, asked, &answers);
    }
    if (code != COMMAND_DONE) return code;
    json_t *found = json_array_get(answers, 0);
    if (json_array_size(answers) != 1)
        code = command_misuse(inquiry->invocation, FOUND_ONE_SUBJECT);
    else if (*answer == NULL)
        *answer = json_pack("{s:s}", "topic", inquiry->topic);
    (void)json_object_del(*answer, "this_host"); /* only this machine speaks of itself */
    (void)json_object_del(*answer, "kernel");
    (void)json_object_del(*answer, "fail2ban");
    bool is_silent = !inquiry->is_limited && !inquiry->has_hosts && inquiry->host == NULL && !inquiry_has_news(found);
    if (code == COMMAND_DONE && !is_silent) (void)json_object_update_missing(*answer, found);
    if (code == COMMAND_DONE && inquiry->host != NULL) {
        struct subject subject;
        subject_of(slice_of_text(reply_text(found, "subject", "")), &subject);
        (void)json_object_set_new(*answer, "kernel", wall_view_read(&subject));
        (void)json_object_set_new(*answer, "fail2ban", jail_bans_find(subject.text));
    }
    json_decref(answers);
    return code;
}

static int why_run(const struct invocation *invocation) {
    const char *topic = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS);
    bool is_question = option_given(invocation, OPTION_QUESTION);
    struct ban_inquiry inquiry = {.invocation = invocation};
    json_t *answer = NULL;
    int code = options_check_topic(invocation, topic);
    if (code == COMMAND_DONE) code = options_check_member(invocation);
    if (code == COMMAND_DONE)
        code = is_question ? client_open(invocation, invocation->arguments[0], false, &inquiry.client)
                           : inquiry_open(invocation, topic, &inquiry);
    if (code == COMMAND_DONE && !inquiry.is_limited) code = why_ask_group(invocation, inquiry.client, &answer);
    if (code == COMMAND_DONE && !is_question) code = why_ask_hosts(&inquiry, &answer);
    if (code == COMMAND_DONE) code = why_print(&inquiry, answer);
    json_decref(answer);
    inquiry_close(&inquiry);
    return code;
}

const struct command command_why = {
    .name = "why",
    .arguments = "MEMBER_DIR SUBJECT",
    .help = "Say why a subject is blocked or not, and how to lift that",
    .more =
        "It says whether this member's hosts block the subject: through which list, by which host and jail, until when, "
        "and which command frees it. A host's token gets only that, and a host answers also while its member is away.\n"
        "It also counts the members for and against, and shows their reports with the supporting content. "
        "It does the same for the networks and domains that contain the subject.\n"
        "Long and binary contents are not printed whole; use --save or --json.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .works_on_host = true,
    .run = why_run,
};
