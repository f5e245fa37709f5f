/* credimus unban: ends the bans of a subject on all of an owner's hosts (docs/use/report.md). Whoever runs it may be locked out
 * and in a hurry, so it says at once whether the subject is free, and otherwise what to type next. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/client/local.h"
#include "cli/terminal/screen.h"
#include "lists_cli/lookup/inquiry.h"
#include "lists_cli/lookup/jail_bans.h"
#include "lists_cli/lookup/unapplied.h"
#include "lists_cli/report/courier.h"
#include "text/scan.h"
#include "wire/line.h"

/* For the hosts. One that writes a large list to a file takes some seconds. */
enum { UNBAN_WAIT_MS = 10000 };
enum { OPTION_TOPIC, OPTION_SPOOL, OPTION_BANNED_AT, OPTION_BANTIME };

static const struct option_spec options[] = {
    {"topic", "NAME", "the list to which it was reported (default " TOPIC_THREATS ")", 0},
    {"spool", "DIR", "where the unban waits while the member is away (default: as for report)", 0},
    {"banned-at", "SECONDS", "for fail2ban's action: when its ban began, since 1970", 0},
    {"bantime", "SECONDS", "for fail2ban's action: that ban's length; if it has run out, nothing is lifted", 0},
    {"ipv6", "BITS", "ignored, since fail2ban's action gives unban the options of report", 0},
    {0},
};

/* fail2ban runs the same action for a ban that is lifted by hand and for one that runs out. Its times may have decimals, and a
 * negative length never ends. */
static int unban_check_bantime(const struct invocation *invocation, bool *ret_has_run_out) {
    struct slice began = slice_of_text(option_text(invocation, OPTION_BANNED_AT, ""));
    struct slice length = slice_of_text(option_text(invocation, OPTION_BANTIME, ""));
    uint64_t began_s, length_s, now_s = command_wall_us() / 1000000;
    if (!option_given(invocation, OPTION_BANNED_AT) && !option_given(invocation, OPTION_BANTIME)) return COMMAND_DONE;
    bool is_endless = scan_prefix(&length, "-");
    if (line_decimal(scan_before(began, "."), &began_s) != STATUS_OK ||
        line_decimal(scan_before(length, "."), &length_s) != STATUS_OK)
        return command_misuse(invocation, "--banned-at and --bantime go together, and take seconds");
    *ret_has_run_out = !is_endless && began_s <= now_s && now_s - began_s >= length_s;
    return COMMAND_DONE;
}

/* Where this command has needed no directory, neither do those that it proposes. */
static const char *unban_directory(const struct invocation *invocation) {
    return invocation->is_local ? "" : "MEMBER_DIR ";
}

static void unban_print_rest(const struct invocation *invocation, const char *subject, const json_t *still) {
    char cover[SUBJECT_BYTES_MAX + 1];
    const char *reason = reply_text(still, "reason", "");
    const char *why = strcmp(reason, "source") == 0   ? "an import, a feed or a report by hand of your member has"
                      : strcmp(reason, "halted") == 0 ? "the group is halted, and its last list has"
                                                      : "the group's list has";
    (void)screen_cleaned(reply_text(still, "subject", ""), cover, sizeof cover);
    if (strcmp(reason, "ban") == 0)
        (void)printf("%s is STILL DROPPED, since a host has banned %s. Lift that ban with: credimus unban %s\n",
                     subject, cover, cover);
    else
        (void)printf("%s is STILL DROPPED, since %s %s. To free it, run%s: credimus unblock %s%s\n", subject, why,
                     cover, options_is_url(invocation->arguments[0]) ? " on the member" : "",
                     unban_directory(invocation), subject);
}

static void unban_print_line(const struct invocation *invocation, const json_t *line, bool is_total,
                             const json_t *jailed) {
    char subject[SUBJECT_BYTES_MAX + 1], wide[SUBJECT_BYTES_MAX + 1];
    const char *lifted = json_string_value(json_array_get(json_object_get(line, "lifted"), 0));
    const json_t *still = json_object_get(line, "still");
    (void)screen_cleaned(reply_text(line, "subject", ""), subject, sizeof subject);
    if (lifted != NULL)
        (void)printf("lifted %s ban of %s\n", is_total ? "the" : "this host's",
                     screen_cleaned(lifted, wide, sizeof wide));
    else if (json_array_size(json_object_get(jailed, subject)) > 0)
        (void)printf("%s was banned by fail2ban on this host, and by no host's report\n", subject);
    else if (strchr(subject, '/') != NULL && strstr(subject, "://") == NULL)
        (void)printf("%s was not banned as a whole%s; addresses in it are lifted one by one\n", subject,
                     is_total ? "" : " by this host");
    else
        (void)printf("%s was not banned by %s\n", subject, is_total ? "any of your hosts" : "this host");
    if (json_is_object(still)) unban_print_rest(invocation, subject, still);
    if (json_is_true(json_object_get(line, "returns")))
        (void)printf(
            "Other members list %s too, so it is free only until the group goes on. To free it for good, run%s: credimus unblock %s%s\n",
            subject, options_is_url(invocation->arguments[0]) ? " on the member" : "", unban_directory(invocation),
            subject);
}

