/* What the hosts block, for people (lists_cli/lookup/inquiry.h). Names of hosts and jails are cleaned, and whatever goes into a command
 * that somebody will paste is quoted. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/num.h"
#include "cli/terminal/screen.h"
#include "lists_cli/lookup/inquiry.h"
#include "lists_cli/lookup/jail_bans.h"
#include "lists_cli/lookup/unapplied.h"
#include "lists_cli/lookup/wall_view.h"
#include "publish/overrides.h"
#include "publish/sighting.h"
#include "text/shown.h"

enum { INQUIRY_TEXT_BYTES = 1024, INQUIRY_SPAN_BYTES = 32, INQUIRY_NAME_COLUMNS_MAX = 44, INQUIRY_GLANCE_BANS = 3 };

/* Pieces. */

static bool inquiry_is(const json_t *object, const char *name, const char *word) {
    return strcmp(reply_text(object, name, ""), word) == 0;
}

static bool inquiry_is_blocked(const json_t *blocking) { return json_is_true(json_object_get(blocking, "blocked")); }

/* Nothing if the field is missing. */
static void inquiry_print_field(const char *before, const json_t *object, const char *name, const char *after) {
    char text[INQUIRY_TEXT_BYTES];
    const char *value = reply_text(object, name, NULL);
    if (value != NULL) (void)printf("%s%s%s", before, screen_cleaned(value, text, sizeof text), after);
}

/* To the nearest unit, so that a new ban of an hour does not read as shorter. */
static const char *inquiry_span(uint64_t span_us, char ret_text[INQUIRY_SPAN_BYTES]) {
    static const struct {
        const char *name;
        uint64_t seconds;
    } units[] = {{"days", 86400}, {"h", 3600}, {"min", 60}, {"s", 1}}, *unit;
    uint64_t span_s = span_us / 1000000;
    for (unit = units; unit->seconds > 1 && span_s < 2 * unit->seconds;) unit++;
    (void)snprintf(ret_text, INQUIRY_SPAN_BYTES, "%" PRIu64 " %s", (span_s + unit->seconds / 2) / unit->seconds,
                   unit->name);
    return ret_text;
}

static void inquiry_print_time(const char *before, const json_t *object, const char *name) {
    char time[RFC3339_BYTES], span[INQUIRY_SPAN_BYTES];
    if (reply_whole(object, name) <= 0) return;
    uint64_t at_us = (uint64_t)reply_whole(object, name), now_us = command_wall_us();
    (void)printf("%s%s (%s%s%s)", before, rfc3339_put(at_us, RFC3339_SECONDS, time), at_us > now_us ? "in " : "",
                 inquiry_span(at_us > now_us ? at_us - now_us : now_us - at_us, span), at_us > now_us ? "" : " ago");
}

/* A blank, and one word of a shell. */
static void inquiry_print_word(const char *word) {
    char *quoted = shown_word(word);
    (void)printf(" %s", quoted);
    free(quoted);
}

static void inquiry_print_option(const char *name, const char *value) {
    if (value == NULL) return;
    (void)printf(" --%s", name);
    inquiry_print_word(value);
}

/* It reaches the member as this command has. A host may not object, so that command is for the member's machine. */
static void inquiry_print_command(const struct ban_inquiry *inquiry, const char *verb, const char *topic,
                                  const char *subject) {
    const struct invocation *invocation = inquiry->invocation;
    bool is_elsewhere = inquiry->is_limited && strcmp(verb, "unban") != 0;
    (void)printf("%scredimus %s", is_elsewhere ? "on the member's machine, " : "", verb);
    if (!invocation->is_local && !is_elsewhere) {
        if (options_is_url(invocation->arguments[0])) (void)fputs(" --url", stdout);
        inquiry_print_word(invocation->arguments[0]);
        inquiry_print_option("token", invocation->token);
        inquiry_print_option("ca", invocation->ca);
    }
    inquiry_print_option("topic", strcmp(topic, TOPIC_THREATS) != 0 ? topic : NULL);
    if (subject[0] == '-') (void)fputs(" --", stdout);
    inquiry_print_word(subject);
}

/* The way that needs no member. */
static void inquiry_print_local_command(const char *allow_path, const char *subject) {
    char path[CONFIG_PATH_BYTES];
    (void)snprintf(path, sizeof path, "%s%s", allow_path, options_is_directory(allow_path) ? "/mine" : "");
    (void)fputs("echo", stdout);
    inquiry_print_word(subject);
    (void)fputs(" >>", stdout);
    inquiry_print_word(path);
}

