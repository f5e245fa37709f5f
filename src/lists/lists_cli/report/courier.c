#include "lists_cli/report/courier.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "codec/rfc3339.h"
#include "home/owner.h"
#include "text/scan.h"
#include "wire/field.h"

enum {
    COURIER_TIMEOUT_S = 10,
    /* fail2ban bans nobody else while its action runs. So one run waits and sends only this long, and after a member has kept
     * one waiting, the next ones just spool. */
    COURIER_HASTE_MS = 2000,
    COURIER_SHUN_S = 30,
    COURIER_RETRY_MS = 1000,
    COURIER_NAMED_A_MINUTE = 20,
    COURIER_QUOTED_BYTES = 160,
};

/* Labels. */

char *courier_label(const struct courier_address *address) {
    json_t *json = json_pack("{s:s, s:s?, s:s?, s:s, s:I, s:i}", "member", address->member, "token", address->token,
                             "ca", address->ca, "topic", address->topic, "for", (json_int_t)address->for_s, "ipv6",
                             address->ipv6_bits);
    if (address->is_auto) (void)json_object_set_new(json, "auto", json_true());
    if (address->is_unban) (void)json_object_set_new(json, "unban", json_true());
    char *label = json != NULL ? json_dumps(json, JSON_COMPACT) : NULL;
    json_decref(json);
    if (label == NULL || strlen(label) < SPOOL_LABEL_BYTES) return label;
    free(label);
    return NULL;
}

json_t *courier_read_label(const char *label, struct courier_address *ret_address) {
    json_t *json = json_loads(label, JSON_REJECT_DUPLICATES, NULL);
    long long for_s = reply_whole(json, "for"), bits = reply_whole(json, "ipv6");
    *ret_address = (struct courier_address){reply_text(json, "member", NULL),
                                            reply_text(json, "token", NULL),
                                            reply_text(json, "ca", NULL),
                                            reply_text(json, "topic", ""),
                                            (uint64_t)for_s,
                                            (uint8_t)bits,
                                            json_is_true(json_object_get(json, "auto")),
                                            json_is_true(json_object_get(json, "unban"))};
    if (ret_address->member != NULL && topic_name_valid(slice_of_text(ret_address->topic)) && for_s > 0 &&
        for_s <= UINT32_MAX && bits >= SIGHTING_IPV6_BITS_MIN && bits <= 128)
        return json;
    json_decref(json);
    return NULL;
}

/* The command line. */

static const char *courier_variable(const char *name) {
    const char *value = getenv(name);
    return value != NULL && *value != '\0' ? value : NULL;
}

enum status courier_prepare_spool(const char *named, char ret_directory[CONFIG_PATH_BYTES],
                                  struct config_detail *ret_detail) {
    const char *base = named != NULL ? named : courier_variable(COURIER_SPOOL_VARIABLE), *rest = "";
    if (base == NULL && geteuid() == 0) base = COURIER_SPOOL_OF_ROOT;
    if (base == NULL && (base = courier_variable("XDG_STATE_HOME")) != NULL) rest = "/credimus/spool";
    if (base == NULL && (base = courier_variable("HOME")) != NULL) rest = "/.local/state/credimus/spool";
    if (base != NULL && *base != '\0' &&
        snprintf(ret_directory, CONFIG_PATH_BYTES, "%s%s", base, rest) < CONFIG_PATH_BYTES)
        return spool_prepare(ret_directory, ret_detail);
    config_detail_set(ret_detail, "there is no place for a spool; name a directory with --spool");
    return STATUS_NOT_FOUND;
}

/* Links are kept, since a renewed token is often a new target. */
static const char *courier_absolute(const char *path, char ret_path[CONFIG_RESOLVED_BYTES]) {
    char here[CONFIG_PATH_BYTES];
    if (path == NULL || path[0] == '/' || options_is_url(path) || getcwd(here, sizeof here) == NULL) return path;
    return snprintf(ret_path, CONFIG_RESOLVED_BYTES, "%s/%s", here, path) < CONFIG_RESOLVED_BYTES ? ret_path : path;
}

