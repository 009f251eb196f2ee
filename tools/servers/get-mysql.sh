#!/bin/sh
# get-mysql.sh DIR: brings MySQL, which Debian does not have, to DIR/mysql-server/bin: mysql-server, mysql and mysqldump.
# They come from conda-forge. What is there already is kept, if it has all three.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -x "$folder/mysql-server/bin/mysqldump" ] || exit 0
has micromamba || exit 1
from_conda mysql-server mysql-client
# On Debian, `mysqld` is another name of MariaDB.
ln -s mysqld "$work/environment/bin/mysql-server"
mv "$work/environment" "$work/mysql-server"
keep mysql-server
