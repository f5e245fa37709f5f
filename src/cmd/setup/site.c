#include "cmd/setup/site.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <grp.h>
#include <pwd.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cmd/acting.h"
#include "cmd/commands.h"
#include "cmd/group/fingerprint.h"
#include "cmd/operate/notifier.h"
#include "cmd/setup/own_member.h"
#include "crypto/secret.h"
#include "home/directory.h"
#include "home/keys.h"
#include "node/authority.h"

enum { SITE_WORDS_MAX = 16, SITE_FILE_BYTES_MAX = 1 << 18 };

int site_refuse(const struct site *site, enum status status, const char *format, ...) {
    struct config_detail detail;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(detail.text, sizeof detail.text, format, arguments);
    va_end(arguments);
    return site_check(site, status, &detail);
}

void site_note(const struct site *site, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    if (!site->is_brief) (void)vprintf(format, arguments);
    va_end(arguments);
}

int site_check(const struct site *site, enum status status, const struct config_detail *detail) {
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(site->invocation, status_name(status), "%s", detail->text);
}

static int site_refuse_path(const struct site *site, const char *path) {
    return site_refuse(site, STATUS_IO, "%s can't be changed: %s; mend that, and run this again", path,
                       strerror(errno));
}

/* A step. */

/* There a member runs without systemd, and commands run as its user. */
static bool site_is_container(const struct invocation *invocation) {
    struct stat about;
    glob_t keys = {0};
    if (geteuid() == 0 || invocation->command == &command_setup_host || site_has("/run/systemd/system")) return false;
    bool is_own = glob(OWN_MEMBERS_FOLDER "/*/" KEY_FILE, 0, NULL, &keys) == 0 &&
                  stat(keys.gl_pathv[0], &about) == 0 && about.st_uid == geteuid();
    globfree(&keys);
    return is_own;
}

/* A wheel has the program inside the Python module. */
static int site_refuse_wheel(const struct site *site) {
    if (!site_has(site_installed("_library.py").text)) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_NOT_ALLOWED,
        "this credimus came from pip, which installs no services; install the Debian package, which `make deb` builds, and run /usr/bin/credimus");
}

static int site_take_root(struct site *site) {
    const char *given = option_text(site->invocation, SITE_OPTION_ROOT, NULL);
    site->is_container = given == NULL && site_is_container(site->invocation);
    if (site->is_container) given = "/";
    if (given == NULL && geteuid() != 0)
        return site_refuse(site, STATUS_NOT_ALLOWED,
                           "this changes the machine's services; run it again as root, with sudo");
    if (given == NULL && !site_has("/run/systemd/system"))
        return site_refuse(
            site, STATUS_NOT_FOUND,
            "systemd does not run here; with --root DIR this writes the files, and leaves starting to you");
    if (given == NULL) return COMMAND_DONE;
    char *root = realpath(given, NULL);
    bool is_taken = root != NULL && options_is_directory(root) && strpbrk(root, " \t\n\"'\\$%,") == NULL &&
                    snprintf(site->root, sizeof site->root, "%s", root) < (int)sizeof site->root;
    free(root);
    return is_taken ? COMMAND_DONE
                    : command_misuse(site->invocation, "--root takes a directory that exists, and needs no quotes");
}

static int site_clear_entry(const char *path, const struct stat *about, int kind, struct FTW *place) {
    (void)about, (void)kind;
    if (place->level > 0) (void)remove(path);
    return 0;
}

void site_empty(const char *folder) { (void)nftw(folder, site_clear_entry, 4, FTW_DEPTH | FTW_PHYS); }

