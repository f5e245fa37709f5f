/* The live page: its files, what they may do, and the genesis that it verifies with. */
#include "http/page.h"

#include <stdio.h>
#include <stdlib.h>

#include <jansson.h>

#include "fixture.h"

static void name_of_a_file_then_it_and_another_name_then_none(void **state) {
    (void)state;
    const struct page_file *file = NULL;
    static const char *const others[] = {"", "index.htm", "index.html2", "INDEX.HTML", ".", "..", "openapi.yaml"};
    assert_int_equal(page_find(slice_of_text("index.html"), &file), STATUS_OK);
    assert_string_equal(file->type, "text/html; charset=utf-8");
    assert_memory_equal(file->content.data, "<!doctype html>", 15);
    const struct page_file *before = file;
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        assert_int_equal(page_find(slice_of_text(others[i]), &file), STATUS_NOT_FOUND);
        assert_ptr_equal(file, before);
    }
}

static void policy_then_of_markup_alone(void **state) {
    (void)state;
    assert_non_null(strstr(page_policy("text/html; charset=utf-8"), "default-src 'none'"));
    assert_null(strstr(page_policy("text/html; charset=utf-8"), "unsafe"));
    assert_null(page_policy("application/json"));
    assert_null(page_policy("text/javascript; charset=utf-8"));
}

enum { FILES_MAX = 128 };

/* The file named after the next `mark` in a text, which moves on. False if there is none. */
static bool next_named(struct slice *rest, const char *mark, size_t *ret_file) {
    const uint8_t *at = memmem(rest->data, rest->bytes, mark, strlen(mark));
    const struct page_file *file;
    if (at == NULL) return false;
    at += strlen(mark);
    *rest = slice_of(at, (size_t)(rest->data + rest->bytes - at));
    size_t bytes = 0;
    while (bytes < rest->bytes && at[bytes] != '\'' && at[bytes] != '"') bytes++;
    assert_int_equal(page_find(slice_of(at, bytes), &file), STATUS_OK);
    *ret_file = (size_t)(file - page_files);
    return true;
}

/* Adds what the browser fetches at once for these files, and returns the weight of all. */
static size_t weight_with_imports(bool is_fetched[FILES_MAX]) {
    static const char *const marks[] = {"\"/web/", "from './", "import './"};
    size_t bytes = 0;
    for (size_t round = 0; round < page_files_count; round++)
        for (size_t i = 0, named; i < page_files_count; i++)
            for (size_t m = 0; m < sizeof marks / sizeof *marks && is_fetched[i]; m++)
                for (struct slice rest = page_files[i].content; next_named(&rest, marks[m], &named);)
                    is_fetched[named] = true;
    for (size_t i = 0; i < page_files_count; i++) bytes += is_fetched[i] ? page_files[i].packed.bytes : 0;
    return bytes;
}

/* The whole weight that somebody on a bad link has to wait for: the frame, the verifier and the view at any address. */
static void every_view_works_after_less_than_200_kB(void **state) {
    (void)state;
    const struct page_file *index, *app, *verifier;
    bool is_used[FILES_MAX] = {0};
    assert_true(page_files_count <= FILES_MAX);
    assert_int_equal(page_find(slice_of_text("index.html"), &index), STATUS_OK);
    assert_int_equal(page_find(slice_of_text("app.js"), &app), STATUS_OK);
    assert_int_equal(page_find(slice_of_text("verify.js"), &verifier), STATUS_OK);
    size_t view;
    for (struct slice rest = app->content; next_named(&rest, "import('./", &view);) {
        bool is_fetched[FILES_MAX] = {0};
        is_fetched[index - page_files] = is_fetched[view] = true;
        size_t bytes = weight_with_imports(is_fetched);
        print_message("%s: %zu bytes\n", page_files[view].name, bytes);
        assert_true(is_fetched[verifier - page_files]);
        assert_true(bytes < 200 * 1000);
        for (size_t i = 0; i < page_files_count; i++) is_used[i] |= is_fetched[i];
    }
    /* A file that is fetched in some other way would escape the count. */
    for (size_t i = 0; i < page_files_count; i++) assert_true(is_used[i]);
}

/* The last four bytes of the packed form say how long the file is (RFC 1952, 2.3.1). */
static void browser_that_unpacks_then_the_packed_file(void **state) {
    (void)state;
    static const char *const plain[] = {"", "Accept-Encoding: br\r\n", "Accept-Encoding: gzip;q=0, br\r\n"};
    const struct page_file *file;
    assert_int_equal(page_find(slice_of_text("app.js"), &file), STATUS_OK);
    struct client_answer answer = get_as("/web/app.js", "Accept-Encoding: gzip, deflate, br\r\n");
    assert_non_null(strstr(answer.text, "Content-Encoding: gzip\r\n"));
    assert_memory_equal(answer.body, file->packed.data, file->packed.bytes);
    const uint8_t *end = file->packed.data + file->packed.bytes;
    assert_int_equal(end[-4] | end[-3] << 8 | end[-2] << 16 | end[-1] << 24, file->content.bytes);
    client_free(&answer);
    for (size_t i = 0; i < sizeof plain / sizeof plain[0]; i++) {
        answer = get_as("/web/app.js", plain[i]);
        assert_null(strstr(answer.text, "Content-Encoding"));
        assert_memory_equal(answer.body, file->content.data, file->content.bytes);
        client_free(&answer);
    }
}

