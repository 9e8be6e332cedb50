# shellcheck shell=sh
# What an adoption does on the machines of the old primary and of the nodes.

# Prints the process ids of the servers in the data directory $1.
servers_in() { for pid in $(processes 'mysqld\|mariadbd'); do ! same_file "/proc/$pid/cwd" "$1" || echo "$pid"; done; }

address_show() { ip -o address show to "$1"; }

# Prints key=value lines about the address $1, the data directory $2, the server with the PID file $3, and this node of the database $4.
# The server's user can write the PID file, so the program that it leads to is not run as root.
machine_describe() {
	[ -z "$1" ] || { found=$(address_show "$1") || exit 1; [ -z "$found" ] || echo address=1; }
	command -v arping > /dev/null && echo arping=1
	[ -z "$(processes keepalived)" ] || echo keepalived=1
	[ -z "$(servers_in "$2")" ] || echo serves=1
	field manager "$(grep -hsx 'masterha_manage\|orchestrator\|xenon\|mmm_agentd\|replication-man' /proc/[0-9]*/comm | head -n 1)"
	field schemas "$(schemas_print "$2" 2> /dev/null)"
	pid=$(head -n 1 "$3" 2> /dev/null | tr -cd 0-9)
	if [ -n "$pid" ] && [ -e "/proc/$pid/status" ]; then
		file=$(tr '\0' '\n' < "/proc/$pid/cmdline" | grep -m 1 '^--defaults-')
		{ as_user_of "$pid" "$(readlink "/proc/$pid/exe" | sed 's/ (deleted)$//')" ${file:+"$file"} --print-defaults
		  cat "/proc/$pid/cmdline"; } 2> /dev/null | tr ' \0' '\n\n' | grep -i '^--\(skip[-_]\)\?read[-_]only' | tail -n 1 |
			grep -qix -e '--read.only\(=on\|=1\|=true\)\?' && echo closed=1
	fi
	[ -z "$4" ] || systole adopt --node --database "$4" 2> /dev/null ||
		echo 'problem=this version of Systole is not installed there, or its Pacemaker does not answer'
	field complete 1
}

# Takes the address $1 off this machine, and ends Keepalived, which would put it back.
# With the first address of a network Linux removes the others, unless it is told to keep them.
address_release() {
	keepalived=$(processes keepalived)
	if [ -n "$keepalived" ]; then
		{ [ -d /run/systemd/system ] && systemctl is-active --quiet keepalived && systemctl disable --no-reload keepalived &&
			systemctl stop --no-block keepalived; } || kill $keepalived
		for _ in $(seq 150); do [ -n "$(address_show "$1")" ] && [ -n "$(processes keepalived)" ] || break; sleep 0.02; done
	fi
	address_show "$1" | while read -r _ link _ given _; do
		echo 1 > "/proc/sys/net/ipv4/conf/$link/promote_secondaries"
		ip address delete "$given" dev "$link"
	done
	found=$(address_show "$1") && [ -z "$found" ] || refuse "$1 is still there"
}

# Prints whether the address $1 is inside or outside of this machine's networks. Fails if the interface $2 is named, and missing.
address_locate() {
	[ -z "$2" ] || ip link show dev "${2%%:*}" > /dev/null 2>&1 ||
		refuse "there is no interface $2. It has: $(ip -o link show | cut -d ' ' -f 2 | sed 's/[@:].*//' | xargs)"
	case $1 in *:*) family=-6 ;; *) family=-4 ;; esac
	if ip $family -o route show match "$1" | grep -qv ' via \|^default'; then echo inside; else echo outside; fi
}

# Adds the address $1 to the interface of its network, and announces it. The prefix length is $2, or that of the network.
address_add() {
	[ -z "$(address_show "$1")" ] || return 0
	route=$(ip -o route show match "$1" | grep -v ' via \|^default' | tail -n 1)
	set -- "$1" "$2" $route
	[ "$4" = dev ] || refuse "it is in no network with $1"
	ip address add "$1/${2:-${3#*/}}" dev "$5" || exit 1
	arping -q -U -c 2 -I "$5" "$1" > /dev/null 2>&1 || :
}

# Masks the system's units by the command $2, and shuts down the server in the data directory $1. mysqld_safe ends with its server.
server_stop() {
	eval "$2 --apply" > /dev/null || exit 1
	running=$(servers_in "$1") end=$(($(date +%s) + 15 * 60))
	[ -z "$running" ] || kill $running
	for pid in $running; do while [ -e "/proc/$pid/cwd" ]; do
		[ "$(date +%s)" -lt $end ] || refuse 'the server is still shutting down after 15 minutes: see its error log'
		sleep 0.2
	done; done
	[ -z "$(servers_in "$1")" ] || refuse 'something has started the server again: end that'
}
