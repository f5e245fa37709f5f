#include "cli/client/trusting.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "base/num.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "home/keys.h"

static int trusting_refuse(const struct invocation *invocation, enum status status,
                           const struct config_detail *detail) {
    (void)command_refuse(invocation, status_name(status), "%s", detail->text);
    return COMMAND_USAGE;
}

/* The caller frees `ret_data`, also after a failure. */
static enum status trusting_read(const char *path, uint8_t **ret_data, size_t *ret_bytes,
                                 struct config_detail *ret_detail) {
    struct stat about;
    size_t capacity =
        stat(path, &about) == 0 ? (size_t)num_min_u64((uint64_t)about.st_size, TRUST_FILE_BYTES_MAX) : 0;
    *ret_data = malloc(capacity + 1);
    CHECK(*ret_data != NULL);
    return file_read(path, false, *ret_data, capacity, ret_bytes, ret_detail);
}

/* Begins the trust at the roster. False if the known handovers lead to another one of that epoch. */
static bool trusting_begin_at(struct trust *trust, const struct roster *roster) {
    const struct history before = {.handovers = history_lines(&trust->history, 0, roster->epoch)};
    struct trust other;
    trust_init(&other, &trust->chain, &trust->first);
    MUST(trust_learn(&other, &before));
    const struct roster *proven = &other.newest;
    bool fits = proven->epoch < roster->epoch ||
                (proven->height == roster->height && threshold_compare(proven->threshold, roster->threshold) == 0 &&
                 memcmp(proven->keys, roster->keys, sizeof roster->keys) == 0);
    trust_free(&other);
    trust_init(&other, &trust->chain, roster);
    trust_advance(&other, &trust->history, &trust->newest, 0);
    trust_free(trust);
    *trust = other;
    return fits;
}

int trusting_load(const struct invocation *invocation, uint32_t genesis_option, uint32_t roster_option,
                  struct trusting *trusting) {
    struct config_detail detail;
    const char *path = option_text(invocation, genesis_option, "");
    enum status status =
        trust_file_load(path, &trusting->genesis, &trusting->trust, &trusting->is_trust_file, &detail);
    if (status != STATUS_OK) return trusting_refuse(invocation, status, &detail);
    int code = pinned_load(invocation, roster_option, &trusting->genesis, &trusting->pinned);
    if (trusting->pinned.trusted == NULL || trusting_begin_at(&trusting->trust, trusting->pinned.trusted))
        return code;
    config_detail_set(&detail, "the roster %s does not follow from the genesis and the handovers in %s",
                      option_text(invocation, roster_option, ""), path);
    return trusting_refuse(invocation, STATUS_CONFLICT, &detail);
}

/* What the user gives overrules what is remembered: another group, or another history. */
static enum status trusting_take(const struct invocation *invocation, const char *path, struct slice file,
                                 struct trust *trust, struct config_detail *ret_detail) {
    struct history history;
    enum status status = trust_recall(trust, file, &history);
    char *proof = status == STATUS_OK ? trust_fork(trust, &history) : NULL;
    if (proof != NULL) {
        (void)fprintf(stderr, "warning: %s is of another history than the file of --genesis, and is not used\n",
                      path);
        (void)trusting_save_fork(invocation, path, proof);
    } else if (status == STATUS_OK) {
        status = trust_learn(trust, &history);
    }
    free(proof);
    if (status == STATUS_OK || status == STATUS_WRONG_CHAIN) return STATUS_OK;
    config_detail_set(ret_detail, "%s is no history that follows from what you trust: %s; to begin anew, remove it",
                      path, status_text(status));
    return status;
}

