/* What the import engine has of its caller: a member, a way to speak to the user, and a place for the error.
 *
 * Every function of this room that takes or holds an importer and returns a status describes its failure in `error`.
 * Results, such as a dry run's evidence, go to standard output. */
#ifndef IMPORT_IMPORTER_H
#define IMPORT_IMPORTER_H

#include "client/connection.h"
#include "reader/field/guide.h"

enum { IMPORT_ERROR_NAME_BYTES = 64, IMPORT_SENTENCE_BYTES = 4096 };

struct import_error {
    enum status status;                 /* STATUS_USAGE: the options contradict each other */
    char name[IMPORT_ERROR_NAME_BYTES]; /* stable; a member may give one that this release lacks */
    char text
        [IMPORT_SENTENCE_BYTES]; /* quotes files and servers, so it is not safe for a terminal; empty: the result says it */
    bool is_members;             /* the member's own words */
};

struct importer_ports {
    /* One sentence, which is not safe for a terminal. */
    void (*note)(void *context, char *sentence);
    /* A total of 0 ends it. May be NULL without a member. */
    void (*progress)(void *context, const char *what, size_t done, size_t total);
    bool (*is_interrupted)(void);
    /* What a run came to, if results are JSON. Takes the reference. */
    void (*result)(json_t *json);
};

struct importer {
    const struct importer_ports *ports;
    void *context;
    struct client *client;   /* NULL: files are only read */
    const char *directory;   /* the member's; NULL: it is reached by URL */
    bool is_json;            /* results are JSON, and notes that they hold are left out */
    bool is_exact;           /* files that are only read are read as for a topic without covers */
    bool reads_workbooks;    /* not for lists, whose colours, notes and footers may say what no cell does */
    struct guide guide;      /* for every file that is read */
    struct layouts *layouts; /* for every file of votes (reader/layout/layouts.h); may be NULL */
    /* For a draft of layouts; both may be NULL. The sheet to read, and an array that gets those of a workbook which has several. */
    const char *sheet;
    json_t *sheets;
    json_t *fingerprints; /* may be NULL; an object that gets the size and the CRC-32 of each place that is loaded */
    bool has_read_workbook; /* of votes or answers */
    /* An earlier release's sample has its subjects as that release has spelled the cells of workbooks. */
    enum reading_release stored_cells;
    uint64_t choices_met; /* a bit for each of the guide's choices of rows whose column some file has had */
    struct import_error error;
};

/* Fills `error` and returns `status`, which is not STATUS_OK. */
enum status importer_fail(struct importer *importer, enum status status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same under the name of a member's refusal. */
enum status importer_fail_as(struct importer *importer, const struct reply *reply, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void importer_note(const struct importer *importer, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Ports for a trial, which say nothing. */
const struct importer_ports *importer_quiet_ports(void);

static inline void importer_progress(const struct importer *importer, const char *what, size_t done, size_t total) {
    if (importer->ports->progress != NULL) importer->ports->progress(importer->context, what, done, total);
}

static inline bool importer_is_interrupted(const struct importer *importer) {
    return importer->ports->is_interrupted();
}

/* Like client_call, but anything except a 2xx reply fails and leaves nothing to free. */
enum status importer_demand(struct importer *importer, const char *path, struct slice body, const char *content_type,
                            struct reply *ret_reply) MUST_USE;
enum status importer_get(struct importer *importer, const char *path, struct reply *ret_reply) MUST_USE;
/* All topics. STATUS_BUSY if the member is recovering, and lacks the one with that name, which may be NULL. */
enum status importer_get_topics(struct importer *importer, const char *name, struct reply *ret_reply) MUST_USE;
/* As importer_demand, without parsing the reply. */
enum status importer_demand_text(struct importer *importer, const char *path, struct slice body,
                                 const char *content_type, struct reply *ret_reply) MUST_USE;
/* The jury or series of that name, as a new reference; untouched if there is none. */
enum status importer_find_rounds(struct importer *importer, const char *name, json_t **ret_topic) MUST_USE;

#endif
