#!/bin/sh
# newest.sh [NAME...]: runs all tests of the projects whose names contain a NAME, with the newest versions of EF Core and
# the drivers, which tests/Newest.targets lists. Without a NAME, it runs the projects that test them.
set -eu

cd "$(dirname -- "$0")/.."
is_whole=
[ $# -gt 0 ] || { is_whole=yes && set -- EntityFrameworkCore Sql Postgres Redis; }
export TENURE_NEWEST=true TENURE_EF_CORE=10

# ./test builds only if a source or its folder has changed. Neither this run nor the next may use the other's assemblies.
touch tests
trap 'touch tests' EXIT
trap 'exit 130' HUP INT TERM

for name in "$@"; do
    for project in tests/*.Tests; do
        case ${project#tests/} in *"$name"*) ;; *) continue ;; esac
        echo "${project#tests/} uses:"
        dotnet restore "$project" -nodeReuse:false --verbosity quiet
        dotnet package list --project "$project" --no-restore | awk '$3 ~ /\*/ { print "  " $2, $4 }'
    done
done

./test all "$@"
[ -n "$is_whole" ] || exit 0

# EF Core 11 has no provider for MySQL, and needs Npgsql 11, which has no multiplexing and on which Wolverine fails.
filter=$(printf '&DisplayName!~%s' Maria MySql Oracle autocommit Multiplexing Wolverine outbox_that_it_does_not_use)
TENURE_EF_CORE=11 dotnet test tests/Tenure.EntityFrameworkCore.Tests --configuration Release -p:RunAnalyzers=false \
    --settings tests/all.runsettings --filter "${filter#&}"