int courier_open(struct courier *courier, struct courier_paths *paths) {
    const struct invocation *invocation = courier->invocation;
    const char *token = invocation->token;
    struct config_detail detail;
    bool is_url = options_is_url(invocation->arguments[0]);
    int code = options_check_member(invocation);
    if (code != COMMAND_DONE) return code;
    if (token == NULL && is_url) token = courier_variable(OPTIONS_TOKEN_VARIABLE);
    if (token == NULL && is_url)
        return command_misuse(invocation, "this command needs a token: add --token FILE; "
                                          "`credimus token add MEMBER_DIR NAME --role report` makes one");
    courier->address.member = courier_absolute(invocation->arguments[0], paths->member);
    courier->address.token = courier_absolute(token, paths->token);
    courier->address.ca = courier_absolute(options_ca(invocation), paths->ca);
    enum status status = courier_connect(courier, &detail);
    if (status == STATUS_USAGE) return command_misuse(invocation, "%s", detail.text);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail.text);
}

bool courier_open_spool(struct courier *courier, const char *named, struct config_detail *ret_detail) {
    /* Root keeps its own spool. A member's files are only read from here on, and file_open does that as their owner. */
    owner_act_as_root();
    char directory[CONFIG_PATH_BYTES];
    char *label = courier_label(&courier->address);
    config_detail_set(ret_detail, "a spool can't hold paths that are so long, or not UTF-8");
    courier->has_spool = label != NULL && courier_prepare_spool(named, directory, ret_detail) == STATUS_OK;
    if (courier->has_spool) courier->spool = spool_of(directory, label);
    free(label);
    return courier->has_spool;
}

void courier_set_jail(struct courier *courier, const char *name) {
    size_t bytes = 0;
    for (size_t left = strlen(name), size; left > 0; name += size, left -= size) {
        for (size = 1; size <= num_min_size(left, 4) && !field_text_valid(slice_of(name, size), size);) size++;
        bool is_text = size <= num_min_size(left, 4);
        size = is_text ? size : 1;
        if (bytes + size > SIGHTING_JAIL_BYTES_MAX) break;
        memcpy(courier->jail + bytes, is_text ? name : "?", size);
        bytes += size;
    }
    courier->jail[bytes] = '\0';
}

void courier_put_arguments(const struct invocation *invocation, struct text *lines) {
    for (uint32_t i = 1; i < invocation->arguments_count; i++) {
        const char *subject = invocation->arguments[i];
        bool is_one = subject[strspn(subject, " ")] != '\0' && subject[strspn(subject, " ")] != '#' &&
                      strpbrk(subject, "\t\r\n") == NULL;
        if (is_one)
            text_format(lines, "%s\n", subject);
        else
            text_format(lines, "\tsubject %" PRIu32 ": it is blank, a comment, or more than one line\n", i);
    }
    CHECK(!lines->failed);
}

/* Telling the user. */

static void courier_note(const struct courier *courier, const char *what, const char *more) {
    char clean[sizeof(struct config_detail)];
    (void)fprintf(stderr, "credimus %s: %s%s\n", courier->invocation->command->name,
                  screen_cleaned(what, clean, sizeof clean), more);
}

static void courier_name_refused(const struct courier *courier, struct slice line, enum sighting_fate fate) {
    struct courier_tally *tally = courier->tally;
    char text[2 * COURIER_QUOTED_BYTES];
    uint64_t now_ms = client_now_ms();
    if (now_ms - tally->minute_ms >= 60000) {
        tally->minute_ms = now_ms;
        tally->refused_in_minute = 0;
    }
    if (tally->refused_in_minute++ == COURIER_NAMED_A_MINUTE)
        courier_note(courier, "further refusals of this minute are only counted", "");
    if (tally->refused_in_minute > COURIER_NAMED_A_MINUTE) return;
    bool is_explained = scan_prefix(&line, "\t");
    if (!is_explained && fate != SIGHTING_UNREADABLE) line = scan_before(line, "\t");
    (void)snprintf(text, sizeof text, "refused %.*s%s%s",
                   line.bytes < COURIER_QUOTED_BYTES ? (int)line.bytes : COURIER_QUOTED_BYTES,
                   (const char *)line.data, is_explained ? "" : ": ", is_explained ? "" : sighting_fate_words(fate));
    courier_note(courier, text, "");
}

