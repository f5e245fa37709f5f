/* Composite types have two parts, like "filename|sha256" or "ip-dst|port". One of them is the subject, as in MISP's
 * own correlation and its mapping to STIX. */
#include "formats/intel/misp_value.h"

#include <stdio.h>

enum { TYPE_BYTES_MAX = 64 };

enum part { PART_ALL, PART_FIRST, PART_SECOND, PART_NUMBER };

static const struct misp_value_row {
    const char *type;
    const char *property; /* of STIX */
    enum part part;
} rows[] = {
    {"domain", "domain-name:value", PART_ALL},
    {"hostname", "domain-name:value", PART_ALL},
    {"domain|ip", "domain-name:value", PART_FIRST},
    {"hostname|port", "domain-name:value", PART_FIRST},
    {"ip-src", "ipv4-addr:value", PART_ALL},
    {"ip-dst", "ipv4-addr:value", PART_ALL},
    {"ip-src|port", "ipv4-addr:value", PART_FIRST},
    {"ip-dst|port", "ipv4-addr:value", PART_FIRST},
    {"url", "url:value", PART_ALL},
    {"uri", "url:value", PART_ALL},
    {"link", "url:value", PART_ALL},
    {"email", "email-addr:value", PART_ALL},
    {"email-src", "email-addr:value", PART_ALL},
    {"email-dst", "email-addr:value", PART_ALL},
    {"email-reply-to", "email-addr:value", PART_ALL},
    {"md5", "file:hashes.MD5", PART_ALL},
    {"sha1", "file:hashes.'SHA-1'", PART_ALL},
    {"sha256", "file:hashes.'SHA-256'", PART_ALL},
    {"sha512", "file:hashes.'SHA-512'", PART_ALL},
    {"filename|md5", "file:hashes.MD5", PART_SECOND},
    {"filename|sha1", "file:hashes.'SHA-1'", PART_SECOND},
    {"filename|sha256", "file:hashes.'SHA-256'", PART_SECOND},
    {"filename|sha512", "file:hashes.'SHA-512'", PART_SECOND},
    {"malware-sample", "file:hashes.MD5", PART_SECOND},
    {"filename", "file:name", PART_ALL},
    {"mutex", "mutex:name", PART_ALL},
    {"regkey", "windows-registry-key:key", PART_ALL},
    {"mac-address", "mac-addr:value", PART_ALL},
    {"email-subject", "email-message:subject", PART_ALL},
    {"user-agent", "network-traffic:extensions.'http-request-ext'.request_header.'User-Agent'", PART_ALL},
    {"AS", "autonomous-system:number", PART_NUMBER},
    {"x509-fingerprint-md5", "x509-certificate:hashes.MD5", PART_ALL},
    {"x509-fingerprint-sha1", "x509-certificate:hashes.'SHA-1'", PART_ALL},
    {"x509-fingerprint-sha256", "x509-certificate:hashes.'SHA-256'", PART_ALL},
};

static struct slice part_of(struct slice value, enum part part) {
    bool has_letters = value.bytes > 2 && (value.data[0] | 0x20) == 'a' && (value.data[1] | 0x20) == 's';
    if (part == PART_NUMBER) return has_letters ? slice_of(value.data + 2, value.bytes - 2) : value;
    const uint8_t *bar = value.bytes > 0 ? memrchr(value.data, '|', value.bytes) : NULL;
    if (bar == NULL || part == PART_ALL) return value;
    size_t first = (size_t)(bar - value.data);
    return part == PART_FIRST ? slice_of(value.data, first) : slice_of(bar + 1, value.bytes - first - 1);
}

/* Any other type becomes part of the subject, so that a phone number can't match a user name. */
static void name_other(struct slice type, struct slice value, struct subject *ret_subject) {
    char property[TYPE_BYTES_MAX + 16];
    (void)snprintf(property, sizeof property, "x-misp-%.*s:value", (int)type.bytes, (const char *)type.data);
    for (char *at = property; *at != ':'; at++) {
        bool is_plain = (*at >= 'a' && *at <= 'z') || (*at >= 'A' && *at <= 'Z') || (*at >= '0' && *at <= '9');
        if (!is_plain) *at = '-';
    }
    subject_of_property(property, value, ret_subject);
}

/* Without a type both parts are tried, the hash of a file before its name. */
static void misp_value_guess(struct slice value, struct subject *ret_subject) {
    subject_of(part_of(value, PART_SECOND), ret_subject);
    if (ret_subject->kind == SUBJECT_HASH) return;
    subject_of(part_of(value, PART_FIRST), ret_subject);
    if (ret_subject->kind == SUBJECT_TEXT) subject_of(value, ret_subject);
}

void misp_value_subject(struct slice type, struct slice value, struct subject *ret_subject) {
    if (type.bytes == 0 || type.bytes > TYPE_BYTES_MAX) {
        misp_value_guess(value, ret_subject);
        return;
    }
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (!slice_equal(type, slice_of_text(rows[i].type))) continue;
        subject_of_property(rows[i].property, part_of(value, rows[i].part), ret_subject);
        return;
    }
    name_other(type, value, ret_subject);
}
