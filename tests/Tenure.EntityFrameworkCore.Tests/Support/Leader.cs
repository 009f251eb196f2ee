using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A host that leads an election in memory, and lets a test run code as its leader work.</summary>
internal sealed class Leader : IAsyncDisposable
{
    private readonly LineLog _log = NewDependencyLog();
    private readonly TaskCompletionSource<(Leadership Leadership, ExecutionContext Flow, IServiceProvider Services)> _work =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Database _database;
    private IHost? _host;

    private Leader(Database database) => _database = database;

    public string Election { get; } = $"shop-{Guid.NewGuid():N}";

    public IServiceProvider Services => _host!.Services;

    public Leadership Leadership => _work.Task.Result.Leadership;

    /// <summary>The provider that the host gave to the work.</summary>
    public IServiceProvider WorkServices => _work.Task.Result.Services;

    public IEnumerable<string> Warnings => _log.Texts;

    /// <summary>Collects what a host says that it cannot fence.</summary>
    public static LineLog NewDependencyLog() => new(LogLevel.Warning, "Tenure.Dependencies");

    /// <summary>What the health check reports.</summary>
    public string Problems =>
        string.Join("; ", Services.Election(Election).Health.GetStatus().Problems.Select(each => $"{each.Kind}: {each.Message}"));

    public static Task<Leader> StartAsync(Database database, bool retry = false) =>
        StartAsync(database, election =>
            election.FenceDbContext<Shop>().Services.AddDbContext<Shop>(options => database.Configure(options, retry)));

    /// <summary>Resets the orders, creates a new fence, and returns when the work runs.</summary>
    public static async Task<Leader> StartAsync(
        Database database, Action<LeaderElectionBuilder> register, Action<HostApplicationBuilder>? configure = null)
    {
        Leader leader = new(database);
        await database.ResetAsync();
        await using (Shop shop = database.Open()) await shop.Database.CreateFenceAsync(leader.Election);
        leader._host = Build(
            leader.Election,
            election => register(election.RunWhileLeader(leader.WorkAsync)),
            configure + (host => host.Logging.AddProvider(leader._log)));
        await leader._host.StartAsync();
        await leader._work.Task.WaitAsync(Eventually.Deadline);
        return leader;
    }

    public static IHost Build(string election, Action<LeaderElectionBuilder> register, Action<HostApplicationBuilder>? configure = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateOnBuild = true, ValidateScopes = true }));
        register(builder.Services.AddLeaderElection(election, options => options.LeaseDuration = TimeSpan.FromMinutes(5)).UseInMemory());
        configure?.Invoke(builder);
        return builder.Build();
    }

    /// <summary>Runs code that the leader work has started.</summary>
    public T InWork<T>(Func<T> code)
    {
        T? result = default;
        ExecutionContext.Run(_work.Task.Result.Flow, _ => result = code(), null);
        return result!;
    }

    /// <summary>Uses a context in a nested scope of the leader work.</summary>
    public Task InWorkAsync(Func<Shop, Task> code) => InWork(() => InRequestAsync(code));

    public async Task InRequestAsync(Func<Shop, Task> code)
    {
        await using AsyncServiceScope scope = Services.CreateAsyncScope();
        await code(scope.ServiceProvider.GetRequiredService<Shop>());
    }

    /// <summary>
    /// Raises the fence as the next leader does. This host still considers itself leader, so only the database can
    /// refuse it.
    /// </summary>
    public async Task SupersedeAsync()
    {
        await using Shop shop = _database.Open();
        await shop.Database.OpenConnectionAsync();
        await new SqlFence(Election).RaiseAsync(
            shop.Database.GetDbConnection(), FencingToken.Create(Election, Leadership.Token.Number + 1, "next"));
    }

    public async ValueTask DisposeAsync()
    {
        await _host!.StopAsync();
        _host.Dispose();
    }

    private Task WorkAsync(IServiceProvider services, Leadership leadership, CancellationToken cancellationToken)
    {
        _work.TrySetResult((leadership, ExecutionContext.Capture()!, services));
        return Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