/* A reason of a later release counts as the first. */
static enum sighting_fate courier_fate_of(const char *name) {
    enum sighting_fate fate = SIGHTING_FATES - 1;
    while (fate > SIGHTING_UNREADABLE && strcmp(sighting_fate_name(fate), name) != 0) fate--;
    return fate;
}

void courier_count_answer(struct courier *courier, struct slice lines, json_t *answer) {
    struct courier_tally *tally = courier->tally;
    const json_t *refusals = json_object_get(answer, "refusals"), *count;
    const char *reason;
    struct slice line;
    uint64_t number = 0;
    *(courier->address.is_unban ? &tally->unbans : &tally->fates[SIGHTING_TAKEN]) +=
        (uint64_t)reply_whole(answer, "accepted");
    json_object_foreach(json_object_get(answer, "reasons"), reason, count) tally->fates[courier_fate_of(reason)] +=
        (uint64_t)json_integer_value(count);
    for (size_t i = 0; i < json_array_size(refusals) && sighting_next_line(&lines, &number, &line);) {
        const json_t *refusal = json_array_get(refusals, i);
        if ((uint64_t)reply_whole(refusal, "line") != number) continue;
        courier_name_refused(courier, line, courier_fate_of(reply_text(refusal, "reason", "")));
        i++;
    }
}

/* Sending. */

enum status courier_connect(struct courier *courier, struct config_detail *ret_detail) {
    const struct courier_address *to = &courier->address;
    if (courier->client != NULL) return STATUS_OK;
    TRY(client_is_url(to->member)
            ? client_at_url(courier->invocation, to->member, to->token, to->ca, &courier->client, ret_detail)
            : client_at_directory(courier->invocation, to->member,
                                  to->token != NULL ? node_config_load_public : node_config_load_client, to->token,
                                  &courier->client, ret_detail));
    client_set_timeout(courier->client, COURIER_TIMEOUT_S);
    return STATUS_OK;
}

static enum status courier_deny(struct courier_tally *tally, const char *error) {
    (void)snprintf(tally->error, sizeof tally->error, "%s", error);
    return STATUS_NOT_ALLOWED;
}

static void courier_note_shortening(struct courier *courier, const json_t *answer) {
    char text[96];
    uint64_t for_s = (uint64_t)reply_whole(answer, "for");
    if (courier->has_told_shortened || courier->address.is_auto || for_s == 0 || for_s >= courier->address.for_s)
        return;
    courier->has_told_shortened = true;
    (void)snprintf(text, sizeof text, "the member shortens these bans to %" PRIu64 " seconds", for_s);
    courier_note(courier, text, ", which is the most that this token or the topic allows");
}

/* A proxy's own page must not pass for the member's receipt. */
static enum status courier_judge_reply(struct courier *courier, struct slice lines, const struct reply *reply) {
    struct courier_tally *tally = courier->tally;
    if (reply->status == 200 && json_is_object(json_object_get(reply->json, "reasons"))) {
        courier_count_answer(courier, lines, reply->json);
        courier_note_shortening(courier, reply->json);
        return STATUS_OK;
    }
    config_detail_set(&tally->trouble, "%s", reply_detail(reply));
    if (reply->status == 429) return STATUS_TOO_OFTEN;
    return reply->status >= 500 ? STATUS_UNAVAILABLE : courier_deny(tally, reply_error(reply));
}

static bool courier_has_jails(struct slice lines) {
    while (lines.bytes > 0) {
        struct slice jail = scan_until(&lines, "\n");
        (void)scan_until(&jail, "\t");
        (void)scan_until(&jail, "\t");
        if (jail.bytes > 0) return true;
    }
    return false;
}

static enum status courier_call(struct courier *courier, struct slice lines, struct reply *ret_reply) {
    const struct courier_address *to = &courier->address;
    char path[160], length[24];
    (void)snprintf(length, sizeof length, "%" PRIu64, to->for_s);
    if (to->is_unban)
        (void)snprintf(path, sizeof path, "/v1/topics/%s/unbans", to->topic);
    else
        (void)snprintf(path, sizeof path, "/v1/topics/%s/sightings?for=%s&ipv6=%u%s", to->topic,
                       to->is_auto ? "auto" : length, to->ipv6_bits, courier_has_jails(lines) ? "&jails=true" : "");
    return client_call(courier->client, path, lines, "text/plain", ret_reply, &courier->tally->trouble);
}

