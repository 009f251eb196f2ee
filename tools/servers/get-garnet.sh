#!/bin/sh
# get-garnet.sh DIR: brings Garnet from NuGet, to DIR/garnet-server/bin/garnet-server. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -d "$folder/garnet-server" ] || exit 0
dotnet tool install garnet-server --version 2.2.16 --allow-roll-forward --tool-path "$work/garnet-server/bin"
find "$work" -name '*.nupkg' -delete
keep garnet-server
