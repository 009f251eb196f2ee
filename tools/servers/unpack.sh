# Sourced by tools/servers/get-*.sh, which bring programs that the tests need and Debian's present release does not have.

# begin_unpacking DIR: sets `folder`, where the programs go, and `work`, a folder inside it that vanishes at the end.
# Whoever was interrupted has left half of it. So a program takes its name last, and in one step: see `keep`.
begin_unpacking() {
    [ $# -eq 1 ] || { echo "Usage: $(basename -- "$0") DIR" >&2 && exit 2; }
    mkdir -p "$1"
    folder=$(readlink -f -- "$1")
    work=$(mktemp -d "$folder/unpacking.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    trap 'exit 1' INT TERM
}

# has TOOL: says so if it is missing.
has() {
    command -v "$1" >/dev/null || { echo "$1 is not installed; going on without what it brings." >&2 && return 1; }
}

# from_conda PACKAGE...: unpacks packages of conda-forge into $work/environment.
from_conda() {
    micromamba create --yes --quiet --prefix "$work/environment" --channel conda-forge "$@"
}

# from_debian SUITE PACKAGE...: unpacks packages of another release of Debian into $work/unpacked. They come from the archive
# that this machine uses, by package lists of their own; the machine's are left as they are. The variable
# `architecture` selects another one than the machine's.
from_debian() {
    suite=$1
    shift
    # Asked for addresses only, apt fetches nothing, and it knows them also where it has no package lists yet.
    archive=$(apt-get --print-uris update | sed -n "s#^'\(.*\)/dists/bookworm/InRelease'.*#\1#p" | head -n 1)
    [ -n "$archive" ] || { echo "$(basename -- "$0"): apt's sources name no archive of bookworm" >&2 && exit 1; }

    mkdir -p "$work/lists/partial" "$work/cache/archives/partial" "$work/packages"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive $suite main" >"$work/sources.list"
    cat >"$work/apt.conf" <<CONF
Dir::Etc::sourcelist "$work/sources.list";
Dir::Etc::sourceparts "-";
Dir::State::lists "$work/lists";
Dir::Cache "$work/cache";
Acquire::Languages "none";
APT::Sandbox::User "root";
CONF
    [ -z "${architecture-}" ] || cat >>"$work/apt.conf" <<CONF
APT::Architecture "$architecture";
APT::Architectures { "$architecture"; };
Dir::State::status "/dev/null";
CONF
    (
        export APT_CONFIG="$work/apt.conf"
        apt-get -q -o Acquire::GzipIndexes=false update
        cd "$work/packages"
        # In one call, because each reads the lists of packages again.
        printf "%s/$suite\n" "$@" | xargs apt-get -q download
        for package in *.deb; do dpkg-deb --extract "$package" "$work/unpacked"; done
    )
}

# keep NAME: moves $work/NAME to its place.
keep() {
    rm -rf "${folder:?}/$1"
    mv "$work/$1" "$folder/$1"
}

# keep_program NAME: moves one program of $work/environment to its place, which is NAME/bin/NAME.
keep_program() {
    mkdir -p "$work/$1/bin"
    mv "$work/environment/bin/$1" "$work/$1/bin/$1"
    keep "$1"
}
