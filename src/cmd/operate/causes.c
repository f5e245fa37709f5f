#include "cmd/operate/causes.h"

#include "cli/terminal/screen.h"
#include "client/connection.h"
#include "health/remedies.h"

enum { TEXT_BYTES = 512 };

static void print_known(FILE *out, const struct causes_witness *witnesses, size_t count,
                        const struct remedy *remedy) {
    char line[REMEDIES_LINE_BYTES];
    bool is_any = false;
    for (size_t i = 0; i < count; i++) {
        const json_t *cause = remedies_find_cause(witnesses[i].status, remedy->cause);
        if (cause == NULL) continue;
        if (!is_any) (void)fprintf(out, "  %s\n", remedy->title);
        is_any = true;
        (void)fprintf(out, "    %s\n", remedies_describe(witnesses[i].name, cause, remedy->members, line));
    }
    if (is_any) (void)fprintf(out, "    -> %s\n", remedy->way_out);
}

static void print_unknown(FILE *out, const struct causes_witness *witness) {
    char line[REMEDIES_LINE_BYTES];
    const json_t *causes = json_object_get(witness->status, "causes");
    for (size_t i = 0; i < json_array_size(causes); i++) {
        const json_t *cause = json_array_get(causes, i);
        const char *name = reply_text(cause, "cause", "?");
        if (!remedies_has(name))
            (void)fprintf(out, "  %s\n    %s\n", screen_name(name),
                          remedies_describe(witness->name, cause, NULL, line));
    }
}

void causes_print(FILE *out, const struct causes_witness *witnesses, size_t count) {
    for (const struct remedy *remedy = remedies; remedy->cause != NULL; remedy++)
        print_known(out, witnesses, count, remedy);
    for (size_t i = 0; i < count; i++) print_unknown(out, &witnesses[i]);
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
