#include "core/facts/reason.h"

#include <string.h>

#include "base/str.h"

enum topic {
	TOPIC_CLUSTER,
	TOPIC_PARAMETERS,
	TOPIC_CREDENTIALS,
	TOPIC_OPTIONS,
	TOPIC_FILES,
	TOPIC_SERVERS,
	TOPIC_ELECTIONS,
	TOPIC_REPLICATION,
	TOPIC_PROVISIONING,
	TOPIC_ARCHIVE,
};

static const struct {
	const char *heading, *page;
} topics[] = {
    [TOPIC_CLUSTER] = {"Configuration of the cluster", "../how-to/pcs.md"},
    [TOPIC_PARAMETERS] = {"Parameters", "parameters.md"},
    [TOPIC_CREDENTIALS] = {"Credentials", "../how-to/install.md"},
    [TOPIC_OPTIONS] = {"Options of the server", "server-options.md"},
    [TOPIC_FILES] = {"Other servers, and files in the way", "../how-to/install.md"},
    [TOPIC_SERVERS] = {"The primary and its replicas", "../runbooks/writes-hang.md"},
    [TOPIC_ELECTIONS] = {"Promotions and elections", "../runbooks/no-primary.md"},
    [TOPIC_REPLICATION] = {"Replication", "../runbooks/replica-broken.md"},
    [TOPIC_PROVISIONING] = {"Provisioning", "../explanation/by-itself.md"},
    [TOPIC_ARCHIVE] = {"The archive", "../runbooks/archive-late.md"},
};

