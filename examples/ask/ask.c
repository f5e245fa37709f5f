/* One organisation's part in a question: it asks, submits its evidence, and verifies what the group then believes.
 *
 *     cc ask.c $(pkg-config --cflags --libs credimus libcurl)
 *     ./a.out URL TOKEN_FILE genesis.json LOG_LIKELIHOOD_RATIO */
#include <credimus/evidence.h>
#include <credimus/verify.h>
#include <curl/curl.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char token[256], json[1 << 18], reply[1 << 20];
static uint8_t item[CREDIMUS_ITEM_SIZE], genesis[CREDIMUS_GENESIS_SIZE], scratch[CREDIMUS_SCRATCH_SIZE];

static size_t pump_read(const char *path, char *to, size_t capacity) {
    FILE *file = fopen(path, "rb");
    if (file == NULL) err(1, "%s", path);
    size_t size = fread(to, 1, capacity - 1, file);
    (void)fclose(file);
    return size;
}

static void pump_check(int reason, const char *what) {
    if (reason != 0) errx(1, "%s: %s", what, credimus_verify_text(reason));
}

/* Posts `size` bytes of `item`, or gets the path if that is 0. Returns the size of `reply`. */
static size_t pump_request(const char *member, const char *path, size_t size) {
    char url[1024];
    long status = 0;
    CURL *curl = curl_easy_init();
    struct curl_slist *type = curl_slist_append(NULL, "Content-Type: application/cbor-seq");
    FILE *to = fmemopen(memset(reply, 0, sizeof reply), sizeof reply - 1, "w");
    if (curl == NULL || type == NULL || to == NULL) errx(1, "out of memory");
    (void)snprintf(url, sizeof url, "%s%s", member, path);
    curl_easy_setopt(curl, CURLOPT_URL, url);
    curl_easy_setopt(curl, CURLOPT_HTTPAUTH, CURLAUTH_BEARER);
    curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, token);
    curl_easy_setopt(curl, CURLOPT_HTTPHEADER, type);
    curl_easy_setopt(curl, CURLOPT_WRITEDATA, to);
    curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE, (long)size);
    if (size > 0) curl_easy_setopt(curl, CURLOPT_POSTFIELDS, item);
    CURLcode failure = curl_easy_perform(curl);
    curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    size = (size_t)ftell(to);
    (void)fclose(to);
    curl_slist_free_all(type);
    curl_easy_cleanup(curl);
    if (failure != CURLE_OK) errx(1, "%s: %s", url, curl_easy_strerror(failure));
    if (status != 200 && status != 201) errx(1, "%s: %ld %s", url, status, reply);
    return size;
}

int main(int count, char **words) {
    static const char *const hypotheses[] = {"worn", "sound"};
    const struct credimus_ask ask = {
        .title = "Is pump 3 worn?", .hypotheses = hypotheses, .hypotheses_count = 2, .mode = CREDIMUS_MEDIAN};
    const struct credimus_ask_options options = {.subject = "pump 3", .waits_for_all = 1};
    char id[2 * CREDIMUS_QUESTION_SIZE + 1], path[64];
    const char *fault;
    size_t size, genesis_size;
    int64_t ratio;
    if (count != 5) errx(2, "usage: %s URL TOKEN_FILE genesis.json LOG_LIKELIHOOD_RATIO", words[0]);
    (void)pump_read(words[2], token, sizeof token);
    token[strcspn(token, "\r\n")] = '\0';
    size = pump_read(words[3], json, sizeof json);
    pump_check(credimus_genesis_read(json, size, genesis, sizeof genesis, &genesis_size), words[3]);
    pump_check(credimus_nats(words[4], &ratio), words[4]);

    /* All who ask about the same subject get the same question. */
    if (credimus_ask_encode_with(&ask, &options, item, sizeof item, &size, &fault) != 0) errx(1, "%s", fault);
    (void)pump_request(words[1], "/v1/questions", size);
    if (sscanf(reply, "{\"question\": \"%32[0-9a-f]", id) != 1 || strlen(id) != 32)
        errx(1, "no question in %s", reply);

    struct credimus_tell tell = {.observation = "vibration", .loglik = &ratio, .loglik_count = 1};
    for (size_t i = 0; i < CREDIMUS_QUESTION_SIZE; i++)
        tell.question[i] = (uint8_t)strtoul((char[]){id[2 * i], id[2 * i + 1], '\0'}, NULL, 16);
    pump_check(credimus_tell_encode(&tell, item, sizeof item, &size), "the evidence");
    (void)pump_request(words[1], "/v1/evidence?ack=final", size);

    const struct credimus_demand demand = {.subject = options.subject, .question = tell.question};
    static struct credimus_claim claim;
    static struct credimus_promise promise;
    (void)snprintf(path, sizeof path, "/v1/certificates/%s", id);
    size = pump_request(words[1], path, 0);
    if (credimus_judge_promise((uint8_t *)reply, size, genesis, genesis_size, NULL, 0, &demand, scratch,
                               sizeof scratch, &claim, &promise, &fault) != CREDIMUS_HOLDS)
        errx(1, "the certificate: %s", fault);
    if (claim.belief.verdict.status == CREDIMUS_DECIDED)
        printf("decided: %s. %s\n", claim.belief.verdict.outcome, promise.text);
    else
        printf("no verdict: %u of %u have reported\n", promise.totals_count, promise.members);
    return 0;
}
