/* The table of subcommands (cli/command.h), and how the help and the manual group it. */
#ifndef CMD_COMMANDS_H
#define CMD_COMMANDS_H

#include "cli/command.h"

/* The heading that comes before this command, or NULL if it belongs under the previous one. */
const char *commands_heading(const struct command *command);

/* Every subcommand; ends with NULL. */
extern const struct command *const commands[];

/* Each is defined in a file of its name, here or among a part's commands. */
extern const struct command command_demo;
extern const struct command command_quorum;
extern const struct command command_key_new;
extern const struct command command_key_next;
extern const struct command command_key_show;
extern const struct command command_token_new;
extern const struct command command_tls_new;
extern const struct command command_token_add;
extern const struct command command_token_list;
extern const struct command command_token_revoke;
extern const struct command command_audit;
extern const struct command command_testnet_new;
extern const struct command command_testnet_up;
extern const struct command command_start;
extern const struct command command_cometbft_init;
extern const struct command command_cometbft_start;
extern const struct command command_ask;
extern const struct command command_tell;
extern const struct command command_answer;
extern const struct command command_station;
extern const struct command command_record;
extern const struct command command_vote;
extern const struct command command_gate;
extern const struct command command_series;
extern const struct command command_import;
extern const struct command command_feed;
extern const struct command command_source_list;
extern const struct command command_source_remove;
extern const struct command command_report;
extern const struct command command_unban;
extern const struct command command_allow;
extern const struct command command_export;
extern const struct command command_combine;
extern const struct command command_overlap;
extern const struct command command_fit;
extern const struct command command_backtest;
extern const struct command command_spot_check;
extern const struct command command_close;
extern const struct command command_retract;
extern const struct command command_reveal;
extern const struct command command_family;
extern const struct command command_members;
extern const struct command command_member_new;
extern const struct command command_member_card;
extern const struct command command_member_join;
extern const struct command command_group_new;
extern const struct command command_group_save;
extern const struct command command_group_continue;
extern const struct command command_group_show;
extern const struct command command_member_list;
extern const struct command command_member_propose;
extern const struct command command_member_learn;
extern const struct command command_member_move;
extern const struct command command_show;
extern const struct command command_lookup;
extern const struct command command_why;
extern const struct command command_unblock;
extern const struct command command_objections;
extern const struct command command_watch;
extern const struct command command_topic_list;
extern const struct command command_topic_propose;
extern const struct command command_topic_vote;
extern const struct command command_topic_end;
extern const struct command command_certificate;
extern const struct command command_verify;
extern const struct command command_status;
extern const struct command command_proof_list;
extern const struct command command_roster_save;
extern const struct command command_roster_check;
extern const struct command command_proof_save;
extern const struct command command_proof_verify;
extern const struct command command_log;
extern const struct command command_backup;
extern const struct command command_restore;
extern const struct command command_erase;
extern const struct command command_snapshot_save;
extern const struct command command_snapshot_verify;
extern const struct command command_snapshot_restore;
extern const struct command command_refound;
extern const struct command command_resubmit;
extern const struct command command_sim;
extern const struct command command_lab;
extern const struct command command_config_check;
extern const struct command command_config_show;
extern const struct command command_debug_bundle;
extern const struct command command_completion;
extern const struct command command_setup_member;
extern const struct command command_setup_host;
extern const struct command command_setup_invite;
extern const struct command command_setup_join;
extern const struct command command_setup_admit;
extern const struct command command_setup_restore;
extern const struct command command_setup_undo;

/* What `token revoke` does with the same arguments, but it prints only errors. */
int command_revoke_token(const struct invocation *invocation);

#endif
