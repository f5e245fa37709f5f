/* The ABCI server against requests and responses that CometBFT encoded (tests/oracle/abci.go). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "abci/protobuf.h"
#include "abci/response.h"
#include "abci/server.h"
#include "socket_bed.h"

#define KEY                       "kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk"
#define ADDRESS                   "aaaaaaaaaaaaaaaaaaaa"
#define ROOT                      slice_of_text("root")
#define assert_slice(slice, text) assert_true(slice_equal(slice, slice_of_text(text)))

static struct socket_bed bed;
static struct {
    struct abci_server *server;
    int node;
    bool postpones;
    uint32_t calls;
    uint32_t connections;
    enum status cause;
} app;

static void app_init_chain(struct abci_request request, struct writer *response) {
    struct abci_validator validator;
    assert_slice(request.init_chain.chain_id, "chain");
    assert_true(request.init_chain.initial_height == 1 && request.init_chain.vote_extensions_height == 1);
    assert_int_equal(request.init_chain.block_bytes_max, 22020096);
    assert_true(abci_next_validator(&request.init_chain.validators, &validator) && validator.power == 7);
    assert_slice(validator.key, KEY);
    assert_false(abci_next_validator(&request.init_chain.validators, &validator));
    abci_put_init_chain(response, ROOT);
}

static void app_finalize(struct abci_block block, struct writer *response) {
    struct abci_misbehaviour lie;
    struct slice tx = slice_of_text("");
    assert_true(abci_next_misbehaviour(&block.misbehaviours, &lie) && lie.kind == ABCI_DUPLICATE_VOTE &&
                lie.height == 298);
    assert_slice(lie.address, ADDRESS);
    while (abci_next_tx(&block.txs, &tx)) abci_put_tx_success(response);
    assert_true(tx.bytes == 300 && tx.data[0] == 'x');
    for (uint64_t power = 0; power < 2; power++)
        abci_put_validator_update(response, (struct abci_validator){slice_of_text(KEY), power});
    abci_put_app_hash(response, ROOT);
}

static void app_block(enum abci_method method, struct abci_block block, struct writer *response) {
    char long_tx[300];
    memset(long_tx, 'x', sizeof long_tx);
    assert_int_equal(block.height, 300);
    if (method == ABCI_FINALIZE_BLOCK) app_finalize(block, response);
    if (method == ABCI_PROCESS_PROPOSAL) abci_put_verdict(response, block.txs.count != 3);
    if (method != ABCI_PREPARE_PROPOSAL) return;
    assert_int_equal(block.tx_bytes_max, 1 << 20);
    abci_put_payload(response, slice_of_text("first"));
    abci_put_payload(response, slice_of(NULL, 0));
    abci_put_payload(response, slice_of(long_tx, sizeof long_tx));
}

static void app_snapshots(const struct abci_request *request, struct writer *response) {
    const struct abci_snapshot *offered = &request->offer_snapshot;
    if (request->method == ABCI_LIST_SNAPSHOTS) {
        abci_put_snapshot(response, &(struct abci_snapshot){300, 1, 2, ROOT, slice_of_text("about")});
    } else if (request->method == ABCI_OFFER_SNAPSHOT) {
        assert_true(offered->height == 300 && offered->format == 1 && offered->chunk_count == 2);
        assert_slice(offered->hash, "root");
        assert_slice(offered->metadata, "about");
        abci_put_offer_result(response, false);
    } else if (request->method == ABCI_LOAD_SNAPSHOT_CHUNK) {
        assert_true(request->load_chunk.height == 300 && request->load_chunk.format == 1 &&
                    request->load_chunk.index == 2);
        abci_put_payload(response, ROOT);
    } else {
        assert_slice(request->apply_chunk.chunk, "root");
        abci_put_chunk_result(response, request->apply_chunk.index != 200);
    }
}

static enum abci_outcome app_info(const struct abci_request *request, struct writer *response) {
    if (!slice_equal(request->info.abci_version, slice_of_text("2.0.0"))) {
        writer_put_text(response, "too old");
        return ABCI_REFUSED;
    }
    assert_slice(request->info.version, "0.38.17");
    abci_put_info(response, "1.2", 1, 300, ROOT);
    return ABCI_ANSWERED;
}

static enum abci_outcome app_on_request(void *context, const struct abci_request *request, struct writer *response) {
    (void)context;
    app.calls++;
    if (app.postpones) return ABCI_POSTPONED;
    switch (request->method) {
    case ABCI_INFO: return app_info(request, response);
    case ABCI_INIT_CHAIN: app_init_chain(*request, response); break;
    case ABCI_QUERY: assert_slice(request->query.path, "/p2p"); break;
    case ABCI_EXTEND_VOTE: abci_put_payload(response, ROOT); break;
    case ABCI_COMMIT: abci_put_retain_height(response, 300); break;
    case ABCI_CHECK_TX:
        assert_slice(request->check_tx.tx, "first");
        abci_put_status(response, STATUS_TRUNCATED);
        break;
    case ABCI_VERIFY_VOTE_EXTENSION:
        assert_slice(request->verify_vote.address, ADDRESS);
        abci_put_verdict(response, slice_equal(request->verify_vote.extension, ROOT));
        break;
    default:
        if (request->method < ABCI_PREPARE_PROPOSAL)
            app_snapshots(request, response);
        else
            app_block(request->method, request->block, response);
    }
    return ABCI_ANSWERED;
}

static void app_on_connections(void *context, uint32_t count, enum status cause) {
    (void)context;
    app.connections = count;
    app.cause = cause;
}

static const struct abci_server_host app_host = {NULL, app_on_request, app_on_connections};

static int app_connect(void) {
    int node = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
    assert_int_equal(connect(node, &bed.address.any, bed.address.bytes), 0);
    socket_bed_turn(&bed);
    return node;
}

/* Every test starts over the socket file that a killed member left. */
static int app_setup(void **state) {
    (void)state;
    memset(&app, 0, sizeof app);
    socket_bed_open(&bed);
    (void)close(socket_bed_bind(&bed));
    assert_int_equal(abci_server_open(&bed.loop, bed.text, &app_host, &app.server, NULL, 0), STATUS_OK);
    app.node = app_connect();
    return 0;
}