/* The member's own tokens have the names of their files, which mean nothing to an owner. */
static bool inquiry_is_by_member(const json_t *ban) {
    return inquiry_is(ban, "host", TOKEN_FILE) || inquiry_is(ban, "host", TOKEN_WRITE_FILE);
}

static const char *inquiry_cell(const json_t *ban, const char *name) {
    return strcmp(name, "host") == 0 && inquiry_is_by_member(ban) ? "(by hand)"
                                                                  : screen_name(reply_text(ban, name, "-"));
}

static void inquiry_print_ban(const json_t *ban, const json_t *blocking) {
    if (inquiry_is_by_member(ban))
        (void)fputs("banned by hand at the member", stdout);
    else
        inquiry_print_field("banned by ", ban, "host", "");
    inquiry_print_field(" in the jail \"", ban, "jail", "\"");
    if (!inquiry_is(ban, "subject", reply_text(blocking, "subject", "")))
        inquiry_print_field(" as ", ban, "subject", "");
    inquiry_print_time(", until ", ban, "until_us");
}

static void inquiry_print_listing(const json_t *listing, const json_t *blocking) {
    (void)fputs(inquiry_is(listing, "list", "own") ? "on the member's own list" : "on the group's list", stdout);
    if (!inquiry_is(listing, "entry", reply_text(blocking, "subject", "")))
        inquiry_print_field(" through ", listing, "entry", "");
}

static void inquiry_print_sparing(const json_t *spared) {
    if (inquiry_is(spared, "origin", THIS_HOST_KEPT)) {
        inquiry_print_field("let through as ", spared, "entry", ", which the member has forgotten");
        inquiry_print_time(", until ", spared, "until_us");
        return;
    }
    if (inquiry_is(spared, "by", "filter")) {
        inquiry_print_field("never blocked, since it is ", spared, "origin", "");
        return;
    }
    (void)fputs(inquiry_is(spared, "by", "objection") ? "objected to by the member"
                : inquiry_is(spared, "by", "host")    ? "on this host's allow list"
                                                      : "on the member's allow list",
                stdout);
    inquiry_print_field(" as ", spared, "entry", "");
    inquiry_print_field(" (", spared, "origin", ")");
    inquiry_print_time(", until ", spared, "until_us");
}

/* Answers. */

void inquiry_print_gap(FILE *out, const struct ban_inquiry *inquiry) {
    char text[INQUIRY_TEXT_BYTES];
    bool is_missed = inquiry->host != NULL || inquiry->has_hosts;
    if (inquiry->member == INQUIRY_ANSWERS || !is_missed) return;
    (void)fflush(stdout);
    (void)fprintf(out, "The member %s, so %s: %s\n", inquiry->member == INQUIRY_AWAY ? "does not answer" : "refuses",
                  inquiry->host != NULL ? "this is from this host's own copy, without hosts and jails"
                                        : "what its hosts block is not known",
                  screen_cleaned(inquiry->trouble.text, text, sizeof text));
}

bool inquiry_has_news(const json_t *answer) {
    const json_t *hosts = json_object_get(answer, "hosts"), *spared = json_object_get(hosts, "spared");
    return json_object_get(answer, "this_host") != NULL || inquiry_is_blocked(hosts) ||
           reply_whole(hosts, "banned") > 0 || (json_is_object(spared) && !inquiry_is(spared, "by", "filter"));
}

/* This host's part, if it adds anything to the member's. */
static const json_t *inquiry_own_part(const json_t *answer) {
    const json_t *hosts = json_object_get(answer, "hosts"), *here = json_object_get(answer, "this_host");
    bool is_same = hosts != NULL && inquiry_is_blocked(hosts) == inquiry_is_blocked(here) &&
                   !inquiry_is(json_object_get(here, "spared"), "by", "host");
    return is_same ? NULL : here;
}

/* Each reason comes between `before` and `after`. */
static void inquiry_print_reasons(const json_t *blocking, const char *before, const char *after, size_t bans_max) {
    const json_t *lists = json_object_get(blocking, "lists"), *bans = json_object_get(blocking, "bans");
    size_t named = num_min_size(json_array_size(bans), bans_max);
    if (json_is_object(json_object_get(blocking, "spared"))) {
        (void)fputs(before, stdout);
        inquiry_print_sparing(json_object_get(blocking, "spared"));
        (void)fputs(after, stdout);
    }
    for (size_t i = 0; i < named; i++) {
        (void)fputs(before, stdout);
        inquiry_print_ban(json_array_get(bans, i), blocking);
        (void)fputs(after, stdout);
    }
    if (reply_whole(blocking, "banned") > (long long)named)
        (void)printf("%sand by %lld more%s", before, reply_whole(blocking, "banned") - (long long)named, after);
    for (size_t i = 0; i < json_array_size(lists); i++) {
        (void)printf("%s%s", before, inquiry_is_blocked(blocking) ? "" : "although ");
        inquiry_print_listing(json_array_get(lists, i), blocking);
        if (!inquiry_is(blocking, "lift", "unban") && inquiry_is_blocked(blocking))
            inquiry_print_time(", until ", json_array_get(lists, i), "until_us");
        (void)fputs(after, stdout);
    }
}

