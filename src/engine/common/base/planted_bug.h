/* Known bugs that can be switched on one at a time, to show that the simulator's checkers find them (docs/develop/TESTING.md).
 *
 * Only the build option `planted_bugs` compiles them in. In any other build PLANTED_BUG() is the constant false, and
 * what it guards is removed by the compiler. The one mutable variable is part of that build alone, and is written once,
 * before a run begins. */
#ifndef BASE_PLANTED_BUG_H
#define BASE_PLANTED_BUG_H

#include <stdbool.h>

/* To locate a bug, grep for PLANTED_BUG(NAME). scripts/planted-bugs shows how each is detected. */
#define PLANTED_BUGS(X)                                                                                              \
    X(QUORUM_ONE_TOO_LOW, quorum_one_too_low)                                                                        \
    X(VOTES_SENT_BEFORE_DURABLE, votes_sent_before_durable)                                                          \
    X(NULLIFY_AFTER_FINALIZE, nullify_after_finalize)                                                                \
    X(PARENTS_NULLIFICATIONS_NOT_CHECKED, parents_nullifications_not_checked)                                        \
    X(CUT_CONSISTENCY_NOT_CHECKED, cut_consistency_not_checked)                                                      \
    X(FORK_COMPARED_BY_SEQ, fork_compared_by_seq)                                                                    \
    X(OWN_VOTES_NOT_RESTORED, own_votes_not_restored)                                                                \
    X(BATCH_DIGEST_NOT_SIGNED, batch_digest_not_signed)                                                              \
    X(HASH_ORDER_IN_EXECUTION, hash_order_in_execution)                                                              \
    X(TIMEOUT_OVERFLOW, timeout_overflow)                                                                            \
    X(CLAIMED_HEIGHT_BELIEVED, claimed_height_believed)                                                              \
    X(INDEX_NOT_BOUNDS_CHECKED, index_not_bounds_checked)                                                            \
    X(THRESHOLD_NOT_RAISED, threshold_not_raised)                                                                    \
    X(QUORUM_OF_LAST_EPOCH, quorum_of_last_epoch)                                                                    \
    X(UNAVAILABLE_BLOCK_FINALIZED, unavailable_block_finalized)                                                      \
    X(RESERVED_VIEW_USED_AGAIN, reserved_view_used_again)                                                            \
    X(VOTES_TOO_EARLY_AFTER_AMNESIA, votes_too_early_after_amnesia)                                                  \
    X(RIVAL_AT_START_OF_LIFE, rival_at_start_of_life)                                                                \
    X(UNVERIFIED_BYTES_RELAYED, unverified_bytes_relayed)                                                            \
    X(FUTURE_DEP_WAIVED, future_dep_waived)                                                                          \
    X(OLD_DEP_JUDGED_BY_LEDGER, old_dep_judged_by_ledger)                                                            \
    X(RENEWAL_OUTLIVES_KEY, renewal_outlives_key)                                                                    \
    X(PROOF_OUTSIDE_KEY_RANGE, proof_outside_key_range)                                                              \
    X(LEAVER_NOT_HEARD, leaver_not_heard)                                                                            \
    X(STRIPPED_CONTENTS_NOT_FETCHED, stripped_contents_not_fetched)                                                  \
    X(MEDIAN_BLOCK_TIME, median_block_time)                                                                          \
    X(ATTESTED_IN_OTHER_WORDS, attested_in_other_words)                                                              \
    X(DAMAGED_PROOF_DROPPED, damaged_proof_dropped)                                                                  \
    X(STUCK_IN_RECOVERY, stuck_in_recovery)                                                                          \
    X(TRIMMED_BY_TODAYS_HEADS, trimmed_by_todays_heads)                                                              \
    X(TRIMMED_WITHOUT_WEIGHTS, trimmed_without_weights)                                                              \
    X(STRIKES_BY_ONE_ASKER, strikes_by_one_asker)                                                                    \
    X(EXECUTED_BEFORE_OWN_VOTE, executed_before_own_vote)                                                            \
    X(CERTIFICATE_GOES_BACK, certificate_goes_back)                                                                  \
    X(BATCH_SIGNED_WHILE_RECOVERING, batch_signed_while_recovering)                                                  \
    X(QUORUM_KEPT_FOR_NEWCOMER, quorum_kept_for_newcomer)                                                            \
    X(ODDS_IGNORE_LIARS, odds_ignore_liars)                                                                          \
    X(DOCKET_SKIPS_UNDECIDED, docket_skips_undecided)                                                                \
    X(EARLY_AT_ANY_QUORUM, early_at_any_quorum)                                                                      \
    X(LAPSED_CASE_NOT_COUNTED, lapsed_case_not_counted)                                                              \
    X(LEAD_NOT_TRIMMED, lead_not_trimmed)                                                                            \
    X(OVERDUE_ANSWER_IS_FREE, overdue_answer_is_free)                                                                \
    X(LATE_ANSWER_EARNS_CREDIT, late_answer_earns_credit)                                                            \
    X(ONE_VOTE_IS_AN_ANSWER, one_vote_is_an_answer)                                                                  \
    X(LATE_SECRET_TAKEN, late_secret_taken)                                                                          \
    X(MINORITY_CERTIFIES_TABLE, minority_certifies_table)                                                            \
    X(EVERY_SECRET_AWAITED, every_secret_awaited)                                                                    \
    X(PROLONGING_NOT_STORED, prolonging_not_stored)                                                                  \
    X(LOADED_SIGHTINGS_NOT_COMPARED, loaded_sightings_not_compared)                                                  \
    X(TAKING_BACK_NOT_RETRACTED, taking_back_not_retracted)                                                          \
    X(DELTA_NOT_CHECKED, delta_not_checked)                                                                          \
    X(OLDER_LIST_TAKEN, older_list_taken)                                                                            \
    X(SECOND_RESTORE_REFUSED, second_restore_refused)                                                                \
    X(LIST_DROPPED_FOR_SUCCESSOR, list_dropped_for_successor)                                                        \
    X(FOLLOWER_KEEPS_FIRST_ROSTER, follower_keeps_first_roster)                                                      \
    X(BAN_WIDENED_TOO_FAR, ban_widened_too_far)                                                                      \
    X(OWN_LIST_MISSES_ENDS, own_list_misses_ends)                                                                    \
    X(REMOVAL_FREES_BOTH_LISTS, removal_frees_both_lists)                                                            \
    X(KEPT_PIECES_FORGOTTEN, kept_pieces_forgotten)                                                                  \
    X(SPOOLED_BAN_UNDOES_UNBAN, spooled_ban_undoes_unban)                                                            \
    X(LATE_UNBAN_ENDS_NEWER_BAN, late_unban_ends_newer_ban)                                                          \
    X(EACH_BAN_CLIMBS, each_ban_climbs)                                                                              \
    X(RETRACTION_NOT_REFUSED, retraction_not_refused)                                                                \
    X(DAMAGED_ALLOW_LIST_EMPTY, damaged_allow_list_empty)                                                            \
    X(FREED_STAYS_FREE, freed_stays_free)                                                                            \
    X(PENDING_OBJECTION_NOT_STORED, pending_objection_not_stored)                                                    \
    X(OBJECTION_NOT_SUBMITTED, objection_not_submitted)                                                              \
    X(OLDER_LIST_OUTRANKS_LIFT, older_list_outranks_lift)                                                            \
    X(END_OUTLIVES_NEW_BAN, end_outlives_new_ban)                                                                    \
    X(FORGOTTEN_ENTRY_DROPPED, forgotten_entry_dropped)                                                              \
    X(FORGOTTEN_OBJECTION_DROPPED, forgotten_objection_dropped)                                                      \
    X(FORGOTTEN_LIFT_DROPPED, forgotten_lift_dropped)                                                                \
    X(KEPT_BEYOND_WITHDRAWAL, kept_beyond_withdrawal)                                                                \
    X(CLOCK_JUMP_BELIEVED, clock_jump_believed)                                                                      \
    X(CLOCK_BELIEVED_AT_START, clock_believed_at_start)                                                              \
    X(DATES_TAKEN_FOR_AGES, dates_taken_for_ages)                                                                    \
    X(SPOOL_NOT_RESTATED, spool_not_restated)                                                                        \
    X(AREA_NOT_BOUNDED, area_not_bounded)                                                                            \
    X(UNBANS_NOT_LIMITED, unbans_not_limited)                                                                        \
    X(ROOM_SHARED_BY_HOSTS, room_shared_by_hosts)

#define PLANTED_BUG_VALUE(NAME, name) PLANTED_BUG_##NAME,
enum planted_bug { PLANTED_BUG_NONE, PLANTED_BUGS(PLANTED_BUG_VALUE) PLANTED_BUG_COUNT };
#undef PLANTED_BUG_VALUE

#ifdef CREDIMUS_PLANTED_BUGS
extern enum planted_bug planted_bug;
/* Enables a bug by its lower-case name. False if unknown. */
bool planted_bug_select(const char *name);
#define PLANTED_BUG(NAME) (planted_bug == PLANTED_BUG_##NAME)
#else
#define PLANTED_BUG(NAME) false
#endif

#endif
