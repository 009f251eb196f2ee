using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using Dapper;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Tenure.Benchmarks;

/// <summary>
/// Compares a service that calls <c>AddTenure</c> with the same service without it: its requests, and its start. Each has a process
/// of its own, because listeners affect a whole process. The processes take turns.
/// </summary>
internal static class Requests
{
    private const int RequestsInTurn = 100, Turns = 50, StartsForEachPair = 3, Connections = 4;
    private const string Table = "tenure_benchmark_orders";

    /// <summary>The runtime needs this time to optimize the code of all requests.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(25);

    private static readonly OrderedDictionary<string, Func<IServiceProvider, Task>> Kinds = new()
    {
        ["context, read"] = scope => ReadAsync(scope.GetRequiredService<Shop>()),
        ["context, save"] = scope => SaveAsync(scope.GetRequiredService<Shop>()),
        ["pooled context, read"] = scope => ReadAsync(scope.GetRequiredService<PooledShop>()),
        ["pooled context, save"] = scope => SaveAsync(scope.GetRequiredService<PooledShop>()),
        ["Dapper, read"] = scope => scope.GetRequiredService<DbConnection>()
            .QuerySingleAsync<Order>($"""SELECT "Id", "Total" FROM {Table} WHERE "Id" = @Id""", new { Id = 1 }),
        ["Dapper, save"] = scope => scope.GetRequiredService<DbConnection>()
            .ExecuteAsync($"""UPDATE {Table} SET "Total" = @Total WHERE "Id" = @Id""", new Order(1, Random.Shared.Next())),
    };

    public static async Task<int> RunAsync(string database, int pairs)
    {
        await using NpgsqlConnection connection = new(database);
        await connection.ExecuteAsync($"""CREATE TABLE IF NOT EXISTS {Table} AS SELECT 1 AS "Id", 0 AS "Total" """);
        // The first start creates Tenure's tables.
        await MeasureStartAsync(database, "with");
        List<(string Kind, Cost Without, Cost With)> results = [];
        for (int pair = 0; pair < pairs; pair++)
        {
            for (int start = 0; start < StartsForEachPair; start++)
                results.Add(("first query", await MeasureStartAsync(database, "without"), await MeasureStartAsync(database, "with")));
            results.AddRange(await MeasureRequestsAsync(database));
        }

        await connection.ExecuteAsync($"DROP TABLE {Table}");
        Console.WriteLine($"medians without and with Tenure, and of the turns' ratios\n{"",-22}{"µs",26}{"µs of CPU",26}{"bytes",26}");
        foreach (var kind in results.GroupBy(each => each.Kind))
        {
            Console.WriteLine($"{kind.Key,-22}{Compare(cost => cost.Time)}{Compare(cost => cost.Cpu)}{Compare(cost => cost.Bytes)}");

            string Compare(Func<Cost, double> of) => $"{Median(kind.Select(each => of(each.Without))),11:0}"
                + $"{Median(kind.Select(each => of(each.With))),9:0}{Median(kind.Select(each => of(each.With) / of(each.Without))),6:0.00}";
        }

        return 0;
    }

    /// <summary>Runs the service. It reports its first query, and then serves a turn of requests for each line of input.</summary>
    public static async Task<int> ServeAsync(string database, bool hasTenure, bool hasPool)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        builder.Services.AddDbContext<Shop>(options => options.UseNpgsql(database));
        if (hasPool) builder.Services.AddDbContextPool<PooledShop>(options => options.UseNpgsql(database));
        if (hasTenure) AddTenure(builder.Services, hasPool);
        else builder.Services.AddTransient<DbConnection>(_ => new NpgsqlConnection(database));
        using IHost host = builder.Build();
        await host.StartAsync();
        await RequestAsync(host, Kinds.GetAt(0).Value);
        Console.WriteLine(Cost.Now());
        await FillPoolAsync(database, Connections);
        while (Console.ReadLine() is { } kind)
        {
            Cost before = Cost.Now();
            for (int count = 0; count < RequestsInTurn; count++) await RequestAsync(host, Kinds[kind]);
            Console.WriteLine(Cost.Now().Since(before, RequestsInTurn));
        }

