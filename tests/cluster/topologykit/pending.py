"""A monitor is cancelled whose only result was a degraded one. Pacemaker keeps it as pending, and newer `crm_resource --wait` never ends."""
from durabilitykit.look import others, wait_whole
from rejoinkit.filters import UNMONITORED
from rejoinkit.objects import switch_over
from rejoinkit.purge import standby

from .forgotten import on_record

MONITOR = "[@id='db_monitor_600000'][@rc-code=193]"
REPLICAS = "//primitive[@id='db']//op[@name='monitor'][@role='Unpromoted']"
RARE = '<op id="rare" name="monitor" interval="600s" timeout="20s" role="Unpromoted"/>'

# Replaces cibadmin with a script that fails the first deletion of a pending monitor.
FAIL_ONCE = r"""cp /usr/sbin/cibadmin /run/cibadmin.real && cat > /run/cibadmin.once <<'END'
#!/bin/sh
case "$*" in --delete*call-id=-1*) mkdir /run/cibadmin.failed && exit 102 ;; esac
exec /run/cibadmin.real "$@"
END
chmod 755 /run/cibadmin.once && mount --bind /run/cibadmin.once /usr/sbin/cibadmin"""


def start_degraded(lab, names):
    """Gives the replicas one monitor, which runs only once here. It reports that the frequent one is gone."""
    for name in names:
        lab.wait_until(lambda name=name: on_record(lab, name, "[@id='db_monitor_2000'][@rc-code=0]"), 30, f"a good result on {name}")
    lab.on_live_node(["cibadmin", "--delete-all", "--force", "--xpath", REPLICAS])
    for name in names:
        lab.wait_until(lambda name=name: lab.node(name).run(UNMONITORED).ok, 15, "the monitors to end")
        lab.node(name).run("cd /run/systole/db && touch -d '1 minute ago' teller && touch listener", check=True)
    lab.on_live_node(["cibadmin", "--modify", "--xml-text", f'<primitive id="db"><operations>{RARE}</operations></primitive>'])
    for name in names:
        lab.wait_until(lambda name=name: on_record(lab, name, "[@interval=600000][@rc-code=190]") and on_record(lab, name, MONITOR), 30,
                       f"a degraded first result on {name}")


def cancelled(lab):
    names = promoted, stopped = others(lab, wait_whole(lab))
    start_degraded(lab, names)
    lab.node(promoted).run(FAIL_ONCE, check=True)
    switch_over(lab, promoted)
    standby(lab, stopped, True)
    for name in names:
        lab.wait_until(lambda name=name: not on_record(lab, name, MONITOR), 10, f"{name} to have no pending monitor")
    lab.node(promoted).run("rmdir /run/cibadmin.failed && umount --lazy /usr/sbin/cibadmin", check=True)
    lab.on_live_node("crm_resource --wait", timeout=120)


TESTS = [("a promotion or a stop leaves no degraded monitor pending", cancelled)]
