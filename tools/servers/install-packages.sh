#!/bin/sh
# install-packages.sh PACKAGE:PROGRAM...: installs the Debian packages whose programs are missing, where that is
# permitted. Elsewhere the tests that need them are skipped, or fail in CI, and say why.
set -eu

missing=
for pair in "$@"; do
    program=${pair#*:}
    case $program in
        /*) [ -e "$program" ] ;;
        *) command -v "$program" >/dev/null ;;
    esac || missing="$missing ${pair%%:*}"
done
[ -n "$missing" ] || exit 0

if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "Not installed:$missing. Tests that need them are skipped; as root on Debian, ./test installs them." >&2
    exit 0
fi
echo "Installing$missing"

# A server's package starts a service by itself, and the tests start their own servers. This is Debian's switch for it;
# where somebody has set it already, theirs decides.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    trap 'exit 1' HUP INT TERM
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
fi

export DEBIAN_FRONTEND=noninteractive
# shellcheck disable=SC2086 # The list is meant to be split.
output=$({ apt-get update -q && apt-get install -q -y --no-install-recommends $missing; } </dev/null 2>&1) ||
    printf '%s\nCould not install%s; going on without.\n' "$output" "$missing" >&2
