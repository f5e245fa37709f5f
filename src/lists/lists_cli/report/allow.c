/* credimus allow: changes the books of a member's allow list (publish/allow_book.h). It works on the files, so the member need
 * not run. The lock is never held while a name server or a provider is asked. */
#include <stdlib.h>
#include <unistd.h>

#include "base/num.h"
#include "cli/client/client.h"
#include "cli/options.h"
#include "cli/terminal/screen.h"
#include "codec/utf8.h"
#include "feeds/allowed.h"
#include "home/owner.h"
#include "import/secrets.h"
#include "lists_cli/allow/allow.h"
#include "lists_cli/lookup/unapplied.h"
#include "lists_cli/report/allow_view.h"
#include "sightings/own_memory.h"
#include "text/scan.h"

/* The member asks for every name once a minute, and reads their book as often. Files are for more. */
enum { ALLOW_FIXED_MAX = 4096, ALLOW_ASKED_MAX = 256 };
/* A provider that has lost more than nine tenths is more likely an error that quotes an address. */
enum { ALLOW_SHRINKS_MAX = 10 };
enum { OPTION_ADD, OPTION_FOR, OPTION_REMOVE, OPTION_LIST, OPTION_RENEW };

static const struct option_spec allow_options[] = {
    {"add", "ENTRY", "allow an address, network, range, host name, or the ranges at a URL", 0},
    {"for", "TIME", "end that entry after so long, like 2h (default: never)", 0},
    {"remove", "ENTRY", "take an entry off the list", 0},
    {"list", NULL, "show all entries, with their origins, ends and troubles", 0},
    {"renew", "ENTRY", "ask a name or URL again now, or `all` of them; a running member does this itself", 0},
    {0},
};

static uint64_t allow_now_s(void) { return command_wall_us() / 1000000; }

/* Books. */

/* One that is being changed. */
struct allow_change {
    const struct invocation *invocation;
    enum allow_book_kind kind;
    struct allow_book book;
    int lock;
    bool is_from_copy;
};

/* Needs allow_end if it succeeds. A book that is replaced by files is not read. */
static int allow_begin(const struct invocation *invocation, enum allow_book_kind kind,
                       struct allow_change *ret_change) {
    char trouble[ALLOW_TROUBLE_BYTES] = "";
    struct config_detail detail;
    const char *directory = invocation->arguments[0];
    *ret_change = (struct allow_change){.invocation = invocation, .kind = kind};
    enum status status = allow_book_lock(directory, true, &ret_change->lock, &detail);
    if (status != STATUS_OK) return command_refuse(invocation, status_name(status), "%s", detail.text);
    if (invocation->arguments_count == 1)
        status = allow_book_load(directory, kind, false, &ret_change->book, trouble);
    ret_change->is_from_copy = trouble[0] != '\0';
    allow_book_drop_ended(&ret_change->book, allow_now_s());
    if (status == STATUS_OK) return COMMAND_DONE;
    (void)close(ret_change->lock);
    return command_refuse(invocation, status_name(status),
                          "%s, and there is no good copy; restore it, or delete it and %s" ALLOWED_COPY_SUFFIX
                          " to start anew",
                          trouble, allow_book_name(kind));
}

static int allow_save(const struct allow_change *change) {
    struct config_detail detail;
    enum status status = allow_book_save(change->invocation->arguments[0], change->kind, &change->book, &detail);
    return status == STATUS_OK ? COMMAND_DONE
                               : command_refuse(change->invocation, status_name(status), "%s", detail.text);
}

static int allow_end(struct allow_change *change, int code) {
    allow_book_free(&change->book);
    (void)close(change->lock);
    return code;
}

static bool allow_has_text(const struct allow_entry *entry, const void *text) {
    return strcmp(entry->text, text) == 0;
}

/* Files. */

