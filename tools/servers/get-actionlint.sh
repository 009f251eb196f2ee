#!/bin/sh
# get-actionlint.sh DIR: installs actionlint, which checks GitHub Actions workflows, as DIR/actionlint/bin/actionlint.
# It comes from conda-forge. An existing installation is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -d "$folder/actionlint" ] || exit 0
has micromamba || exit 1
from_conda actionlint
keep_program actionlint
