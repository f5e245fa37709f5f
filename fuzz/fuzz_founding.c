/* Fuzz target: what people paste and are sent when a group is founded: members' lines in any text, and the file of a group. A line that is
 * accepted is written again so that it means the same; a group that is accepted has a valid genesis. */
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cmd/group/card.h"
#include "fuzz_wire.h"
#include "home/group_file.h"

static void read_cards(struct slice text) {
    struct config_detail detail;
    struct card card, again;
    char line[CARD_BYTES];
    for (;;) {
        size_t before = text.bytes;
        enum status status = card_next(&text, &card, &detail);
        if (status == STATUS_NOT_FOUND) return;
        require(text.bytes < before);
        if (status != STATUS_OK) continue;
        card_put(&card, line);
        require(card_read(line, &again, &detail) == STATUS_OK);
        require(strcmp(card.name, again.name) == 0 && strcmp(card.address, again.address) == 0);
        require(memcmp(card.key, again.key, KEY_BYTES) == 0);
    }
}

static void fuzz_founding_read_group(struct slice bytes) {
    struct config_detail detail;
    struct group_file *group;
    char path[64];
    int file = memfd_create("group", 0);
    require(file >= 0 && write(file, bytes.data, bytes.bytes) == (ssize_t)bytes.bytes);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", file);
    if (group_file_load(path, &group, &detail) == STATUS_OK) {
        require(genesis_valid(&group->genesis) == STATUS_OK);
        group_file_free(group);
    }
    require(close(file) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    read_cards(slice_of(data, bytes));
    fuzz_founding_read_group(slice_of(data, bytes));
    return 0;
}