static int allow_store(const struct invocation *invocation, struct allowlist *list) {
    struct allow_change change;
    allowlist_settle(list);
    size_t count = allowlist_count(list), names = list->texts[ALLOW_BELOW].count;
    int code = allow_begin(invocation, ALLOW_BOOK_FILES, &change);
    if (code != COMMAND_DONE) return code;
    allow_book_add(&change.book, ALLOW_FROM_FILE, "")->covers = *list;
    *list = (struct allowlist){0};
    code = allow_end(&change, allow_save(&change));
    if (code != COMMAND_DONE) return code;
    if (invocation->json) {
        command_print_json(json_pack("{s:I}", "entries", (json_int_t)count), 0);
        return COMMAND_DONE;
    }
    (void)printf("entries that files put on this member's allow list from now on: %zu\n", count);
    if (names > 0)
        (void)fprintf(
            stderr,
            "credimus allow: names in files cover domains, not addresses; for a host's addresses, use --add NAME\n");
    return COMMAND_DONE;
}

static int allow_take_file(const struct invocation *invocation, const char *path, struct allowlist *list) {
    struct subject subject;
    subject_of(slice_of_text(path), &subject);
    if ((subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK) &&
        OWNER_CALL(path, access(path, F_OK)) != 0)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "%s: No such file or directory; to allow that address, write --add %s", path, path);
    return allow_fetch(invocation, path, list);
}

static int allow_replace(const struct invocation *invocation) {
    struct allowlist list = {0};
    int code = COMMAND_DONE;
    for (uint32_t i = 1; i < invocation->arguments_count && code == COMMAND_DONE; i++)
        code = allow_take_file(invocation, invocation->arguments[i], &list);
    if (code == COMMAND_DONE) code = allow_store(invocation, &list);
    allowlist_free(&list);
    return code;
}

/* Single entries. */

/* What the owner has typed, in the spelling that the books have. */
struct allow_typed {
    enum allow_origin origin;
    char text[ALLOW_TEXT_BYTES_MAX + 1];
};

static int allow_spell(const struct invocation *invocation, uint32_t option, struct allow_typed *ret_typed) {
    struct slice text = scan_trim(slice_of_text(option_text(invocation, option, "")));
    struct subject subject;
    bool is_plain = text.bytes > 0 && text.bytes <= ALLOW_TEXT_BYTES_MAX && utf8_valid(text);
    for (size_t i = 0; i < text.bytes; i++) is_plain &= text.data[i] >= ' ' || text.data[i] == '\t';
    if (!is_plain)
        return command_misuse(invocation, "--%s takes one line of up to %d bytes", allow_options[option].name,
                              ALLOW_TEXT_BYTES_MAX);
    *ret_typed = (struct allow_typed){.origin = ALLOW_FROM_OWNER};
    for (size_t i = 0; i < text.bytes; i++) ret_typed->text[i] = (char)(text.data[i] == '\t' ? ' ' : text.data[i]);
    subject_of(text, &subject);
    if (options_is_url(ret_typed->text)) {
        ret_typed->origin = ALLOW_FROM_URL;
    } else if (subject.kind == SUBJECT_ADDRESS || subject.kind == SUBJECT_NETWORK) {
        memcpy(ret_typed->text, subject.text, subject.bytes + 1);
    } else if (allowed_is_host_name(text, ret_typed->text)) {
        ret_typed->origin = ALLOW_FROM_NAME;
    }
    return COMMAND_DONE;
}

/* A name also covers its domain, as in a file. False, with the reason, if there is no good answer. */
static bool allow_ask(const struct invocation *invocation, const struct allow_entry *entry, struct allowlist *covers,
                      char ret_why[ALLOWLIST_WHY_BYTES]) {
    size_t before = entry->covers.networks.count;
    if (!allow_resolve(invocation, entry->text, covers, ret_why)) return false;
    if (entry->origin == ALLOW_FROM_URL && covers->networks.count * ALLOW_SHRINKS_MAX < before) {
        (void)snprintf(ret_why, ALLOWLIST_WHY_BYTES,
                       "it has shrunk from %zu networks to %zu; if that is right, add it again", before,
                       covers->networks.count);
        return false;
    }
    if (entry->origin == ALLOW_FROM_NAME && strchr(entry->text, '.') != NULL)
        allowlist_keep(covers, ALLOW_BELOW, entry->text, ALLOW_ANY_KIND);
    allowlist_settle(covers);
    return true;
}

