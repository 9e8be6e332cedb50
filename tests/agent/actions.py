"""What each action answers, in every state that a server can be in."""
import os
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from agent import (ARGS, DATADIR, DISK, FAILED_PROMOTED, GENERIC, LOG, NOT_RUNNING, OK, PERM, PROMOTED, SETUP, SOCKET, TEMPLATE, process, check,
                   check_time, read_text)
from labkit.paths import PROJECT


def first_start(agent):
    """From an empty directory: closed for everybody but root at once, and steady before the accounts exist. Makes the template."""
    agent.clear()
    agent.expect(NOT_RUNNING, "monitor")
    agent.expect(OK, "start", timeout=60)
    codes = {agent.call("monitor").code for _ in range(20)}
    check(codes == {OK}, f"before the accounts exist, monitor answers {codes}")
    check(agent.value("@@GLOBAL.read_only") == "1", "it started writable")
    if agent.mysql:
        check(agent.value("@@GLOBAL.super_read_only") == "1", "after the first start root can write on a replica")
    for host in ("localhost", "127.0.0.1", "node1"):
        for user in ("root", "", "mysql", "systole"):
            way = "--protocol=tcp" if host != "localhost" else f"--socket={SOCKET}"
            done = agent.node.run(["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", agent.lab.flavour.client, "--no-defaults", way,
                                   f"--host={host}", f"--user={user}", "-e", "SELECT 1"])
            check(not done.ok, f"anybody can connect as {user!r} through {host} without a password")
    agent.expect(OK, "promote")
    agent.expect(PROMOTED, "monitor", interval=1)
    check(agent.value("@@GLOBAL.read_only") == "0", "the primary is not writable")
    agent.sql(SETUP)
    agent.expect(OK, "demote")
    check(agent.sh(f"find {DATADIR} /run/systole /var/lib/systole -perm /002 -type f").stdout == "", "a file can be written by others")
    agent.expect(OK, "stop")
    check("systole-new" not in agent.sh(f"ls -A {DATADIR}").stdout, "the mark of a new data directory was left")
    agent.sh(f"rm -rf {TEMPLATE} && cp -a --sparse=always {DATADIR} {TEMPLATE}")


def default_time_zone(agent):
    """The server's tables of time zones are empty in new data, at every start until somebody fills them."""
    config = agent.config("default_time_zone=Asia/Kolkata")
    agent.clear()
    for _ in range(2):
        agent.expect(OK, "start", timeout=90, config=config)
        minutes = agent.value("TIMESTAMPDIFF(MINUTE, UTC_TIMESTAMP(), NOW())")
        check(minutes == "330", f"its time is {minutes} minutes ahead of UTC, and not 330")
        agent.expect(OK, "stop", config=config)


def a_life(agent):
    agent.restore()
    agent.expect(NOT_RUNNING, "monitor")
    agent.expect(NOT_RUNNING, "monitor", interval=1)
    agent.expect(OK, "demote")
    agent.refuses(GENERIC, "promote", "does not run")
    agent.expect(OK, "stop")
    agent.expect(OK, "reload-agent")
    agent.nothing_runs()
    agent.expect(OK, "start")
    server = agent.servers()
    agent.expect(OK, "start")
    check(agent.servers() == server, "the second start made another server")
    for action, interval in (("monitor", 0), ("monitor", 2), ("notify", 0), ("reload-agent", 0), ("validate-all", 0), ("demote", 0)):
        agent.expect(OK, action, interval=interval)
    agent.expect(OK, "validate-all", env={"OCF_CHECK_LEVEL": "10"})
    check(not agent.write_row(), "a replica can be written to")
    for _ in range(2):
        agent.expect(OK, "promote")
        agent.expect(PROMOTED, "monitor", interval=1)
        agent.expect(PROMOTED, "monitor")
        check(agent.write_row(), "the primary cannot be written to")
    for _ in range(2):
        agent.expect(OK, "demote")
        agent.expect(OK, "monitor", interval=1)
        check(not agent.write_row(), "a demoted server can be written to")
    check(agent.servers() == server, "the server was replaced")
    agent.expect(OK, "promote")
    answer = agent.expect(OK, "stop")
    agent.expect(OK, "stop")
    agent.nothing_runs()
    left = agent.sh(f"for path in {SOCKET} /run/systole/db/server /run/systole/db/worker; do if [ -e $path ]; then echo $path; fi; done").stdout
    check(not left, f"stop left {left}")
    return f"stop took {answer.seconds:.1f} s"


