name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  quick:
    name: Quick tests and packages (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - run: dotnet pack src/Libraries.slnf -c Release -o artifacts/packages
      - run: dotnet pack
      - if: runner.os == 'Windows'
        run: dotnet test tests/Quick.slnf -c Release -s tests/quick.runsettings
      - if: runner.os != 'Windows'
        run: ./test quick
      # On Linux, the next job runs these scripts.
      - if: runner.os == 'macOS'
        run: |
          ./tenure --version
          ./pack
          artifacts/native/osx-*/publish/Tenure.Cli/*/tenure --version

  all:
    uses: ./.github/workflows/servers.yml
    with:
      command: .ci/run all
