# Sourced by ./tenure, ./test and ./pack, which set `root`: finds the .NET SDK and builds with it. These scripts also
# run on macOS, so they use no command or option that only Linux has.

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

require_sdk() {
    if ! dotnet --list-sdks 2>/dev/null | grep -q '^11\.'; then
        echo "This needs the .NET 11 SDK: install the package dotnet-sdk-11.0, or see https://dot.net/download" >&2
        exit 1
    fi
}

# publish_command: the command `tenure`, compiled ahead of time for this machine, because a member must be fast in its
# first second and a command in its first tenth. It is built in a folder of its own, or each of the two builds would
# undo the other's restore.
command_assembly=$root/artifacts/command/publish/Tenure.Cli/release/tenure.dll
publish_command() {
    dotnet_once "publish src/Tenure.Cli/Tenure.Cli.csproj --use-current-runtime --self-contained false
        -p:PublishReadyToRun=true
        --artifacts-path artifacts/command" "$root/artifacts/command.built" "$root/src"
}

# native_command RID: the file to which `./pack` compiles the command as native code. RID is like linux-x64 or
# osx-arm64.
native_command() {
    echo "$root/artifacts/native/$1/publish/Tenure.Cli/release_$1/tenure"
}

# Each commit that changes the packages gives them a new version. NuGet never looks again at a version that it has
# installed, so it would not notice a change. Uncommitted changes already have the version of the next commit, so that
# committing them compiles nothing again. Without git, all packages have version 0.1.0. ./release sets the version of
# its tag, and ./test keeps the one that it began with.
package_version() {
    [ -z "${TENURE_RELEASE-}" ] || { echo "$TENURE_RELEASE" && return; }
    [ -z "${TENURE_TESTED_VERSION-}" ] || { echo "$TENURE_TESTED_VERSION" && return; }
    set -- pack src templates docs/guide Directory.Build.props Directory.Packages.props
    commits=$(git -C "$root" rev-list --count HEAD -- "$@" 2>/dev/null || echo 0)
    [ -z "$(git -C "$root" --no-optional-locks status --porcelain -- "$@" 2>/dev/null)" ] || commits=$((commits + 1))
    echo "0.1.$commits"
}

# The RID of this machine.
own_runtime=$(uname -s | sed 's/Linux/linux/; s/Darwin/osx/')-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')

# with_default_signals COMMAND...: a background job ignores Ctrl-C, and so would the processes to which tests send
# signals. Only GNU's env can undo that. Elsewhere, an interrupted job runs to its end.
with_default_signals() { $(default_signals) "$@"; }
default_signals() { ! env --default-signal=INT true 2>/dev/null || echo env --default-signal=HUP,INT,QUIT; }

# with_lock FILE COMMAND...: runs a command while no other script holds this lock. macOS has no flock, so the lock is a
# file with its owner's process id, and the lock of a process that has exited is taken over.
with_lock() (
    lock=$1
    shift
    announced=
    until (set -C && echo $$ >"$lock") 2>/dev/null; do
        [ -w "$(dirname -- "$lock")" ] || { echo "Cannot write $lock." >&2 && exit 1; }
        owner=$(cat "$lock" 2>/dev/null) || owner=
        if [ -n "$owner" ] && { [ "$owner" = $$ ] || ! kill -0 "$owner" 2>/dev/null; }; then
            # The owner may have released it just before it exited, and another process may hold it by now.
            [ "$(cat "$lock" 2>/dev/null)" != "$owner" ] || rm -f "$lock" || exit 1
        else
            [ -n "$announced" ] || echo "Waiting for the build of process $owner. If there is none, delete $lock." >&2
            announced=yes
            sleep 1
        fi
    done
    trap 'rm -f "$lock"' EXIT
    trap 'exit 1' HUP INT TERM
    "$@"
)

# dotnet_once COMMAND STAMP FOLDER...: runs a command of the SDK in the root, in Release, unless the stamp shows that
# nothing in these folders has changed since the last time. If the same build already runs, it waits for that build and
# uses the result. It reports on standard error that it builds, and the compiler's output only after a failure.
dotnet_once() {
    mkdir -p "$(dirname "$2")"
    with_lock "$2.pid" build_if_stale "$@"
}

build_if_stale() {
    command=$1
    shift
    cd "$root"
    ! is_built "$@" || return 0
    # The stamp holds the time at which the build began, so that an edit made meanwhile is not lost.
    touch "$1.new"
    echo "Building; the first time takes some minutes." >&2
    # One compiler serves all projects, which takes a third of the time. It stays for ten minutes, so it must not
    # inherit our output. MSBuild's own processes end at once.
    # shellcheck disable=SC2086 # The command is meant to be split.
    compiler_settings dotnet $command --configuration Release -nodeReuse:false -p:UseSharedCompilation=true \
        --verbosity quiet >"$1.log" 2>&1 </dev/null || {
        cat "$1.log" >&2
        exit 1
    }
    mv "$1.new" "$1"
}

# compiler_settings COMMAND...: compilers allocate much and end soon. So they collect garbage seldom, and their threads
# do not spin while other builds need the cores.
compiler_settings() {
    DOTNET_TieredPGO=0 DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000 \
        DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 "$@"
}

# is_built STAMP FOLDER... Folders count as files do: theirs is the time that changes when a file is deleted.
is_built() {
    stamp=$1
    shift
    [ -e "$stamp" ] || return 1
    # Samples are built in their own folders.
    [ -z "$(find "$@" "$root"/Directory.* "$root/global.json" \( -name bin -o -name obj \) -prune \
        -o -newer "$stamp" -print | head -n 1)" ]
}
