"""What Systole costs with a full buffer pool of 4 GB, 10,000 tables and 3,000 connections, beside a tenth of each.

The third node has a small buffer pool and is avoided as the primary, so that the lab needs 12 GB."""
import collections
import contextlib
import glob
import re
import resource
import time
from statistics import median

from applicationskit.workers import ready, switch_over
from hiccupskit.witness import shows
from labkit.shell import read_text

from . import large_data
from .crowd import crowd

MIB, TABLES, CONNECTIONS = 4096, 10000, 3000
OPTIONS = """innodb_buffer_pool_size = {}M
innodb_buffer_pool_chunk_size = 8M
innodb_flush_method = O_DIRECT
innodb_buffer_pool_load_at_startup = OFF
max_connections = 3300
open_files_limit = 20000
"""
SLOW_LOG = "/var/log/mysql/slow.log"
ROUNDS = 5


def data(tables, mib):
    yield "CREATE TABLE big (id INT AUTO_INCREMENT PRIMARY KEY, pad VARBINARY(7000))"
    for number in range(tables):
        yield f"CREATE TABLE t{number} (id INT PRIMARY KEY, k INT, KEY (k)); INSERT INTO t{number} VALUES (1, 1), (2, 2)"
    yield from ["INSERT INTO big (pad) VALUES " + ", ".join(["(REPEAT(REPEAT(0x00, 100), 70))"] * 128)] * mib


def use(lab, node, tables):
    """Reads every index, in as many sessions as the table cache has parts, and fills the buffer pool."""
    for first in range(16):
        lab.sql(node, "; ".join(f"SELECT id FROM large.t{number} WHERE k = 1" for number in range(first, tables, 16)), timeout=600)
    lab.sql(node, "SELECT SUM(LENGTH(pad)) FROM large.big", timeout=900)


def thread_seconds(pid):
    return {path: int(read_text(path, "0").split()[0]) / 1e9 for path in glob.glob(f"/proc/{pid}/task/*/schedstat")}


def process_seconds(pid):
    return time.clock_gettime(~pid << 3 | 2)        # the process's CPU clock


@contextlib.contextmanager
def timed_statements(lab, node):
    """Yields a dictionary that gets the durations of Systole's statements, by their beginnings."""
    found = collections.defaultdict(list)
    lab.node(node).run(["rm", "-f", SLOW_LOG])
    lab.sql(node, f"SET GLOBAL slow_query_log_file = '{SLOW_LOG}', GLOBAL long_query_time = 0, GLOBAL slow_query_log = ON")
    yield found
    lab.sql(node, "SET GLOBAL slow_query_log = OFF, GLOBAL long_query_time = DEFAULT")
    entry = r"# User@Host: systole.*?Query_time: ([\d.]+).*?SET timestamp=\d+;\n([^\n]*)"
    for seconds, text in re.findall(entry, read_text(lab.node(node).path(SLOW_LOG)), re.S):
        found[re.sub(r"SET STATEMENT .*? FOR |/\*.*?\*/ ", "", text)[:50]].append(float(seconds))


def longest(found, when):
    text = max(found, key=lambda text: max(found[text]))
    return max(found[text]) < 1, f"{when}, the longest statement takes {max(found[text]):.3f} s: {text}"


def usual_work(node, seconds):
    """Asks for the metrics every 15 s, and lets both warmers begin a round."""
    end = time.monotonic() + seconds
    for rate in (0, 16):
        node.run(f"crm_resource --resource db --set-parameter warm_rate --parameter-value {rate}; sleep 7", timeout=300, check=True)
    while time.monotonic() < end:
        node.run("systole metrics")
        time.sleep(15)


def counted_seconds(lab, node):
    """Returns the processor time of Systole's statements since the first call, or None if the server does not count that."""
    if not lab.sql(node, "SELECT 1 FROM performance_schema.setup_consumers WHERE name = 'events_statements_cpu'"):
        return None
    lab.sql(node, "UPDATE performance_schema.setup_consumers SET enabled = 'YES' WHERE name = 'events_statements_cpu'")
    return float(lab.sql(node, "SELECT SUM(sum_cpu_time) / 1e12 FROM performance_schema.events_statements_summary_by_user_by_event_name "
                               "WHERE user LIKE 'systole%'")[0][0])


