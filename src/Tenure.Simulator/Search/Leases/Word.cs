using Tenure.Protocols;
using Tenure.Protocols.Leases;

namespace Tenure.Simulator.Search.Leases;

/// <summary>
/// The messages between candidates and the grantor. A candidate's times come from its own clock, and the grantor
/// returns them unchanged.
/// </summary>
internal readonly record struct Word(WordKind Kind, int Candidate, CampaignId Campaign, MonotonicTime Sent)
{
    public override string ToString() => Kind switch
    {
        WordKind.Request => $"n{Candidate + 1} asks for a lease",
        WordKind.Renew => $"n{Candidate + 1} renews, sent at {Sent}",
        WordKind.Release => $"n{Candidate + 1} releases its lease",
        WordKind.Granted => $"n{Candidate + 1} is granted a lease, asked for at {Sent}",
        WordKind.Won => $"n{Candidate + 1} is first",
        WordKind.Renewed => $"n{Candidate + 1}'s renewal sent at {Sent} is confirmed",
        _ => $"n{Candidate + 1}'s renewal sent at {Sent} finds no lease",
    };
}

internal enum WordKind : byte
{
    Request,
    Renew,
    Release,
    Granted,
    Won,
    Renewed,
    Gone,
}