/* Returns whether a host may still drop a subject that the member has freed. */
static bool unban_await_hosts(const struct courier *courier, json_t *answer) {
    const json_t *unbans = json_object_get(answer, "unbans");
    struct text freed = {0};
    for (size_t i = 0; i < json_array_size(unbans); i++)
        if (!json_is_object(json_object_get(json_array_get(unbans, i), "still")))
            text_format(&freed, "%s\n", reply_text(json_array_get(unbans, i), "subject", ""));
    (void)fflush(stdout);
    json_t *hosts = freed.bytes > 0 ? unapplied_await(courier->client, courier->address.topic,
                                                      slice_of(freed.data, freed.bytes), UNBAN_WAIT_MS)
                                    : NULL;
    text_free(&freed);
    if (hosts != NULL) MUST(json_object_set_new(answer, "unapplied", hosts));
    if (!courier->invocation->json) unapplied_print(stdout, hosts, "It may be STILL DROPPED on ");
    return json_array_size(hosts) > 0;
}

/* fail2ban's own bans of each subject, before a lift can reach it. NULL except on a host, and for its action, which it waits for. */
static json_t *unban_find_jailed(const struct invocation *invocation) {
    struct subject subject;
    if (option_given(invocation, OPTION_BANTIME) || !inquiry_is_of_this_host(invocation)) return NULL;
    json_t *jailed = json_object(), *bans = NULL;
    for (uint32_t i = 1; i < invocation->arguments_count && !json_is_null(bans); i++) {
        subject_of(slice_of_text(invocation->arguments[i]), &subject);
        bans = jail_bans_find(subject.text);
        MUST(json_object_set_new_nocheck(jailed, subject.text, bans));
    }
    return jailed;
}

/* The service credimus-unban ends them too, but only later, and if it runs. Returns whether one is left. */
static bool unban_lift_jailed(const struct invocation *invocation, const json_t *jailed, json_t *line) {
    const char *subject = reply_text(line, "subject", "");
    const json_t *bans = json_object_get(jailed, subject);
    if (bans == NULL) return false;
    json_t *left = jail_bans_lift(bans, subject);
    if (!invocation->json && json_is_array(left) && json_array_size(left) < json_array_size(bans))
        (void)printf("lifted fail2ban's own ban of %s on this host\n", screen_name(subject));
    if (!invocation->json) jail_bans_print(left);
    MUST(json_object_set_new(line, "fail2ban", left));
    return json_array_size(json_is_null(left) ? bans : left) > 0;
}

static int unban_print(struct courier *courier, struct slice lines, json_t *answer, const json_t *jailed) {
    const struct invocation *invocation = courier->invocation;
    const json_t *unbans = json_object_get(answer, "unbans");
    bool is_total = json_is_true(json_object_get(answer, "all_hosts")), is_dropped = false, has_lifted = false;
    courier_count_answer(courier, lines, answer);
    for (size_t i = 0; i < json_array_size(unbans); i++) {
        const json_t *line = json_array_get(unbans, i);
        is_dropped |= json_is_object(json_object_get(line, "still"));
        has_lifted |= json_array_size(json_object_get(line, "lifted")) > 0;
        if (!invocation->json) unban_print_line(invocation, line, is_total, jailed);
    }
    if (is_total && !option_given(invocation, OPTION_BANTIME)) is_dropped |= unban_await_hosts(courier, answer);
    for (size_t i = 0; i < json_array_size(unbans); i++)
        is_dropped |= unban_lift_jailed(invocation, jailed, json_array_get(unbans, i));
    if (invocation->json)
        reply_print(answer);
    else if (!is_total)
        (void)printf("This token lifts only its own bans. For those of other hosts, run this on the member.\n");
    else if (has_lifted && !is_dropped)
        (void)printf("The next ban counts again. To prevent that%s: credimus allow %s--add ADDRESS\n",
                     options_is_url(invocation->arguments[0]) ? ", on the member" : "", unban_directory(invocation));
    if (jailed != NULL && !invocation->json) (void)puts(INQUIRY_PROXY " Lift such a block there.");
    /* fail2ban has asked only for the end of a ban. */
    bool is_unmet = is_dropped && !option_given(invocation, OPTION_BANTIME);
    return is_unmet || reply_whole(answer, "refused") > 0 ? COMMAND_REFUSED : COMMAND_DONE;
}

