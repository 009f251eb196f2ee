using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>Each example of the manual is a piece of a test.</summary>
public sealed class ManualTests
{
    [Theory]
    [InlineData("docs/fences/entity-framework.md")]
    [InlineData("src/Tenure.EntityFrameworkCore/README.md")]
    public void Every_example_is_code_that_a_test_runs(string page) => new ManualPage(page).ShouldHaveItsCodeIn(
        "tests/Tenure.Manual.Tests/EntityFrameworkPageTests.cs",
        "tests/Tenure.EntityFrameworkCore.Tests/ManualTests.cs",
        "tests/Tenure.EntityFrameworkCore.Tests/Effects/UnprotectedWriteTests.cs");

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
