name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  tests:
    uses: ./.github/workflows/servers.yml
    with:
      command: .ci/run all

  # Ordinary builds skip the audit, so that a new advisory cannot break an old commit. Its warnings are errors.
  audit:
    name: Known vulnerabilities
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - run: dotnet restore src/Packages.slnx -p:NuGetAudit=true -p:NuGetAuditMode=all -p:NuGetAuditLevel=low

  # The job `publish` compiles for linux-x64 itself. Native code needs the glibc that it was linked with or a later one,
  # so both jobs use a container of Ubuntu 22.04, which is older than the runners.
  native:
    name: The command for ${{ matrix.runtime }}
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    strategy:
      matrix:
        include:
          - { runtime: linux-arm64, os: ubuntu-24.04-arm, container: "buildpack-deps:jammy" }
          - { runtime: osx-arm64, os: macos-latest }
          - { runtime: osx-x64, os: macos-15-intel }
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - name: Let git read a work tree of another user
        if: matrix.container
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ./release
      - run: artifacts/native/${{ matrix.runtime }}/publish/Tenure.Cli/*/tenure --version
      - uses: actions/upload-artifact@v4
        with:
          name: command-${{ matrix.runtime }}
          if-no-files-found: error
          path: |
            artifacts/packages/Tenure.Cli.${{ matrix.runtime }}.*.nupkg
            artifacts/packages/tenure-*-${{ matrix.runtime }}.tar.gz

  publish:
    name: Publish
    needs: [tests, audit, native]
    runs-on: ubuntu-latest
    container: buildpack-deps:jammy
    # The gallery's temporary key is valid for one hour.
    timeout-minutes: 60
    environment: release
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: actions/download-artifact@v4
        with:
          pattern: command-*
          merge-multiple: true
          path: artifacts/packages
      - name: Let git read a work tree of another user
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: NuGet/login@v1
        id: login
        with:
          user: ${{ secrets.NUGET_USER }}
      - run: ./release nuget.org
        env:
          NUGET_API_KEY: ${{ steps.login.outputs.NUGET_API_KEY }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          if-no-files-found: error
          path: artifacts/packages

  # The container has no `gh`.
  attach:
    name: Release on GitHub
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: artifacts/packages
      - name: Attach the archives and the checksums to the tag
        run: >-
          gh release create "$GITHUB_REF_NAME" artifacts/packages/* --verify-tag --title "Tenure ${GITHUB_REF_NAME#v}"
          --prerelease=${{ contains(github.ref_name, '-') }}
          --notes "See [the changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
