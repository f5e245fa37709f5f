/* Fuzz target: an update of an own list that is accepted is written again byte for byte. And whatever a follower's file of updates
 * holds, the overlay tells only entries that can be written and read, and is empty once the copy is. */
#include "follow/own_copy.h"
#include "fuzz_wire.h"
#include "publish/own_text.h"

static void fuzz_own_hear(void *context, struct slice subject, const struct list_entry *entry) {
    uint8_t line[LIST_ENTRY_BYTES_MAX];
    struct writer writer = writer_of(line, sizeof line);
    struct list_entry again;
    (void)context;
    if (entry == NULL) return;
    list_entry_put(&writer, entry);
    require(list_entry_read(writer_slice(&writer), &again) == STATUS_OK && slice_equal(again.subject, subject));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct slice rest = slice_of(data, bytes);
    struct own_update update;
    struct own_copy copy;
    if (own_update_take(&rest, &update) != STATUS_OK) return 0;
    struct writer writer = writer_for(bytes - rest.bytes);
    own_update_put_head(&writer, &update);
    writer_put(&writer, update.changes.data, update.changes.bytes);
    own_update_put_end(&writer, &update);
    require_same(&writer, slice_of(data, bytes - rest.bytes));

    own_copy_init(&copy, &update.chain, update.topic);
    (void)own_copy_replay(&copy, slice_of(data, bytes));
    (void)overlay_settle(&copy.overlay, fuzz_own_hear, NULL);
    struct own_taken taken;
    (void)own_copy_take(&copy, slice_of(data, bytes), own_copy_since(&copy), &taken);
    own_copy_empty(&copy);
    (void)overlay_settle(&copy.overlay, fuzz_own_hear, NULL);
    require(subject_tree_is_empty(&copy.overlay.tree) && copy.overlay.entries[OVERLAY_OWN] == 0);
    own_copy_free(&copy);
    return 0;
}
