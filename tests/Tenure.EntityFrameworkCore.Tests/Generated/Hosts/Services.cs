using System.Threading.Channels;
using Microsoft.Extensions.Hosting;

namespace Tenure.EntityFrameworkCore.Tests.Generated;

/// <summary>Every kind of work, with one dependency from which it gets its contexts.</summary>
internal sealed class Work<T>(T dependency, Replica replica, SqlFence? fence = null, AuditLog? audit = null)
    : BackgroundService, ILeaderWork, IPartitionWork
    where T : class
{
    public Task RunAsync(Leadership leadership, CancellationToken cancellationToken) => RunAsync(leadership, tick: null);

    public Task RunAsync(Tick tick) => RunAsync(Leadership.Current!, tick);

    public Task RunAsync(Partition partition, Leadership leadership, CancellationToken cancellationToken) =>
        RunAsync(leadership, tick: null);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(Leadership.Current!, tick: null);

    private Task RunAsync(Leadership leadership, Tick? tick)
    {
        GC.KeepAlive(audit);
        return replica.Trial.WorkAsync(author => new Run(author, replica, dependency, leadership, tick, fence));
    }
}

internal interface IWrapper
{
    object Inner { get; }
}

internal sealed class Scoped<T>(T inner) : IWrapper
{
    public object Inner => inner!;
}

/// <summary>It gets its dependency through a list, as a mediator gets its handlers.</summary>
internal sealed class Transient<T>(IEnumerable<ListEntry<T>> handlers) : IWrapper
{
    public object Inner => handlers.Single();
}

internal sealed class ListEntry<T>(T inner) : IWrapper
{
    public object Inner => inner!;
}

internal sealed class Tenant
{
    public Place? Place { get; set; }
}

/// <summary>A singleton that writes for requests, in a loop that its constructor starts.</summary>
internal sealed class AuditLog : IDisposable
{
    private readonly Channel<TaskCompletionSource<Task>> _turns = Channel.CreateUnbounded<TaskCompletionSource<Task>>();

    public AuditLog(IServiceScopeFactory scopes, Replica replica) => Task.Run(async () =>
    {
        await foreach (TaskCompletionSource<Task> turn in _turns.Reader.ReadAllAsync()) turn.SetResult(replica.WriteInScopeAsync(scopes));
    });

    public Task WriteAsync()
    {
        TaskCompletionSource<Task> turn = new();
        _turns.Writer.TryWrite(turn);
        return turn.Task.Unwrap();
    }

    public void Dispose() => _turns.Writer.TryComplete();
}
