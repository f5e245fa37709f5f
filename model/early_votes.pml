/* One view under the ordering contract of src/engine/core/replica/README.md, "Ordering contract", with disks and crashes. It checks what agreement.pml
 * takes for granted:
 *
 *   - no honest member casts two votes that conflict;
 *   - an honest member has every finalized block on its disk;
 *   - the view ends for all honest members, wherever the adversary stops.
 *
 * There are three honest members and a liar, who leads, signs everything, and cuts anybody's power at any time. All have
 * reserved the view. The liar shows block 1 to anybody, and block 2 to member 0. */

#define HONEST  3
#define Q       3
#define NULLIFY 3 /* as a second vote; 1 and 2 finalize that block */

typedef Record {
    unsigned holds : 2;     /* a set of the blocks 1 and 2, each with its batches */
    unsigned notarize : 2;  /* the block it voted for */
    unsigned second : 2;
    unsigned notarized : 2; /* the block whose notarization it has acted on */
}
Record memory[HONEST], disk[HONEST], sent[HONEST];
byte pending[HONEST]; /* the block whose notarization it has seen */
bool abstains[HONEST];
bool twice, lost, stuck;

#define COUNT(where, field, value) \
    ((where[0].field == value) + (where[1].field == value) + (where[2].field == value))
#define HELD(where, block) (((where[0].holds | where[1].holds | where[2].holds) & block) != 0)
#define LOST(block)        (COUNT(sent, second, block) + 1 >= Q && !HELD(disk, block))
#define MINE               memory[_pid]

inline copy(to, from) {
    to.holds = from.holds;
    to.notarize = from.notarize;
    to.second = from.second;
    to.notarized = from.notarized
}

#ifdef REUSE_VIEW
#define MAY_NOTARIZE true
#else
#define MAY_NOTARIZE (!abstains[_pid])
#endif
#ifdef ACT_UNHELD
#define AVAILABLE(block) true
#else
#define AVAILABLE(block) ((MINE.holds & block) != 0)
#endif
/* If finalize votes left early too, a member that restarted could not nullify. */
#ifdef FINALIZE_UNSYNCED
#define MAY_NULLIFY  (!abstains[_pid])
#define SYNCED(vote) (vote == NULLIFY)
#else
#define MAY_NULLIFY  true
#define SYNCED(vote) true
#endif

inline cast_notarize(block) {
    MINE.notarize = block;
    printf("  view 1: member %d votes to notarize block %d\n", _pid, block);
    twice = (sent[_pid].notarize != 0 && sent[_pid].notarize != block);
    assert(!twice);
    sent[_pid].notarize = block
}

inline cast_second(vote) {
    MINE.second = vote;
    if
    :: SYNCED(vote) -> copy(disk[_pid], MINE)
    :: else
    fi;
    printf("  view 1: member %d casts vote %d (1, 2: finalize that block; 3: nullify)\n", _pid, vote);
    twice = (sent[_pid].second != 0 && sent[_pid].second != vote);
    assert(!twice);
    sent[_pid].second = vote;
    lost = LOST(1) || LOST(2);
    assert(!lost)
}

/* Honest members pass on only what they still remember. */
#define RULES(block)                                                                                                   \
    :: d_step { MINE.notarize == 0 && (MINE.holds & block) != 0 && MAY_NOTARIZE -> cast_notarize(block) }              \
    :: d_step { pending[_pid] == 0 && COUNT(memory, notarized, block) > 0 -> pending[_pid] = block }                   \
    :: d_step {                                                                                                        \
        pending[_pid] == block && (MINE.holds & block) == 0 && HELD(memory, block) -> MINE.holds = MINE.holds | block  \
    }                                                                                                                  \
    :: d_step {                                                                                                        \
        pending[_pid] == block && MINE.notarized == 0 && AVAILABLE(block) ->                                           \
        MINE.notarized = block;                                                                                        \
        if                                                                                                             \
        :: MINE.second == 0 -> cast_second(block)                                                                      \
        :: else                                                                                                        \
        fi                                                                                                             \
    }

active [HONEST] proctype member() {
end:
    do
    RULES(1)
    RULES(2)
    :: d_step { MINE.second == 0 && MAY_NULLIFY -> cast_second(NULLIFY) }
    od
}

#define SHOW(m, block)                                                                                                 \
    :: d_step { memory[m].holds == 0 -> memory[m].holds = block }                                                      \
    :: d_step { COUNT(sent, notarize, block) + 1 >= Q -> pending[m] = block }
#define MEDDLE(m)                                                                                                      \
    SHOW(m, 1)                                                                                                         \
    :: d_step { copy(disk[m], memory[m]) }                                                                             \
    :: d_step {                                                                                                        \
        printf("  view 1: member %d restarts\n", m);                                                                   \
        copy(memory[m], disk[m]);                                                                                      \
        pending[m] = 0;                                                                                                \
        abstains[m] = true                                                                                             \
    }

active proctype adversary() {
    do
    SHOW(0, 2)
    MEDDLE(0)
    MEDDLE(1)
    MEDDLE(2)
    :: break
    od;
    timeout;
    stuck = COUNT(memory, second, NULLIFY) < Q && COUNT(memory, notarized, 0) > 0;
    assert(!stuck)
}
