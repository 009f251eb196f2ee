#!/bin/sh
# get-etcd-clients.sh DIR: brings clients of etcd for the tests that use them as their users do. DIR/etcd-node has etcd3
# from npm. DIR/etcd-go has etcd's own client for Go with a compiler, from Debian's trixie. Debian's present release has
# the one for Python, so ./test all installs it. What is there already is kept.
set -eu
. "$(dirname -- "$0")/unpack.sh"

begin_unpacking "$@"
if [ ! -d "$folder/etcd-node" ] && has npm; then
    npm install --no-fund --no-audit --ignore-scripts --prefix "$work/etcd-node" etcd3@1.1.2
    mkdir "$work/etcd-node/bin"
    cat >"$work/etcd-node/bin/etcd-node" <<'NODE'
#!/bin/sh
# etcd-node SOURCE [ARGUMENT...]: runs a program that uses the client.
NODE_PATH=$(dirname -- "$(dirname -- "$(readlink -f -- "$0")")")/node_modules exec node "$@"
NODE
    chmod +x "$work/etcd-node/bin/etcd-node"
    keep etcd-node
fi

if [ ! -d "$folder/etcd-go" ] && has apt-get; then
    # Only what the client is compiled from; the package itself depends on two hundred others.
    from_debian trixie golang-1.24-go golang-1.24-src golang-etcd-server-dev golang-github-coreos-go-semver-dev \
        golang-github-coreos-go-systemd-dev golang-github-gogo-protobuf-dev golang-github-golang-protobuf-1-5-dev \
        golang-go.uber-atomic-dev golang-go.uber-multierr-dev golang-go.uber-zap-dev golang-golang-x-net-dev \
        golang-golang-x-sys-dev golang-golang-x-text-dev golang-google-genproto-dev golang-google-grpc-dev \
        golang-google-protobuf-dev
    mv "$work/unpacked" "$work/etcd-go"
    mkdir "$work/etcd-go/bin"
    # The packages are sources in the layout from before Go's modules.
    cat >"$work/etcd-go/bin/etcd-go" <<'GO'
#!/bin/sh
# etcd-go SOURCE PROGRAM: compiles a program that uses etcd's client.
set -eu
root=$(dirname -- "$(dirname -- "$(readlink -f -- "$0")")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Go finds packages with a version in their names only for a module.
mkdir -p "$work/src/program"
cp "$1" "$work/src/program/main.go"
echo "module program" >"$work/src/program/go.mod"
export GOROOT="$root/usr/lib/go-1.24" GOPATH="$work:$root/usr/share/gocode" GOCACHE="$root/cache" GOENV=off
export GO111MODULE=off GOFLAGS=-trimpath GOTOOLCHAIN=local GOPROXY=off CGO_ENABLED=0 GOGC=400
# These programs run for a moment, so optimization and debugging information would only prolong the build.
"$GOROOT/bin/go" build -gcflags="all=-N -l -dwarf=false" -ldflags=-w -o "$2" program
GO
    chmod +x "$work/etcd-go/bin/etcd-go"
    keep etcd-go
fi

# Compiled once, the client serves all programs. Go forgets what nobody has used for five days.
[ -d "$folder/etcd-go" ] || exit 0
cat >"$work/warm.go" <<'GO'
package main

import _ "go.etcd.io/etcd/client/v3/concurrency"

func main() {}
GO
"$folder/etcd-go/bin/etcd-go" "$work/warm.go" "$work/warm"
