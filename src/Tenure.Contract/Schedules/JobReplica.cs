using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Tenure.Contract;

/// <summary>The hosted services of one replica of an application without a database, with the coordinator's candidates.</summary>
internal sealed class JobReplica : IDisposable
{
    private readonly ServiceProvider _services;

    /// <param name="name">The application's name.</param>
    /// <param name="createCandidate">Gets the name of an election.</param>
    /// <param name="clock">The clock of the ticks.</param>
    /// <param name="add">Adds the application's work.</param>
    public JobReplica(string name, Func<string, LeaderElection> createCandidate, TimeProvider clock, Action<TenureBuilder> add)
    {
        ServiceCollection services = new();
        add(services.AddTenure(name).WithoutDatabase(election =>
        {
            LeaderElection candidate = createCandidate(election.Name);
            election.UseBuiltInBackend((_, _) => candidate.Backend);
            services.AddKeyedSingleton<ILeaderElection>(election.Name, candidate);
        }));
        _services = services.AddSingleton(clock).BuildServiceProvider();
    }

    public async Task StartAsync()
    {
        IHostedService[] all = [.. _services.GetServices<IHostedService>()];
        foreach (IHostedLifecycleService service in all.OfType<IHostedLifecycleService>()) await service.StartingAsync(default);
        await Task.WhenAll(all.Select(service => service.StartAsync(default)));
        foreach (IHostedLifecycleService service in all.OfType<IHostedLifecycleService>()) await service.StartedAsync(default);
    }

    /// <summary>Returns when the present runs have ended, and the candidates have resigned.</summary>
    public Task StopAsync() => Task.WhenAll(_services.GetServices<IHostedService>().Select(service => service.StopAsync(default)));

    public ILeaderStatus StatusOf(string election) => _services.GetRequiredKeyedService<ILeaderStatus>(election);

    public async Task<bool> ReportsAsync(string words) =>
        (await _services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries.Values
        .Any(check => check.Description?.Contains(words, StringComparison.Ordinal) == true);

    public void Dispose() => _services.Dispose();
}
