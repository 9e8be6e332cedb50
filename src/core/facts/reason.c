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
};

static const struct {
	const char *heading, *page;
} topics[] = {
    [TOPIC_CLUSTER] = {"Configuration of the cluster", "cluster.md"},
    [TOPIC_PARAMETERS] = {"Parameters", "parameters.md"},
    [TOPIC_CREDENTIALS] = {"Credentials", "install.md"},
    [TOPIC_OPTIONS] = {"Options of the server", "server-options.md"},
    [TOPIC_FILES] = {"Other servers, and files in the way", "systems.md"},
    [TOPIC_SERVERS] = {"The primary and its replicas", "durability.md"},
    [TOPIC_ELECTIONS] = {"Promotions and elections", "troubleshooting.md"},
    [TOPIC_REPLICATION] = {"Replication", "troubleshooting.md"},
    [TOPIC_PROVISIONING] = {"Provisioning", "provisioning.md"},
};

/* An id that is released stays. `said` is what people search the manual for. */
static const struct {
	const char *id;
	enum severity severity;
	enum condition condition;
	enum topic topic;
	const char *said, *remedy;
} reasons[] = {
    /* clang-format off */
    [REASON_NONE] = {.id = ""},
    [REASON_NOTIFY_OFF] = {"notify-off", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CLUSTER,
	"\"the clone has notify=false ...\"",
	"The attribute is missing, or was given to the primitive instead of the clone: `pcs resource meta db-clone "
	"notify=true; pcs resource cleanup db-clone`"},
    [REASON_ADDRESS_NOT_COLOCATED] = {"address-not-colocated", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CLUSTER,
	"\"ADDRESS may be on a replica: pcs constraint colocation add ...\"",
	"The virtual IP is not tied to the primary. Run the command in the sentence."},
    [REASON_PROMOTED_BY_HAND] = {"promoted-by-hand", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CLUSTER,
	"\"by hand there is no election: ...\"",
	"`pcs resource debug-promote` would open a second server for writes. The command in the sentence moves the role."},
    [REASON_REMOTE_NODE] = {"remote-node", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CLUSTER,
	"\"without Corosync a node has no vote here: ...\"",
	"The node is a remote or a guest node of Pacemaker. Run the database on cluster nodes: the sentence has the "
	"constraint."},
    [REASON_TIMEOUT] = {"timeout", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CLUSTER,
	"\"not done in time: ...\"",
	"The operation's timeout is too short for what the sentence names: raise it."},
    [REASON_STEP_FAILED] = {"step-failed", SEVERITY_WARNING, CONDITION_NONE, TOPIC_CLUSTER,
	"An error of the server, of a program or of the system, in its own words",
	"Remove the cause, then `pcs resource cleanup db-clone`."},
    [REASON_NOT_KNOWN] = {"not-known", SEVERITY_WARNING, CONDITION_NONE, TOPIC_CLUSTER,
	"\"... is not known\", \"... cannot be read\", \"the state of the server could not be seen\"",
	"The server, a file or Pacemaker gave no answer, and Systole does not guess. If it stays, read the log of this "
	"node."},
    [REASON_MONITOR_RESUMED] = {"monitor-resumed", SEVERITY_NOTE, CONDITION_NONE, TOPIC_CLUSTER,
	"\"Pacemaker no longer ran the more frequent monitor; it does again after this\"",
	"Nothing to do."},
    [REASON_PARAMETER_INVALID] = {"parameter-invalid", SEVERITY_WARNING, CONDITION_NONE, TOPIC_PARAMETERS,
	"\"parameter NAME: \"VALUE\" is not valid: ...\", \"parameter binlog_keep: 7 is taken for seconds: ...\"",
	"Correct it with `pcs resource update`. What has run before goes on with the value that this parameter had; a new"
	" resource does not start."},
    [REASON_VARIABLE_REFUSED] = {"variable-refused", SEVERITY_WARNING, CONDITION_NONE, TOPIC_PARAMETERS,
	"\"parameter promoted_sysvars: NAME=VALUE is refused by the server: ...\"",
	"The server runs on with the value that it had. The rest is its own reason; correct the parameter."},
    [REASON_NOT_INSTALLED] = {"not-installed", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_PARAMETERS,
	"\"parameter binary|config|datadir: ... is not there\", \"there is no user ... on this node\", \"FILE belongs to "
	"another version of the agent\"",
	"The server is not installed here, its disk is not mounted, or the parameter is wrong. The agent and its modules "
	"must be of one version."},
    [REASON_PLUGIN_MISSING] = {"plugin-missing", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_PARAMETERS,
	"\"a semi-sync plugin is not loaded ..., the plugin systole_kill is not loaded\"",
	"Put the plugin's file into the server's `plugin_dir`, and restart the server on that node."},
    [REASON_DATADIR_OWNER] = {"datadir-owner", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_PARAMETERS,
	"\"parameter datadir: ... belongs to user id N and not to mysql\"",
	"The sentence has the chown that mends it."},
    [REASON_CREDENTIALS_FILE] = {"credentials-file", SEVERITY_WARNING, CONDITION_NONE, TOPIC_CREDENTIALS,
	"\"credentials FILE does not exist on this node\", \"... has no [replication] section\", \"FILE holds a password but "
	"belongs to uid ...\"",
	"Copy the file to this node, owner root, mode 0600; then `pcs resource cleanup db-clone`."},
    [REASON_ADMINISTRATION_DENIED] = {"administration-denied", SEVERITY_WARNING, CONDITION_NONE, TOPIC_CREDENTIALS,
	"\"access denied (1045) to [administration] and to root: ...\"",
	"The password in the file is wrong, or the account is yet to be made: [Root has a "
	"password](existing-data.md#root-has-a-password)."},
    [REASON_REPLICATION_DENIED] = {"replication-denied", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CREDENTIALS,
	"\"not connected to the primary: ... Access denied for user ...\", \"NODE has another user or password: ...\"",
	"Copy the credentials file from the primary."},
    [REASON_REPLICATION_PASSWORD_CHANGED] = {"replication-password-changed", SEVERITY_WARNING, CONDITION_NONE, TOPIC_CREDENTIALS,
	"\"Access denied to new connections: correct [replication] in FILE\"",
	"This replica is still connected, but the primary refuses what `[replication]` says now. Copy the file from "
	"there."},
    [REASON_GRANTS_MISSING] = {"grants-missing", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CREDENTIALS,
	"\"ACCOUNT lacks ...\"",
	"Run `systole accounts` on the primary."},
    [REASON_CREDENTIALS_QUOTING] = {"credentials-quoting", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_CREDENTIALS,
	"\"credentials FILE line N: put the value in quotes, and comments on lines of their own\", \"... choose a value "
	"without a backslash ...\"",
	"The servers' own programs read another value there: a # outside of quotes begins a comment, a backslash an "
	"escape. No new account is made of such a line. One that exists goes on with what stands there: quotes around all"
	" of it change nothing."},
    [REASON_OPTION_CONFLICT] = {"option-conflict", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_OPTIONS,
	"\"FILE says NAME=VALUE, but VALUE is needed, because ...\"",
	"Correct or remove that line in the file that is named. [All of them](server-options.md)."},
    [REASON_OPTION_IS_PARAMETER] = {"option-is-parameter", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_OPTIONS,
	"\"FILE says datadir|socket|port=VALUE: set the parameter ... to that, or remove it there\"",
	"What belongs to a parameter does not count in the option file. `systole check` says so before the first start; a"
	" start does where it would begin with an empty database beside the one that the file names."},
    [REASON_NOT_REACHABLE] = {"not-reachable", SEVERITY_WARNING, CONDITION_NONE, TOPIC_OPTIONS,
	"\"FILE says bind_address=127.0.0.1: ...\", \"no other node can replicate from here: it listens on 127.0.0.1 only. "
	"...\", \"FILE says skip_networking: ...\", \"... remove skip_networking from the server's options\"",
	"The other nodes could not connect: the sentence has what to change."},
    [REASON_TLS_REQUIRED] = {"tls-required", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_OPTIONS,
	"\"FILE says require_secure_transport=ON, and the nodes replicate without TLS: set tls=true\"",
	"Or remove the line: replicas would be refused as if their password were wrong."},
    [REASON_CERTIFICATE] = {"certificate", SEVERITY_WARNING, CONDITION_NONE, TOPIC_OPTIONS,
	"\"the TLS certificate expires in N days: ...\", \"the TLS certificate is not valid: ...\", \"restart pending: the server has the "
	"old TLS certificate ...\", \"parameter certificates: FILE is not there: ...\"",
	"With `tls=verify` no node replicates from a server whose certificate has expired. Renew it with `systole certificates --ssh`,"
	" or replace the files if the CA is yours. A running server keeps its old certificate while the files are not valid."},
    [REASON_PERSISTED_VARIABLE] = {"persisted-variable", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_OPTIONS,
	"\"mysqld-auto.cnf holds NAME, which the resource agent manages\"",
	"Somebody used SET PERSIST. Start the server by hand, RESET PERSIST NAME, stop it, clean up."},
    [REASON_VARIABLE_CHANGED] = {"variable-changed", SEVERITY_WARNING, CONDITION_NONE, TOPIC_OPTIONS,
	"\"somebody has set NAME=VALUE: SET GLOBAL NAME=..., because ...\"",
	"The sentence has the statement. After slave_exec_mode or a filter, re-provision the node: what it has left out "
	"is missing."},
    [REASON_DUPLICATE_SERVER_ID] = {"duplicate-server-id", SEVERITY_WARNING, CONDITION_NONE, TOPIC_OPTIONS,
	"\"server_id N is also that of NODE\", \"server_uuid ... is also that of NODE\"",
	"Give each node its own server_id, or none; after copying a data directory of MySQL remove its auto.cnf."},
    [REASON_FOREIGN_SERVER] = {"foreign-server", SEVERITY_WARNING, CONDITION_NONE, TOPIC_FILES,
	"\"the server on NODE was not started by this resource: systole setup --mask-units --apply\"",
	"The system's own service works on the same files, or somebody's server does. It is left alone: end it as the "
	"sentence says, then `pcs resource cleanup db-clone`."},
    [REASON_DATADIR_IN_USE] = {"datadir-in-use", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_FILES,
	"\"another server or another resource uses DIRECTORY: ...\"",
	"Something that Systole has started still runs there: the sentence has the command that shows it."},
    [REASON_DATADIR_REPLACED] = {"datadir-replaced", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_FILES,
	"\"rm FILE if ... was restored from a backup; else empty the directory: ...\"",
	"An incomplete copy, or an incomplete new data directory, was there, and other data is in its place. Only you "
	"know whether it is complete."},
    [REASON_COMMITS_WAIT] = {"commits-wait", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"commits wait: 0 of 1 replicas that must acknowledge are connected\", \"commits wait: the replicas are connected, "
	"and acknowledge nothing\"",
	"Clients that write are waiting. Normal for seconds after a start or a failover. If it stays, look at what "
	"crm_mon says of the replicas: something keeps them from connecting."},
    [REASON_NO_REPLICA_ACKNOWLEDGES] = {"no-replica-acknowledges", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"alone: commits are acknowledged that only this node has, since too few replicas acknowledge (0 of 1)\"",
	"Writes go on, without a second copy. Bring the other nodes back, and do not switch this one off before."},
    [REASON_SEMI_SYNC_OFF] = {"semi-sync-off", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"commits wait for no replica, though one is connected: there was one instance only when it was promoted. Do a "
	"switchover\"",
	"New commits are on this node only, until `systole switchover`."},
    [REASON_ACKNOWLEDGED_AND_LOST] = {"acknowledged-and-lost", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_SERVERS,
	"\"acknowledged and lost: ...\"",
	"A KILL released commits that no replica had, and another node was promoted. Read them with `mariadb-binlog` in the "
	"directory that is named, repeat what is needed, and remove the file `lost` there."},
    [REASON_HISTORY_REWRITTEN] = {"history-rewritten", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_SERVERS,
	"\"the only copy: its binary logs were reset ..., a dump has bypassed the binary log ...\"",
	"The replicas are rebuilt one after the other; with `provision=manual`, by `systole rebuild NODE`. Do not stop the "
	"primary until then. See [Dumps and RESET MASTER](dumps.md)."},
    [REASON_EXTERNAL_REPLICA_ACKNOWLEDGES] = {"external-replica-acknowledges", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"a replica outside of the cluster acknowledges commits: HOST (account USER) ...\"",
	"An external replica has semi-sync on, and is cut off each time. There, and in its option file: `SET GLOBAL "
	"rpl_semi_sync_replica_enabled=OFF` (MariaDB: rpl_semi_sync_slave_enabled); then restart its receiver. "
	"Asynchronous ones are welcome: [External replicas](external-replicas.md)."},
    [REASON_PRIMARY_READ_ONLY] = {"primary-read-only", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"the primary is read-only: somebody has set read_only\"",
	"Systole restarts it as it should be. Use a switchover or maintenance mode instead."},
    [REASON_SUPERSEDED] = {"superseded", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"superseded: ...\", \"NODE takes part in a later election\", \"NODE says that it is the primary\"",
	"Another node was elected meanwhile. This one becomes a replica by itself."},
    [REASON_WRITES_LOCKED] = {"writes-locked", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"writes wait for a lock: session N has it, for N s. End that, or KILL it\"",
	"A client's backup, as a rule. The parameter `lock_limit` ends such sessions by itself."},
    [REASON_REPLICATION_LOCKED] = {"replication-locked", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"replication waits for a lock: session N has it, for N s. End that, or KILL it\"",
	"A backup or a long report [on a replica](faulty-disks.md#on-a-replica). It catches up when that is over."},
    [REASON_APPLIER_HANGS] = {"applier-hangs", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"nothing was applied for N s: the server does nothing, and its disk is well. If that lasts, restart it\"",
	"A replica's engine hangs: `pcs resource restart db-clone NODE`."},
    [REASON_DISK_FAULT] = {"disk-fault", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_SERVERS,
	"\"the disk of DIRECTORY does not answer\", \"... is very slow\", \"... is full\", \"... is read-only\", \"... gives "
	"errors\"",
	"See to the storage. Whether another node takes over is in [Faulty disks](faulty-disks.md)."},
    [REASON_DISK_NEARLY_FULL] = {"disk-nearly-full", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_SERVERS,
	"\"the disk of DIRECTORY is N % full: N MB are left. Free some space\"",
	"Nothing has stopped yet. What Systole keeps [gives way](faulty-disks.md#before-a-disk-is-full); the rest is "
	"yours."},
    [REASON_COMMITS_HANG] = {"commits-hang", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"no commit has ended for N s: the server does nothing, and its disk is well\"",
	"Its engine hangs. With three voters or more another node takes over after some seconds; `hung.1` in "
	"`/var/lib/systole/RESOURCE` has what the server was doing, if it had to be killed."},
    [REASON_RESTART_NEEDED] = {"restart-needed", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"the server has the old value of parameter NAME: restart it on this node\", \"... and is restarted first\"",
	"Pacemaker had [forgotten that restart](operations.md#changing-a-parameter). For the first: `pcs resource restart"
	" db-clone NODE`."},
    [REASON_SERVER_GONE] = {"server-gone", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"the server is gone: its process has ended; see LOG\"",
	"It crashed or was shut down behind the cluster's back; it is recovered by itself. LOG says why."},
    [REASON_SOCKET_MISSING] = {"socket-missing", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"the server runs but does not listen on SOCKET\"",
	"The socket file was removed. Pacemaker restarts the server; find what cleans that directory."},
    [REASON_SERVER_FROZEN] = {"server-frozen", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"the server does not answer and its process does nothing\"",
	"Frozen: it is killed and another node is promoted. See [Servers that do not "
	"answer](faulty-disks.md#servers-that-do-not-answer)."},
    [REASON_SERVER_BUSY] = {"server-busy", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"busy: it does not answer in time, but works\"",
	"No failover for that, as long as it works: [Servers that do not "
	"answer](faulty-disks.md#servers-that-do-not-answer)."},
    [REASON_KILLED_AT_DEMOTION] = {"killed-at-demotion", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"writes could not be closed, so the server was killed\"",
	"A demotion while commits waited for an acknowledgement. Nothing acknowledged is lost; it comes back as a "
	"replica."},
    [REASON_SERVER_NOT_ENDING] = {"server-not-ending", SEVERITY_WARNING, CONDITION_NONE, TOPIC_SERVERS,
	"\"the server was killed, and its process ends when its disk lets it\"",
	"See to the storage, or fence the node."},
    [REASON_PRIMARY_RAN_ALONE] = {"primary-ran-alone", SEVERITY_NOTE, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"not to be promoted: NODE took writes alone in epoch N: only it may be promoted\"",
	"Bring NODE back. If its disk is lost for good: [A destroyed primary that ran without "
	"replicas](troubleshooting.md#a-destroyed-primary-that-ran-without-replicas)."},
    [REASON_NOT_PROMOTABLE] = {"not-promotable", SEVERITY_NOTE, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"not to be promoted: ...\"",
	"There is no primary, and the rest says why this node will not be it. `systole why` has all nodes."},
    [REASON_EXCLUDED] = {"excluded", SEVERITY_NOTE, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"it is never to be promoted, by its node attribute\", \"by its node attribute it is a leaf, and does not vote\"",
	"As it was configured: [Who becomes the primary](switchover.md#who-becomes-the-primary)."},
    [REASON_SWITCHOVER_REFUSED] = {"switchover-refused", SEVERITY_NOTE, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"a switchover to this node was refused: ...\"",
	"The rest says why, and the primary goes on. [When it is refused](switchover.md#when-it-is-refused) has all "
	"reasons."},
    [REASON_TOO_FEW_NODES] = {"too-few-nodes", SEVERITY_WARNING, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"only N of M nodes that must report have reported\", \"no primary: N of M nodes that must report are up\" (log)",
	"Too few nodes to be sure that nothing acknowledged is missing: bring more nodes up. The first start of all, with"
	" empty data directories, needs every node that may run the resource, or as many as clone-max says."},
    [REASON_NEW_NODE] = {"new-node", SEVERITY_WARNING, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"new here, or its disk was replaced: too few of the other nodes are there to tell whether NODE is still the "
	"primary\"",
	"What this node had promised before is not known, and the missing nodes could say it. Bring one up, or have it "
	"fenced."},
    [REASON_ALL_DATA_GONE] = {"all-data-gone", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"no node has data, but NODE was the primary in epoch N: ...\"",
	"The disks are not mounted: mount them, then `pcs resource restart db-clone`. Else [All data "
	"gone](troubleshooting.md#all-data-gone)."},
    [REASON_NODES_DIVERGED] = {"nodes-diverged", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"NODE has ... which this node lacks, and cannot be fetched from it: they have diverged\"",
	"Two nodes have data that the other lacks, and there is no primary: [No node is "
	"promoted](troubleshooting.md#no-node-is-promoted)."},
    [REASON_LACKS_TRANSACTIONS] = {"lacks-transactions", SEVERITY_WARNING, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"NODE holds more, and it cannot be fetched: ...\", \"empty, and another node has data\", \"its data is not the "
	"primary's\"",
	"Pacemaker tries another node. If none is promoted, check the network between the servers."},
    [REASON_NO_ELECTION] = {"no-election", SEVERITY_WARNING, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"no election has run for this promotion: the notification before it did not reach this node\"",
	"Pacemaker tries again. If it repeats, see \"notify\" in Pacemaker's log of this node."},
    [REASON_NO_QUORUM] = {"no-quorum", SEVERITY_WARNING, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"Corosync says that this node has no quorum\"",
	"The other half of the cluster decides. Repair the network."},
    [REASON_NO_PRIMARY] = {"no-primary", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_ELECTIONS,
	"\"no primary, so nobody can write\"",
	"`systole why` says what keeps each node from being promoted."},
    [REASON_NOT_CONNECTED] = {"not-connected", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_REPLICATION,
	"\"not connected to the primary: ...\"",
	"The text is the server's: a wrong password (both accounts must be the same on all nodes), a firewall on the "
	"port, bind-address, name resolution of the node's name (`replication_address`), TLS."},
    [REASON_PRIMARY_UNREACHABLE] = {"primary-unreachable", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_REPLICATION,
	"\"the primary NODE cannot be asked for its position: ...\"",
	"The same causes, seen before replication was even started."},
    [REASON_REPLICATION_LAG] = {"replication-lag", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"catching up: N s behind\"",
	"The replica applies what it has. It is promoted only when no better one is there."},
    [REASON_WAITS_FOR_PRIMARY] = {"waits-for-primary", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"no primary is known yet\", \"waits until NODE follows NODE\", \"replicates from HOST\"",
	"Normal while a node starts. If it stays: `systole why`."},
    [REASON_REPLICATION_STOPPED] = {"replication-stopped", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"broken: replication stopped: ...\"",
	"The applier met an error that no copy mends, or too few other nodes have everything. Mend its cause and START "
	"REPLICA. After a full disk, too little memory or a lock it is started again by itself, every half a minute."},
    [REASON_REPLICA_DELAYED] = {"replica-delayed", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"somebody has made it N s late: ...\"",
	"A replica that votes has a delay. Set it to 0, or make the node a [non-voting replica](non-voting-replicas.md)."},
    [REASON_REPLICATION_FILTER] = {"replication-filter", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"its replication leaves something out, and it may lack what others have: ...\"",
	"Remove the filter, then re-provision the node: `systole rebuild NODE`."},
    [REASON_REPLICATION_LOOP] = {"replication-loop", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"replicates from the primary: the node attributes systole-db-source make it a leaf of NODE ...\"",
	"Two non-voting replicas name each other, or one names itself: name another node, or primary."},
    [REASON_TOO_FEW_VOTERS] = {"too-few-voters", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"votes, although its node attribute systole-db-source makes it a leaf: ...\"",
	"Add a voting node, or delete the attribute."},
    [REASON_OTHER_REPLICATION] = {"other-replication", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"replicates from outside of the cluster, by ...\"",
	"Systole does not move such a connection to the next primary. A switchover is refused while it runs, and a failover "
	"ends it. Stop it before, and set it up on the new primary afterwards."},
    [REASON_EXTERNAL_REPLICA] = {"external-replica", SEVERITY_WARNING, CONDITION_NONE, TOPIC_REPLICATION,
	"\"follower HOST port N: ...\"",
	"One of the parameter `followers`. It is tried again four times a minute; what replicates by the virtual IP need "
	"not be named. \"its replication is stopped\": by somebody there, so it is for them to start it."},
    [REASON_SITE_UNREACHABLE] = {"site-unreachable", SEVERITY_PROBLEM, CONDITION_NONE, TOPIC_REPLICATION,
	"\"not connected to the other site: ...\", \"there is no primary, and the other site, HOST, cannot be asked: ...\"",
	"The text is the server's: is the address up there, and is the account of the section [site] known there?"},
    [REASON_RECOVERING] = {"recovering", SEVERITY_WARNING, CONDITION_NONE, TOPIC_PROVISIONING,
	"\"the server is being brought back\", \"the server is starting or recovering\"",
	"Wait."},
    [REASON_PROVISIONING] = {"provisioning", SEVERITY_WARNING, CONDITION_NONE, TOPIC_PROVISIONING,
	"\"provisioning 43%: copies from NODE\", \"the copy that it is filled with is not complete\"",
	"Wait."},
    [REASON_DIVERGED_KEPT] = {"diverged-kept", SEVERITY_WARNING, CONDITION_DIVERGED, TOPIC_PROVISIONING,
	"\"diverged: ... it is kept until others have what NODE has\"",
	"It is re-provisioned as soon as that is safe: bring the other nodes up."},
    [REASON_DIVERGED_QUEUED] = {"diverged-queued", SEVERITY_WARNING, CONDITION_DIVERGED, TOPIC_PROVISIONING,
	"\"diverged: ... it is kept until NODE has been filled\"",
	"One node after the other gives its data up. If that takes long, see what crm_mon says of NODE."},
    [REASON_ERRANT_TRANSACTIONS] = {"errant-transactions", SEVERITY_PROBLEM, CONDITION_DIVERGED, TOPIC_PROVISIONING,
	"\"diverged: ... To fill it again: COMMAND\"",
	"Systole does not decide this: `provision=manual` is set, or the other site lacks what this node has, and clients"
	" may have been told of it. The command replaces this node's data; what only it has is kept as binary logs."},
    [REASON_DATA_WITHOUT_GTID] = {"data-without-gtid", SEVERITY_WARNING, CONDITION_DIVERGED, TOPIC_PROVISIONING,
	"\"diverged: has schemas of its own but no GTID\", \"... they cannot be compared\"",
	"A database from before Systole: [Data that exists already](existing-data.md)."},
    [REASON_COPY_FAILED] = {"copy-failed", SEVERITY_WARNING, CONDITION_NOT_FILLED, TOPIC_PROVISIONING,
	"\"not filled: attempt N of 5 has failed, the next one comes soon: ...\"",
	"The reason is at the end; it may be mended meanwhile. With \"TABLE would come empty, for CLONE copies InnoDB "
	"only\", \"... would not be in a copy\", \"... not be the same in a dump\": the old data stays until no table would be"
	" lost. [What a copy would lose](provisioning.md#what-a-copy-would-lose) has the remedies."},
    [REASON_COPIES_FAILED] = {"copies-failed", SEVERITY_PROBLEM, CONDITION_NOT_FILLED, TOPIC_PROVISIONING,
	"\"not filled: N copies have failed, the last one: ... To try again: COMMAND\"",
	"Remove the reason, then run the command. \"the copy needs N MB, and M MB are free in DATADIR\": the old data stays"
	" until the node is in sync, so both must have room; or empty the data directory yourself."},
    [REASON_NEVER_IN_SYNC] = {"never-in-sync", SEVERITY_PROBLEM, CONDITION_NOT_FILLED, TOPIC_PROVISIONING,
	"\"not filled: after N copies in a row it was never in sync, but ... Find what writes at its start, then: COMMAND\"",
	"Each copy was followed at once by another transaction that only this node has. Another copy would not mend that."},
    [REASON_SITE_BEHIND] = {"site-behind", SEVERITY_WARNING, CONDITION_NONE, TOPIC_PROVISIONING,
	"\"empty, and not filled from the other site, HOST, which holds nothing later than epoch N: ...\"",
	"These nodes had this database before: [A second site](second-site.md#setting-it-up), \"forget its epochs\"."},
    /* clang-format on */
};
_Static_assert(ARRAY_LENGTH(reasons) == REASON_COUNT, "every reason has a row");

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

