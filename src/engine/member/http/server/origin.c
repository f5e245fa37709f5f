#include "http/server/origin.h"
#include "home/owner.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

const struct sockaddr *origin_address(struct MHD_Connection *connection) {
    const union MHD_ConnectionInfo *info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
    return info != NULL ? info->client_addr : NULL;
}

bool origin_is_proxied(struct MHD_Connection *connection, const char *version) {
    static const char *const headers[] = {"Forwarded",         "Via",       "X-Forwarded-For",  "X-Forwarded-Host",
                                          "X-Forwarded-Proto", "X-Real-IP", "X-Forwarded-Port", "X-Forwarded-Server"};
    for (size_t i = 0; i < sizeof headers / sizeof headers[0]; i++)
        if (MHD_lookup_connection_value(connection, MHD_HEADER_KIND, headers[i]) != NULL) return true;
    return strcmp(version, MHD_HTTP_VERSION_1_0) == 0;
}

/* System users are below FIRST_PERSON, or between systemd's dynamic users and nobody (systemd.io/UIDS-GIDS). */
enum { FIRST_PERSON = 1000, FIRST_DYNAMIC = 61184, LAST_DYNAMIC = 65535 };

/* In a user namespace, Linux shows every user from outside as this one (user_namespaces(7)). */
enum { OVERFLOW_USER = 65534 };

enum origin_user origin_user_of(uid_t user, uid_t own) {
    if (user == 0 || (user == own && user != OVERFLOW_USER)) return USER_OWNER;
    return user >= FIRST_PERSON && (user < FIRST_DYNAMIC || user > LAST_DYNAMIC) ? USER_PERSON : USER_SERVICE;
}

struct origin_question {
    struct nlmsghdr header;
    struct inet_diag_req_v2 request;
};

/* An address in sock_diag's format. */
static bool origin_put_address(const struct sockaddr_storage *address, __be32 ret_ip[4], __be16 *ret_port) {
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    if (address->ss_family == AF_INET) {
        memcpy(&v4, address, sizeof v4);
        ret_ip[0] = v4.sin_addr.s_addr;
        *ret_port = v4.sin_port;
        return true;
    }
    if (address->ss_family != AF_INET6) return false;
    memcpy(&v6, address, sizeof v6);
    memcpy(ret_ip, &v6.sin6_addr, sizeof v6.sin6_addr);
    *ret_port = v6.sin6_port;
    return true;
}

/* The peer's socket has source and destination swapped. */
static bool origin_put_question(int fd, struct origin_question *ret_question) {
    struct sockaddr_storage own = {0}, other = {0};
    socklen_t own_bytes = sizeof own, other_bytes = sizeof other;
    struct inet_diag_req_v2 *request = &ret_question->request;
    if (getsockname(fd, (struct sockaddr *)&own, &own_bytes) != 0 ||
        getpeername(fd, (struct sockaddr *)&other, &other_bytes) != 0)
        return false;
    ret_question->header = (struct nlmsghdr){
        .nlmsg_len = sizeof *ret_question, .nlmsg_type = SOCK_DIAG_BY_FAMILY, .nlmsg_flags = NLM_F_REQUEST};
    request->sdiag_family = (__u8)own.ss_family;
    request->sdiag_protocol = IPPROTO_TCP;
    request->idiag_states = ~0U;
    request->id.idiag_cookie[0] = request->id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    return origin_put_address(&other, request->id.idiag_src, &request->id.idiag_sport) &&
           origin_put_address(&own, request->id.idiag_dst, &request->id.idiag_dport);
}

static bool ask_kernel(const struct origin_question *question, uid_t *ret_user) {
    union {
        struct nlmsghdr header;
        char bytes[1024];
    } answer = {.bytes = {0}};
    int kernel = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    if (kernel < 0) return false;
    ssize_t bytes = send(kernel, question, sizeof *question, 0);
    if (bytes == (ssize_t)sizeof *question) bytes = recv(kernel, &answer, sizeof answer, MSG_DONTWAIT);
    (void)close(kernel);
    if (bytes < (ssize_t)NLMSG_LENGTH(sizeof(struct inet_diag_msg)) ||
        answer.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
        return false;
    struct inet_diag_msg message;
    memcpy(&message, answer.bytes + NLMSG_HDRLEN, sizeof message);
    *ret_user = message.idiag_uid;
    /* A socket that its process has closed has no inode, and shows root as its user. */
    return message.idiag_inode != 0;
}

enum origin_user origin_user_at(int fd) {
    struct origin_question question = {0};
    uid_t user;
    if (!origin_put_question(fd, &question) || !ask_kernel(&question, &user)) return USER_UNKNOWN;
    return origin_user_of(user, owner_user());
}