static int app_teardown(void **state) {
    (void)state;
    abci_server_close(app.server);
    (void)close(app.node);
    return socket_bed_close(&bed);
}

/* One half of a vector, valid until the next call. */
static struct slice app_vector(const char *name, bool response) {
    static uint8_t bytes[1024];
    char path[32];
    uint64_t length = 0;
    (void)snprintf(path, sizeof path, "%s.bin", name);
    FILE *file = fopen(path, "rb");
    assert_non_null(file);
    struct reader reader = {bytes, fread(bytes, 1, sizeof bytes, file)};
    (void)fclose(file);
    assert_int_equal(protobuf_read_varint(&reader, &length), STATUS_OK);
    const uint8_t *middle = reader.data + length;
    return response ? slice_of(middle, reader.bytes - length) : slice_of(bytes, (size_t)(middle - bytes));
}

/* Byte by byte, so that every place where a request can be cut is tried. */
static void app_send(const char *name) {
    struct slice request = app_vector(name, false);
    for (size_t i = 0; i < request.bytes; i++) {
        assert_int_equal(write(app.node, request.data + i, 1), 1);
        socket_bed_turn(&bed);
    }
}

static void app_expect(const char *name) {
    uint8_t got[1024];
    struct slice response = app_vector(name, true);
    socket_bed_turn(&bed);
    assert_int_equal(read(app.node, got, response.bytes), response.bytes);
    assert_memory_equal(got, response.data, response.bytes);
}

static void app_expect_silence(void) { assert_int_equal(read(app.node, &(char){0}, 1), -1); }

static void every_abci_method_is_answered_as_cometbft_would_encode_it(void **state) {
    static const char *const names[] = {"echo",    "flush",   "info",   "init_chain", "query",    "check_tx",
                                        "prepare", "process", "extend", "verify",     "finalize", "commit",
                                        "list",    "offer",   "load",   "apply"};
    (void)state;
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        app_send(names[i]);
        abci_server_release(app.server);
        app_expect(names[i]);
    }
}

