using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>The ways to provision a fence that docs/reference/fences.md lists for EF Core.</summary>
public sealed class ManualTests
{
    [Fact]
    public async Task The_migration_creates_the_fence()
    {
        await using MigratedContext context = new();
        await context.Database.OpenConnectionAsync();

        await context.Database.MigrateAsync();

        (await new SqlFence("outbox").GetStatusAsync(context.Database.GetDbConnection())).Highest.ShouldBeNull();
    }

    [Fact]
    public async Task An_application_without_migrations_creates_the_fence()
    {
        await using MigratedContext context = new();
        await context.Database.OpenConnectionAsync();

        await context.Database.EnsureCreatedAsync();
        await context.Database.CreateFenceAsync("outbox");

        (await new SqlFence("outbox").GetStatusAsync(context.Database.GetDbConnection())).Highest.ShouldBeNull();
    }

    private sealed class MigratedContext() : TestContext(new DbContextOptionsBuilder().UseSqlite("Data Source=:memory:").Options);

    [DbContext(typeof(MigratedContext))]
    [Migration("20260101000000_AddFence")]
    private sealed class AddFence : Migration
    {
        protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.CreateFence("outbox");
    }
}
