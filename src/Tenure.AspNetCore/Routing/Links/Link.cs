namespace Tenure.AspNetCore;

/// <summary>
/// An open request from a process that forwards to its receiver. It keeps the receiver's server from stopping.
/// </summary>
/// <remarks>
/// A server that stops closes its idle connections, and resets those that it has not accepted yet. The sender of a
/// request that is in transit cannot tell that from a crash after the endpoint has run, so it must not retry. Therefore
/// it sends only while it has a link. A receiver writes one byte when it accepts a link. When it stops, it writes a
/// second one, and refuses new links. The sender closes the link when all of its requests have a response, and only
/// then does the server stop.
/// </remarks>
internal sealed class Link
{
    public const string Header = "Tenure-Link";

    /// <summary>The header's value in a request, and in the response that accepts it.</summary>
    public const string Open = "open";

    /// <summary>The header's value in the response of a receiver that stops.</summary>
    public const string Refused = "refused";

    /// <summary>So an idle process has no links, and one to a machine that has vanished does not last.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    /// <summary>The forwarded requests that have no response yet.</summary>
    public UseCount Requests { get; } = new();

    /// <summary>False if the receiver stops or cannot be reached.</summary>
    public TaskCompletionSource<bool> MaySend { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Null if the introduction has failed, so that nothing may be sent.</summary>
    public TaskCompletionSource<Introduction?> Introduced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when further requests get a new link.</summary>
    public TaskCompletionSource Removed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns null if nothing may be sent.</summary>
    public async Task<Introduction?> WaitAsync() => await MaySend.Task ? await Introduced.Task : null;
}
