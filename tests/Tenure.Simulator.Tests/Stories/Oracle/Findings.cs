using Tenure.Simulator.Records;

namespace Tenure.Simulator.Tests.Stories;

/// <summary>Takes what a story narrates, reaches and finds.</summary>
/// <param name="story">Null if nobody reads it.</param>
internal sealed class Findings(RecordWorld world, Func<DateTime> clock, Action<string>? story)
{
    public bool HasAny => world.Observations.Violation is not null;

    public bool IsNarrated => story is not null;

    /// <summary>A story ends with its first finding.</summary>
    public void Narrate(string text)
    {
        if (!HasAny) story?.Invoke($"{clock():yyyy-MM-dd HH:mm:ss}  {text}");
    }

    public void Reach(string situation) => world.Reach(situation);

    public void Report(string checker, string text)
    {
        Narrate($"FINDING {checker}: {text}");
        world.Report(checker, text);
    }
}