static void abci_response_waits_for_its_release_and_holds_up_the_flush(void **state) {
    (void)state;
    app_send("flush");
    app_expect("flush");
    app_send("commit");
    app_send("flush");
    app_expect_silence();
    abci_server_release(app.server);
    app_send("info");
    app_expect("commit");
    app_expect("flush");
    app_expect_silence();
}

static void postponed_abci_request_comes_again_before_the_next(void **state) {
    (void)state;
    app.postpones = true;
    app_send("finalize");
    app_send("commit");
    abci_server_release(app.server);
    app_expect_silence();
    assert_int_equal(app.calls, 1);
    app.postpones = false;
    abci_server_resume(app.server);
    abci_server_release(app.server);
    app_expect("finalize");
    app_expect("commit");
}

static void nothing_after_an_abci_exception_is_executed(void **state) {
    (void)state;
    app_send("exception");
    app_send("commit");
    abci_server_release(app.server);
    app_expect("exception");
    assert_true(app.calls == 1 && app.connections == 0);
}

static void oversized_abci_request_is_refused_at_its_length(void **state) {
    char said[256] = "";
    (void)state;
    assert_int_equal(write(app.node, "\x81\x80\x80\x34", 4), 4);
    socket_bed_turn(&bed);
    assert_true(read(app.node, said, sizeof said - 1) > 0);
    assert_non_null(strstr(said, status_text(STATUS_TOO_LARGE)));
    assert_true(app.cause == STATUS_TOO_LARGE && app.connections == 0);
}

static void node_that_does_not_read_is_slowed_and_loses_nothing(void **state) {
    enum { REQUESTS = 8000 };
    static uint8_t got[1 << 16];
    size_t left = REQUESTS * app_vector("prepare", true).bytes;
    struct slice request = app_vector("prepare", false);
    (void)state;
    for (int i = 0; i < REQUESTS; i++) {
        assert_int_equal(write(app.node, request.data, request.bytes), request.bytes);
        socket_bed_turn(&bed);
    }
    assert_in_range(app.calls, 1, REQUESTS / 2);
    while (left > 0) {
        abci_server_release(app.server);
        ssize_t bytes = read(app.node, got, sizeof got);
        assert_true(bytes > 0);
        left -= (size_t)bytes;
        socket_bed_turn(&bed);
    }
    assert_int_equal(app.calls, REQUESTS);
}

static void abci_socket_is_private_bounded_and_not_taken_over(void **state) {
    int more[ABCI_CONNECTIONS_MAX];
    struct abci_server *second;
    struct stat file;
    (void)state;
    assert_int_equal(abci_server_open(&bed.loop, bed.text, &app_host, &second, NULL, 0), STATUS_UNAVAILABLE);
    socket_bed_turn(&bed);
    assert_true(stat(bed.address.file.sun_path, &file) == 0 && (file.st_mode & 0777) == 0600);
    for (int i = 0; i < ABCI_CONNECTIONS_MAX; i++) more[i] = app_connect();
    assert_int_equal(app.connections, ABCI_CONNECTIONS_MAX);
    assert_int_equal(read(more[ABCI_CONNECTIONS_MAX - 1], &(char){0}, 1), 0);
    for (int i = 0; i < ABCI_CONNECTIONS_MAX; i++) (void)close(more[i]);
    socket_bed_turn(&bed);
    assert_int_equal(app.connections, 1);
}

#define APP_TEST(name) cmocka_unit_test_setup_teardown(name, app_setup, app_teardown)

int main(void) {
    const struct CMUnitTest tests[] = {
        APP_TEST(every_abci_method_is_answered_as_cometbft_would_encode_it),
        APP_TEST(abci_response_waits_for_its_release_and_holds_up_the_flush),
        APP_TEST(postponed_abci_request_comes_again_before_the_next),
        APP_TEST(nothing_after_an_abci_exception_is_executed),
        APP_TEST(oversized_abci_request_is_refused_at_its_length),
        APP_TEST(node_that_does_not_read_is_slowed_and_loses_nothing),
        APP_TEST(abci_socket_is_private_bounded_and_not_taken_over),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
