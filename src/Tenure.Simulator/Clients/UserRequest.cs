namespace Tenure.Simulator.Clients;

/// <summary>A request of the simulated user that does not go through the log.</summary>
/// <param name="Key">The key of a read.</param>
internal sealed record UserRequest(UserRequestKind Kind, string Key = "")
{
    public override string ToString() => $"{Kind} {Key}".TrimEnd();
}

internal enum UserRequestKind
{
    Read,
    SerializableRead,
    Renewal,

    /// <summary>Only counts the key, which a member that lags leaves to its leader.</summary>
    Count,

    /// <summary>Removes a member that does not exist. So nothing changes, and the error shows whether the caller was allowed.</summary>
    MemberChange,
}
