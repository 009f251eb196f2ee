#!/bin/sh
# get-release.sh COMMIT DIR: builds the command `tenure` as it was at a commit of this repository, and leaves it as DIR/COMMIT/tenure.dll, with the assemblies
# of all packages beside it. What is there already is kept. It takes about a minute. A shallow clone may lack the commit: then it says so, and ends with 3.
set -eu

[ $# -eq 2 ] || { echo "Usage: get-release.sh COMMIT DIR" >&2 && exit 2; }
root=$(readlink -f -- "$(dirname -- "$(readlink -f -- "$0")")/../..")
. "$root/tools/build.sh"
commit=$1
mkdir -p "$2"
dir=$(readlink -f -- "$2")

exec 9>"$dir/$commit.lock"
flock 9
[ ! -e "$dir/$commit/Tenure.Contract.dll" ] || exit 0
if ! git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "This clone's history does not reach back to $commit." >&2
    exit 3
fi

# Whoever was interrupted has left half of it. The name is taken last, and in one step.
work=$(mktemp -d "$dir/building.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
git -C "$root" archive "$commit" | tar -x -C "$work"
cd "$work"
# The release keeps its framework, but is built by the present SDK and runs on the present runtime.
cp "$root/global.json" .
# The command, and the packages that it does not contain.
projects=$(grep -l Package.props src/*/*.csproj)
# shellcheck disable=SC2086 # The list is meant to be split.
echo "<Solution>$(printf '<Project Path="%s" />' $projects)</Solution>" >Release.slnx
# Its sources were analyzed then. The compiler stays for ten minutes, so it must not inherit our output.
compiler_settings dotnet build Release.slnx --configuration Release -maxCpuCount:1 -nodeReuse:false --verbosity quiet \
    -p:UseSharedCompilation=true -p:ShouldUnsetParentConfigurationAndPlatform=false \
    -p:RunAnalyzers=false -p:GenerateDocumentationFile=false -p:DebugType=none \
    -p:RollForward=Major -p:RestoreLockedMode=false -p:TreatWarningsAsErrors=false \
    -p:SourceRevisionId="$(git -C "$root" rev-parse "$commit")" >build.log 2>&1 9>&- </dev/null || {
    cat build.log >&2
    exit 1
}
mv artifacts/bin/Tenure.Cli/release command
for project in $(echo "$projects" | cut -d / -f 2 | grep -vx -e Tenure -e Tenure.Cli); do
    cp "artifacts/bin/$project/release/$project.dll" command
done
rm -rf "${dir:?}/$commit"
mv "$work/command" "$dir/$commit"
