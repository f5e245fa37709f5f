#include "cmd/setup/test_ban.h"

#include <errno.h>
#include <inttypes.h>
#include <linux/netfilter/nf_tables.h>
#include <stdalign.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/check.h"
#include "enforce/nft_batch.h"
#include "fail2ban/fail2ban_socket.h"
#include "fail2ban/jails.h"

/* A jail of its own, so that no other action runs: a real one might mail the address, or report it elsewhere. */
#define TEST_BAN_JAIL "credimus-test"
#define TEST_BAN_PATH "/v1/topics/" TOPIC_THREATS

/* A follower that has just started first loads the whole list. */
enum { TEST_BAN_TIMEOUT_MS = 30000, TEST_BAN_PAUSE_US = 2000, TEST_BAN_BITS = 64 };

struct test_ban {
    struct site *site;
    struct client *member;
    struct fail2ban_socket server;
    bool uses_fail2ban;
    struct prefix network; /* as hosts drop it */
    char address[PREFIX_TEXT_BYTES];
};

static void test_ban_draw(struct test_ban *test) {
    struct prefix address = {.is_v6 = true, .bytes = {0x20, 0x01, 0x0d, 0xb8}, .bits = 128};
    ssize_t drawn = getrandom(address.bytes + 4, 4, 0);
    CHECK(drawn == 4);
    /* Manuals and laboratories use the low numbers. */
    address.bytes[4] |= 0xf0;
    test->network = address;
    test->network.bits = TEST_BAN_BITS;
    address.bytes[15] = 1;
    prefix_text(&address, test->address);
}

/* The kernel. */

/* 0 if the follower's set has the network, ENOENT if not, or another errno. */
static int test_ban_ask_kernel(const struct test_ban *test, int kernel) {
    alignas(8) uint8_t buffer[NFT_BATCH_ROOM_BYTES];
    struct nft_names names = {.table = TEST_BAN_TABLE};
    unsigned set = nft_set_of(&test->network);
    (void)snprintf(names.sets[set], sizeof names.sets[set], TOPIC_THREATS "_%s", nft_kinds[set].name);
    struct nlmsghdr *message = nft_batch_request(buffer, &names, NFT_MSG_GETSETELEM, 0, set);
    struct nlattr *elements = mnl_attr_nest_start(message, NFTA_SET_ELEM_LIST_ELEMENTS);
    struct nlattr *element = mnl_attr_nest_start(message, NFTA_LIST_ELEM);
    struct nlattr *key = mnl_attr_nest_start(message, NFTA_SET_ELEM_KEY);
    mnl_attr_put(message, NFTA_DATA_VALUE, nft_set_key_bytes(set), test->network.bytes);
    mnl_attr_nest_end(message, key);
    mnl_attr_nest_end(message, element);
    mnl_attr_nest_end(message, elements);
    if (send(kernel, message, message->nlmsg_len, 0) < 0 || recv(kernel, buffer, sizeof buffer, 0) < 0) return errno;
    return message->nlmsg_type == NLMSG_ERROR ? -((const struct nlmsgerr *)mnl_nlmsg_get_payload(message))->error : 0;
}

/* Returns the kernel's last answer. */
static int test_ban_await(const struct test_ban *test, int wanted) {
    int answer, kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER);
    if (kernel < 0) return errno;
    const uint64_t from_ms = client_now_ms();
    while ((answer = test_ban_ask_kernel(test, kernel)) != wanted && (answer == 0 || answer == ENOENT) &&
           client_now_ms() - from_ms < TEST_BAN_TIMEOUT_MS)
        (void)usleep(TEST_BAN_PAUSE_US);
    (void)close(kernel);
    return answer;
}

/* The member. */

struct test_ban_answer {
    long status;   /* of HTTP; 0 if the member was not reached */
    size_t lifted; /* bans that an unban has ended */
    long long accepted;
    struct config_detail why;
};

static struct test_ban_answer test_ban_post(const struct test_ban *test, const char *path, const char *body) {
    struct test_ban_answer answer = {0};
    struct reply reply;
    if (client_call(test->member, path, slice_of_text(body), "text/plain", &reply, &answer.why) != STATUS_OK)
        return answer;
    const json_t *refusal = json_array_get(json_object_get(reply.json, "refusals"), 0);
    answer.status = reply.status;
    answer.accepted = reply_whole(reply.json, "accepted");
    answer.lifted =
        json_array_size(json_object_get(json_array_get(json_object_get(reply.json, "unbans"), 0), "lifted"));
    config_detail_set(&answer.why, "%.200s", reply_text(refusal, "detail", reply_detail(&reply)));
    reply_free(&reply);
    return answer;
}

static struct test_ban_answer test_ban_lift(const struct test_ban *test) {
    return test_ban_post(test, TEST_BAN_PATH "/unbans", test->address);
}

static int test_ban_fail(const struct test_ban *test, const char *step, const char *why) {
    return site_refuse(test->site, STATUS_UNAVAILABLE,
                       "the test ban failed at the step \"%s\": %s. Mend that, and run `credimus setup host` again",
                       step, why);
}

static int test_ban_send(const struct test_ban *test) {
    const struct test_ban_answer answer = test_ban_post(test, TEST_BAN_PATH "/sightings?for=600", test->address);
    return answer.status / 100 == 2 && answer.accepted > 0 ? COMMAND_DONE
                                                           : test_ban_fail(test, "member", answer.why.text);
}

/* fail2ban. */

static bool test_ban_copy(const struct test_ban *test, const char *jail, const char *command) {
    json_t *text = fail2ban_ask(&test->server, WORDS("get", jail, "action", JAILS_ACTION, command));
    const char *line = json_string_value(json_array_get(text, 0));
    bool is_done = line != NULL &&
                   fail2ban_tell(&test->server, WORDS("set", TEST_BAN_JAIL, "action", JAILS_ACTION, command, line));
    json_decref(text);
    return is_done;
}

