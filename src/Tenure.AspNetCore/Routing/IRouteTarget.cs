using Microsoft.AspNetCore.Http;
using Tenure.Leases;

namespace Tenure.AspNetCore;

/// <summary>The process that must serve a request: an election's leader, or the owner of a key.</summary>
internal interface IRouteTarget
{
    RouteMark Mark { get; }

    /// <summary>What messages call the process, such as "leader".</summary>
    string Role { get; }

    /// <summary>What it leads or owns, such as "the election 'report'".</summary>
    string Subject { get; }

    /// <summary>Uses only what this process knows. Returns null if the request must wait.</summary>
    Location? Locate();

    /// <summary>Asks the backend in the background, because the request waits.</summary>
    void Refresh();

    /// <summary>Whether the process needs this path base, unless the options say otherwise.</summary>
    bool NeedsPathBase(PathString pathBase);

    /// <summary>Returns the end of a sentence for a request that has waited in vain.</summary>
    /// <param name="wasSentHere">Whether another process has sent the request to this one.</param>
    string ReasonToWait(bool wasSentHere);
}

/// <summary>Where a request is served.</summary>
internal abstract record Location
{
    /// <summary>The request has been admitted, and must leave when it has ended.</summary>
    public sealed record Here(OpenRequests Requests) : Location;

    /// <param name="Address">Null if the other process has published none.</param>
    /// <param name="Number">The number for the <see cref="RouteMark"/>.</param>
    public sealed record Elsewhere(Uri? Address, long Number) : Location
    {
        /// <summary>The other process, as its lease must name it.</summary>
        public required LeaderInfo Holder { get; init; }

        public required LeaseTracker Lease { get; init; }
    }

    /// <summary>The request is for something that does not exist.</summary>
    public sealed record Unknown(string Detail) : Location;

    /// <summary>Nobody serves the request for so long that it does not wait.</summary>
    /// <param name="Reason">The end of a sentence.</param>
    public sealed record Unavailable(string Reason) : Location;
}
