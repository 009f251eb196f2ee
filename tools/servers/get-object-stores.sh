#!/bin/sh
# get-object-stores.sh DIR: brings the servers that the tests of fenced objects use. DIR/azurite-blob/bin/azurite-blob
# is Microsoft's emulator of Azure Blob Storage, from npm. DIR/minio/bin/minio is MinIO, which has the API of S3, from
# conda-forge. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
if [ ! -d "$folder/azurite-blob" ] && has npm; then
    # Later versions need Node.js 22.
    npm install --global --no-fund --no-audit --prefix "$work/azurite-blob" azurite@3.35.0
    keep azurite-blob
fi
if [ ! -d "$folder/minio" ] && has micromamba; then
    from_conda minio-server
    keep_program minio
fi