static bool test_ban_has_jail(const struct test_ban *test) {
    json_t *names = fail2ban_jails(&test->server);
    bool is_found = false;
    for (size_t i = 0; i < json_array_size(names); i++)
        is_found |= strcmp(json_string_value(json_array_get(names, i)), TEST_BAN_JAIL) == 0;
    json_decref(names);
    return is_found;
}

/* A ban that is left in it would stay in fail2ban's database. */
static void test_ban_close_jail(const struct test_ban *test) {
    if (!test->uses_fail2ban || !test_ban_has_jail(test)) return;
    (void)fail2ban_tell(&test->server, WORDS("set", TEST_BAN_JAIL, "unbanip", test->address));
    (void)fail2ban_tell(&test->server, WORDS("stop", TEST_BAN_JAIL));
}

/* It runs the very commands of a real jail. fail2ban logs errors if it stops a jail that was never started. */
static int test_ban_open_jail(const struct test_ban *test, const char *jail) {
    test_ban_close_jail(test);
    if (fail2ban_tell(&test->server, WORDS("add", TEST_BAN_JAIL, "polling")) &&
        fail2ban_tell(&test->server, WORDS("set", TEST_BAN_JAIL, "addaction", JAILS_ACTION)) &&
        test_ban_copy(test, jail, "actionban") && test_ban_copy(test, jail, "actionunban") &&
        fail2ban_tell(&test->server, WORDS("start", TEST_BAN_JAIL)))
        return COMMAND_DONE;
    return test_ban_fail(test, "fail2ban", "it takes no jail for the test; its log says why");
}

/* The way there and back. */

/* The member's answer to an unban tells whether the ban has come so far. */
static int test_ban_explain(const struct test_ban *test, int answer) {
    const struct test_ban_answer lift = test_ban_lift(test);
    if (lift.status / 100 != 2) return test_ban_fail(test, "member", lift.why.text);
    if (lift.lifted == 0) {
        STEP(test_ban_send(test));
        return test_ban_fail(test, "fail2ban", "its action has not reported the ban; fail2ban's log says why");
    }
    if (answer != ENOENT) return test_ban_fail(test, "kernel", strerror(answer));
    if (!site_ask(test->site, WORDS("systemctl", "is-active", TEST_BAN_UNIT)))
        return test_ban_fail(test, "follower", "it has stopped; `journalctl -u " TEST_BAN_UNIT "` says why");
    return test_ban_fail(test, "follower",
                         "the member has the ban, but it has not reached the table inet " TEST_BAN_TABLE
                         "; `journalctl -u " TEST_BAN_UNIT "` says why");
}

/* An action of release 0.3, which dpkg keeps if it was edited, passes no unban on. */
static int test_ban_return(const struct test_ban *test) {
    if (test->uses_fail2ban)
        (void)fail2ban_tell(&test->server, WORDS("set", TEST_BAN_JAIL, "unbanip", test->address));
    const struct test_ban_answer lift = test_ban_lift(test);
    if (lift.status / 100 != 2) return test_ban_fail(test, "member", lift.why.text);
    if (test->uses_fail2ban && lift.lifted > 0)
        return test_ban_fail(test, "fail2ban",
                             "its action has not passed the unban on; compare " FAIL2BAN_FOLDER
                             "/action.d/credimus.conf with the one in share/credimus/fail2ban");
    if (test_ban_await(test, ENOENT) == ENOENT) return COMMAND_DONE;
    return test_ban_fail(test, "follower",
                         "it goes on dropping a lifted ban; `journalctl -u " TEST_BAN_UNIT "` says why");
}

static int test_ban_travel(const struct test_ban *test, const char *jail) {
    if (test->uses_fail2ban) STEP(test_ban_open_jail(test, jail));
    const uint64_t sent_ms = client_now_ms();
    if (!test->uses_fail2ban)
        STEP(test_ban_send(test));
    else if (!fail2ban_tell(&test->server, WORDS("set", TEST_BAN_JAIL, "banip", test->address)))
        return test_ban_fail(test, "fail2ban", "it does not ban; its log says why");
    int answer = test_ban_await(test, 0);
    if (answer != 0) return test_ban_explain(test, answer);
    const uint64_t dropped_ms = client_now_ms();
    STEP(test_ban_return(test));
    if (test->site->is_brief)
        (void)printf("a test ban reached the firewall in %" PRIu64 " ms, and was lifted\n", dropped_ms - sent_ms);
    site_note(test->site,
              "a test ban went through %smember, follower and kernel in %" PRIu64 " ms, and was lifted in %" PRIu64
              " ms\n",
              test->uses_fail2ban ? "fail2ban, " : "", dropped_ms - sent_ms, client_now_ms() - dropped_ms);
    return COMMAND_DONE;
}

int test_ban_run(struct site *site, struct client *member, const char *jail) {
    struct test_ban test = {.site = site,
                            .member = member,
                            .server = fail2ban_socket_of(FAIL2BAN_FOLDER),
                            .uses_fail2ban = jail[0] != '\0'};
    test_ban_draw(&test);
    /* It names no address. A lift of the test's own could reach this host late, and end the ban in fail2ban. */
    const struct test_ban_answer probe = test_ban_post(&test, TEST_BAN_PATH "/unbans", "\n");
    if (probe.status != 200) return test_ban_fail(&test, "member", probe.why.text);
    int code = test_ban_travel(&test, jail);
    test_ban_close_jail(&test);
    if (code != COMMAND_DONE) (void)test_ban_lift(&test);
    return code;
}
