using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Testing;

namespace Tenure.Analyzers.Tests;

/// <summary>TEN0001 is silent for the contexts and connections that a registration may fence.</summary>
public sealed class FencedContextTests
{
    private const string Usings = """
        global using Dapper;
        global using Microsoft.EntityFrameworkCore;
        global using Microsoft.Extensions.DependencyInjection;
        """;

    private const string Model = """
        public class Shop : DbContext
        {
            public DbSet<Order> Orders => Set<Order>();
        }

        public class Archive : DbContext;

        public class Order;
        """;

    private const string Registration = """
        public static class Setup
        {
            public static void Add(IServiceCollection services) => services.AddLeaderElection("orders").FenceDbContext<Shop>();
        }
        """;

    private const string Main = "Console.WriteLine();";

    [Fact]
    public Task Every_context_may_be_in_a_fenced_database() =>
        Test(OutputKind.ConsoleApplication, Main, Model, Registration, Worker("await archive.SaveChangesAsync(lost);")).RunAsync();

    [Fact]
    public Task Only_the_writes_of_the_containers_contexts_are_fenced() =>
        Test(OutputKind.DynamicallyLinkedLibrary, Model, Registration, Worker("""
        await shop.SaveChangesAsync(lost);
        await shop.Orders.Where(order => true).ExecuteDeleteAsync(lost);
        IQueryable<Order> all = shop.Orders;
        await all.ExecuteDeleteAsync(lost);
        await shop.Database.ExecuteSqlAsync($"DELETE FROM orders", lost);
        await [|new Shop().SaveChangesAsync(lost)|];
        await shop.Database.GetDbConnection().ExecuteAsync("DELETE FROM orders");
        var own = shop.Database.GetDbConnection();
        await own.ExecuteAsync("DELETE FROM orders");
        await shop.Database.ExecuteFencedAsync(async _ =>
        {
            await shop.SaveChangesAsync(lost);
            await shop.Database.GetDbConnection().ExecuteAsync("DELETE FROM orders");
            await archive.Database.GetDbConnection().ExecuteAsync("DELETE FROM orders");
            await [|other.ExecuteAsync("DELETE FROM orders")|];
            [|File.Delete("orders.csv")|];
        });
        """)).RunAsync();

    [Fact]
    public Task A_fenced_transaction_shows_that_a_context_is_registered() => Test(OutputKind.ConsoleApplication, Main, Model, Worker("""
        await shop.Database.ExecuteFencedAsync(token => shop.Orders.ExecuteDeleteAsync(token), lost);
        await shop.SaveChangesAsync(lost);
        """)).RunAsync();

    [Fact]
    public Task A_host_that_has_the_package_and_no_registration_is_not_fenced() =>
        Test(OutputKind.ConsoleApplication, Main, Model, Worker("await [|shop.SaveChangesAsync(lost)|];")).RunAsync();

    [Fact]
    public Task The_context_of_a_library_may_be_registered_by_its_host() =>
        Test(OutputKind.DynamicallyLinkedLibrary, Model, Worker("await shop.SaveChangesAsync(lost);")).RunAsync();

    [Fact]
    public Task The_context_of_a_host_may_be_registered_by_a_library()
    {
        LeaderCodeTest<EmptyCodeFixProvider> test = Test(OutputKind.ConsoleApplication, Main, Worker("await shop.SaveChangesAsync(lost);"));
        ProjectState library = test.TestState.AdditionalProjects["Infrastructure"];
        library.AdditionalReferences.AddRange(test.TestState.AdditionalReferences);
        foreach (string source in (string[])[Usings, "global using Tenure;", Model, Registration]) library.Sources.Add(source);
        test.TestState.AdditionalProjectReferences.Add("Infrastructure");
        return test.RunAsync();
    }

