/* The path of an item leads to the root that members compute for its batch, at every size around the edges of the runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "../../seed.h"
#include "base/prng.h"
#include "codec/cbor.h"
#include "wire/item.h"
#include "wire/item_path.h"

static struct slice item_path_body(uint32_t count, struct header *ret_header) {
    static uint8_t bytes[BATCH_BYTES_MAX];
    struct writer body = writer_of(bytes, sizeof bytes);
    cbor_put_array(&body, count);
    for (uint32_t i = 0; i < count; i++)
        item_put(
            &body,
            &(struct item){ITEM_TELL, .tell = {.observation = slice_of_text("o"), .loglik_count = 1, .loglik = {i}}});
    ret_header->count = count;
    assert_int_equal(items_check(writer_slice(&body), count, &ret_header->root), STATUS_OK);
    return writer_slice(&body);
}

static void item_path_try(struct slice body, const struct header *header, uint32_t index) {
    struct item_path path;
    struct item item;
    assert_int_equal(item_path_make(body, header->count, index, &path), STATUS_OK);
    assert_int_equal(item_path_check(&path, header), STATUS_OK);
    struct reader reader = reader_of(path.item);
    assert_int_equal(item_take(&reader, &item, NULL), STATUS_OK);
    assert_int_equal(item.tell.loglik[0], index);
    path.index ^= 1;
    assert_int_equal(item_path_check(&path, header), STATUS_BAD_PROOF);
}

static void any_item_of_any_batch_has_its_path(void **state) {
    static struct header header;
    struct prng prng = prng_seeded(seed_of_run());
    const uint32_t counts[] = {1,
                               2,
                               3,
                               255,
                               256,
                               257,
                               511,
                               512,
                               513,
                               769,
                               BATCH_ITEMS_MAX,
                               1 + (uint32_t)prng_below(&prng, 3000),
                               1 + (uint32_t)prng_below(&prng, BATCH_ITEMS_MAX)};
    (void)state;
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        const struct slice body = item_path_body(counts[i], &header);
        struct item_path path;
        item_path_try(body, &header, 0);
        item_path_try(body, &header, counts[i] - 1);
        item_path_try(body, &header, (uint32_t)prng_below(&prng, counts[i]));
        assert_int_equal(item_path_make(body, counts[i], counts[i], &path), STATUS_NOT_FOUND);
        assert_int_not_equal(item_path_make(slice_of(body.data, body.bytes - 1), counts[i], 0, &path), STATUS_OK);
    }
}

int main(void) {
    const struct CMUnitTest tests[] = {cmocka_unit_test(any_item_of_any_batch_has_its_path)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
