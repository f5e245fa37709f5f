/* The remedy for each cause. */
#include "cmd/operate/causes.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "base/limits.h"
#include "cmd/client/client.h"
#include "cmd/operate/health.h"
#include "cmd/terminal/screen.h"
#include "text/scan.h"

enum { TEXT_BYTES = 512, NAMED_MAX = 8 };

#define ROOM_REMEDY                                                                                                  \
    "Raise the budget (credimus member propose DIR budget SIZE), or have whoever holds most retract or close some."

/* In display order. Older releases send no causes, but report some of them as fields of the same name. */
static const struct {
    const char *cause;
    /* Critical if the group stands still or takes no ban, or will soon. OK if it passes by itself, or is the members' choice. */
    enum health_level level;
    const char *title;
    const char *way_out;
    const char *members; /* label for the members it lists; NULL if none */
} table[] = {
    {"diverged", HEALTH_CRITICAL, "STOPPED: STATE DIVERGED",
     "Leave its directory untouched. Compare the members' versions, then check this host's memory and disk.", NULL},
    {"outdated", HEALTH_CRITICAL, "NEEDS A NEWER RELEASE",
     "Upgrade credimus on this host and restart the member. It will resume from its ledger.", NULL},
    {"rules_ahead", HEALTH_WARNING, "WILL NEED A NEWER RELEASE",
     "Upgrade credimus on this host before the others adopt these rules. It keeps working until then.", NULL},
    {"disk_full", HEALTH_CRITICAL, "DISK FULL",
     "Free some space and it will resume. Never delete the ledger or the files next to it.", NULL},
    {"disk_low", HEALTH_CRITICAL, "DISK NEARLY FULL", "Free some space and it will accept evidence again.", NULL},
    {"file_lost", HEALTH_WARNING, "A FILE IS LOST OR DAMAGED",
     "Put it back before the member restarts; a backup has it as member/NAME. If you removed it on purpose, restart the member. "
     "`credimus config check` names all such files. Check the disk.",
     NULL},
    {"nobody_remembers", HEALTH_CRITICAL, "NOBODY REMEMBERS WHAT WAS SIGNED",
     "If the group has other members by now, fetch them: credimus member learn DIR --url URL. "
     "Otherwise stop the member, and go on as a successor: credimus group continue DIR [--from BACKUP]. "
     "Partners all do so, from the newest backup that any of them has, and with the same --as-of TIME.",
     NULL},
    {"mending", HEALTH_WARNING, "REPAIRING ITS LEDGER",
     "It resumes once a member that has that height answers. Check the disk.", NULL},
    {"no_engine", HEALTH_CRITICAL, "NO COMETBFT NODE",
     "Start it (credimus cometbft start). If it exits, its log and the member's say why.", NULL},
    {"engine_stuck", HEALTH_CRITICAL, "COMETBFT NODE GETS NO BLOCKS",
     "Check that the node runs and reaches the others' nodes. "
     "If they have pruned the blocks that it needs, rebuild the member and the node with state sync (docs/operate/cometbft.md).",
     NULL},
    {"clock_in_doubt", HEALTH_CRITICAL, "THE CLOCK HAS JUMPED",
     "Your hosts' bans go on. If the clock is wrong, set it. "
     "If it is right, wait until NTP or other machines confirm it, or run: credimus status MEMBER_DIR --trust-clock",
     NULL},
    {"key_copied", HEALTH_CRITICAL, "KEY IN USE ELSEWHERE",
     "Stop for good the machine that you don't want, such as the old one after a restore. The other then works within seconds. "
     "If you have only one, the key has been stolen: replace it (credimus key next).",
     "serving the other"},
    {"ledger_conflicts", HEALTH_CRITICAL, "ITS LEDGER WOULD CONVICT IT",
     "Keep this machine off, and use the other. To use this one instead, stop both, move ledger.db* aside here, and start only this one.",
     NULL},
    {"convicted", HEALTH_CRITICAL, "CAUGHT CHEATING",
     "Stop any other machine with its key. A new key alone does not help, so have it admitted anew; its hosts need no change. "
     "Here, run `credimus key next MEMBER_DIR` and reload the member. "
     "The others all run `credimus member propose DIR remove NAME`, and then `credimus member propose DIR add NAME KEY --place PLACE`.",
     NULL},
    {"memory_lost", HEALTH_CRITICAL, "TOO MANY FORGOT AT ONCE",
     "There is no way to tell what they signed, so this group can't continue. "
     "Move its evidence to a new group with credimus refound (docs/operate/backup.md). Keep every remaining ledger.",
     "others that forgot"},
    {"recovering", HEALTH_WARNING, "FORGOT WHAT IT SIGNED",
     "Start the missing members. It will resume once enough of them have answered.", "no answer from"},
    {"no_quorum", HEALTH_CRITICAL, "TOO FEW MEMBERS",
     "Start the other members, or repair the network between them. Everything acknowledged is safe. "
     "If they are gone for good, stop this one and run: credimus group continue DIR --without NAMES",
     "not heard from"},
    {"votes_later", HEALTH_OK, "NOT VOTING YET",
     "Just wait. Under rules 1, sending evidence to the other members shortens the wait.", NULL},
    {"lane_forked", HEALTH_CRITICAL, "SIGNED CONFLICTING BATCHES",
     "Check whether two processes are using its key (credimus proof list), then replace the key (credimus key next).",
     NULL},
    {"lane_closed", HEALTH_OK, "LANE CLOSED",
     "It reopens in a few seconds. "
     "Under rules 1 it stays closed until the group moves to newer rules: credimus member propose DIR rules 2.",
     NULL},
    {"clock_behind", HEALTH_WARNING, "CLOCK BEHIND THE LAST BLOCK",
     "If the clock is slow, synchronise it with NTP. If it is right, a wrong time was signed: "
     "wait for that time, or stop the member and run: credimus group continue MEMBER_DIR --as-of now",
     NULL},
    {"clock_ahead", HEALTH_WARNING, "CLOCK AHEAD",
     "Synchronise the clock with NTP. Pending evidence is then resent automatically.", NULL},
    {"lane_waiting", HEALTH_WARNING, "EVIDENCE IS NOT ACCEPTED",
     "Compare its clock with the other members', and synchronise them all with NTP.", NULL},
    {"not_ordered", HEALTH_WARNING, "EVIDENCE IS NOT ORDERED",
     "Too few members are voting. Run credimus status on the others to see why.", NULL},
    {"behind", HEALTH_OK, "CATCHING UP", "Just wait.", NULL},
    {"uncertifiable", HEALTH_CRITICAL, "NO MORE CERTIFICATES",
     "Vote to remove it, which takes its own vote too. Otherwise the others stop and run: credimus group continue DIR --without NAME. "
     "To come back, it runs `credimus setup undo member --force`, and is invited anew (credimus setup invite NAME).",
     "caught"},
    {"newcomer_awaited", HEALTH_OK, "WAITING FOR A NEWCOMER",
     "It joins with the file of `credimus group save`, and starts; it must reach every member. "
     "The group works meanwhile. To call it off: credimus member propose DIR withdraw",
     "not heard from"},
    {"key_awaited", HEALTH_OK, "WAITING FOR A NEW KEY",
     "That member loads key.next on SIGHUP. The old key works meanwhile. To call it off: credimus member propose DIR withdraw",
     NULL},
    {"state_full", HEALTH_CRITICAL, "STATE FULL", ROOM_REMEDY, NULL},
    {"state_low", HEALTH_WARNING, "STATE NEARLY FULL", ROOM_REMEDY, NULL},
    {"objections", HEALTH_OK, "OBJECTIONS HOLD BACK A LIST",
     "`credimus objections` shows which and why. Meanwhile, --disputed puts those entries back into your own list.",
     "objecting"},
    {"few_witnesses", HEALTH_OK, "A MINORITY COULD FORGE A LIST",
     "To see what more witnesses cost, and to vote for them: credimus topic propose MEMBER_DIR TOPIC --witnesses auto",
     NULL},
    {"file_unusable", HEALTH_CRITICAL, "A FILE CAN'T BE USED",
     "The member's log says more. Check the file's owner and the disk. "
     "If it is damaged, put it back from a backup, or move it away. The member needs no restart.",
     NULL},
    {"follower_failing", HEALTH_WARNING, "A FOLLOWER IS IN TROUBLE",
     "Its log says more; on a host: journalctl -u 'credimus-follow@*'. If it is retired, revoke its token.", NULL},
    {"host_silent", HEALTH_WARNING, "A HOST HAS STOPPED FOLLOWING",
     "It gets no new bans or unbans. Run credimus status there. If it is retired: credimus source remove MEMBER_DIR HOST",
     NULL},
    {"forgotten", HEALTH_WARNING, "HOSTS KEEP WHAT THIS MEMBER HAS FORGOTTEN",
     "It was restored from a backup or an image. On that host, credimus status shows all of it. "
     "To keep an entry for good, repeat your `credimus allow --add`, `unblock` or `unban`. "
     "To end one now: credimus allow --remove ENTRY, or credimus unblock --undo ENTRY",
     NULL},
    {"host_room", HEALTH_WARNING, "LITTLE ROOM FOR BANS",
     "Let them end sooner (credimus setup host --for TIME), or raise the group's budget: credimus member propose DIR budget SIZE",
     NULL},
    {"file_damaged", HEALTH_WARNING, "A FILE WAS DAMAGED",
     "Check the disk. Then delete sightings.db.damaged, which ends this notice.", NULL},
    {"list_stale", HEALTH_WARNING, "A PUBLIC LIST DOES NOT COUNT",
     "Fewer attackers are blocked meanwhile. Check the list's address and key, and the feed's timer, or take the list out of its set.",
     NULL},
    {"backup_failed", HEALTH_WARNING, "THE BACKUP HAS FAILED",
     "See why: journalctl -u 'credimus-backup@*'. Then run it again: systemctl start credimus-backup@NAME. "
     "If you make no such backups any more, delete the member's file backup-begun.",
     NULL},
    {"backup_outdated", HEALTH_WARNING, "THE BACKUP IS OUT OF DATE",
     "Make a new one, and copy it to another machine: systemctl start credimus-backup@NAME. "
     "If you make no backups any more, delete the member's file backup-made.",
     NULL},
    {"history_grows", HEALTH_WARNING, "HISTORY GROWS FOR EVER",
     "Add \"retain\": \"21d\" to its config.json, and reload it. Older blocks are then deleted for good; the lists stay whole. "
     "For an archive, make that \"retain\": 0, and give it a larger disk in time.",
     NULL},
    {"allow_list", HEALTH_WARNING, "ALLOW LIST NEEDS A LOOK",
     "Blocking goes on. To see every entry and its trouble: credimus allow MEMBER_DIR --list. To take one that a host may not declare: --add",
     NULL},
    {"allow_ending", HEALTH_WARNING, "AN ALLOWED ADDRESS RUNS OUT",
     "If it is yours, keep it: credimus allow --add ADDRESS. Otherwise: credimus allow --remove ADDRESS", NULL},
    {"host_over_bounds", HEALTH_WARNING, "A HOST GOES BEYOND ITS BOUNDS",
     "A network that you have banned there by hand is refused too; report it at the member. "
     "If the host was broken into: credimus source remove MEMBER_DIR HOST. "
     "If it needs more: credimus token add MEMBER_DIR HOST --amend, with --kinds any or --max-area COUNT",
     NULL},
    {"tls_ending", HEALTH_WARNING, "TLS CERTIFICATE RUNS OUT",
     "Renew it, and reload the member. If it is from the member's own authority, hosts need no change: credimus tls new MEMBER_DIR",
     NULL},
};
enum { CAUSES = sizeof table / sizeof table[0] };

