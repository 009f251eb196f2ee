#!/bin/sh
# get-etcd.sh DIR: unpacks etcd and etcdctl 3.5 to DIR/NAME-3.5/bin/NAME-3.5, beside the 3.4 of this Debian. They are those
# of Debian's next release, and need nothing else from there. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -x "$folder/etcdctl-3.5/bin/etcdctl-3.5" ] || exit 0
from_debian trixie etcd-server etcd-client
for program in etcd etcdctl; do
    mkdir -p "$work/$program-3.5/bin"
    mv "$work/unpacked/usr/bin/$program" "$work/$program-3.5/bin/$program-3.5"
    keep "$program-3.5"
done
