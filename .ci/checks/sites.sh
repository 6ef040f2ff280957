# shellcheck shell=bash
# Builds sites 1, 2 and 3 around a router, in network namespaces without a way out. Site N has the addresses 10.79.N.2 and fd79:N::2.
# Needs root, ip, nft and conntrack. VENATION names the launcher.

venation=$(realpath "${VENATION:-./venation}")
work=$(mktemp -d -p "${VENATION_WORK:-/tmp}")
space=venation$$
declare -A running

fail() {
    find "$work" -maxdepth 1 -type f -name '*.log' -exec tail -v -n 8 {} + | cut -c 1-300 >&2
    echo "network: $1" >&2
    exit 1
}

clean_up() {
    local name
    stop "${!running[@]}"
    for name in r 1 2 3; do
        ip netns pids "$space-$name" 2>/dev/null | xargs -r kill 2>/dev/null || :
        ip netns del "$space-$name" 2>/dev/null || :
    done
    rm -rf "$work"
}
trap clean_up EXIT
trap 'exit 130' INT TERM

router() { ip netns exec "$space-r" "$@"; }

build_sites() {
    local n
    ip netns add "$space-r"
    router sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0
    for n in 1 2 3; do
        mkdir "$work/$n"
        ip netns add "$space-$n"
        ip netns exec "$space-$n" sysctl -qw net.ipv6.conf.default.accept_dad=0
        router ip link add "r$n" up type veth peer name eth0 netns "$space-$n"
        router ip address add "10.79.$n.1/24" dev "r$n"
        router ip address add "fd79:$n::1/64" dev "r$n"
        ip -n "$space-$n" -batch - <<EOF
link set lo up
link set eth0 up
address add 10.79.$n.2/24 dev eth0
address add fd79:$n::2/64 dev eth0
route add default via 10.79.$n.1
route add ::/0 via fd79:$n::1
EOF
    done
}

# Sets the command line of Venation at a site.
command_at() {
    line=(ip netns exec "$space-$1" env -C "$work/$1" "XDG_CONFIG_HOME=$work/$1/config" "XDG_DATA_HOME=$work/$1/data" "$venation")
}

# Arguments: site, command. It has a minute.
at() {
    local line
    command_at "$1"
    shift
    timeout -k 5 60 "${line[@]}" "$@"
}

# Arguments: name, site, command. Its output goes to NAME.log.
start() {
    local name=$1 line
    command_at "$2"
    shift 2
    "${line[@]}" "$@" >"$work/$name.log" 2>&1 &
    running[$name]=$!
}

stop() {
    local name
    for name; do kill "${running[$name]}" 2>/dev/null || :; done
    for name; do
        wait "${running[$name]}" || :
        unset "running[$name]"
    done
}

# Repeats a command until it succeeds, for at most a minute.
await() {
    local end=$((SECONDS + 60))
    until "$@"; do
        ((SECONDS < end)) || fail "not reached: $*"
        sleep 0.1
    done
}

logged() { grep -qs -- "$2" "$work/$1.log"; }

# Site 1 has the servers. The others trust it as `server`, and may use them.
trust_sites() {
    local n server
    server=$(at 1 keys 2>/dev/null | awk '$1 == "node" { print $2 }')
    for n in 2 3; do
        at 1 keys trust "site$n" "$(at "$n" keys 2>/dev/null | awk '$1 == "node" { print $2 }')" \
            --allow "read:orders,store-read,send:$work/1/inbox" >/dev/null
        at "$n" keys trust server "$server" >/dev/null
    done
}

# The sites drop all IP fragments from now on, which the router would create after its own rules.
drop_fragments() {
    local n
    for n in 1 2 3; do
        ip netns exec "$space-$n" nft 'table inet no_fragments { chain pre { type filter hook prerouting priority -450;
            ip frag-off & 0x3fff != 0 drop; exthdr frag exists drop; }; }'
    done
}

# Replaces the rules of the router. Each argument is one of those below.
rules() { printf '%s\n' 'flush ruleset' "$@" | router nft -f -; }

# Sites 2 and 3 share the router's address, with random ports, and accept no connection.
nat='table inet nat {
    chain post { type nat hook postrouting priority 100; oifname "r1" masquerade fully-random; }
    chain pass { type filter hook forward priority 0; ct state established,related accept; iifname "r1" drop; }; }'
no_udp='table inet no_udp { chain pass { type filter hook forward priority 0; meta l4proto udp drop; }; }'
no_udp_answers='table inet no_answers { chain pass { type filter hook forward priority 0; iifname "r1" meta l4proto udp drop; }; }'
# The router reports no packet as too long. It lowers the segments of TCP instead, as such gateways do.
no_icmp='table inet no_icmp {
    chain out { type filter hook output priority 0; icmp type destination-unreachable drop; icmpv6 type packet-too-big drop; }
    chain pass { type filter hook forward priority -10; tcp flags syn tcp option maxseg size set 1200; }; }'
export nat no_udp no_udp_answers no_icmp

# A batch of datagrams passes a virtual interface as one packet. This rule drops those above a length.
no_batches() { echo "table ip no_batches { chain pass { type filter hook forward priority 0; meta l4proto udp meta length > $1 drop; }; }"; }

# Replaces the IPv4 address of a site. Arguments: site, last byte.
set_address() {
    ip -n "$space-$1" -4 address flush dev eth0
    ip -n "$space-$1" address add "10.79.$1.$2/24" dev eth0
    ip -n "$space-$1" route add default via "10.79.$1.1"
}

# Sets the MTU behind the router. The interfaces of the sites keep theirs.
path_mtu() {
    local n
    for n in 1 2 3; do
        router ip route replace "10.79.$n.0/24" dev "r$n" mtu "$1"
        router ip route replace "fd79:$n::/64" dev "r$n" metric 1 mtu lock "$1"
    done
}

# Sets the MTU of all interfaces and of the path.
interface_mtu() {
    local n
    for n in 1 2 3; do
        router ip link set "r$n" mtu "$1"
        ip -n "$space-$n" link set eth0 mtu "$1"
    done
    path_mtu "$1"
}

# The NAT forgets its UDP flows, and gives them other ports.
forget_mappings() { router conntrack -D -p udp >/dev/null 2>&1; }
