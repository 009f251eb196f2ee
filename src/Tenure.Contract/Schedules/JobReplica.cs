using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Tenure.Contract;

/// <summary>The hosted services of one replica of a job or a job set, with the coordinator's candidate.</summary>
internal sealed class JobReplica : ILoggerProvider, ILogger
{
    private readonly ServiceProvider _services;

    public JobReplica(LeaderElection candidate, TimeProvider clock, Action<LeaderElectionBuilder> addJob)
    {
        ServiceCollection services = new();
        addJob(services.AddLeaderElection(candidate.Name));
        services.AddKeyedSingleton<ILeaderElection>(candidate.Name, candidate);
        _services = services.AddSingleton(clock).AddSingleton<ILoggerProvider>(this).BuildServiceProvider();
    }

    /// <summary>The exceptions that the host has logged.</summary>
    public ConcurrentQueue<Exception> Errors { get; } = [];

    public Task StartAsync() => Task.WhenAll(_services.GetServices<IHostedService>().Select(service => service.StartAsync(default)));

    /// <summary>Returns when the present run has ended, and the candidate has resigned.</summary>
    public Task StopAsync() => Task.WhenAll(_services.GetServices<IHostedService>().Select(service => service.StopAsync(default)));

    public void Dispose() => _services.Dispose();

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (exception is not null) Errors.Enqueue(exception);
    }
}
