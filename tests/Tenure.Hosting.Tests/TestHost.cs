using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Tenure.Hosting.Tests;

/// <summary>A host with one election, which a test configures and starts.</summary>
internal sealed class TestHost : IAsyncDisposable
{
    private readonly TaskCompletionSource<Leadership> _leads = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHost? _host;

    public TestHost(params (string Name, string Value)[] connections)
    {
        Builder.Configuration.AddInMemoryCollection(
            connections.Select(each => KeyValuePair.Create($"ConnectionStrings:{each.Name}", (string?)each.Value)));
        Builder.Logging.AddProvider(Log);
        Election = Builder.Services.AddLeaderElection($"work-{Guid.NewGuid():N}", Sturdy).RunWhileLeader((leadership, lost) =>
        {
            _leads.TrySetResult(leadership);
            return Task.Delay(Timeout.Infinite, lost);
        });
    }

    public HostApplicationBuilder Builder { get; } = Host.CreateEmptyApplicationBuilder(null);

    public LeaderElectionBuilder Election { get; }

    public LineLog Log { get; } = new();

    public IServiceProvider Services => (_host ??= Builder.Build()).Services;

    /// <summary>A lease that outlasts a busy machine, with renewals that a test need not wait for.</summary>
    public static void Sturdy(LeaderElectionOptions options)
    {
        options.LeaseDuration = TimeSpan.FromMinutes(1);
        options.RenewInterval = TimeSpan.FromMilliseconds(250);
    }

    public Task StartAsync() => Services.GetRequiredService<IHost>().StartAsync();

    public async Task<Leadership> LeadAsync()
    {
        await StartAsync();
        return await _leads.Task.WaitAsync(Eventually.Deadline);
    }

    /// <summary>Returns the one line with which the host fails to start, without the election's name.</summary>
    public async Task<string> RefusalAsync()
    {
        Exception refusal = await Should.ThrowAsync<Exception>(() => Task.Run(StartAsync).WaitAsync(Eventually.Deadline));
        refusal.Message.ShouldContain($"'{Election.Name}'");
        refusal.Message.ShouldNotContain("\n");
        return refusal.Message.Split(": ", 2)[1];
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is null) return;
        if (_leads.Task.IsCompleted) await _host.StopAsync();
        await ((IAsyncDisposable)_host).DisposeAsync();
    }
}

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);

internal sealed class IdentityContext(DbContextOptions<IdentityContext> options) : DbContext(options);
