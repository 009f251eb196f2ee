name: Tests with real servers

on:
  workflow_call:
    inputs:
      command:
        description: The command that runs the tests
        type: string
        required: true
      minutes:
        type: number
        default: 90

permissions:
  contents: read

jobs:
  all:
    name: All tests
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.minutes }}
    container:
      # The tests install Debian 12's servers, and this image adds git, gcc and npm to it. Some tests mount file
      # systems, create network namespaces or keep a server's data in /dev/shm.
      image: node:26-bookworm
      options: --privileged --init --shm-size 4g
    services:
      sqlserver:
        image: mcr.microsoft.com/mssql/server:2022-latest
        env:
          ACCEPT_EULA: Y
          # No secret: only this job can reach the server.
          MSSQL_SA_PASSWORD: Only-for-this-job-1
        options: >-
          --health-cmd "/opt/mssql-tools18/bin/sqlcmd -C -U sa -P Only-for-this-job-1 -Q 'SELECT 1'"
          --health-interval 5s --health-timeout 10s --health-retries 30
    env:
      TENURE_SQLSERVER: Server=sqlserver;User ID=sa;Password=Only-for-this-job-1;TrustServerCertificate=true
    steps:
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the previous release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: mamba-org/setup-micromamba@v2
      # The clone belongs to the runner's user, and the tests run as root, some with a home directory of their own.
      - run: git config --system safe.directory '*'
      - run: ${{ inputs.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-results
          path: |
            artifacts/tests
            artifacts/*.log
