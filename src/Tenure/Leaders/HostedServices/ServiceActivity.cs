using System.Reflection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>What suggests that a hosted service does nothing, although it was started.</summary>
internal enum IdleEvidence
{
    None,

    /// <summary>Its tasks have ended, but they may have finished their work.</summary>
    Weak,

    /// <summary>A token source that its stop has cancelled is still in use.</summary>
    Strong,
}

/// <summary>
/// Learns in a service's first leadership which of its tasks and token sources last until it is stopped.
/// <see cref="IHostedService"/> has no other way to show whether a later start has had an effect: see docs/dev/adr/0079.
/// </summary>
internal sealed class ServiceActivity
{
    /// <summary>A service that has not started again has ended its tasks within this time.</summary>
    public static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(2);

    private readonly Dictionary<FieldInfo, Task<IdleEvidence>> _fields = [];
    private readonly Type _type;

    public ServiceActivity(IHostedService started, CancellationToken lost)
    {
        _type = started.GetType();
        foreach (FieldInfo field in InnerService.FieldsOf(_type))
        {
            object? value = field.GetValue(started);
            if (EndOf(value) is { IsCompleted: false } end) _fields.Add(field, WeighAsync(end, value is Task, lost));
        }
    }

    /// <summary>Inspects a service that was started <see cref="SettlingTime"/> ago.</summary>
    public IdleEvidence Inspect(IHostedService service)
    {
        if (service.GetType() != _type) return IdleEvidence.None;
        (object? Value, IdleEvidence Weight)[] lasting = [.. _fields
            .Where(field => field.Value is { IsCompleted: true, Result: not IdleEvidence.None })
            .Select(field => (field.Key.GetValue(service), field.Value.Result))];
        if (lasting.Any(field => field.Value is Task { IsCompleted: false })) return IdleEvidence.None;
        return lasting.Where(field => EndOf(field.Value)?.IsCompleted == true).Select(field => field.Weight).DefaultIfEmpty().Max();
    }

    private static Task? EndOf(object? value)
    {
        try
        {
            return value is CancellationTokenSource source ? Task.Delay(Timeout.InfiniteTimeSpan, source.Token) : value as Task;
        }
        catch (ObjectDisposedException)
        {
            return Task.CompletedTask;
        }
    }

    private static async Task<IdleEvidence> WeighAsync(Task end, bool isTask, CancellationToken lost)
    {
        // Unlike an await of the task itself, this leaves its exception unobserved.
        await Task.WhenAny(end);
        if (!lost.IsCancellationRequested) return IdleEvidence.None;
        return isTask ? IdleEvidence.Weak : IdleEvidence.Strong;
    }
}
