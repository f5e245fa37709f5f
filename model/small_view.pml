/* One view of a group of three, who must all sign (docs/trust/protocol.md 2, "Amnesia in a small group"). Members lose their
 * ledgers, and with them every vote that they cast or held; and they crash, which loses early votes. Does the view still end
 * everywhere, and never with both a finalization and a nullification?
 *
 * Each member holds sets of votes, one bit a member. A member passes on its own votes and whole certificates, and reminds
 * another of that one's votes. There is one block, since agreement.pml covers a leader with two. */

#define ALL     7
#define BIT(i)  (1 << (i))
#define ME      BIT(_pid)
#ifndef FORGETTERS
#define FORGETTERS 2 /* the first so many lose their ledgers once */
#endif

byte notarize[3], nullify[3];
byte finalize; /* who knows of its own finalize vote; those of others forbid nothing */
byte ever_finalized, ever_nullified; /* who has signed that, whoever holds it now */
byte forgot, crashed;
bool twice, stuck;

#define OVER(i) (notarize[i] == ALL || nullify[i] == ALL)

/* A larger group's rules, each of which leaves a small one stuck. */
#ifdef SITS_OUT
#define MAY_VOTE ((forgot & ME) == 0)
#else
#define MAY_VOTE true
#endif
#ifdef BOUND_BY_REMINDER
#define MAY_NULLIFY ((finalize & ME) == 0)
#else
#define MAY_NULLIFY true
#endif

#define JUDGE twice = (ever_finalized == ALL && ever_nullified == ALL); assert(!twice)
#define TOLD(set, to) (set[_pid] == ALL -> ALL : set[_pid] & (ME | BIT(to)))
#define TELL(set, to) d_step { to != _pid && (TOLD(set, to) & ~set[to]) != 0 -> set[to] = set[to] | TOLD(set, to) }
#define TELL_ALL(set) TELL(set, 0) :: TELL(set, 1) :: TELL(set, 2)

active [3] proctype member() {
end:
    do
    :: d_step {
        MAY_VOTE && !OVER(_pid) && ((notarize[_pid] | crashed) & ME) == 0 ->
        notarize[_pid] = notarize[_pid] | ME;
        printf("  view 1: member %d votes to notarize\n", _pid)
    }
    :: d_step {
        MAY_VOTE && notarize[_pid] == ALL && ((finalize | nullify[_pid]) & ME) == 0 ->
        finalize = finalize | ME;
        ever_finalized = ever_finalized | ME;
        printf("  view 1: member %d votes to finalize\n", _pid);
        JUDGE
    }
    :: d_step {
        MAY_VOTE && MAY_NULLIFY && !OVER(_pid) && (nullify[_pid] & ME) == 0 ->
        nullify[_pid] = nullify[_pid] | ME;
        ever_nullified = ever_nullified | ME;
        printf("  view 1: member %d votes to nullify\n", _pid);
        JUDGE
    }
    :: TELL_ALL(notarize)
    :: d_step { (ever_finalized & ~finalize & ME) != 0 -> finalize = finalize | ME }
    :: TELL_ALL(nullify)
    :: d_step {
        _pid < FORGETTERS && (forgot & ME) == 0 ->
        forgot = forgot | ME;
        notarize[_pid] = 0;
        finalize = finalize & ~ME;
        nullify[_pid] = 0;
        printf("  view 1: member %d loses its ledger\n", _pid)
    }
    :: d_step {
        _pid == 2 && ((crashed | finalize | nullify[_pid]) & ME) == 0 ->
        crashed = crashed | ME;
        notarize[_pid] = 0;
        printf("  view 1: member %d crashes, and abstains\n", _pid)
    }
    od
}

/* Nothing more can happen. */
active proctype judge() {
    timeout -> stuck = !(OVER(0) && OVER(1) && OVER(2));
    assert(!stuck)
}
