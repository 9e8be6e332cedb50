#include "run/node/store.h"

#include <glob.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "config.h"
#include "core/config/options.h"
#include "io/files.h"
#include "io/log.h"
#include "run/node/context.h"

#define OWN(member) offsetof(struct context, member)
#define SMALL_BYTES 4096

static const struct {
	size_t member;
	const char *above; /* has a directory for each resource */
	mode_t mode;
	const char *in_manual;
} directories[] = {
    [STORE_BOOT] = {OWN(run_dir), SYSTOLE_RUNDIR, 0755, nullptr},
    [STORE_LASTING] = {OWN(state_dir), SYSTOLE_STATEDIR, 0700, "/var/lib/systole/RESOURCE"},
    [STORE_WITH_DATA] = {OWN(config.datadir), nullptr, 0, "DATADIR"},
};

/* Every file and directory of a resource, but those of workers and attributes. Of a name with a star there are several, and the path is what
 * stands before it. */
/* clang-format off */
static const struct {
	enum store_lifetime lifetime;
	const char *name, *meaning;
	size_t max; /* bytes; 0: SMALL_BYTES */
	bool warns; /* a failure of note_put() is logged */
} notes[] = {
    [NOTE_APPLIER] = {STORE_BOOT, "applier", "when the applier was last started again after an error"},
    [NOTE_ARCHIVER_STATUS] = {STORE_BOOT, "archive", "how the archive stands, as the archiver saw it last"},
    [NOTE_BACK] = {STORE_BOOT, "back", "with replicas in place, commits were not acknowledged: how long ago"},
    [NOTE_BACKUP_LOCK] = {STORE_BOOT, "backup-lock", "held while a backup is taken here"},
    [NOTE_BACKUP_FAILURE] = {STORE_BOOT, "backup-failure", "how often automatic backups have failed here in a row, and why"},
    [NOTE_BACKUP_OBSTACLE] = {STORE_BOOT, "backup-obstacle", "why a backup would fail here"},
    [NOTE_RESTORE_OBSTACLE] = {STORE_BOOT, "restore-obstacle", "why a restore would fail here, although a backup would not"},
    [NOTE_BACKUP_SERVER_DIR] = {STORE_BOOT, "backup-server", "has the socket of the server on that copy"},
    [NOTE_BACKUP_STATEMENTS] = {STORE_BOOT, "backup.sql", "what that server is to do"},
    [NOTE_CHANGE] = {STORE_BOOT, "change", "when the last election began, and of the old primary: struct begun"},
    [NOTE_CONNECTIONS] = {STORE_BOOT, "connections", "max_connections, as configured and as set for a while"},
    [NOTE_ARRIVALS] = {STORE_BOOT, "arrivals", "a switchover to this node holds many new connections"},
    [NOTE_ROOM_KEPT] = {STORE_BOOT, "room-kept", "only nodes may connect, because blocked commits have all connections"},
    [NOTE_COPIED] = {STORE_BOOT, "copied", "bytes of the copy that comes in, so far"},
    [NOTE_DELAY] = {STORE_BOOT, "delay", "the replication delay that this node is to have", .warns = true},
    [NOTE_DISCONNECTED] = {STORE_BOOT, "disconnected", "a monitor saw the replica without its source: since when"},
    [NOTE_DISK] = {STORE_BOOT, "disk", "how a small write to the server's disk has ended last", .max = 8192},
    [NOTE_TRIAL] = {STORE_BOOT, "disk-trial", "one that has not", .max = 8192},
    [NOTE_STANDSTILL] = {STORE_BOOT, "disk-standstill", "what the disk had done by then, and since when it does no more"},
    [NOTE_LAUNCHED] = {STORE_BOOT, "launched", "the server's process, and the parameters that it was launched with", .max = 1 << 18},
    [NOTE_UPGRADE_FAILURE] = {STORE_BOOT, "upgrade-failure", "why mariadb-upgrade has failed"},
    [NOTE_KEY_FILE] = {STORE_BOOT, "key-file", "the file with the running server's encryption keys; empty: none"},
    [NOTE_EXPIRY] = {STORE_BOOT, "expiry", "how long the server was told to keep its binary logs"},
    [NOTE_FAILING] = {STORE_BOOT, "failing", "what the last monitor found of transactions, and of their binary log"},
    [NOTE_GREY] = {STORE_BOOT, "grey", "since when clients wait for a commit on a server that answers"},
    [NOTE_WATCHED] = {STORE_BOOT, "watched", "the replicas among very many sessions, of which none waited"},
    [NOTE_APPLIERS] = {STORE_BOOT, "appliers", "the same of a replica's appliers"},
    [NOTE_WRITES] = {STORE_BOOT, "writes", "since when writes are pending on the primary"},
    [NOTE_DISTANCE] = {STORE_BOOT, "distance", "what a replica lacks, and since when", .max = GTID_TEXT_MAX + 256},
    [NOTE_PROBE] = {STORE_BOOT, "probe", "whether this node has reached the primary through the virtual IP"},
    [NOTE_PROBED] = {STORE_BOOT, "probed", "the primary's position at that time", .max = GTID_TEXT_MAX + 256},
    [NOTE_WRITE_COUNTS] = {STORE_BOOT, "write-counts", "the primary's counts of writes and rollbacks, while that position stands"},
    [NOTE_WATCH] = {STORE_BOOT, "watch", "whether clients should be sent here, as last seen while no monitor ran"},
    [NOTE_WATCH_FAILURE] = {STORE_BOOT, "watch-failure", "why the server has not said that since"},
    [NOTE_UNREACHED] = {STORE_BOOT, "unreached", "why no other node reaches this primary through the virtual IP"},
    [NOTE_READING] = {STORE_BOOT, "reading", "a backup or a copy reads this server's files"},
    [NOTE_ROTATED] = {STORE_BOOT, "rotated", "this node has begun a new binary log, as the target of a switchover"},
    [NOTE_TRUST] = {STORE_BOOT, "trust", "log_bin_trust_function_creators is on only while this server is a replica"},
    [NOTE_OWN_SEARCHED] = {STORE_BOOT, "own-gtid-searched", "no transaction was skipped before this own GTID"},
    [NOTE_TMPDIR] = {STORE_BOOT, "tmpdir", "the temporary directory that the agent has made for the server"},
    [NOTE_RELAY] = {STORE_BOOT, "relay", "how far the relay log is read", .max = 1 << 20},
    [NOTE_RELAY_LISTED] = {STORE_BOOT, "relay.listed", "how far an encrypted relay log is read for the applier's start", .max = 1 << 20},
    [NOTE_LOOSE] = {STORE_BOOT, "initialise.cnf", "the options with which a data directory is made"},
    [NOTE_BINLOG_LIST] = {STORE_BOOT, "binlog-list", "where the server that was launched last has its binary logs"},
    [NOTE_UNANSWERED] = {STORE_BOOT, "unanswered", "the primary that did not answer in time, and the sentence"},
    [NOTE_DENIED] = {STORE_BOOT, "denied", "why the primary did not let this node in, the last time"},
    [NOTE_HELD] = {STORE_BOOT, "held", "new connections were held back when the primary was demoted"},
    [NOTE_INSTANCES] = {STORE_BOOT, "instances", "how many there should be, and a harmful setting of Pacemaker"},
    [NOTE_KILLED] = {STORE_BOOT, "killed", "when a demotion left the server killed, and not ended"},
    [NOTE_BATCHING] = {STORE_BOOT, "batching", "the server whose appliers commit in batches"},
    [NOTE_BATCHING_HARMED] = {STORE_BOOT, "batching-harmed", "when that has last held them up"},
    [NOTE_GATHERS] = {STORE_BOOT, "gathers", "the appliers wait for each other"},
    [NOTE_LED] = {STORE_BOOT, "led", "the addresses that go with the primary"},
    [NOTE_LISTENER] = {STORE_BOOT, "listener", "when the monitor last ran that tells nothing"},
    [NOTE_NOTICED] = {STORE_BOOT, "noticed", "touched when Pacemaker is about to take the role from the old primary"},
    [NOTE_OVERRULED] = {STORE_BOOT, "overruled", "why the server was started with the parameters of before"},
    [NOTE_OVERRULING] = {STORE_BOOT, "options.cnf", "and its option file"},
    [NOTE_OUTSIDER] = {STORE_BOOT, "outsider", "the replica outside of the cluster that was cut off last"},
    [NOTE_PACE] = {STORE_BOOT, "pace",
	"the replication lag of the replicas, and how much commits are throttled", .max = 1 << 16, .warns = true},
    [NOTE_PREFERENCE] = {STORE_BOOT, "preference", "of the node's preference, and whether another is preferred", .warns = true},
    [NOTE_PROGRESS] = {STORE_BOOT, "progress", "what the detached worker does"},
    [NOTE_PROMOTED] = {STORE_BOOT, "promoted", "touched by the notification after a promotion"},
    [NOTE_CLAIMED] = {STORE_BOOT, "promoted-claimed", "the same one, once a monitor waits for the address"},
    [NOTE_UNPROMOTED] = {STORE_BOOT, "promotion-failed", "how many promotions have failed here", .warns = true},
    [NOTE_PROPERTY] = {STORE_BOOT, "property", "the record as it is in the cluster property"},
    [NOTE_PUBLISHED] = {STORE_BOOT, "published", "score and state as published, and when", .warns = true},
    [NOTE_READS] = {STORE_BOOT, "reads", "whether this node may serve reads, as published"},
    [NOTE_RELOADED] = {STORE_BOOT, "reloaded", "the primary was reloaded, and has not been promoted or probed since"},
    [NOTE_RELEASED] = {STORE_BOOT, "released", "the epoch record under which the primary runs without replicas"},
    [NOTE_POSITION] = {STORE_BOOT, "position", "what the server had executed at the last monitor", .max = GTID_TEXT_MAX},
    [NOTE_LOADING] = {STORE_BOOT, "loading", "a dump that bypasses the binary log may still be running"},
    [NOTE_REWRITTEN] = {STORE_BOOT, "rewritten", "how the primary's history was rewritten, until replicas have its data again"},
    [NOTE_UNCOUNTED_PREFIX] = {STORE_BOOT, "uncounted-*", "a disk whose counters a finished write has not moved"},
    [NOTE_FIRST] = {STORE_BOOT, "first", "the first database in the CIB, which health checks without a name ask for"},
    [NOTE_ENDING] = {STORE_BOOT, "worker-ending", "the worker has done its work, and publishes that"},
    [NOTE_RESERVE] = {STORE_BOOT, "worker-reserve", "the worker does nothing yet: a monitor is to report the dead server"},
    [NOTE_DRILLED] = {STORE_BOOT, "drilled", "the last drill that was asked for"},
    [NOTE_OUTSIDE] = {STORE_BOOT, "outside", "when the guard last saw this node outside of the cluster"},
    [NOTE_SUSPENDED] = {STORE_BOOT, "suspended", "is there while a packet filter keeps clients away, and says how"},
    [NOTE_ADDRESS_FAULT] = {STORE_BOOT, "address-fault", "why the virtual IP cannot run on this node"},
    [NOTE_REHEARSAL] = {STORE_BOOT, "rehearsed", "what the last rehearsal of a failover found missing"},
    [NOTE_SITE_WATCHED] = {STORE_BOOT, "site-watched", "when this node last knew of a primary at its own site"},
    [NOTE_SITE_YIELDED] = {STORE_BOOT, "site-yielded", "when this node last had the ticket revoked"},
    [NOTE_HEARD] = {STORE_BOOT, "heard", "when the guard last knew that a primary which Corosync keeps losing still works"},
    [NOTE_HOOK] = {STORE_BOOT, "hook-request", "the role and the epoch for which on_role_change is to be called", .max = 8192},
    [NOTE_HOOK_LOCK] = {STORE_BOOT, "hook-lock", "held by that process"},
    [NOTE_HOOK_DONE] = {STORE_BOOT, "hook-done", "the request for which on_role_change has succeeded", .max = 8192},
    [NOTE_HOOK_FAILURE] = {STORE_BOOT, "hook-failure", "why it has not succeeded yet"},
    [NOTE_HOOK_SAID] = {STORE_BOOT, "hook-said", "the same, as published for crm_mon"},
    [NOTE_HOOK_UNSURE] = {STORE_BOOT, "hook-unsure", "the epoch of a call for the role primary whose effect is not known"},
    [NOTE_HOOK_CONFIRMED] = {STORE_BOOT, "hook-confirmed",
	"the epochs of such calls of other nodes, for which this node has repeated its own"},
    [NOTE_PEERS] = {STORE_BOOT, "peers", "the names and numeric addresses of the other nodes", .max = 1 << 15},
    [NOTE_TRACKER] = {STORE_BOOT, "tracker-fault", "why connections would not be reset"},
    [NOTE_WARM_PERMIT] = {STORE_BOOT, "warm-permit", "when a monitor last saw that warming does not delay replication"},
    [NOTE_WARMTH] = {STORE_BOOT, "warmth", "when the buffer pool is warmed again, and how warm it is"},
    [NOTE_INDEX_READS] = {STORE_BOOT, "index-reads", "how often the primary has read each index, by a hash of its name", .max = 64 << 20},
    [NOTE_FOLLOWED] = {STORE_BOOT, "followed", "when the guard last saw that enough replicas follow this primary without quorum"},
    [NOTE_WITNESS] = {STORE_BOOT, "witness", "is there while this node runs as the witness"},
    [NOTE_WITNESSES] = {STORE_BOOT, "witnesses", "the nodes that have the attribute of a witness", .warns = true},
    [NOTE_CHECKED] = {STORE_BOOT, "checked", "the last server process that was checked for what it may have forgotten"},
    [NOTE_SYNCED] = {STORE_BOOT, "relay-synced", "the last server process whose whole relay log was synced after its end"},
    [NOTE_SYNC_FAILED] = {STORE_BOOT, "relay-sync-failed", "the last server process of whose relay log a sync has failed"},
    [NOTE_HELD_PORT] = {STORE_BOOT, "held-port", "the server process whose acknowledgements are held, and its source's port"},
    [NOTE_HOLD_FAILURE] = {STORE_BOOT, "hold-failure", "why they are not held, or not released"},
    [NOTE_POWER_SAFETY] = {STORE_BOOT, "power-safety", "what `systole` says of a replica that has no holder"},
    [NOTE_HOLDING] = {STORE_BOOT, "holding", "the position at the last monitor, for the file had", .max = GTID_TEXT_MAX},
    [NOTE_TARGET] = {STORE_BOOT, "target", "a position of the primary that this node has yet to reach", .max = 2 * GTID_TEXT_MAX},
    [NOTE_PRECEDING] = {STORE_BOOT, "preceding", "a primary's epoch, and the saved transactions that this node is to get back from it"},
    [NOTE_RELAY_LIST] = {STORE_BOOT, "received-list", "where the server lists the files of its relay log"},
    [NOTE_LINES] = {STORE_BOOT, "option-lines", "the option files as the server was started with them", .max = 1 << 20},
    [NOTE_EDITED] = {STORE_BOOT, "edited", "is there while they say something else"},
    [NOTE_ARGUMENTS] = {STORE_BOOT, "arguments", "for which server and settings its command line was last checked", .max = 1 << 18},
    [NOTE_OUTDATED] = {STORE_BOOT, "outdated", "is there while the server would get another command line at a restart"},
    [NOTE_REMEDY] = {STORE_BOOT, "copy-remedy", "how many bytes at the end of copies-failed say what to do"},
    [NOTE_ROUND] = {STORE_BOOT, "round", "the epoch of the election under way in which this node is the candidate"},
    [NOTE_SAID] = {STORE_BOOT, "said", "the sentence that crm_mon shows of this node"},
    [NOTE_PROBLEM] = {STORE_BOOT, "problem", "the same once it has lasted, as published for crm_mon", .max = 1024},
    [NOTE_SERVER_MARKER] = {STORE_BOOT, "server", "the process of the server"},
    [NOTE_SESSIONS] = {STORE_BOOT, "sessions", "the last session of the server's time as the primary"},
    [NOTE_SETTLED] = {STORE_BOOT, "settled", "the candidate with which this node has already agreed"},
    [NOTE_SILENT] = {STORE_BOOT, "silent", "since when the server has not answered, and what it had done by then"},
    [NOTE_SLOWED] = {STORE_BOOT, "slowed", "whether commits are throttled, as published for crm_mon"},
    [NOTE_SOURCES] = {STORE_BOOT, "sources", "which nodes replicate from another one than the primary", .warns = true},
    [NOTE_REFUSED] = {STORE_BOOT, "switchover-refused", "why the last switchover to this node was refused", .warns = true},
    [NOTE_SYSVARS] = {STORE_BOOT, "sysvars-refused", "what the server says to a variable of a parameter"},
    [NOTE_ADMITTED] = {STORE_BOOT, "admitted", "the server process whose data is the cluster's, with the identities of both"},
    [NOTE_GUARDED] = {STORE_BOOT, "guarded", "was written when the server was last seen to have Systole's plugin"},
    [NOTE_SCHEDULER] = {STORE_BOOT, "scheduler", "what was configured for the event scheduler when the server started"},
    [NOTE_SCHEDULER_DUE] = {STORE_BOOT, "scheduler-due", "the scheduler is off by the agent's will, and not by a person's"},
    [NOTE_GRANT_TRIED] = {STORE_BOOT, "grant-tried", "when the agent last failed to get the privileges for events"},
    [NOTE_RESUMED] = {STORE_BOOT, "events-resumed", "is there once this primary has enabled its events"},
    [NOTE_DEGRADED_PRIMARY] = {STORE_BOOT, "degraded-primary", "the primary's monitors whose last result was a degraded one"},
    [NOTE_DEGRADED_REPLICA] = {STORE_BOOT, "degraded-replica", "the replica's monitors whose last result was a degraded one"},
    [NOTE_KEPT] = {STORE_BOOT, "kept", "the kept data, as it was last measured", .max = 1 << 16},
    [NOTE_TELLER] = {STORE_BOOT, "teller", "the monitor that tells what is wrong, and when it last ran"},
    [NOTE_TLS_LOADED] = {STORE_BOOT, "tls-loaded", "a checksum of the certificates that the server has read"},
    [NOTE_TLS_UNTIL] = {STORE_BOOT, "tls-until", "when they expire"},
    [NOTE_TLS_TROUBLE] = {STORE_BOOT, "tls-trouble", "what is wrong with them"},
    [NOTE_ADDRESSES] = {STORE_BOOT, "addresses", "all virtual IPs in the CIB, for the certificate", .max = 1 << 16},
    [NOTE_TLS_SERVED] = {STORE_BOOT, "tls-served", "the kind of certificate that the server was started with"},
    [NOTE_TLS_INPUTS] = {STORE_BOOT, "tls-inputs", "a checksum of the files and names, when the certificates were last checked"},
    [NOTE_TLS_SSL_CA] = {STORE_BOOT, "tls-ssl-ca", "the file that the server's own ssl_ca names"},
    [NOTE_TLS_CLIENT_CAS] = {STORE_BOOT, "client-cas.pem", "the server's ssl_ca: that file, and the cluster's CA", .max = 1 << 20},
    [NOTE_TLS_SELF_SIGNED] = {STORE_BOOT, "self-signed.pem", "the server's certificate and key, where the cluster has no CA"},
    [NOTE_TLS_SHORTFALL] = {STORE_BOOT, "tls-shortfall", "why this node's server cannot be verified, or cannot demand certificates"},
    [NOTE_TLS_ASKS] = {STORE_BOOT, "tls-asks", "is there while this node asks for the cluster's CA and passwords"},
    [NOTE_TLS_TAKEN] = {STORE_BOOT, "tls-taken", "when it last got them"},
    [NOTE_TLS_ANSWERED] = {STORE_BOOT, "tls-answered", "is there while this node hands them over"},
    [NOTE_TLS_COMMON] = {STORE_LASTING, "tls", "the kind of TLS that all nodes were seen to offer"},
    [NOTE_TLS_RECEIVER] = {STORE_LASTING, "tls-receiver", "the kind that replication was last set up with"},
    [NOTE_TLS_OUTSIDE] = {STORE_LASTING, "tls-outside", "the kind that last worked with the other site, or the old primary"},
    [NOTE_TLS_OUTSIDER] = {STORE_LASTING, "tls-outsider", "the addresses of external replicas that have used the replication account"},
    [NOTE_ADMITTED_ADDRESSES] = {STORE_LASTING, "admitted-addresses",
	"from where that account works, if it demands no certificate", .max = 1 << 16},
    [NOTE_ADMISSION] = {STORE_BOOT, "admission", "the same for the server's plugin", .max = 1 << 18},
    [NOTE_WAITING] = {STORE_BOOT, "waiting", "the last acknowledged commit, and since when others wait"},
    [NOTE_WORD] = {STORE_BOOT, "word", "the state as published for crm_mon"},
    [NOTE_WORKER_MARKER] = {STORE_BOOT, "worker", "the detached worker"},
    [NOTE_RESTORE_LOCK] = {STORE_BOOT, "restore-lock", "held while something is restored here"},
    [NOTE_RESTORE_COUNT] = {STORE_BOOT, "restore-count", "bytes that were unpacked so far"},
    [NOTE_RESTORE_DIR] = {STORE_BOOT, "restore-server",
	"has the socket and the log of the server that applies the archive; later a pipe to another node"},
    [NOTE_BACKUP_COUNT] = {STORE_BOOT, "backup-count", "bytes of the backup so far"},
    [NOTE_BACKUP_NOTES_DIR] = {STORE_BOOT, "backup-notes", "where the backup program says that a backup was taken"},
    [NOTE_DONOR_NOTES_DIR] = {STORE_BOOT, "donor-notes", "the same of a copy for another node"},
    [NOTE_LOGIN_PLUGINS_DIR] = {STORE_BOOT, "login-plugins", "links to the login plugins that mariadb-dump may load"},
    [NOTE_ROLLBACK_PREFIX] = {STORE_BOOT, "rollback-*", "has the log of the server that rolls back what a copy has only prepared"},
    [NOTE_RELAY_PREFIX] = {STORE_BOOT, "relay-*", "the socket by which the backup program comes in as root"},
    [NOTE_FOLLOWER_PREFIX] = {STORE_BOOT, "follower-*", "what is wrong with an external replica"},
    [NOTE_ERRAND_PREFIX] = {STORE_BOOT, "errand-*", "the process that looks at it"},
    [NOTE_STOPPED_PREFIX] = {STORE_BOOT, "stopped-*", "that process has stopped its replication, in this epoch"},
    [NOTE_LOCK_PREFIX] = {STORE_BOOT, "../.lock-*", "held by whatever works in a data directory, of any resource"},
    [NOTE_LOST_ASKED] = {STORE_BOOT, "lost-asked", "when the missing nodes were last asked whether this one was declared lost"},
    [NOTE_LOST_UNTIL_BOOT] = {STORE_BOOT, "lost", "stands for the lasting file of this name, if that could not be written"},
    [NOTE_LOST] = {STORE_LASTING, "lost", "names the node that has gone on without this one. While it is there, no server starts"},
    [NOTE_OLD_COROSYNC] = {STORE_LASTING, "corosync-*",
	"corosync.conf and its key from before `systole force-quorum`. Systole never removes them"},
    [NOTE_KEYS] = {STORE_LASTING, "keys", "The size of the file with the encryption keys, and a message if it has changed lately"},
    [NOTE_ARCHIVE_KNOWN] = {STORE_LASTING, "archive-known", "the directory that has been an archive: empty, it is taken for not mounted"},
    [NOTE_BACKUP_PLACE] = {STORE_LASTING, "backup-place", "where a backup of MySQL has its copy, until that is removed"},
    [NOTE_RESTORE_LOG] = {STORE_LASTING, "restore.log", "the second server's log of the last restore or verification that failed"},
    [NOTE_ASIDE] = {STORE_LASTING, "aside", "is there while data that a copy has replaced is kept, and says where the last move went"},
    [NOTE_GENERATION] = {STORE_LASTING, "generation",
	"a number that changes when the primary's history is rewritten; a missing file means 0"},
    [NOTE_ESCAPED] = {STORE_LASTING, "escaped",
	"this node may have acknowledged commits that no other has, after a KILL or without replicas"},
    [NOTE_AMNESIA] = {STORE_LASTING, "amnesia", "why this node may have forgotten commits, until it has caught up"},
    [NOTE_CLEAN_STOP] = {STORE_LASTING, "clean-stop", "is there while the server is stopped, and all that it has received is on disk"},
    [NOTE_POWER_SAFE] = {STORE_LASTING, "power-safe", "is there if the last server has acknowledged only what its disk had"},
    [NOTE_NOT_POWER_SAFE] = {STORE_LASTING, "not-power-safe", "is there if it was seen not to, and counts more"},
    [NOTE_HAD] = {STORE_LASTING, "had",
	"a recent position of the server. If it starts with less, its data has gone back", .max = GTID_TEXT_MAX},
    [NOTE_TRUNCATED] = {STORE_LASTING, "truncated", "GTIDs that MariaDB has cut off, and must not use again", .max = GTID_TEXT_MAX},
    [NOTE_DIVERGED] = {STORE_LASTING, "diverged",
	"how this node differs from the primary, until it is rebuilt or a comparison finds no difference"},
    [NOTE_DIVERGED_UNTIL_BOOT] = {STORE_BOOT, "diverged", "stands for the lasting file of this name, if that could not be written"},
    [NOTE_PAGES] = {STORE_LASTING, "pages", "the last check of this node's pages, and how far the next one is", .warns = true},
    [NOTE_PAGE_DAMAGE] = {STORE_LASTING, "damaged-page", "which page is damaged, until that page or all data is replaced"},
    [NOTE_PAGE_DAMAGE_UNTIL_BOOT] = {STORE_BOOT, "damaged-page", "stands for the lasting file of this name, if that could not be written"},
    [NOTE_PAGES_ANSWER] = {STORE_BOOT, "pages-answer", "how far the check is that a command has asked for"},
    [NOTE_LOG_SEARCHED] = {STORE_BOOT, "log-searched", "up to where the server's log was searched for damaged pages"},
    [NOTE_PAGES_REPORTED] = {STORE_BOOT, "pages-reported", "the pages that it names, until they are checked"},
    [NOTE_TABLE_REPORTED] = {STORE_BOOT, "table-reported", "a table that a comparison could not read here, until it is checked"},
    [NOTE_READ_CRASHED] = {STORE_LASTING, "read-crashed", "when the server last crashed in a statement of a comparison"},
    [NOTE_SYSTEM_FILES] = {STORE_LASTING, "system-files", "the files of InnoDB's system tablespace, as the server has named them"},
    [NOTE_MISMATCH] = {STORE_LASTING, "mismatch", "how this node's epoch markers differ from the primary's, until it is rebuilt"},
    [NOTE_OBJECTS_COMPARED] = {STORE_BOOT, "objects-compared", "when accounts, routines and definitions were last compared from here"},
    [NOTE_COMPARE_EAGER] = {STORE_LASTING, "compare-eager", "made by tests: pages are checked and rows compared without rest"},
    [NOTE_COMPARE_PERMIT] = {STORE_BOOT, "compare-permit", "when a monitor last saw that rows may be compared from here"},
    [NOTE_COMPARED_READS] = {STORE_BOOT, "compared-reads", "how many rows the comparisons have read of each table", .max = 64 << 10},
    [NOTE_COMPARED] = {STORE_LASTING, "compared", "how far the comparison of rows is, and what it has found", .max = 64 << 10},
    [NOTE_COMPARE_PLACE] = {STORE_LASTING, "compare-place", "the table and key at which that comparison goes on", .max = 64 << 10},
    [NOTE_DIFFERING_KEYS] = {STORE_LASTING, "differing-keys", "the keys of the rows that it has found to differ", .max = 1 << 20},
    [NOTE_DRIFT] = {STORE_LASTING, "drift", "in which table this replica differs from the primary, while another one does not"},
    [NOTE_GAP] = {STORE_LASTING, "gap", "which transactions its replication has passed over, until it is rebuilt"},
    [NOTE_INCIDENT] = {STORE_LASTING, "incident", "it lacks a change that its source could not log, until it is rebuilt"},
    [NOTE_LOST_WRITES] = {STORE_LASTING, "lost-writes", "why acknowledged writes may be lost. Remove it to clear the message"},
    [NOTE_LOST_IN_CIB] = {STORE_LASTING, "lost-in-cib", "is there while a permanent node attribute tells of lost writes"},
    [NOTE_FAILURES] = {STORE_LASTING, "copies-failed", "how many copies have failed, and why the last one did"},
    [NOTE_REPLACED] = {STORE_LASTING, "replaced", "how often the node was rebuilt since it was last in sync"},
    [NOTE_REBUILDS] = {STORE_LASTING, "rebuilds", "the causes of the recent rebuilds, one a line", .max = 1 << 16},
    [NOTE_REBUILD_HISTORY] = {STORE_LASTING, "rebuild-history", "the times and causes of the last 50 rebuilds", .max = 1 << 16},
    [NOTE_REACHED] = {STORE_LASTING, "reached", "the virtual IPs through which this node has ever reached a primary"},
    [NOTE_ACCEPT] = {STORE_LASTING, "accept-data", "this node's data is to become the cluster's, whatever its identity"},
    [NOTE_FOREIGN_PREFIX] = {STORE_LASTING, "foreign-*",
	"the state that this machine brought from another cluster. Systole never removes it"},
    [NOTE_FOREIGN] = {STORE_LASTING, "state-was-foreign", "is there from then until the node has this cluster's data"},
    [NOTE_UNCOMMITTED] = {STORE_LASTING, "uncommitted",
	"is there while MariaDB counts a transaction that it could not write to its binary log"},
    [NOTE_OWN_GTID] = {STORE_LASTING, "own-gtid", "MariaDB's last own GTID that was checked for skipped transactions"},
    [NOTE_SKIPPED] = {STORE_LASTING, "skipped", "the errant GTID for which MariaDB has skipped a transaction"},
    [NOTE_LOCAL] = {STORE_LASTING, "local", "promise, epoch, role and identity. Never edit or copy it"},
    [NOTE_PARAMETERS] = {STORE_LASTING, "parameters", "the parameters, as they were when all were last valid", .max = 1 << 18},
    [NOTE_SPARE] = {STORE_LASTING, "spare", "reserved room, so that the file local can be replaced on a full disk"},
    [NOTE_DEFAULT_CREDENTIALS] = {STORE_LASTING, "default-credentials",
	"the default credentials file stays in use, even with one instance"},
    [NOTE_OPTIONS] = {STORE_LASTING, "options",
	"the option file with all that it includes, as the server last accepted it", .max = 1 << 20},
    [NOTE_WORKER_LOG] = {STORE_LASTING, "worker.log", "the log of the background processes"},
    [NOTE_HUNG_PREFIX] = {STORE_LASTING, "hung.*",
	"what a server was doing that hung and was killed: threads, their kernel stacks, sessions, engine, and their own stacks where "
     "eu-stack or gdb is installed. The last five are kept, hung.1 is the newest"},
    [NOTE_ASIDE_PREFIX] = {STORE_LASTING, "set-aside-*",
	"transactions rolled back on a crashed primary, or errant transactions of a diverged node: binary logs, and a list of the "
     "GTIDs. Systole never removes them"},
    [NOTE_COPY_DIR] = {STORE_WITH_DATA, OWN_COPY, "a copy that is being received"},
    [NOTE_FILLING_MARKER] = {STORE_WITH_DATA, ".systole-filling", "is there while a copy is incomplete"},
    [NOTE_INIT_MARKER] = {STORE_WITH_DATA, ".systole-initialising", "left by an initialisation that an earlier version did not finish"},
    [NOTE_REPLACED_DATA] = {STORE_WITH_DATA, OWN_REPLACED, "the old data that a copy has replaced, until the node is in sync"},
    [NOTE_DAMAGED_DATA] = {STORE_WITH_DATA, OWN_DAMAGED,
	"[kept data](../runbooks/kept-data.md): old data that may have rows which the primary lacks. Systole never removes it"},
};
/* clang-format on */
static_assert(countof(notes) == NOTE_COUNT, "every note has a row");

