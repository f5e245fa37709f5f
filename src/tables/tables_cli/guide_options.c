/* The options of a guide (tables_cli/guide_options.h). */
#include "tables_cli/guide_options.h"

#include "reader/evidence/base_rates.h"

static int guide_options_refuse(const struct invocation *invocation, uint32_t option, const char *text) {
    char roles[512] = "";
    struct writer writer = writer_of(roles, sizeof roles - 1);
    const struct option_spec *spec = &invocation->command->options[option];
    for (enum column_role role = COLUMN_IGNORE; role < COLUMN_ROLES_COUNT && strcmp(spec->name, "column") == 0;
         role++) {
        writer_put_text(&writer, role == COLUMN_IGNORE ? "; the roles are " : ", ");
        writer_put_text(&writer, column_role_name(role));
    }
    return command_misuse(invocation, "--%s takes %.*s, not \"%s\"%s", spec->name,
                          (int)(strlen(spec->value) - strlen("...")), spec->value, text, roles);
}

static int guide_options_read_scores(const struct invocation *invocation, struct guide *guide) {
    const struct option_spec *specs = invocation->command->options;
    const char *name;
    uint32_t option = 0;
    while (specs[option].name != NULL && strcmp(specs[option].name, "scores") != 0) option++;
    if (specs[option].name == NULL) return COMMAND_DONE;
    guide->base_rates = option_text(invocation, option + 1, NULL);
    for (uint32_t i = 0; i < invocation->repeats_count; i++)
        if (invocation->repeats[i].option == option + 1 && invocation->repeats[i].value != guide->base_rates)
            return command_misuse(invocation, "--base-rates is given twice; put commas between the classes");
    if (guide->base_rates != NULL && !base_rates_valid(guide->base_rates))
        return command_misuse(invocation,
                              "--base-rates takes shares above 0 and below 1, like ill=0.05,well=0.95, not \"%s\"",
                              guide->base_rates);
    if (!option_given(invocation, option)) return COMMAND_DONE;
    int code = option_word(invocation, option, score_scale_names, score_scale_names[0], &name);
    for (unsigned i = 0; code == COMMAND_DONE && score_scale_names[i] != NULL; i++)
        if (strcmp(name, score_scale_names[i]) == 0) guide->scale = SCALE_PROBABILITIES + i;
    return code;
}

int guide_options_read_times(const struct invocation *invocation, uint32_t first, struct moment_style *ret_style) {
    static const char *const orders[] = {"dmy", "mdy", "ymd", NULL}, *const ends[] = {"end", "start", NULL};
    const char *order, *end, *zone = option_text(invocation, first, NULL);
    if (zone != NULL && !moment_set_zone(ret_style, zone))
        return command_misuse(
            invocation,
            "--timezone takes UTC, an offset like +02:00, or a name like Europe/Berlin that this system knows, not \"%s\"",
            zone);
    int code = option_word(invocation, first + 1, orders, NULL, &order);
    if (order != NULL) (void)moment_set_order(ret_style, order);
    if (code == COMMAND_DONE) code = option_word(invocation, first + 2, ends, NULL, &end);
    if (code == COMMAND_DONE && end != NULL) (void)moment_set_midnight(ret_style, end);
    return code;
}

int guide_options_read(const struct invocation *invocation, uint32_t first, struct guide *ret_guide) {
    static bool (*const adders[])(struct guide * guide, const char *text) = {
        [GUIDE_COLUMN] = guide_add_column, [GUIDE_MAP] = guide_add_map, [GUIDE_ONLY] = guide_add_choice};
    *ret_guide = (struct guide){0};
    for (uint32_t i = 0; i < invocation->repeats_count; i++) {
        const struct option_repeat *repeat = &invocation->repeats[i];
        if (repeat->option >= first && repeat->option <= first + GUIDE_ONLY &&
            !adders[repeat->option - first](ret_guide, repeat->value))
            return guide_options_refuse(invocation, repeat->option, repeat->value);
    }
    int code = guide_options_read_times(invocation, first + GUIDE_TIMEZONE, &ret_guide->times);
    return code == COMMAND_DONE ? guide_options_read_scores(invocation, ret_guide) : code;
}
