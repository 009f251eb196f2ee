#!/bin/bash
# connections.sh FAULT COMMAND...: starts three members in network namespaces, causes a fault, and prints the
# milliseconds until a put succeeds again. COMMAND is `tenure serve` or `etcd`, with any further flags. FAULT is one of:
#   killed  a follower is killed, and starts again 5 s later; this shows how much of the next figure is the start
#   moved   a follower's machine disappears, and 5 s later the member starts under its name at another address
#   idle    a firewall drops the connections between members that were idle for 3 s, and then the leader is killed
#   forgot  the same, but the firewall drops all open connections between members
# It needs unshare, ip, ss, nft and curl, but not root. Nothing leaves the namespaces.
set -eu

case ${1-}:${2:+command} in
    killed:command | moved:command | idle:command | forgot:command) ;;
    *) sed -n '2,8s/^# //p' "$0" >&2 && exit 2 ;;
esac
[ -n "${BENCH_IN_NAMESPACE-}" ] || BENCH_IN_NAMESPACE=1 exec unshare --map-root-user --net --mount bash "$0" "$@"
fault=$1
shift
serve=("$@")
PATH=$PATH:/usr/sbin:/sbin
# Go's own resolver would cache /etc/hosts for five seconds.
export GODEBUG=netdns=cgo
folder=$(mktemp -d)
declare -A address=([1]=11 [2]=12 [3]=13) machine process
trap 'exec 2>/dev/null; kill -9 $(jobs -p) || true; wait; rm -rf "$folder"' EXIT

write_hosts() { for i in 1 2 3; do echo "192.0.2.${address[$i]} m$i"; done >"$folder/hosts"; }
on() { nsenter --target "${machine[$1]}" --net "${@:2}"; }
post() { curl --silent --fail --noproxy '*' --max-time "$1" "http://m$2:2379/v3/$3" --data "$4"; }
now() { date +%s%3N; }
stop() { { kill -9 "${process[$1]}" && wait "${process[$1]}"; } 2>/dev/null || true; }

add_machine() {
    unshare --net sleep 600 &
    machine[$1]=$!
    while [ "$(readlink "/proc/$!/ns/net")" = "$(readlink /proc/$$/ns/net)" ]; do sleep 0.01; done
    ip link add "to${address[$1]}" type veth peer name eth0 netns $!
    ip link set "to${address[$1]}" master bridge0 up
    on "$1" sh -c "ip link set lo up && ip address add 192.0.2.${address[$1]}/24 dev eth0 && ip link set eth0 up"
}

start() {
    nsenter --target "${machine[$1]}" --net "${serve[@]}" --name "m$1" --data-dir "$folder/m$1" \
        --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://m$1:2379" \
        --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://m$1:2380" \
        --initial-cluster m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380 >>"$folder/m$1.log" 2>&1 &
    process[$1]=$!
}

await_put() {
    local first=$SECONDS
    # Requests are short, so that one that a member holds does not hide the recovery. A busy machine needs longer ones.
    until post "$(((SECONDS - first) / 10)).5" "$1" kv/put '{"key":"YQ=="}' >/dev/null; do
        [ $((SECONDS - first)) -lt 180 ] || { tail -n 15 "$folder"/*.log >&2 && echo "no put at m$1 within 180 s" >&2 && exit 1; }
        sleep 0.02
    done
}

find_leader() {
    for i in 1 2 3; do
        if post 10 $i maintenance/status '{}' | grep -Eq '"member_id":"([0-9]+)".*"leader":"\1"'; then echo $i && return; fi
    done
}

# Drops, in both directions, the connections that a member has dialed and that were idle for this many milliseconds.
drop_connections() {
    local ports
    ports=$(on "$1" ss --no-header --oneline --numeric --tcp --info state established dport = 2380 | awk -v idle="$2" '
        function age(field) { return match($0, field ":[0-9]+") ? substr($0, RSTART + 8, RLENGTH - 8) + 0 : 0 }
        age("lastsnd") >= idle && age("lastrcv") >= idle && age("lastack") >= idle { sub(/.*:/, "", $3); print $3 }' | paste -sd,)
    [ -z "$ports" ] || on "$1" nft "add table inet firewall
        add chain inet firewall incoming { type filter hook input priority 0; tcp dport { $ports } drop; }
        add chain inet firewall outgoing { type filter hook output priority 0; tcp sport { $ports } drop; }"
}

ip link add bridge0 type bridge
ip address add 192.0.2.1/24 dev bridge0
ip link set bridge0 up
write_hosts
mount --bind "$folder/hosts" /etc/hosts
for i in 1 2 3; do add_machine $i; done
for i in 1 2 3; do start $i; done
for i in 1 2 3; do await_put $i; done

sleep 4
until leader=$(find_leader) && [ -n "$leader" ]; do await_put 1; done
follower=$((leader % 3 + 1))
if [ "$fault" = killed ] || [ "$fault" = moved ]; then
    [ "$fault" = killed ] || ip link delete "to${address[$follower]}"
    stop $follower
    sleep 5
    if [ "$fault" = moved ]; then
        address[$follower]=23
        add_machine $follower
        write_hosts
    fi
    began=$(now)
    start $follower
else
    for i in 1 2 3; do drop_connections $i "$([ "$fault" = idle ] && echo 3000 || echo 0)"; done
    began=$(now)
    stop "$leader"
fi
await_put $follower
echo $(($(now) - began))
