#!/bin/sh
# keep-release.sh [PART...]: fills tests/Released/COMMIT for the commit in tests/Released/upgrade-from. It holds what users of
# that commit have on their disks, what every later version must find in it, and what the commit promised. The parts are
# listed in the last lines; by default it makes all.
# It runs the tests that ./test all has built, with their servers. It also needs pg_virtualenv (postgresql-common), sqlite3 and
# etcdctl, and the ports 20941 to 20948 of 127.0.0.1.
set -eu

# Without it, the loops that wait for a member would never end.
command -v etcdctl >/dev/null || { echo "This needs etcdctl: install the package etcd-client." >&2 && exit 1; }
[ -n "${PG_CLUSTER_CONF_ROOT:-}" ] || exec pg_virtualenv -t "$0" "$@"
root=$(readlink -f -- "$(dirname -- "$(readlink -f -- "$0")")/../..")
release=$(cat "$root/tests/Released/upgrade-from")
"$root/tools/release/build-previous.sh"
kept=$root/tests/Released/$release
mkdir -p "$kept"
cd "$kept"
tenure() { dotnet "$root/artifacts/releases/$release/tenure.dll" "$@"; }
database="Host=$PGHOST;Port=$PGPORT;Username=$PGUSER;Password=$PGPASSWORD;Database=postgres"
initial=n0=http://127.0.0.1:20941,n1=http://127.0.0.1:20943,n2=http://127.0.0.1:20945
export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=http://127.0.0.1:20942,http://127.0.0.1:20944,http://127.0.0.1:20946

# Three members: a snapshot, a log behind it, a compaction, keys of all kinds. One is killed and two are ended.
members() {
    for i in 0 1 2; do
        peers=http://127.0.0.1:$((20941 + 2 * i)) clients=http://127.0.0.1:$((20942 + 2 * i))
        dotnet "$root/artifacts/releases/$release/tenure.dll" serve --name n$i --data-dir cluster/n$i --snapshot-count 50 --initial-cluster "$initial" \
            --listen-peer-urls $peers --listen-client-urls $clients >&2 &
        eval "n$i=$!"
    done
    trap 'kill -9 $n0 $n1 $n2 2>/dev/null' EXIT
    until etcdctl put first 1 >/dev/null 2>&1; do sleep 1; done
    for i in $(seq 40); do etcdctl put "many/$((i % 8))" "$i"; done
    etcdctl compaction 20
    lease=$(etcdctl lease grant 8000000 | cut -d ' ' -f 2)
    etcdctl put leased "as long as its lease" --lease "$lease"
    printf '\001\377 two lines\n' | etcdctl put bytes
    etcdctl put "no value" ""
    etcdctl put gone soon
    etcdctl del gone
    printf 'value("first") = "1"\n\nput first 2\nput together 1\n\n\n' | etcdctl txn
    for i in $(seq 10); do etcdctl put last "$i"; done
    etcdctl get "" --prefix -w json >keys.json
    etcdctl member list -w json >members.json
    echo "$lease" >lease
    kill -9 $n2
    kill $n0 $n1
    wait $n0 $n1 || true
    trap - EXIT
}

# One member with users, some in its snapshot and some in its log, and a backup of it.
users() (
    export ETCDCTL_ENDPOINTS=http://127.0.0.1:20942
    # As flags, because `put` starts its timeout before it reads the variables.
    etcdctl() { command etcdctl --dial-timeout 25s --command-timeout 30s "$@"; }
    dotnet "$root/artifacts/releases/$release/tenure.dll" serve --name n0 --data-dir users --snapshot-count 10 --initial-cluster "${initial%%,*}" \
        --listen-peer-urls http://127.0.0.1:20941 --listen-client-urls $ETCDCTL_ENDPOINTS >&2 &
    member=$!
    trap 'kill $member; wait' EXIT
    until etcdctl put secret "for root" >/dev/null 2>&1; do sleep 1; done
    etcdctl user add root:root-password
    etcdctl user grant-role root root
    etcdctl role add elections
    etcdctl role grant-permission elections --prefix=true readwrite jobs/
    etcdctl auth enable
    export ETCDCTL_USER=root:root-password
    for i in $(seq 8); do etcdctl put jobs/last "$i"; done
    etcdctl user add elector:elector-password
    etcdctl user grant-role elector elections
    tenure backup $ETCDCTL_ENDPOINTS users.backup
)

# One member with checkpoints in its snapshot and in its log, and a backup of it. Its lease is half a minute old.
checkpoints() (
    export ETCDCTL_ENDPOINTS=http://127.0.0.1:20942
    dotnet "$root/artifacts/releases/$release/tenure.dll" serve --name n0 --data-dir checkpoints \
        --feature-gates LeaseCheckpoint=true --lease-checkpoint-interval 2s --initial-cluster "${initial%%,*}" \
        --listen-peer-urls http://127.0.0.1:20941 --listen-client-urls $ETCDCTL_ENDPOINTS >&2 &
    member=$!
    trap 'kill $member; wait' EXIT
    until etcdctl put first 1 >/dev/null 2>&1; do sleep 1; done
    etcdctl lease grant 1000
    sleep 15
    etcdctl defrag
    sleep 15
    tenure backup $ETCDCTL_ENDPOINTS checkpoints.backup
)

