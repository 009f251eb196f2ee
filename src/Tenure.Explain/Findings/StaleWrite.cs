using Tenure.Explain.Events;

namespace Tenure.Explain.Findings;

/// <summary>What became of a write that a former leader sent.</summary>
internal enum WriteFate
{
    /// <summary>A fence refused it.</summary>
    Refused,

    /// <summary>It had an old token, and was accepted all the same: nothing checked the token.</summary>
    Landed,

    /// <summary>It had no token, so nothing could refuse it.</summary>
    Unguarded,
}

/// <summary>A write by a process that no longer led.</summary>
/// <param name="Fate">What became of it.</param>
/// <param name="Who">The former leader; null if the logs do not name it.</param>
/// <param name="Number">The write's token; null if it had none.</param>
/// <param name="Highest">The highest token at that time; null if no line shows it.</param>
/// <param name="Proof">The lines that prove it.</param>
internal sealed record StaleWrite(WriteFate Fate, string? Who, long? Number, long? Highest, IReadOnlyList<LogEvent> Proof)
{
    public Certainty Certainty => Proof.Any(found => found is { IsPlain: false, Kind: EventKind.WriteAccepted or EventKind.WriteRefused })
        ? Certainty.Proven
        : Certainty.Likely;
}