def quiet(agent):
    """What is well says nothing; the server keeps nothing of the agent's."""
    agent.promoted()
    for answer in (agent.call("monitor", interval=1), agent.call("monitor"), agent.call("demote"), agent.call("monitor", interval=1)):
        check(not answer.stdout, f"{answer.action} printed {answer.stdout}")
        check(answer.action != "monitor" or not answer.stderr, f"a monitor of a healthy server said {answer.stderr}")
    who = agent.servers()[0]
    opened = {number: os.readlink(f"/proc/{who[0]}/fd/{number}") for number in (0, 1, 2)}
    check(opened[0].endswith("/dev/null") and opened[1].endswith(LOG) and opened[2].endswith(LOG), f"the server's own descriptors: {opened}")
    environ = read_text(f"/proc/{who[0]}/environ").replace("\0", "\n")
    check("OCF_" not in environ and "HA_" not in environ, f"the server inherited the agent's environment: {environ}")
    session = agent.sh(f"ps -o sid=,pgid=,pid= -C {agent.lab.flavour.daemon.rpartition('/')[2]}").stdout.split()
    check(len(set(session)) == 1, f"the server is not the leader of its own session and group: {session}")


def killed_replica(agent):
    agent.started()
    agent.kill_server()
    agent.refuses(NOT_RUNNING, "monitor", "the server process has exited", interval=1)
    answer = agent.expect(NOT_RUNNING, "monitor")
    check(not answer.reason, f"a probe that finds nothing gave a reason: {answer.reason}")
    agent.expect(OK, "demote")
    agent.expect(OK, "stop")
    agent.expect(OK, "start")
    agent.expect(OK, "monitor", interval=1)


def killed_primary(agent):
    agent.promoted()
    check(agent.write_row(), "the primary cannot be written to")
    agent.kill_server()
    agent.refuses(FAILED_PROMOTED, "monitor", ["the server process has exited", LOG], interval=1)
    agent.expect(NOT_RUNNING, "monitor")
    agent.refuses(GENERIC, "promote", "does not run")
    agent.expect(OK, "demote")
    agent.expect(OK, "stop")
    agent.nothing_runs()
    agent.expect(OK, "start")
    check(not agent.write_row(), "it came back writable")
    check(agent.rows() == 1, "the row is gone")
    agent.expect(OK, "promote")
    check(agent.write_row(), "it cannot be promoted any more")


def killed_in_start(agent):
    """Pacemaker kills an agent that is too slow, and tries again: the server may be recovering then."""
    agent.promoted()
    check(agent.write_row(), "the primary cannot be written to")
    seen = []
    for _ in range(3):
        agent.kill_servers()
        agent.sh("rm -f /run/systole/db/server")
        action = agent.begin("start")
        agent.lab.wait_until(agent.launched, 10, "a server to be launched", interval=0.002)
        os.killpg(action.pid, signal.SIGKILL)
        action.wait()
        check(agent.servers(), "the server died with the agent")
        seen.append(agent.call("monitor").code)
        check(seen[-1] != NOT_RUNNING, "a server that recovers is taken for a stopped one")
        agent.expect(OK, "start")
        check(len(agent.servers()) == 1 and not agent.write_row(), "two servers, or a writable one")
    agent.kill_servers()
    agent.sh("rm -f /run/systole/db/server")
    action = agent.begin("start")
    agent.lab.wait_until(agent.launched, 10, "a server to be launched", interval=0.002)
    os.killpg(action.pid, signal.SIGKILL)
    action.wait()
    agent.expect(OK, "stop")
    agent.nothing_runs()
    agent.expect(OK, "start")
    check(agent.rows() == 1, "the row is gone")
    return f"probes during recovery: {seen}"


