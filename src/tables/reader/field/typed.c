/* Typed indicators (reader/field/typed.h). */
#include "reader/field/typed.h"

#include <stdio.h>

#include "base/check.h"
#include "reader/field/meaning.h"
#include "subject/host.h"
#include "text/scan.h"
#include "text/text.h"
#include "text/words.h"

#define TYPED_HASHES "hash|hashes|file hash|md5|sha|sha 1|sha 2|sha 256|sha 512"
#define TYPED_SUBJECTS                                                                                                         \
    "domain|domains|domainname|hostname|host|fqdn|subdomain|ip|ips|ipv4|ipv6|ip4|ip6|ip address|ip addr|cidr|subnet|netblock|" \
    "range|url|urls|uri|email|e mail|sender|c2|" TYPED_HASHES

bool typed_names_other(struct slice type) {
    return words_occur(
        type,
        "file name*|file path*|path|process*|imphash|pehash|authentihash|vhash|telfhash|tlsh|ssdeep|"
        "ja3*|ja4*|jarm|hassh*|cert*|x509|ssl|tls|fingerprint|thumbprint|serial|favicon|pattern|regex|"
        "email subject|attachment|body|message id|package|mutex|registry|version|target*|recipient*|victim*|internal|whois");
}

bool typed_names_subject(struct slice type) {
    enum { TYPE_BYTES_MAX = 40 };
    while (type.bytes > 0 && type.bytes <= TYPE_BYTES_MAX && !scan_has(type, ".")) {
        struct slice part = scan_until(&type, "|");
        if (words_occur(part, TYPED_SUBJECTS) && !typed_names_other(part)) return true;
    }
    return false;
}

bool typed_is_file(const struct subject *subject) {
    static const char endings[] =
        ".exe.dll.sys.scr.msi.msp.lnk.bat.cmd.ps1.vbs.vbe.js.jse.hta.jar.apk.dmg.iso.img.bin.dat.tmp."
        "doc.docx.docm.xls.xlsx.xlsm.ppt.pptx.pdf.rtf.txt.csv.log.ini.cfg.conf.json.xml.htm.html.php."
        "asp.aspx.jsp.rar.7z.gz.tgz.tar.png.jpg.jpeg.gif.elf.dylib.plist.eml.pdb.";
    char ending[8];
    const char *dot = subject->kind == SUBJECT_DOMAIN ? strrchr(subject->text, '.') : NULL;
    size_t bytes = dot != NULL ? strlen(dot) : sizeof ending;
    if (dot != NULL && dot[bytes - 1] == '-') return true;
    if (bytes + 2 > sizeof ending || strcmp(dot, ".com") == 0) return false;
    memcpy(ending, dot, bytes);
    memcpy(ending + bytes, ".", 2);
    return strstr(endings, ending) != NULL;
}

bool typed_is_private(const struct subject *subject) {
    struct slice rest = subject_text(subject);
    if (subject->kind != SUBJECT_ADDRESS) return false;
    if (scan_prefix(&rest, "10.") || scan_prefix(&rest, "192.168.")) return true;
    return scan_prefix(&rest, "172.") &&
           scan_is(scan_before(rest, "."), "16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31");
}

static bool typed_is_plain(struct slice text, struct subject *ret_subject) {
    return subject_of_indicator(text, ret_subject) && !typed_is_file(ret_subject);
}

/* "192.0.2.0/33" is a bad network, not a URL without its scheme. */
static bool typed_is_bare_url(struct slice text, struct subject *ret_subject) {
    char url[2 * SUBJECT_BYTES_MAX];
    struct slice path = text;
    if (text.bytes > SUBJECT_BYTES_MAX || !typed_is_plain(scan_until(&path, "/"), ret_subject) ||
        !scan_has(text, "/"))
        return false;
    if (ret_subject->kind != SUBJECT_DOMAIN &&
        (ret_subject->kind != SUBJECT_ADDRESS || scan_only(path, SCAN_DIGITS ".-")))
        return false;
    (void)snprintf(url, sizeof url, "http://%.*s", (int)text.bytes, (const char *)text.data);
    return subject_of_indicator(slice_of_text(url), ret_subject);
}