static const char *inquiry_local_way(const struct ban_inquiry *inquiry, const json_t *answer) {
    bool is_wanted = inquiry_is_blocked(json_object_get(answer, "this_host")) &&
                     !inquiry_is(json_object_get(answer, "hosts"), "lift", "unban");
    return is_wanted && inquiry->is_limited ? this_host_allow_path(inquiry->host) : NULL;
}

static const char *inquiry_verb(const json_t *hosts) {
    return inquiry_is(hosts, "lift", "unban") ? "unban" : inquiry_is(hosts, "lift", "unblock") ? "unblock" : NULL;
}

/* An unban ends the bans of its very subject, and of the IPv6 networks to which a host widens an address. Other networks have to
 * be named, the widest first, or `unban` would find the subject still in them. */
static void inquiry_print_cure(const struct ban_inquiry *inquiry, const json_t *answer) {
    const json_t *hosts = json_object_get(answer, "hosts"), *bans = json_object_get(hosts, "bans");
    const char *subject = reply_text(answer, "subject", ""), *verb = inquiry_verb(hosts);
    const char *by_bits[128 + 1] = {[128] = subject};
    bool is_first = true, is_needed = !inquiry_is(hosts, "lift", "unban") || json_array_size(bans) == 0;
    for (size_t i = 0; i < json_array_size(bans) && inquiry_is(hosts, "lift", "unban"); i++) {
        const char *banned = reply_text(json_array_get(bans, i), "subject", subject);
        struct prefix network;
        if (override_read_network(banned, &network) && !(network.is_v6 && network.bits >= SIGHTING_IPV6_BITS_MIN))
            by_bits[network.bits] = banned;
        else if (strcmp(banned, subject) != 0 && strchr(subject, '/') != NULL &&
                 !override_read_network(subject, &network))
            by_bits[0] = banned; /* the host of a URL */
        else
            is_needed = true;
    }
    for (size_t bits = 0; bits < 128U + is_needed; bits++) {
        if (by_bits[bits] == NULL) continue;
        if (is_first)
            inquiry_print_command(inquiry, verb, inquiry->topic, by_bits[bits]);
        else
            inquiry_print_word(by_bits[bits]);
        is_first = false;
    }
}

void inquiry_print_columns(const struct ban_inquiry *inquiry, const json_t *answer) {
    const json_t *hosts = json_object_get(answer, "hosts"), *here = inquiry_own_part(answer);
    const char *subject = reply_text(answer, "subject", ""), *verb = inquiry_verb(hosts);
    if (hosts != NULL) {
        (void)printf("\thosts: %s", inquiry_is_blocked(hosts) ? "blocked" : "free");
        inquiry_print_reasons(hosts, "; ", "", 1);
    }
    if (here != NULL) {
        (void)printf("\tthis host: %s", inquiry_is_blocked(here) ? "blocked" : "free");
        inquiry_print_reasons(here, "; ", "", 0);
    }
    if (verb != NULL) {
        (void)fputs("\tlift: ", stdout);
        inquiry_print_cure(inquiry, answer);
    } else if (inquiry_local_way(inquiry, answer) != NULL) {
        (void)fputs("\tlift: ", stdout);
        inquiry_print_local_command(inquiry_local_way(inquiry, answer), subject);
    }
}

static void inquiry_print_remedies(const struct ban_inquiry *inquiry, const json_t *answer) {
    const json_t *hosts = json_object_get(answer, "hosts"), *spared = json_object_get(hosts, "spared");
    const char *subject = reply_text(answer, "subject", ""), *verb = inquiry_verb(hosts);
    if (verb != NULL) {
        (void)fputs("To free it on all hosts: ", stdout);
        inquiry_print_cure(inquiry, answer);
        (void)putchar('\n');
    }
    if (inquiry_local_way(inquiry, answer) != NULL) {
        (void)fputs("To free it on this host alone: ", stdout);
        inquiry_print_local_command(inquiry_local_way(inquiry, answer), subject);
        (void)putchar('\n');
    }
    if (!inquiry_is(spared, "by", "objection")) return;
    (void)fputs("To let it be blocked again: ", stdout);
    inquiry_print_command(inquiry, "unblock --undo", inquiry->topic, reply_text(spared, "entry", subject));
    (void)putchar('\n');
}