def killed_before_root_is_closed(agent):
    """The start that has initialised is killed when the server has just been launched: the next one closes root's account all the same."""
    agent.clear()
    action = agent.begin("start", timeout=60)
    agent.lab.wait_until(agent.launched, 20, "a server to be launched", interval=0.002)
    os.killpg(action.pid, signal.SIGKILL)
    action.wait()
    agent.lab.wait_until(lambda: agent.sql("SELECT 1", check=False).ok, 20, "the server to answer")
    agent.expect(OK, "start")
    nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
    done = agent.node.run([*nobody, agent.lab.flavour.client, "--no-defaults", "--socket=" + SOCKET, "--user=root", "-e", "SELECT 1"])
    check(not done.ok, "anybody can connect as root without a password")
    check("systole-new" not in agent.sh(f"ls -A {DATADIR}").stdout, "the mark of a new data directory was left")


def killed_in_initialise(agent):
    """Killed at any moment of the first start, alone or with its group, the next start makes a good data directory."""
    moments = (0.02, 0.15, 0.35, 1.2) if not agent.mysql else (0.05, 0.8, 2.2)
    for number, moment in enumerate(moments):
        agent.clear()
        action = agent.begin("start", timeout=60)
        time.sleep(moment)
        if number % 2:
            os.killpg(action.pid, signal.SIGKILL)
        else:
            for who in agent.node.processes("mysql"):
                process.send(who, signal.SIGKILL)
        action.wait()
    agent.expect(OK, "start", timeout=60)
    agent.expect(OK, "promote")
    agent.sql(SETUP)
    check(agent.write_row() and agent.rows() == 1, "the application cannot write")
    check(int(agent.value("COUNT(*) FROM information_schema.tables WHERE table_schema = 'mysql'")) > 25, "system tables are missing")
    check(agent.value("@@hostname") == "node1", "not this node's server")
    left = agent.sh(f"ls -A {DATADIR}").stdout
    check(".systole" not in left, f"marks of the initialisation were left: {left}")
    agent.expect(OK, "stop")


def mounted_in_start(agent):
    """The disk is late, and comes after the start has found the directory empty: at each of the moments at which the server's program is asked
    something before new data are made. What is on the disk is started, as it is."""
    program = agent.write("/usr/local/bin/mysqld-late", f"""#!/bin/sh
echo >> /tmp/late/calls
if [ "$(wc -l < /tmp/late/calls)" = "$(cat /tmp/late/moment)" ]; then
    touch /tmp/late/now
    until [ -e /tmp/late/mounted ]; do sleep 0.02; done
fi
exec {agent.lab.flavour.daemon} "$@"
""", 0o755)
    moment, early = 0, True
    while early:
        moment += 1
        agent.restore()
        agent.sh(f"rm -rf /tmp/late {DISK}/late && mv {DATADIR} {DISK}/late && install -d -o mysql -g mysql -m 750 {DATADIR} && "
                 f"mkdir -m 777 /tmp/late && echo {moment} > /tmp/late/moment && install -m 666 /dev/null /tmp/late/calls")
        with ThreadPoolExecutor() as pool:
            start = pool.submit(agent.call, "start", timeout=90, binary=program)
            agent.lab.wait_until(lambda: agent.sh("test -e /tmp/late/now", check=False).ok, 60, f"call {moment} of the program", interval=0.05)
            early = not agent.sh(f"ls -A {DATADIR}").stdout
            agent.sh(f"mount --bind {DISK}/late {DATADIR} && touch /tmp/late/mounted")
        try:
            check(start.result().code == OK, f"mounted at call {moment}: {start.result()}")
            changed = [name for name in agent.sh(f"ls -A {DATADIR}").stdout.split() if name.startswith((".systole", "binlog.index."))]
            check(not changed and "older data" not in start.result().stderr, f"mounted at call {moment}, the disk was taken for empty: {changed}")
            check(agent.rows() == 0, "the application's table is not as it was")
        finally:
            agent.kill_servers()
            agent.sh(f"umount --lazy {DATADIR} && rm -rf {DISK}/late")
    return f"at {moment} moments"


def stop_with_bad_configuration(agent):
    """Whatever became of the parameters, stop ends what it started."""
    for params in ({"port": "none", "durability": "perhaps", "credentials": "/nowhere/credentials", "promoted_sysvars": "gtid_mode=OFF"},
                   {"binary": "/nowhere/mysqld", "config": "/nowhere/my.cnf", "user": "nobody-knows", "max_lag": "x"}):
        agent.started()
        agent.expect(OK, "stop", **params)
        agent.nothing_runs()
    agent.expect(OK, "stop", datadir="/nowhere/data")
    agent.expect(OK, "stop", datadir="relative")