static const json_t *find_cause(const json_t *status, const char *name) {
    const json_t *causes = json_object_get(status, "causes");
    for (size_t i = 0; i < json_array_size(causes); i++)
        if (strcmp(reply_text(json_array_get(causes, i), "cause", ""), name) == 0) return json_array_get(causes, i);
    return NULL;
}

static bool causes_include(const json_t *status, const char *name) {
    if (json_object_get(status, "causes") == NULL) return json_is_true(json_object_get(status, name));
    return find_cause(status, name) != NULL;
}

/* "    m1: what it says; not heard: m2, m3 and 4 more" */
static void print_witness(FILE *out, const struct causes_witness *witness, const json_t *cause, const char *named) {
    char text[TEXT_BYTES];
    const json_t *members = json_object_get(cause, "members");
    size_t count = json_array_size(members);
    (void)fprintf(out, "    %s", screen_cleaned(witness->name, text, sizeof text));
    if (cause != NULL)
        (void)fprintf(out, ": %s", screen_cleaned(reply_text(cause, "detail", "?"), text, sizeof text));
    for (size_t i = 0; i < count && i < NAMED_MAX; i++) {
        const char *name = reply_text(json_array_get(members, i), "name", "?");
        if (i == 0) (void)fprintf(out, "; %s: ", named);
        (void)fprintf(out, "%s%s", i > 0 ? ", " : "", screen_cleaned(name, text, sizeof text));
    }
    if (count > NAMED_MAX) (void)fprintf(out, " and %zu more", count - NAMED_MAX);
    (void)fprintf(out, "\n");
}