void inquiry_print_account(const struct ban_inquiry *inquiry, const json_t *answer) {
    const json_t *hosts = json_object_get(answer, "hosts"), *here = inquiry_own_part(answer);
    const json_t *jailed = json_object_get(answer, "fail2ban");
    bool is_blocked = inquiry_is_blocked(hosts) || inquiry_is_blocked(here),
         is_only_jailed = !is_blocked && json_array_size(jailed) > 0;
    if (is_only_jailed) jail_bans_print(jailed);
    if (hosts != NULL) {
        inquiry_print_field("", answer, "subject", "");
        if (inquiry->has_hosts)
            (void)printf(" is %sblocked on this member's hosts%s.\n", inquiry_is_blocked(hosts) ? "" : "not ",
                         json_object_get(answer, "unapplied") != NULL ? " that are up to date" : "");
        else
            (void)puts(" at this member, whose own list no host follows:");
        inquiry_print_reasons(hosts, "  ", "\n", SIZE_MAX);
        inquiry_print_field("  public lists that have it: ", json_array_get(json_object_get(hosts, "lists"), 0),
                            "public_lists", "\n");
        unapplied_print(stdout, json_object_get(answer, "unapplied"),
                        inquiry_is_blocked(hosts) ? "It may be let through on " : "It may be STILL DROPPED on ");
    }
    if (here != NULL) {
        inquiry_print_field("", answer, "subject", "");
        (void)printf(" is %sblocked on this host.\n", inquiry_is_blocked(here) ? "" : "not ");
        inquiry_print_reasons(here, "  ", "\n", 0);
        if (hosts != NULL && !inquiry_is(json_object_get(here, "spared"), "by", "host"))
            (void)puts("  Its follower has not caught up with the member; see `credimus status`.");
    }
    struct subject subject;
    subject_of(slice_of_text(reply_text(answer, "subject", "")), &subject);
    if (subject.kind == SUBJECT_TEXT) (void)puts("It is no address, network, domain, URL or hash. Is it mistyped?");
    if (inquiry->host != NULL && this_host_failure(inquiry->host) != NULL)
        (void)puts("This host's own copy can't be read; see `credimus status`.");
    wall_view_print_visits(json_object_get(answer, "kernel"),
                           inquiry_is_blocked(json_object_get(answer, "this_host")));
    if (is_blocked && json_object_get(answer, "kernel") != NULL) (void)puts(INQUIRY_PROXY);
    if (!is_only_jailed) jail_bans_print(jailed);
    inquiry_print_remedies(inquiry, answer);
}

/* Counts. */

static void inquiry_print_counts(const char *who, const json_t *counts) {
    long long blocked = reply_whole(counts, "blocked");
    long long others = blocked - reply_whole(counts, "by_own");
    (void)printf("%s %lld entr%s of %s", who, blocked, blocked == 1 ? "y" : "ies",
                 screen_name(reply_text(counts, "topic", "?")));
    if (others > 0)
        (void)printf(": %lld from your own hosts and lists, and %lld more from partners", blocked - others, others);
    (void)putchar('\n');
}

static void inquiry_print_cell(const json_t *bans, const json_t *ban, const char *name, const char *head) {
    size_t columns = strlen(head);
    for (size_t i = 0; i < json_array_size(bans); i++)
        columns = (size_t)num_max_u64(columns, screen_columns(inquiry_cell(json_array_get(bans, i), name)));
    (void)fputs("  ", stdout);
    screen_print_cell(stdout, ban != NULL ? inquiry_cell(ban, name) : head,
                      num_min_size(columns, INQUIRY_NAME_COLUMNS_MAX));
}

/* The heads if `ban` is NULL. */
static void inquiry_print_row(const json_t *bans, const json_t *ban) {
    inquiry_print_cell(bans, ban, "subject", "BANNED");
    inquiry_print_cell(bans, ban, "host", "HOST");
    inquiry_print_cell(bans, ban, "jail", "JAIL");
    inquiry_print_time("  ", ban, "until_us");
    (void)puts(ban == NULL ? "  UNTIL" : inquiry_is_blocked(ban) ? "" : ", but not blocked");
}

