"""An event of root that inserts each second follows the writes through an adoption, and back. The option files start the scheduler."""
import itertools

from suite import check, check_law
from commandkit.ask import plain, says, systole
from labkit import lived_in

from . import before, steps


def ticks_on(lab, name):
    """Waits until that server has run the event three more times."""
    def count():
        return int(lab.sql(name, f"SELECT COUNT(*) FROM site.ticks WHERE server = '{name}'")[0][0])
    first = count()
    lab.wait_until(lambda: count() >= first + 3, 60, f"the event to run on {name}")


def expect_turns(lab, *names):
    """Checks that every server has the rows of these servers, one after the other."""
    for node in lab.nodes:
        def turns(node=node):
            return tuple(server for (server,), _ in itertools.groupby(lab.sql(node, "SELECT server FROM site.ticks ORDER BY at")))
        lab.wait_until(lambda turns=turns: len(turns()) >= len(names), 60, f"{node.name} to have the event's rows")
        check_law(turns() == names, f"by the rows of {node.name}, the event has run on {turns()}")
        check_law(lab.sql(node, "SELECT id FROM site.orders"), "the disabled event has run")


def adopted(lab, old):
    before.primary(lab, old)
    lived_in.tick_each_second(lab, old)
    steps.setup(lab, old)
    files = before.files_of(lab, [old])
    steps.follow(lab, old)
    ticks_on(lab, old)
    steps.starts_closed(lab, old)
    primary = steps.finish(lab, old)
    ticks_on(lab, primary)
    expect_turns(lab, old, primary)
    check(before.files_of(lab, [old]) == files, "the old primary was rebuilt")
    return primary


def on_a_node(lab):
    first = adopted(lab, "node1")
    check(systole(lab, steps.HERE, "switchover", "--to", "node1")[0] == 0, "the switchover has failed")
    ticks_on(lab, "node1")
    steps.adopt(lab, 0, "start the system's service on node1", words=["--back", "node1"])
    before.start(lab, "node1")
    second = lab.primary()
    ticks_on(lab, second)
    steps.adopt(lab, 0, "node1 takes writes again", words=["--back", "node1"])
    ticks_on(lab, "node1")
    expect_turns(lab, "node1", first, "node1", second, "node1")


def outside(lab):
    primary = adopted(lab, "node4")
    before.end(lab, "node4")
    before.start(lab, "node4")
    ticks_on(lab, primary)
    expect_turns(lab, "node4", primary)
    lab.wait_until(lambda: before.replicates(lab, "node4", lab.vip), 30, "the old primary to follow")
    steps.adopt(lab, 0, "node4 takes writes again", words=["--back", "node4"])
    ticks_on(lab, "node4")
    expect_turns(lab, "node4", primary, "node4")


def told_by_check(lab):
    """Runs on a cluster that setup has made, and switches the management of events off."""
    check("manage_events" not in systole(lab, 2, "check")[1], "events are not managed by default")
    lab.on_live_node("crm_resource --resource db --set-parameter manage_events --parameter-value false")
    lab.sql(lab.primary(), "REVOKE EVENT ON *.* FROM systole@localhost")
    lab.wait_in_sync()
    check("site.tick" in plain(says(lab, 2, "manage_events --parameter-value true", "check")), "the event is not named")