static int allow_fill_fixed(const struct invocation *invocation, struct allow_entry *entry) {
    char shown[128];
    struct blame blame = {0};
    (void)screen_cleaned(entry->text, shown, sizeof shown);
    if (allowed_read_entry(&entry->covers, slice_of_text(entry->text), &blame) != STATUS_OK)
        return command_misuse(invocation, "\"%s\" %s", shown, blame.text);
    allowlist_settle(&entry->covers);
    for (size_t i = 0; i < entry->covers.networks.count && entry->until_s == 0; i++)
        if (allowlist_is_too_wide(&entry->covers.networks.at[i]))
            return command_misuse(invocation,
                                  "%s would end most blocking; if you mean that, say for how long with --for", shown);
    /* Firewalls such as CSF match these by reverse DNS. */
    if (entry->covers.texts[ALLOW_BELOW].count + entry->covers.texts[ALLOW_MATCHING].count > 0 && !invocation->json)
        (void)fprintf(
            stderr,
            "credimus allow: warning: %s frees only names, and no address, since reverse DNS is not asked; for a crawler, add the URL of its ranges\n",
            shown);
    return COMMAND_DONE;
}

static int allow_fill_asked(const struct invocation *invocation, struct allow_entry *entry) {
    char why[ALLOWLIST_WHY_BYTES], name[ALLOW_TEXT_BYTES_MAX + 1];
    secrets_name_place(entry->text, name, sizeof name);
    if (entry->origin == ALLOW_FROM_URL) allow_entry_set_words(entry->holder, sizeof entry->holder, name);
    if (allow_is_cleartext(entry->text))
        return command_refuse(invocation, status_name(STATUS_NOT_ALLOWED), "%s was not added, since " ALLOW_CLEARTEXT,
                              name);
    entry->answered_s = entry->tried_s = entry->since_s;
    bool is_answered = allow_ask(invocation, entry, &entry->covers, why);
    if (!is_answered && entry->origin == ALLOW_FROM_NAME)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "%s was not added: %s. To allow only the domain, and no address, add .%s", name, why,
                              name);
    if (!is_answered)
        return command_refuse(invocation, status_name(STATUS_UNAVAILABLE), "%s was not added: %s", entry->holder,
                              why);
    return COMMAND_DONE;
}

/* Moves the entry into its book, in the place of one with the same text. */
static int allow_put(const struct invocation *invocation, struct allow_entry *entry) {
    struct allow_change change;
    size_t alike = 0, most = entry->origin == ALLOW_FROM_OWNER ? ALLOW_FIXED_MAX : ALLOW_ASKED_MAX;
    int code = allow_begin(invocation, allow_book_of(entry->origin), &change);
    if (code != COMMAND_DONE) return code;
    (void)allow_book_drop(&change.book, allow_has_text, entry->text);
    for (size_t i = 0; i < change.book.count; i++) alike += change.book.at[i].origin == entry->origin;
    if (alike >= most)
        return allow_end(&change,
                         command_refuse(invocation, status_name(STATUS_TOO_MANY),
                                        "there are %zu such entries already; remove some, or put them into a file",
                                        most));
    struct allow_entry *added = allow_book_add(&change.book, entry->origin, entry->text);
    const struct allow_entry blank = *added;
    *added = *entry;
    *entry = blank;
    code = allow_save(&change);
    if (code == COMMAND_DONE && invocation->json) command_print_json(allow_view_json(added), 0);
    if (code == COMMAND_DONE && !invocation->json) allow_view_print(added);
    return allow_end(&change, code);
}

