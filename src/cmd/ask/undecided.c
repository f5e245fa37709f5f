#include "cmd/ask/undecided.h"

#include "cli/client/client.h"
#include "cli/terminal/screen.h"

bool undecided_print(FILE *out, const json_t *belief) {
    char text[256];
    const bool has_ended = strcmp(reply_text(belief, "status", ""), "undecided") == 0;
    const json_t *lacks = json_object_get(belief, has_ended ? "lacked" : "lacks");
    if (json_array_size(lacks) == 0) return false;
    const json_t *missing = NULL;
    for (size_t i = 0; i < json_array_size(lacks); i++) {
        if (missing == NULL) missing = json_object_get(json_array_get(lacks, i), "missing");
        const char *detail = reply_text(json_array_get(lacks, i), "detail", "?");
        (void)fprintf(out, "%s%s",
                      i > 0       ? "; "
                      : has_ended ? "  Not enough evidence: "
                                  : "  Not enough evidence yet: ",
                      screen_cleaned(detail, text, sizeof text));
    }
    for (size_t i = 0; i < json_array_size(missing); i++)
        (void)fprintf(out, "%s%s", i == 0 ? ".\n  Reports are missing from " : ", ",
                      screen_name(reply_text(json_array_get(missing, i), "name", "?")));
    (void)fputs(".\n", out);
    return true;
}
