/* cmocka's skip gives no reason. This says one, in the form of tests/cluster/skips.py. */
#ifndef TEST_SKIPS_H
#define TEST_SKIPS_H

#define SKIP_BECAUSE(reason)                                                                                         \
    do {                                                                                                             \
        print_message("skipped: %s: %s\n", __func__, (reason));                                                      \
        skip();                                                                                                      \
    } while (0)

#endif
