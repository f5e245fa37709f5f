/* The last step of a spot check: its sheets, its table, its report and its summary. Summaries are built as JSON, and printed for people from that. */
#ifndef CMD_SPOT_OUTPUTS_H
#define CMD_SPOT_OUTPUTS_H

#include "figures/figures.h"
#include "labels_cli/spot/table/spot_table.h"

enum { SPOT_NAME_BYTES = 256 };

struct spot_outputs {
    struct spot_session *session;
    const struct spot_votes *votes;
    const struct spot_sample *sample;
    const struct spot_answers *answers;
    const struct spot_group *group;
    const struct spot_table *table;

    struct credimus_spot_table described;
    struct figures figures;
    char name[SPOT_NAME_BYTES], date[sizeof "2027-01-31 23:59 UTC"]; /* the report's caption */
    struct figures_share *accuracies;
};

/* spot_spare.c */
enum status spot_spare_answers(struct spot_table *table) MUST_USE;
enum status spot_spare_file(struct spot_table *table, const char *path, const char *option) MUST_USE;

/* spot_figures.c */
/* What the user calls the batch. */
const char *spot_name_batch(struct spot_outputs *outputs);
void spot_count_figures(struct spot_outputs *outputs);
/* The counted figures as text, for the caller to free. */
char *spot_render(struct spot_outputs *outputs, void (*put)(struct prose *prose, const struct figures *figures));

/* spot_jury.c */
json_t *spot_judge_jury(const struct spot_answers *answers);
void spot_view_jury(FILE *out, const json_t *jury);

/* spot_report.c */
json_t *spot_report_draw(struct spot_outputs *outputs);
json_t *spot_report_verdicts(struct spot_outputs *outputs);

/* spot_view.c */
void spot_view_outlook(FILE *out, const json_t *report);
void spot_view_draw(FILE *out, const json_t *report);
void spot_view_verdicts(FILE *out, const json_t *report);

/* spot_results.c */
int spot_write(struct spot_outputs *outputs, enum spot_file file);
/* The table and the report, as they are now. */
int spot_write_results(struct spot_outputs *outputs);
/* Frees the votes' predictions on the way, to make room for the table. */
int spot_conclude(struct spot_outputs *outputs, struct predictions *spent);

#endif
