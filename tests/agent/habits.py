"""One habit of administrators or of their machines to a test, seen from outside: what the server then has, or what the agent says."""
import contextlib
import os
import subprocess

from agent import ARGS, CONFIGURED, DATADIR, DEGRADED, GENERIC, OK, check, read_text

THOROUGH = {"OCF_CHECK_LEVEL": "10"}
NODE = {"CRM_meta_on_node": "node1", "CRM_meta_clone_max": "3", "CRM_meta_notify": "true"}
SHOWN = 128     # bytes of a sentence, by Pacemaker before 2.1.12


def has(variable, value, *lines, **params):
    def test(agent):
        agent.promoted(config=agent.write("/etc/mysql/test.cnf", "\n".join(["[mysqld]", *lines, ""])), **params)
        found = agent.value(f"@@GLOBAL.{variable}")
        check(found == value, f"{variable} is {found}, and not {value}")
    return test


def refused(code, words, *lines, **params):
    def test(agent):
        agent.restore()
        return agent.refuses(code, "validate-all", words, env=THOROUGH, config=agent.config(*lines), **params).reason
    return test


def plugins(agent):
    agent.started(config=agent.config("plugin_load_add=semisync_source.so"))
    active = {row[0] for row in agent.sql("SELECT plugin_name FROM information_schema.plugins WHERE plugin_status = 'ACTIVE'")}
    missing = {"rpl_semi_sync_source", "rpl_semi_sync_replica", "clone", "auth_socket"} - active
    check(not missing, f"not loaded: {missing}")


def included(line, words):
    def test(agent):
        path = agent.write("/etc/mysql/test.d/60-tuning.cnf", f"[mysqld]\n{line}\n")
        return refused(ARGS, [path, words], "!includedir /etc/mysql/test.d/")(agent)
    return test


def unreadable(agent):
    agent.restore()
    config = agent.write("/etc/mysql/test.cnf", "\n\nmax_connections=300\n[mysqld]\n")
    reason = agent.refuses(ARGS, "start", "without preceding group", config=config).reason
    check("line 3" in reason.replace(":", ""), f"the line is not named: {reason}")


def few_files(agent):
    """As Pacemaker's children have them, and the option file asks for more than the hard limit."""
    agent.restore()
    start = agent.command("start", config=agent.config("open_files_limit=1000000"))
    answer = agent.heard("start", ["prlimit", "--nofile=1024:4096", *start], 35)
    check(answer.code == OK, str(answer))
    found = int(agent.value("@@open_files_limit"))
    check(found == 4096, f"the server may open {found} files")


def remedy_arrives(agent):
    agent.restore()
    path = agent.write("/etc/systole/credentials-of-the-shop", read_text(agent.node.path(agent.params["credentials"])), 0o640)
    shown = agent.call("start", credentials=path).reason[:SHOWN]
    check(f"chmod 600 '{path}' && chown root '{path}'" in shown, f"crm_mon would show: {shown}")


