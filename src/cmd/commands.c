/* The subcommands, in the order in which the help lists them. */
#include "cmd/commands.h"
#include "lists_cli/follow/outlet_kinds.h"

#include <stddef.h>

const struct command *const commands[] = {
    /* models' verdicts */
    &command_spot_check,
    &command_combine,
    &command_fit,
    &command_backtest,
    /* every day */
    &command_import,
    &command_feed,
    &command_report,
    &command_unban,
    &command_lookup,
    &command_why,
    &command_unblock,
    &command_watch,
    &command_show,
    &command_export,
    &command_certificate,
    &command_verify,
    &command_follow,
    &command_status,
    /* setting up by role */
    &command_setup_member,
    &command_setup_host,
    &command_setup_invite,
    &command_setup_join,
    &command_setup_admit,
    &command_setup_restore,
    &command_setup_undo,
    /* trying it out */
    &command_demo,
    &command_quorum,
    &command_testnet_up,
    &command_testnet_new,
    /* questions and evidence */
    &command_ask,
    &command_tell,
    &command_retract,
    &command_close,
    &command_reveal,
    &command_family,
    /* topics, juries and series */
    &command_topic_list,
    &command_topic_propose,
    &command_topic_vote,
    &command_topic_end,
    &command_vote,
    &command_gate,
    &command_series,
    &command_station,
    &command_answer,
    &command_record,
    /* founding and changing a group */
    &command_member_new,
    &command_member_card,
    &command_group_new,
    &command_group_show,
    &command_member_join,
    &command_member_list,
    &command_member_propose,
    &command_group_save,
    &command_member_move,
    &command_member_learn,
    /* running a member */
    &command_start,
    &command_source_list,
    &command_source_remove,
    &command_config_check,
    &command_config_show,
    &command_token_add,
    &command_token_list,
    &command_token_revoke,
    &command_token_new,
    &command_allow,
    &command_tls_new,
    &command_key_new,
    &command_key_next,
    &command_key_show,
    &command_cometbft_init,
    &command_cometbft_start,
    &command_debug_bundle,
    &command_completion,
    /* auditing */
    &command_members,
    &command_overlap,
    &command_objections,
    &command_audit,
    &command_proof_list,
    &command_proof_save,
    &command_proof_verify,
    &command_roster_save,
    &command_roster_check,
    &command_log,
    /* backup and recovery */
    &command_backup,
    &command_restore,
    &command_snapshot_save,
    &command_snapshot_verify,
    &command_snapshot_restore,
    &command_refound,
    &command_group_continue,
    &command_resubmit,
    &command_erase,
    /* simulation */
    &command_sim,
    &command_lab,
    NULL,
};

/* Each task's commands run from its first to the next task's. */
static const struct {
    const struct command *first;
    const char *heading;
} tasks[] = {
    {&command_spot_check, "From models' scores to verdicts"},
    {&command_import, "Every day"},
    {&command_setup_member, "Setting up, from the package"},
    {&command_demo, "Trying it out"},
    {&command_ask, "Questions and evidence"},
    {&command_topic_list, "Topics, juries and series"},
    {&command_member_new, "Founding and changing a group"},
    {&command_start, "Running a member"},
    {&command_members, "Auditing"},
    {&command_backup, "Backup and recovery"},
    {&command_sim, "Simulation"},
};

const char *commands_heading(const struct command *command) {
    for (size_t i = 0; i < sizeof tasks / sizeof *tasks; i++)
        if (tasks[i].first == command) return tasks[i].heading;
    return NULL;
}