static void print_known(FILE *out, const struct causes_witness *witnesses, size_t count, unsigned row) {
    bool is_any = false;
    for (size_t i = 0; i < count; i++) {
        if (!causes_include(witnesses[i].status, table[row].cause)) continue;
        if (!is_any) (void)fprintf(out, "  %s\n", table[row].title);
        is_any = true;
        print_witness(out, &witnesses[i], find_cause(witnesses[i].status, table[row].cause), table[row].members);
    }
    if (is_any) (void)fprintf(out, "    -> %s\n", table[row].way_out);
}

static bool causes_is_known(const char *name) {
    for (unsigned row = 0; row < CAUSES; row++)
        if (strcmp(table[row].cause, name) == 0) return true;
    return false;
}

/* A later release may report other causes. */
static void print_unknown(FILE *out, const struct causes_witness *witness) {
    const json_t *causes = json_object_get(witness->status, "causes");
    for (size_t i = 0; i < json_array_size(causes); i++) {
        const json_t *cause = json_array_get(causes, i);
        char text[TEXT_BYTES];
        const char *name = reply_text(cause, "cause", "?");
        if (causes_is_known(name)) continue;
        (void)fprintf(out, "  %s\n", screen_cleaned(name, text, sizeof text));
        print_witness(out, witness, cause, "members");
    }
}