/* A member that does not run has no hosts to wait for. The wait takes little of a short entry's time. A script that wants JSON may
 * read both streams. */
static void allow_await_hosts(const struct invocation *invocation, const char *subject, uint64_t for_us) {
    enum { ALLOW_WAIT_MS = 5000, ALLOW_WAIT_SHARE = 10 };
    uint64_t wait_ms = for_us > 0 ? num_min_u64(ALLOW_WAIT_MS, for_us / 1000 / ALLOW_WAIT_SHARE + 10) : ALLOW_WAIT_MS;
    struct client *client = client_try(invocation, invocation->arguments[0]);
    if (client == NULL) return;
    (void)fflush(stdout);
    client_set_timeout(client, ALLOW_WAIT_MS / 1000);
    json_t *topic = client_peek(client, "/v1/topics/" TOPIC_THREATS);
    json_t *hosts = topic != NULL ? unapplied_await(client, TOPIC_THREATS, slice_of_text(subject), wait_ms) : NULL;
    if (!invocation->json || isatty(STDERR_FILENO))
        unapplied_print(stderr, hosts, "credimus allow: it may be STILL DROPPED on ");
    json_decref(hosts);
    json_decref(topic);
    client_close(client);
}

static int allow_add(const struct invocation *invocation) {
    const char *length = option_text(invocation, OPTION_FOR, NULL);
    struct allow_book draft = {0};
    struct allow_typed typed;
    uint64_t for_us = 0;
    if (length != NULL && (options_duration(length, &for_us) != STATUS_OK || for_us == 0))
        return command_misuse(invocation, OPTIONS_DURATION_REFUSAL, "for", length);
    int code = allow_spell(invocation, OPTION_ADD, &typed);
    if (code != COMMAND_DONE) return code;
    struct allow_entry *entry = allow_book_add(&draft, typed.origin, typed.text);
    entry->since_s = allow_now_s();
    entry->until_s = for_us == 0 ? 0 : (command_wall_us() + for_us + 999999) / 1000000;
    code = (typed.origin == ALLOW_FROM_OWNER ? allow_fill_fixed : allow_fill_asked)(invocation, entry);
    /* A host gets an entry whole, so one of its networks stands for it. */
    if (entry->covers.networks.count > 0) prefix_text(&entry->covers.networks.at[0], typed.text);
    if (code == COMMAND_DONE) code = allow_put(invocation, entry);
    if (code == COMMAND_DONE) allow_await_hosts(invocation, typed.text, for_us);
    allow_book_free(&draft);
    return code;
}

/* Whoever removes an entry expects its address to be blocked again. Empty if nothing else allows it. */
static void allow_tell_what_is_left(const struct invocation *invocation, const char *text, char *ret_words,
                                    size_t capacity) {
    struct own_allowlist all = {0};
    struct subject subject;
    subject_of(slice_of_text(text), &subject);
    json_decref(allow_view_read(invocation, &all));
    const struct allow_entry *entry = own_allowlist_find(&all, &subject);
    if (entry == NULL || !allowlist_covers(&entry->covers, &subject))
        ret_words[0] = '\0';
    else if (entry->origin == ALLOW_FROM_FILE)
        (void)snprintf(ret_words, capacity,
                       "it is allowed by a file; change that, and run `credimus allow MEMBER_DIR FILE...` again");
    else if (entry->origin == ALLOW_FROM_HOST)
        (void)snprintf(ret_words, capacity,
                       "it is allowed since the host %s calls from there, until its token is revoked", entry->holder);
    else if (entry->origin == ALLOW_FROM_PARTNER)
        (void)snprintf(ret_words, capacity, "it is allowed since the partner %s answers there", entry->holder);
    else
        (void)snprintf(ret_words, capacity, "it is allowed by the entry %.200s", allow_entry_label(entry));
    screen_clean(ret_words);
    own_allowlist_free(&all);
}

