#!/bin/sh
# get-platforms.sh DIR: brings what runs .NET programs of other platforms on this machine, to DIR/platforms/NAME. It has
# `dotnet`, the runtime, `apphost`, the launcher of a program, and `root`, the system's files. What is there already is
# kept.
set -eu
tools=$(readlink -f -- "$(dirname -- "$0")")
. "$tools/unpack.sh"

[ $# -ne 1 ] || set -- "$1/platforms"
begin_unpacking "$@"
libraries=/usr/lib/x86_64-linux-gnu

# runtime RID: lays out NuGet's packs of the runtime as an installation, in the version that belongs to the SDK.
runtime() {
    cat >"$work/packs.csproj" <<PROJECT
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net11.0</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup>
  <Target Name="AddPacks" BeforeTargets="CollectPackageDownloads">
    <ItemGroup>
      <PackageDownload Version="[\$(BundledNETCoreAppPackageVersion)]"
        Include="Microsoft.NETCore.App.Runtime.$1;Microsoft.AspNetCore.App.Runtime.$1;Microsoft.NETCore.App.Host.$1" />
    </ItemGroup>
  </Target>
</Project>
PROJECT
    dotnet restore "$work/packs.csproj" --verbosity quiet --packages "$work/packs" \
        -p:ImportDirectoryBuildProps=false -p:ImportDirectoryPackagesProps=false
    version=$(ls "$work/packs/microsoft.netcore.app.host.$1")
    for framework in NETCore AspNetCore; do
        pack=$(echo "microsoft.$framework.app.runtime.$1" | tr '[:upper:]' '[:lower:]')
        shared=$work/$1/dotnet/shared/Microsoft.$framework.App/$version
        mkdir -p "$shared"
        mv "$work/packs/$pack/$version/runtimes/$1"/lib/*/* "$shared"
    done
    mv "$work/packs/microsoft.netcore.app.runtime.$1/$version/runtimes/$1"/native/* "$work/$1"/dotnet/shared/Microsoft.NETCore.App/*/
    mkdir -p "$work/$1/dotnet/host/fxr/$version"
    mv "$work/$1"/dotnet/shared/*/*/*hostfxr.* "$work/$1/dotnet/host/fxr/$version"
    mv "$work/packs/microsoft.netcore.app.host.$1/$version/runtimes/$1"/native/apphost* "$work/$1/apphost"
}

# Without the overrides, Wine offers to download its own .NET Framework and browser.
windows() (
    runtime win-x64
    export WINEPREFIX="$work/win-x64/root" WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='
    unset DISPLAY
    wine winecfg -v win10
    wineserver --wait
)

arm() {
    runtime linux-arm64
    architecture=arm64 from_debian bookworm libc6 libgcc-s1 libstdc++6 libssl3
    mv "$work/unpacked" "$work/linux-arm64/root"
}

# Debian has the runtime's other libraries only for glibc. They need its loader by name, and get the adapter instead.
musl() {
    runtime linux-musl-x64
    root=$work/linux-musl-x64/root
    mkdir "$root"
    for library in libgcc_s.so.1 libstdc++.so.6 libssl.so.3 libcrypto.so.3; do cp "$libraries/$library" "$root"; done
    gcc -shared -fPIC -fno-builtin -U_FORTIFY_SOURCE -nostdlib -o "$root/ld-linux-x86-64.so.2" "$tools/glibc-on-musl.c"
}

for platform in win-x64:windows:wine linux-arm64:arm:qemu-aarch64 linux-musl-x64:musl:gcc; do
    name=${platform%%:*}
    if [ ! -d "$folder/$name" ] && has "${platform##*:}"; then
        "$(echo "$platform" | cut -d : -f 2)"
        keep "$name"
    fi
done
