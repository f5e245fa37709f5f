/* Detects a file's format from its first bytes. */
#ifndef READER_SNIFF_H
#define READER_SNIFF_H

#include "base/bytes.h"

enum sniffed {
    SNIFFED_EVIDENCE, /* in JSON; also an empty file */
    SNIFFED_STIX,
    SNIFFED_MISP,
    SNIFFED_JSON,  /* any other, such as a list */
    SNIFFED_TABLE, /* any other text */
    SNIFFED_XML,
    SNIFFED_HTML,
    SNIFFED_SPREADSHEET, /* XLSX, ODS: an archive */
    SNIFFED_COMPRESSED,
    SNIFFED_PARQUET,
    SNIFFED_ARROW,
    SNIFFED_NUMPY,
    SNIFFED_BINARY, /* any other that is no text */
};

/* How much of a file is looked at. */
enum { SNIFF_BYTES = 65536 };
enum sniffed sniff_format(struct slice beginning);
/* What to do about a format that has no reader; NULL for the others. */
const char *sniff_refusal(enum sniffed format);
/* Whether it begins like one of Privoxy's action files, as "{+block}" does. */
bool sniff_is_privoxy(struct slice text);

#endif
