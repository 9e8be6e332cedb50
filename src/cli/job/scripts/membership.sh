# shellcheck shell=sh
# What `systole setup` and `systole add` do to make a machine a node.

corosync_conf=/etc/corosync/corosync.conf

# These two answer as corosync_facts() does, on a machine that may have no Systole.
cluster_is_alone() { [ "$(sed -n 's/^\s*ring0_addr\s*:\s*\(\S*\).*/\1/p' "$corosync_conf" 2> /dev/null)" = 127.0.0.1 ]; }
cluster_has_device() { grep -q '^\s*device\s*{' "$corosync_conf"; }

# Fails unless this machine can join a new cluster of the nodes $1 without the loss of another cluster.
cluster_joinable() {
	for name in $1; do
		address=$(getent ahosts "$name" | sed 's/ .*//' | grep -m 1 -x '127\..*\|::1') || continue
		line=$(grep -w "^ *$address" /etc/hosts | grep -m 1 -w -F "$name")
		refuse "$name resolves to $address there, and Corosync forms no cluster with that. In /etc/hosts, take $name out of the line" \
			"'$line', and give it the address that the other nodes reach"
	done
	if [ -e $corosync_conf ] && ! cluster_is_alone; then
		refuse 'it is a node of a cluster already. If that cluster no longer needs it, run this there, which keeps its data: pcs cluster destroy'
	fi
	resources=$({ cibadmin --query || cat /var/lib/pacemaker/cib/cib.xml; } 2> /dev/null | sed -n 's/.*<primitive.* id="\([^"]*\)".*/\1/p')
	[ -z "$resources" ] || refuse "its own cluster has resources: $resources. If they may go, run there: pcs cluster destroy"
	command -v pcs > /dev/null || refuse 'pcs is not installed there'
}

# Replaces corosync.conf by the text $1, whole or not at all.
corosync_put() {
	set -e; umask 022
	printf %s "$1" > $corosync_conf.new
	sync $corosync_conf.new; mv $corosync_conf.new $corosync_conf; sync /etc/corosync
}

# Fails unless the running Corosync drops the node $1 from its list within five seconds.
corosync_dropped() {
	for _ in $(seq 50); do
		keys=$(corosync-cmapctl nodelist.node.) || refuse 'Corosync does not answer'
		printf '%s\n' "$keys" | sed -n 's/^[^ ]*\.name (str) = //p' | grep -qxF "$1" || return 0
		sleep 0.1
	done
	refuse "its Corosync still lists $1: see its log"
}

# Runs systemctl with these arguments for the cluster's units.
cluster_units() {
	systemctl "$@" corosync pacemaker || return
	! cluster_has_device || systemctl "$@" corosync-qdevice
}

# Fails unless this machine could archive, back up and restore for the cluster with the identity $1. The resource's parameters follow.
backups_require() {
	identity=$1
	shift
	said=$(env "$@" systole check --newcomer "$identity" 2>&1) || refuse "$said"
}

quorum_device_require() { command -v corosync-qdevice > /dev/null || refuse 'the cluster has a quorum device: install corosync-qdevice there'; }

# Fails if the data directory $1 has anything that would make the agent take this machine for a database node.
witness_fits() {
	[ -z "$(find -L "$1" -mindepth 1 -maxdepth 1 ! -name '.*' ! -name lost+found 2> /dev/null)" ] ||
		refuse "a witness has no data. Stop any server there, and move this directory away: $1"
}

# Saves the state of the resource $1, which does not run here, under names with a dot.
state_retire() {
	for directory in /run/systole /var/lib/systole; do
		[ -e "$directory/$1" ] || continue
		mv -T "$directory/$1" "$directory/.$1-$(date +%s)" && sync $directory || exit 1
	done
}

watchdog_require() {
	command -v sbd > /dev/null || refuse 'sbd is not installed there'
	[ -c /dev/watchdog ] || refuse 'there is no /dev/watchdog: see "A watchdog" in the guide'
}

# Fails if the credentials file $1 has passwords, and is not the text $2.
credentials_compare() {
	! grep -qs '^password *= *[^ ]' "$1" || [ "$(cat "$1")" = "$(printf %s "$2")" ] ||
		refuse "its $1 has other passwords: bring that one here, or remove it there"
}

# Prints the error if the server on the socket $1 denies root, while its data $2 exists and the credentials file $3 has no passwords yet.
root_denial_print() {
	[ -d "$2/mysql" ] && ! grep -qs '^password *= *[^ ]' "$3" || return 0
	MYSQL_TEST_LOGIN_FILE=/nonexistent timeout 10 "$(command -v mariadb || echo mysql)" --no-defaults --user=root --socket="$1" -e 'DO 0' 2>&1 |
		grep -o 'ERROR 1045' || :
}

# Destroys the package's one-node cluster, and starts pcsd with the password $1. Newer packages make hacluster as expired, which pcsd refuses.
pcsd_prepare() {
	cluster_joinable ''
	set -e
	[ ! -e $corosync_conf ] || pcs cluster destroy
	echo "hacluster:$1" | chpasswd
	chage --expiredate -1 hacluster
	systemctl enable --now pcsd
}

# Prints the files that make this machine a node, with their keys, for membership_unpack.
membership_pack() { cd / && ls -d etc/corosync etc/pacemaker etc/default/sbd etc/sysconfig/sbd 2> /dev/null | tar -czf - -T - | base64; }

membership_unpack() { printf %s "$1" | base64 -d | tar -C / -xzpf -; }