        await host.StopAsync();
        return 0;
    }

    private static void AddTenure(IServiceCollection services, bool hasPool)
    {
        services.AddTenure<Shop>("benchmark").AddAtomicJob<Shop>("orders", "0 0 1 1 *", (shop, _) => SaveAsync(shop));
        if (hasPool) services.AddTenure<PooledShop>("benchmark");
    }

    /// <summary>Npgsql uses its idle connections in turns, which is slower with more of them. So both services get equally many.</summary>
    private static async Task FillPoolAsync(string database, int count)
    {
        await using NpgsqlConnection connection = new(database);
        await connection.OpenAsync();
        if (count > 1) await FillPoolAsync(database, count - 1);
    }

    private static async Task RequestAsync(IHost host, Func<IServiceProvider, Task> request)
    {
        await using AsyncServiceScope scope = host.Services.CreateAsyncScope();
        await request(scope.ServiceProvider);
    }

    private static Task<Order> ReadAsync(DbContext context) => context.Set<Order>().AsNoTracking().FirstAsync(order => order.Id == 1);

    private static Task<int> SaveAsync(DbContext context)
    {
        context.Update(new Order(1, Random.Shared.Next()));
        return context.SaveChangesAsync();
    }

    private static async Task<Cost> MeasureStartAsync(string database, string mode)
    {
        double began = Cost.Now().Time;
        using Process service = Start(database, mode, "one");
        Cost cost = await ReadCostAsync(service);
        await StopAsync(service);
        return cost with { Time = cost.Time - began };
    }

    private static async Task<List<(string, Cost, Cost)>> MeasureRequestsAsync(string database)
    {
        using Process without = Start(database, "without", "both"), with = Start(database, "with", "both");
        await Task.WhenAll(ReadCostAsync(without), ReadCostAsync(with));
        List<(string, Cost, Cost)> results = [];
        for (Stopwatch warming = Stopwatch.StartNew(); results.Count < Turns * Kinds.Count;)
        {
            if (warming.Elapsed < WarmUp) results.Clear();
            foreach (string kind in Kinds.Keys)
            {
                // Each process is as often the first as the second.
                Cost? early = results.Count / Kinds.Count % 2 == 0 ? await TurnAsync(with, kind) : null;
                results.Add((kind, await TurnAsync(without, kind), early ?? await TurnAsync(with, kind)));
            }
        }

        await Task.WhenAll(StopAsync(without), StopAsync(with));
        return results;
    }

    private static async Task<Cost> TurnAsync(Process service, string kind)
    {
        await service.StandardInput.WriteLineAsync(kind);
        return await ReadCostAsync(service);
    }

    private static async Task<Cost> ReadCostAsync(Process service) =>
        Cost.Parse(await service.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("A service exited early."));

    private static Process Start(string database, string mode, string contexts) => Process.Start(
        new ProcessStartInfo("dotnet", [typeof(Requests).Assembly.Location, "requests-service", database, mode, contexts])
        {
            // A host watches all folders below this one.
            WorkingDirectory = AppContext.BaseDirectory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    private static Task StopAsync(Process service)
    {
        service.StandardInput.Close();
        return service.WaitForExitAsync();
    }

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);

    /// <summary>The times are in microseconds. All processes of a machine have the same clock.</summary>
    private sealed record Cost(double Time, double Cpu, double Bytes)
    {
        public static Cost Now() => new(
            Stopwatch.GetElapsedTime(0).TotalMicroseconds,
            Environment.CpuUsage.TotalTime.TotalMicroseconds,
            GC.GetTotalAllocatedBytes(precise: true));

        public static Cost Parse(string line)
        {
            double[] values = [.. line.Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture))];
            return new(values[0], values[1], values[2]);
        }

        public Cost Since(Cost before, int count) =>
            new((Time - before.Time) / count, (Cpu - before.Cpu) / count, (Bytes - before.Bytes) / count);

        public override string ToString() => FormattableString.Invariant($"{Time} {Cpu} {Bytes}");
    }

    private sealed record Order(int Id, int Total);

    private sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Order>().ToTable(Table);
    }

    private sealed class PooledShop(DbContextOptions<PooledShop> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Order>().ToTable(Table);
    }
}