/* STATUS_TOO_OFTEN, STATUS_UNAVAILABLE or STATUS_NOT_ALLOWED, with the tally's trouble. The token is then read anew. */
static enum status courier_post(struct courier *courier, struct slice lines) {
    struct courier_tally *tally = courier->tally;
    struct reply reply = {0};
    enum status status = courier_connect(courier, &tally->trouble);
    if (status != STATUS_OK) return courier_deny(tally, status_name(status));
    uint64_t began_ms = client_now_ms();
    status = courier_call(courier, lines, &reply);
    status = status == STATUS_OK ? courier_judge_reply(courier, lines, &reply) : STATUS_UNAVAILABLE;
    reply_free(&reply);
    if (status == STATUS_OK || status == STATUS_TOO_OFTEN) return status;
    if (courier->has_spool) spool_note_hang(&courier->spool, client_now_ms() - began_ms >= COURIER_HASTE_MS);
    client_close(courier->client);
    courier->client = NULL;
    return status;
}

static enum status courier_send(struct courier *courier, struct slice lines) {
    static bool has_told;
    for (;; (void)usleep(COURIER_RETRY_MS * 1000)) {
        struct text present = {0};
        sighting_restate(lines, machine_clock_read(), &present);
        CHECK(!present.failed);
        enum status status = courier_post(courier, slice_of(present.data, present.bytes));
        text_free(&present);
        if (status != STATUS_TOO_OFTEN || !courier->is_patient) return status;
        if (!has_told) courier_note(courier, "the member limits this token's rate, so the rest takes longer", "");
        has_told = true;
    }
}

static enum status courier_blame_spool(struct courier *courier, enum status status) {
    config_detail_set(&courier->tally->trouble, "the spool %s %s%s", courier->spool.stem,
                      status == STATUS_TOO_LARGE ? "is full" : "can't be used: ",
                      status == STATUS_TOO_LARGE ? "" : strerror(errno));
    return courier_deny(courier->tally, status_name(status));
}

static enum status courier_send_held(struct courier *courier) {
    for (uint64_t began_ms = client_now_ms(); courier->is_patient || client_now_ms() - began_ms < COURIER_HASTE_MS;) {
        struct slice lines;
        enum status status = spool_next(&courier->spool, &lines);
        if (status == STATUS_NOT_FOUND) break;
        if (status == STATUS_OK) TRY(courier_send(courier, lines));
        if (status != STATUS_OK || spool_drop(&courier->spool) != STATUS_OK)
            return courier_blame_spool(courier, STATUS_IO);
    }
    return STATUS_OK;
}

/* STATUS_BUSY: it was not tried. */
static enum status courier_drain(struct courier *courier) {
    if (spool_is_empty(&courier->spool)) return STATUS_OK;
    if (courier->is_patient ? client_now_ms() < courier->retry_ms : spool_has_hung(&courier->spool, COURIER_SHUN_S))
        return STATUS_BUSY;
    uint64_t began_ms = client_now_ms();
    enum status status = spool_hold(&courier->spool, COURIER_HASTE_MS);
    if (status != STATUS_OK) return status == STATUS_BUSY ? status : courier_blame_spool(courier, status);
    status = courier_send_held(courier);
    spool_release(&courier->spool);
    /* A pipe is not read during a try, so tries take a fifth of the time at most. */
    uint64_t now_ms = client_now_ms(), took_ms = num_min_u64(now_ms - began_ms, COURIER_TIMEOUT_S * UINT64_C(1000));
    if (status != STATUS_OK) courier->retry_ms = now_ms + COURIER_RETRY_MS + 4 * took_ms;
    return status;
}

static void courier_conclude(struct courier *courier, enum status status) {
    if (status == STATUS_BUSY) return;
    if (complaint_is_news(&courier->complaint, status != STATUS_OK ? courier->tally->trouble.text : NULL))
        courier_note(courier, status != STATUS_OK ? courier->tally->trouble.text : "the member takes sightings again",
                     status != STATUS_OK ? "; sightings wait in the spool" : "");
    courier->tally->is_denied = status == STATUS_NOT_ALLOWED;
}

