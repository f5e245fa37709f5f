/* Turns the program into a liar that calls every jury's bound kept, so that a test can have a third of a group make that final. */
#include "arrays/group_table.h"

// NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names for --wrap
void __real_group_table_decide(struct group_table *table);
void __wrap_group_table_decide(struct group_table *table);

void __wrap_group_table_decide(struct group_table *table) {
    __real_group_table_decide(table);
    table->summary.immediate.finding = FINDING_KEPT;
}
// NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp)
