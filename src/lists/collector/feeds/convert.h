/* Imports a file of reports. The whole file is read and weighed (src/tables/reader), each subject is matched to a
 * question (feeds/submit/dossiers.h), known reports are dropped (import/store/past.h), and the member checks the rest in a
 * dry run. Only then is anything submitted. A named source takes a shorter way (feeds/submit/source.h).
 *
 * Invariant: a refused file leaves nothing behind. */
#ifndef IMPORT_CONVERT_H
#define IMPORT_CONVERT_H

#include "feeds/store/served.h"
#include "feeds/submit/dossiers.h"
#include "import/input.h"
#include "import/weigh/tally.h"
#include "reader/report.h"
#include "reader/sniff.h"

struct claim;

struct convert {
    struct importer *importer;
    const char *file;
    char *text; /* of the file; reading may modify it */
    size_t bytes;
    struct input *input; /* NULL, or what holds the text and is freed once that is read */
    enum sniffed format;
    const char *model_file; /* NULL: the default model */
    const char *question;   /* for everything in the file; NULL: by subject */
    const char *ack;
    const char *source; /* NULL: each report keeps its own observation */
    bool replaces;      /* the file is all that the source lists */
    bool forces;        /* even if nearly all is retracted */
    bool skips;         /* skips subjects without a question */
    bool is_dry;        /* prints what it would tell */
    struct import_wish wish;
    bool is_page; /* of a feed */
    /* NULL, or an object. If the page refers to indicators that nobody has described, their ids become its keys and nothing is imported. */
    json_t *unknown;
    struct served_place place; /* of a page */
    /* NULL, or it sees each claim of a named source, and may add what the file can't say. */
    void (*annotate)(void *context, struct claim *claim);
    /* NULL, or it sees a claim for each of that source's reports that a file which doesn't replace lacks, and may give it an end
     * and a content. A report whose end has passed is retracted. */
    void (*recall)(void *context, struct claim *claim);
    void *annotate_context; /* of both */
    /* From convert_begin on. */
    uint64_t model_digest;
    struct model *model;
    struct destination destination;
};

/* Reads the model and finds the destination.
 * Always call convert_end. */
enum status convert_begin(struct convert *convert);
void convert_end(struct convert *convert);

/* Imports the file. */
enum status convert_file(const struct convert *convert);

/* The same for a page. It prints no result, but adds it to `tally`. */
enum status convert_page(const struct convert *convert, struct tally *tally);

/* 64 bits of its SHA-256. */
uint64_t convert_digest(struct slice text);
/* The scope of its reports in the mirror (feeds/store/mirror.h). */
uint64_t convert_scope(const struct convert *convert);

/* Says why the file `name` is refused. */
enum status convert_refuse(const struct convert *convert, const char *name, enum status status,
                           const struct blame *blame);
/* Opens and locks the record of the member's imports. */
enum status convert_open_past(const struct convert *convert, struct past **ret_past);
/* Adds one of the reports' ids to the keys of `ids`. */
void convert_add_key(const struct reports *reports, struct report_text text, json_t *ids);

/* The steps that a named source shares with other files. */

/* Reads the file into `reports`, which always needs reports_free. Ids from earlier files are explained by `past`, or
 * by the mirror that the caller has attached. */
enum status convert_read(const struct convert *convert, struct past *past, int64_t now_s, struct reports *reports);
/* Fills `convert->unknown`, and returns whether it has any keys. */
bool convert_finds_unknown(const struct convert *convert, const struct reports *reports);
/* Adds what was read and left out to the tally, and tells the user. */
void convert_sum_up(const struct convert *convert, struct reports *reports, struct tally *tally);
/* The last line of a dry run. */
void convert_print_dry(const struct convert *convert, const struct tally *tally, uint32_t questions);
/* Notes what the file's ids stand for, since sightings in a later file may give only the id. */
void convert_remember_things(struct past *past, const struct reports *reports);

#endif