static const char *directory_at(const struct context *ctx, enum store_lifetime lifetime)
{
	return *(char *const *)(const void *)((const char *)ctx + directories[lifetime].member);
}

void context_name_files(struct context *ctx)
{
	if (!ctx->paths)
		ctx->paths = mem_alloc(NOTE_COUNT * sizeof(*ctx->paths));
	for (enum note_id i = 0; i < NOTE_COUNT; i++) {
		const char *directory = directory_at(ctx, notes[i].lifetime), *name = notes[i].name;
		free(ctx->paths[i]);
		/* That of the data may not be configured. */
		ctx->paths[i] = directory ? str_printf("%s/%.*s", directory, (int)strcspn(name, "*"), name) : nullptr;
	}
}

void store_open(struct context *ctx, const char *resource)
{
	ctx->run_dir = str_printf("%s/%s", directories[STORE_BOOT].above, resource);
	ctx->state_dir = str_printf("%s/%s", directories[STORE_LASTING].above, resource);
	context_name_files(ctx);
}

void store_close(struct context *ctx)
{
	str_set(&ctx->run_dir, nullptr);
	str_set(&ctx->state_dir, nullptr);
	for (enum note_id i = 0; ctx->paths && i < NOTE_COUNT; i++)
		free(ctx->paths[i]);
	free(ctx->paths);
	ctx->paths = nullptr;
}

