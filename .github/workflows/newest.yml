name: Newest EF Core and drivers

on:
  schedule:
    - cron: "43 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  newest:
    uses: ./.github/workflows/servers.yml
    with:
      command: tools/newest.sh
