using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations.Schema;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Tenure.EntityFrameworkCore.Tests.Application;

/// <summary>A second context without migrations.</summary>
public sealed class Notes(DbContextOptions<Notes> options) : TestContext(options)
{
    public DbSet<Note> All => Set<Note>();
}

[Table("notes")]
public sealed class Note
{
    public int Id { get; set; }
}

/// <summary>A context with a migration.</summary>
public sealed class Stock(DbContextOptions<Stock> options) : TestContext(options);

[DbContext(typeof(Stock))]
[Migration("1_Shelves")]
public sealed class Shelves : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("CREATE TABLE shelves (id int)");
}

/// <summary>The class of a job or a step, which no test registers.</summary>
public sealed class Clerk(Shop shop)
{
    public Task WriteAsync(string text) => shop.AddOrderAsync(text);
}

/// <summary>A class without dependencies, for work that only needs its lambda.</summary>
public sealed class Idle;

public sealed class CurrentTenant
{
    public string? Id { get; set; }
}

/// <summary>What the works of a test's replicas have done.</summary>
internal sealed class Calls
{
    private readonly ConcurrentQueue<string> _texts = [];

    public string[] All => [.. _texts];

    public Task Add(string text)
    {
        _texts.Enqueue(text);
        return Task.CompletedTask;
    }

    public Task WaitForAsync(string text) => Eventually.IsTrueAsync($"there is a call '{text}'", () => _texts.Contains(text));
}
