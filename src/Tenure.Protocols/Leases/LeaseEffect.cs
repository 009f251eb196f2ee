namespace Tenure.Protocols.Leases;

/// <summary>Identifies one campaign of a <see cref="LeaseHolder"/>. Events of an earlier campaign are ignored.</summary>
internal readonly record struct CampaignId(long Value);

/// <summary>Why a campaign or a leadership ended.</summary>
internal enum EndReason : byte
{
    /// <summary>The candidate resigned.</summary>
    Resigned,

    /// <summary>The candidate handed over to another one, which waits for the end of this candidate's work.</summary>
    HandedOver,

    /// <summary>No renewal was confirmed before the deadline.</summary>
    DeadlinePassed,

    /// <summary>The grantor no longer has the lease.</summary>
    LeaseGone,

    /// <summary>The candidate's entry was removed, although its lease may still exist.</summary>
    Removed,

    /// <summary>The campaign's request failed.</summary>
    Failed,
}

/// <summary>What a <see cref="LeaseHolder"/> asks its driver to do, in this order.</summary>
internal abstract record LeaseEffect;

/// <summary>
/// Take a lease and campaign with it. Report the lease with <see cref="LeaseHolder.Granted"/>, and the
/// victory with <see cref="LeaseHolder.Won"/>.
/// </summary>
internal sealed record StartCampaign(CampaignId Campaign) : LeaseEffect;

/// <summary>Renew the lease. The response must contain this time, which is before the request was sent.</summary>
internal sealed record SendRenewal(CampaignId Campaign, MonotonicTime Sent) : LeaseEffect;

/// <summary>The candidate leads until the deadline. Each renewal sends this effect again.</summary>
internal sealed record Lead(CampaignId Campaign, MonotonicTime Deadline) : LeaseEffect;

/// <summary>
/// The leadership ends, so signal the work to stop. When the work has ended, call <see cref="LeaseHolder.Drained"/>.
/// </summary>
internal sealed record StopWork(CampaignId Campaign, EndReason Reason) : LeaseEffect;

/// <summary>The lease was lost while the work was ending, so the work has no time left.</summary>
internal sealed record Forfeit(CampaignId Campaign) : LeaseEffect;

/// <summary>The campaign ended without a victory.</summary>
internal sealed record CampaignEnded(CampaignId Campaign, EndReason Reason) : LeaseEffect;

/// <summary>Remove everything that the campaign has left at the grantor. Nobody waits for the result.</summary>
internal sealed record Release(CampaignId Campaign) : LeaseEffect;
