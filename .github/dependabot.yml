# The SDK is not listed: global.json names the lowest one that builds Tenure, and the workflows install the newest 10.0.
version: 2
updates:
  # Dependabot edits `Version` in Directory.Packages.props, and does not know `Lowest`.
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    ignore:
      # Later versions need a commercial license.
      - dependency-name: MediatR
        versions: [">= 13"]
      # The analyzers are compiled against the oldest compiler that must load them.
      - dependency-name: Microsoft.CodeAnalysis.*
      # tests/Tenure.Sql.PreviousDrivers must stay a major version behind. newest.yml tests the next one.
      - dependency-name: Npgsql
        update-types: ["version-update:semver-major"]
      - dependency-name: MySqlConnector
        update-types: ["version-update:semver-major"]
      - dependency-name: Microsoft.Data.Sqlite*
        update-types: ["version-update:semver-major"]
      # Their major version follows that of .NET.
      - dependency-name: "*EntityFrameworkCore*"
        update-types: ["version-update:semver-major"]
      - dependency-name: Microsoft.AspNetCore.*
        update-types: ["version-update:semver-major"]
      - dependency-name: Microsoft.Extensions.*
        update-types: ["version-update:semver-major"]
    # A major version that breaks the build must not hold back the other updates.
    groups:
      minor:
        update-types: [minor, patch]
      major:
        update-types: [major]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
