"""A failover that has to wait for another resource of the cluster."""
import json
import re
import time

from suite import check
from commandkit.ask import plain, systole
from durabilitykit.look import others
from labkit.shell import write_text
from upkeepkit.command import ready

START_S = 15
SLOW_AGENT = f"""#!/bin/sh
case $1 in
start) : > /run/app-starts; sleep {START_S}; : > /run/app-runs ;;
stop) rm -f /run/app-runs ;;
monitor) [ -e /run/app-runs ] || exit 7 ;;
meta-data) echo '<resource-agent name="app"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
esac
"""
APP = """<configuration><resources><primitive id="app" class="ocf" provider="site" type="app"><operations>
    <op id="app-start" name="start" interval="0s" timeout="60s"/><op id="app-monitor" name="monitor" interval="1s"/></operations></primitive></resources>
    <constraints><rsc_location id="app-here" rsc="app" node="{node}" score="INFINITY"/></constraints></configuration>"""


def crash(lab, primary: str) -> tuple[str, dict]:
    """Kills the primary's server under writes. Returns the screen of five seconds later, and the failover as the history has it."""
    def recorded() -> dict | bool:
        changes = json.loads(systole(lab, asked, "history", "--json")[1])["changes"]
        return len(changes) > before and bool(changes[-1]["cause"]) and changes[-1]
    asked = others(lab, primary)[0]
    before = len(json.loads(systole(lab, asked, "history", "--json")[1])["changes"])
    with lab.start_writers(writers=1) as application:
        application.wait_for_ack()
        lab.fault("kill-mysqld", primary)
        time.sleep(5)
        return systole(lab, asked)[1], lab.wait_until(recorded, 60, "the history to have the failover")


def slow_resource(lab) -> str:
    """The server crashes while Pacemaker starts another resource on a replica. Then the same again, after the advice of `systole check`."""
    primary = ready(lab)
    name = others(lab, primary)[0]
    node, awaited = lab.node(name), f"the start of app on {name}"
    for one in lab.nodes:
        one.run("mkdir -p /usr/lib/ocf/resource.d/site", check=True)
        write_text(one.path("/usr/lib/ocf/resource.d/site/app"), SLOW_AGENT, 0o755)
    node.run(["cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text", APP.format(node=name)], check=True)
    try:
        lab.wait_until(lambda: node.run("test -e /run/app-starts").ok, 30, "app to begin its start")
        screen, last = crash(lab, primary)
        forecast = systole(lab, name, "check")[1]
        missing = [what for what, holds in (
            ("the screen", f"A failover has to wait for {awaited}" in plain(screen)),
            ("the history", last.get("waited_for") == awaited and f"waited for {awaited}" in plain(systole(lab, name, "history")[1])),
            ("the forecast", re.search(rf"for (\d)\.\d s to 6\1\.\d s:.* start of app .* took {START_S}\.", plain(forecast)))) if not holds]
        check(not missing, f"app is not named by {missing}: {screen}{last}{forecast}")

        node.run(re.search(r"^    (crm_resource --resource app .*)", forecast, re.M)[1], check=True)
        shorter = systole(lab, name, "check")[1].partition("expect writes")[2]
        check(shorter and "app" not in shorter, f"app is still in the forecast: {shorter}")
        primary = ready(lab)
        node.run("rm /run/app-runs /run/app-starts", check=True)
        lab.wait_until(lambda: "fail-count-app#" in node.run("cibadmin --query").stdout, 30, "Pacemaker to see that app has failed")
        _, advised = crash(lab, primary)
        check(not node.run("test -e /run/app-starts").ok and not advised["waited_for"], f"Pacemaker has started app in spite of the advice: {advised}")
    finally:
        node.run("cibadmin --delete --xml-text '<rsc_location id=\"app-here\"/>'; cibadmin --delete --xml-text '<primitive id=\"app\"/>'")
    return f"{last['pause_ms']} ms without writes, and {advised['pause_ms']} ms after the advice\n{screen}{systole(lab, name, 'history')[1]}{forecast}"


TESTS = [("the screen, the history and the forecast name a resource that a failover waits for, and the advice keeps it out of the way", slow_resource)]