    [Fact]
    public Task AddTenure_fences_the_contexts_and_the_connections_of_the_container() =>
        Test(OutputKind.ConsoleApplication, Main, Model, """
        static class Setup
        {
            static void Add(IServiceCollection services) => services.AddTenure<Shop>("shop")
                .MigrateAtStartup()
                .RunWhileLeader<Relay>("outbox")
                .RunWhileLeader<Shop>("once", (shop, token) => shop.SaveChangesAsync(token))
                .AddJob<Shop>("plain", "@daily", (shop, tick, token) => shop.Orders.ExecuteDeleteAsync(token))
                .AddAtomicJob<Shop>("atomic", "@daily", (shop, token) => shop.Orders.ExecuteDeleteAsync(token))
                .RunForEachTenant<Shop>("imports", (shop, tenant, token) => shop.SaveChangesAsync(token))
                .AddFilter((run, next) => next(run))
                .ConfigureElections(election => election.UseInMemory());
        }

        class Relay(Archive archive, System.Data.IDbConnection connection, System.Data.Common.DbDataSource source)
            : Microsoft.Extensions.Hosting.BackgroundService
        {
            protected override async Task ExecuteAsync(CancellationToken stoppingToken)
            {
                await archive.SaveChangesAsync(stoppingToken);
                await connection.ExecuteAsync("DELETE FROM orders");
                await using var command = source.CreateCommand("DELETE FROM orders");
                await command.ExecuteNonQueryAsync(stoppingToken);
                using System.Data.Common.DbConnection own = new Microsoft.Data.Sqlite.SqliteConnection();
                await [|own.ExecuteAsync("DELETE FROM orders")|];
            }
        }
        """).RunAsync();

    [Fact]
    public Task A_job_that_uses_its_token_elsewhere_still_has_fenced_connections() => Test(OutputKind.ConsoleApplication, Main, Model, """
        using System.Data.Common;

        static class Setup
        {
            static void Add(IServiceCollection services) => services.AddTenure<Shop>("shop")
                .AddJob<Report>("report", "@daily", (report, token) => report.WriteAsync(token))
                .WithFence("report", host => host.GetRequiredService<FencedDirectory>())
                .UseSchedule<Settings>("report", (settings, token) => settings.ReadAsync(token))
                .UseTenantSchedules<Settings>("report", (settings, token) => settings.ReadAllAsync(token))
                .AddJob<IServiceProvider>("lambda", "@daily", async (scope, token) =>
                {
                    await scope.GetRequiredService<FencedDirectory>().WriteAsync("a.txt", new byte[1], Leadership.Current!.Token, token);
                    await scope.GetRequiredService<DbConnection>().ExecuteAsync("DELETE FROM orders");
                });
        }

        class Report(FencedDirectory reports, Shop shop, DbConnection connection)
        {
            public async Task WriteAsync(CancellationToken token)
            {
                await reports.WriteAsync("a.txt", new byte[1], Leadership.Current!.Token, token);
                await shop.SaveChangesAsync(token);
                await connection.ExecuteAsync("DELETE FROM orders");
                [|File.Delete("b.txt")|];
            }
        }

        class Settings(DbConnection connection)
        {
            public async Task<Schedule> ReadAsync(CancellationToken token)
            {
                await connection.ExecuteAsync("UPDATE settings SET seen = true");
                return new Schedule("@daily");
            }

            public async Task<Dictionary<string, Schedule>> ReadAllAsync(CancellationToken token) =>
                new() { ["a"] = await ReadAsync(token) };
        }
        """).RunAsync();

    [Fact]
    public Task An_application_without_a_database_fences_no_connection() => Test(OutputKind.ConsoleApplication, Main, """
        static class Setup
        {
            static void Add(IServiceCollection services) => services.AddTenure("shop")
                .RunWhileLeader<Export>("export")
                .WithFence<FencedDirectory>("export")
                .WithoutDatabase(election => election.UseInMemory());
        }

        class Export(FencedDirectory reports, System.Data.IDbConnection connection) : Microsoft.Extensions.Hosting.BackgroundService
        {
            protected override async Task ExecuteAsync(CancellationToken stoppingToken)
            {
                await reports.WriteAsync("a.txt", new byte[1], Leadership.Current!.Token, stoppingToken);
                await [|connection.ExecuteAsync("DELETE FROM orders")|];
            }
        }
        """).RunAsync();

    private static string Worker(string statements) => $$"""
        class Worker(Shop shop, Archive archive, System.Data.Common.DbConnection other) : ILeaderWork
        {
            public async Task RunAsync(Leadership leadership, CancellationToken lost)
            {
                {{statements}}
            }
        }
        """;

    private static LeaderCodeTest<EmptyCodeFixProvider> Test(OutputKind kind, params string[] sources)
    {
        LeaderCodeTest<EmptyCodeFixProvider> test = new(withEntityFramework: true);
        test.TestState.OutputKind = kind;
        foreach (string source in sources.Append(Usings)) test.TestState.Sources.Add(source);
        return test;
    }
}
