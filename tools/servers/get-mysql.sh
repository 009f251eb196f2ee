#!/bin/sh
# get-mysql.sh DIR: brings MySQL, which Debian does not have, to DIR/mysql-server/bin: mysql-server, mysql and mysqldump.
# They come from conda-forge, in the version that the manual names. What is there already is kept, if it has that version.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
version=8.4
! "$folder/mysql-server/bin/mysqldump" --version 2>/dev/null | grep -q -F "Ver $version." || exit 0
has micromamba || exit 1
from_conda "mysql-server=$version" "mysql-client=$version"
# On Debian, `mysqld` is another name of MariaDB.
ln -s mysqld "$work/environment/bin/mysql-server"
mv "$work/environment" "$work/mysql-server"
keep mysql-server