int trusting_recall(const struct invocation *invocation, const char *path, struct trusting *trusting) {
    struct config_detail detail;
    uint8_t *data = NULL;
    size_t bytes = 0;
    trusting->given = trusting->trust.newest;
    enum status status = path != NULL ? trusting_read(path, &data, &bytes, &detail) : STATUS_NOT_FOUND;
    if (status == STATUS_OK)
        status = trusting_take(invocation, path, slice_of(data, bytes), &trusting->trust, &detail);
    free(data);
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return trusting_refuse(invocation, status, &detail);
    if ((path != NULL || trusting->is_trust_file) && trusting->trust.newest.epoch > 0) {
        trusting->pinned.roster = trusting->trust.newest;
        trusting->pinned.trusted = &trusting->pinned.roster;
    }
    return COMMAND_DONE;
}

/* Proofs. */

int trusting_save_fork(const struct invocation *invocation, const char *path, const char *proof) {
    char beside[CONFIG_PATH_BYTES + sizeof ".fork"];
    (void)snprintf(beside, sizeof beside, "%s.fork", path);
    return output_write(invocation, beside, slice_of_text(proof));
}

static json_t *trusting_culprits(const struct history_fork *fork) {
    char key[2 * KEY_BYTES + 1];
    json_t *culprits = json_array();
    for (uint32_t m = 0; m < fork->roster.members; m++) {
        if (!member_set_has(&fork->statements[0].signers, m) || !member_set_has(&fork->statements[1].signers, m))
            continue;
        bytes_to_hex(fork->roster.keys[m], KEY_BYTES, key);
        MUST(json_array_append_new(
            culprits, json_pack("{s:i, s:s, s:s}", "member", (int)m, "name", fork->roster.names[m], "key", key)));
    }
    return culprits;
}

/* Earlier keys can make up a roster with any names, so those count only as far as the reader knows the history. */
static void trusting_print_fork(const struct invocation *invocation, const struct history_fork *fork,
                                bool knows_names) {
    json_t *culprits = trusting_culprits(fork), *culprit;
    size_t i;
    if (invocation->json) {
        command_print_json(json_pack("{s:b, s:s, s:I, s:o, s:b}", "ok", 1, "kind", "histories", "epoch",
                                     (json_int_t)fork->roster.epoch, "members", culprits, "names_known", knows_names),
                           0);
        return;
    }
    (void)printf("PROVEN  these keys of epoch %" PRIu64 " have signed two histories:\n", fork->roster.epoch);
    json_array_foreach(culprits, i, culprit) {
        (void)printf("  %s  %s\n", json_string_value(json_object_get(culprit, "key")),
                     screen_name(json_string_value(json_object_get(culprit, "name"))));
    }
    for (i = 0; i < 2; i++)
        (void)printf("  in %s, the epoch %s height %" PRIu64 "\n", i == 0 ? "one" : "the other",
                     fork->statements[i].is_end ? "ends at" : "reaches", fork->statements[i].checkpoint.height);
    if (!knows_names) (void)printf("  what you trust does not lead to these names, so go by the keys\n");
    json_decref(culprits);
}

int trusting_judge_fork(const struct invocation *invocation, const struct trusting *trusting) {
    const struct trust *trust = &trusting->trust;
    const char *path = invocation->arguments[0];
    struct config_detail detail;
    uint8_t *data;
    size_t bytes = 0;
    struct history_fork *fork = malloc(sizeof *fork);
    CHECK(fork != NULL);
    enum status status = trusting_read(path, &data, &bytes, &detail);
    if (status == STATUS_OK) {
        status = history_fork_read(slice_of(data, bytes), &trust->chain, &trust->first, fork);
        config_detail_set(&detail, "REFUSED %s: it proves nothing against keys of this group: %s%s", path,
                          status_text(status),
                          status == STATUS_MISSING ? "; it takes the --roster that it was found with" : "");
    }
    if (status == STATUS_OK) {
        char *earlier = trust_fork(trust, &fork->shared);
        trusting_print_fork(invocation, fork, earlier == NULL && fork->roster.epoch <= trust->newest.epoch);
        free(earlier);
    }
    free(fork);
    free(data);
    return status == STATUS_OK ? COMMAND_DONE : command_refuse(invocation, status_name(status), "%s", detail.text);
}
