/* Detects a file's format from its first bytes. */
#ifndef EXCHANGE_SNIFF_H
#define EXCHANGE_SNIFF_H

#include "base/bytes.h"

enum sniffed {
    SNIFFED_EVIDENCE, /* JSON that is neither of the next two */
    SNIFFED_STIX,
    SNIFFED_MISP,
    SNIFFED_TABLE, /* any other text */
    SNIFFED_XML,
    SNIFFED_SPREADSHEET, /* XLSX, ODS: an archive */
    SNIFFED_COMPRESSED,
};

/* How much to read; pass less only if the file is shorter. */
enum { SNIFF_BYTES = 65536 };
enum sniffed sniff_format(struct slice beginning);

#endif
