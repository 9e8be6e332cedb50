"""A guarantee that is not in force is on the status screen and in the metrics."""
import re

from suite import check
from commandkit.ask import plain, says, systole
from upkeepkit.command import ends, ready


def in_force(lab, name):
    return re.findall(r"^systole_guarantee_in_force\S* (\d)", systole(lab, name, "metrics")[1], re.MULTILINE)


def plugin_refused(lab):
    primary = ready(lab)
    plugin = lab.sql(primary, "SELECT @@plugin_dir")[0][0] + ("systole_kill.so" if lab.flavour.name == "mariadb" else "systole_mysql.so")
    for node in lab.nodes:
        node.run(f"mv {plugin} {plugin}.good; echo unusable > {plugin}", check=True)
    systole(lab, primary, "restart", "--ssh", "--yes")
    text = plain(says(lab, primary, "A failover can lose acknowledged commits"))
    check("Systole's plugin" in text and "acknowledged when 2 nodes" not in text, text)
    check(in_force(lab, primary) == ["0"], f"the metric is {in_force(lab, primary)}")
    for node in lab.nodes:
        node.run(f"mv {plugin}.good {plugin}", check=True)
    ends(lab, ready(lab), 0, "Done", "restart", "--ssh", "--yes")
    says(lab, primary, "A commit is acknowledged when 2 nodes have it")
    check(in_force(lab, primary) == ["1"], f"with the plugin the metric is {in_force(lab, primary)}")


TESTS = [("a plugin that the server refuses is on the status screen and in the metrics", plugin_refused)]