def dead_source(agent):
    """A receiver that waits for the answer of a machine that is gone would let itself be stopped only when it has given that up."""
    agent.started()
    host, verb, source = agent.node.address.rsplit(".", 1)[0] + ".200", *(("REPLICA", "SOURCE") if agent.mysql else ("SLAVE", "MASTER"))
    change = "CHANGE REPLICATION SOURCE" if agent.mysql else "CHANGE MASTER"
    agent.sh(f"ip neighbour replace {host} lladdr 02:00:00:00:00:01 dev eth0 nud permanent")
    try:
        agent.sql(f"{change} TO {source}_HOST = '{host}', {source}_USER = 'nobody', {source}_PASSWORD = 'x'; START {verb}")
        time.sleep(1)
        took = agent.expect(OK, "promote").seconds
    finally:
        agent.sh(f"ip neighbour del {host} dev eth0")
    check_time(took, 1.5, "the promotion with a source that does not answer")


def address_first(agent):
    """The monitors that Pacemaker begins with the address leave the processors to it; one in the middle of the promotion is not held up: the
    notification that the address waits for would wait for its end. One of them is over at once: the node may run no more than two actions."""
    agent.promoted()
    notice = {"CRM_meta_on_node": "node1", "CRM_meta_notify_operation": "promote", "CRM_meta_notify_promote_uname": "node1"}

    def monitor(interval):
        return agent.expect(PROMOTED, "monitor", interval=interval).seconds

    def promotion():
        agent.expect(OK, "notify", CRM_meta_notify_type="pre", **notice)
        before = monitor(1)
        agent.expect(OK, "notify", CRM_meta_notify_type="post", **notice)
        with ThreadPoolExecutor() as pool:
            first, second = sorted(pool.map(monitor, (1, 10)))
        time.sleep(0.5)
        return before, first, second, monitor(1)

    # What else runs on this machine only adds to a time: the shortest of several is the agent's own.
    before, first, second, later = (min(times) for times in zip(*(promotion() for _ in range(3))))
    check_time(max(before, first, later), 0.25, "a monitor that is to wait for nothing")
    check(second >= 0.25,
          f"a monitor took {before:.2f} s, two after the promotion {first:.2f} and {second:.2f} s, a later one {later:.2f} s")


def by_hand(agent):
    """As crm_resource --force-promote and its like call it: nobody has elected, and without Pacemaker nobody knows which node this is."""
    hand = {"CRM_meta_id": "db", "CRM_meta_notify": "true", "CRM_meta_promotable": "true"}
    agent.started()
    agent.refuses(PERM, "promote", "crm_resource --move --promoted --resource db-clone", **hand)
    agent.expect(OK, "monitor", **hand)
    agent.expect(OK, "stop", **hand)
    agent.refuses(GENERIC, "start", "which node this is", **hand)
    check(not agent.servers(), "a server runs")


def remote_node(agent):
    """A node with Pacemaker Remote: refused in one sentence, and a stop does not wait for others."""
    far = {"CRM_meta_on_node": "far", "CRM_meta_on_node_uuid": "far", "CRM_meta_clone_max": "3", "CRM_meta_notify": "true"}
    agent.restore()
    agent.expect(NOT_RUNNING, "monitor", **far)
    agent.refuses(ARGS, "start", "pcs constraint location db-clone avoids far", **far)
    took = agent.expect(OK, "stop", **far).seconds
    check(took < 2, f"a stop took {took:.1f} s")


