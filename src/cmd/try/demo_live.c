/* The demo's chapter on the live path: from what three hosts see to a packet that a fourth one's firewall drops. */
#include <stdio.h>
#include <string.h>

#include "cmd/try/demo_host.h"
#include "cmd/try/testnet.h"

#define LIVE_ATTACKER "203.0.113.66"
#define LIVE_TOKEN    "token"
#define LIVE_FILE     "block.txt"

enum { LIVE_SOURCE = 5 };

static bool live_file_has(const struct demo *demo, const char *address) {
    char path[CONFIG_PATH_BYTES], line[128];
    bool has = false;
    FILE *file = config_path(demo->directory, LIVE_FILE, path, sizeof path) == STATUS_OK ? fopen(path, "re") : NULL;
    if (file == NULL) return false;
    while (!has && fgets(line, sizeof line, file) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        has = strcmp(line, address) == 0;
    }
    (void)fclose(file);
    return has;
}

static bool live_blocks(const struct demo *demo, const char *address) {
    return demo->host->failure[0] == '\0' ? !demo_host_lets_in(demo->host, address) : live_file_has(demo, address);
}

static bool live_blocks_attacker(struct demo *demo) { return live_blocks(demo, LIVE_ATTACKER); }

/* Until the follower blocks the list and its member has both reports, a packet that arrives proves nothing. */
static bool live_knows_two_reports(struct demo *demo) {
    json_t *finding = demo_look_up(demo, LIVE_SOURCE, LIVE_ATTACKER);
    bool knows = reply_whole(finding, "witnesses") == 2;
    json_decref(finding);
    return knows && live_blocks(demo, DEMO_SCANNER);
}

static int live_follow(struct demo *demo, uint16_t port, bool has_host) {
    char source[64];
    (void)snprintf(source, sizeof source, "http://127.0.0.1:%u," LIVE_TOKEN, port);
    demo_say("A firewall%s follows the list, and checks every change.",
             has_host ? ", here in a network namespace of its own," : "");
    int code = demo_run_unseen(demo, COMMAND_DONE,
                               DEMO_WORDS("token", "add", "m5", "firewall", "--role", "list", "-o", LIVE_TOKEN));
    if (code != COMMAND_DONE) return code;
    return demo_host_start(demo, demo->host,
                           DEMO_WORDS("follow", source, "--genesis", GENESIS_FILE, "--state", DEMO_FOLLOWER_FOLDER,
                                      has_host ? "--nftables" : "-o", has_host ? NULL : LIVE_FILE));
}

static int live_attack(struct demo *demo, bool has_host) {
    int code = demo_run_unseen(demo, COMMAND_DONE, DEMO_WORDS("report", "m2", LIVE_ATTACKER));
    if (code == COMMAND_DONE) code = demo_run_unseen(demo, COMMAND_DONE, DEMO_WORDS("report", "m3", LIVE_ATTACKER));
    if (code == COMMAND_DONE) code = demo_wait(demo, "the follower has the list", live_knows_two_reports);
    if (code != COMMAND_DONE) return code;
    if (live_blocks_attacker(demo)) return demo_fail(demo, "two reports should not have blocked anything");
    demo_say("Servers of m2 and m3 see " LIVE_ATTACKER " guess passwords, and report it, as fail2ban would. "
             "Two could be lying%s. Then a server of m4 sees it too.",
             has_host ? ", so a packet from there still arrives" : "");
    code = demo_run_unseen(demo, COMMAND_DONE, DEMO_WORDS("report", "m4", LIVE_ATTACKER));
    if (code != COMMAND_DONE) return code;
    return demo_wait(demo, "the follower blocks the attacker", live_blocks_attacker);
}

int demo_tell_live(struct demo *demo) {
    struct demo_host host;
    uint16_t port = (uint16_t)(demo->base_port + TESTNET_API_PORT_OFFSET + LIVE_SOURCE);
    demo_host_open(demo, &host, port);
    demo->host = &host;
    bool has_host = host.failure[0] == '\0';
    int code = live_follow(demo, port, has_host);
    if (code == COMMAND_DONE) code = live_attack(demo, has_host);
    if (code == COMMAND_DONE && has_host)
        demo_say("The next packet from " LIVE_ATTACKER " is dropped, by a firewall that has never seen it attack.");
    else if (code == COMMAND_DONE)
        demo_say("The follower has written " LIVE_ATTACKER " into " LIVE_FILE ". "
                 "With --nftables its packets would now be dropped; to show that, the demo needs %s.",
                 host.failure);
    demo_host_close(demo, &host);
    demo->host = NULL;
    return code;
}
