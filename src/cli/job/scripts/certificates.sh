# shellcheck shell=sh
# Makes a node's TLS certificate.

# Replaces key and certificate in the directory $2 by new ones for the names $3, with the program $1. The group $4 can read the key.
# $5 is the CA with its key, and $6 the other nodes' ca.pem, which may hold more CAs.
# A server that starts meanwhile finds the old pair or the new one, but for the moment between two renames.
certificate_make() {
	set -e; umask 077
	file_put "$2/ca-key.pem" "$5"
	[ -z "$6" ] || [ -e "$2/ca.pem" ] || file_put "$2/ca.pem" "$6"
	cd "$2"
	public='/BEGIN CERTIFICATE/,/END CERTIFICATE/'
	"$1" certify ca-key.pem "$3" > pair.new
	sed -n "${public}p" pair.new > cert.new
	sed "${public}d" pair.new > key.new
	rm pair.new
	[ -e ca.pem ] || sed -n "${public}p" ca-key.pem > ca.pem
	chgrp "$4" key.new
	chmod 755 .; chmod 640 key.new; chmod 644 cert.new ca.pem
	sync key.new cert.new ca.pem
	mv key.new key.pem; mv cert.new cert.pem
	sync .
}

# Checks the files in the directory $2 for the address $3 with the program $1, as the user $4 and the group $5, and prints their expiry.
certificate_inspect() { setpriv --reuid "$4" --regid "$5" --init-groups "$1" inspect "$2/ca.pem" "$2/cert.pem" "$2/key.pem" "$3"; }

# Prints the option ssl_cert that the server $1 gets from the option file $2 or the arguments $3.
certificate_option() { { "$1" --defaults-file="$2" --print-defaults; printf %s "$3"; } | grep -o 'ssl[-_]cert=[^ ]*' || :; }

# Prints the path of the server $1 if it was built with yaSSL.
yassl_server_print() { grep -ls _ZN5yaSSL "$(command -v "$1")" || :; }