/* Without room in the spool, lines get one try. */
static void courier_send_unspooled(struct courier *courier, struct slice lines, uint64_t count) {
    const struct config_detail why = courier->tally->trouble;
    bool is_sent = client_now_ms() >= courier->retry_ms && courier_send(courier, lines) == STATUS_OK;
    if (!is_sent) courier->tally->lost += count;
    if (!is_sent && !courier->is_losing)
        courier_note(courier, courier->has_spool ? why.text : courier->tally->trouble.text,
                     "; new sightings are lost until the member takes them");
    courier->is_losing = !is_sent;
}

/* The time goes with the subject, so that a sighting grows no younger in the spool. It is exact enough to tell whether a ban or
 * an unban came first. */
static void courier_put_line(const struct courier *courier, const struct sighting *seen, struct clock_reading now,
                             struct text *portion) {
    char time[RFC3339_BYTES];
    if (seen->seen_us % 1000000 == 0)
        text_format(portion, "%s\t%" PRIu64, seen->subject.text, seen->seen_us / 1000000);
    else
        text_format(portion, "%s\t%s", seen->subject.text, rfc3339_put(seen->seen_us, RFC3339_MILLIS, time));
    text_format(portion, "%s%s", courier->jail[0] != '\0' ? "\t" : "", courier->jail);
    sighting_put_stamp(now, portion);
}

static uint64_t courier_judge_portion(struct courier *courier, struct slice *rest, struct text *portion) {
    const struct clock_reading now = machine_clock_read();
    const struct sighting_terms terms = {
        .now_us = now.wall_us, .for_s = courier->address.for_s, .ipv6_bits = 128, .filter = &courier->filter};
    struct slice line;
    uint64_t count = 0, number = 0;
    while (count < SPOOL_PORTION_LINES && portion->bytes < SPOOL_PORTION_BYTES &&
           sighting_next_line(rest, &number, &line)) {
        struct sighting seen;
        enum sighting_fate fate = sighting_judge(&terms, line, &seen);
        if (fate == SIGHTING_TAKEN) {
            courier_put_line(courier, &seen, now, portion);
            count++;
        } else {
            courier->tally->fates[fate]++;
            courier_name_refused(courier, line, fate);
        }
    }
    CHECK(!portion->failed);
    return count;
}

bool courier_keep(struct courier *courier, struct slice lines) {
    bool is_kept = true;
    while (lines.bytes > 0) {
        struct text portion = {0};
        if (courier_judge_portion(courier, &lines, &portion) > 0)
            is_kept &= spool_append(&courier->spool, slice_of(portion.data, portion.bytes)) == STATUS_OK;
        text_free(&portion);
    }
    return is_kept && spool_sync(&courier->spool) == STATUS_OK;
}

void courier_carry(struct courier *courier, struct slice lines) {
    bool has_spooled = false;
    while (lines.bytes > 0) {
        struct text portion = {0};
        uint64_t count = courier_judge_portion(courier, &lines, &portion);
        const struct slice taken = slice_of(portion.data, portion.bytes);
        enum status status = count == 0           ? STATUS_OK
                             : courier->has_spool ? spool_append(&courier->spool, taken)
                                                  : STATUS_IO;
        has_spooled |= count > 0 && status == STATUS_OK;
        if (status != STATUS_OK && courier->has_spool) (void)courier_blame_spool(courier, status);
        if (status != STATUS_OK) courier_send_unspooled(courier, taken, count);
        text_free(&portion);
    }
    if (!courier->has_spool) return;
    courier_conclude(courier, courier_drain(courier));
    courier->tally->is_waiting = !spool_is_empty(&courier->spool);
    if (has_spooled && courier->tally->is_waiting && spool_sync(&courier->spool) != STATUS_OK)
        courier_conclude(courier, courier_blame_spool(courier, STATUS_IO));
}

void courier_close(struct courier *courier) {
    client_close(courier->client);
    filter_free(&courier->filter);
}
