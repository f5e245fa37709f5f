/* Shared options (lists_cli/feed/convert_options.h). */
#include "lists_cli/feed/convert_options.h"

#include "base/decimal.h"
#include "feeds/submit/source.h"
#include "tables_cli/confined/confined.h"
#include "wire/field.h"

int convert_option_seconds(const struct invocation *invocation, uint32_t option, uint64_t otherwise_s,
                           uint64_t *ret_s) {
    const char *text = option_text(invocation, option, NULL);
    uint64_t duration_us = otherwise_s * 1000000;
    if (text != NULL && options_duration(text, &duration_us) != STATUS_OK)
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, invocation->command->options[option].name, text);
    *ret_s = (duration_us + 999999) / 1000000;
    return COMMAND_DONE;
}

static int convert_read_terms(const struct invocation *invocation, struct import_wish *wish) {
    static const char *const modes[] = {"pool", NULL};
    const char *mode;
    for (uint32_t option = CONVERT_MODE; option <= CONVERT_LIFETIME; option++)
        if (option_given(invocation, option) && !wish->asks)
            return command_misuse(invocation, "--%s needs --ask", invocation->command->options[option].name);
    wish->has_mode = option_given(invocation, CONVERT_MODE);
    wish->has_rho = option_given(invocation, CONVERT_RHO);
    wish->has_lifetime = option_given(invocation, CONVERT_LIFETIME);
    wish->rho_thousandths = WISH_RHO_THOUSANDTHS;
    if (wish->has_rho && (decimal_parse(slice_of_text(option_text(invocation, CONVERT_RHO, "")), 3,
                                        &wish->rho_thousandths) != STATUS_OK ||
                          wish->rho_thousandths < 0 || wish->rho_thousandths > 1000))
        return command_refuse(invocation, status_name(STATUS_BAD_VALUE),
                              "--rho takes a number from 0 to 1 with at most three decimals");
    int code = option_word(invocation, CONVERT_MODE, modes, "pool", &mode);
    if (code != COMMAND_DONE) return code;
    return convert_option_seconds(invocation, CONVERT_LIFETIME, WISH_LIFETIME_S, &wish->lifetime_s);
}

static int convert_check_source(const struct invocation *invocation, const struct convert *convert) {
    if (convert->replaces && convert->source == NULL)
        return command_misuse(invocation, "--replace needs --source NAME");
    if (convert->source != NULL && !field_text_valid(slice_of_text(convert->source), SOURCE_NAME_BYTES_MAX))
        return command_misuse(invocation, "--source takes a name of 1 to %d bytes", SOURCE_NAME_BYTES_MAX);
    return COMMAND_DONE;
}

int convert_option_marking(const struct invocation *invocation, enum marking *ret_widest) {
    const char *widest;
    int code = option_word(invocation, CONVERT_TLP, marking_names, marking_names[0], &widest);
    for (*ret_widest = MARKING_GREEN; code == COMMAND_DONE && strcmp(widest, marking_names[*ret_widest]) != 0;)
        ++*ret_widest;
    return code;
}

int convert_options_read(struct engine_run *run, const char *list, struct convert *ret_convert) {
    const struct invocation *invocation = run->invocation;
    const char *source = option_text(invocation, CONVERT_SOURCE, list);
    bool has_end = option_given(invocation, CONVERT_FOR);
    *ret_convert = (struct convert){
        .importer = &run->importer,
        .model_file = option_text(invocation, CONVERT_MODEL, NULL),
        .source = source,
        .replaces = (list != NULL && !has_end) || option_given(invocation, CONVERT_REPLACE),
        .forces = option_given(invocation, CONVERT_FORCE),
        .wish.asks = list != NULL || convert_options_ask(invocation),
        .wish.topic = option_text(invocation, CONVERT_TOPIC, source != NULL || has_end ? TOPIC_THREATS : NULL),
        .is_dry = option_given(invocation, CONVERT_DRY_RUN)};
    int code = convert_option_marking(invocation, &ret_convert->wish.widest);
    if (code == COMMAND_DONE) code = guide_options_read(invocation, CONVERT_GUIDE, &run->importer.guide);
    if (code == COMMAND_DONE) code = convert_check_source(invocation, ret_convert);
    if (code == COMMAND_DONE) code = convert_option_seconds(invocation, CONVERT_FOR, 0, &ret_convert->wish.for_s);
    if (code != COMMAND_DONE) return code;
    if (has_end && ret_convert->wish.for_s == 0) return command_misuse(invocation, "--for takes a time above 0");
    return convert_read_terms(invocation, &ret_convert->wish);
}
