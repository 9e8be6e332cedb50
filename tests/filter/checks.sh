#!/bin/sh
# Prints what a neighbour notices of the packet filter. tests/filter/run starts it as the first process of a namespace or a virtual machine.
[ $$ = 1 ] || exit 2
V4=10.9.0.50 V6=fd00:9::50 OTHER=10.9.0.51 OWN=10.9.0.1 PEER=10.9.0.2 HARDWARE=02:00:00:00:00:01

client() { ip netns exec client "$@"; }
knows() { ip -n client neigh show "$1" | grep -q $HARDWARE; }
answers() {
	ip -n client neigh flush all
	client busybox ping -c 1 -W 1 "$1" > /dev/null 2>&1
	knows "$1"
}
announces() {
	ip -n client neigh replace "$1" dev eth0 lladdr 02:00:00:00:00:99 nud stale
	send_arp -i 10 -r 1 -p /run/send_arp eth0 "$1" auto not_used not_used > /dev/null 2>&1
	knows "$1"
}
connection() { { client busybox nc -w 2 "$2" "${3:-3306}" < /dev/null && echo served; } 2>&1 | grep -q "$1"; }
client_ports() { client busybox sysctl -qw "net.ipv4.ip_local_port_range=$1 $2"; }
expect() { if eval "$2"; then echo "ok $1"; else echo "FAILED $1"; fi; }
silent() { ! answers $V4 && ! answers $V6 && ! announces $V4; }
heard() { answers $V4 && answers $V6 && announces $V4; }
clean() { [ -z "$(nft list tables; tc filter show dev eth0 egress)" ]; }

mount -t tmpfs run /run || exit
# A minimal system has no names of protocols.
[ ! -e /etc/protocols ] || mount --bind /dev/null /etc/protocols || exit
ip netns add client
ip link add eth0 address $HARDWARE type veth peer name eth0 netns client
ip link set lo up
ip link set eth0 up
ip -n client link set eth0 up
for address in $OWN $V4 $OTHER; do ip address add $address/24 dev eth0; done
for address in fd00:9::1 $V6; do ip address add $address/64 dev eth0 nodad; done
ip -n client address add $PEER/24 dev eth0
ip -n client address add fd00:9::2/64 dev eth0 nodad
busybox httpd -p 3306 -h /run
busybox httpd -p 8080 -h /run
busybox httpd -f -p 3307 -h /run &
export SERVER=$!
client busybox ping -c 3 $V6 > /dev/null
echo "Linux $(uname -r), $(nft --version)"

expect "without a filter the node is heard" "heard && connection served $OWN"
expect "the check passes, and changes nothing" "filter db check && clean && ! tc qdisc | grep clsact"
expect "suspended clients wait" "filter db suspend '' '$V4 $V6' && connection 'timed out' $OWN"
expect "only the virtual IPs are silent" "silent && answers $OTHER && announces $OTHER && answers fd00:9::1"
expect "peers are served" "filter db suspend $PEER '$V4 $V6' && connection served $OWN"
expect "a further port of the server is closed, to peers too" "connection 'timed out' $OWN 3307"
expect "the port of another process stays open" "filter db suspend '' '' && connection served $OWN 8080"
expect "of barred peers only the replica is served" "filter db bar $PEER '' && connection 'timed out' $OWN &&
	client_ports 4000 4000 && connection served $OWN"
client_ports 32768 60999
expect "refused clients get a reset" "filter db refuse '' '$V4 $V6' && connection refused $OWN"
expect "another resource has its own filter" "filter two suspend '' $OTHER && ! answers $OTHER && filter two resume && answers $OTHER && ! answers $V4"
expect "they stay silent when the ruleset is flushed" "nft flush ruleset && silent"
expect "the flush is noticed" "filter db missing && filter db suspend && ! filter db missing"
expect "resuming removes all, also an earlier release's table" \
	"filter db suspend '' '$V4 $V6' && nft add table netdev systole-db && filter db resume && clean && heard && connection served $OWN"
tc filter add dev eth0 egress pref 2 bpf da bytecode '1,6 0 0 0'
expect "a filter of the site stays" "filter db suspend '' $V4 && ! answers $V4 && filter db resume && tc filter show dev eth0 egress | grep -q 'pref 2'"
tc qdisc del dev eth0 clsact
tc qdisc add dev eth0 ingress
if nft -c 'table netdev trial { chain egress { type filter hook egress device "lo" priority 0; }; }' 2> /dev/null; then
	expect "beside an ingress qdisc nftables silences" "filter db suspend '' '$V4 $V6' && silent"
else
	expect "an ingress qdisc is named" "filter db suspend '' $V4 | grep clsact"
fi
expect "the ingress qdisc stays" "filter db resume && clean && heard && tc qdisc | grep -q 'qdisc ingress'"
expect "the other tables load, and load again" "filter db prefer $PEER && filter db prefer $PEER && filter db mute && filter db mute"
echo "all checks have run"
sleep 1 # for a serial console
