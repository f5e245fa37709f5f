/* Set-up changes the configuration of a fail2ban that guards the machine already, and must not harm it. So fail2ban first reads
 * a copy with the change, and has to find in it what it found before, plus the one action. After the restart the same jails must
 * run with the same actions. Otherwise the change is taken away. Functions return as in cmd/setup/site.h. */
#ifndef CMD_REPORTING_H
#define CMD_REPORTING_H

#include "cmd/setup/site.h"
#include "fail2ban/jails.h"

#define REPORTING_SETTINGS FAIL2BAN_FOLDER "/jail.d/" JAILS_SETTINGS_FILE

enum { REPORTING_NAME_BYTES = 256 };

struct reporting {
    char jail[REPORTING_NAME_BYTES]; /* a running jail that reports; empty if there is none */
    const char *gap;                 /* why no ban is reported for now, and what to do; NULL if they are */
};

/* What the owner has changed in the earlier files stays, unless this names it. */
struct reporting_wish {
    const char *notice;          /* heads the files */
    const char *action;          /* credimus[...], for a new file */
    const char *member, *length; /* two of its arguments */
    const char *only, *skipped;  /* as --jails and --skip-jails; NULL: as before */
    bool is_upgrade;             /* which enables no unit that the owner may have disabled */
};

/* Attaches the action to the jails that should report, and names them. */
int reporting_attach(struct site *site, const struct reporting_wish *wish, struct reporting *ret_reporting);
int reporting_detach(struct site *site);

#endif
