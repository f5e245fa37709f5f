/* credimus unblock: "this is our mail relay". It objects to one subject as strongly as a member can, and then looks whether
 * that worked, since an objection may be overruled, be beyond the budget, or have nothing to hold back. The
 * member's own hosts need none of that: they are freed first (sightings/own_objections.h). */
#include <stdio.h>

#include "api/finding.h"
#include "base/check.h"
#include "base/rules.h"
#include "belief/lists/budgets.h"
#include "cli/client/evidence.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "crypto/sha256.h"
#include "lists_cli/lookup/found.h"
#include "lists_cli/lookup/unapplied.h"
#include "publish/overrides.h"
#include "text/fields.h"

enum { OPTION_REASON, OPTION_UNDO, OPTION_TOPIC };

static const struct option_spec options[] = {
    {"reason", "TEXT", "why; all members see it", 0},
    {"undo", NULL, "take this member's objection back", 0},
    {"topic", "NAME", "the list (default " TOPIC_THREATS ")", 0},
    {0},
};

struct unblocking {
    const struct invocation *invocation;
    struct client *client;
    const char *name; /* of the topic */
    struct reply topic;
    json_t *before; /* the subject, looked up */
    json_t *after;
    json_t *own;    /* what the member says of its own hosts */
    long long kept; /* by hosts, before an undo */
    json_t *inside; /* a page of the entries that stay listed in a network; NULL: unknown, or there is none */
    bool is_beyond_budget;
    bool counts_heads; /* the group has RULES_BUDGETS; known only if the subject stays listed */
};

static bool unblock_own_is(const struct unblocking *run, const char *field) {
    return json_is_true(json_object_get(run->own, field));
}

static bool unblock_reaches_below(const struct unblocking *run) {
    return found_has_below(run->before, "listed") || found_has_below(run->before, "disputed");
}

/* The owner's hosts. */

static int unblock_tell_hosts(struct unblocking *run) {
    char path[160];
    struct reply reply;
    const char *subject = reply_text(run->before, "subject", "");
    (void)snprintf(path, sizeof path, "/v1/topics/%s/unblocks?undo=%s&below=%s", run->name,
                   option_given(run->invocation, OPTION_UNDO) ? "true" : "false",
                   unblock_reaches_below(run) ? "true" : "false");
    if (option_given(run->invocation, OPTION_UNDO)) run->kept = unapplied_count_kept(run->client);
    int code = client_demand(run->client, path, slice_of_text(subject), "text/plain", &reply);
    if (code != COMMAND_DONE) return code;
    run->own = json_incref(reply.json);
    reply_free(&reply);
    if (strcmp(reply_text(run->own, "subject", subject), subject) == 0) return COMMAND_DONE;
    json_decref(run->before);
    run->before = NULL;
    return found_look_up_text(run->client, run->name, reply_text(run->own, "subject", ""), &run->before);
}

/* Before the wait for the group, and not on standard output, whose lines programs know. */
static void unblock_print_hosts(const struct unblocking *run) {
    static const long long DAY_S = 86400;
    char subject[SUBJECT_BYTES_MAX + 1];
    bool undoes = option_given(run->invocation, OPTION_UNDO);
    if (run->invocation->json || !unblock_own_is(run, "has_hosts") || (undoes && !unblock_own_is(run, "stood")))
        return;
    (void)screen_cleaned(reply_text(run->own, "subject", "?"), subject, sizeof subject);
    if (undoes) {
        (void)fprintf(stderr, "credimus unblock: the lists decide about %s on your own hosts again.\n", subject);
        return;
    }
    (void)fprintf(
        stderr,
        "credimus unblock: your own hosts let %s through from now on, whoever lists it, and even if it is banned again.\n",
        subject);
    if (unblock_own_is(run, "banned"))
        (void)fputs("  If only today's ban was a mistake, take this back with --undo, and run `credimus unban`.\n",
                    stderr);
    long long lifetime_s = (long long)json_number_value(json_object_get(run->topic.json, "lifetime"));
    if (lifetime_s >= 2 * DAY_S)
        (void)fprintf(stderr, "  This ends after %lld days.", lifetime_s / DAY_S);
    else
        (void)fputs("  This does not last for ever; `credimus status` shows until when.", stderr);
    (void)fputs(" To let an address of your own through for good, use `credimus allow --add`.\n", stderr);
}

/* A host that loses power before it has stored the objection would drop the subject again. */
static void unblock_await_hosts(const struct unblocking *run) {
    enum { UNBLOCK_WAIT_MS = 5000 };
    if (!unblock_own_is(run, "has_hosts") || option_given(run->invocation, OPTION_UNDO)) return;
    client_set_timeout(run->client, UNBLOCK_WAIT_MS / 1000);
    json_t *hosts =
        unapplied_await(run->client, run->name, slice_of_text(reply_text(run->own, "subject", "")), UNBLOCK_WAIT_MS);
    unapplied_print(stderr, hosts, "credimus unblock: it may be STILL DROPPED on ");
    json_decref(hosts);
}

