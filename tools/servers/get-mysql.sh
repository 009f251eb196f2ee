#!/bin/sh
# get-mysql.sh DIR: brings MySQL, which Debian does not have, to DIR/mysql-server/bin/mysql-server. It comes from
# conda-forge. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -d "$folder/mysql-server" ] || exit 0
has micromamba || exit 1
from_conda mysql-server
# On Debian, `mysqld` is another name of MariaDB.
ln -s mysqld "$work/environment/bin/mysql-server"
mv "$work/environment" "$work/mysql-server"
keep mysql-server
