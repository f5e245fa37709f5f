/* Fuzz target: what root reads for fail2ban's sake. The input is taken as its configuration, as an answer of its server, and as the
 * follower's file `lifted` with a ban in its last line. */
#include <stdlib.h>
#include <string.h>

#include "fail2ban/jail_lifts.h"
#include "fail2ban/jails.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

enum { FUZZ_FAIL2BAN_NOW_S = 1800000000 };

/* Whatever a jail is called, what set-up adds for it is one section with one option. */
static void fuzz_fail2ban_jails(struct slice text) {
    struct text attached = {0};
    json_t *jails = json_object(), *added = json_object(), *section;
    const char *name;
    fail2ban_config_add(jails, text);
    char *earlier = strndup((const char *)text.data, text.bytes);
    jails_put_attached("/dev/null", jails, earlier, text.bytes % 2 == 0, &attached);
    free(earlier);
    text_free(&attached);
    jails_put_attached("/dev/null", jails, "", true, &attached);
    json_decref(jails_of_kind("/dev/null", jails, JAIL_SILENT));
    fail2ban_config_add(added, slice_of(attached.data, attached.bytes));
    json_object_foreach(added, name, section) require(json_object_size(section) <= 1);
    text_free(&attached);
    json_decref(added);
    json_decref(jails);
}

static void fuzz_fail2ban_lifted(struct slice text) {
    static struct jail_lifts lifted;
    char id[PREFIX_TEXT_BYTES], *whole = calloc(1, text.bytes + 1);
    if (text.bytes > 0) memcpy(whole, text.data, text.bytes);
    jail_lifts_parse(text, FUZZ_FAIL2BAN_NOW_S, &lifted);
    const char *last = strrchr(whole, '\n');
    if (jail_lifts_ends(&lifted, last != NULL ? last + 1 : whole, FUZZ_FAIL2BAN_NOW_S, id))
        require(id[0] != '\0' && id[strspn(id, "0123456789abcdef.:/")] == '\0');
    free(whole);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    fuzz_fail2ban_jails(slice_of(data, bytes));
    json_decref(fail2ban_answer_read(slice_of(data, bytes)));
    fuzz_fail2ban_lifted(slice_of(data, bytes));
    return 0;
}
