#include "lists_cli/lookup/overlap_view.h"

#include "base/num.h"
#include "cli/client/client.h"
#include "cli/terminal/screen.h"

enum { NAME_COLUMNS_MAX = 40, SHOWN_BYTES = 1024 };

static const char *overlap_view_text(const json_t *source, const char *field, char ret_text[SHOWN_BYTES]) {
    return screen_cleaned(reply_text(source, field, ""), ret_text, SHOWN_BYTES);
}

/* Rounded down, so that 100 % means all. */
static int overlap_view_percent(const json_t *source, const char *field) {
    long long entries = reply_whole(source, "entries"), part = reply_whole(source, field);
    return part > 0 && part <= entries ? (int)((int128)100 * part / entries) : 0;
}

static void overlap_view_print_table(FILE *out, const json_t *sources, const char *noun) {
    char name[SHOWN_BYTES];
    size_t i, columns = strlen(noun);
    json_t *source;
    json_array_foreach(sources, i, source) {
        size_t wanted = num_min_size(screen_columns(overlap_view_text(source, "name", name)), NAME_COLUMNS_MAX);
        if (wanted > columns) columns = wanted;
    }
    (void)fprintf(out, "%-*s   entries  only here  largest overlap\n", (int)columns, noun);
    json_array_foreach(sources, i, source) {
        screen_print_fitted(out, overlap_view_text(source, "name", name), columns);
        (void)fprintf(out, " %9lld %8d %%", reply_whole(source, "entries"), overlap_view_percent(source, "alone"));
        if (reply_whole(source, "in_closest") > 0)
            (void)fprintf(out, "  %3d %% in %s", overlap_view_percent(source, "in_closest"),
                          overlap_view_text(source, "closest", name));
        (void)fputc('\n', out);
    }
}

static void overlap_view_print_own(FILE *out, const json_t *own) {
    long long count = reply_whole(own, "new"), before = reply_whole(own, "listed_before");
    if (count <= 0 || before < 0 || before > count) return;
    (void)fprintf(
        out,
        "the list already had %lld of the %lld subjects that were new to this member in the last 14 days (%d %%)\n",
        before, count, (int)((int128)100 * before / count));
}

static void overlap_view_print_common(FILE *out, const json_t *sources) {
    long long most = 0, members = 0;
    for (size_t i = 0; i < json_array_size(sources); i++) {
        long long common = reply_whole(json_array_get(sources, i), "common");
        members += common > 0;
        if (common > most) most = common;
    }
    if (members > 0)
        (void)fprintf(
            out,
            "passed over: up to %lld subjects each that %lld of the %zu members report only from common sources\n",
            most, members, json_array_size(sources));
}

void overlap_view_print(FILE *out, const json_t *overlap, const char *noun) {
    char name[SHOWN_BYTES], other[SHOWN_BYTES];
    const char *separator = ":";
    size_t i;
    json_t *each;
    overlap_view_print_table(out, json_object_get(overlap, "sources"), noun);
    long long subjects = reply_whole(overlap, "subjects");
    (void)fprintf(out, "%lld subject%s", subjects, subjects == 1 ? "" : "s");
    json_array_foreach(json_object_get(overlap, "listed_by"), i, each) {
        if (json_integer_value(each) == 0) continue;
        (void)fprintf(out, "%s %lld from %zu", separator, (long long)json_integer_value(each), i + 1);
        if (separator[0] == ':') (void)fprintf(out, " %s%s", noun, i > 0 ? "s" : "");
        separator = ",";
    }
    (void)fputc('\n', out);
    overlap_view_print_common(out, json_object_get(overlap, "sources"));
    overlap_view_print_own(out, json_object_get(overlap, "own"));
    json_array_foreach(json_object_get(overlap, "sources"), i, each) {
        if (!json_is_true(json_object_get(each, "copy"))) continue;
        (void)fprintf(out, "%s adds almost nothing to %s: if one copies the other, the same evidence counts twice\n",
                      overlap_view_text(each, "name", name), overlap_view_text(each, "closest", other));
    }
}
