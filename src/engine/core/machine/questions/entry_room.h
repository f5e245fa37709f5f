/* What an asked question takes of the budget, and who pays for it (machine/accounts.h). Its asker answers for its record
 * and for the empty question, and each reporter for its part of the evidence. */
#ifndef MACHINE_ENTRY_ROOM_H
#define MACHINE_ENTRY_ROOM_H

#include "machine/questions/question_entry.h"

uint64_t entry_growth_bytes(uint32_t members, const struct question_parameters *parameters);
/* The most that one tell can add to its member's account. */
uint64_t entry_tell_price(const struct setting *setting, const struct question *question);
/* All that the entry adds to the total, and the part that its asker answers for; both without its family's. */
uint64_t entry_charge(const struct question_entry *entry);
uint64_t entry_bill(const struct question_entry *entry);

/* Before a tell: STATUS_STATE_FULL. */
enum status entry_check_room(const struct setting *setting, const struct question_entry *entry, uint32_t member,
                             const struct hash *observation) MUST_USE;
/* After one that replaced nothing, and made the question's charge grow by that much. */
void entry_pay(struct setting *setting, struct question_entry *entry, uint32_t member, uint64_t grown_bytes);
/* The entry must have payments. */
void entry_set_paid(struct setting *setting, struct question_entry *entry, uint32_t member, uint64_t bytes);
/* Gives everybody's payments back. */
void entry_refund(struct setting *setting, struct question_entry *entry);

void entry_save_paid(const struct question_entry *entry, uint32_t members, struct outlet *outlet);
enum status entry_load_paid(struct setting *setting, struct question_entry *entry, struct reader *reader) MUST_USE;

/* The setting has more places than `before`: lengthens and charges all that the entry keeps for each. */
void entry_widen(struct setting *setting, struct question_entry *entry, uint32_t before);

#endif
