"""The option file gives the logs other names than the usual ones. Systole must find them as the server does."""
from suite import judge_data
from durabilitykit.look import wait_whole

from .look import whole
from .power import boot, give_up, power_cut

# MariaDB's manual has the first recipe. With the second, MySQL's variables name other indexes than the ones that it writes.
OPTIONS = {"mariadb": "log-bin\nlog-basename=master1\nbinlog-format=mixed\n",
           "mysql": "log-bin\nlog-bin-index=binary.list\nrelay-log-index=relay.list.txt\n"}
RELAY_INDEX = {"mariadb": "master1-relay-bin.index", "mysql": "relay.list"}


def options_add(lab):
    for node in lab.nodes:
        node.run("cat >> /etc/mysql/lab.cnf", stdin=OPTIONS[lab.flavour.name], check=True)


def torn(lab):
    """All nodes lose their power, and each relay log ends in zeros. The replicas cut those off, and go on without the primary."""
    primary, *replicas = whole(lab)
    tear = f"set -e; cd {lab.datadir}; last=$(tail -n 1 {RELAY_INDEX[lab.flavour.name]}); head -c 3000 /dev/zero >> $last; sync $last"
    log = power_cut(lab, replicas, quiet_s=3, then=tear)
    judge_data(lab, log, [give_up(lab, primary, replicas)])
    boot(lab, primary)
    wait_whole(lab)
    judge_data(lab, log)


TESTS = [("torn relay logs are found under the names that the option file gives", torn)]
