#!/bin/sh
# Starts three members of the replicated log, writes to it, and kills its owner. Build the sample first.
set -eu
sample=${SAMPLE:-$(cd "$(dirname "$0")" && pwd)/bin/Release/net11.0/ReplicatedLog.dll}
ports=${PORTS:-5001 5002 5003}
folder=$(mktemp -d)
cd "$folder"
trap 'kill -KILL $(cat ./*.pid) 2>/dev/null || :; wait; rm -r "$folder"' EXIT
trap 'exit 1' INT TERM

for port in $ports; do
    dotnet "$sample" --name "member-$port" --urls "http://127.0.0.1:$port" --directory elections --lease 3 >"$port.out" 2>&1 &
    echo $! >"$port.pid"
done

# Sends a request to any member. That member passes it on to the owner, and waits while there is none.
request() {
    for port in $ports; do
        curl --silent --fail --noproxy '*' --request "$1" "http://127.0.0.1:$port/logs/orders$2" && echo && return
    done
}

await_followers() {
    for _ in $(seq 300); do
        request GET /status | grep -q "\"followers\":$1" && return
        sleep 0.2
    done
    cat ./*.out >&2
    exit 1
}

await_followers 2
echo "Write an entry:"
status=$(request POST '?text=first')
echo "$status"

owner=$(echo "$status" | sed 's/.*127.0.0.1:\([0-9]*\).*/\1/')
echo "Kill the owner, on port $owner, and write again:"
kill -KILL "$(cat "$owner.pid")"
rm "$owner.pid"
await_followers 1
request POST '?text=second'

echo "Read the log:"
request GET ''