bool typed_guess(struct slice cell, struct subject *ret_subject) {
    struct slice value = cell = scan_trim(cell);
    if (cell.bytes == 0) return false;
    /* A link in Markdown, "[a.example](https://...)", shows the indicator and leads to a report on it. */
    const uint8_t *link = scan_begins(cell, "[") ? memmem(cell.data, cell.bytes, "](http", 6) : NULL;
    if (link != NULL && memchr(link, ')', cell.bytes - (size_t)(link - cell.data)) == cell.data + cell.bytes - 1)
        value = cell = slice_of(cell.data + 1, (size_t)(link - cell.data) - 1);
    struct slice type = scan_until(&value, ":");
    if (value.bytes > 0 && !scan_begins(value, "/") && typed_names_subject(type) &&
        typed_is_plain(value, ret_subject))
        return true;
    value = cell;
    if (scan_prefix(&value, "*.")) return typed_is_plain(value, ret_subject);
    return typed_is_plain(cell, ret_subject) || typed_is_bare_url(cell, ret_subject);
}

bool typed_names_path(struct slice name) {
    return words_are(name, "path|uri|url path|uri path|request path|request uri|http path|http uri");
}

bool typed_names_port(struct slice name) { return words_are(name, "port|dst port|destination port"); }

bool typed_is_narrowed(const struct subject *host, struct slice path) {
    struct subject other;
    if (host->kind != SUBJECT_DOMAIN && host->kind != SUBJECT_ADDRESS) return false;
    if (meaning_is_blank(path) || scan_has(path, "\\")) return scan_begins(path, "/");
    if (!scan_has(scan_before(path, "?"), "://") || !subject_of_indicator(path, &other)) return true;
    path = subject_text(&other);
    (void)scan_until(&path, "/");
    (void)scan_prefix(&path, "/");
    subject_of(scan_before(path, "/?#"), &other);
    return slice_equal(subject_text(&other), subject_text(host));
}

/* The ports that a cell names. */
struct typed_ports {
    struct slice only; /* empty if it names none, or several */
    bool is_beyond_web;
};

/* People also write "8080/tcp", "8000-8100" and "80, 443". */
static struct typed_ports typed_ports_of(struct slice cell) {
    struct typed_ports ports = {.only = slice_of_text("")};
    if (scan_is(cell, "-1 0-65535 1-65535")) return ports; /* any port */
    for (uint32_t count = 0; cell.bytes > 0;) {
        const struct slice number = scan_until(&cell, " ,;|/-:.()");
        if (!scan_only(number, SCAN_DIGITS) || scan_is(number, "0")) continue;
        ports.only = ++count == 1 ? number : slice_of_text("");
        ports.is_beyond_web |= !scan_is(number, "80 443");
    }
    return ports;
}

bool typed_is_one_port(const struct subject *host, struct slice port) {
    return host->kind == SUBJECT_DOMAIN && typed_ports_of(port).is_beyond_web;
}

bool typed_narrow(struct slice cell, struct typed_place place, struct subject *subject) {
    struct text url = {0};
    bool is_v6 = scan_has(subject_text(subject), ":");
    if (scan_has(scan_before(place.path, "?"), "://")) return subject_of_indicator(place.path, subject);
    if (place.port.bytes == 0 && host_without_port(cell).bytes < cell.bytes)
        for (place.port = cell; scan_has(place.port, ":");) (void)scan_until(&place.port, ":");
    const struct typed_ports ports = typed_ports_of(place.port);
    if (ports.is_beyond_web && ports.only.bytes == 0) return false;
    text_format(&url, is_v6 ? "%s://[%s]" : "%s://%s", scan_is(ports.only, "443") ? "https" : "http", subject->text);
    if (ports.is_beyond_web) text_format(&url, ":%.*s", (int)ports.only.bytes, (const char *)ports.only.data);
    if (!scan_begins(place.path, "/")) text_put_text(&url, "/");
    text_put(&url, place.path.data, place.path.bytes);
    CHECK(!url.failed);
    bool is_url = subject_read(SUBJECT_URL, slice_of(url.data, url.bytes), subject);
    text_free(&url);
    return is_url;
}

enum typed_outcome typed_read(struct slice type, struct slice cell, struct subject *ret_subject) {
    bool is_pair = scan_has(type, "|");
    if (type.bytes == 0) return typed_guess(cell, ret_subject) ? TYPED_SUBJECT : TYPED_BAD;
    while (type.bytes > 0) {
        struct slice part = scan_until(&type, "|");
        struct slice value = is_pair ? scan_until(&cell, "|") : cell;
        bool is_file = words_are(part, "file|sample|malware|payload|binary");
        if (!is_file && !typed_names_subject(part)) continue;
        bool is_read = typed_guess(value, ret_subject);
        if (is_file) return is_read && ret_subject->kind != SUBJECT_DOMAIN ? TYPED_SUBJECT : TYPED_OTHER;
        return is_read && (ret_subject->kind == SUBJECT_HASH) == words_occur(part, TYPED_HASHES) ? TYPED_SUBJECT
                                                                                                 : TYPED_BAD;
    }
    return TYPED_OTHER;
}
