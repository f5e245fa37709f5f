/* Fuzz target: the file of named tokens. A refusal has a reason, and what is accepted admits the same after saving. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "home/token_file.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

static void fuzz_tokens_save_and_load(const struct token_table *table) {
    struct config_detail detail;
    struct token_table again;
    char path[64];
    (void)snprintf(path, sizeof path, "/tmp/fuzz-tokens-%d", (int)getpid());
    require(token_file_save(path, table, &detail) == STATUS_OK);
    require(token_file_load(path, &again, &detail) == STATUS_OK && again.count == table->count);
    (void)unlink(path);
    for (uint32_t i = 0; i < table->count; i++) {
        json_t *before = token_file_describe(&table->at[i]), *after = token_file_describe(&again.at[i]);
        require(hash_equal(&table->at[i].hash, &again.at[i].hash) && json_equal(before, after));
        json_decref(before);
        json_decref(after);
    }
    free(again.at);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    struct config_detail detail = {""};
    struct token_table table;
    char path[64];
    int file = memfd_create("tokens", 0);
    require(file >= 0 && fchmod(file, 0600) == 0 && write(file, data, bytes) == (ssize_t)bytes);
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", file);
    enum status status = token_file_load(path, &table, &detail);
    (void)close(file);
    require(status == STATUS_OK || detail.text[0] != '\0');
    if (status != STATUS_OK) return 0;
    fuzz_tokens_save_and_load(&table);
    free(table.at);
    return 0;
}