/* Services must be able to read what is written, whatever the operator's umask. */
int site_run(const struct invocation *invocation, int (*step)(struct site *site, void *work), size_t work_bytes) {
    struct site site = {.invocation = invocation,
                        .is_brief = isatty(STDOUT_FILENO) == 1 && !option_given(invocation, SITE_OPTION_VERBOSE)};
    STEP(site_refuse_wheel(&site));
    STEP(site_take_root(&site));
    (void)umask(022);
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    (void)snprintf(site.scratch, sizeof site.scratch, "%s/credimus-setup.XXXXXX",
                   site.is_container      ? "/tmp"
                   : site.root[0] != '\0' ? site.root
                                          : "/run");
    if (mkdtemp(site.scratch) == NULL) return site_refuse_path(&site, site.scratch);
    void *work = calloc(1, work_bytes);
    CHECK(work != NULL);
    int code = step(&site, work);
    if (site.left.bytes > 0) (void)printf("left to you:%.*s\n", (int)site.left.bytes - 1, site.left.data);
    text_free(&site.left);
    site_empty(site.scratch);
    (void)rmdir(site.scratch);
    crypto_wipe(site.said, sizeof site.said);
    crypto_wipe(work, work_bytes);
    free(work);
    return code;
}

/* Files. */

struct site_path site_path(const struct site *site, const char *format, ...) {
    struct site_path path;
    size_t from = site->is_container ? 0 : strlen(site->root);
    va_list arguments;
    memcpy(path.text, site->root, from);
    va_start(arguments, format);
    (void)vsnprintf(path.text + from, sizeof path.text - from, format, arguments);
    va_end(arguments);
    return path;
}

struct site_path site_scratch(const struct site *site, const char *name) {
    struct site_path path;
    MUST(config_path(site->scratch, name, path.text, sizeof path.text));
    return path;
}

struct site_path site_installed(const char *below) {
    char prefix[CONFIG_PATH_BYTES / 2] = "";
    struct site_path path;
    ssize_t bytes = readlink("/proc/self/exe", prefix, sizeof prefix - 1);
    char *end = NULL;
    for (char *at = prefix; bytes > 0 && (at = strstr(at, "/bin/credimus")) != NULL; at++) end = at;
    if (end != NULL) *end = '\0';
    (void)snprintf(path.text, sizeof path.text, "%s/%s", end != NULL ? prefix : "/usr", below);
    return path;
}

struct site_path site_packaged(const struct site *site, const char *name) {
    struct site_path path;
    MUST(config_path(site_installed("share/credimus").text, name, path.text, sizeof path.text));
    const struct site_path own = site_path(site, "%s", path.text);
    return site_has(own.text) ? own : path;
}

bool site_has(const char *path) { return access(path, F_OK) == 0; }

static int site_make_above(const struct site *site, const char *path) {
    char above[CONFIG_PATH_BYTES];
    for (const char *slash = path; (slash = strchr(slash + 1, '/')) != NULL;) {
        (void)snprintf(above, sizeof above, "%.*s", (int)(slash - path), path);
        if (mkdir(above, 0755) != 0 && !options_is_directory(above)) return site_refuse_path(site, above);
    }
    return COMMAND_DONE;
}

static int site_refuse_user(const struct site *site, const char *user) {
    return site_refuse(site, STATUS_NOT_FOUND, "there is no user %s; install the package, or run systemd-sysusers",
                       user);
}

int site_make_folder(const struct site *site, const char *path, const char *user) {
    const struct passwd *owner = getpwnam(user);
    if (site->root[0] == '\0' && owner == NULL) return site_refuse_user(site, user);
    STEP(site_make_above(site, path));
    if (mkdir(path, 0700) != 0) return errno == EEXIST ? COMMAND_DONE : site_refuse_path(site, path);
    if (site->root[0] != '\0' || lchown(path, owner->pw_uid, owner->pw_gid) == 0) return COMMAND_DONE;
    return site_refuse_path(site, path);
}

static bool site_holds(const char *path, struct slice content) {
    struct config_detail detail;
    size_t bytes;
    char *found = malloc(SITE_FILE_BYTES_MAX);
    CHECK(found != NULL);
    bool is_same = file_read(path, false, found, SITE_FILE_BYTES_MAX, &bytes, &detail) == STATUS_OK &&
                   slice_equal(slice_of(found, bytes), content);
    free(found);
    return is_same;
}

int site_write(const struct site *site, const char *path, const char *text, const char *group) {
    return site_write_bytes(site, path, slice_of_text(text), group);
}

