/* A visitor that feeds a ledger's contents straight into a replica (replica/replica.h, restoring). */
#ifndef LEDGER_RESTORER_H
#define LEDGER_RESTORER_H

#include "ledger/visitor.h"
#include "replica/replica.h"

/* `replica` must not have started. Valid for one visit. */
struct ledger_visitor ledger_restorer(struct replica *replica);

#endif
