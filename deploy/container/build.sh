#!/bin/sh
# build.sh PROGRAM [IMAGE]: makes the container image IMAGE, by default `tenure`, with Debian's buildah and without a
# daemon. PROGRAM is the command `tenure` as one file of native code; docs/cli/deploy.md shows how to make it. The image
# contains only this file, the libraries that it loads and the time zones: no shell and no package. It runs as user
# 65532, who may write to the volume /data. `serve` keeps an hour of history, or less if it would fill the quota.
set -eu

[ $# -ge 1 ] && [ $# -le 2 ] || { echo "Usage: build.sh PROGRAM [IMAGE]" >&2 && exit 2; }
[ -x "$1" ] || { echo "build.sh: '$1' is not an executable file" >&2 && exit 2; }
command -v buildah >/dev/null || { echo "build.sh: buildah is missing; install the package buildah" >&2 && exit 1; }
[ -d /usr/share/zoneinfo ] || { echo "build.sh: the time zones are missing; install the package tzdata" >&2 && exit 1; }
program=$1
image=${2:-tenure}

# The program loads OpenSSL by name when it first needs it, for TLS or a hash. So it does not list OpenSSL itself.
libraries() {
    { ldd "$program" && ldconfig -p | grep -E '^\s*lib(ssl|crypto)\.so\.3 '; } | grep -o '/[^ ]*'
}

files=$(mktemp -d)
container=
trap 'rm -rf "$files"; [ -z "$container" ] || buildah rm "$container" >/dev/null' EXIT

chmod 755 "$files"
mkdir -p "$files/usr/bin" "$files/etc/ssl/certs" "$files/usr/share"
cp "$program" "$files/usr/bin/tenure"
for library in $(libraries); do
    mkdir -p "$files$(dirname "$library")"
    cp -L "$library" "$files$library"
done
cp -L /etc/ssl/certs/ca-certificates.crt "$files/etc/ssl/certs/"
# For `tenure run --time-zone`. The folder `right` has the same zones with leap seconds.
cp -R /usr/share/zoneinfo "$files/usr/share/"
rm -rf "$files/usr/share/zoneinfo/right" "$files/usr/share/zoneinfo/localtime"
echo "tenure:x:65532:65532::/data:/usr/bin/tenure" >"$files/etc/passwd"
echo "hosts: files dns" >"$files/etc/nsswitch.conf"

container=$(buildah from scratch)
buildah copy --quiet "$container" "$files" / >/dev/null
mkdir "$files/empty"
# A new volume gets the owner of this folder.
buildah copy --quiet --chown 65532:65532 "$container" "$files/empty" /data >/dev/null
buildah config --user 65532:65532 --workingdir /data --volume /data --port 2379 --port 2380 \
    --env HOME=/data --env PATH=/usr/bin --env SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt \
    --env ETCD_AUTO_COMPACTION_RETENTION=1h --env ETCD_AUTO_COMPACTION_BY_SIZE=true \
    --entrypoint '["/usr/bin/tenure"]' "$container"
buildah commit --quiet "$container" "$image" >/dev/null
echo "Made the image $image."
