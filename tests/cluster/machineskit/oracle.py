"""Systole beside MySQL in the layout of Oracle's packages."""
from labkit.lab import LAB_CNF, MYSQL_CNF

from . import standin
from .setup import SETUP
from .site import answers, everywhere, first_writes, typed

OPTIONS = "/etc/mysql/mysql.conf.d/shop.cnf"


def install_servers(lab) -> None:
    standin.copy_to(lab.shared + "/standin")
    everywhere(lab, f"mkdir -p $(dirname {OPTIONS}); echo \"{LAB_CNF}{MYSQL_CNF}sql_mode = STRICT_ALL_TABLES\" > {OPTIONS}\n"
                    "apt-get install /run/systole-lab/standin/*.deb")


def by_readme(lab) -> str:
    lab.write_facts(fenced=False)
    typed(lab.node(1), SETUP, answers(lab, "none"))
    note = first_writes(lab)
    everywhere(lab, "systole check; [ $(systemctl is-enabled mysql) = masked ]")
    return note
