#!/bin/bash
# large-packets.sh to-leader|to-follower|both TENURE...: starts three members in a network namespace, and drops the packets
# of more than 1,400 bytes in that direction. It fails unless a follower turns unready, the doctor names its link, and the
# doctor's advice makes it ready again without a further write.
set -eu

[ -n "${TEST_IN_NAMESPACE-}" ] || TEST_IN_NAMESPACE=1 exec unshare --map-root-user --net bash "$0" "$@"
direction=$1
shift
tenure=("$@")
PATH=$PATH:/usr/sbin:/sbin
folder=$(mktemp -d)
trap 'exec 2>/dev/null; kill -9 $(jobs -p) || true; wait; rm -rf "$folder"' EXIT

client() { echo "http://127.0.0.1:2400$1"; }
peer() { echo "http://127.0.0.1:2401$1"; }
request() { curl --silent --noproxy '*' --max-time 30 "$(client "$1")$2" "${@:3}"; }
put() { request "$1" /v3/kv/put --fail --data "{\"key\":\"YQ==\",\"value\":\"$(head -c 3000 /dev/zero | base64 -w0)\"}" "${@:2}"; }
responds() { [ "$(request "$2" "$3" --output /dev/null --write-out '%{http_code}')" = "$1" ]; }
leads() { request "$1" /metrics | grep '^etcd_server_is_leader 1'; }
doctor_says() { "${tenure[@]}" doctor "$(client "$leader")" --json >"$folder/doctor.log" || true; grep -E "$1" "$folder/doctor.log"; }

await() {
    local first=$SECONDS
    until "$@" >/dev/null; do
        [ $((SECONDS - first)) -lt 90 ] || { tail -n 30 "$folder"/*.log >&2; echo "not within 90 s: $*" >&2; exit 1; }
        sleep 0.1
    done
    echo "$((SECONDS - first)) s: $*"
}

# Without the limits on segmentation, the firewall would see several packets as one.
ip link set lo up mtu 1500 gso_max_size 1500 gso_max_segs 1
for i in 1 2 3; do
    "${tenure[@]}" serve --name "m$i" --data-dir "$folder/m$i" --election-timeout 2000 \
        --listen-client-urls "$(client $i)" --advertise-client-urls "$(client $i)" \
        --listen-peer-urls "$(peer $i)" --initial-advertise-peer-urls "$(peer $i)" \
        --initial-cluster "m1=$(peer 1),m2=$(peer 2),m3=$(peer 3)" >"$folder/m$i.log" 2>&1 &
done
for i in 1 2 3; do await put $i; done
for i in 1 2 3; do if leads $i >/dev/null; then leader=$i; else follower=$i; fi; done

case $direction in
    to-leader) ports=2401$leader ;;
    to-follower) ports=2401$follower ;;
    both) ports=2401$leader,2401$follower ;;
esac
nft "add table inet link; add chain inet link in { type filter hook input priority 0; tcp dport { $ports } meta length gt 1400 drop; }"
put "$follower" --max-time 1 || true
[ "$direction" != both ] || await put "$leader"

await responds 503 "$follower" /readyz
await responds 503 "$follower" /health
responds 200 "$follower" '/health?serializable=true'
responds 200 "$follower" /livez
responds 200 "$leader" /readyz
await doctor_says "link between (m$leader and m$follower|m$follower and m$leader) drops large packets"
if grep 'replace the member' "$folder/doctor.log"; then exit 1; fi

advice=$(grep -o 'ip link set dev INTERFACE mtu [0-9]*' "$folder/doctor.log" | head -n 1)
${advice/INTERFACE/lo}
await responds 200 "$follower" /readyz
await doctor_says 'no member reports a link that drops large packets'
await put "$follower"
