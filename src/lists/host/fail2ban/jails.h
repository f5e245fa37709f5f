/* Which of fail2ban's jails should report, and how each gets the action for that without losing its own.
 *
 * fail2ban can't extend a default, and jails pass arguments to the last line of `action_`. So the action is only named in
 * JAILS_SETTINGS_FILE, and JAILS_ATTACHED_FILE, which is read last, adds it in each jail's own section. Jails that are not
 * enabled get it too, so that they report once they are. */
#ifndef FAIL2BAN_JAILS_H
#define FAIL2BAN_JAILS_H

#include "fail2ban/fail2ban_config.h"
#include "text/text.h"

/* Both are in jail.d. packaging/debian's scripts remove them. */
#define JAILS_SETTINGS_FILE "credimus.conf"
#define JAILS_ATTACHED_FILE "zz-credimus.local"
/* The option that holds the action, and the action's name in a jail. One that the operator adds by hand is called "credimus". */
#define JAILS_OPTION "action_credimus"
#define JAILS_ACTION "credimus-setup"

/* The owner's choice, in JAILS_SETTINGS_FILE. Each has names between commas; without the first, all jails are chosen. */
#define JAILS_ONLY_OPTION    "credimus_jails"
#define JAILS_SKIPPED_OPTION "credimus_skip_jails"

#define JAILS_START   "systemctl enable --now fail2ban"
#define JAILS_STOPPED "fail2ban is stopped, so nothing is reported until: " JAILS_START

enum jail_kind {
    JAIL_REPORTS,
    JAIL_SILENT,  /* it should report, and does not */
    JAIL_TANGLED, /* its action quotes itself, as when two files extend it with %(known/action)s */
    JAIL_SKIPPED, /* by the owner's choice, or since the owner has taken it out of JAILS_ATTACHED_FILE */
    JAIL_NO_ADDRESS,
    JAIL_LETS_IN,
    JAIL_BLOCKS_NOTHING,
    JAIL_KINDS
};

/* The jails as they are, or as they would be without set-up's two files. Release them with json_decref. */
json_t *jails_read(const char *folder, bool with_setup);
bool jails_is_enabled(const json_t *jails, const char *name);
enum jail_kind jails_judge(const char *folder, const json_t *jails, const char *name);
/* Whether fail2ban has a section for each name between commas, or is not installed. Otherwise it names the first that it lacks. */
bool jails_are_known(const char *folder, const char *list, char *ret_unknown, size_t capacity);
bool jails_list_has(const char *list, const char *name);
/* Adds ",NAME" for each jail that the owner has taken out of JAILS_ATTACHED_FILE. */
void jails_put_taken_out(const char *folder, struct text *list);
/* The text of JAILS_ATTACHED_FILE, for jails that were read without set-up's files and then given the owner's choice. What the owner
 * has added to the `earlier` text stays. Unless it `attaches`, there is only that. */
void jails_put_attached(const char *folder, json_t *jails, const char *earlier, bool attaches, struct text *text);
/* An array with the names of the enabled jails of one kind. */
json_t *jails_of_kind(const char *folder, json_t *jails, enum jail_kind kind);
/* A line that names those jails. The caller frees it. */
char *jails_line(const json_t *names, enum jail_kind kind);

/* `running` has each running jail's actions (fail2ban_ask_jails). A jail runs silently if it has none of ours. */
bool jails_runs(const json_t *running, const char *jail, const char *action);
bool jails_runs_silently(const json_t *running, const char *jail);

#endif
