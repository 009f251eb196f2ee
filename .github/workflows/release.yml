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

  # The last job compiles for linux-x64 itself. Native code needs the glibc of its build machine or a later one, so both
  # jobs use the oldest Ubuntu.
  native:
    name: The command for ${{ matrix.runtime }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      matrix:
        include:
          - { runtime: linux-arm64, os: ubuntu-22.04-arm }
          - { runtime: osx-arm64, os: macos-latest }
          - { runtime: osx-x64, os: macos-15-intel }
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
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
    needs: [tests, native]
    runs-on: ubuntu-22.04
    timeout-minutes: 60
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - uses: actions/download-artifact@v4
        with:
          pattern: command-*
          merge-multiple: true
          path: artifacts/packages
      - run: ./release nuget.org
        env:
          NUGET_API_KEY: ${{ secrets.NUGET_API_KEY }}
      - name: Attach the archives and the checksums to the tag
        run: >-
          gh release create "$GITHUB_REF_NAME" artifacts/packages/* --verify-tag --title "Tenure ${GITHUB_REF_NAME#v}"
          --prerelease=${{ contains(github.ref_name, '-') }}
          --notes "See [the changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
        env:
          GH_TOKEN: ${{ github.token }}
