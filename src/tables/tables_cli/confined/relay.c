/* Stands in for the member and its directory in a confined child (tables_cli/confined/relay.h). */
#include "tables_cli/confined/relay.h"

#include <errno.h>
#include <fcntl.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/check.h"
#include "tables_cli/confined/broker.h"

/* The member. */

static struct node_config relay_config; /* without a token, and empty for a URL */

static enum status relay_take_reply(struct channel_frame *answer, struct reply *ret_reply,
                                    struct config_detail *ret_detail) {
    struct reader reader = channel_reader(answer);
    uint16_t status;
    const char *text;
    MUST(reader_u16(&reader, &status));
    MUST(channel_take_text(&reader, &text));
    if (status == 0) {
        config_detail_set(ret_detail, "%s", text);
        free(answer->data);
        return STATUS_UNAVAILABLE;
    }
    *ret_reply = (struct reply){.status = status, .text = answer->data, .bytes = reader.bytes};
    (void)snprintf(ret_reply->stale_since, sizeof ret_reply->stale_since, "%s", text);
    memmove(answer->data, reader.data, reader.bytes + 1);
    return STATUS_OK;
}

static enum status relay_call(const struct client_request *request, struct reply *ret_reply,
                              struct config_detail *ret_detail) {
    const char *type = request->content_type != NULL ? request->content_type : "";
    size_t capacity = strlen(request->path) + strlen(type) + 8;
    struct writer head = writer_of(malloc(capacity), capacity);
    CHECK(head.data != NULL);
    writer_put_u16(&head, (uint16_t)request->timeout_seconds);
    writer_put_u8(&head, request->progress != NULL);
    writer_put_u8(&head, request->body.data != NULL);
    writer_put(&head, request->path, strlen(request->path) + 1);
    writer_put(&head, type, strlen(type) + 1);
    confined_tell(CONFINED_CALL, writer_slice(&head), request->body);
    free(head.data);
    for (;;) {
        struct channel_frame frame = confined_hear();
        if (frame.kind == CONFINED_ANSWER) return relay_take_reply(&frame, ret_reply, ret_detail);
        struct reader reader = channel_reader(&frame);
        uint64_t sent, total;
        MUST(reader_u64(&reader, &sent));
        MUST(reader_u64(&reader, &total));
        if (request->progress != NULL) request->progress(request->progress_context, sent, total);
        free(frame.data);
    }
}

static int relay_open_member(const struct invocation *invocation, bool writes, struct client **ret_client) {
    uint8_t byte = writes;
    int code = confined_ask(CONFINED_MEMBER, slice_of(&byte, 1));
    if (code == COMMAND_DONE)
        *ret_client = client_relayed(invocation, invocation->arguments[0],
                                     relay_config.directory[0] != '\0' ? &relay_config : NULL, relay_call);
    return code;
}

/* Asks for a byte and a text. */
static bool relay_ask_text(enum confined_kind kind, struct slice body, char *ret_text, size_t capacity) {
    confined_tell(kind, slice_of(NULL, 0), body);
    struct channel_frame answer = confined_hear();
    bool is_good = answer.data[0] != 0;
    (void)snprintf(ret_text, capacity, "%s", answer.data + 1);
    free(answer.data);
    return is_good;
}

bool broker_probe(struct config_detail *ret_detail) {
    return relay_ask_text(CONFINED_PROBE, slice_of(NULL, 0), ret_detail->text, sizeof ret_detail->text);
}

/* imports.db. SQLite opens nothing else, and only removes the journal. */

static bool relay_find_past(const struct hash *chain, uint32_t member, char ret_path[PAST_PATH_BYTES]) {
    uint8_t bytes[HASH_BYTES + sizeof member];
    struct writer writer = writer_of(bytes, sizeof bytes);
    writer_put(&writer, chain->bytes, HASH_BYTES);
    writer_put_u32(&writer, member);
    return relay_ask_text(CONFINED_PAST_PATH, writer_slice(&writer), ret_path, PAST_PATH_BYTES);
}

static bool relay_is_journal(const char *path) {
    size_t bytes = strlen(path), ending = strlen(RELAY_JOURNAL_ENDING);
    return bytes > ending && strcmp(path + bytes - ending, RELAY_JOURNAL_ENDING) == 0;
}

static int relay_open_file(const char *path, int flags, int mode) {
    uint8_t request[] = {relay_is_journal(path), (flags & O_CREAT) != 0};
    (void)mode;
    if (!request[0] && (flags & O_ACCMODE) == O_RDONLY) return open(path, O_RDONLY | O_CLOEXEC);
    confined_tell(CONFINED_PAST_OPEN, slice_of(NULL, 0), slice_of(request, sizeof request));
    struct channel_frame answer = confined_hear();
    int error = (uint8_t)answer.data[0];
    free(answer.data);
    errno = error;
    return answer.file;
}

static int relay_remove_file(const char *path) {
    errno = relay_is_journal(path) ? confined_ask(CONFINED_PAST_REMOVE, slice_of(NULL, 0)) : EPERM;
    return errno == 0 ? 0 : -1;
}

void relay_install(const struct invocation *invocation) {
    struct config_detail detail;
    (void)sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0); /* else each of its allocations takes a lock */
    sqlite3_vfs *files = sqlite3_vfs_find(NULL);
    MUST(files->xSetSystemCall(files, "open", (sqlite3_syscall_ptr)relay_open_file));
    MUST(files->xSetSystemCall(files, "unlink", (sqlite3_syscall_ptr)relay_remove_file));
    past_delegate(relay_find_past);
    client_delegate(relay_open_member);
    /* What is wrong with the directory, the parent says when it is asked for the member. */
    if (client_is_url(invocation->arguments[0]) ||
        node_config_load_public(invocation->arguments[0], &relay_config, &detail) != STATUS_OK)
        relay_config.directory[0] = '\0';
}
