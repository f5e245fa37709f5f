/* Fuzz target: the files that describe a set of lists. A zero byte begins the next file. A set knows of its lists' slips,
 * and kinship in it is mutual. The same bytes are read as the set's well-known services, each of which is a URL or one network. */
#include <stdlib.h>

#include "cmd/setup/well_known.h"
#include "lists_cli/feed/list_set_file.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_list_set_check(const struct list_set *set) {
    bool has_alone = false;
    require(set->witnesses >= 1 && set->count <= LIST_SET_MAX);
    for (uint32_t i = 0; i < set->count; i++) has_alone |= set->lists[i].is_alone;
    require(set->witnesses <= set->count || has_alone || set->slip != NULL);
    for (uint32_t i = 0; i < set->count; i++) {
        const struct set_list *list = &set->lists[i];
        require(list->name[0] != '\0' && list->place != NULL &&
                (list->slip != NULL || list->interval_s <= LIST_SET_INTERVAL_S_MAX));
        require(list->slip == NULL || set->slip != NULL);
        for (uint32_t other = 0; other < i; other++) {
            require((list->kin >> other & 1) == (set->lists[other].kin >> i & 1));
            require(strcmp(list->name, set->lists[other].name) != 0);
        }
    }
}

static void fuzz_list_set_well_known(struct slice text) {
    struct allow_book book = {0};
    struct config_detail detail;
    bool is_read = well_known_parse("file", text, &book, &detail) == STATUS_OK;
    for (size_t i = 0; is_read && i < book.count; i++)
        require(allow_entry_is_well_known(&book.at[i]) &&
                book.at[i].covers.networks.count == (book.at[i].origin != ALLOW_FROM_URL));
    allow_book_free(&book);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct list_set_draft draft = {0};
    struct list_set set;
    struct config_detail detail;
    for (size_t from = 0, to; from < bytes; from = to + 1) {
        for (to = from; to < bytes && data[to] != 0;) to++;
        list_set_parse(&draft, "file", slice_of(data + from, to - from));
    }
    (void)list_set_add_place(&draft, "https://lists.example/a.txt");
    if (list_set_finish(&draft, &(struct set_list){0}, NULL, &set, &detail) == STATUS_OK) fuzz_list_set_check(&set);
    list_set_draft_free(&draft);
    fuzz_list_set_well_known(slice_of(data, bytes));
    return 0;
}