def statement_costs(lab, primary):
    """Measures under writes, and then times each statement. Without a thread cache, Systole's sessions are the threads that end.

    Where the server counts no processor time for statements, their duration is judged, which includes their waits for a processor."""
    node, pid = lab.node(primary), lab.node(primary).mysqld_pid()
    with lab.start_writers(writers=1) as writers:
        writers.wait_for_ack()
        threads, used, began = thread_seconds(pid), process_seconds(pid), time.monotonic()
        usual_work(node, 60)
        others = sum(now - threads.get(path, 0) for path, now in thread_seconds(pid).items() if now)
        used, seconds = process_seconds(pid) - used - others, time.monotonic() - began
        with timed_statements(lab, primary) as found:
            counted_seconds(lab, primary)
            began = time.monotonic()
            usual_work(node, 60)
            timed, counted = time.monotonic() - began, counted_seconds(lab, primary)
    share = sum(map(sum, found.values())) / timed
    dearest = sorted(found.items(), key=lambda item: -sum(item[1]))[:8]
    profile = "".join(f"\n{len(times):16} times {median(times) * 1000:.1f} ms: {text}" for text, times in dearest)
    judged = counted / timed if counted else share
    yield judged < 0.02, (f"Systole's statements take {'' if counted else 'at most '}{100 * judged:.2f} % of a processor, and run for "
                          f"{100 * share:.2f} % of the time. With logins and their TLS, they take {100 * used / seconds:.2f} %{profile}")
    yield longest(found, "meanwhile")


def queue_costs(lab, primary, waiters):
    """Lets sessions wait for one row, until `systole` has said so for a while."""
    lab.sql(primary, "SET GLOBAL innodb_deadlock_detect = OFF, GLOBAL innodb_lock_wait_timeout = 600")      # the queue forms and ends sooner
    with contextlib.ExitStack() as stack:
        sessions = [stack.enter_context(lab.session(primary)) for _ in range(waiters)]
        sessions[0].query("BEGIN; UPDATE large.t0 SET k = 1 WHERE id = 1")
        for session in sessions[1:]:
            session._execute_command(3, "UPDATE large.t0 SET k = 1 WHERE id = 1")        # COM_QUERY, without waiting for the answer
        with timed_statements(lab, primary) as found:
            shows(lab, primary, "session ")
            time.sleep(10)
    return longest(found, f"while {waiters} sessions wait for a row")


def status_seconds(lab, primary):
    began = time.monotonic()
    lab.node(primary).run("systole")
    return time.monotonic() - began


def switchover_pause(lab, old, new):
    with lab.start_writers(writers=2, period_ms=40) as probe:
        probe.wait_for_ack()
        at = time.monotonic()
        print(8 * " ", *switch_over(lab, old, new).partition("request.")[2].split(), flush=True)
        probe.wait_for_ack(after=time.monotonic())
    return probe.log().longest_gap(after=at)


def failover_pause(lab, old, _):
    """Nobody writes before the crash, because a commit in flight would have MySQL's gigabytes copied again."""
    at = time.monotonic()
    lab.fault("kill-node", old)
    with lab.start_writers(writers=2, period_ms=40) as probe:
        probe.wait_for_ack(timeout=60)
    return min(probe.log().times(after=at)) - at


def first_leads(lab):
    if (primary := ready(lab)) != "node1":
        switch_over(lab, primary, "node1")


def at_size(lab, server, divisor, times):
    mib, tables, connections = (round(full / divisor) for full in (MIB, TABLES, CONNECTIONS))
    options = [OPTIONS.format(pool) + "thread_cache_size = 0\n" for pool in (mib, mib, 128)]
    large_data.cluster_up(lab, server, f"{tables}-tables-{mib}-mib", data(tables, mib), options)
    lab.on_live_node("crm_attribute --node node3 --name systole-db-preference --update avoid")
    first_leads(lab)
    use(lab, "node1", tables)
    with crowd(lab, connections):
        yield from statement_costs(lab, "node1")
        times["systole"] = [status_seconds(lab, "node1") for _ in range(5)]
    with crowd(lab, connections * 2 // 3):
        yield queue_costs(lab, "node1", connections // 3)
    use(lab, "node2", tables)
    for name, pause in ROUNDS * [("a switchover", switchover_pause)] + ROUNDS * [("a failover", failover_pause)]:
        old = ready(lab)
        new = "node2" if old == "node1" else "node1"
        if times.get("a failover"):
            use(lab, new, tables)
        with crowd(lab, connections):
            times[name].append(pause(lab, old, new))
    lab.down()


def costs(lab, server):
    resource.setrlimit(resource.RLIMIT_NOFILE, (20000, 20000))
    small, large = collections.defaultdict(list), collections.defaultdict(list)
    for name, divisor, times in (("a tenth", 10, small), ("full size", 1, large)):
        for met, text in at_size(lab, server, divisor, times):
            yield met, f"{name}: {text}"
    for name in small:
        full, tenth = (" ".join(f"{seconds:.2f}" for seconds in sorted(times[name])) for times in (large, small))
        yield median(large[name]) <= median(small[name]) + 1, f"{name} takes {full} s, and {tenth} s at a tenth"
