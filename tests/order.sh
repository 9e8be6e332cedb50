# shellcheck shell=sh disable=SC2154
# The part of tests/layers that proves the order of the folders, from the symbols of the built objects.
#
# The rules: in core, io, run and cli a folder calls only itself and those before it in its list; files call each other in no ring but those named
# here, and a header of core or run declares 25 functions at most.

core='binlog dialect config tls facts pages health replica election action report backup archive join address setup clients cache compare objects'
io='system log files net sql proc hazards cluster'
run='system node tls address cluster hook server pages binlog observe traffic replication rows compare objects provision storage backup archive retention restore contents guard clients cache action'
cli='term cib view query job kept compare network alert setup check commands upkeep nodes quorum restore find metrics report adopt site .'
# A set of GTIDs has a table of functions for each flavour. Parameters and options judge each other. A step starts the worker, which runs the loop.
rings='core/binlog/gtid,gtid_mariadb,gtid_mysql core/config/config,options run/action/apply,loop,worker'
# The parts of the interface to processes share their helpers.
rings="$rings io/proc/proc,proc_child,proc_diag,proc_help,proc_isolation,proc_net,proc_unit"

objects() { # a line for each: FILE, and its object or else "module" or "unbuilt"
	(cd "$src/src" && find core io run cli -name '*.c' ! -name metadata_text.c) | sort | while read -r file; do
		file=${file%.c}
		object=src/${file%/*}/libsystole_a-${file##*/}.o
		[ -e "$object" ] || object=src/$file.o
		# Of io, only what is in libio.a has such an object. A module is linked by itself, and can call no other folder.
		if [ "${file%%/*}" = io ] && [ ! -e "$object" ]; then
			echo "$file module"
			continue
		fi
		[ -e "$object" ] || object=$(find "src/${file%/*}" -maxdepth 1 -name "*systole*-${file##*/}.o")
		echo "$file ${object:-unbuilt}"
	done
}

# One nm reads all objects, because each start of it loads the linker's plugins.
symbols() { # a line for each: FILE U NAME, or another letter where the file defines it
	listed=$(objects)
	{ echo "$listed"; echo "$listed" | $awk '$2 ~ /\.o$/ { print $2 }' | xargs $nm -gA; } | $awk '
	NF == 2 && $2 == "module" { print $1, "T", "module:" $1; next }
	NF == 2 { file[$2] = $1; unread[$1]; next }
	{ sub(/:.*/, "", $1); print file[$1], $(NF - 1), $NF; delete unread[file[$1]] }
	END { for (name in unread) print name, "?", "unbuilt" }'
}

