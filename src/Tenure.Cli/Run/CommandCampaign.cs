using Tenure.Cli.Leader;
using Tenure.Groups;

namespace Tenure.Cli.Run;

/// <summary>Wins the leadership for a command that runs once.</summary>
/// <param name="election">The candidate.</param>
/// <param name="waits">If false, another leader or a group causes an <see cref="OpposedException"/>.</param>
internal sealed class CommandCampaign(LeaderElection election, bool waits)
{
    private readonly GroupExclusion _exclusion = new(election);
    private readonly UnopposedCampaign _unopposed = new(election, retryFor: election.Options.LeaseDuration);

    /// <summary>Does not campaign.</summary>
    public async Task ThrowIfOpposedAsync(CancellationToken cancellationToken)
    {
        if (waits) return;
        if (await _unopposed.FindLeaderAsync(cancellationToken) is { } leader) throw Opposed(leader);
        if (await _exclusion.CountMembersAsync(seat => seat.GetLivingLeaderAsync(cancellationToken), cancellationToken) > 0)
            throw new OpposedException($"'{election.Name}' runs as a group");
    }

    public async Task<Leadership> WinAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Leadership leadership = await CampaignAsync(cancellationToken);
            bool isAdmitted = false;
            try
            {
                isAdmitted = await _exclusion.AdmitAsync(leadership, cancellationToken);
                if (isAdmitted) return leadership;
            }
            finally
            {
                if (!isAdmitted) await leadership.DisposeAsync();
            }
        }
    }

    private async Task<Leadership> CampaignAsync(CancellationToken cancellationToken)
    {
        if (waits) return await StandbyNotice.CampaignAsync(election, election.Options.CandidateId, cancellationToken);
        (Leadership? won, LeaderInfo? rival) = await _unopposed.RunAsync(cancellationToken);
        return won ?? throw Opposed(rival!);
    }

    private OpposedException Opposed(LeaderInfo leader) => new(LeaderCommand.Describe(election.Name, leader, place: ""));
}
