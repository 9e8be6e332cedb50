"""Disks fail while their machines run on, are mounted late, or hold data on which no server starts."""
import contextlib
import os
import time

from suite import check, judge_data
from commandkit.ask import says
from durabilitykit.look import set_parameters, wait_whole
from labkit.shell import run

from .look import AWAITS, STATE, is_writable, loss_is_told, person_gives_up, some_writes, wait_for_verdict, whole
from .older import standby
from .power import SYNCER, boot, power_cut


def unmount(lab, name):
    node = lab.node(name)
    lab.wait_until(lambda: node.run(["umount", lab.datadir]).ok, 30, f"the data disk of {name} to be free")
    node.wait_for_disk(node.disks[lab.datadir])


def mount(lab, name):
    node = lab.node(name)
    device = run(["losetup", "--find", "--show", node.disks[lab.datadir]]).stdout.strip()
    try:
        number = os.stat(device).st_rdev
        node.run(f"mknod /dev/data b {os.major(number)} {os.minor(number)} && mount -o noatime /dev/data {lab.datadir} && rm /dev/data", check=True)
    finally:
        run(["losetup", "--detach", device])        # a mounted device is detached when it is unmounted


def set_standby(lab, names, value):
    for name in names:
        lab.on_live_node(["crm_standby", "--node", name, "--update", value])


def storage_fails(lab):
    """All data disks fail while the appliers lag, and are mounted again without a boot, the primary's last. One replica's syncer stands
    still and is killed, so it sees no failed sync. Both replicas must know that they may have forgotten, and wait for the primary.
    With durability=adaptive the primary might first go on without replicas, which would hold them back for another reason."""
    set_parameters(lab, durability="majority")
    primary, *replicas = names = whole(lab)
    with contextlib.ExitStack() as sessions, lab.start_writers(writers=10) as application:
        application.wait_for_ack()
        for name in replicas:
            sessions.enter_context(contextlib.closing(lab.session(name))).cursor().execute("LOCK TABLES lab.writes READ")
        syncer = lab.node(replicas[0]).run(f"echo {SYNCER}; kill -STOP {SYNCER}", check=True).stdout.strip()
        application.wait_for_ack(after=time.monotonic() + 2)
        for name in replicas + [primary]:
            lab.fault("disk-error", name)
        log = application.stop()
    set_standby(lab, names, "on")
    lab.wait_until(lambda: not any(lab.node(name).mysqld() for name in names) and lab.is_idle(lab.state().dc), 120, "all servers to be stopped")
    lab.node(replicas[0]).run(["kill", "-KILL", syncer])
    for name in names:
        unmount(lab, name)
        mount(lab, name)
    lab.on_live_node(["crm_resource", "--cleanup"])
    set_standby(lab, replicas, "off")
    elected = wait_for_verdict(lab, replicas)
    vouching = [name for name in replicas if not lab.node(name).run(["test", "-e", f"{STATE}/amnesia"]).ok]
    set_standby(lab, [primary], "off")
    wait_whole(lab)
    judge_data(lab, log)
    check(not elected, "the replicas have not waited for the primary")
    check(not vouching, f"{vouching} did not know that commits may be missing")
    set_parameters(lab, durability=None)
    whole(lab)


def mounted_late(lab):
    """After a power cut of all, the primary boots with an empty data directory. The others wait for its disk. Nothing is lost, and no loss
    is reported."""
    primary, *replicas = whole(lab)
    node = lab.node(primary)
    image = node.disks[lab.datadir]
    log = power_cut(lab, replicas, synced=False)
    node.wait_for_disk(image)
    os.rename(image, image + ".late")
    boot(lab, *lab.nodes)
    check(not wait_for_verdict(lab, replicas, f"only {primary} {AWAITS}: its data directory is empty"), "the replicas have not waited for the disk")
    says(lab, replicas[0], f"systole give-up {primary}")
    with standby(lab, primary):
        unmount(lab, primary)
        os.rename(image + ".late", image)
        mount(lab, primary)
    wait_whole(lab)
    judge_data(lab, log)
    whole(lab)


def never_starts(lab):
    """After a power cut of all, the primary's machine is back, but its server fails at every start. A person ends the wait for it."""
    primary, *replicas = whole(lab)
    lab.node(primary).run(f"cd {lab.datadir}; head -c 12M /dev/urandom > damaged; chown mysql: damaged; mv damaged ibdata1; sync -f .", check=True)
    power_cut(lab, replicas)
    boot(lab, *lab.nodes)
    lab.wait_until(lambda: any("start" in failure for failure in lab.state().failures), 120, f"the start of {primary} to fail")
    check(not wait_for_verdict(lab, replicas), "the replicas have not waited for the primary")
    person_gives_up(lab, replicas[0], primary)
    some_writes(lab)
    loss_is_told(lab, next(name for name in replicas if is_writable(lab, name)), "acknowledged writes may be lost")


def primary_had_synced(lab):
    """The primary loses its power, and boots only after its successor has died. It had synced all its commits, so it vouches for them."""
    first = whole(lab)[0]
    log = some_writes(lab)
    lab.node(first).power_off(True)
    others = [name for name in lab.database_names() if name != first]
    lab.wait_until(lambda: any(is_writable(lab, name) for name in others), 60, "a successor")
    later = some_writes(lab)
    successor, third = sorted(others, key=lambda name: not is_writable(lab, name))
    lab.node(successor).power_off()
    boot(lab, first)
    lab.wait_until(lambda: first in lab.state().online, 60, f"{first} to join")
    check(wait_for_verdict(lab, [third, first]), "the nodes wait, although neither has forgotten anything")
    boot(lab, successor)
    whole(lab)
    judge_data(lab, log)
    judge_data(lab, later)


NEVER_STARTS = ("give-up ends the wait for a primary whose server never starts", never_starts)       # it leaves that node broken
TESTS = [("disks that fail without a boot lose nothing", storage_fails),
         ("the replicas wait for a primary whose disk is mounted late", mounted_late),
         ("a node that lost its power as the primary vouches", primary_had_synced),
         NEVER_STARTS]
OF_PAIR = [NEVER_STARTS]
