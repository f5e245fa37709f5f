/* The demo's chapter on block lists: from the members' files to a list that is verified offline. */
#include <stdio.h>
#include <string.h>

#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "wire/terms.h"

#define LIST_CERTIFICATE "list.cert"
#define LIST_SHORTENED   "shortened.cert"
#define LIST_FRAMED      "bank.example"
#define LIST_DROPPED     "203.0.113.9"

/* m1 lies, and m2 has made the same mistake. m0 has no weight by now. */
static const struct {
    const char *member;
    const char *file;
    const char *text;
} demo_lists[] = {
    {"m1", "lies.txt", LIST_FRAMED "\n"},
    {"m2", "plain.txt", "# seen today\nlogin-harbor[.]example\n198.51.100.77\n" LIST_DROPPED "\n" LIST_FRAMED "\n"},
    {"m4", "hosts.txt", "0.0.0.0 login-harbor.example\n0.0.0.0 ads.example\n"},
    {"m5", "scans.json", "[\"198.51.100.77\", \"" LIST_DROPPED "\", \"192.0.2.44\"]\n"},
    {"m3", "adblock.txt", "! phishing\n||login-harbor.example^\n||198.51.100.77^\n||" LIST_DROPPED "^\n"},
};
/* It imports last, so it knows all the rest. */
enum { LIST_READER = 3 };

static int demo_import_lists(struct demo *demo) {
    int code = COMMAND_DONE;
    for (size_t i = 0; i < sizeof demo_lists / sizeof demo_lists[0] && code == COMMAND_DONE; i++) {
        const char *const words[DEMO_ARGUMENTS_MAX] = {
            "import", demo_lists[i].member, demo_lists[i].file, "--ask", "--source", "daily", "--replace"};
        code = demo_write_file(demo, demo_lists[i].file, slice_of_text(demo_lists[i].text));
        if (code == COMMAND_DONE) code = demo_run(demo, COMMAND_DONE, words);
    }
    return code;
}

static bool demo_list_is_certified(struct demo *demo) {
    json_t *status = demo_try(demo, LIST_READER, "/v1/status", NULL);
    bool is_certified = status != NULL && reply_whole(status, "final_height") == reply_whole(status, "height");
    json_decref(status);
    return is_certified;
}

/* Takes the line with LIST_DROPPED out of the certificate. */
static int demo_write_shortened(struct demo *demo, struct reply *reply) {
    char *start = strstr(reply->text, LIST_DROPPED "\t");
    if (start == NULL || strstr(reply->text, LIST_FRAMED) != NULL)
        return demo_fail(demo, "the list should have " LIST_DROPPED " and not " LIST_FRAMED);
    const char *end = start + strcspn(start, "\n");
    while (start > reply->text && *start != '\n') start--;
    memmove(start, end, strlen(end) + 1);
    return demo_write_file(demo, LIST_SHORTENED, slice_of_text(reply->text));
}

static int demo_fetch_list(struct demo *demo) {
    struct reply reply;
    int code = demo_wait(demo, "the list is certified", demo_list_is_certified);
    if (code == COMMAND_DONE)
        code = demo_call(demo, LIST_READER, "/v1/topics/" TOPIC_THREATS "/certificate", NULL, &reply);
    if (code != COMMAND_DONE) return code;
    code = demo_write_file(demo, LIST_CERTIFICATE, slice_of(reply.text, reply.bytes));
    if (code == COMMAND_DONE) code = demo_write_shortened(demo, &reply);
    reply_free(&reply);
    return code;
}

static int demo_verify_list(struct demo *demo, const char *file, int expected) {
    return demo_run(
        demo, expected,
        (const char *const[DEMO_ARGUMENTS_MAX]){"verify", file, "--genesis", GENESIS_FILE, "--format", "list"});
}

int demo_tell_list(struct demo *demo) {
    demo_say("Five members import their block lists, in the formats that they have. "
             "m1 wants " LIST_FRAMED " blocked, and m2 lists it by mistake.");
    int code = demo_import_lists(demo);
    if (code == COMMAND_DONE) code = demo_fetch_list(demo);
    if (code != COMMAND_DONE) return code;
    demo_say("m%d hands out one certificate for the whole list. It is checked offline, and printed only if it holds.",
             LIST_READER);
    code = demo_verify_list(demo, LIST_CERTIFICATE, COMMAND_DONE);
    if (code != COMMAND_DONE) return code;
    demo_say("An entry takes three members, so " LIST_FRAMED " is not there. "
             "With --format nft, rpz, hosts or suricata, a firewall or resolver can load the list. "
             "Nobody can add to it or leave anything out; here is a copy without " LIST_DROPPED ".");
    return demo_verify_list(demo, LIST_SHORTENED, COMMAND_REFUSED);
}