void causes_print(FILE *out, const struct causes_witness *witnesses, size_t count) {
    for (unsigned row = 0; row < CAUSES; row++) print_known(out, witnesses, count, row);
    for (size_t i = 0; i < count; i++) print_unknown(out, &witnesses[i]);
}

/* As troubles. */

static bool causes_is_of_host(const char *name, const json_t *cause, const json_t *hosts) {
    const struct slice first = scan_before(slice_of_text(reply_text(cause, "detail", "")), " ,");
    for (size_t i = 0; i < json_array_size(hosts) && scan_is(slice_of_text(name), "host_silent follower_failing");
         i++)
        if (slice_equal(first, slice_of_text(reply_text(json_array_get(hosts, i), "name", "")))) return true;
    return false;
}

static void causes_add_trouble(const struct causes_witness *witness, struct health_kind kind, const char *named,
                               json_t *troubles) {
    char *line = NULL;
    size_t bytes = 0;
    FILE *out = open_memstream(&line, &bytes);
    CHECK(out != NULL);
    print_witness(out, witness, find_cause(witness->status, kind.key), named);
    MUST(fclose(out));
    health_add(troubles, kind, "%.*s", (int)bytes - 5, line + 4);
    free(line);
}

void causes_add_troubles(const struct causes_witness *witness, const json_t *hosts, json_t *troubles) {
    const json_t *causes = json_object_get(witness->status, "causes");
    for (unsigned row = 0; row < CAUSES; row++) {
        const char *name = table[row].cause;
        if (causes_include(witness->status, name) &&
            !causes_is_of_host(name, find_cause(witness->status, name), hosts))
            causes_add_trouble(witness,
                               (struct health_kind){name, table[row].level, table[row].title, table[row].way_out},
                               table[row].members, troubles);
    }
    for (size_t i = 0; i < json_array_size(causes); i++) {
        const char *name = reply_text(json_array_get(causes, i), "cause", "?");
        if (!causes_is_known(name))
            causes_add_trouble(witness,
                               (struct health_kind){name, HEALTH_WARNING, name,
                                                    "The member's release knows more of this than this program."},
                               "members", troubles);
    }
}

/* Misbehaviour. */

static const json_t *find_accused(const json_t *status, long long member) {
    const json_t *list = json_object_get(status, "misbehaviour");
    for (size_t i = 0; i < json_array_size(list); i++)
        if (reply_whole(json_array_get(list, i), "member") == member) return json_array_get(list, i);
    return NULL;
}

/* Misbehaviour proven by the log alone counts as one more. */
static long long count_proofs(const json_t *accused) {
    const char *proof = reply_text(accused, "proof", "");
    long long proofs = reply_whole(accused, "proofs");
    return proofs +
           ((proofs == 0 && proof[0] != '\0') || strcmp(proof, "answer") == 0 || strcmp(proof, "reveal") == 0);
}

static const json_t *find_most_proofs(const struct causes_witness *witnesses, size_t count, long long member) {
    const json_t *most = NULL;
    for (size_t i = 0; i < count; i++) {
        const json_t *accused = find_accused(witnesses[i].status, member);
        if (accused != NULL && (most == NULL || count_proofs(accused) > count_proofs(most))) most = accused;
    }
    return most;
}

long long causes_proofs_against(const struct causes_witness *witnesses, size_t count, long long member) {
    const json_t *accused = find_most_proofs(witnesses, count, member);
    return accused != NULL ? count_proofs(accused) : 0;
}

void causes_print_misbehaviour(FILE *out, const struct causes_witness *witnesses, size_t count) {
    for (long long member = 0; member < MEMBERS_MAX; member++) {
        char text[TEXT_BYTES];
        const json_t *accused = find_most_proofs(witnesses, count, member);
        if (accused == NULL) continue;
        (void)fprintf(out, "  MISBEHAVIOUR: %lld proof%s against %s\n", count_proofs(accused),
                      count_proofs(accused) == 1 ? "" : "s",
                      screen_cleaned(reply_text(accused, "name", "?"), text, sizeof text));
    }
}