/* An id that is released stays. `said` is what people search the manual for. */
static const struct {
	const char *id;
	enum severity severity;
	enum topic topic;
	const char *said, *remedy;
} reasons[] = {
    /* clang-format off */
    [REASON_NONE] = {.id = ""},
    [REASON_NOTIFY_OFF] = {"notify-off", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"the clone has notify=false ...\"",
	"The attribute is missing, or was given to the primitive instead of the clone: `pcs resource meta db-clone "
	"notify=true; pcs resource cleanup db-clone`"},
    [REASON_HARMFUL_SETTING] = {"harmful-setting", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"with SETTING=VALUE, ... Run: ...\", \"no monitor sees the primary fail\", \"no monitor tends the replicas\", \"no node is promoted\", "
	"\"only a promotable clone gets a primary\", \"two voting nodes have no safe failover\", \"there is no failover from a node that does "
	"not answer\", \"one node alone has no quorum\", \"a lone node fences its peer\", \"a primary that is cut off may take the address back\", "
	"\"nothing starts: fencing is on and has no device\", \"the virtual IP stops at the wrong time\", \"the virtual IP moves too early\", "
	"\"a disk that hangs blocks every promotion\", \"clients may keep sending to an old primary\", \"Corosync is not encrypted\"",
	"A setting of Pacemaker or Corosync endangers data, or prevents a failover. Do what the message says. crm_mon shows one such setting at a "
	"time, and `systole check` shows all."},
    [REASON_ADDRESS_NOT_COLOCATED] = {"address-not-colocated", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"ADDRESS may be on a replica: pcs constraint colocation add ...\"",
	"The virtual IP is not colocated with the primary. Run the command in the message."},
    [REASON_ADDRESS_CANNOT_RUN] = {"address-cannot-run", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"the virtual IP ADDRESS cannot run on this node: ...\"",
	"Its interface is down or has no carrier, or its resource does not start. A primary hands over to a replica where the address can "
	"run. If there is none, nothing moves. Repair the interface, or run the command in the message. An address outside of the node's "
	"subnets needs [the name of an interface](../how-to/load-balancers.md#clouds-and-routed-networks)."},
    [REASON_REHEARSAL_FAILED] = {"rehearsal-failed", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"a failover would fail: ...\"",
	"Replication works, but this replica lacks something that [a failover needs](../explanation/by-itself.md#what-a-failover-needs). Fix what the message "
	"names. It disappears within ten seconds."},
    [REASON_ROLE_CHANGE_FAILED] = {"on-role-change-failed", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"on_role_change (ROLE) failed: ...\", \"on_role_change (primary) waits: ...\"",
	"The database works, but clients may not reach the primary. The message ends with what [your program](../how-to/load-balancers.md#when-it-fails) "
	"printed last, or with why it is not run. Fix that. The next attempt follows within half a minute, and its success ends the message."},
    [REASON_PROCESS_NOT_RUNNING] = {"process-not-running", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"systole-guard cannot start: ...\", \"... has crashed or was killed 3 times\", \"... hangs\", \"systole-holder releases no "
	"acknowledgement\"",
	"One of the [background processes](../internals/files.md#processes) does not do its work. Monitors start it again, so fix the cause, or kill "
	"one that hangs. After crashes, the message stays for a minute, or for ten if the process runs only at times."},
    [REASON_PROMOTED_BY_HAND] = {"promoted-by-hand", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"a promotion by hand has no election: ...\"",
	"`pcs resource debug-promote` would make a second server writable (split brain). The command in the message does a "
	"switchover."},
    [REASON_REMOTE_NODE] = {"remote-node", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"a node without Corosync cannot run the database: ...\"",
	"The node is a remote or a guest node of Pacemaker. Run the database on cluster nodes: the message has the constraint."},
    [REASON_TIMEOUT] = {"timeout", SEVERITY_PROBLEM, TOPIC_CLUSTER,
	"\"not done in time: ...\"",
	"The operation's timeout is too short for the step that the message names. Raise the timeout."},
    [REASON_STEP_FAILED] = {"step-failed", SEVERITY_WARNING, TOPIC_CLUSTER,
	"An error of the server, of a program or of the system, in its own words",
	"Remove the cause, then `pcs resource cleanup db-clone`."},
    [REASON_NOT_KNOWN] = {"not-known", SEVERITY_WARNING, TOPIC_CLUSTER,
	"\"... is not known\", \"... cannot be read\", \"the state of the server is not known\"",
	"The server, a file or Pacemaker gave no answer, and Systole does not guess. If the message stays, read the log of this "
	"node."},
    [REASON_MONITOR_RESUMED] = {"monitor-resumed", SEVERITY_NOTE, TOPIC_CLUSTER,
	"\"Pacemaker had stopped the frequent monitor; this result restarts it, no action needed\"",
	"Nothing to do."},
    [REASON_PARAMETER_INVALID] = {"parameter-invalid", SEVERITY_WARNING, TOPIC_PARAMETERS,
	"\"parameter NAME: \"VALUE\" is not valid: ...\", \"parameter binlog_keep: 7 is read as seconds: ...\"",
	"Correct the parameter with `systole restart --set`, or with pcs. A resource that has run before keeps the previous value. A new "
	"resource does not start."},
    [REASON_VARIABLE_REFUSED] = {"variable-refused", SEVERITY_WARNING, TOPIC_PARAMETERS,
	"\"parameter promoted_sysvars: NAME=VALUE is refused by the server: ...\"",
	"The variable keeps its previous value. The message ends with the server's reason. Correct the parameter."},
    [REASON_NOT_INSTALLED] = {"not-installed", SEVERITY_PROBLEM, TOPIC_PARAMETERS,
	"\"parameter binary|config|datadir: ... is not there\", \"there is no user ... on this node\", \"FILE belongs to "
	"another version of the agent\"",
	"The server is not installed here, its disk is not mounted, or the parameter is wrong. The agent and its modules "
	"must be of one version."},
    [REASON_PLUGIN_MISSING] = {"plugin-missing", SEVERITY_PROBLEM, TOPIC_PARAMETERS,
	"\"a semi-sync plugin is not loaded ..., Systole's plugin is missing or outdated\"",
	"Put the plugin's file into the server's `plugin_dir`, and restart the server on that node."},
    [REASON_KILL_PLUGIN_MISSING] = {"kill-plugin-missing", SEVERITY_PROBLEM, TOPIC_PARAMETERS,
	"\"Systole's plugin is missing or outdated, so ... can lose acknowledged commits\"",
	"After an upgrade of Systole, run `systole restart`. Otherwise the server has not found systole_kill.so (MariaDB) or "
	"systole_mysql.so (MySQL) in its plugin_dir, or has refused it. Its error log says which. Link the file there, or install a newer "
	"Systole if the server refuses it. Then run `systole restart`."},
    [REASON_EVENTS_NOT_RUNNING] = {"events-not-running", SEVERITY_WARNING, TOPIC_PARAMETERS,
	"\"... events do not run ...\", \"events cannot follow the primary: ...\"",
	"Run the command in the message on the primary. See [Scheduled events](../how-to/applications.md#scheduled-events)."},
    [REASON_DATADIR_OWNER] = {"datadir-owner", SEVERITY_PROBLEM, TOPIC_PARAMETERS,
	"\"parameter datadir: ... belongs to user id N and not to mysql\"",
	"Run the chown command in the message."},
    [REASON_CREDENTIALS_FILE] = {"credentials-file", SEVERITY_WARNING, TOPIC_CREDENTIALS,
	"\"credentials FILE does not exist on this node\", \"... has no [replication] section\", \"FILE holds a password but "
	"belongs to uid ...\"",
	"Copy the file to this node, owner root, mode 0600; then `pcs resource cleanup db-clone`."},
    [REASON_ADMINISTRATION_DENIED] = {"administration-denied", SEVERITY_WARNING, TOPIC_CREDENTIALS,
	"\"access denied (1045) to [administration] and to root: ...\"",
	"The password in the file is wrong, or the account is yet to be made: [Root has a "
	"password](../how-to/migrate.md#root-has-a-password)."},
    [REASON_REPLICATION_DENIED] = {"replication-denied", SEVERITY_PROBLEM, TOPIC_CREDENTIALS,
	"\"not connected to the primary: ... Access denied for user ...\", \"NODE has another user or password: ...\"",
	"Copy the credentials file from the primary."},
    [REASON_REPLICATION_PASSWORD_CHANGED] = {"replication-password-changed", SEVERITY_WARNING, TOPIC_CREDENTIALS,
	"\"Access denied to new connections: correct [replication] in FILE\"",
	"This replica is still connected, but the primary refuses what `[replication]` says now. Copy the credentials file from "
	"the primary."},
    [REASON_GRANTS_MISSING] = {"grants-missing", SEVERITY_PROBLEM, TOPIC_CREDENTIALS,
	"\"ACCOUNT lacks ...\"",
	"Run `systole accounts` on the primary."},
    [REASON_CREDENTIALS_QUOTING] = {"credentials-quoting", SEVERITY_PROBLEM, TOPIC_CREDENTIALS,
	"\"credentials FILE line N: put the value in quotes, and comments on lines of their own\", \"... choose a value "
	"without a backslash ...\"",
	"The server's own programs would read a different value: a # outside of quotes begins a comment, and a backslash begins "
	"an escape. No new account is created from such a line. An existing account keeps working with the value as written, "
	"and quoting the whole value does not change it."},
    [REASON_OPTION_CONFLICT] = {"option-conflict", SEVERITY_PROBLEM, TOPIC_OPTIONS,
	"\"FILE says NAME=VALUE, but VALUE is needed, because ...\"",
	"Correct or remove that line in the file that is named. [All of them](server-options.md)."},
    [REASON_OPTION_IS_PARAMETER] = {"option-is-parameter", SEVERITY_PROBLEM, TOPIC_OPTIONS,
	"\"FILE says datadir|socket|port=VALUE: set the parameter ... to that, or remove it there\", "
	"\"FILE says datadir=A, but the data is in B: correct that line\", \"..., but Systole serves B. Both hold data\"",
	"The resource's parameter overrides this option in the option file. `systole check` reports the conflict before the "
	"first start. A start reports it if the server would begin with an empty database beside the one that the file names. "
	"See also [Two data directories](../how-to/migrate.md#two-data-directories)."},
    [REASON_NOT_REACHABLE] = {"not-reachable", SEVERITY_WARNING, TOPIC_OPTIONS,
	"\"FILE says bind_address=127.0.0.1: ...\", \"no other node can replicate from here: it listens on 127.0.0.1 only. "
	"...\", \"FILE says skip_networking: ...\", \"... remove skip_networking from the server's options\"",
	"The other nodes could not connect. The message says what to change."},
    [REASON_TLS_REQUIRED] = {"tls-required", SEVERITY_PROBLEM, TOPIC_OPTIONS,
	"\"FILE says require_secure_transport=ON, and the nodes replicate without TLS: remove tls=false\"",
	"Unset the parameter `tls`, or remove the line. Otherwise replicas are refused as if their password were wrong."},
    [REASON_CERTIFICATE] = {"certificate", SEVERITY_WARNING, TOPIC_OPTIONS,
	"\"the TLS certificate expires in N days: ...\", \"the TLS certificate is not valid: ...\", \"restart pending: the server has the "
	"old TLS certificate ...\", \"parameter certificates: FILE is not there: ...\"",
	"With `tls=verify` no node replicates from a server whose certificate has expired. Renew it with `systole certificates --ssh`,"
	" or replace the files if the CA is yours. A running server keeps its old certificate while the files are not valid."},
    [REASON_PERSISTED_VARIABLE] = {"persisted-variable", SEVERITY_PROBLEM, TOPIC_OPTIONS,
	"\"mysqld-auto.cnf holds NAME, which the resource agent manages\"",
	"Somebody used SET PERSIST. While the server is down, move mysqld-auto.cnf out of the data directory, and put the "
	"settings that you want to keep into the option file. Then run `pcs resource cleanup db-clone`."},
    [REASON_VARIABLE_CHANGED] = {"variable-changed", SEVERITY_WARNING, TOPIC_OPTIONS,
	"\"somebody has set NAME=VALUE: SET GLOBAL NAME=..., because ...\"",
	"Run the statement in the message. After a change of slave_exec_mode, rebuild the node, because it may have "
	"skipped transactions: `systole rebuild NODE --force`."},
    [REASON_DUPLICATE_SERVER_ID] = {"duplicate-server-id", SEVERITY_WARNING, TOPIC_OPTIONS,
	"\"server_id N is also used by NODE\", \"server_uuid ... is also used by NODE\"",
	"Give each node its own server_id, or none; after copying a data directory of MySQL remove its auto.cnf."},
    [REASON_FOREIGN_SERVER] = {"foreign-server", SEVERITY_WARNING, TOPIC_FILES,
	"\"the server was not started by this resource: systemctl mask --now mariadb ...\"",
	"The system's own service, or a server started by hand, uses the same files. Systole does not touch that server. Stop "
	"it as the message says, then run `pcs resource cleanup db-clone`."},
    [REASON_DATADIR_IN_USE] = {"datadir-in-use", SEVERITY_PROBLEM, TOPIC_FILES,
	"\"another server or another resource uses DIRECTORY: ...\"",
	"A process that Systole started still uses the directory. The command in the message shows which."},
    [REASON_DATADIR_REPLACED] = {"datadir-replaced", SEVERITY_PROBLEM, TOPIC_FILES,
	"\"rm FILE if ... was restored from a backup; else move the data away: ...\"",
	"Systole left an incomplete copy or an incomplete new data directory here, and other data has replaced it. Only you "
	"know whether that data is complete."},
    [REASON_COMMITS_WAIT] = {"commits-wait", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"commits are blocked: 0 of 1 semi-sync replicas are connected\", \"commits are blocked: the connected replicas "
	"do not acknowledge\"",
	"Clients that write are waiting. This is normal for a few seconds after a start or a failover. If it lasts, `systole "
	"status` says why the replicas do not connect. If none can be repaired soon, see [Writes hang](../runbooks/writes-hang.md)."},
    [REASON_NO_REPLICA_ACKNOWLEDGES] = {"no-replica-acknowledges", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"running without replicas: new commits exist only on this node (0 of 1 semi-sync replicas connected)\"",
	"Writes continue, but are not replicated. Start the other nodes. Do not switch the primary off until they are in sync."},
    [REASON_SEMI_SYNC_OFF] = {"semi-sync-off", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"commits do not wait for the new replica, because the primary was promoted as a single node. Do a switchover\"",
	"New commits may exist only on this node until you run `systole switchover`."},
    [REASON_ACKNOWLEDGED_AND_LOST] = {"acknowledged-and-lost", SEVERITY_PROBLEM, TOPIC_SERVERS,
	"\"acknowledged and lost: ...\", \"acknowledged writes may be lost: ...\"",
	"The cluster went on without a node that may have had the last writes, or a KILL released commits that no replica had. The message "
	"stays until you remove the file that it names: [Acknowledged writes are lost](../runbooks/kept-data.md#acknowledged-writes-are-lost)."},
    [REASON_HISTORY_REWRITTEN] = {"history-rewritten", SEVERITY_PROBLEM, TOPIC_SERVERS,
	"\"the only copy: its binary logs were reset ..., a dump has bypassed the binary log ...\"",
	"The replicas are rebuilt one after the other; with `provision=manual`, by `systole rebuild NODE`. Do not stop the "
	"primary until then. See [If the binary log was bypassed or "
	"reset](../how-to/backup-restore.md#if-the-binary-log-was-bypassed-or-reset)."},
    [REASON_EXTERNAL_REPLICA_ACKNOWLEDGES] = {"external-replica-acknowledges", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"an external replica acknowledges commits: HOST (account USER) ...\"",
	"An external replica has semi-sync on, and Systole kills its connection each time. On that replica run `SET GLOBAL "
	"rpl_semi_sync_replica_enabled=OFF` (MariaDB: rpl_semi_sync_slave_enabled), set the same in its option file, and "
	"restart its receiver (I/O thread). Asynchronous replicas are fine: [External replicas](../how-to/non-voting-replicas.md#external-replicas)."},
    [REASON_PRIMARY_READ_ONLY] = {"primary-read-only", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the primary is read-only: somebody has set read_only\"",
	"Systole restarts the server in the right state. To stop writes on a node, use a switchover or maintenance mode "
	"instead."},
    [REASON_SUPERSEDED] = {"superseded", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"superseded: ...\", \"NODE takes part in a later election\", \"NODE says that it is the primary\"",
	"Another node was elected meanwhile. This node becomes a replica by itself."},
    [REASON_WRITES_LOCKED] = {"writes-locked", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"writes wait for a lock: session N has held it for N s. End or KILL that session\"",
	"The usual causes are a dump, a forgotten transaction, or a schema change behind a long query. \"Probably\" marks "
	"[a guess](../explanation/by-itself.md#stalls). `lock_limit` kills holders of the global read lock."},
    [REASON_WRITES_STALLED] = {"writes-stalled", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"writes are stalled for N s, cause unknown: the first of N is session N, in state ...\"",
	"Writes have begun, and none ends. Look at that session. If it commits a large transaction, wait. There is no failover for this."},
    [REASON_CONNECTIONS_FAIL] = {"connections-fail", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"connections through the virtual IP ADDRESS fail: ...\"",
	"No other node can log in to the primary as clients do. The message has the error. There is no failover for this."},
    [REASON_REPLICATION_LOCKED] = {"replication-locked", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"replication waits for a lock: session N has held it for N s. End or KILL that session\"",
	"A backup or a long query [on a replica](../explanation/by-itself.md#on-a-replica) holds the lock. The replica catches up when the "
	"lock is released."},
    [REASON_APPLIER_HANGS] = {"applier-hangs", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"replication is stalled for N s: the server hangs, although its disk works. If that lasts, restart the server\"",
	"The replica's storage engine hangs. Run `pcs resource restart db-clone NODE`."},
    [REASON_DISK_FAULT] = {"disk-fault", SEVERITY_PROBLEM, TOPIC_SERVERS,
	"\"the disk of DIRECTORY does not answer\", \"... is very slow\", \"... is full\", \"... is read-only\", \"... gives "
	"errors\", \"the server has lost its tmpdir\"",
	"Check the storage. [Failure detection](../explanation/by-itself.md#failure-detection) says when another node takes over."},
    [REASON_RELAY_SYNC_FAILED] = {"relay-sync-failed", SEVERITY_PROBLEM, TOPIC_SERVERS,
	"\"a sync of the relay log has failed, so this replica acknowledges no commit\"",
	"The disk has failed a write, and may lack what the server has received since. Systole restarts the server when the disk works "
	"again. In maintenance mode, that waits for the end of the maintenance. Check the storage."},
    [REASON_DISK_NEARLY_FULL] = {"disk-nearly-full", SEVERITY_PROBLEM, TOPIC_SERVERS,
	"\"the disk of DIRECTORY is N % full: N MB are left. Free some space\"",
	"Nothing has stopped yet. Systole [frees the space that it holds](../explanation/by-itself.md#before-a-disk-is-full). You must free "
	"the rest."},
    [REASON_COMMITS_HANG] = {"commits-hang", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"commits are stalled for N s: the server hangs, although its disk works\"",
	"The storage engine hangs. With three or more voting nodes, another node takes over after some seconds. If the server "
	"had to be killed, `hung.1` in `/var/lib/systole/RESOURCE` shows what it was doing."},
    [REASON_RESTART_NEEDED] = {"restart-needed", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the server has the old value of parameter NAME: restart it on this node\", \"... and is restarted first\"",
	"Pacemaker had [forgotten that restart](../how-to/maintenance.md#if-pacemaker-skips-a-restart). If the message asks for a restart, run "
	"`systole restart NODE`."},
    [REASON_SERVER_GONE] = {"server-gone", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the server process has exited; see LOG\"",
	"The server crashed, or was shut down without Pacemaker. Pacemaker restarts it. LOG says why it exited."},
    [REASON_SOCKET_MISSING] = {"socket-missing", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the server runs but does not listen on SOCKET\"",
	"Pacemaker restarts the server. If nobody shut it down, find what removed the socket file."},
    [REASON_SERVER_FROZEN] = {"server-frozen", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the server hangs: it does not answer, and uses neither CPU nor disk\"",
	"The server is killed, and another node is promoted. See [Servers that do not "
	"answer](../explanation/by-itself.md#servers-that-do-not-answer)."},
    [REASON_SERVER_BUSY] = {"server-busy", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"busy: the server is working, but does not answer in time\"",
	"There is no failover as long as the server is working: [Servers that do not "
	"answer](../explanation/by-itself.md#servers-that-do-not-answer)."},
    [REASON_KILLED_AT_DEMOTION] = {"killed-at-demotion", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the server could not be made read-only, so it was killed\"",
	"The primary was demoted while commits waited for an acknowledgement. No acknowledged commit is lost. The node comes "
	"back as a replica."},
    [REASON_SERVER_NOT_ENDING] = {"server-not-ending", SEVERITY_WARNING, TOPIC_SERVERS,
	"\"the server was killed, but its process cannot exit until its disk answers\"",
	"Check the storage, or fence the node."},
    [REASON_PRIMARY_RAN_ALONE] = {"primary-ran-alone", SEVERITY_NOTE, TOPIC_ELECTIONS,
	"\"not to be promoted: NODE has unreplicated writes of epoch N: only it may be promoted\"",
	"NODE was running without replicas. Start NODE again. If its disk is lost for good: "
	"[The primary is destroyed](../runbooks/no-primary.md#the-primary-is-destroyed)."},
    [REASON_PROOF_AWAITED] = {"waits-for-last-writes", SEVERITY_NOTE, TOPIC_ELECTIONS,
	"\"only NODE may have the last acknowledged writes: start it, or lose them: systole give-up NODE\", \"each node may have "
	"forgotten the last acknowledged writes\"",
	"A node that is up may have forgotten commits, in a power cut, a disk failure, a crash recovery or a restore. "
	"Start NODE with its disk, and nothing is lost. "
	"Only `systole give-up NODE` ends the wait without it: [After a power cut](../runbooks/no-primary.md#after-a-power-cut)."},
    [REASON_NOT_PROMOTABLE] = {"not-promotable", SEVERITY_NOTE, TOPIC_ELECTIONS,
	"\"not to be promoted: ...\"",
	"There is no primary, and the message says why this node cannot be promoted. `systole why` shows all nodes."},
    [REASON_EXCLUDED] = {"excluded", SEVERITY_NOTE, TOPIC_ELECTIONS,
	"\"excluded from promotion by its node attribute (preference never)\", \"it is a non-voting replica, as its node "
	"attribute says\"",
	"The node is configured this way: [Who becomes the primary](../how-to/switchover.md#who-becomes-the-primary)."},
    [REASON_SWITCHOVER_REFUSED] = {"switchover-refused", SEVERITY_NOTE, TOPIC_ELECTIONS,
	"\"a switchover to this node was refused: ...\"",
	"The message says why. The primary keeps running. [When it is refused](../how-to/switchover.md#when-it-is-refused) has all "
	"reasons."},
    [REASON_TOO_FEW_NODES] = {"too-few-nodes", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"only N of the M nodes that an election needs have reported\", \"no primary: only N of the M nodes that an election "
	"needs are up\", \"no primary: an election needs NODE, which is in maintenance\"",
	"Too few nodes are up to be sure that no acknowledged commit is missing. Start more nodes, or end a node's maintenance. The very first start, with "
	"empty data directories, needs every node that may run the resource, or as many as clone-max says."},
    [REASON_NEW_NODE] = {"new-node", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"this node is new, or its disk was replaced: too few other nodes are up to confirm that NODE is still the primary\"",
	"This node does not know which elections it took part in, and only the missing nodes could tell. Start one of those "
	"nodes, or have it fenced."},
    [REASON_WITNESS_WITHOUT_VOTE] = {"witness-without-vote", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"the witness is new, or has lost its state: ...\", \"the witness does not vote ...\", \"2 witnesses leave fewer than two database nodes\"",
	"A witness votes beside exactly two voting database nodes, once it has seen both of them running. Until then the replica cannot "
	"take over. Start the missing database node, and check that clone-max counts the witness."},
    [REASON_WITNESS_HAS_DATA] = {"witness-has-data", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"the node attribute systole-db-witness is ignored, because this node has data\", \"DIRECTORY is not empty, so this node is no witness ...\"",
	"A node with data stays a database node. Delete the attribute: `crm_attribute --node NODE --name systole-db-witness --delete`. "
	"To make the node a witness, put it in standby and move the data away."},
    [REASON_ALL_DATA_GONE] = {"all-data-gone", SEVERITY_PROBLEM, TOPIC_ELECTIONS,
	"\"no node has data, but NODE was the primary in epoch N: ...\"",
	"The disks are not mounted: mount them, then `pcs resource restart db-clone`. Else [All data "
	"gone](../runbooks/no-primary.md#all-data-gone)."},
    [REASON_NODES_DIVERGED] = {"nodes-diverged", SEVERITY_PROBLEM, TOPIC_ELECTIONS,
	"\"NODE has ..., which this node lacks and cannot fetch: the nodes have diverged\"",
	"Each of two nodes has transactions that the other lacks, and there is no primary: "
	"[No primary](../runbooks/no-primary.md#steps)."},
    [REASON_LACKS_TRANSACTIONS] = {"lacks-transactions", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"NODE has more transactions, which cannot be fetched: ...\", \"empty, and another node has data\", \"its data differs "
	"from the primary's\"",
	"Pacemaker tries another node. If none is promoted, check the network between the servers."},
    [REASON_NO_ELECTION] = {"no-election", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"no election has run for this promotion: the notification before it did not reach this node\"",
	"Pacemaker tries again. If it repeats, see \"notify\" in Pacemaker's log of this node."},
    [REASON_NO_QUORUM] = {"no-quorum", SEVERITY_WARNING, TOPIC_ELECTIONS,
	"\"Corosync says that this node has no quorum\"",
	"This node is on the minority side of a network split, or too few nodes are up. Repair the network, or start more "
	"nodes."},
    [REASON_NO_PRIMARY] = {"no-primary", SEVERITY_PROBLEM, TOPIC_ELECTIONS,
	"\"no primary, so nobody can write\"",
	"`systole why` says what keeps each node from being promoted."},
    [REASON_NOT_CONNECTED] = {"not-connected", SEVERITY_PROBLEM, TOPIC_REPLICATION,
	"\"not connected to the primary: ...\"",
	"The message ends with the server's error. Check the password (both accounts must be the same on all nodes), firewalls "
	"on the port, bind-address, the resolution of the node's name (`replication_address`), and TLS."},
    [REASON_PRIMARY_UNREACHABLE] = {"primary-unreachable", SEVERITY_PROBLEM, TOPIC_REPLICATION,
	"\"the primary NODE cannot be asked for its position: ...\", \"may have been written to, and cannot be compared with NODE: ...\"",
	"The replica cannot connect to the primary, to start replication or to compare its transactions. Check the password, firewalls, "
	"max_connections, bind-address, name resolution and TLS."},
    [REASON_REPLICATION_LAG] = {"replication-lag", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"catching up: replication lag is N s\"",
	"The replica is applying what it has received. It is promoted only when there is no better candidate."},
    [REASON_WAITS_FOR_PRIMARY] = {"waits-for-primary", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"no primary is known yet\", \"waits until NODE follows NODE\", \"replicates from HOST\"",
	"Normal while a node starts. If it stays: `systole why`."},
    [REASON_REPLICATION_STOPPED] = {"replication-stopped", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"broken: replication stopped: ...\"",
	"The applier (SQL thread) met an error. Fix the cause: Systole tries again every half minute. If it cannot be fixed, run "
	"`systole rebuild NODE`."},
    [REASON_REPLICATION_STALLED] = {"replication-stalled", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"replication is stalled for N s, cause unknown: N transactions of the primary are not received\", \"... applied\"",
	"The replica shows no error, and does not catch up. Look at SHOW REPLICA STATUS, or restart it: `systole restart NODE`. If that "
	"does not help: `systole rebuild NODE --force --ssh`."},
    [REASON_REPLICA_DELAYED] = {"replica-delayed", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"this voting replica has a replication delay of N s, ...\"",
	"Set the replication delay to 0, or make the node a [non-voting replica](../how-to/non-voting-replicas.md)."},
    [REASON_REPLICATION_FILTER] = {"replication-filter", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"it has a replication filter, so it may lack transactions: ...\"",
	"Undo the setting. After a filter the node counts as diverged."},
    [REASON_REPLICATION_LOOP] = {"replication-loop", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"replicates from the primary instead: the node attributes systole-db-source form a loop with NODE\"",
	"Two non-voting replicas name each other, or one names itself: name another node, or primary."},
    [REASON_TOO_FEW_VOTERS] = {"too-few-voters", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"votes, although its node attribute systole-db-source makes it a non-voting replica: ...\"",
	"Add a voting node, or delete the attribute."},
    [REASON_OTHER_REPLICATION] = {"other-replication", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"replicates from outside of the cluster, by ...\"",
	"Systole does not move such a connection to the next primary. A switchover is refused while it runs, and a failover "
	"ends it. Stop that replication before a switchover, and set it up on the new primary afterwards."},
    [REASON_EXTERNAL_REPLICA] = {"external-replica", SEVERITY_WARNING, TOPIC_REPLICATION,
	"\"external replica HOST port N: ...\"",
	"The server is listed in the parameter `followers`. Systole tries again four times a minute. A replica that connects "
	"through the virtual IP need not be listed. \"its replication is stopped\" means that somebody stopped it on that "
	"server, and Systole does not start it."},
    [REASON_SITE_UNREACHABLE] = {"site-unreachable", SEVERITY_PROBLEM, TOPIC_REPLICATION,
	"\"not connected to the other site: ...\", \"there is no primary, and the other site, HOST, cannot be asked: ...\"",
	"The message ends with the server's error. Check that the other site's address is up, and that the account of the "
	"section [site] exists there."},
    [REASON_RECOVERING] = {"recovering", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"the server is recovering in the background\", \"the server is starting or recovering\"",
	"Wait."},
    [REASON_PROVISIONING] = {"provisioning", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"provisioning 43%: copies from NODE\", \"provisioning is not complete\"",
	"Wait."},
    [REASON_PAGE_DAMAGED] = {"page-damaged", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"damaged: page N of FILE has a wrong checksum\", \"damaged: the server cannot read the table NAME\", "
	"\"not provisioned: the primary NODE has a damaged page\"",
	"A replica is rebuilt, and a primary hands over first. The message says what that waits for. Check the node's disk and memory: "
	"[A page is damaged](../runbooks/nodes-differ.md#a-page-is-damaged)."},
    [REASON_DIVERGED_KEPT] = {"diverged-kept", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"diverged: ... kept until others are in sync\", \"... kept while the resource is unmanaged\"",
	"The node is rebuilt as soon as that is safe. Start the other nodes, or manage the resource."},
    [REASON_DIVERGED_QUEUED] = {"diverged-queued", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"diverged: ... kept until NODE is rebuilt\"",
	"Nodes are rebuilt one at a time. If the wait is long, see what `systole why` says of NODE."},
    [REASON_ERRANT_TRANSACTIONS] = {"errant-transactions", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"diverged: errant transaction ... To rebuild this node: COMMAND\"",
	"Systole leaves this rebuild to you, because `provision=manual` is set, or because the other site lacks transactions "
	"that clients may have seen committed here. The command replaces this node's data. The errant transactions are saved as "
	"binary logs."},
    [REASON_DATA_WITHOUT_GTID] = {"data-without-gtid", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"diverged: has schemas of its own but no GTID\", \"... they cannot be compared\"",
	"The node has a database from before Systole: [Migrating with an outage](../how-to/migrate.md#migrating-with-an-outage)."},
    [REASON_FOREIGN_DATA] = {"foreign-data", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"foreign data: this node has database ID, and the cluster has database ID\", \"... has data without an identity\", "
	"\"... was written by cluster ID\"",
	"The data directory holds another database, so the node does not replicate, vote or get promoted. Nothing is deleted. See "
	"[Foreign data](../runbooks/replica-broken.md#foreign-data)."},
    [REASON_FOREIGN_STATE] = {"foreign-state", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"foreign state: DIRECTORY is of cluster ID, and the CIB is of cluster ID\"; \"this node was declared lost, and NODE has "
	"gone on without it\"",
	"The machine, or the CIB, comes from another cluster. See [Foreign state](../runbooks/replica-broken.md#foreign-state). Or `systole "
	"force-quorum` has removed the machine from this one: see [A lost node returns](../runbooks/majority-lost.md#a-lost-node-returns)."},
    [REASON_COPY_FAILED] = {"copy-failed", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"provisioning attempt N of 5 failed, retrying soon: ...\"",
	"The message ends with the cause, which you can fix before the next attempt. With \"TABLE would be copied empty, "
	"because CLONE copies InnoDB only\", \"... would not be in a copy\", \"... not be the same in a dump\": the old data "
	"stays until no table would be lost. "
	"[What a copy would lose](../explanation/by-itself.md#what-a-copy-would-lose) has the remedies."},
    [REASON_COPIES_FAILED] = {"copies-failed", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"provisioning failed N times, last error: ... To try again: COMMAND\"",
	"Fix the cause, then run the command. \"the copy needs N MB, and M MB are free in DATADIR\": the old data stays until "
	"the node is in sync, so both must have room; or empty the data directory yourself."},
    [REASON_NEVER_IN_SYNC] = {"never-in-sync", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"provisioning stopped: after N attempts in a row this node was never in sync: ... Fix the cause, then: COMMAND\"",
	"Each copy was followed at once by the errant transaction or the error that the message names. Change a MEMORY table to InnoDB."},
    [REASON_REBUILDS_REPEAT] = {"rebuilds-repeat", SEVERITY_PROBLEM, TOPIC_PROVISIONING,
	"\"provisioning stopped: this node has diverged again after N rebuilds. Last cause: ...\"",
	"The message names the table, the statement or the events. For events, set `manage_events=true`. Change a MEMORY table to "
	"InnoDB. Stop a job that writes on the replica. Then run `systole rebuild NODE`."},
    [REASON_SITE_BEHIND] = {"site-behind", SEVERITY_WARNING, TOPIC_PROVISIONING,
	"\"empty, and not provisioned from the other site, HOST, which holds nothing later than epoch N: ...\"",
	"These nodes had this database before. Make them [forget it](../how-to/install.md#forgetting-a-resource)."},
    [REASON_ARCHIVE_LATE] = {"archive-late", SEVERITY_WARNING, TOPIC_ARCHIVE,
	"\"the archive is N s behind: ...\", \"as the primary this node could not archive: ...\"",
	"The place of the parameter `archive` is slow, full, unreachable or not mounted, or it belongs to another database or cluster. "
	"Clients are not affected, and binary logs are kept until "
	"their own disk is nearly full. Fix the directory, and the archive catches up by itself."},
    [REASON_ARCHIVE_WITHOUT_BACKUP] = {"archive-without-backup", SEVERITY_WARNING, TOPIC_ARCHIVE,
	"\"the archive has no backup yet, ...\", \"history N of the archive has no backup yet (...), ...\", "
	"\"the newest backup is N hours old, ...\", \"a backup has failed its verification\", \"the backups are not being verified\"",
	"Binary logs can be applied only to a backup of the same history, and the older it is, the longer a restore takes. "
	"A node takes one by itself, unless `backup_at` is off. `systole backup` takes one now. "
	"`systole backups` says why a verification has failed or was skipped."},
    [REASON_BACKUP_REHEARSAL_FAILED] = {"backup-rehearsal-failed", SEVERITY_WARNING, TOPIC_ARCHIVE,
	"\"a backup would fail: ...\"",
	"Clients are not affected, but this node lacks something that [backups and restores need](../explanation/by-itself.md#what-a-failover-needs). "
	"Fix what the message names. It disappears within `archive_within`."},
    [REASON_RESTORE_REHEARSAL_FAILED] = {"restore-rehearsal-failed", SEVERITY_WARNING, TOPIC_ARCHIVE,
	"\"a restore would fail: ...\"",
	"The same, but this node can still take backups."},
    /* clang-format on */
};
static_assert(countof(reasons) == REASON_COUNT, "every reason has a row");

