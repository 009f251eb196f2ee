#!/bin/sh
# get-mongodb.sh DIR: installs MongoDB, which Debian does not have, as DIR/mongod/bin/mongod. It comes from conda-forge.
# An existing installation is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -d "$folder/mongod" ] || exit 0
has micromamba || exit 1
from_conda mongodb
mv "$work/environment" "$work/mongod"
keep mongod
