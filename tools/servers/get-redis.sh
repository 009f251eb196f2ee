#!/bin/sh
# get-redis.sh DIR: brings Redis and Valkey from conda-forge, to DIR/redis-server/bin/redis-server and
# DIR/valkey-server/bin/valkey-server. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
for server in redis-server valkey-server; do
    [ ! -d "$folder/$server" ] || continue
    has micromamba || exit 1
    from_conda "$server"
    # The server needs the environment's OpenSSL.
    mv "$work/environment" "$work/$server"
    keep "$server"
done