const char *reason_id(enum reason reason)
{
	return reasons[reason].id;
}

enum reason reason_of_id(const char *id)
{
	for (enum reason reason = REASON_NONE; reason < REASON_COUNT; reason++)
		if (str_equal(reasons[reason].id, id))
			return reason;
	return REASON_NONE;
}

enum severity reason_severity(enum reason reason)
{
	return reasons[reason].severity;
}

const char *severity_name(enum severity severity)
{
	static const char *const names[] = {[SEVERITY_WARNING] = "warning", [SEVERITY_NOTE] = "note", [SEVERITY_PROBLEM] = "problem"};
	return names[severity];
}

#define PAGE_WIDTH 120

static void paragraph_add(struct strbuf *out, const char *text)
{
	size_t column = 0;
	strbuf_add(out, "\n");
	for (size_t length; *text; text += length + strspn(text + length, " ")) {
		length = *text == '`' ? 1 + strcspn(text + 1, "`") : 0; /* a command stays on one line */
		length += strcspn(text + length, " ");
		bool full = column && column + length > PAGE_WIDTH;
		strbuf_addf(out, "%s%.*s", full ? "\n" : column ? " " : "", (int)length, text);
		column = (full ? 0 : column) + length + 1;
	}
	strbuf_add(out, "\n");
}

char *reasons_manual(void)
{
	struct strbuf out = {0};
	for (enum topic topic = 0; topic < countof(topics); topic++) {
		const char *page = topics[topic].page, *slash = strrchr(page, '/');
		strbuf_addf(&out, "%s## %s\n\nSee also [%s](%s).\n", topic ? "\n" : "", topics[topic].heading, slash ? slash + 1 : page,
			    page);
		for (enum reason reason = REASON_NONE + 1; reason < REASON_COUNT; reason++) {
			if (reasons[reason].topic != topic)
				continue;
			_cleanup_free_ char *said = str_printf("**%s:** %s", severity_name(reasons[reason].severity), reasons[reason].said);
			strbuf_addf(&out, "\n### %s\n", reasons[reason].id);
			paragraph_add(&out, said);
			paragraph_add(&out, reasons[reason].remedy);
		}
	}
	return strbuf_take(&out);
}