int site_write_bytes(const struct site *site, const char *path, struct slice content, const char *group) {
    struct config_detail detail;
    bool is_shared = group != NULL && site->root[0] == '\0';
    const struct group *readers = is_shared ? getgrnam(group) : NULL;
    if (is_shared && readers == NULL) return site_refuse_user(site, group);
    if (!site_holds(path, content)) {
        STEP(site_make_above(site, path));
        STEP(site_check(site, file_replace(path, group != NULL ? 0600 : 0644, content, &detail), &detail));
        site_note(site, "wrote %s\n", path);
    }
    if (!is_shared || (lchown(path, 0, readers->gr_gid) == 0 && chmod(path, 0640) == 0)) return COMMAND_DONE;
    return site_refuse_path(site, path);
}

int site_remove(const struct site *site, const char *path) {
    if (remove(path) != 0) return errno == ENOENT || errno == ENOTEMPTY ? COMMAND_DONE : site_refuse_path(site, path);
    (void)printf("removed %s\n", path);
    return COMMAND_DONE;
}

/* Commands. */

static int site_open_record(void) {
    int record = memfd_create("said", MFD_CLOEXEC);
    CHECK(record >= 0);
    (void)fflush(stdout);
    return record;
}

static void site_close_record(struct site *site, int record) {
    ssize_t bytes = pread(record, site->said, sizeof site->said - 1, 0);
    site->said[bytes > 0 ? bytes : 0] = '\0';
    (void)close(record);
}

/* Neither the option parser nor another program changes them. */
static int site_copy_words(const char *const *words, char *ret_words[SITE_WORDS_MAX]) {
    int count = 0;
    while (words[count] != NULL) count++;
    CHECK(count < SITE_WORDS_MAX);
    memcpy((void *)ret_words, (const void *)words, ((size_t)count + 1) * sizeof *words);
    return count;
}

static void site_redirect(int output, int errors) {
    (void)fflush(stdout);
    bool is_done = dup2(output, STDOUT_FILENO) >= 0 && dup2(errors, STDERR_FILENO) >= 0;
    CHECK(is_done);
}

int site_try(struct site *site, const struct command *command, const char *const *words) {
    char *arguments[SITE_WORDS_MAX], error[OPTIONS_ERROR_BYTES];
    struct invocation invocation;
    enum status status = options_parse(command, site_copy_words(words, arguments), arguments, &invocation, error);
    int record = site_open_record(), output = dup(STDOUT_FILENO), errors = dup(STDERR_FILENO);
    site_redirect(record, record);
    int code = status == STATUS_OK ? command_run(&invocation) : command_misuse(&invocation, "%s", error);
    site_redirect(output, errors);
    (void)close(output);
    (void)close(errors);
    site_close_record(site, record);
    return code;
}

int site_call(struct site *site, const struct command *command, const char *const *words) {
    int code = site_try(site, command, words);
    if (code != COMMAND_DONE) (void)fputs(site->said, stderr);
    return code;
}

static int site_spawn(const char *const *words, int output, int errors) {
    char *arguments[SITE_WORDS_MAX];
    posix_spawn_file_actions_t actions;
    pid_t child;
    int how = -1;
    (void)site_copy_words(words, arguments);
    MUST(posix_spawn_file_actions_init(&actions));
    MUST(posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO));
    MUST(posix_spawn_file_actions_adddup2(&actions, errors, STDERR_FILENO));
    if (posix_spawnp(&child, arguments[0], &actions, NULL, arguments, environ) == 0) (void)waitpid(child, &how, 0);
    (void)posix_spawn_file_actions_destroy(&actions);
    return how != -1 && WIFEXITED(how) ? WEXITSTATUS(how) : -1;
}

bool site_ask(struct site *site, const char *const *words) {
    if (site->root[0] != '\0') return false;
    int record = site_open_record(), code = site_spawn(words, record, record);
    site_close_record(site, record);
    return code == 0;
}

int site_capture(struct site *site, const char *const *words, struct text *ret_output) {
    char piece[4096];
    int output = site_open_record(), errors = site_open_record(), code = site_spawn(words, output, errors);
    site_close_record(site, errors);
    for (ssize_t bytes;
         !ret_output->failed && (bytes = pread(output, piece, sizeof piece, (off_t)ret_output->bytes)) > 0;)
        text_put(ret_output, piece, (size_t)bytes);
    (void)close(output);
    return ret_output->failed ? -1 : code;
}