/* Sending. */

static json_t *unblock_loglik(const json_t *topic) {
    json_t *loglik = json_pack("[i]", (int)(-ITEM_LIMIT_QUANTA / QUANTA_PER_NAT));
    while (json_array_size(loglik) < json_array_size(json_object_get(topic, "hypotheses")))
        MUST(json_array_append_new(loglik, json_integer(0)));
    return loglik;
}

static void unblock_add_objection(const struct unblocking *run, json_t *item) {
    const char *reason = option_text(run->invocation, OPTION_REASON, "");
    MUST(json_object_set_new(item, "loglik", unblock_loglik(run->topic.json)));
    if (*reason != '\0') evidence_set_content_bytes(item, slice_of_text(reason));
    if (json_object_get(run->before, "list") == NULL) return; /* marks need rules 6 */
    MUST(json_object_set_new(item, "by_hand", json_true()));
    if (unblock_reaches_below(run)) evidence_set_text(item, "reach", reach_names[REACH_AND_BELOW]);
}

/* A member takes a repeated retraction for a retry, so only the state can tell whether there is anything to undo. */
static int unblock_check_undo(struct unblocking *run) {
    char path[128], tag[2 * OBSERVATION_TAG_BYTES + 1];
    struct reply reply;
    struct hash hash;
    bool has_objection = false;
    sha256_of(slice_of_text(OBSERVATION_UNBLOCK), &hash);
    bytes_to_hex(hash.bytes, OBSERVATION_TAG_BYTES, tag);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/reports", run->name);
    int code =
        client_demand(run->client, path, slice_of_text(reply_text(run->before, "subject", "")), "text/plain", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *reports = json_object_get(json_array_get(json_object_get(reply.json, "subjects"), 0), "reports");
    for (size_t i = 0; i < json_array_size(reports); i++)
        has_objection |= strcmp(reply_text(json_array_get(reports, i), "tag", ""), tag) == 0;
    reply_free(&reply);
    if (has_objection || unblock_own_is(run, "stood")) return COMMAND_DONE;
    /* The member had forgotten it, so there is nothing to retract either. */
    if (unapplied_await_release(run->client, run->kept)) {
        MUST(json_object_set_new(run->own, "stood", json_true()));
        return COMMAND_DONE;
    }
    return command_refuse(run->invocation, status_name(STATUS_UNKNOWN_OBSERVATION),
                          "this member has made no objection to it with `credimus unblock`; "
                          "`credimus why` shows its reports, and `credimus retract` takes any of them back");
}

static int unblock_send(struct unblocking *run) {
    bool undoes = option_given(run->invocation, OPTION_UNDO);
    struct reply reply;
    /* The member retracts it by itself, should it still reach the group. */
    if (undoes && unblock_own_is(run, "stood") && !unblock_own_is(run, "certified")) return COMMAND_DONE;
    json_t *item = json_pack("{s:s, s:s}", "topic", run->name, "observation", OBSERVATION_UNBLOCK);
    evidence_set_text(item, "subject", reply_text(run->before, "subject", ""));
    if (!undoes) unblock_add_objection(run, item);
    int code =
        evidence_post(run->client, undoes ? "/v1/retract?ack=committed" : "/v1/evidence?ack=committed", item, &reply);
    json_decref(item);
    if (code != COMMAND_DONE) return code;
    run->is_beyond_budget = json_object_get(reply.json, "warning") != NULL;
    if (!evidence_ack_reached(reply_text(reply.json, "ack", "local"), "committed"))
        code = evidence_print_accepted(run->invocation, &reply, "committed");
    reply_free(&reply);
    return code;
}

/* The result. */

enum unblock_result {
    UNBLOCK_HELD_BACK,
    UNBLOCK_DROPPED,
    UNBLOCK_NOT_LISTED,
    UNBLOCK_TAKEN_BACK,
    UNBLOCK_OVERRULED, /* from here on it is still blocked */
    UNBLOCK_NO_BUDGET,
    UNBLOCK_COVERED,
    UNBLOCK_TOO_WIDE,
    UNBLOCK_LISTED_INSIDE,
};

static const char *const unblock_result_names[] = {"held_back", "dropped", "not_listed", "taken_back",   "overruled",
                                                   "no_budget", "covered", "too_wide",   "listed_inside"};

static const json_t *unblock_host(const json_t *found) {
    const json_t *cover = found_is(found, "listed") ? found_cover(found) : NULL;
    return found_kind(found) == COVER_URL && found_kind(cover) == COVER_NAME ? cover : NULL;
}

/* The listed entry that no objection can cut the subject out of, or NULL: a URL's host, or a network in a list without
 * covers. */
static const json_t *unblock_obstacle(const struct unblocking *run) {
    const json_t *networks = json_object_get(run->after, "networks");
    if (json_is_true(json_object_get(run->topic.json, "covers"))) return unblock_host(run->after);
    for (size_t i = 0; i < json_array_size(networks); i++)
        if (found_is(json_array_get(networks, i), "listed")) return json_array_get(networks, i);
    return NULL;
}

static bool unblock_stays_listed(const struct unblocking *run) {
    return found_is(run->after, "listed") || found_has_below(run->after, "listed");
}

static int unblock_read_rules(struct unblocking *run) {
    struct reply reply;
    int code = client_get(run->client, "/v1/members?limit=1", &reply);
    if (code != COMMAND_DONE) return code;
    run->counts_heads = reply_whole(reply.json, "rules") >= RULES_BUDGETS;
    reply_free(&reply);
    return COMMAND_DONE;
}

/* An objection to a network holds back nothing that is listed by itself. */
static void unblock_look_inside(struct unblocking *run) {
    char escaped[3 * PREFIX_TEXT_BYTES], path[256];
    const char *subject = reply_text(run->after, "subject", "");
    struct config_detail detail;
    struct prefix network;
    struct reply reply;
    if (!override_read_network(subject, &network) || prefix_is_address(&network) ||
        strchr(run->invocation->arguments[1], '/') == NULL || option_given(run->invocation, OPTION_UNDO))
        return;
    path_escape(subject, escaped);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/entries?limit=5&within=%s", run->name, escaped);
    if (client_call(run->client, path, slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK) return;
    if (reply_whole(reply.json, "matched") > 0) run->inside = json_incref(reply.json);
    reply_free(&reply);
}

static void unblock_print_inside(const json_t *inside) {
    const json_t *entries = json_object_get(inside, "entries");
    char subject[SUBJECT_BYTES_MAX + 1];
    (void)printf("Entries in it that stay listed: %lld. For other members' lists, unblock each by itself:",
                 reply_whole(inside, "matched"));
    for (size_t i = 0; i < json_array_size(entries); i++)
        (void)printf(" %s",
                     screen_cleaned(reply_text(json_array_get(entries, i), "subject", "?"), subject, sizeof subject));
    (void)puts(reply_whole(inside, "matched") > (long long)json_array_size(entries) ? " and more" : "");
}

static enum unblock_result unblock_failure_of(const struct unblocking *run) {
    if (!run->is_beyond_budget) return UNBLOCK_OVERRULED;
    bool is_wide = budgets_is_too_wide(slice_of_text(reply_text(run->after, "subject", "")));
    return run->counts_heads && is_wide ? UNBLOCK_TOO_WIDE : UNBLOCK_NO_BUDGET;
}

static enum unblock_result unblock_result_of(const struct unblocking *run) {
    if (option_given(run->invocation, OPTION_UNDO)) return UNBLOCK_TAKEN_BACK;
    if (unblock_obstacle(run) != NULL) return UNBLOCK_COVERED;
    if (unblock_stays_listed(run)) return unblock_failure_of(run);
    if (found_is(run->after, "disputed") || found_has_below(run->after, "disputed")) return UNBLOCK_HELD_BACK;
    return found_is(run->before, "listed") || found_has_below(run->before, "listed") ? UNBLOCK_DROPPED
           : run->inside != NULL                                                     ? UNBLOCK_LISTED_INSIDE
                                                                                     : UNBLOCK_NOT_LISTED;
}

static long long unblock_witnesses(const json_t *found) {
    const json_t *finding = json_object_get(found, "list");
    return finding != NULL ? reply_whole(finding, "witnesses") : reply_whole(found, "contributors") - 1;
}

static void unblock_print(const struct unblocking *run, enum unblock_result result) {
    char subject[SUBJECT_BYTES_MAX + 1];
    (void)printf("%s ", screen_cleaned(reply_text(run->after, "subject", "?"), subject, sizeof subject));
    switch (result) {
    case UNBLOCK_HELD_BACK:
        (void)printf("is held back%s: the lists of %s leave it out from now on.\n",
                     found_has_below(run->after, "disputed") ? ", with the names below it" : "", run->name);
        break;
    case UNBLOCK_DROPPED: (void)printf("is no longer listed in %s.\n", run->name); break;
    case UNBLOCK_NOT_LISTED:
        (void)printf("is not listed in %s. The objection stays, in case it should be.\n", run->name);
        break;
    case UNBLOCK_LISTED_INSIDE:
        (void)printf("is not listed in %s as a whole, so the objection frees nothing there.\n", run->name);
        break;
    case UNBLOCK_TAKEN_BACK:
        (void)printf("is %s in %s. This member's objection is taken back.\n",
                     found_is(run->after, "listed") || found_is(run->after, "disputed") ? found_standing(run->after)
                                                                                        : "not listed",
                     run->name);
        break;
    case UNBLOCK_OVERRULED:
        (void)printf("stays listed in %s: the objection is overruled by %lld witnesses%s.\n", run->name,
                     unblock_witnesses(run->after), run->counts_heads ? ", enough of whom insist by hand" : "");
        break;
    case UNBLOCK_TOO_WIDE:
        (void)printf(
            "stays listed in %s until a third of the members object. Alone, you can unblock up to a /%d, or an IPv6 /%d.\n",
            run->name, BUDGETS_V4_BITS_MIN, BUDGETS_V6_BITS_MIN);
        break;
    case UNBLOCK_NO_BUDGET:
        (void)printf(
            "stays listed in %s: this member's budget of %lld objections is used up (see: credimus objections).\n",
            run->name, reply_whole(run->topic.json, "objections"));
        break;
    case UNBLOCK_COVERED:
        (void)printf("stays blocked: it can't be cut out of %s, which is listed in %s.\n",
                     screen_cleaned(reply_text(unblock_obstacle(run), "subject", "?"), subject, sizeof subject),
                     run->name);
        break;
    }
    if (run->inside != NULL) unblock_print_inside(run->inside);
    if (result >= UNBLOCK_OVERRULED)
        (void)puts(
            unblock_own_is(run, "has_hosts")
                ? "Your own hosts let it through all the same. To keep it out of other lists of yours, put it into a file for --allow."
                : "To keep it out of your own lists, put it into a file for --allow.");
}

static int unblock_report(const struct unblocking *run) {
    enum unblock_result result = unblock_result_of(run);
    evidence_set_text(run->after, "result", unblock_result_names[result]);
    if (run->invocation->json)
        reply_print(run->after);
    else
        unblock_print(run, result);
    return result < UNBLOCK_OVERRULED ? COMMAND_DONE : COMMAND_REFUSED;
}

static int unblock_run(const struct invocation *invocation) {
    struct unblocking run = {invocation, .name = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS)};
    char path[128];
    if (option_given(invocation, OPTION_UNDO) && option_given(invocation, OPTION_REASON))
        return command_misuse(invocation, "give either --reason or --undo");
    (void)snprintf(path, sizeof path, "/v1/topics/%s", run.name);
    int code = options_check_topic(invocation, run.name);
    if (code == COMMAND_DONE) code = options_check_member(invocation);
    if (code == COMMAND_DONE) code = client_open(invocation, invocation->arguments[0], true, &run.client);
    if (code == COMMAND_DONE) code = client_get(run.client, path, &run.topic);
    if (code == COMMAND_DONE) code = found_look_up(run.client, run.name, &run.before);
    if (code == COMMAND_DONE) code = unblock_tell_hosts(&run);
    if (code == COMMAND_DONE) unblock_print_hosts(&run);
    if (code == COMMAND_DONE && option_given(invocation, OPTION_UNDO)) code = unblock_check_undo(&run);
    if (code == COMMAND_DONE) code = unblock_send(&run);
    if (code == COMMAND_DONE)
        code = found_look_up_text(run.client, run.name, reply_text(run.before, "subject", ""), &run.after);
    if (code == COMMAND_DONE && unblock_stays_listed(&run)) code = unblock_read_rules(&run);
    if (code == COMMAND_DONE && !unblock_stays_listed(&run)) unblock_look_inside(&run);
    unblock_await_hosts(&run); /* they are freed even if the group has not answered */
    if (code == COMMAND_DONE) code = unblock_report(&run);
    json_decref(run.inside);
    json_decref(run.before);
    json_decref(run.after);
    json_decref(run.own);
    reply_free(&run.topic);
    client_close(run.client);
    return code;
}

const struct command command_unblock = {
    .name = "unblock",
    .arguments = "MEMBER_DIR SUBJECT",
    .help = "Object to an entry of the group's list, so that nobody blocks it",
    .more =
        "This member's own hosts let the subject through at once, whatever the group does. An IPv6 address stands for its banned /64.\n"
        "Then it waits for the group, and says whether the entry is held back. If the group still lists it, or does not answer, the exit status is 1.\n"
        "The objection lasts as long as any report in the topic. `credimus objections` shows those of all members.\n"
        "To end a ban and let the next one count, use `credimus unban`; for an address of your own, `credimus allow`.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = unblock_run,
};
