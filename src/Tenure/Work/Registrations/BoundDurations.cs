using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>
/// Finds the misleading durations that the application has read with the framework's binder. That leaves no trace, so they are
/// recognized in the host's configuration by their key and their value.
/// </summary>
internal sealed partial class BoundDurations(IServiceProvider services)
{
    private readonly ConcurrentDictionary<DurationText, bool> _logged = [];

    private DurationText[] OfHost => field ??=
    [
        .. (services.GetService<IConfiguration>()?.AsEnumerable() ?? [])
            .Select(entry => new DurationText(entry.Key, entry.Value ?? "")).Where(text => text.IsNumberOfDays || text.Ambiguity != null),
    ];

    /// <exception cref="BrokenOptionsException">An option has the value of a text such as 24:00:00 or 0:30.</exception>
    public void Check(IOptionTable options)
    {
        IEnumerable<Setting> rows = options.Settings.Where(row => row is Setting<TimeSpan?> { Value.TotalMinutes: >= 1 });
        foreach (DurationText text in rows.SelectMany(row => OfHost.Where(each => each.Matches(row))))
        {
            if (text.Ambiguity is { } problem) throw new BrokenOptionsException(election: null, options.GetType(), [problem]);
            // A number cannot be refused, because the application may have passed it to TimeSpan.FromDays.
            if (_logged.TryAdd(text, true)) DurationMeansDays(services.GetRequiredService<ILogger<LeaderElection>>(), text.Path, text.Text);
        }
    }

    [LoggerMessage(592, LogLevel.Warning, "Check the setting {Key}: '{Value}' means days. For a shorter time, write it as hh:mm:ss")]
    private static partial void DurationMeansDays(ILogger logger, string key, string value);
}
