/* Lists of names (reader/field/names.h). */
#include "reader/field/names.h"

#include <stdio.h>

#include "base/num.h"
#include "codec/utf8.h"
#include "text/scan.h"

#define NAMES_MORE ", ..."

static bool names_have(const struct names *names, struct slice name) {
    const char *end = names->text + strlen(names->text);
    for (const char *at = names->text; (at = memmem(at, (size_t)(end - at), name.data, name.bytes)) != NULL; at++) {
        bool begins = at == names->text || (at - names->text >= 2 && at[-2] == ',');
        if (begins && (at[name.bytes] == '\0' || at[name.bytes] == ',')) return true;
    }
    return false;
}

bool names_add(struct names *names, struct slice name) {
    struct slice all = slice_of_text(names->text);
    size_t used = all.bytes;
    name = scan_trim(name);
    name.bytes = num_min_size(name.bytes, NAMES_ONE_BYTES);
    while (name.bytes > 0 && !utf8_valid(name)) name.bytes--;
    if (name.bytes == 0 || scan_suffix(&all, NAMES_MORE) || names_have(names, name)) return false;
    bool fits = used + strlen(", ") + name.bytes + sizeof NAMES_MORE <= NAMES_BYTES;
    if (!fits) name = slice_of_text("...");
    (void)snprintf(names->text + used, NAMES_BYTES - used, "%s%.*s", used > 0 ? ", " : "", (int)name.bytes,
                   (const char *)name.data);
    return fits;
}

void names_join(struct names *names, const struct names *more) {
    for (struct slice rest = slice_of_text(more->text); rest.bytes > 0;)
        (void)names_add(names, scan_until(&rest, ","));
}