def trace(agent):
    """OCF_TRACE_RA: what was seen and decided, and no secret."""
    agent.restore()
    agent.sh("rm -rf /var/lib/heartbeat/trace_ra /tmp/trace")
    for action in ("start", "promote", "monitor", "demote", "stop"):
        agent.call(action, env={"OCF_TRACE_RA": "1"})
    found = agent.sh("ls /var/lib/heartbeat/trace_ra/mysql").stdout.split()
    check(sorted(name.split(".")[1] for name in found) == ["demote", "monitor", "promote", "start", "stop"], f"traces: {found}")
    text = agent.sh("cat /var/lib/heartbeat/trace_ra/mysql/*").stdout
    for word in ("launch", "open-writes", "close-writes", "local_role=primary", "run: "):
        check(word in text, f"the trace lacks {word}")
    check(not any(secret in text for secret in agent.secrets), "the trace holds a password")
    modes = agent.sh("stat -c %a /var/lib/heartbeat/trace_ra/mysql/*").stdout.split()
    check(set(modes) == {"600"}, f"traces have the modes {modes}")
    agent.call("monitor", trace_ra=1, trace_dir="/tmp/traces")          # as `crm resource trace db monitor /tmp/traces` sets them
    check(len(agent.sh("ls /tmp/traces/mysql").stdout.split()) == 1, "trace_dir is not used")
    agent.call("monitor", env={"OCF_TRACE_RA": "1", "OCF_TRACE_FILE": "/tmp/trace"})
    check("verdict" in agent.sh("cat /tmp/trace").stdout or agent.sh("cat /tmp/trace").stdout, "OCF_TRACE_FILE is not written")
    agent.expect(NOT_RUNNING, "monitor", env={"OCF_TRACE_RA": "1", "OCF_TRACE_FILE": "/nowhere/trace"})


def global_settings(agent):
    """What an administrator has set for all sessions reaches none of the agent's: not its statements, and not its marks."""
    clients = {"autocommit": ("0", "1"), "sql_mode": ("'ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT'", "''"), "time_zone": ("'+05:30'", "'SYSTEM'"),
               "sql_select_limit": ("0", "DEFAULT"), "max_join_size": ("1", "DEFAULT"), "wait_timeout": ("1", "28800"),
               "lock_wait_timeout": ("31536000", "31536000"), "character_set_connection": ("latin1", "utf8mb4"),
               **({"transaction_read_only": ("1", "0"), "transaction_isolation": ("'READ-UNCOMMITTED'", "'REPEATABLE-READ'"), "max_execution_time": ("1", "0")}
                  if agent.mysql else
                  {"tx_read_only": ("1", "0"), "tx_isolation": ("'READ-UNCOMMITTED'", "'REPEATABLE-READ'"), "max_statement_time": ("0.000001", "0")})}
    agent.started()
    for names in [*([name] for name in clients), clients]:
        agent.sql("SET " + ", ".join(f"GLOBAL {name} = {clients[name][0]}" for name in names))
        for action, interval, code in (("promote", 0, OK), ("monitor", 1, PROMOTED), ("demote", 0, OK), ("monitor", 1, OK)):
            answer = agent.call(action, interval=interval)
            check(answer.code == code, f"with {', '.join(names)}: {answer}")
        agent.sql("SET SESSION autocommit = 1, " + ", ".join(f"GLOBAL {name} = {clients[name][1]}" for name in names))
    agent.expect(OK, "stop")
    agent.clear()
    config = agent.config("autocommit=0", "sql_mode=NO_BACKSLASH_ESCAPES,ANSI_QUOTES", "init_connect='SET autocommit=0'")
    agent.expect(OK, "start", timeout=60, config=config)
    agent.expect(OK, "promote", config=config)
    check(agent.value("COUNT(*) FROM mysql.user WHERE user LIKE 'systole%'") == "3", "the accounts were not created")
    agent.expect(OK, "stop", config=config)


def general_log(agent):
    """The server's logs hold no password that the agent has sent."""
    agent.clear()
    config = agent.config("general_log=1", "general_log_file=/tmp/general.log", "slow_query_log=1", "long_query_time=0", "slow_query_log_file=/tmp/slow.log")
    agent.sh("rm -f /tmp/general.log /tmp/slow.log")
    agent.expect(OK, "start", timeout=60, config=config)
    agent.expect(OK, "promote", config=config)
    text = agent.sh("cat /tmp/general.log /tmp/slow.log").stdout
    check("systole" in text, f"the logs say nothing: {text[:500]}")
    check(not any(secret in text for secret in agent.secrets), "a log of the server's holds a password")
    agent.expect(OK, "stop", config=config)


