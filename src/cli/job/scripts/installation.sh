# shellcheck shell=sh
# Reads how a database server is installed, and adds to its option files. A server's working directory is its data directory.

# Prints the first schemas of applications in the data directory $1, and Systole's, in one line.
schemas_print() {
	found=$(find -L "$1" -mindepth 1 -maxdepth 1 -type d ! '(' -name test -empty ')' -printf '%f\n') || return
	echo "$found" | grep -vx 'mysql\|sys\|performance_schema\|lost+found\|[#.].*' | sort | awk 'NR <= 10 || /^systole$/' | paste -s -d ' ' | tr -d '\n'
}

# Prints the statements that convert the tables without transactions in the data directory $1. Names come from files, where @ begins a code.
conversions_print() {
	find -L "$1" -mindepth 2 -maxdepth 2 -regex '.*[.]\(MYD\|CSV\|ARZ\)' -printf '%P\n' | grep -v '^mysql/\|^[#.]\|/#' |
		sed "s/[#.].*//; s/@002d/-/g; s/@0020/ /g; s/@002e/./g; s/@0024/$/g; s|\(.*\)/\(.*\)|    ALTER TABLE \`\1\`.\`\2\` ENGINE=InnoDB;|" |
		sed '/@/s/$/ -- as SHOW TABLES spells it/' | tr -cd '[:print:]\n' | sort -u
}

server_version() { "$1" --no-defaults --version; }

# Prints the schemas of the running servers whose systemd units the command $1 would mask.
schemas_served() {
	units=$(eval "$1") || exit
	for pid in $(processes 'mysqld\|mariadbd'); do
		unit=$(sed -n 's|.*/\(.*\)\.service$|\1|p' "/proc/$pid/cgroup" | head -n 1)
		case "$units " in *" $unit "*) schemas_print "/proc/$pid/cwd" ;; esac
	done
}

field() { printf '%s=%s' "$1" "$2" | tr '\n' ' '; echo; }

# Prints the last value of the option $1 in $options and $arguments.
option() { printf '%s\n' "$options $arguments" | sed 's/ --/\n--/g' | sed -n "s/ *$//; s/^--$1=//p" | tail -n 1; }

# Prints a record of $datadir, $options, $arguments and $socket, with the schemas and the persisted variables.
installation_print() {
	printf '\ninstallation=1\n'
	field datadir "$datadir"; field options "$options"; field arguments "$arguments"; field socket "$socket"
	[ -e "$datadir" ] || return 0
	schemas=$(schemas_print "$datadir") || exit 1
	field schemas "$schemas"
	field persisted "$(grep -so '"[a-z_0-9.]*" *: *{ *"Value" *: *"[^"\]*"' "$datadir/mysqld-auto.cnf" |
		sed 's/^"\([^"]*\)".*"\([^"]*\)"$/--\1=\2/; s/^--time_zone=/--default_time_zone=/')"
}

# Prints the record that the server $1 would have with the option file $2 and the data directory $3. Both may be empty.
installation_configured() {
	options='' arguments='' socket='' datadir=$3
	if [ -x "$1" ] && [ -e "${2:-/}" ]; then
		options=$(HOME=/nonexistent "$1" ${2:+"--defaults-file=$2"} --print-defaults) || exit 1
	fi
	: "${datadir:=$(option datadir)}" "${datadir:=/var/lib/mysql}"
	installation_print
	field complete 1
}

# Prints a record for each server that runs as root or as the user $2, but for the resource agent's, which have --init_file=/dev/null.
# Any user can give a process that name, so it must own its directory, and only the program $1 is run as root.
installations_running() {
	export HOME=/nonexistent
	for pid in $(processes 'mysqld\|mariadbd'); do
		p=/proc/$pid
		[ "$(readlink "$p/ns/pid")" = "$(readlink /proc/self/ns/pid)" ] && [ -d "$p/cwd/mysql" ] || continue
		words=$(tr '\0' '\n' < "$p/cmdline") || continue
		case $words in *--init_file=/dev/null*) continue ;; esac
		uid=$(awk '/^Uid:/ { print $2 }' "$p/status")
		[ "$uid" = 0 ] || [ "$uid $uid" = "$(stat -L -c %u "$p/cwd") $(id -u "${2:-$uid}")" ] || continue
		as_user="as_user_of $pid" program=$(readlink "$p/exe" | sed 's/ (deleted)$//')
		! same_file "$program" "$1" || as_user='' program=$1
		files=$(printf '%s\n' "$words" | grep '^--defaults-\|^--no-defaults')
		options=$($as_user "$program" $files --print-defaults) || refuse "see the option files of process $pid"
		arguments=$(printf '%s\n' "$words" | tail -n +2 | sed 's/^-P/--port=/' | tr '\n' ' ' | sed 's/\(--[a-zA-Z_0-9-]*\)=\? \([^-]\)/\1=\2/g')
		datadir=$(option datadir)
		case $datadir in /*) ;; *) datadir=/var/lib/mysql ;; esac
		same_file "$datadir" "$p/cwd" || datadir=$(readlink "$p/cwd")
		socket=$(awk '$4 == "00010000" && $8 ~ /^\// && $8 !~ /mysqlx/ { print $7, $8 }' "$p/net/unix" | while read -r inode path; do
			readlink "$p"/fd/* | grep -qF "socket:[$inode]" && echo "$path"; done | sort | head -n 1)
		installation_print
	done
	field complete 1
}

same_file() { env test "$1" -ef "$2"; }

# Appends the lines $3 of the host $2 where a server with the option file $1 reads them last, and prints that file's name.
# A file of their own leaves the package's file as it is, so that upgrades ask no question.
options_append() {
	set -e; umask 022
	directory=$(tr -d '\r' < "$1" | grep -v '^\s*\([#;]\|$\)' | sed -n '$s/^\s*!includedir\s*\(\S*\)\s*$/\1/p')
	file=$(readlink -f "$1")
	[ ! -d "$directory" ] || file=${directory%/}/zz-site.cnf
	if [ -e "$file" ]; then cp -a "$file" "$file.systole"; else : > "$file.systole"; fi
	printf '\n# Copied from %s by Systole.\n[mysqld]\n%s' "$2" "$3" >> "$file.systole"
	sync "$file.systole"; mv "$file.systole" "$file"; sync "${file%/*}"
	printf %s "$file"
}

# Prints the path $1 if it exists.
path_print() { [ ! -e "$1" ] || echo "$1"; }
