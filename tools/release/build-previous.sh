#!/bin/sh
# Builds the release in tests/Released/upgrade-from, and compiles tests/Tenure.PreviousRelease against it. It leaves them in
# artifacts/releases, as COMMIT and COMMIT.programs.
set -eu

root=$(readlink -f -- "$(dirname -- "$(readlink -f -- "$0")")/../..")
. "$root/tools/build.sh"
cd "$root"
commit=$(cat tests/Released/upgrade-from)
tools/release/get-release.sh "$commit" artifacts/releases

# If the build fails, the tests must not find the programs of an earlier one.
programs=artifacts/releases/$commit.programs
rm -rf "$programs"
compiler_settings dotnet build tests/Tenure.PreviousRelease --configuration Release --output "$programs" -nodeReuse:false \
    --verbosity quiet -p:ReleaseFolder="$root/artifacts/releases/$commit" </dev/null
