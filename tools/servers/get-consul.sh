#!/bin/sh
# get-consul.sh DIR: unpacks Consul 1.8.7 to DIR/consul/bin/consul. Debian had it last in bullseye, so it is taken from
# there and not installed: on a newer Debian its package would ask for others that are gone.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -x "$folder/consul/bin/consul" ] && ! command -v consul >/dev/null || exit 0
from_debian bullseye consul
mkdir -p "$work/consul/bin"
mv "$work/unpacked/usr/bin/consul" "$work/consul/bin/consul"
keep consul