int site_systemctl(struct site *site, const char *const *words) {
    const char *line[SITE_WORDS_MAX] = {"systemctl"};
    size_t count = 1;
    if (site->is_container) return COMMAND_DONE;
    for (; words[count - 1] != NULL; count++) line[count] = words[count - 1];
    if (site->root[0] == '\0' && !site_ask(site, line)) {
        (void)fputs(site->said, stderr);
        return site_refuse(
            site, STATUS_UNAVAILABLE,
            "systemctl failed for %s; `journalctl -e` says why. Then run this again, or `credimus setup undo`",
            line[count - 1]);
    }
    site_note(site, "%s", site->root[0] == '\0' ? "ran" : "left to you:");
    for (size_t i = 0; i < count; i++) {
        site_note(site, " %s%s", line[i], i + 1 < count ? "" : "\n");
        if (site->is_brief && site->root[0] != '\0')
            text_format(&site->left, " %s%s", line[i], i + 1 < count ? "" : ";");
    }
    return COMMAND_DONE;
}

/* People. */

void site_print_notifying(const struct site *site) {
    if (!site->is_container && !site_has(site_path(site, NOTIFIER_PROGRAM).text))
        (void)printf("to get mail or a message when something breaks, see %s\n",
                     site_installed("share/doc/credimus/docs/operate/health.md").text);
}

static int site_judge_ticket(const struct site *site, const char *text, enum ticket_kind kind,
                             struct ticket *ret_ticket) {
    static const char *const steps[TICKET_KINDS] = {"host", "join", "admit"};
    static const char *const makers[TICKET_KINDS] = {"member", "invite", "join"};
    enum status status = ticket_read(slice_of_text(text), ret_ticket);
    if (status == STATUS_NOT_FOUND)
        return site_refuse(site, status, "this needs the line that `credimus setup %s` has printed; copy all of it",
                           makers[kind]);
    if (status == STATUS_VERSION)
        return site_refuse(site, status, "this line is from a newer release; upgrade credimus here");
    if (status != STATUS_OK)
        return site_refuse(
            site, status,
            "this line is cut off or was changed. Copy it again, without line breaks, or have `credimus setup %s` print another",
            makers[kind]);
    if (ret_ticket->kind == kind) return COMMAND_DONE;
    return site_refuse(site, STATUS_BAD_VALUE, "this line is for another step; give it to `credimus setup %s`",
                       steps[ret_ticket->kind]);
}

/* With `ret_is_given`, an input of nothing but blanks is no error. */
static int site_read_ticket(const struct site *site, enum ticket_kind kind, struct ticket *ticket,
                            bool *ret_is_given) {
    const struct invocation *invocation = site->invocation;
    char line[2 * TICKET_TEXT_BYTES] = "";
    struct ticket found;
    if (invocation->arguments_count > 0 && strcmp(invocation->arguments[0], "-") != 0)
        return site_judge_ticket(site, invocation->arguments[0], kind, ticket);
    bool is_typed = isatty(STDIN_FILENO) == 1, is_blank = true;
    if (is_typed)
        (void)fputs(ret_is_given != NULL ? "Paste a new line, or just press Enter: " : "Paste the line: ", stderr);
    while (fgets(line, sizeof line, stdin) != NULL) {
        is_blank &= line[strspn(line, " \t\r\n")] == '\0';
        if (is_typed || ticket_read(slice_of_text(line), &found) != STATUS_NOT_FOUND) break;
    }
    if (ret_is_given != NULL) *ret_is_given = !is_blank;
    int code = is_blank && ret_is_given != NULL ? COMMAND_DONE : site_judge_ticket(site, line, kind, ticket);
    crypto_wipe(line, sizeof line);
    crypto_wipe(&found, sizeof found);
    return code;
}

int site_take_ticket(const struct site *site, enum ticket_kind kind, struct ticket *ret_ticket) {
    return site_read_ticket(site, kind, ret_ticket, NULL);
}

