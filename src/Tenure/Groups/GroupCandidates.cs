using Microsoft.Extensions.Logging.Abstractions;
using Tenure.Leases;

namespace Tenure.Groups;

/// <summary>Creates the further candidates that a process needs in the group with an election's name.</summary>
internal static class GroupCandidates
{
    /// <summary>Creates a candidate for a seat. Dispose of it before the group's.</summary>
    /// <param name="group">The candidate with the group's name.</param>
    /// <param name="number">The seat's number.</param>
    /// <param name="isOwn">False for another member's seat, whose campaigns users do not see in logs and metrics.</param>
    public static LeaderElection OpenSeat(this LeaderElection group, int number, bool isOwn)
    {
        DetailLog logger = new(group.Logger, keepsProblems: isOwn);
        string name = Seat.NameOf(group.Name, number);
        LeaderElection seat = group.OpenSibling(new(name, group.Options.WithoutTokensAbove(), group.Runtime, logger)
        {
            Instruments = isOwn ? group.Context.Instruments : Instruments.Disabled,
            Family = new(name) { Outage = group.Context.Family.Outage },
        });
        seat.MayHaveReserves = false;
        return seat;
    }

    /// <summary>Reads a seat's lease over the group's own connections.</summary>
    public static async Task<LeaseReading> ReadSeatAsync(this LeaderElection group, int number, CancellationToken cancellationToken)
    {
        DetailLog logger = new(group.Logger, keepsProblems: false);
        ElectionContext context = new(Seat.NameOf(group.Name, number), group.Options.WithoutTokensAbove(), group.Runtime, logger)
        {
            Instruments = Instruments.Disabled,
            Family = group.Context.Family,
            IsShortLived = true,
        };
        using LeaderElection seat = group.OpenSibling(context);
        return await LeaseReading.ReadAsync(seat.Backend, cancellationToken);
    }

    /// <summary>Creates the candidate for a <see cref="NameClaim"/>. It may share the group's client, so it lasts as long.</summary>
    public static LeaderElection OpenClaimant(this LeaderElection group)
    {
        // The claim has no address, to which requests would go, and needs no beacon, because no work waits for it.
        LeaderElectionOptions options = group.Options.WithoutTokensAbove();
        options.Address = null;
        options.FastTakeover = false;
        options.WarmUp = false;
        string name = $"{NameClaim.Mark} {options.CandidateId}";
        options.CandidateId = FencingToken.IsName(name) ? name : NameClaim.Mark;

        ElectionContext context = new(group.Name, options, group.Runtime, NullLogger.Instance) { Instruments = Instruments.Disabled };
        LeaderElection claimant = group.OpenSibling(context);
        group.Disposed.Register(claimant.Dispose);
        return claimant;
    }
}
