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

/* Attaches `action`, which is credimus[...], to the jails that should report, and names them. `notice` heads the files. */
int reporting_attach(struct site *site, const char *notice, const char *action, struct reporting *ret_reporting);
int reporting_detach(struct site *site);

#endif
