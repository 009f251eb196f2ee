using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Tenure;

/// <summary>Warns once of each misleading <see cref="DurationText"/> that has become the value of an option.</summary>
internal sealed partial class DurationWarnings(IServiceProvider services)
{
    private readonly ConcurrentDictionary<DurationText, bool> _logged = [];

    /// <summary>The application may have read the options with the framework's binder. Then only the key and the value match.</summary>
    private DurationText[] OfHost => field ??=
    [
        .. (services.GetService<IConfiguration>()?.AsEnumerable() ?? [])
            .Select(entry => new DurationText(entry.Key, entry.Value ?? "")).Where(text => text.IsMisleading),
    ];

    public void Check(IOptionTable options)
    {
        foreach (Setting row in options.Settings.Where(row => row is Setting<TimeSpan?> { Value.TotalMinutes: >= 1 }))
        {
            IEnumerable<DurationText> texts = DurationText.Of(options, row) is { } read ? [read] : OfHost.Where(text => text.Matches(row));
            foreach (DurationText text in texts.Where(text => text.IsMisleading && _logged.TryAdd(text, true)))
            {
                ILogger logger = services.GetRequiredService<ILogger<LeaderElection>>();
                if (text.MeansDays) DurationMeansDays(logger, text.Path, text.Meaning, text.Value!.Value);
                else DurationMeansMinutes(logger, text.Path, text.Meaning, text.Value!.Value);
            }
        }
    }

    [LoggerMessage(592, LogLevel.Warning, "Check the setting {Key}: {Meaning} To keep the days, write {Value}")]
    private static partial void DurationMeansDays(ILogger logger, string key, string meaning, TimeSpan value);

    [LoggerMessage(593, LogLevel.Warning, "Check the setting {Key}: {Meaning} To keep the minutes, write {Value}")]
    private static partial void DurationMeansMinutes(ILogger logger, string key, string meaning, TimeSpan value);
}