static void inquiry_print_bans(const struct ban_inquiry *inquiry, const json_t *survey) {
    const json_t *bans = json_object_get(survey, "bans");
    long long more = reply_whole(survey, "banned") - (long long)json_array_size(bans);
    if (json_array_size(bans) == 0) return;
    inquiry_print_row(bans, NULL);
    for (size_t i = 0; i < json_array_size(bans); i++) inquiry_print_row(bans, json_array_get(bans, i));
    if (more > 0) (void)printf("  and %lld older ban%s\n", more, more == 1 ? "" : "s");
    (void)fputs("  to lift one: ", stdout);
    inquiry_print_command(inquiry, "unban", reply_text(survey, "topic", TOPIC_THREATS), "ADDRESS");
    (void)putchar('\n');
}

static void inquiry_print_objections(const struct ban_inquiry *inquiry, const json_t *survey) {
    const json_t *objections = json_object_get(survey, "objections");
    long long more = reply_whole(survey, "objected") - (long long)json_array_size(objections);
    if (json_array_size(objections) == 0) return;
    (void)puts("  let through whoever reports them, since the member objects:");
    for (size_t i = 0; i < json_array_size(objections); i++) {
        inquiry_print_field("    ", json_array_get(objections, i), "subject", "");
        inquiry_print_time(" until ", json_array_get(objections, i), "until_us");
        (void)putchar('\n');
    }
    if (more > 0) (void)printf("    and %lld more, which `credimus objections` shows\n", more);
    (void)fputs("  to withdraw one: ", stdout);
    inquiry_print_command(inquiry, "unblock --undo", reply_text(survey, "topic", TOPIC_THREATS), "ADDRESS");
    (void)putchar('\n');
}

/* Hosts are not told. */
static void inquiry_print_benefit(const json_t *benefit, bool is_whole) {
    long long dropped = reply_whole(benefit, "dropped_packets"), bans = reply_whole(benefit, "new_bans");
    if (benefit == NULL) return;
    (void)printf("  in %lld days they dropped %lld attempt%s (packets), and made %lld new ban%s\n",
                 reply_whole(benefit, "days"), dropped, dropped == 1 ? "" : "s", bans, bans == 1 ? "" : "s");
    if (bans > 0 && is_whole)
        (void)printf("  others knew %lld of those first: the lists %lld, partners %lld\n",
                     reply_whole(benefit, "known_first"), reply_whole(benefit, "by_lists"),
                     reply_whole(benefit, "by_partners"));
}

void inquiry_print_survey(const struct ban_inquiry *inquiry, const json_t *survey) {
    inquiry_print_counts("hosts block", survey);
    inquiry_print_benefit(json_object_get(survey, "benefit"), true);
    inquiry_print_bans(inquiry, survey);
    inquiry_print_objections(inquiry, survey);
}

void inquiry_print_glance(const struct ban_inquiry *inquiry, const json_t *survey) {
    const json_t *bans = json_object_get(survey, "bans");
    size_t shown = num_min_size(json_array_size(bans), INQUIRY_GLANCE_BANS);
    inquiry_print_counts("hosts block", survey);
    inquiry_print_benefit(json_object_get(survey, "benefit"), false);
    if (reply_whole(survey, "objected") > 0)
        (void)printf("  they let %lld through that you have unblocked\n", reply_whole(survey, "objected"));
    if (shown == 0) return;
    inquiry_print_row(bans, NULL);
    for (size_t i = 0; i < shown; i++) inquiry_print_row(bans, json_array_get(bans, i));
    (void)printf("  the newest %zu of %lld; to lift one: ", shown, reply_whole(survey, "banned"));
    inquiry_print_command(inquiry, "unban", inquiry->topic, "ADDRESS");
    (void)putchar('\n');
}

void inquiry_print_host(const json_t *host) {
    const json_t *troubles = json_object_get(host, "troubles");
    char text[INQUIRY_TEXT_BYTES];
    if (json_object_get(host, "blocked") != NULL) {
        if (!wall_view_print(json_object_get(host, "kernel"), reply_text(host, "topic", "?")))
            inquiry_print_counts("by its follower's files, this host blocks", host);
        inquiry_print_time("  ! it has not heard its member since ", host, "silent_since_us");
        if (reply_whole(host, "silent_since_us") > 0) (void)putchar('\n');
        inquiry_print_time("  its list dates from ", host, "as_of_us");
        if (reply_whole(host, "as_of_us") > 0) (void)putchar('\n');
    } else {
        (void)puts("what this host blocks is not known");
    }
    unapplied_print_kept(json_object_get(host, "kept"));
    for (size_t i = 0; i < json_array_size(troubles); i++) {
        const char *trouble = json_string_value(json_array_get(troubles, i));
        if (json_object_get(host, "blocked") == NULL || strstr(trouble, "has expired") != NULL)
            (void)printf("  ! %s\n", screen_cleaned(trouble, text, sizeof text));
    }
}