def password_policy(agent):
    """The first promotion creates the accounts also where passwords are checked, and the policy stays."""
    agent.clear()
    config = agent.config("plugin_load_add=simple_password_check")
    agent.expect(OK, "start", timeout=60, config=config)
    agent.expect(OK, "promote", config=config)
    check(agent.value("@@strict_password_validation") == "1", "the policy is weaker than before")
    agent.expect(OK, "stop", config=config)


def anonymous(agent):
    """An account without a name keeps a node out for ever: the first promotion says so, before there is another node."""
    agent.clear()
    agent.expect(OK, "start", timeout=60)
    agent.sql("SET SESSION sql_log_bin = 0; SET GLOBAL read_only = 0; CREATE USER ''@'node3'; CREATE USER ''@'localhost'")
    agent.refuses(ARGS, "promote", "DROP USER ''@'node3'")
    agent.sql("SET SESSION sql_log_bin = 0; SET GLOBAL read_only = 0; DROP USER ''@'node3'")
    agent.expect(OK, "promote")
    agent.expect(OK, "stop")


def late_start(agent):
    """The look after the deadline sees nothing, and that is not the cause."""
    agent.restore()
    with ThreadPoolExecutor() as pool:
        start = pool.submit(agent.refuses, GENERIC, "start", "does not listen yet", timeout=12)
        process.send(agent.lab.wait_until(agent.launched, 10, "the server to be launched", interval=0.005)[0], signal.SIGSTOP)
        return start.result().reason


def root_has_a_password(agent):
    """A database from before Systole: the start says so, and with the guide's statements all is well."""
    credentials = agent.write("/etc/systole/test", "[administration]\nuser=systole\npassword=choose-one\n"
                                                   "[replication]\nuser=new_repl\npassword=choose-another\n", 0o600)
    plugin = "WITH caching_sha2_password" if agent.mysql else ""
    closed = f"ALTER USER root@localhost IDENTIFIED {plugin} BY 'rootsecret'"
    guide = " ".join(line for line in read_text(PROJECT + "/doc/how-to/migrate.md").splitlines() if line.startswith("    ") and "systole@localhost" in line)
    guide = guide.replace("<password>", "'choose-one'")

    def database(statements):
        agent.started()
        agent.sql(f"SET SESSION sql_log_bin = 0; SET GLOBAL read_only = 0; DROP USER systole@localhost; DROP DATABASE systole; {statements}")
        agent.expect(OK, "stop", credentials=credentials)
    database(closed)
    agent.refuses(GENERIC, "start", ["1045", "Root has a password"], credentials=credentials)
    agent.expect(OK, "stop", credentials=credentials)
    database(f"{guide} {closed}")
    agent.expect(OK, "start", credentials=credentials)
    agent.expect(OK, "promote", credentials=credentials)
    check(agent.write_row(), "the primary cannot be written to")
    agent.expect(OK, "demote", credentials=credentials)
    agent.expect(OK, "stop", credentials=credentials)


TESTS = [
    ("the answers of a whole life, each action twice", a_life),
    ("a default time zone that new data does not know", default_time_zone),
    ("a healthy server is not talked about, and keeps nothing of the agent's", quiet),
    ("kill -9 of a replica's server", killed_replica),
    ("kill -9 of a primary's server", killed_primary),
    ("an agent killed while its server starts or recovers", killed_in_start),
    ("an agent killed before it has closed root's account", killed_before_root_is_closed),
    ("an agent killed while it initialises", killed_in_initialise),
    ("a disk that is mounted during the start is not taken for empty", mounted_in_start),
    ("stop with a configuration that is not valid any more", stop_with_bad_configuration),
    ("a promotion does not wait for a source that is gone", dead_source),
    ("the monitors after a promotion wait for the address", address_first),
    ("an action by hand, without Pacemaker", by_hand),
    ("a node with Pacemaker Remote", remote_node),
    ("a trace says what was decided, and no password", trace),
    ("no global setting reaches the agent's sessions", global_settings),
    ("the server's own logs hold no password", general_log),
    ("accounts are created under a password policy", password_policy, "mariadb"),
    ("a time-out says the step's own failure", late_start),
    ("a database whose root has a password", root_has_a_password),
    ("an anonymous account that would keep a node out is named", anonymous),
]
