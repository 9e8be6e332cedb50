# shellcheck shell=sh
# Finds a machine's addresses, and tries ports between machines.

ports_seen=/run/systole-ports

# Starts the program $1 as the watcher of the ports $2, and waits until it watches or has failed. It ends when its output is deleted.
ports_watch() {
	rm -f $ports_seen
	exec 3> $ports_seen
	flock 3
	setsid "$1" watch "$2" >&3 2>&3 &
	for _ in $(seq 200); do [ -s $ports_seen ] || sleep 0.05; done
}

# Prints what the program $1 finds at the targets $2. An older program prints nothing.
ports_try() { "$1" try "$2" 2> /dev/null || :; }

# Ends the watcher, and prints those of the words $1 that it has written, in one line.
ports_collect() {
	[ -e $ports_seen ] || return 0
	exec 3< $ports_seen
	rm -f $ports_seen
	flock -w 10 3 || return 0
	grep -xF "$(echo "$1" | tr ' ' '\n')" <&3 | tr '\n' ' '
}

# Prints this machine's address in the network $1, other than $2. If $1 is an address or a name, it prints that if it is this machine's.
address_find() {
	case $1 in */*) ;; *)
		network_of "$1" > /dev/null
		printf %s "$1"
		return
	esac
	found=$(ip -o address show to "$1" | awk -v other="$2" '{ sub("/.*", "", $4) } $4 != other && !/ temporary / { print $4 }' | sort -u | xargs)
	case $found in
		'') refuse "it has no address in $1" ;;
		*' '*) refuse "it has several addresses in $1: $found. Give the address in place of the network" ;;
	esac
	printf %s "$found"
}

# Prints the network, as ADDRESS/LENGTH, in which this machine has the address or name $1.
network_of() {
	for address in $(getent ahosts "$1" | sed 's/ .*//' | grep -v '^127\.\|^::1$'); do
		ip -o address show to "$address" | awk '{ printf "%s", $4; found = 1; exit } END { exit !found }' && return
	done
	refuse "$1 is not an address of that machine"
}
