/* credimus proof: lists, saves and verifies proofs of misbehaviour (docs/trust/protocol.md 2, 4).
 *
 * A proof file is one line: "credimus/proof/1 <base64 of the proof>". It holds two conflicting signed statements, so
 * checking it needs no third party. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/check.h"
#include "base/region.h"
#include "cli/client/client.h"
#include "cli/client/trusting.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "home/config.h"
#include "home/keys.h"
#include "wire/handover_file.h"
#include "wire/proof.h"

/* --- what a running member knows --- */

static int proof_fetch(const struct invocation *invocation, const char *path, struct reply *ret_reply) {
    struct client *client;
    int code = client_open(invocation, invocation->arguments[0], false, &client);
    if (code != COMMAND_DONE) return code;
    code = client_get(client, path, ret_reply);
    client_close(client);
    return code;
}

/* Convictions that rest on the log alone, such as those from CometBFT's evidence. */
static int proof_list_logged(const struct invocation *invocation) {
    struct reply reply;
    int code = proof_fetch(invocation, "/v1/status", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *all = json_object_get(reply.json, "misbehaviour"), *accused;
    size_t i;
    if (json_array_size(all) == 0) (void)printf("no member is known to have misbehaved\n");
    json_array_foreach(all, i, accused) {
        if (reply_whole(accused, "proofs") > 0) continue;
        (void)printf("  -  %-16s  convicted in the log; there is no proof file\n",
                     screen_name(reply_text(accused, "name", "?")));
    }
    reply_free(&reply);
    return COMMAND_DONE;
}

static int proof_run_list(const struct invocation *invocation) {
    struct reply reply;
    int code = proof_fetch(invocation, "/v1/proofs", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *proofs = json_object_get(reply.json, "proofs");
    size_t i;
    const json_t *proof;
    if (invocation->json) (void)fputs(reply.text, stdout);
    if (!invocation->json) {
        json_array_foreach(proofs, i, proof) {
            (void)printf("%3zu  %-16s  %s, at %lld\n", i, screen_name(reply_text(proof, "name", "?")),
                         reply_text(proof, "kind", "?"), reply_whole(proof, "at"));
        }
    }
    reply_free(&reply);
    return invocation->json ? COMMAND_DONE : proof_list_logged(invocation);
}

enum { OPTION_OUTPUT };

static const struct option_spec save_options[] = {
    {"output", "FILE", "the file to write; an existing one is replaced", 'o'},
    {0},
};

static int proof_run_save(const struct invocation *invocation) {
    const char *output = option_text(invocation, OPTION_OUTPUT, NULL);
    struct reply reply;
    uint64_t number;
    if (output == NULL) return command_misuse(invocation, "missing option: -o FILE");
    if (options_number(invocation->arguments[1], 0, 65535, &number) != STATUS_OK)
        return command_misuse(invocation, "NUMBER must be a proof's number, as shown by `credimus proof list`");
    int code = proof_fetch(invocation, "/v1/proofs", &reply);
    if (code != COMMAND_DONE) return code;
    const json_t *proof = json_array_get(json_object_get(reply.json, "proofs"), number);
    uint8_t room[PROOF_BYTES_MAX];
    struct slice decoded;
    char line[PROOF_FILE_BYTES_MAX + 1];
    const int bytes = snprintf(line, sizeof line, PROOF_FILE_PREFIX "%s\n", reply_text(proof, "proof", ""));
    if (proof == NULL) {
        code = command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "there is no proof %" PRIu64 "; `credimus proof list` shows them", number);
    } else if ((size_t)bytes >= sizeof line || proof_file_read(slice_of_text(line), room, &decoded) != STATUS_OK ||
               decoded.bytes == 0) {
        code = command_refuse(invocation, status_name(STATUS_BAD_FORMAT),
                              "the member's answer is not a proof, so nothing was written");
    } else {
        code = output_write(invocation, output, slice_of(line, (size_t)bytes));
        if (code == COMMAND_DONE && !invocation->json)
            (void)printf("%s: against %s; check it with: credimus proof verify %s --genesis FILE\n", output,
                         reply_text(proof, "name", "?"), output);
    }
    reply_free(&reply);
    return code;
}

/* --- the judgement, offline --- */

enum { OPTION_GENESIS, OPTION_HANDOVERS, OPTION_ROSTER };

static const struct option_spec verify_options[] = {
    TRUSTING_OPTION,
    {"handovers", "FILE", "later membership changes: the handovers file written by `credimus member learn`", 0},
    PINNED_OPTION,
    {0},
};

struct proof_case {
    struct genesis genesis;
    struct hash chain;
    struct pinned pinned;
    struct roster roster; /* by whose keys it is judged */
    struct roster voters; /* the nearest known to the epoch of conflicting votes */
    uint8_t file[PROOF_FILE_BYTES_MAX];
    uint8_t bytes[PROOF_BYTES_MAX];
    uint8_t handovers[HANDOVER_FILE_BYTES_MAX];
    size_t handovers_bytes;
    uint8_t scratch[HANDOVER_BYTES_MAX];
};

static int proof_report(const struct invocation *invocation, const struct proof_case *file,
                        const struct proof *proof) {
    const char *name = screen_name(file->roster.names[proof->member]);
    const char *what =
        proof->kind == PROOF_FORK ? "signed two different batches at position" : "signed conflicting votes in view";
    if (invocation->json) {
        command_print_json(json_pack("{s:b, s:i, s:s, s:s, s:I}", "ok", 1, "member", (int)proof->member, "name", name,
                                     "kind", proof->kind == PROOF_FORK ? "fork" : "votes", "at",
                                     (json_int_t)proof->at),
                           0);
    } else {
        (void)printf("PROVEN  %s %s %" PRIu64 "\n  no honest member does that; both signatures are valid\n", name,
                     what, proof->at);
        if (proof->kind == PROOF_VOTE && file->voters.epoch != proof->epoch)
            (void)printf("  unless the group had fewer than four members in epoch %" PRIu64
                         ", which --handovers shows\n",
                         proof->epoch);
    }
    return COMMAND_DONE;
}

/* Handovers before the pinned roster are irrelevant. */
static struct slice skip_lines(struct slice text, uint64_t lines) {
    for (; lines > 0 && text.bytes > 0; lines--) {
        const uint8_t *end = memchr(text.data, '\n', text.bytes);
        size_t bytes = end != NULL ? (size_t)(end - text.data) + 1 : text.bytes;
        text = slice_of(text.data + bytes, text.bytes - bytes);
    }
    return text;
}

/* A key is never reused, so a proof is valid in any epoch whose roster has the key. `ret_lines` counts the handovers
 * followed or skipped; `ret_lost` means that the next one is invalid. */
static enum status judge_in_any_epoch(struct proof_case *file, struct slice proof_bytes, struct proof *ret_proof,
                                      uint64_t *ret_lines, bool *ret_lost) {
    struct slice handovers = slice_of(file->handovers, file->handovers_bytes);
    roster_of(&file->genesis, &file->roster);
    if (file->pinned.trusted != NULL) file->roster = *file->pinned.trusted;
    handovers = skip_lines(handovers, file->roster.epoch);
    *ret_lost = false;
    for (*ret_lines = file->roster.epoch;; ++*ret_lines) {
        struct keyring keyring = roster_keyring(&file->roster);
        enum status status = proof_verify(proof_bytes, &file->chain, &keyring, ret_proof);
        if (status != STATUS_BAD_SIGNATURE && status != STATUS_UNKNOWN_MEMBER) return status;
        enum status next = handover_file_next(&handovers, &file->chain, file->scratch, &file->roster);
        *ret_lost = next != STATUS_OK && next != STATUS_NOT_FOUND;
        if (next != STATUS_OK) return *ret_lost ? next : status;
    }
}

/* In a small group an honest member may vote twice after losing its ledger (docs/trust/protocol.md 2). */
static bool proof_may_be_of_small_group(struct proof_case *file, const struct proof *proof) {
    if (proof->kind != PROOF_VOTE) return false;
    file->voters = file->roster;
    struct slice handovers = skip_lines(slice_of(file->handovers, file->handovers_bytes), file->roster.epoch);
    for (struct roster next = file->roster; next.epoch < proof->epoch; file->voters = next)
        if (handover_file_next(&handovers, &file->chain, file->scratch, &next) != STATUS_OK) break;
    return roster_is_small(&file->voters);
}

static enum status proof_load_file(const struct invocation *invocation, struct proof_case *file,
                                   size_t *ret_file_bytes, struct config_detail *ret_detail) {
    const char *handovers = option_text(invocation, OPTION_HANDOVERS, NULL);
    if (handovers != NULL)
        TRY(file_read(handovers, false, file->handovers, sizeof file->handovers, &file->handovers_bytes, ret_detail));
    return file_read(invocation->arguments[0], false, file->file, sizeof file->file, ret_file_bytes, ret_detail);
}

static int proof_check_file(const struct invocation *invocation, struct proof_case *file) {
    struct config_detail detail;
    struct slice bytes;
    struct proof proof;
    size_t file_bytes;
    enum status status = genesis_load(option_text(invocation, OPTION_GENESIS, ""), &file->genesis, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    genesis_chain(&file->genesis, &file->chain);
    int code = pinned_load(invocation, OPTION_ROSTER, &file->genesis, &file->pinned);
    if (code != COMMAND_DONE) return code;
    status = proof_load_file(invocation, file, &file_bytes, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    status = proof_file_read(slice_of(file->file, file_bytes), file->bytes, &bytes);
    uint64_t lines = 0;
    bool is_lost = false;
    if (status == STATUS_OK) status = judge_in_any_epoch(file, bytes, &proof, &lines, &is_lost);
    if (status == STATUS_OK && proof_may_be_of_small_group(file, &proof))
        return command_refuse(
            invocation, status_name(STATUS_NOT_PROOF),
            "REFUSED %s: conflicting votes prove nothing in a group of fewer than four%s", invocation->arguments[0],
            file->voters.epoch != proof.epoch ? "; if it was larger in their epoch, add --handovers FILE" : "");
    if (status == STATUS_OK) return proof_report(invocation, file, &proof);
    if (is_lost)
        return command_refuse(invocation, status_name(status), "%s, line %" PRIu64 ": %s",
                              option_text(invocation, OPTION_HANDOVERS, ""), lines + 1, status_text(status));
    bool may_be_later = status == STATUS_BAD_SIGNATURE || status == STATUS_UNKNOWN_MEMBER;
    return command_refuse(invocation, status_name(status),
                          "REFUSED %s: it proves nothing against a member of this group: %s%s",
                          invocation->arguments[0], status_text(status),
                          may_be_later && !option_given(invocation, OPTION_HANDOVERS) && file->pinned.trusted == NULL
                              ? "; if the members have changed since the genesis, add --handovers FILE"
                              : "");
}

static bool proof_is_of_histories(const char *path) {
    char head[sizeof HISTORY_FORK_FIRST_LINE] = "";
    struct config_detail detail;
    int file;
    if (file_open(path, false, &file, &detail) != STATUS_OK) return false;
    bool is_read = pread(file, head, sizeof head - 1, 0) > 0;
    (void)close(file);
    return is_read && strcmp(head, HISTORY_FORK_FIRST_LINE) == 0;
}

static int proof_check_histories(const struct invocation *invocation) {
    struct trusting *trusting = calloc(1, sizeof *trusting);
    CHECK(trusting != NULL);
    int code = trusting_load(invocation, OPTION_GENESIS, OPTION_ROSTER, trusting);
    if (code == COMMAND_DONE) code = trusting_judge_fork(invocation, trusting);
    trust_free(&trusting->trust);
    free(trusting);
    return code;
}

static int proof_run_verify(const struct invocation *invocation) {
    if (!option_given(invocation, OPTION_GENESIS))
        return command_misuse(invocation, "missing option: --genesis FILE, the group's genesis.json");
    if (proof_is_of_histories(invocation->arguments[0])) return proof_check_histories(invocation);
    struct proof_case *file = region_take(sizeof *file);
    CHECK(file != NULL);
    int code = proof_check_file(invocation, file);
    region_give(file, sizeof *file);
    return code;
}

const struct command command_proof_list = {
    .name = "proof list",
    .arguments = "MEMBER_DIR",
    .help = "List the proofs of misbehaviour that a member holds",
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .remote = true,
    .run = proof_run_list,
};

const struct command command_proof_save = {
    .name = "proof save",
    .arguments = "MEMBER_DIR NUMBER",
    .help = "Save a proof of misbehaviour to a file",
    .options = save_options,
    .arguments_min = 2,
    .arguments_max = 2,
    .json = true,
    .remote = true,
    .run = proof_run_save,
};

const struct command command_proof_verify = {
    .name = "proof verify",
    .arguments = "FILE --genesis FILE",
    .help = "Check a proof of misbehaviour offline",
    .more =
        "Exit status 0 means that the named member signed two conflicting statements, which no honest member does.",
    .options = verify_options,
    .arguments_min = 1,
    .arguments_max = 1,
    .json = true,
    .run = proof_run_verify,
};