static bool allow_is_in_force_as(const struct allow_entry *entry, const void *text) {
    return allow_has_text(entry, text) && !allow_entry_is_removed(entry);
}

/* An entry that its host goes on declaring stays, and covers nothing. Returns how many there were. */
static size_t allow_empty_declared(struct allow_book *book, const char *text) {
    size_t count = 0;
    for (size_t i = 0; i < book->count; i++) {
        struct allow_entry *entry = &book->at[i];
        if (entry->origin != ALLOW_FROM_DECLARED || entry->tried_s == 0 || !allow_is_in_force_as(entry, text))
            continue;
        allowlist_free(&entry->covers);
        count++;
    }
    return count;
}

static int allow_remove_from(const struct invocation *invocation, enum allow_book_kind kind, const char *text,
                             size_t *removed, struct allowlist *covers) {
    struct allow_change change;
    int code = allow_begin(invocation, kind, &change);
    if (code != COMMAND_DONE) return code;
    const struct allow_entry *entry = allow_book_find(&change.book, text);
    if (entry != NULL) allowlist_keep_all(covers, &entry->covers);
    size_t count = allow_empty_declared(&change.book, text);
    count += allow_book_drop(&change.book, allow_is_in_force_as, text);
    *removed += count;
    return allow_end(&change, count > 0 ? allow_save(&change) : COMMAND_DONE);
}

/* Hosts may keep an entry that this member has forgotten (follow/kept.h). `ret_was_kept` is known only if none was `removed`. */
static int allow_remove_from_hosts(const struct invocation *invocation, const struct allow_typed *typed,
                                   size_t removed, struct allowlist *covers, bool *ret_was_kept) {
    struct allow_change change;
    struct config_detail detail;
    struct blame blame = {0};
    if (typed->origin == ALLOW_FROM_NAME) allowlist_keep(covers, ALLOW_BELOW, typed->text, ALLOW_ANY_KIND);
    if (typed->origin == ALLOW_FROM_OWNER &&
        allowed_read_entry(covers, slice_of_text(typed->text), &blame) != STATUS_OK)
        return COMMAND_DONE;
    allowlist_settle(covers);
    int code = allow_begin(invocation, allow_book_of(typed->origin), &change);
    if (code != COMMAND_DONE) return code;
    struct client *client = removed == 0 ? client_try(invocation, invocation->arguments[0]) : NULL;
    long long kept = client != NULL ? unapplied_count_kept(client) : 0;
    enum status status = own_memory_remove(invocation->arguments[0], covers, allow_now_s(), &detail);
    code =
        allow_end(&change, status == STATUS_OK ? COMMAND_DONE
                                               : command_refuse(invocation, status_name(status), "%s", detail.text));
    *ret_was_kept = code == COMMAND_DONE && unapplied_await_release(client, kept);
    client_close(client);
    return code;
}

static int allow_remove(const struct invocation *invocation) {
    char shown[256], left[512];
    struct allow_typed typed;
    struct allowlist covers = {0};
    size_t removed = 0;
    bool was_kept = false;
    int code = allow_spell(invocation, OPTION_REMOVE, &typed);
    if (code == COMMAND_DONE)
        code = allow_remove_from(invocation, allow_book_of(typed.origin), typed.text, &removed, &covers);
    if (code == COMMAND_DONE)
        code = allow_remove_from(invocation, ALLOW_BOOK_DECLARED, typed.text, &removed, &covers);
    if (code == COMMAND_DONE) allow_tell_what_is_left(invocation, typed.text, left, sizeof left);
    bool was_allowed = code == COMMAND_DONE && left[0] != '\0';
    if (code == COMMAND_DONE) code = allow_remove_from_hosts(invocation, &typed, removed, &covers, &was_kept);
    allowlist_free(&covers);
    removed += was_kept;
    if (code != COMMAND_DONE) return code;
    allow_tell_what_is_left(invocation, typed.text, left, sizeof left);
    removed += was_allowed && left[0] == '\0';
    (void)screen_cleaned(typed.text, shown, sizeof shown);
    if (removed == 0)
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "%s is no entry that can be removed; %s",
                              shown, left[0] != '\0' ? left : "--list shows them all");
    if (invocation->json)
        command_print_json(json_pack("{s:I, s:b}", "removed", (json_int_t)removed, "still_allowed", left[0] != '\0'),
                           0);
    else
        (void)printf("removed %s%s%s\n", shown, left[0] != '\0' ? ", but " : "", left);
    return COMMAND_DONE;
}