def holding(agent, *command):
    """The command runs the shell that follows it, which ends with the block."""
    holder = subprocess.Popen(agent.node.command([*command, "sh", "-c", "echo holds; read -r _"]), stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    check(holder.stdout.readline() == b"holds\n", f"{command} holds nothing")
    return holder


def locked_directory(agent):
    agent.restore()
    with holding(agent, "flock", DATADIR):
        agent.expect(OK, "start")


def program_being_written(agent):
    """For "not installed" Pacemaker would keep the database off this node until somebody cleans up."""
    agent.restore()
    agent.sh("cp /bin/true /usr/sbin/half-written")
    with holding(agent, "sh", "-c", 'exec "$@" 3>> /usr/sbin/half-written', "sh"):
        agent.refuses(GENERIC, "start", "Text file busy", binary="/usr/sbin/half-written")


@contextlib.contextmanager
def other_database(agent, tmpdir="/tmp"):
    """Leaves the state and a temporary table of another resource on the node, and checks that the table outlives the block."""
    table = f"{tmpdir}/#sql-other.MAI"
    agent.sh(f"mkdir -p /var/lib/systole/other && install -o mysql /dev/null '{table}'")
    try:
        yield
        check(os.path.exists(agent.node.path(table)), f"{table} of the other database was deleted")
    finally:
        agent.sh(f"rm -rf /var/lib/systole/other '{table}' {tmpdir}/systole-db.tmp")


def shared_tmpdir(agent):
    """The server is initialised and started. Then somebody cleans /tmp."""
    agent.clear()
    with other_database(agent):
        agent.expect(OK, "start")
        agent.sh("rm -rf /tmp/systole-db.tmp")
        agent.expect(OK, "monitor", interval=2)
        agent.sql("SET sql_log_bin = 0; CREATE TEMPORARY TABLE mysql.work (id INT) ENGINE=MyISAM")
        agent.sh("chmod 777 /tmp/systole-db.tmp")
        agent.refuses(DEGRADED, "monitor", "another user can write to /tmp/systole-db.tmp", interval=2)


def named_tmpdir(agent):
    """An empty directory is left from when the server had another user."""
    agent.restore()
    agent.sh("install -d -o nobody /var/tmp/systole-db.tmp")
    with other_database(agent, "/var/tmp"):
        agent.expect(OK, "start", config=agent.config("tmpdir=/var/tmp/"))
        check(agent.value("@@tmpdir") == "/var/tmp/systole-db.tmp", f"tmpdir is {agent.value('@@tmpdir')}")


def taken_tmpdir(agent):
    """Any user can take the name. The server then starts as a plain one does."""
    for make in ("install -d -o nobody -m 700 /tmp/systole-db.tmp/used", "ln -s /var/lib/mysql"):
        agent.restore()
        agent.sh(f"mkdir -p /var/lib/systole/other && {make} /tmp/systole-db.tmp")
        try:
            agent.expect(OK, "start")
            check(agent.value("@@tmpdir") == "/tmp", f"after {make}, tmpdir is {agent.value('@@tmpdir')}")
        finally:
            agent.sh("rm -rf /var/lib/systole/other /tmp/systole-db.tmp")


# (the servers whose names begin so, title, test)
HABITS = [
    ("mariadb11", "a replica purges its binary logs", has("slave_connections_needed_for_purge", "0")),
    ("mysql", "a plugin in the option file keeps no other from loading", plugins),
    ("mysql", "performance_schema=OFF", has("performance_schema", "1", "performance_schema=OFF")),
    ("mysql", "gtid_mode=1 is not ON", refused(ARGS, "gtid_mode", "gtid_mode=1")),
    ("mariadb", "a binary log in InnoDB", refused(ARGS, "semi-synchronous", "loose-binlog_storage_engine=innodb")),
    ("mariadb", "encrypted connections only, without tls", refused(ARGS, "remove tls=false", "require_secure_transport=ON", tls="false", **NODE)),
    ("", "checks of the port block no host", has("max_connect_errors", "4294967295")),
    ("", "a variable with a unit", has("sort_buffer_size", "1048576", promoted_sysvars="sort_buffer_size=1M; max_connections=300")),
    ("", "a value with a capital", has("read_only + 0", "0", durability="Majority")),
    ("", "binlog_keep=7", refused(CONFIGURED, "write 7d", binlog_keep="7")),
    ("", "a port in the option file only", refused(ARGS, "parameter port", "port=3307")),
    ("", "a port in additional_parameters", refused(ARGS, ["additional_parameters says", "parameter port"], additional_parameters="--port=3307")),
    ("", "a value in an included file", included("sync-binlog = 0", "sync_binlog=0")),
    ("", "a typing error in an included file", included("max_conections = 300", "max_conections")),
    ("", "a file that the server cannot read", unreadable),
    ("", "many open files", few_files),
    ("", "the command to copy is not cut off", remedy_arrives),
    ("", "somebody has locked the data directory", locked_directory),
    ("", "the server's program is being written", program_being_written),
    ("", "the only database keeps its tmpdir", has("tmpdir", "/tmp")),
    ("", "two databases share the default tmpdir", shared_tmpdir),
    ("", "two option files name the same tmpdir", named_tmpdir),
    ("", "another user has taken the tmpdir", taken_tmpdir),
]


def tests(server):
    return [("a habit: " + title, test) for prefix, title, test in HABITS if server.startswith(prefix)]
