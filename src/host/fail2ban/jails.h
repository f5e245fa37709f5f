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

#define JAILS_STOPPED "fail2ban is stopped, so nothing is reported until: systemctl enable --now fail2ban"

enum jail_kind {
    JAIL_REPORTS,
    JAIL_SILENT,  /* it should report, and does not */
    JAIL_TANGLED, /* its action quotes itself, as when two files extend it with %(known/action)s */
    JAIL_NO_ADDRESS,
    JAIL_LETS_IN,
    JAIL_BLOCKS_NOTHING,
    JAIL_KINDS
};

/* The jails as they are, or as they would be without set-up's two files. Release them with json_decref. */
json_t *jails_read(const char *folder, bool with_setup);
bool jails_is_enabled(const json_t *jails, const char *name);
enum jail_kind jails_judge(const char *folder, const json_t *jails, const char *name);
/* The sections of JAILS_ATTACHED_FILE, for jails that were read without set-up's files. */
void jails_put_attached(const char *folder, json_t *jails, struct text *text);
/* An array with the names of the enabled jails of one kind. */
json_t *jails_of_kind(const char *folder, json_t *jails, enum jail_kind kind);
/* Prints a line that names those jails, with the next step if one is needed, unless there are none. */
void jails_print(const json_t *names, enum jail_kind kind);
/* For `status`: those lines for the jails that should report and don't, on this machine or below `root`. */
void jails_print_gaps(const char *root);

#endif
