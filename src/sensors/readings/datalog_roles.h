/* What each column of a log holds: by the user's word, by the role's own name, or as it would for a series. Nothing else is guessed. */
#ifndef READINGS_DATALOG_ROLES_H
#define READINGS_DATALOG_ROLES_H

#include "reader/field/advice.h"
#include "reader/table/records.h"

/* In the order of DATALOG_ROLE_NAMES. Once roles are found, an interval begins at its DATALOG_TIME. */
enum datalog_role {
    DATALOG_TIME,
    DATALOG_START,
    DATALOG_END,
    DATALOG_KNOWN,
    DATALOG_ASSET,
    DATALOG_SENSOR,
    DATALOG_VALUE,
    DATALOG_TRUTH,
    DATALOG_IGNORED,
    DATALOG_ROLES,
    DATALOG_OTHER
};
/* As --column takes them, with single blanks between. */
#define DATALOG_ROLE_NAMES "time start end answered_at asset sensor value truth ignore"

enum { DATALOG_MISSING_MAX = 8, DATALOG_CHOSEN_MAX = 256 };

/* What the options say of all files. Texts are borrowed. */
struct datalog_guide {
    struct guide guide; /* its maps, choices and times; it has no columns */
    uint32_t rules_count;
    struct datalog_rule {
        enum datalog_role role;
        struct slice column;
        bool is_met; /* some file has had that column */
    } rules[GUIDE_RULES_MAX];
    uint32_t chosen_count; /* 0: all sensors are */
    struct datalog_rule chosen[DATALOG_CHOSEN_MAX];
    bool keeps_chosen; /* by --sensors: each file has one, and counters and constants among them are evidence too */
    uint32_t missing_count;
    struct slice missing[DATALOG_MISSING_MAX];
    uint64_t choices_met; /* a bit for each of the guide's */
};

/* As it is typed. False if it is malformed or one too many. */
bool datalog_guide_add_column(struct datalog_guide *guide, const char *text);
bool datalog_guide_assigns(const struct datalog_guide *guide, enum datalog_role role);
/* As column_is, but a star at either end stands for any text, or none. */
bool datalog_is_named(struct column column, struct slice given);
/* Whether --sensors admits one with this name, or this column's. */
bool datalog_guide_chooses(struct datalog_guide *guide, struct slice name, struct column column);
/* After all files: refuses an option that names a column or a sensor that none had. A pipe may yet bring a sensor. */
enum status datalog_guide_check(const struct datalog_guide *guide, bool is_live, struct blame *ret_blame) MUST_USE;

struct datalog_roles {
    enum datalog_role of[CSV_FIELDS_MAX];
    bool has[DATALOG_ROLES];
    bool has_subjects;          /* a column is called "subject" */
    uint32_t asset_level;       /* of an MQTT topic, from 1, that names the asset; 0: none does */
    struct guide_rules choices; /* those of the guide that this file can judge */
    struct guide timing;        /* with the zone of the time's heading */
};

/* `is_of_truths`: the file has no readings. */
enum status datalog_roles_find(struct datalog_guide *guide, const struct named_row *record, bool is_of_truths,
                               struct datalog_roles *ret_roles, struct blame *ret_blame) MUST_USE;
/* Whether a column's name makes it the time, or an interval's start. */
bool datalog_roles_name_time(const struct datalog_guide *guide, const struct named_row *record);
/* Whether it is a date or a time of day, and no mere number. */
bool datalog_roles_is_written_time(struct slice value);

/* The value of the columns with a role, joined as cell_join does. It may be in `room`. */
enum { DATALOG_JOINED_BYTES = 1024 };
struct cell datalog_roles_cell(const struct datalog_roles *roles, const struct named_row *record,
                               enum datalog_role role, char room[DATALOG_JOINED_BYTES]);

#endif
