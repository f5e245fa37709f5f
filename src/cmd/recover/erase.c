/* credimus erase: removes an observation's content from a stopped member's ledger (ledger/erase.h). Everything signed
 * still verifies. The command warns that other members, backups and earlier readers keep their copies. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "cmd/recover/describe.h"
#include "home/config.h"
#include "ledger/erase.h"

enum { OPTION_MEMBER };

static const struct option_spec options[] = {
    {"member", "NAME", "erase only this member's report (default: every member's)", 0},
    {0},
};

struct erasing {
    const struct invocation *invocation;
    struct node_config config;
    struct ledger_erasure erasure;
};

static int erase_find_member(struct erasing *erasing) {
    const char *name = option_text(erasing->invocation, OPTION_MEMBER, NULL);
    uint64_t place = MEMBERS_MAX;
    if (name != NULL && options_place(name, &erasing->config.genesis, &place) != STATUS_OK)
        return command_refuse(erasing->invocation, status_name(STATUS_UNKNOWN_MEMBER), OPTIONS_PLACE_REFUSAL, name);
    erasing->erasure.member = (uint32_t)place;
    return COMMAND_DONE;
}

static int read_arguments(struct erasing *erasing) {
    const struct invocation *invocation = erasing->invocation;
    char question[QUESTION_TEXT_BYTES];
    int code = question_parse(invocation, invocation->arguments[1], question);
    if (code != COMMAND_DONE) return code;
    enum status status = bytes_from_hex(slice_of_text(question), erasing->erasure.question.bytes, QUESTION_ID_BYTES);
    CHECK(status == STATUS_OK);
    erasing->erasure.observation = slice_of_text(invocation->arguments[2]);
    struct config_detail detail;
    status = node_config_load_public(invocation->arguments[0], &erasing->config, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    return erase_find_member(erasing);
}

static int refuse_open(const struct erasing *erasing, enum status status, const char *detail) {
    const char *path = erasing->config.ledger_path;
    if (status == STATUS_LOCKED)
        return command_refuse(erasing->invocation, status_name(status),
                              "%s is in use: stop the member, erase, then restart it; it will catch up", path);
    return command_refuse(erasing->invocation, status_name(status), "%s: %s", path,
                          *detail != '\0' ? detail : status_text(status));
}

static void print_erased(const struct ledger_erased *erased) {
    if (erased->contents > 0) {
        (void)printf("erased: %" PRIu64 " content%s of %" PRIu64 " bytes, from this ledger and its log\n",
                     erased->contents, erased->contents == 1 ? "" : "s", erased->bytes);
    } else {
        (void)printf("already erased: this ledger no longer held the content; the file was rewritten anyway\n");
    }
    if (erased->elsewhere > 0)
        (void)printf("the same content is attached to %" PRIu64 " other reports, and was not erased there\n",
                     erased->elsewhere);
    (void)printf("other members, backups and anyone who read it may still have a copy\n");
}

static int erase_print(const struct erasing *erasing, const struct ledger_erased *erased) {
    const struct invocation *invocation = erasing->invocation;
    if (!erased->question_known)
        return command_refuse(invocation, status_name(STATUS_UNKNOWN_QUESTION),
                              "%s has no question %s; `credimus log` lists what the ledger holds",
                              erasing->config.ledger_path, invocation->arguments[1]);
    if (erased->tells == 0) {
        const char *name = option_text(invocation, OPTION_MEMBER, NULL);
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "%s%s \"%s\" about this question",
                              name != NULL ? name : "nobody", name != NULL ? " did not report" : " reported",
                              invocation->arguments[2]);
    }
    if (erased->contents + erased->before == 0)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "\"%s\" has no content in this ledger: there is nothing to erase",
                              invocation->arguments[2]);
    if (!invocation->json) {
        print_erased(erased);
    } else {
        command_print_json(json_pack("{s:I, s:I, s:I, s:I}", "erased", (json_int_t)erased->contents, "bytes",
                                     (json_int_t)erased->bytes, "erased_before", (json_int_t)erased->before,
                                     "elsewhere", (json_int_t)erased->elsewhere),
                           0);
    }
    return COMMAND_DONE;
}

static int erase_in_ledger(struct erasing *erasing) {
    char detail[512] = "";
    struct ledger *ledger;
    struct ledger_erased erased;
    /* Opening would make a new one. */
    if (access(erasing->config.ledger_path, F_OK) != 0)
        return refuse_open(erasing, STATUS_NOT_FOUND, "there is no ledger yet, so there is nothing to erase");
    enum status status = ledger_open(erasing->config.ledger_path, &erasing->config.chain, erasing->config.member,
                                     &ledger, detail, sizeof detail);
    if (status != STATUS_OK) return refuse_open(erasing, status, detail);
    status = ledger_erase(ledger, &erasing->erasure, &erased);
    const char *said = ledger_error_text(ledger);
    int code = status == STATUS_OK ? erase_print(erasing, &erased)
               : status == STATUS_LOCKED && *said == '\0'
                   ? command_refuse(erasing->invocation, status_name(status),
                                    "a backup of %s is in progress; try again when it has finished",
                                    erasing->config.ledger_path)
                   : command_refuse(erasing->invocation, status_name(status),
                                    "%s: %s; the content may still be there, so run this command again",
                                    erasing->config.ledger_path, *said != '\0' ? said : status_text(status));
    ledger_close(ledger);
    return code;
}

static int erase_run(const struct invocation *invocation) {
    struct erasing *erasing = calloc(1, sizeof *erasing);
    CHECK(erasing != NULL);
    erasing->invocation = invocation;
    int code = read_arguments(erasing);
    if (code == COMMAND_DONE) {
        /* The temporary file is as large and as sensitive as the ledger, so keep it out of shared directories. */
        (void)setenv("SQLITE_TMPDIR", erasing->config.directory, 1);
        code = erase_in_ledger(erasing);
    }
    free(erasing);
    return code;
}

const struct command command_erase = {
    .name = "erase",
    .arguments = "MEMBER_DIR QUESTION OBSERVATION",
    .help = "Erase an observation's content from a stopped member's ledger",
    .more = "Only the content is removed. Proofs, signatures and certificates cover its hash, so they still verify. "
            "The ledger is rewritten, which takes a while and temporarily needs three times its size on disk.\n"
            "Other members and backups keep their copies: erase it there too, and replace old backups.",
    .options = options,
    .arguments_min = 3,
    .arguments_max = 3,
    .json = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = erase_run,
};
