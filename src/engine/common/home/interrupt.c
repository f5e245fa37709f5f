#include "home/interrupt.h"

#include <signal.h>
#include <stddef.h>

static volatile sig_atomic_t interrupted;

static void interrupt_on_signal(int number) {
    (void)number;
    interrupted = 1;
}

void interrupt_catch_signal(int number) {
    struct sigaction action = {.sa_handler = interrupt_on_signal, .sa_flags = (int)SA_RESETHAND};
    (void)sigaction(number, &action, NULL);
}

void interrupt_catch(void) {
    static const int SIGNALS[] = {SIGINT, SIGTERM, SIGHUP};
    for (size_t i = 0; i < sizeof SIGNALS / sizeof SIGNALS[0]; i++) interrupt_catch_signal(SIGNALS[i]);
}

bool interrupt_seen(void) { return interrupted != 0; }
