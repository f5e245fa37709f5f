#include "cmd/cometbft/program.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "home/owner.h"
#include "node/cometbft_terms.h"

enum { PROGRAM_REPLY_BYTES_MAX = 65536, PROGRAM_ANSWER_SECONDS = 2 };

static bool program_is_at(struct slice start, const char *end, char ret_path[PATH_MAX]) {
    char path[PATH_MAX];
    struct stat about;
    if (snprintf(path, sizeof path, "%.*s%s", (int)start.bytes, (const char *)start.data, end) >= PATH_MAX)
        return false;
    owner_name(path);
    return OWNER_CALL(path, stat(path, &about) == 0 && S_ISREG(about.st_mode) && access(path, X_OK) == 0 &&
                                realpath(path, ret_path) != NULL);
}

static bool program_search(char ret_path[PATH_MAX]) {
    const char *home = getenv("HOME");
    for (const char *rest = getenv("PATH"); rest != NULL && *rest != '\0'; rest += strspn(rest, ":")) {
        size_t bytes = strcspn(rest, ":");
        if (program_is_at(slice_of(rest, bytes), "/cometbft", ret_path)) return true;
        rest += bytes;
    }
    return home != NULL && program_is_at(slice_of_text(home), "/go/bin/cometbft", ret_path);
}

int cometbft_program_find(const struct invocation *invocation, char ret_path[PATH_MAX]) {
    const char *named = getenv("COMETBFT");
    bool is_named = named != NULL && *named != '\0';
    if (is_named ? program_is_at(slice_of_text(named), "", ret_path) : program_search(ret_path)) {
        owner_name(ret_path);
        return COMMAND_DONE;
    }
    return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                          "%s; install it with: go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.27",
                          is_named ? "$COMETBFT is not the path of the program cometbft"
                                   : "cometbft is not on the PATH");
}

static size_t program_on_reply(const char *data, size_t size, size_t count, void *context) {
    struct reply *reply = context;
    return reply_append(&reply->text, &reply->bytes, PROGRAM_REPLY_BYTES_MAX, slice_of(data, size * count));
}

static json_t *program_call(const char *rpc, const char *method) {
    char url[CONFIG_SOCKET_BYTES + 64];
    struct reply reply = {0};
    bool is_file = strncmp(rpc, "unix", 4) == 0;
    const char *place = strstr(rpc, "://") + 3;
    CURL *curl = curl_easy_init();
    CHECK(curl != NULL);
    (void)snprintf(url, sizeof url, "http://%s/%s", is_file ? "localhost" : place, method);
    (void)curl_easy_setopt(curl, CURLOPT_URL, url);
    (void)curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, is_file ? place : NULL);
    (void)curl_easy_setopt(curl, CURLOPT_PROXY, "");
    (void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, (long)PROGRAM_ANSWER_SECONDS);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, program_on_reply);
    (void)curl_easy_setopt(curl, CURLOPT_WRITEDATA, &reply);
    json_t *json = curl_easy_perform(curl) == CURLE_OK ? json_loadb(reply.text, reply.bytes, 0, NULL) : NULL;
    curl_easy_cleanup(curl);
    reply_free(&reply);
    return json;
}

struct cometbft_fact cometbft_program_ask(const char *rpc, const char *method, const char *part, const char *field) {
    struct cometbft_fact fact;
    json_t *json = program_call(rpc, method);
    (void)snprintf(fact.text, sizeof fact.text, "%s",
                   reply_text(json_object_get(json_object_get(json, "result"), part), field, ""));
    json_decref(json);
    return fact;
}

long long cometbft_program_peers(const char *rpc) {
    json_t *json = program_call(rpc, "net_info");
    const json_t *result = json_object_get(json, "result");
    long long peers = result != NULL ? (long long)json_array_size(json_object_get(result, "peers")) : -1;
    json_decref(json);
    return peers;
}

bool cometbft_program_serves(const char *rpc, const struct hash *chain) {
    char chain_id[COMETBFT_CHAIN_ID_BYTES];
    struct cometbft_fact network = cometbft_program_ask(rpc, "status", "node_info", "network");
    cometbft_chain_id(chain, chain_id);
    return strcmp(network.text, chain_id) == 0;
}
