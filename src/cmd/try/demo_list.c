/* The demo's chapters on a group's list: from the members' files, past two liars, to a certificate that is checked offline. */
#include <stdio.h>
#include <string.h>

#include "cmd/try/demo.h"
#include "cmd/try/testnet.h"
#include "wire/terms.h"

#define LIST_LIES      "lies.txt"
#define LIST_SHORTENED "shortened.cert"
#define LIST_SHIELDED  "198.51.100.77"
#define LIST_PHISHING  "login-harbor.example"
#define LIST_DOUBTED   "ads.example"

enum { LIST_READER = 3 };

static const struct {
    const char *member;
    const char *file;
    const char *text;
} demo_lists[] = {
    {"m2", "plain.txt", "# seen today\nlogin-harbor[.]example\n" LIST_SHIELDED "\n" DEMO_SCANNER "\n"},
    {"m3", "adblock.txt", "! phishing\n||" LIST_PHISHING "^\n||" LIST_SHIELDED "^\n"},
    {"m4", "mixed.txt", "0.0.0.0 " LIST_PHISHING "\n0.0.0.0 " LIST_DOUBTED "\n" LIST_SHIELDED "\n"},
    {"m5", "scans.json", "[\"" LIST_SHIELDED "\", \"" DEMO_SCANNER "\"]\n"},
    {"m6", "honeypot.csv", "first_seen,indicator\n2026-03-01," LIST_SHIELDED "\n2026-03-02," DEMO_SCANNER "\n"},
    {"m7", "ipset.txt", "create bad hash:net\nadd bad " LIST_SHIELDED "\n"},
};

/* What the story expects of a subject, once all reports have arrived. */
struct demo_entry {
    const char *subject;
    long long witnesses;
    long long objectors;
    bool is_listed;
};

static bool list_has_all_reports(struct demo *demo) {
    json_t *finding = demo_look_up(demo, LIST_READER, demo->entry->subject);
    bool has_all = finding != NULL && reply_whole(finding, "witnesses") == demo->entry->witnesses &&
                   reply_whole(finding, "objectors") == demo->entry->objectors;
    json_decref(finding);
    return has_all;
}

static void list_print_members(const char *before, const json_t *members) {
    for (size_t i = 0; i < json_array_size(members); i++)
        (void)printf("%s %s", i == 0 ? before : "", reply_text(json_array_get(members, i), "name", "?"));
}

static int list_print_entry(struct demo *demo, struct demo_entry entry) {
    demo->entry = &entry;
    int code = demo_wait(demo, "all reports have arrived", list_has_all_reports);
    demo->entry = NULL;
    if (code != COMMAND_DONE) return code;
    json_t *finding = demo_look_up(demo, LIST_READER, entry.subject);
    bool is_listed = demo_is_listed(finding);
    (void)printf("    %-22s%-12s", entry.subject, is_listed ? "listed" : "not listed");
    list_print_members("reported by", json_object_get(finding, "witnessed_by"));
    list_print_members("; objections from", json_object_get(finding, "objected_by"));
    (void)putchar('\n');
    json_decref(finding);
    if (is_listed == entry.is_listed) return COMMAND_DONE;
    return demo_fail(demo, "%s should %sbe listed", entry.subject, entry.is_listed ? "" : "not ");
}

static int list_import_all(struct demo *demo) {
    int code = COMMAND_DONE;
    for (size_t i = 0; i < sizeof demo_lists / sizeof demo_lists[0] && code == COMMAND_DONE; i++) {
        const char *const words[DEMO_ARGUMENTS_MAX] = {"import", demo_lists[i].member, demo_lists[i].file, "--source",
                                                       "daily"};
        code = demo_write_file(demo, demo_lists[i].file, slice_of_text(demo_lists[i].text));
        if (code == COMMAND_DONE) code = demo_run_unseen(demo, COMMAND_DONE, words);
    }
    return code;
}

static bool list_is_certified(struct demo *demo) {
    json_t *status = demo_status(demo, LIST_READER);
    bool is_certified = status != NULL && reply_whole(status, "final_height") == reply_whole(status, "height");
    json_decref(status);
    return is_certified;
}

/* Saves the list's certificate. Release the reply with reply_free, whatever this returns. */
static int list_fetch(struct demo *demo, struct reply *reply) {
    int code = demo_wait(demo, "the list is certified", list_is_certified);
    if (code == COMMAND_DONE)
        code = demo_call(demo, LIST_READER, "/v1/topics/" TOPIC_THREATS "/certificate", NULL, reply);
    return code == COMMAND_DONE ? demo_write_file(demo, DEMO_LIST, slice_of(reply->text, reply->bytes)) : code;
}

