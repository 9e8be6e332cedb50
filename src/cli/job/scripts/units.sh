# shellcheck shell=sh
# Prepares a node's systemd units. Without systemd, nothing is done.

# Has Pacemaker wait at boot until the data directory $1 is mounted. The package does that for /var/lib/mysql.
mount_require() {
	set -e; umask 022
	path=$(realpath -m "$1")
	[ -d /run/systemd/system ] && [ "$path" != /var/lib/mysql ] || return 0
	directory=/etc/systemd/system/resource-agents-deps.target.d
	mkdir -p $directory
	printf '[Unit]\nRequiresMountsFor="%s"\n' "$(printf %s "$path" | sed 's/%/%%/g')" > "$directory/systole-$(systemd-escape --path "$path").conf"
	systemctl daemon-reload
}

# Enables and starts those of the named units that are installed, and not masked.
units_enable() {
	[ -d /run/systemd/system ] || return 0
	for unit; do
		case $(systemctl is-enabled "$unit" 2> /dev/null) in enabled | disabled) systemctl enable --quiet --now "$unit" || return ;; esac
	done
}

# Prints Systole's enabled units in one line, and then the administrator's changes to its units, for units_unpack.
units_pack() {
	[ -d /run/systemd/system ] && cd /etc/systemd/system || return 0
	find . -path './*.wants/systole-*' -printf '%f '; echo
	find . -maxdepth 1 -name 'systole-*' -print0 | tar --create --gzip --null --files-from - | base64
}

# Gives this node the units $1 of another one. Its own files stay.
units_unpack() {
	set -e
	[ -d /run/systemd/system ] && [ -n "$1" ] || return 0
	printf %s "$1" | tail -n +2 | base64 --decode | tar --extract --gzip --skip-old-files --directory /etc/systemd/system
	systemctl daemon-reload
	for name in $(printf %s "$1" | head -n 1); do units_enable "$name"; done
}
