/* The demo's chapter on the live path: from what three hosts see to a packet that a fourth one's firewall drops. */
#include <stdio.h>

#include "cmd/try/demo_host.h"
#include "cmd/try/testnet.h"

#define LIVE_ATTACKER "203.0.113.66"
#define LIVE_TOKEN    "firewall.token"
#define LIVE_FILE     "blocked.txt"

enum { LIVE_SOURCE = 5 };

static bool live_has_attacker(struct demo *demo) {
    char path[CONFIG_PATH_BYTES], text[4096] = "";
    FILE *file = config_path(demo->directory, LIVE_FILE, path, sizeof path) == STATUS_OK ? fopen(path, "re") : NULL;
    if (file == NULL) return false;
    text[fread(text, 1, sizeof text - 1, file)] = '\0';
    (void)fclose(file);
    return strstr(text, LIVE_ATTACKER "\n") != NULL;
}

static bool live_drops_attacker(struct demo *demo) { return !demo_host_lets_in(demo->host, LIVE_ATTACKER); }

static int live_follow(struct demo *demo, uint16_t port, bool has_host) {
    char source[64];
    (void)snprintf(source, sizeof source, "http://127.0.0.1:%u," LIVE_TOKEN, port);
    demo_say("A firewall follows the group's list. It has no vote, and believes only what a quorum has signed. %s",
             has_host ? "It runs in a network namespace of its own, so this machine's rules stay as they are." : "");
    int code = demo_run(demo, COMMAND_DONE,
                        (const char *const[DEMO_ARGUMENTS_MAX]){"token", "add", "m5", "firewall", "--role", "list",
                                                                "-o", LIVE_TOKEN});
    if (code != COMMAND_DONE) return code;
    return demo_host_start(demo, demo->host,
                           (const char *const[DEMO_ARGUMENTS_MAX]){
                               "follow", source, "--genesis", GENESIS_FILE, "--state", DEMO_FOLLOWER_FOLDER,
                               has_host ? "--nftables" : "-o", has_host ? NULL : LIVE_FILE});
}

static int live_report(struct demo *demo, const char *member) {
    return demo_run(demo, COMMAND_DONE,
                    (const char *const[DEMO_ARGUMENTS_MAX]){"report", member, LIVE_ATTACKER, "--spool", "spool"});
}

static int live_attack(struct demo *demo, bool has_host) {
    demo_say("Hosts of m2 and m3 see " LIVE_ATTACKER " guess passwords, and report it, as fail2ban would.");
    int code = live_report(demo, "m2");
    if (code == COMMAND_DONE) code = live_report(demo, "m3");
    if (code != COMMAND_DONE) return code;
    if (has_host && live_drops_attacker(demo)) return demo_fail(demo, "two reports should not have blocked anything");
    demo_say("Two members could be lying%s. Then m4 sees it too.",
             has_host ? ", so a packet from there still arrives" : "");
    code = live_report(demo, "m4");
    if (code != COMMAND_DONE) return code;
    return demo_wait(demo, "the follower blocks the attacker", has_host ? live_drops_attacker : live_has_attacker);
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
        demo_say("The next packet from " LIVE_ATTACKER " is dropped, by a firewall that has never seen it attack. "
                 "The reports end by themselves after 14 days.");
    else if (code == COMMAND_DONE)
        demo_say("The follower has written " LIVE_ATTACKER " into " LIVE_FILE ". "
                 "With --nftables its packets would now be dropped; to show that, the demo needs %s.",
                 host.failure);
    demo_host_close(demo, &host);
    demo->host = NULL;
    return code;
}