char *store_resources(enum store_lifetime lifetime)
{
	_cleanup_free_ char *pattern = str_printf("%s/*", directories[lifetime].above);
	struct strbuf names = {0};
	_cleanup_(globfree) glob_t found = {0};
	if (glob(pattern, GLOB_ONLYDIR, nullptr, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			strbuf_addf(&names, "%s%s", i ? " " : "", strrchr(found.gl_pathv[i], '/') + 1);
	return strbuf_take(&names);
}

int store_make(const struct context *ctx, enum store_lifetime lifetime, struct error *err)
{
	const char *directory = directory_at(ctx, lifetime);
	if (lifetime == STORE_WITH_DATA || path_exists(directory) == PRESENCE_YES)
		return 0;
	return dir_make(directory, directories[lifetime].mode, 0, 0, err);
}

static enum store_lifetime lifetime_of(const struct context *ctx, const char *path)
{
	for (enum store_lifetime lifetime = STORE_BOOT; lifetime < STORE_WITH_DATA; lifetime++) {
		const char *directory = directory_at(ctx, lifetime);
		if (directory && str_starts(path, directory) && path[strlen(directory)] == '/')
			return lifetime;
	}
	return STORE_WITH_DATA;
}

int store_write(const struct context *ctx, const char *path, const char *text, struct error *err)
{
	return store_make(ctx, lifetime_of(ctx, path), err) ? -1 : file_write(path, text, 0600, err);
}

int store_write_durably(const struct context *ctx, const char *path, const char *text, struct error *err)
{
	struct error own = {0};
	struct error *why = err ? err : &own;
	if (store_make(ctx, lifetime_of(ctx, path), why) == 0 && file_write_durably(path, text, 0600, why) == 0)
		return 0;
	if (!err)
		log_warning("%s", own.sentence);
	return -1;
}

char *store_read(const char *path, size_t max)
{
	char *text = nullptr;
	(void)file_read(path, max, &text, nullptr);
	return text;
}

void store_remove(const char *path)
{
	/* Monitors remove many notes that are not there. One question is cheaper than the walk along a path. */
	if (lstat(path, &(struct stat){0}) == 0)
		(void)file_remove(path, nullptr);
}

int store_remove_tree(const char *path, struct error *err)
{
	const char *name = strrchr(path, '/');
	_cleanup_free_ char *directory = str_ndup(path, (size_t)(name - path));
	return path_exists(path) == PRESENCE_NO ? 0 : tree_remove(directory, name + 1, err);
}

const char *note_path(const struct context *ctx, enum note_id note)
{
	return ctx->paths ? ctx->paths[note] : nullptr;
}

int note_read(const struct context *ctx, enum note_id note, char **ret_text, struct error *err)
{
	return file_read(note_path(ctx, note), notes[note].max ? notes[note].max : SMALL_BYTES, ret_text, err);
}

char *note_get(const struct context *ctx, enum note_id note)
{
	char *text = nullptr;
	(void)note_read(ctx, note, &text, nullptr);
	return text;
}

bool note_says(const struct context *ctx, enum note_id note, const char *text)
{
	_cleanup_free_ char *noted = note_get(ctx, note);
	return str_equal(noted, text);
}

uint64_t note_number(const struct context *ctx, enum note_id note)
{
	_cleanup_free_ char *text = note_get(ctx, note);
	return number_or(text, 0);
}

char *note_after(const struct context *ctx, enum note_id note, const char *head)
{
	_cleanup_free_ char *text = note_get(ctx, note);
	return str_starts(text, head) ? str_dup(text + strlen(head)) : nullptr;
}

int note_set(const struct context *ctx, enum note_id note, const char *text, struct error *err)
{
	return store_write(ctx, note_path(ctx, note), text, err);
}

int note_set_durably(const struct context *ctx, enum note_id note, const char *text, struct error *err)
{
	return store_write_durably(ctx, note_path(ctx, note), text, err);
}

void note_put(const struct context *ctx, enum note_id note, const char *text)
{
	struct error err;
	if (!text)
		note_remove(ctx, note);
	else if (note_set(ctx, note, text, &err) && notes[note].warns)
		log_warning("%s", err.sentence);
}

void note_putf(const struct context *ctx, enum note_id note, const char *fmt, ...)
{
	_cleanup_free_ char *text = nullptr;
	va_list args;
	va_start(args, fmt);
	if (vasprintf(&text, fmt, args) < 0)
		abort();
	va_end(args);
	note_put(ctx, note, text);
}

void note_keep(const struct context *ctx, enum note_id note, const char *text)
{
	if (!note_says(ctx, note, text))
		note_put(ctx, note, text);
}

void note_remove(const struct context *ctx, enum note_id note)
{
	store_remove(note_path(ctx, note));
}

enum presence note_exists(const struct context *ctx, enum note_id note)
{
	return path_exists(note_path(ctx, note));
}

uint64_t note_age_ms(const struct context *ctx, enum note_id note)
{
	uint64_t age_ms;
	return file_age_ms(note_path(ctx, note), &age_ms) ? age_ms : UINT64_MAX;
}

bool note_is_older(const struct context *ctx, enum note_id note, uint64_t ms)
{
	uint64_t age_ms = note_age_ms(ctx, note);
	return age_ms != UINT64_MAX && age_ms >= ms;
}

static uint64_t member_get(const void *member, size_t size)
{
	if (size == sizeof(bool))
		return *(const bool *)member;
	return size == sizeof(unsigned int) ? *(const unsigned int *)member : *(const uint64_t *)member;
}

static void member_set(void *member, size_t size, uint64_t number)
{
	if (size == sizeof(bool))
		*(bool *)member = number;
	else if (size == sizeof(unsigned int))
		*(unsigned int *)member = (unsigned int)number;
	else
		*(uint64_t *)member = number;
}

bool note_load(const struct context *ctx, enum note_id note, const struct note_field *table, void *numbers, char **ret_text)
{
	_cleanup_(fields_clear) struct fields fields = {0};
	_cleanup_free_ char *all = note_get(ctx, note);
	char *text = all;
	uint64_t number;
	if (str_empty(all) || !fields_parse(strsep(&text, "\n"), &fields))
		return false;
	for (const struct note_field *field = table; field->key; field++)
		if (parse_u64(fields_get(&fields, field->key), 0, UINT64_MAX, &number))
			member_set((char *)numbers + field->offset, field->size, number);
	if (ret_text)
		*ret_text = str_dup(text ? text : "");
	return true;
}

void note_save(const struct context *ctx, enum note_id note, const struct note_field *table, const void *numbers, const char *text)
{
	_cleanup_strbuf_ struct strbuf out = {0};
	for (const struct note_field *field = table; field->key; field++)
		strbuf_addf(&out, "%s%s=%llu", out.length ? " " : "", field->key,
			    (unsigned long long)member_get((const char *)numbers + field->offset, field->size));
	if (text)
		strbuf_addf(&out, "\n%s", text);
	note_put(ctx, note, out.text);
}

char *store_table(void)
{
	struct strbuf out = {0};
	strbuf_add(&out, "| file | what it is |\n|---|---|\n");
	for (enum note_id i = 0; i < NOTE_COUNT; i++)
		if (directories[notes[i].lifetime].in_manual)
			strbuf_addf(&out, "| %s/%s | %s |\n", directories[notes[i].lifetime].in_manual, notes[i].name, notes[i].meaning);
	return strbuf_take(&out);
}
