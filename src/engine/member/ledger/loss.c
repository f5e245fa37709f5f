#include "ledger/loss.h"

#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>

#include "home/directory.h"
#include "home/owner.h"

/* The first row whose signs are all seen applies. tests/cluster/test_losses.py walks these rows on real files, and the cases that are whole:
 * a first start, a clean stop, a crash, a torn record that the witness has not seen, one spoilt slot of the witness, and no witness,
 * which earlier releases did not write. */
static const struct {
    unsigned signs;
    const char *why;
} loss_cases[] = {
    {SIGN_FORGETFUL | SIGN_RESTORED, "it was restored, and the member has not recovered since"},
    {SIGN_FORGETFUL, "a start has found that, and the member has not recovered since"},
    {SIGN_STARTED | SIGN_NEW, "it is missing, although the member has run"},
    {SIGN_LAGGING | SIGN_NO_REDO, "its redo log is missing, which had its newest commits"},
    {SIGN_REDO_BROKEN, "its log is damaged, and its newest commits are lost"},
    {SIGN_DOUBT, ""}, /* it has its own words */
    {SIGN_WITNESS_UNREADABLE, "the file " WITNESS_FILE " is unreadable, so nothing shows how far it should reach"},
    {SIGN_WITNESS_AHEAD, "it is cut short, or an older copy"},
};

void loss_look_at_witness(struct loss_signs *signs, const char *directory) {
    const enum status read = witness_read(directory, &signs->witness);
    signs->has_witness = read == STATUS_OK;
    if (read != STATUS_OK && read != STATUS_NOT_FOUND) signs->seen |= SIGN_WITNESS_UNREADABLE;
}

/* A start writes the member's key into the marker, and a restore a sentence. */
static void loss_look_at_marker(struct loss_signs *signs, const char *directory) {
    char path[CONFIG_PATH_BYTES];
    struct stat about;
    if (config_path(directory, FORGETFUL_FILE, path, sizeof path) != STATUS_OK ||
        OWNER_CALL(path, stat(path, &about)) != 0)
        return;
    signs->seen |= SIGN_FORGETFUL | (about.st_size > 2 * KEY_BYTES + 1 ? SIGN_RESTORED : 0);
}

/* A start that finds a loss leaves its marker first, and then begins a new witness. So the witness is read first. */
void loss_look_beside(struct loss_signs *signs, const char *ledger_path) {
    char copy[CONFIG_PATH_BYTES];
    const char *slash = strrchr(ledger_path, '/');
    if (strcmp(slash != NULL ? slash + 1 : ledger_path, LEDGER_FILE) != 0) return;
    (void)snprintf(copy, sizeof copy, "%s", ledger_path);
    const char *directory = dirname(copy);
    loss_look_at_witness(signs, directory);
    loss_look_at_marker(signs, directory);
}

void loss_look_at_redo(struct loss_signs *signs, bool is_lagging, enum status read) {
    if (is_lagging) signs->seen |= SIGN_LAGGING;
    if (read == STATUS_NOT_FOUND) signs->seen |= SIGN_NO_REDO;
    if (read == STATUS_CORRUPT) signs->seen |= SIGN_REDO_BROKEN;
}

void loss_compare(struct loss_signs *signs, const struct hash *chain, const struct ledger_reach *reach) {
    if (!signs->has_witness || !hash_equal(&signs->witness.chain, chain) ||
        ledger_reach_covers(reach, &signs->witness.reach))
        return;
    signs->seen |= SIGN_WITNESS_AHEAD;
    signs->reach = *reach;
}

unsigned loss_judge(const struct loss_signs *signs, char ret_why[LOSS_TEXT_BYTES]) {
    const struct ledger_reach *reach = &signs->reach, *known = &signs->witness.reach;
    ret_why[0] = '\0';
    for (size_t i = 0; i < sizeof loss_cases / sizeof *loss_cases; i++) {
        const unsigned wanted = loss_cases[i].signs;
        if ((signs->seen & wanted) != wanted) continue;
        if (wanted == SIGN_WITNESS_AHEAD)
            (void)snprintf(ret_why, LOSS_TEXT_BYTES,
                           "%s: it ends at height %" PRIu64 ", view %" PRIu64 " and own batch %" PRIu64
                           ", but this member had reached height %" PRIu64 ", view %" PRIu64 " and batch %" PRIu64,
                           loss_cases[i].why, reach->height, reach->view, reach->seq, known->height, known->view,
                           known->seq);
        else
            (void)snprintf(ret_why, LOSS_TEXT_BYTES, "%s%.200s", loss_cases[i].why,
                           wanted == SIGN_DOUBT ? signs->doubt : "");
        return wanted;
    }
    return 0;
}
