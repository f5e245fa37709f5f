/* Preloaded by test_power.py. The file $POWER_SWITCH holds two numbers: how many more syncs the machine's programs get, and whether one
 * of them has found none left. That one never returns, while other threads run on, as in the moment before the power goes. */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static _Atomic int *power_switch;

__attribute__((constructor)) static void power_attach(void) {
    const char *path = getenv("POWER_SWITCH");
    int file = path != NULL ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (file < 0) return;
    power_switch = mmap(NULL, 2 * sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    (void)close(file);
}

static int power_sync(long call, int file) {
    if (power_switch == NULL || power_switch[0]-- > 0) return (int)syscall(call, file);
    for (power_switch[1] = 1;;) (void)nanosleep(&(struct timespec){.tv_sec = 1}, NULL);
}

__attribute__((visibility("default"))) int fsync(int file) { return power_sync(SYS_fsync, file); }
__attribute__((visibility("default"))) int fdatasync(int file) { return power_sync(SYS_fdatasync, file); }
