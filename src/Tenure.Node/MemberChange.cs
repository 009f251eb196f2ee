using Tenure.Raft;
using Tenure.Store;

namespace Tenure.Node;

/// <summary>A change of the members, with who requests it.</summary>
internal sealed record MemberChange(ConfigurationChange Change)
{
    /// <summary>The leader checks this caller's rights before it begins the change.</summary>
    public Caller Caller { get; init; } = Caller.Anonymous;
}
