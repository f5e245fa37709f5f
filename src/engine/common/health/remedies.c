#include "health/remedies.h"

#include "client/connection.h"
#include "text/shown.h"

enum { REMEDIES_NAMED_MAX = 8 };

#define ROOM_REMEDY                                                                                                                                \
    "Raise the budget (credimus member propose DIR budget SIZE), or have whoever holds most retract from lists, or close questions that it owns. " \
    "Questions without an owner can't be closed: they lapse after ten deadlines, if few have answered."

const struct remedy remedies[] = {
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
     "If a backup has it, as member/NAME, put it back before the member restarts. If you removed it on purpose, restart the member. "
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
     "The others all run `credimus member propose THEIR_DIR remove NAME`, and then `credimus member propose THEIR_DIR add NAME KEY --place PLACE`.",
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
     "Vote to remove it, which takes its own vote too. Otherwise the others stop and run: credimus group continue THEIR_DIR --without NAME. "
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
     "This is that host's word; believe it only if you have restored the member from a backup or an image. On that host, credimus status shows all of it. "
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
    {0},
};

const json_t *remedies_find_cause(const json_t *status, const char *name) {
    const json_t *causes = json_object_get(status, "causes");
    for (size_t i = 0; i < json_array_size(causes); i++)
        if (strcmp(reply_text(json_array_get(causes, i), "cause", ""), name) == 0) return json_array_get(causes, i);
    return NULL;
}

bool remedies_has(const char *name) {
    const struct remedy *remedy = remedies;
    while (remedy->cause != NULL && strcmp(remedy->cause, name) != 0) remedy++;
    return remedy->cause != NULL;
}

const char *remedies_describe(const char *who, const json_t *cause, const char *label,
                              char ret_line[REMEDIES_LINE_BYTES]) {
    const json_t *members = json_object_get(cause, "members");
    size_t count = json_array_size(members);
    struct text line = {0};
    text_put_text(&line, who);
    if (cause != NULL) text_format(&line, ": %.512s", reply_text(cause, "detail", "?"));
    if (count > 0) text_format(&line, "; %s: ", label != NULL ? label : "members");
    for (size_t i = 0; i < count && i < REMEDIES_NAMED_MAX; i++)
        text_format(&line, "%s%.128s", i > 0 ? ", " : "", reply_text(json_array_get(members, i), "name", "?"));
    if (count > REMEDIES_NAMED_MAX) text_format(&line, " and %zu more", count - REMEDIES_NAMED_MAX);
    (void)snprintf(ret_line, REMEDIES_LINE_BYTES, "%.*s", (int)line.bytes, line.bytes > 0 ? line.data : "");
    text_free(&line);
    shown_clean(ret_line);
    return ret_line;
}
