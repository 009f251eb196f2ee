using Tenure.Protocols.Groups;

namespace Tenure.Groups;

/// <summary>Makes a group forget its layout, its members and its in-sync sets, so that the next member can choose a layout.</summary>
internal static class GroupReset
{
    /// <summary>Also replaces a damaged record. Its members are unknown, so they stop only when they read the new one.</summary>
    /// <exception cref="LeaderElectionException">A member runs, or a request failed.</exception>
    public static async Task RunAsync(LeaderElection election, CancellationToken cancellationToken)
    {
        GroupDocument record = new(election);
        while (await record.Stored.ReadAsync(cancellationToken) is { } found)
        {
            GroupState? state = GroupFormat.Read(found.Content.Span, out _);
            if (state is null && !GroupFormat.IsThisFormat(found.Content.Span)) record.Parse(found);
            state ??= GroupState.Empty;
            await Task.WhenAll(state.Members.Select(member => ThrowIfRunningAsync(election, member, cancellationToken)));
            long date = election.Runtime.Time.GetUtcNow().ToUnixTimeMilliseconds();
            GroupDraft empty = new(GroupState.Empty with { Version = state.Version }, date);
            if (await record.TryWriteAsync(empty.Build(), found.Version, cancellationToken) is not null) return;
        }
    }

    private static async Task ThrowIfRunningAsync(LeaderElection election, MemberState member, CancellationToken cancellationToken)
    {
        using LeaderElection seat = election.OpenSeat(member.Seat, isOwn: false);
        await using Leadership proof = await seat.TryCampaignAsync(cancellationToken)
            ?? throw new GroupRefusedException(election.Name, $"'{member.Name}' still has its lease; stop all members before a reset");
    }
}
