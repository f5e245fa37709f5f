/* Two members who dial each other at the same moment must settle on the same connection. If each keeps another one, both
 * are lost, and the pair is without a link until the next dial. */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sodium.h>

#include "nodes.h"
#include "transport/dialer.h"
#include "transport/state.h"

/* More turns of the loop than a handshake takes. */
enum { TURNS = 8 };

static struct transport_peer *other_at(size_t node) { return &nodes[node].transport->peers[1 - node]; }

/* Neither knows the other's address at first, so that the test decides when they dial. */
static void open_without_addresses(void) {
    node_open(&nodes[0], 0);
    node_open(&nodes[1], 0);
    struct transport_member members[2] = {node_member(&nodes[0]), node_member(&nodes[1])};
    members[0].port = members[1].port = 0;
    for (size_t node = 0; node < 2; node++)
        assert_int_equal(transport_set_members(nodes[node].transport, members, 2), STATUS_OK);
}

/* It then forgets the address: no later dial can mend what this one breaks. */
static void dial_once(size_t node) {
    struct transport_member other = node_member(&nodes[1 - node]);
    dialer_set_way(&other_at(node)->listed, other.host, other.port);
    dialer_dial(other_at(node));
    other_at(node)->listed.port = 0;
}

static bool all_has_settled(const void *context) {
    (void)context;
    return other_at(0)->attempt == NULL && other_at(1)->attempt == NULL;
}

static void both_dial_then_one_connection_stays(void **state) {
    (void)state;
    for (size_t first = 0; first < 2; first++) {
        for (int head_start = 0; head_start < TURNS; head_start++) {
            open_without_addresses();
            dial_once(first);
            run_turns(head_start);
            dial_once(1 - first);
            run_until(all_has_settled, NULL);
            run_turns(TURNS);
            run_until(all_linked, &(size_t){2});
            assert_true(other_at(0)->link->dialled != other_at(1)->link->dialled);
            node_close(&nodes[0]);
            node_close(&nodes[1]);
            nodes[0].ups[1] = nodes[0].downs[1] = nodes[1].ups[0] = nodes[1].downs[0] = 0;
        }
    }
}

int main(void) {
    if (sodium_init() < 0) return 1;
    (void)signal(SIGPIPE, SIG_IGN);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(both_dial_then_one_connection_stays, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