# A directory with a fence, whose highest token is 34, an election on this machine, whose last token is 3, and the
# ledger of its three leaderships.
files() {
    mkdir fence
    tenure fence provision fence --scope job
    export TENURE_HOLDER=worker
    echo first | tenure fence put fence/a.txt --token 33
    echo second | tenure fence put fence/a.txt --token 34
    for _ in 1 2 3; do tenure run job --backend local --directory local --candidate worker --ledger ledger.jsonl -- true; done
}

# dump TABLE: the table as plain statements, without what only psql understands.
dump() { pg_dump --no-owner --inserts --table "$1" postgres | grep -v -e '^--' -e '^\\' -e '^SET' -e '^SELECT' -e '^$'; }

# What the backend made in a PostgreSQL of its own.
table() {
    for _ in 1 2 3 4; do TENURE_POSTGRES=$database tenure run job --backend postgres --candidate worker -- true; done
    dump tenure_election >postgres.sql
}

# A fence's row and a fenced object. Only the library writes them, so a small program uses that of the release.
fences() {
    work=$(mktemp -d)
    trap 'rm -rf "$work"' EXIT
    cp "$root/tools/release/Fences.cs" "$work"
    cat >"$work/Fences.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk.Web">
  <PropertyGroup><TargetFramework>net11.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable></PropertyGroup>
  <ItemGroup><Reference Include="$root/artifacts/releases/$release/*.dll" Exclude="$root/artifacts/releases/$release/tenure.dll" /></ItemGroup>
</Project>
END
    dotnet build "$work" --output "$work/out" --disable-build-servers
    dotnet "$work/out/Fences.dll" object object
    dotnet "$work/out/Fences.dll" postgres "$database"
    dump tenure_fence >postgres-fence.sql
}

# An election with its beacon, a job and a group on each store, and that program's fences, ticks and logs. The tests that open
# them know how to start each store, so they also export it: see StoredRecordSuite.
stores() {
    mkdir stores
    for project in $(cd "$root/tests" && find . -name StoredRecordTests.cs | cut -d / -f 2); do
        TENURE_KEEP=$release TENURE_KEEP_FENCES=$work/out/Fences.dll env -u ETCDCTL_ENDPOINTS \
            dotnet test "$root/artifacts/bin/$project/release/$project.dll" --filter StoredRecordTests
    done
}

# databases FOLDER TESTS: lets a class of the tests of hosting fill and export each kind of database.
databases() {
    mkdir "$1"
    # One process for each, because a beacon keeps its port until its process ends.
    for kind in postgres mysql sqlite; do
        TENURE_KEEP=$release dotnet test "$root/artifacts/bin/Tenure.Hosting.Tests/release/Tenure.Hosting.Tests.dll" \
            --filter ".$2&DisplayName~$kind"
    done
}

# The database of a running service with startup steps, a job set, a group of names and guarded tables, and the JSON of its page.
service() { databases service StoredServiceTests; }

# What AddTenure stores: jobs with failed and skipped ticks, a pause, steps, leader work and tenants.
application() { databases application StoredApplicationTests; }

# flags COMMAND...: all flags of a command and of those below it, as its help lists them.
flags() {
    {
        tenure "$@" --help
        case $(tenure "$@" --help) in *'`tenure help backends`'*) tenure help backends ;; esac
    } | sed -n 's/^  \(-[^ ]*, \)*\(--[a-z-]*\).*/\2/p' | sed "s/^/$* /"
    for below in $(tenure "$@" --help | sed -n '/^Commands/,$s/^  \([a-z]*\) .*/\1/p'); do flags "$@" "$below"; done
}

# Each log event with its number and its name.
events() {
    {
        git -C "$root" grep -h -A 9 'LoggerMessage(' "$release" -- src |
            grep -oE 'LoggerMessage\((EventId = )?[0-9]+|partial void [A-Za-z0-9]+'
        git -C "$root" grep -hoE 'EventId\([0-9]+, nameof\([A-Za-z0-9]+' "$release" -- src | tr , '\n'
    } | sed 's/.*[( ]//' | paste -d ' ' - - | sort -n
}

# The names of the library's instruments, tags and activities, and of the server's metrics.
metrics() {
    {
        git -C "$root" grep -hoE '`tenure\.[a-z_.]+`' "$release" -- docs/reference/health-and-metrics.md
        git -C "$root" grep -hoE '"[a-z]+(_[a-z0-9]+)+"' "$release" -- src/Tenure.Server/Metrics
    } | tr -d '`"' | sort -u
}

# Each dependency of the libraries, with the version that their packages require.
dependencies() {
    git -C "$root" show "$release:Directory.Packages.props" |
        sed -n 's/.*Include="\([^"]*\)".*Lowest="\([^"]*\)".*/\1 \2/p'
}

# The C# and JSON examples of the README, and of the pages that the manual lists before those of the command.
examples() {
    pages=$(git -C "$root" show "$release:docs/README.md" | sed '/^## The command/,$d' |
        grep -oE '(start|library|fences|backends)/[A-Za-z-]+\.md' | LC_ALL=C sort -u | sed 's|^|docs/|')
    for page in README.md $pages; do
        git -C "$root" show "$release:$page" | awk -v page="$page" '
            /^```(csharp|json)$/ { inside = 1; print "## " page " " ++count; next }
            /^```/ { inside = 0 }
            inside'
    done
}

promises() {
    flags | sed 's/^ //' | sort -u >flags.txt
    events >events.txt
    metrics >metrics.txt
    dependencies >dependencies.txt
    examples >examples.txt
}

# The part `stores` needs the program that `fences` builds.
[ $# -gt 0 ] || set -- members users checkpoints files table fences stores service application promises
for part in "$@"; do "$part"; done