/* Renewals. */

struct allow_renewals {
    json_t *entries;
    size_t failed;
};

/* `asked` is from an earlier look at the book, and may have been removed since. */
static int allow_renew_one(const struct invocation *invocation, const struct allow_entry *asked,
                           struct allow_renewals *renewals) {
    char why[ALLOWLIST_WHY_BYTES];
    struct allowlist covers = {0};
    struct allow_change change;
    bool is_answered = allow_ask(invocation, asked, &covers, why);
    int code = allow_begin(invocation, allow_book_of(asked->origin), &change);
    struct allow_entry *entry = code == COMMAND_DONE ? allow_book_find(&change.book, asked->text) : NULL;
    if (entry != NULL) {
        entry->tried_s = allow_now_s();
        allow_entry_set_words(entry->trouble, sizeof entry->trouble, is_answered ? "" : why);
        renewals->failed += !is_answered;
        if (is_answered) {
            const struct allowlist before = entry->covers;
            entry->covers = covers;
            entry->answered_s = entry->tried_s;
            covers = before;
        }
        if (!invocation->json) allow_view_print(entry);
        (void)json_array_append_new(renewals->entries, invocation->json ? allow_view_json(entry) : json_null());
    }
    allowlist_free(&covers);
    return code != COMMAND_DONE ? code : allow_end(&change, entry != NULL ? allow_save(&change) : COMMAND_DONE);
}

/* `text` is NULL for all. A damaged book is written anew from its copy. */
static int allow_renew_book(const struct invocation *invocation, enum allow_book_kind kind, const char *text,
                            struct allow_renewals *renewals) {
    struct allow_change change;
    int code = allow_begin(invocation, kind, &change);
    if (code != COMMAND_DONE) return code;
    if (change.is_from_copy) code = allow_save(&change);
    (void)close(change.lock);
    for (size_t i = 0; i < change.book.count && code == COMMAND_DONE; i++) {
        const struct allow_entry *entry = &change.book.at[i];
        bool is_asked = entry->origin == ALLOW_FROM_NAME || entry->origin == ALLOW_FROM_URL;
        if (is_asked && (text == NULL || allow_has_text(entry, text)))
            code = allow_renew_one(invocation, entry, renewals);
    }
    allow_book_free(&change.book);
    return code;
}

static int allow_renew(const struct invocation *invocation) {
    struct allow_typed typed = {0};
    int code = allow_spell(invocation, OPTION_RENEW, &typed);
    if (code != COMMAND_DONE) return code;
    struct allow_renewals renewals = {.entries = json_array()};
    const char *text = strcmp(typed.text, "all") == 0 ? NULL : typed.text;
    for (unsigned kind = 0; kind < ALLOW_BOOK_SEEN && code == COMMAND_DONE; kind++)
        if (text == NULL || kind == allow_book_of(typed.origin))
            code = allow_renew_book(invocation, (enum allow_book_kind)kind, text, &renewals);
    if (code == COMMAND_DONE && text != NULL && json_array_size(renewals.entries) == 0)
        code = command_refuse(invocation, status_name(STATUS_NOT_FOUND),
                              "this is no name or URL of the allow list; --list shows them");
    if (code == COMMAND_DONE && invocation->json)
        command_print_json(json_pack("{s:O}", "entries", renewals.entries), 0);
    json_decref(renewals.entries);
    return code == COMMAND_DONE && renewals.failed > 0 ? COMMAND_REFUSED : code;
}

