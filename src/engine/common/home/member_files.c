#include "home/member_files.h"

#include <fnmatch.h>

#define REMEDY_TOKEN "make a new one with `credimus token new`"
#define REMEDY_TLS   "make a new pair with `credimus tls new MEMBER_DIR HOST`"
#define REMEDY_AUTHORITY                                                                                             \
    "delete the four tls files, run `credimus tls new MEMBER_DIR HOST`, and set up all hosts again"
#define REMEDY_ALLOWED "delete it and its copy, and run `credimus allow` again"
#define REMEDY_LEDGER  "stop the member cleanly and start it again, so that it fetches what is lost"
#define REMEDY_LOG     "stop the member cleanly, which saves its newest commits, and start it again"
#define REMEDY_SALTS   "delete it; questions from before the last change of keys can then not be revealed"

enum {
    KEPT_DATABASE = FILE_DATABASE | FILE_WRITTEN | FILE_WATCHED,
    DERIVED = FILE_WRITTEN | FILE_OF_CHAIN | FILE_LOCAL,
    MARK = FILE_OF_CHAIN | FILE_LOCAL,
    LEFTOVER = FILE_LOCAL | FILE_UNUSED,
};

/* clang-format off */
const struct member_file member_files[] = {
    {"genesis.json", FILE_REQUIRED | FILE_WATCHED | FILE_OF_CHAIN, FORM_GENESIS, "copy it from any member", NULL},
    {"config.json", FILE_REQUIRED | FILE_WATCHED, FORM_CONFIG, "write it again, as credimus(5) says", NULL},
    {"key", FILE_REQUIRED | FILE_WATCHED | FILE_SECRET, FORM_KEY, "have the group vote for a new key", NULL},
    {"key.next", FILE_SECRET, FORM_KEY, "delete it, and propose another with `credimus key next`", NULL},
    {"key.old", FILE_SECRET, FORM_KEY, REMEDY_SALTS, NULL},
    {"token", FILE_REQUIRED | FILE_WATCHED | FILE_SECRET, FORM_TOKEN, REMEDY_TOKEN, NULL},
    {"token-write", FILE_SECRET, FORM_TOKEN, REMEDY_TOKEN, NULL},
    {"token-read", FILE_SECRET, FORM_TOKEN, REMEDY_TOKEN, NULL},
    {"tokens.json", FILE_WATCHED | FILE_SECRET, FORM_TOKENS, "delete it and tokens.json.lock, and set up all hosts again", "tokens.json.lock"},
    {"tls.crt", FILE_WATCHED, FORM_TLS, REMEDY_TLS, NULL},
    {"tls.key", FILE_WATCHED | FILE_SECRET, FORM_PART, REMEDY_TLS, NULL},
    {"tls-ca.crt", FILE_WATCHED, FORM_AUTHORITY, REMEDY_AUTHORITY, "tls-ca.key"},
    {"tls-ca.key", FILE_WATCHED | FILE_SECRET, FORM_PART, REMEDY_AUTHORITY, NULL},
    {"handovers", FILE_WATCHED | FILE_OF_CHAIN, FORM_HANDOVERS, "fetch it with `credimus member learn`", NULL},
    {"founding", FILE_WATCHED | FILE_OF_CHAIN, FORM_ANY, "copy it from any member that has it", NULL},
    {"founding-log", FILE_OF_CHAIN, FORM_ANY, "delete it; the member fetches that log from its peers", NULL},
    {"successors", FILE_WATCHED, FORM_ANY, "delete it, and set up again the hosts that have missed a successor", NULL},
    {"salts", FILE_WATCHED | FILE_SECRET | FILE_WRITTEN, FORM_ANY, REMEDY_SALTS, NULL},
    {"joining.json", FILE_WATCHED, FORM_ANY, "delete it; only `credimus member card` needs it", NULL},
    {"carried.items", FILE_OF_CHAIN | FILE_MAY_BE_EMPTY, FORM_ANY, NULL, NULL},
    {"unblocks", FILE_WATCHED, FORM_ANY, "run `credimus unblock` again for what `credimus objections` lacks", NULL},
    {"removed", FILE_WATCHED, FORM_ANY, "run `credimus allow --remove` again for what hosts still keep", NULL},
    {"allowed", 0, FORM_ALLOWED, REMEDY_ALLOWED, NULL},
    {"allowed-entries", 0, FORM_ALLOWED, REMEDY_ALLOWED, NULL},
    {"allowed-urls", 0, FORM_ALLOWED, REMEDY_ALLOWED, NULL},
    {"allowed-declared", 0, FORM_ALLOWED, "delete it and its copy, and run `credimus setup host` on each host", NULL},
    {"allowed-seen", 0, FORM_ALLOWED, "delete it and its copy", NULL},
    {"allowed*.copy", 0, FORM_PART, NULL, NULL},

    {"ledger.db", KEPT_DATABASE | FILE_OF_CHAIN, FORM_PART, REMEDY_LEDGER, NULL},
    {"ledger.db-wal", DERIVED | FILE_WATCHED, FORM_PART, REMEDY_LEDGER, NULL},
    {"ledger.db-redo", DERIVED | FILE_WATCHED, FORM_PART, REMEDY_LOG, NULL},
    {"sightings.db", KEPT_DATABASE, FORM_ANY, "restart the member; its bans stay, but lose their hosts", "bans-begun"},
    {"sources.db", KEPT_DATABASE, FORM_ANY, "restart the member; each source returns with its next run", NULL},
    {"taxii.db", KEPT_DATABASE, FORM_ANY, "see docs/clients/taxii.md", NULL},
    {"imports.db", FILE_DATABASE | FILE_WRITTEN | FILE_MAY_BE_EMPTY, FORM_ANY, "run each import again", NULL},
    {"audit-*.log", FILE_WRITTEN | FILE_MAY_BE_EMPTY, FORM_ANY, NULL, NULL},
    {"audit-*.log.1", FILE_UNUSED | FILE_MAY_BE_EMPTY, FORM_ANY, NULL, NULL},
    {"clock", FILE_MAY_BE_EMPTY, FORM_ANY, NULL, NULL},
    {"addresses", FILE_OF_CHAIN | FILE_MAY_BE_EMPTY, FORM_ANY, NULL, NULL},
    {"restored", FILE_OF_CHAIN | FILE_UNUSED | FILE_MAY_BE_EMPTY, FORM_ANY, NULL, NULL},

    {"ledger.db?*", DERIVED, FORM_PART, NULL, NULL},
    {"index.db*", DERIVED, FORM_ANY, NULL, NULL},
    {"history.db*", DERIVED, FORM_ANY, NULL, NULL},
    {"station-*.db", FILE_LOCAL, FORM_ANY, NULL, NULL},
    {"witness", DERIVED, FORM_ANY, NULL, NULL},
    {"served", FILE_LOCAL, FORM_ANY, NULL, NULL},
    {"started", MARK, FORM_ANY, NULL, NULL},
    {"forgetful", MARK, FORM_ANY, NULL, NULL},
    {"lane-closed", MARK, FORM_ANY, NULL, NULL},
    {"cometbft", DERIVED, FORM_ANY, NULL, NULL},
    {"cometbft/config/*", FILE_LOCAL, FORM_ANY, NULL, NULL},
    {"cometbft/data", FILE_LOCAL | FILE_WRITTEN, FORM_ANY, NULL, NULL},
    {"cometbft/data/*", FILE_LOCAL | FILE_WRITTEN, FORM_ANY, NULL, NULL},
    {"*.db-wal", FILE_LOCAL | FILE_WRITTEN, FORM_PART, NULL, NULL},
    {"*.db-shm", FILE_LOCAL | FILE_WRITTEN, FORM_PART, NULL, NULL},
    {"*.db-journal", FILE_LOCAL | FILE_WRITTEN, FORM_PART, NULL, NULL},
    {"*.lock", FILE_LOCAL | FILE_WRITTEN, FORM_ANY, NULL, NULL},
    {"tls.served", LEFTOVER, FORM_ANY, NULL, NULL},
    {"bans-begun", LEFTOVER, FORM_ANY, NULL, NULL},
    {"reserve", LEFTOVER, FORM_ANY, NULL, NULL},
    {"backup-begun", LEFTOVER, FORM_ANY, NULL, NULL},
    {"backup-made", LEFTOVER, FORM_ANY, NULL, NULL},
    {"before-*", LEFTOVER, FORM_ANY, NULL, NULL},
    {"*.damaged", LEFTOVER, FORM_ANY, NULL, NULL},
    {"*.sock", LEFTOVER, FORM_ANY, NULL, NULL},
    {"token*.new", LEFTOVER, FORM_ANY, NULL, NULL},
    {"*.part", LEFTOVER, FORM_ANY, NULL, NULL},
    {"*.part-*", LEFTOVER, FORM_ANY, NULL, NULL},
    {0},
};
/* clang-format on */
_Static_assert(sizeof member_files / sizeof *member_files <= MEMBER_FILES_MAX, "a watch has room for each row");

const struct member_file *member_file_named(const char *name) {
    for (const struct member_file *row = member_files; row->name != NULL; row++)
        if (fnmatch(row->name, name, 0) == 0) return row;
    return NULL;
}

bool member_file_is(const char *name, unsigned traits) {
    const struct member_file *row = member_file_named(name);
    return row != NULL && (row->traits & traits) != 0;
}