int site_offer_ticket(const struct site *site, enum ticket_kind kind, struct ticket *ticket, bool *ret_is_given) {
    *ret_is_given = true;
    return site_read_ticket(site, kind, ticket, ret_is_given);
}

static bool site_has_same_digits(const char *a, const char *b) {
    for (;; a++, b++) {
        a += strspn(a, " -");
        b += strspn(b, " -");
        if (*a != *b || *a == '\0') return *a == *b;
    }
}

bool site_confirm(const char *question) {
    char answer[16];
    (void)fprintf(stderr, "%s [y/N] ", question);
    return fgets(answer, sizeof answer, stdin) != NULL && (answer[0] == 'y' || answer[0] == 'Y');
}

/* Without a terminal the digits are not shown, since they would only be copied. */
int site_compare(const struct site *site, const struct hash *hash, uint32_t option, const char *whose) {
    char fingerprint[FINGERPRINT_BYTES];
    const char *given = option_text(site->invocation, option, NULL);
    if (given == NULL && isatty(STDIN_FILENO) != 1)
        return site_refuse(site, STATUS_USAGE, "ask %s for the fingerprint by phone, and give it with --fingerprint",
                           whose);
    fingerprint_of(hash, fingerprint);
    if (given == NULL) (void)fprintf(stderr, "Ask %s for the fingerprint by phone. Is it\n  %s", whose, fingerprint);
    if (given != NULL ? site_has_same_digits(given, fingerprint) : site_confirm(" ?")) return COMMAND_DONE;
    return site_refuse(
        site, STATUS_NOT_ALLOWED,
        "the fingerprints differ, so nothing was changed. The line may not be from %s; ask for it again, by another way",
        whose);
}

/* The sender of a ticket. */

enum status site_dial(const struct site *site, const struct ticket *ticket, const char *token,
                      struct client **ret_client, struct config_detail *ret_detail) {
    char pem[AUTHORITY_PEM_BYTES], secret[2 * KEY_BYTES + 1], url[CONFIG_ADDRESS_BYTES + 8];
    struct site_path authority = site_scratch(site, SITE_AUTHORITY_FILE), own = site_scratch(site, "token");
    size_t bytes = authority_wrap(slice_of(ticket->authority, ticket->authority_bytes), pem);
    TRY(file_replace(authority.text, 0644, slice_of(pem, bytes), ret_detail));
    bytes_to_hex(ticket->key, KEY_BYTES, secret);
    secret[sizeof secret - 1] = '\n';
    enum status status = file_replace(own.text, 0600, slice_of(secret, sizeof secret), ret_detail);
    crypto_wipe(secret, sizeof secret);
    TRY(status);
    (void)snprintf(url, sizeof url, "https://%s", ticket->api);
    return client_at_url(site->invocation, url, token != NULL ? token : own.text, authority.text, ret_client,
                         ret_detail);
}

static int site_check_sender(const struct site *site, const struct ticket *ticket, const char *remedy,
                             struct client *client) {
    struct config_detail detail;
    struct reply reply;
    enum status status = client_call(client, "/v1/token", slice_of(NULL, 0), NULL, &reply, &detail);
    if (status != STATUS_OK)
        return site_refuse(
            site, status,
            "%s. The member that printed the line must run, and be reachable at %s; a firewall there, such as ufw, must let that port in",
            detail.text, ticket->api);
    bool is_refused = reply.status == 401;
    reply_free(&reply);
    if (is_refused) return site_refuse(site, STATUS_UNAUTHORIZED, "%s", remedy);
    STEP(client_meet_group(client));
    if (hash_equal(&client_config(client)->chain, &ticket->chain)) return COMMAND_DONE;
    return site_refuse(site, STATUS_WRONG_CHAIN,
                       "the member at %s is in another group than the line says; ask for a new line", ticket->api);
}

int site_meet(const struct site *site, const struct ticket *ticket, const char *token, const char *remedy,
              struct client **ret_client) {
    struct config_detail detail;
    struct client *client = NULL;
    STEP(site_check(site, site_dial(site, ticket, token, &client, &detail), &detail));
    int code = site_check_sender(site, ticket, remedy, client);
    if (code == COMMAND_DONE)
        *ret_client = client;
    else
        client_close(client);
    return code;
}