/* The lines get this moment's time, so that they lift no later ban. fail2ban would repeat an action that fails. */
static int unban_keep(struct courier *courier, struct slice lines, const char *why) {
    const struct invocation *invocation = courier->invocation;
    struct config_detail detail;
    if (!courier_open_spool(courier, option_text(invocation, OPTION_SPOOL, NULL), &detail) ||
        !courier_keep(courier, lines))
        return command_refuse(invocation, status_name(STATUS_UNAVAILABLE),
                              "nothing is lifted, and the spool can't keep the unban: %s", why);
    if (option_given(invocation, OPTION_BANTIME)) return COMMAND_DONE;
    return command_refuse(
        invocation, status_name(STATUS_UNAVAILABLE),
        "nothing is lifted yet: %s. The unban waits in the spool for `credimus report --flush`, which a host's timer runs every minute%s",
        why,
        invocation->is_local && local_machine()->is_host
            ? ". Meanwhile, `credimus why ADDRESS` says how to free it on this host"
            : "");
}

static int unban_send(struct courier *courier, struct slice lines) {
    const struct invocation *invocation = courier->invocation;
    struct config_detail detail;
    struct reply reply = {0};
    char path[96];
    int code;
    json_t *jailed = unban_find_jailed(invocation);
    (void)snprintf(path, sizeof path, "/v1/topics/%s/unbans", courier->address.topic);
    if (client_call(courier->client, path, lines, "text/plain", &reply, &detail) != STATUS_OK)
        code = unban_keep(courier, lines, detail.text);
    else if (reply.status >= 500 || reply.status == 429)
        code = unban_keep(courier, lines, reply_detail(&reply));
    else if (reply.status == 200 && json_is_array(json_object_get(reply.json, "unbans")))
        code = unban_print(courier, lines, reply.json, jailed);
    else
        code = client_refuse(invocation, &reply);
    reply_free(&reply);
    json_decref(jailed);
    return code;
}

static int unban_run(const struct invocation *invocation) {
    struct courier_paths paths;
    struct courier_tally tally = {.lost = 0};
    struct courier courier = {.invocation = invocation,
                              .address = {.topic = option_text(invocation, OPTION_TOPIC, TOPIC_THREATS),
                                          .for_s = SIGHTING_FOR_DEFAULT_S,
                                          .ipv6_bits = 128,
                                          .is_unban = true},
                              .tally = &tally};
    struct text lines = {0};
    bool has_run_out = false;
    int code = unban_check_bantime(invocation, &has_run_out);
    if (code != COMMAND_DONE || has_run_out) return code;
    code = options_check_topic(invocation, courier.address.topic);
    if (code == COMMAND_DONE) code = courier_open(&courier, &paths);
    courier_put_arguments(invocation, &lines);
    if (code == COMMAND_DONE) code = unban_send(&courier, slice_of(lines.data, lines.bytes));
    text_free(&lines);
    courier_close(&courier);
    return code;
}

const struct command command_unban = {
    .name = "unban",
    .arguments = "MEMBER_DIR SUBJECT...",
    .help = "Lift a ban on all your hosts",
    .more = "It ends what your hosts have reported of the subject, also while the group is halted. "
            "It waits until all hosts have applied that, and names those that have not. "
            "An IPv6 address lifts its /64. The subject is not shielded: its next ban counts, as a first one. "
            "To keep an address from being banned, use `credimus allow`. "
            "If a feed or the group lists it, use `credimus unblock`.\n"
            "A host lifts up to 100 bans at once, and then one a minute. "
            "A token that may only report lifts only its own bans.",
    .exit_statuses =
        "0: the subjects are not banned any more, or were not.\n"
        "1: one is still dropped or was refused, a host has not applied the change, or the member is away.\n"
        "2: usage error.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = COMMAND_ARGUMENTS_MAX,
    .json = true,
    .remote = true,
    .works_on_host = true,
    .run = unban_run,
};
