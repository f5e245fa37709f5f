/* Indicators in the cells of tables, and the words that name their types. A type decides what a value is: "setup.sh" may
 * be a domain or a file, and 32 hex digits a file's hash or the fingerprint of a client. */
#ifndef READER_TYPED_H
#define READER_TYPED_H

#include "subject/subject.h"

/* Whether the word names a type that subjects have, as "domain", "ip-dst|port" and "FileHash-SHA256" do. */
bool typed_names_subject(struct slice type);
/* Whether it names something else that may be spelled like a subject, as "filename" and "imphash" do. */
bool typed_names_other(struct slice type);

/* Whether a domain is rather a file's name or a slip, because it ends like no top-level domain. */
bool typed_is_file(const struct subject *subject);

/* Whether it is an IPv4 address of RFC 1918. */
bool typed_is_private(const struct subject *subject);

/* As subject_of_indicator, but it also takes "Ip:192.0.2.1", "*.NAME" and "HOST/PATH", and no file's name. */
bool typed_guess(struct slice cell, struct subject *ret_subject);

/* What other cells say about where on a host a row means. Either may be empty. */
struct typed_place {
    struct slice port;
    struct slice path; /* or a whole URL */
};
bool typed_names_path(struct slice name);
bool typed_names_port(struct slice name);
/* Whether the subject is a host, and the path makes a row mean less than all of it. A file's path on Windows doesn't, nor a
 * URL on another host. */
bool typed_is_narrowed(const struct subject *host, struct slice path);
/* Whether a row without a path is about one service of a name, as on a tunnel's shared host. The web's ports stand for the whole name,
 * and an address is one machine whatever the port. */
bool typed_is_one_port(const struct subject *host, struct slice port);
/* Turns a host that a path narrows, and that was read from `cell`, into the URL. False if that is none, as with a range of ports. */
bool typed_narrow(struct slice cell, struct typed_place place, struct subject *subject);

enum typed_outcome { TYPED_SUBJECT, TYPED_OTHER, TYPED_BAD };
/* Reads a value of the given type. Of MISP's pairs, such as "filename|md5", the first part that is a subject counts. */
enum typed_outcome typed_read(struct slice type, struct slice cell, struct subject *ret_subject);

#endif