static void genesis_then_as_people_write_it(void **state) {
    (void)state;
    static const struct {
        uint64_t created_us;
        const char *created;
    } times[] = {{1767323045000006, "2026-01-02T03:04:05.000006Z"},
                 {0, "1970-01-01T00:00:00.000000Z"},
                 {951782399999999, "2000-02-28T23:59:59.999999Z"}};
    for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
        struct genesis genesis = {.name = "a \"group\" \\ \xc3\xa9",
                                  .created_us = times[i].created_us,
                                  .threshold = {3, 4},
                                  .members = 2,
                                  .state_bytes_max = 1 << 30,
                                  .rules = i == 0 ? RULES_FIRST : RULES_NEWEST};
        (void)snprintf(genesis.member_names[0], sizeof genesis.member_names[0], "first");
        (void)snprintf(genesis.member_names[1], sizeof genesis.member_names[1], "\"second\"");
        genesis.keys[1][31] = 0xab;
        struct text text = {0};
        page_put_genesis(&text, &genesis);
        assert_false(text.failed);
        json_t *json = json_loadb(text.data, text.bytes, JSON_REJECT_DUPLICATES, NULL);
        text_free(&text);
        int version;
        int rules = 0; /* not said of the first */
        json_int_t state_bytes_max;
        const char *name, *created, *threshold, *first, *second, *key;
        /* Strict: whatever else there is would make it fail. */
        assert_int_equal(json_unpack(json, "{s:i, s:s, s:s, s:s, s:I, s:[{s:s, s:s !}, {s:s, s:s !} !], s?i !}",
                                     "credimus", &version, "name", &name, "created", &created, "threshold",
                                     &threshold, "state_bytes_max", &state_bytes_max, "members", "name", &first,
                                     "key", &key, "name", &second, "key", &key, "rules", &rules),
                         0);
        assert_int_equal(version, 1);
        assert_int_equal(rules, i == 0 ? 0 : RULES_NEWEST);
        assert_string_equal(name, genesis.name);
        assert_string_equal(created, times[i].created);
        assert_string_equal(threshold, "3/4");
        assert_int_equal(state_bytes_max, 1 << 30);
        assert_string_equal(first, "first");
        assert_string_equal(second, "\"second\"");
        assert_string_equal(key, "00000000000000000000000000000000000000000000000000000000000000ab");
        json_decref(json);
    }
}

static void page_asked_for_then_every_file_with_its_type_and_the_policy(void **state) {
    (void)state;
    struct client_answer answer = get("/");
    assert_int_equal(answer.code, 200);
    assert_non_null(strstr(answer.text, "Content-Security-Policy: default-src 'none'; script-src 'self'"));
    assert_non_null(strstr(answer.text, "X-Content-Type-Options: nosniff"));
    client_free(&answer);
    for (size_t i = 0; i < page_files_count; i++) {
        char target[128], type[128];
        (void)snprintf(target, sizeof target, "/web/%s", page_files[i].name);
        (void)snprintf(type, sizeof type, "Content-Type: %s\r\n", page_files[i].type);
        answer = get(target);
        assert_int_equal(answer.code, 200);
        assert_non_null(strstr(answer.text, type));
        assert_memory_equal(answer.body, page_files[i].content.data, page_files[i].content.bytes);
        client_free(&answer);
    }
}

static void path_that_is_no_file_of_the_page_then_refused(void **state) {
    (void)state;
    static const char *const targets[] = {
        "/web/",           "/web",        "/web/x.js", "/web/../config.json", "/web/%2e%2e/token",
        "/web/sub/app.js", "/index.html", "//",        "/web/app.js%00"};
    for (size_t i = 0; i < sizeof targets / sizeof targets[0]; i++) {
        struct client_answer answer = get(targets[i]);
        assert_int_equal(answer.code, 404);
        client_free(&answer);
    }
    struct client_answer answer = get("/?x=1");
    assert_int_equal(answer.code, 422);
    client_free(&answer);
    answer = client_request(world_port(world), "POST", "/", "", "{}", 2);
    assert_int_equal(answer.code, 405);
    client_free(&answer);
}

/* The page itself says nothing of the group, so a stranger's name for this machine gets it; the genesis stays behind
 * the rules of all reads. */
static void stranger_then_the_page_but_not_the_genesis(void **state) {
    (void)state;
    static const char page[] = "GET / HTTP/1.1\r\nHost: stranger.example\r\nConnection: close\r\n\r\n";
    static const char genesis[] = "GET /v1/genesis HTTP/1.1\r\nHost: stranger.example\r\nConnection: close\r\n\r\n";
    struct client_answer answer = client_raw(world_port(world), page, sizeof page - 1);
    assert_int_equal(answer.code, 200);
    client_free(&answer);
    answer = client_raw(world_port(world), genesis, sizeof genesis - 1);
    assert_int_equal(answer.code, 403);
    client_free(&answer);
    answer = get("/v1/genesis");
    assert_int_equal(answer.code, 200);
    assert_string_equal(json_string_value(json_object_get(answer.json, "name")), "sensors");
    client_free(&answer);
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(name_of_a_file_then_it_and_another_name_then_none),
        cmocka_unit_test(policy_then_of_markup_alone),
        cmocka_unit_test(every_view_works_after_less_than_200_kB),
        cmocka_unit_test(browser_that_unpacks_then_the_packed_file),
        cmocka_unit_test(genesis_then_as_people_write_it),
        cmocka_unit_test(page_asked_for_then_every_file_with_its_type_and_the_policy),
        cmocka_unit_test(path_that_is_no_file_of_the_page_then_refused),
        cmocka_unit_test(stranger_then_the_page_but_not_the_genesis),
    };
    return cmocka_run_group_tests(tests, fixture_start, fixture_stop);
}