violations() { # of the lines of symbols()
	$awk -v core="$core" -v io="$io" -v run="$run" -v cli="$cli" -v rings="$rings" '
	function folder(file) { sub(/\/[^\/]*$/, "", file); return file ~ /\// ? file : file "/." }
	function layer(file) { sub(/\/.*/, "", file); return file }
	function order(name, list,    folders, i) { for (i = split(list, folders); i; i--) rank[name "/" folders[i]] = i }
	function reach(from, at,    count, next_ones, i) {
		count = split(calls[at], next_ones)
		for (i = 1; i <= count; i++)
			if (!((from, next_ones[i]) in reaches)) { reaches[from, next_ones[i]]; reach(from, next_ones[i]) }
	}
	BEGIN {
		order("core", core); order("io", io); order("run", run); order("cli", cli)
		for (i = split(rings, each); i; i--)
			for (n = split(substr(each[i], length(folder(each[i])) + 2), names, ","); n; n--) ring[folder(each[i]) "/" names[n]] = i
	}
	!($1 in calls) {
		calls[$1]
		if (!(folder($1) in rank)) print $1 " is in no folder of the order"
	}
	$2 == "?" { print $1 " was not built"; next }
	$2 == "U" { wants[$1 " " $3]; next }
	{ home[$3] = $1 }
	END {
		for (want in wants) {
			split(want, part); from = part[1]; to = home[part[2]]
			if (layer(from) != layer(to)) continue
			if (rank[folder(to)] > rank[folder(from)]) print from " calls " part[2] " of " to ", a later folder"
			calls[from] = calls[from] " " to
		}
		for (from in calls) reach(from, from)
		for (from in calls)
			for (to in calls)
				if (from < to && (from, to) in reaches && (to, from) in reaches && !(ring[from] && ring[from] == ring[to]))
					print from " and " to " are in a ring"
	}' | sort
}

long_headers() { # FILES
	grep -Hc '^[a-z].*(' "$@" | $awk -F: '$2 > 25 { print $1 " declares " $2 " functions" }'
}

expect() { # SENTENCE WANTED FOUND
	nothing_found "$1" "$([ "$2" = "$3" ] || echo "found: $3")"
}

built=$(symbols)
expect "folders call only those before them, and files form no other rings" "" "$(echo "$built" | violations)"
expect "no header declares more than 25 functions" "" "$(long_headers "$src"/include/core/*/*.h "$src"/include/run/*/*.h)"

beside_the_frame() { # FILES
	grep -nE '"ssh|cibadmin|signal\(|gethostname' "$@" | grep -v '/cli/job/'
}
expect "only cli/job logs in, changes the CIB, handles signals and knows the host name" "" "$(beside_the_frame "$src"/src/cli/*.c "$src"/src/cli/*/*.c)"
expect "found: a signal handler in a command" "1:signal(SIGINT, x);" "$(echo 'signal(SIGINT, x);' | beside_the_frame)"

expect "only the frame of workers detaches a process" "run/node/workers" "$(echo "$built" | sed -n 's/ U proc_detach$//p' | xargs)"

# A program's name in C, or a command line from elsewhere. crm_mon and `pcs status` only read.
beside_the_door() { # FILES
	grep -nE '"([a-z/]*/)?(crm[a-z_]*|pcs|stonith_admin|attrd_updater)"|words_add\(.*"(crm|pcs|stonith)|program\)\{\.more' "$@" |
		grep -vE '/cli/job/|WORDS\("(crm_mon"|pcs", "status")|path_exists\('
}
expect "only cli/job runs Pacemaker's tools to change something" "" "$(beside_the_door "$src"/src/cli/*.c "$src"/src/cli/*/*.c)"
for tool in crm_ticket pcs /usr/sbin/stonith_admin; do
	expect "found: $tool in a command" "1:WORDS(\"$tool\", x)" "$(echo "WORDS(\"$tool\", x)" | beside_the_door)"
done

# A comparison of texts that has a node's word of db-state, a constant for such a word, or what node_state() or node_word() returns.
states_as_text() { # FILES
	grep -nE '(str_(equal|starts|in_list)|str(n?cmp|str))\(([^()]|\([^()]*\))*(>word[,) ]|\.word[,) ]|STATE_[A-Z]|node_(state|state_shown|word)\(|[a-z_]*state, "(ok|degr|primary|replica))' "$@" |
		grep -v '/cli/query/gather\.c:'
}
expect "the command compares no state as text outside of gather.c" "" "$(states_as_text "$src"/src/cli/*.c "$src"/src/cli/*/*.c)"
for line in 'str_equal(node->word, "leaf")' 'str_starts(word, STATE_ALONE)' 'str_equal(node_word(node), x)' 'str_equal(state, "ok")'; do
	expect "found: $line" "1:$line" "$(echo "$line" | states_as_text)"
done

# --- A rule that finds nothing may be blind: each must find what is planted among the real symbols, and nothing else ---
planted_symbols() { # LINES FOUND
	expect "found: $2" "$2" "$(printf '%s\n%b\n' "$built" "$1" | violations)"
}
planted_symbols 'core/health/x U decide_monitor' "core/health/x calls decide_monitor of core/action/decide_monitor, a later folder"
planted_symbols 'io/log/x U file_read' "io/log/x calls file_read of io/files/files, a later folder"
planted_symbols 'run/hook/x U observe' "run/hook/x calls observe of run/observe/observe, a later folder"
planted_symbols 'cli/term/x U overview_gather' "cli/term/x calls overview_gather of cli/query/gather, a later folder"
planted_symbols 'run/hook/x U hook_tend\nrun/hook/x T x\nrun/hook/hook U x' "run/hook/hook and run/hook/x are in a ring"
planted_symbols 'run/x T x' "run/x is in no folder of the order"
expect "found: a long header" "(standard input) declares 26 functions" "$(seq -f 'int x%g(void);' 26 | long_headers)"
