#!/bin/sh
# get-kubernetes.sh DIR: brings Kubernetes 1.34 from conda-forge: DIR/kube-apiserver/bin/kube-apiserver, and in the same
# way kube-scheduler and kubectl. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
[ ! -d "$folder/kube-apiserver" ] || exit 0
has micromamba || exit 1
from_conda kubernetes-server=1.34 kubernetes-client=1.34
# The API server comes last, because it shows that all are there.
for program in kubectl kube-scheduler kube-apiserver; do keep_program "$program"; done
