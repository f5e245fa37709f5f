/* Access tables, where what follows an entry says whether it is blocked or let through. Taken for a remark, that would block
 * the publisher's exceptions. */
#include "formats/list/intake.h"
#include <stdio.h>

/* eMule's "FIRST - LAST , LEVEL , DESCRIPTION". */
enum line_outcome intake_ipfilter(struct intake *list, struct slice line) {
    struct address_range range;
    struct slice addresses = scan_until(&line, ","), level = scan_until(&line, ",");
    if (level.bytes != 3 || !scan_only(level, SCAN_DIGITS) || !scan_has(addresses, "-") ||
        !range_read(addresses, &range))
        return LINE_OTHER;
    return intake_add_addresses(list, addresses, memcmp(level.data, "127", 3) <= 0 ? EFFECT_LIST : EFFECT_SPARE);
}

/* Postfix and Sendmail write "ENTRY ACTION [TEXT]", and nginx's geo and map "ENTRY 0;". */
enum line_outcome intake_access(struct intake *list, struct slice line) {
    struct slice entry = scan_word(&line), action = scan_word(&line);
    bool is_capital = scan_only(action, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_");
    bool lets_through = (line.bytes == 0 || is_capital) && scan_is(action, "ok permit dunno relay 0;");
    bool blocks = is_capital && scan_is(action, "reject discard");
    bool does_less =
        is_capital && scan_is(action, "hold warn info defer defer_if_permit defer_if_reject prepend filter redirect");
    if (!lets_through && !blocks && !does_less) return LINE_OTHER;
    enum line_effect effect = blocks ? EFFECT_LIST : EFFECT_SPARE;
    enum line_outcome outcome = intake_add_addresses(list, entry, effect);
    if (outcome != LINE_BAD) return outcome;
    if (scan_has(entry, "@")) return blocks ? intake_add_any(list, entry, (struct meaning){0}) : LINE_EXCEPTION;
    enum reach_of_name reach = scan_prefix(&entry, ".") ? REACH_AND_BELOW : REACH_ITSELF;
    outcome = intake_add_names(list, entry, effect, reach);
    return outcome != LINE_BAD ? outcome : LINE_OTHER;
}

/* TCP Wrappers and Apache both write a network as its first numbers: "192.0.2." or "192.0.2". */
static enum line_outcome intake_add_numbers(struct intake *list, struct slice start, enum line_effect effect) {
    static const char *const endings[] = {".0.0.0/8", ".0.0/16", ".0/24"};
    char text[32];
    size_t dots = 0;
    (void)scan_suffix(&start, ".");
    for (size_t i = 0; i < start.bytes; i++) dots += start.data[i] == '.';
    if (dots > 2 || start.bytes > 11) return LINE_BAD;
    (void)snprintf(text, sizeof text, "%.*s%s", (int)start.bytes, (const char *)start.data, endings[dots]);
    return intake_add_addresses(list, slice_of_text(text), effect);
}

/* One client in either syntax. A name stands for what an address resolves to, which is no subject of ours. */
static enum line_outcome intake_add_client(struct intake *list, struct slice client, enum line_effect effect) {
    char text[64];
    struct address_range range;
    if (scan_prefix(&client, "[")) {
        struct slice address = scan_until(&client, "]");
        if (address.bytes + client.bytes >= sizeof text) return LINE_BAD;
        (void)snprintf(text, sizeof text, "%.*s%.*s", (int)address.bytes, (const char *)address.data,
                       (int)client.bytes, (const char *)client.data);
        return intake_add_addresses(list, slice_of_text(text), effect);
    }
    if (range_read(client, &range)) return intake_add_addresses(list, client, effect);
    if (scan_only(client, SCAN_DIGITS ".")) return intake_add_numbers(list, client, effect);
    if (scan_is(client, "all")) return LINE_BOILERPLATE;
    return scan_only(client, SCAN_DIGITS "./") ? LINE_BAD : LINE_NARROWER;
}

/* What follows EXCEPT is let through, and what follows a second one is blocked again, which is left out here. */
static enum line_outcome intake_add_clients(struct intake *list, struct slice clients, enum line_effect effect) {
    enum line_outcome outcome = LINE_OTHER;
    bool is_excepted = false;
    while (clients.bytes > 0) {
        struct slice client = scan_until(&clients, "," SCAN_BLANKS);
        if (client.bytes == 0 || scan_is(client, "\\")) continue;
        if (!scan_is(client, "except")) {
            enum line_outcome next = intake_add_client(list, client, is_excepted ? EFFECT_SPARE : effect);
            outcome = is_excepted && next != LINE_BAD ? outcome : intake_worse(outcome, next);
        } else if (is_excepted || effect != EFFECT_LIST) {
            break;
        } else {
            is_excepted = true;
        }
    }
    return outcome;
}

/* Up to the first colon that is not in brackets. */
static struct slice intake_wrappers_field(struct slice *rest) {
    size_t end = 0;
    for (bool is_inside = false; end < rest->bytes && (is_inside || rest->data[end] != ':'); end++)
        is_inside = rest->data[end] == '[' || (is_inside && rest->data[end] != ']');
    struct slice field = slice_of(rest->data, end);
    end += end < rest->bytes;
    *rest = slice_of(rest->data + end, rest->bytes - end);
    return scan_trim(field);
}

/* hosts.deny: "SERVICES : CLIENTS [: OPTION]". Only services that such lists name are known, since "WORD: ADDRESS" is also how a
 * header says where its list is from. */
enum line_outcome intake_wrappers(struct intake *list, struct slice line) {
    if (memchr(line.data, ':', line.bytes) == NULL) return LINE_OTHER;
    struct slice services = intake_wrappers_field(&line), clients = intake_wrappers_field(&line);
    struct slice option = slice_of_text("");
    if (!scan_is(scan_before(services, "," SCAN_BLANKS),
                 "all sshd sshd2 vsftpd proftpd pure-ftpd ftpd in.ftpd in.telnetd telnetd sendmail dovecot exim"))
        return LINE_OTHER;
    while (line.bytes > 0) option = intake_wrappers_field(&line);
    return intake_add_clients(list, clients, scan_is(option, "allow") ? EFFECT_SPARE : EFFECT_LIST);
}

/* Apache's "Deny from", "Allow from", "Require not ip" and "Require ip", with the lines that surround them. */
enum line_outcome intake_apache(struct intake *list, struct slice line) {
    struct slice first = scan_word(&line);
    if (scan_is(first, "<limit </limit> <requireall> </requireall> <files </files>") ||
        (scan_is(first, "order") && scan_is(scan_before(line, ","), "allow deny")))
        return LINE_BOILERPLATE;
    if (!scan_is(first, "deny allow require")) return LINE_OTHER;
    struct slice second = scan_word(&line);
    if (!scan_is(first, "require"))
        return scan_is(second, "from")
                   ? intake_add_clients(list, line, scan_is(first, "deny") ? EFFECT_LIST : EFFECT_SPARE)
                   : LINE_OTHER;
    if (scan_is(second, "all")) return LINE_BOILERPLATE;
    if (scan_is(second, "ip")) return intake_add_clients(list, line, EFFECT_SPARE);
    return scan_is(second, "not") && scan_is(scan_word(&line), "ip") ? intake_add_clients(list, line, EFFECT_LIST)
                                                                     : LINE_OTHER;
}