enum condition reason_condition(enum reason reason)
{
	return reasons[reason].condition;
}

#define PAGE_WIDTH 120

static void item_add(struct strbuf *out, const char *bullet, const char *text)
{
	size_t column = strlen(bullet);
	strbuf_add(out, bullet);
	for (size_t length; *text; text += length + strspn(text + length, " ")) {
		length = *text == '`' ? 1 + strcspn(text + 1, "`") : 0; /* a command stays on one line */
		length += strcspn(text + length, " ");
		if (column + 1 + length > PAGE_WIDTH) {
			column = strlen(bullet);
			strbuf_addf(out, "\n%*s", (int)column, "");
		}
		strbuf_addf(out, " %.*s", (int)length, text);
		column += 1 + length;
	}
	strbuf_add(out, "\n");
}

char *reasons_manual(void)
{
	struct strbuf out = {0};
	for (enum topic topic = 0; topic < ARRAY_LENGTH(topics); topic++) {
		strbuf_addf(&out, "%s## %s\n\nSee also [%s](%s).\n\n", topic ? "\n" : "", topics[topic].heading, topics[topic].page,
			    topics[topic].page);
		for (enum reason reason = REASON_NONE + 1; reason < REASON_COUNT; reason++) {
			if (reasons[reason].topic != topic)
				continue;
			_cleanup_free_ char *head =
			    str_printf("`%s` (%s): %s", reasons[reason].id, severity_name(reasons[reason].severity), reasons[reason].said);
			item_add(&out, "-", head);
			item_add(&out, "  -", reasons[reason].remedy);
		}
	}
	return strbuf_take(&out);
}
