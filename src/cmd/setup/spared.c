#include "cmd/setup/spared.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cmd/setup/own_addresses.h"
#include "cmd/setup/own_member.h"
#include "home/directory.h"
#include "text/scan.h"
#include "wire/line.h"

enum { SPARED_PORTS_MAX = 8, SPARED_CONFIG_BYTES_MAX = 1 << 18 };

struct spared_ports {
    uint16_t at[SPARED_PORTS_MAX];
    size_t count;
};

/* PORT, or ADDRESS:PORT. */
static void spared_add(struct spared_ports *ports, struct slice text) {
    uint64_t port;
    const uint8_t *colon = text.bytes > 0 ? memrchr(text.data, ':', text.bytes) : NULL;
    if (colon != NULL) text = slice_of(colon + 1, text.bytes - (size_t)(colon + 1 - text.data));
    if (line_decimal(text, &port) != STATUS_OK || port == 0 || port > UINT16_MAX) return;
    for (size_t i = 0; i < ports->count; i++)
        if (ports->at[i] == port) return;
    if (ports->count < SPARED_PORTS_MAX) ports->at[ports->count++] = (uint16_t)port;
}

/* From the lines of a command that begin with `key`. */
static void spared_add_said(struct site *site, const char *const *words, const char *key,
                            struct spared_ports *ports) {
    if (!site_ask(site, words)) return;
    for (struct slice rest = slice_of_text(site->said); rest.bytes > 0;) {
        struct slice line = scan_line(&rest);
        if (scan_prefix(&line, key)) spared_add(ports, scan_word(&line));
    }
}

/* Where systemd listens for sshd, the port is in the socket's unit. */
static struct spared_ports spared_ssh_ports(struct site *site) {
    struct spared_ports ports = {0};
    struct own_session session;
    if (own_session_find(&session)) spared_add(&ports, slice_of_text(session.port));
    spared_add_said(site, WORDS("sshd", "-T"), "listenaddress ", &ports);
    if (site_ask(site, WORDS("systemctl", "is-active", "ssh.socket")))
        spared_add_said(site, WORDS("systemctl", "show", "--property=Listen", "ssh.socket"), "Listen=", &ports);
    if (ports.count == 0) spared_add(&ports, slice_of_text("22"));
    return ports;
}

/* The member's user controls these folders, so no link is followed, and nothing but two numbers is taken. */
static void spared_add_member(int members, const char *name, struct spared_ports *ports) {
    struct stat about;
    int folder = openat(members, name, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (folder < 0) return;
    int file = openat(folder, CONFIG_FILE, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    (void)close(folder);
    if (file < 0) return;
    bool is_plain = fstat(file, &about) == 0 && S_ISREG(about.st_mode) && about.st_size <= SPARED_CONFIG_BYTES_MAX;
    json_t *config = is_plain ? json_loadfd(file, 0, NULL) : NULL;
    (void)close(file);
    spared_add(ports, slice_of_text(reply_text(config, "listen", "")));
    spared_add(ports, slice_of_text(reply_text(config, "api", "")));
    json_decref(config);
}

static struct spared_ports spared_member_ports(const struct site *site) {
    struct spared_ports ports = {0};
    DIR *listing = opendir(site_path(site, OWN_MEMBERS_FOLDER).text);
    if (listing == NULL) return ports;
    for (const struct dirent *entry; (entry = readdir(listing)) != NULL;)
        if (ticket_name_valid(entry->d_name)) spared_add_member(dirfd(listing), entry->d_name, &ports);
    (void)closedir(listing);
    return ports;
}

static void spared_extend(struct host_settings *settings, const char *option, const char *before,
                          struct spared_ports ports) {
    for (size_t i = 0; i < ports.count; i++) {
        char word[16];
        (void)snprintf(word, sizeof word, "%s%u", before, ports.at[i]);
        host_settings_extend_option(settings, option, word);
    }
}

void spared_add_sessions(struct site *site, struct host_settings *settings) {
    spared_extend(settings, "--spare", "ssh:", spared_ssh_ports(site));
}

/* In the owner's own table, the rules are the owner's too. */
void spared_add_members(const struct site *site, struct host_settings *settings) {
    if (host_settings_option(settings, "--nftables-table") == NULL)
        spared_extend(settings, "--spare-port", "", spared_member_ports(site));
}
