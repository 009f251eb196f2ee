using System.Diagnostics;

namespace Tenure.Peers.Features;

/// <summary>The milliseconds of the same work without and with Tenure.</summary>
internal sealed record Times(double Without, double With)
{
    /// <summary>How often <see cref="AlternateAsync"/> calls each side.</summary>
    public const int Turns = 300;

    /// <summary>The first turns open connections and fill caches.</summary>
    private const int WarmUpTurns = 100;

    public static Times MedianOf(List<Times> all) =>
        new(Markdown.Median(all.Select(times => times.Without)), Markdown.Median(all.Select(times => times.With)));

    public static async Task<double> OfAsync(Func<Task> work)
    {
        long began = Stopwatch.GetTimestamp();
        await work();
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }

    /// <summary>Lets two short operations take turns, so that both meet the same disk and load. Each returns its time.</summary>
    public static async Task<Times> AlternateAsync(Func<Task<double>> without, Func<Task<double>> with)
    {
        List<Times> turns = [];
        while (turns.Count < Turns) turns.Add(new(await without(), await with()));
        return MedianOf(turns[WarmUpTurns..]);
    }
}
