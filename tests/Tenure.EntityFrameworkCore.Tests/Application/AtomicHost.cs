using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.EntityFrameworkCore.Tests;

/// <summary>A host of <c>AddTenure</c> with one job, which a test runs by hand.</summary>
internal sealed class AtomicHost(Database database) : IAsyncDisposable
{
    private readonly LineLog _log = new(LogLevel.Warning);
    private IHost? _host;

    public string Name { get; } = $"job-{Guid.NewGuid():n}";

    public bool IsAtomic { get; init; } = true;

    /// <summary>Registers the context, and further services.</summary>
    public Action<IServiceCollection>? Register { get; init; }

    /// <summary>Registers the services of a module that follows <c>AddTenure</c>.</summary>
    public Action<IServiceCollection>? AddLater { get; init; }

    public Action<TenureBuilder>? Configure { get; init; }

    /// <summary>The ids of all warnings and errors.</summary>
    public IEnumerable<int> Warnings => _log.Ids;

    public IServiceProvider Services => _host!.Services;

    public WorkTester Tester => Services.GetRequiredService<WorkTester>();

    public async Task StartAsync(Func<Code, Task> job)
    {
        await database.ResetAsync();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log).AddFilter("Microsoft", LogLevel.None);
        if (Register is null) builder.Services.AddDbContext<Shop>(options => database.Configure(options, retry: true));
        Register?.Invoke(builder.Services);
        TenureBuilder tenure = builder.Services.AddWorkTester().AddTenure<Shop>($"of-{Name}");
        Configure?.Invoke(tenure);
        if (IsAtomic) tenure.AddAtomicJob<Code>(Name, Schedule.Never, (code, _) => job(code));
        else tenure.AddJob<Code>(Name, Schedule.Never, (code, _) => job(code));
        AddLater?.Invoke(builder.Services);
        _host = builder.Build();
        await _host.StartAsync();
    }

    public async Task RunAsync(Func<Code, Task> job)
    {
        await StartAsync(job);
        await Tester.RunJobAsync(Name);
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is null) return;
        await _host.StopAsync();
        await ((IAsyncDisposable)_host).DisposeAsync();
    }

    /// <summary>The services of a job or a handler.</summary>
    internal sealed class Code(IServiceProvider services)
    {
        public IServiceProvider Services => services;

        public Shop Shop => services.GetRequiredService<Shop>();

        public DbConnection Connection => field ??= services.GetRequiredService<DbConnection>();

        /// <summary>Calls a handler in a scope of its own.</summary>
        public async Task PublishAsync(Func<Code, Task> handler)
        {
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            await handler(new Code(scope.ServiceProvider));
        }
    }
}
