# The SDK is not listed: global.json names the lowest one that builds Tenure, and the workflows install the newest 10.0.
version: 2
updates:
  # Dependabot edits `Version` in Directory.Packages.props, and does not know `Lowest`.
  - package-ecosystem: nuget
    directory: /
    schedule:
      interval: monthly
    exclude-paths:
      # It tests the previous major version of each driver.
      - tests/Tenure.Sql.PreviousDrivers/**
      # It is compiled against the oldest compiler that must load it.
      - src/Tenure.Analyzers/**
    ignore:
      # Later versions need a commercial license.
      - dependency-name: MediatR
        versions: [">= 13"]
      # Their major version follows that of .NET.
      - dependency-name: Microsoft.EntityFrameworkCore.*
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
