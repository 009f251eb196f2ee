namespace Tenure.Simulator.Histories;

/// <summary>
/// A client's request about keys, with its response. Every request has the form of a transaction, with conditions and
/// steps for both cases. A simple get or put has one step and no condition.
/// </summary>
/// <param name="client">The client's name, for people who read the history.</param>
/// <param name="invoked">When the client sent the request, in true time.</param>
internal sealed class KeyValueOperation(string client, TimeSpan invoked, KeyValueRequest request)
{
    public string Client => client;

    public TimeSpan Invoked => invoked;

    public KeyValueRequest Request => request;

    /// <summary>
    /// When the client got the response, in true time. Without a response, the operation may take effect at any later
    /// time, or never.
    /// </summary>
    public TimeSpan Returned { get; set; } = TimeSpan.MaxValue;

    /// <summary>The response. It is null if the client got none, or one that does not show the result.</summary>
    public KeyValueResponse? Response { get; set; }

    public override string ToString() => $"{Client} {Request}{(Response is null ? "" : $" at revision {Response.Revision}")}";
}

internal sealed record KeyValueRequest(
    IReadOnlyList<KeyCondition> Conditions, IReadOnlyList<KeyStep> Then, IReadOnlyList<KeyStep> Otherwise)
{
    public static KeyValueRequest Of(params KeyStep[] steps) => new([], steps, []);

    public IEnumerable<string> Keys =>
        Conditions.Select(condition => condition.Key).Concat(Then.Concat(Otherwise).Select(step => step.Key)).Where(key => key.Length > 0);

    public override string ToString() => Conditions.Count == 0
        ? string.Join(", ", Then)
        : $"if {string.Join(" and ", Conditions)} then {string.Join(", ", Then)} else {string.Join(", ", Otherwise)}";
}

/// <summary>A condition for the present version of a key. Version 0 means that the key does not exist.</summary>
internal readonly record struct KeyCondition(string Key, long Version)
{
    public override string ToString() => $"{Key} has version {Version}";
}

internal enum KeyStepKind : byte
{
    Get,
    Put,
    Delete,

    /// <summary>
    /// A lease has ended, and its keys were deleted. The simulator reports this; no client can request it as a step.
    /// </summary>
    EndLease,
}

/// <param name="Key">The key; empty for the end of a lease.</param>
/// <param name="Value">The value of a put.</param>
/// <param name="Lease">The lease that a put attaches to the key, or the lease that ends; 0 for none.</param>
internal readonly record struct KeyStep(KeyStepKind Kind, string Key, string Value = "", long Lease = 0)
{
    public override string ToString() => Kind switch
    {
        KeyStepKind.Put => $"put {Key}={Value}",
        KeyStepKind.EndLease => $"end of lease {Lease:x}",
        _ => $"{(Kind == KeyStepKind.Get ? "get" : "delete")} {Key}",
    };
}

/// <param name="Succeeded">Whether the conditions were true.</param>
/// <param name="Revision">The store's revision when the operation took effect. If the operation changed something, this
/// is its own revision.</param>
/// <param name="Steps">The response to each executed step.</param>
internal sealed record KeyValueResponse(bool Succeeded, long Revision, IReadOnlyList<StepResponse> Steps)
{
    /// <summary>Whether the store refused the whole request. It may do so only because a lease has ended.</summary>
    public bool IsRefused { get; init; }
}

/// <param name="Found">The result of a get, or null if the key did not exist.</param>
/// <param name="Deleted">How many keys a delete removed.</param>
internal readonly record struct StepResponse(KeyView? Found, long Deleted = 0);

/// <summary>A key as a client sees it.</summary>
internal sealed record KeyView(string Value, long CreateRevision, long ModRevision, long Version, long Lease)
{
    public override string ToString() => $"{Value} (version {Version}, revision {ModRevision})";
}
