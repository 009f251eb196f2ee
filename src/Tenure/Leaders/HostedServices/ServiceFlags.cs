using System.Reflection;
using Microsoft.Extensions.Hosting;

namespace Tenure;

/// <summary>
/// Finds a flag such as <c>_started</c> or <c>_stopped</c> that one object's first start or stop has set for good. That is the
/// only sign of a service which keeps no task for <see cref="ServiceActivity"/>.
/// </summary>
internal sealed class ServiceFlags
{
    private readonly IHostedService _service;
    private readonly FieldInfo[] _fields;
    private readonly object?[] _initial;
    private object?[]? _started;
    private object?[]? _stopping;
    private object?[]? _stopped;
    private object?[]? _restarting;

    public ServiceFlags(IHostedService unstarted)
    {
        _service = unstarted;
        _fields = [.. InnerService.FieldsOf(unstarted.GetType())];
        _initial = Read();
    }

    public bool WasStarted => _started is not null;

    public void OnStarted() => _started = Read();

    public void OnStopping() => _stopping ??= Read();

    public void OnRestarting()
    {
        _restarting = Read();
        _stopped ??= _restarting;
    }

    /// <summary>Call it after a restart. Returns the flag's name, or null.</summary>
    public string? FindStuck()
    {
        object?[] now = Read();
        if (now.Any(value => value is Task { IsCompleted: false })) return null;
        bool hadNoEffect = now.Zip(_restarting!, AreSame).All(same => same);
        return _fields.Where((_, index) => !AreSame(now[index], _initial[index]) && (WasSetByStop(index) || GuardsStart(index)))
            .FirstOrDefault()?.Name;

        bool WasSetByStop(int index) =>
            now[index] is bool && AreSame(now[index], _stopped![index]) && !AreSame(now[index], _stopping![index]);

        // Interlocked.Exchange is commonly used with a number. A flag such as _initialized guards only a part of the start.
        bool GuardsStart(int index) => hadNoEffect && now[index] is bool or 1 && AreSame(now[index], _started![index])
            && !_fields[index].Name.Contains("init", StringComparison.OrdinalIgnoreCase);
    }

    private static bool AreSame(object? left, object? right) => left is ValueType ? left.Equals(right) : left == right;

    private object?[] Read() => [.. _fields.Select(field => field.GetValue(_service))];
}