static int allow_choose(const struct invocation *invocation) {
    struct config_detail detail;
    unsigned forms = invocation->arguments_count > 1;
    for (uint32_t option = OPTION_ADD; option <= OPTION_RENEW; option++)
        forms += option != OPTION_FOR && option_given(invocation, option);
    if (forms == 0)
        return command_misuse(invocation, "missing argument: FILE..., or one of --add, --remove, --list and --renew");
    if (forms > 1)
        return command_misuse(invocation, "give either files, or one of --add, --remove, --list and --renew");
    if (option_given(invocation, OPTION_FOR) && !option_given(invocation, OPTION_ADD))
        return command_misuse(invocation, "--for goes only with --add");
    if (node_config_is_misplaced(invocation->arguments[0], &detail))
        return command_refuse(invocation, status_name(STATUS_NOT_FOUND), "%s", detail.text);
    if (option_given(invocation, OPTION_ADD)) return allow_add(invocation);
    if (option_given(invocation, OPTION_REMOVE)) return allow_remove(invocation);
    if (option_given(invocation, OPTION_RENEW)) return allow_renew(invocation);
    return option_given(invocation, OPTION_LIST) ? allow_view_list(invocation) : allow_replace(invocation);
}

/* A URL that is the only argument was taken for the member, but this command works on a directory. */
static int allow_dispatch(const struct invocation *invocation) {
    const char *usual = getenv(OPTIONS_MEMBER_VARIABLE);
    struct invocation shifted = *invocation;
    if (usual != NULL && *usual != '\0' && invocation->arguments_count == 1 &&
        options_is_url(invocation->arguments[0]) && strcmp(usual, invocation->arguments[0]) != 0) {
        shifted.arguments[shifted.arguments_count++] = invocation->arguments[0];
        shifted.arguments[0] = usual;
    }
    return allow_choose(&shifted);
}

const struct command command_allow = {
    .name = "allow",
    .arguments = "MEMBER_DIR [FILE...]",
    .help = "Set what this member's hosts never block or report",
    .more =
        "A change works at once on the member and on all hosts that follow its own list, whatever the group lists. "
        "It also takes back what hosts have reported. Other members are not affected; `credimus unblock` speaks to them."
        "\n"
        "An ENTRY is one line of an allow list, a host name or a URL. Adding it again replaces its end. "
        "A network wider than /8, or /16 in IPv6, needs --for.\n"
        "A host name covers its addresses and its domain, and is resolved again every minute. "
        "A URL covers the networks that it serves, as text or in a provider's JSON, and is fetched again every six hours. "
        "End it with #PART to take only what the JSON has under that key or beside that value, like #hooks or #CLOUDFRONT. "
        "Both must answer when they are added, and later keep their last good answer. "
        "An answer is refused if it has no networks, one wider than /8 or /16, or more than an eighth of IPv4 in all, and if it has shrunk to less than a tenth.\n"
        "Each FILE is an allow list, or a directory of them. Together they replace the earlier files, and /dev/null clears those; "
        "the other entries stay.\n"
        "If a file of the list is damaged, its copy is in force, and `--renew all` writes it anew.\n"
        "Hosts and partners are added to the list automatically. --remove also takes an address that a host has declared, and what hosts have kept after a restore.",
    .options = allow_options,
    .arguments_min = 1,
    .arguments_max = COMMAND_ARGUMENTS_MAX,
    .json = true,
    .confines = true,
    .directory = COMMAND_MEMBER_FIRST,
    .run = allow_dispatch,
};