static int list_frame(struct demo *demo, const char *member) {
    return demo_run_unseen(demo, COMMAND_DONE, DEMO_WORDS("import", member, LIST_LIES, "--source", "daily"));
}

int demo_tell_lists(struct demo *demo) {
    demo_say("Six import their lists of attackers, and the liars accuse a bank. An entry takes three members:");
    int code = list_import_all(demo);
    if (code == COMMAND_DONE) code = demo_write_file(demo, LIST_LIES, slice_of_text(DEMO_FRAMED "\n"));
    if (code == COMMAND_DONE) code = list_frame(demo, "m0");
    if (code == COMMAND_DONE) code = list_frame(demo, "m1");
    if (code == COMMAND_DONE) code = list_print_entry(demo, (struct demo_entry){DEMO_SCANNER, 3, 0, true});
    if (code == COMMAND_DONE) code = list_print_entry(demo, (struct demo_entry){DEMO_FRAMED, 2, 0, false});
    if (code == COMMAND_DONE) code = list_print_entry(demo, (struct demo_entry){LIST_DOUBTED, 1, 0, false});
    struct reply reply = {0};
    if (code == COMMAND_DONE) code = list_fetch(demo, &reply);
    reply_free(&reply);
    return code;
}

static int list_shield(struct demo *demo, const char *member) {
    return demo_run_unseen(demo, COMMAND_DONE, DEMO_WORDS("unblock", member, LIST_SHIELDED));
}

static int list_insist(struct demo *demo, const char *member) {
    return demo_run_unseen(demo, COMMAND_DONE,
                           DEMO_WORDS("tell", member, LIST_SHIELDED, "--topic=threats", "--by-hand",
                                      "--observation=checked", "--probability=0.9", "--ack=final"));
}

int demo_tell_liars(struct demo *demo) {
    demo_say("m0 and m1 both object to the listing of " LIST_SHIELDED ", which is theirs.");
    int code = list_shield(demo, "m0");
    if (code == COMMAND_DONE) code = list_shield(demo, "m1");
    if (code == COMMAND_DONE) code = list_insist(demo, "m2");
    if (code == COMMAND_DONE) code = list_insist(demo, "m3");
    if (code == COMMAND_DONE) code = list_insist(demo, "m4");
    if (code == COMMAND_DONE) code = list_print_entry(demo, (struct demo_entry){LIST_SHIELDED, 6, 2, true});
    if (code != COMMAND_DONE) return code;
    demo_say("The list is as it was. Two members can add nothing, and three have overruled their objections by hand. "
             "Until then liars hold an entry back, but only under their own names, and at most 256 each.");
    return COMMAND_DONE;
}

/* Takes the line with LIST_SHIELDED out of the certificate. */
static int list_write_shortened(struct demo *demo, struct reply *reply) {
    char *start = strstr(reply->text, LIST_SHIELDED "\t");
    if (start == NULL || strstr(reply->text, DEMO_FRAMED) != NULL)
        return demo_fail(demo, "the list should have " LIST_SHIELDED " and not " DEMO_FRAMED);
    const char *end = start + strcspn(start, "\n");
    while (start > reply->text && *start != '\n') start--;
    memmove(start, end, strlen(end) + 1);
    return demo_write_file(demo, LIST_SHORTENED, slice_of_text(reply->text));
}

static int list_verify(struct demo *demo, const char *file, int expected) {
    return demo_run(demo, expected, DEMO_WORDS("verify", file, "--genesis", GENESIS_FILE, "--format", "list"));
}

int demo_tell_forgery(struct demo *demo) {
    struct reply reply = {0};
    int code = list_fetch(demo, &reply);
    if (code == COMMAND_DONE) code = list_write_shortened(demo, &reply);
    reply_free(&reply);
    if (code != COMMAND_DONE) return code;
    demo_say("The members sign the whole list. Checking it takes only their public keys, in " GENESIS_FILE ".");
    code = list_verify(demo, DEMO_LIST, COMMAND_DONE);
    if (code != COMMAND_DONE) return code;
    demo_say("The liars pass on a copy without " LIST_SHIELDED ".");
    return list_verify(demo, LIST_SHORTENED, COMMAND_REFUSED);
}
