#!/bin/sh
# get-servers.sh DIR: brings the servers that make.py needs and that Debian's present release does not have: etcd 3.5 of
# trixie (DIR/etcd/bin), Consul 1.8 of bullseye (DIR/consul/bin), and of conda-forge Kubernetes 1.34 (DIR/kubernetes/bin),
# Nomad and Vault (DIR/NAME/bin). What is there already is kept.
# It also builds Tenure's command (DIR/tenure) and two samples (DIR/samples) from this source tree, each time.
set -eu
root=$(dirname -- "$(readlink -f -- "$0")")/../..
. "$root/tools/servers/unpack.sh"

begin_unpacking "$@"
if [ ! -d "$folder/etcd" ]; then
    from_debian trixie etcd-server etcd-client
    mv "$work/unpacked/usr" "$work/etcd"
    keep etcd
fi
if [ ! -d "$folder/kubernetes" ]; then
    has micromamba || exit 1
    from_conda kubernetes-server=1.34 kubernetes-client=1.34
    mkdir -p "$work/kubernetes/bin"
    for program in kube-apiserver kube-controller-manager kube-scheduler kubectl; do
        mv "$work/environment/bin/$program" "$work/kubernetes/bin/"
    done
    keep kubernetes
fi
for program in nomad vault; do
    [ ! -d "$folder/$program" ] || continue
    has micromamba || exit 1
    rm -rf "$work/environment"
    from_conda "$program"
    keep_program "$program"
done
"$root/tools/servers/get-consul.sh" "$folder"

for project in src/Tenure.Cli samples/SingleWriterLog samples/FencedApi; do
    target=$folder/tenure
    [ "$project" = src/Tenure.Cli ] || target=$folder/samples
    dotnet publish "$root/$project" --configuration Release --disable-build-servers --verbosity quiet --output "$target" \
        -p:DebugType=none
done
