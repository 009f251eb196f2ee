namespace Tenure.AspNetCore;

/// <summary>One attempt to forward a request. It has entered its link, and leaves it with the response.</summary>
internal sealed class ForwardAttempt(Destination destination, Receiver receiver, Link link, WaitBudget budget) : IDisposable
{
    public static readonly HttpRequestOptionsKey<ForwardAttempt> Key = new(nameof(ForwardAttempt));

    /// <summary>An attempt at the end of the budget has time to connect, and still ends before its sender's.</summary>
    private readonly CancellationTokenSource _connectTimeout = new(budget.Left + (WaitBudget.Margin / 2));

    private bool _hasLeft;

    public Destination Destination => destination;

    public Receiver Receiver => receiver;

    public Link Link => link;

    public WaitBudget Budget => budget;

    /// <inheritdoc cref="RouteMark"/>
    public required (string Header, long Number) Mark { get; init; }

    /// <summary>The value of <see cref="ClientRequest.Header"/>, if the request has one.</summary>
    public string? Client { get; set; }

    /// <summary>Cancelled if the request has not got a connection in time.</summary>
    public CancellationToken ConnectTimeout => _connectTimeout.Token;

    /// <summary>Until then, nothing of the request was sent.</summary>
    public bool HasConnection { get; private set; }

    public void Connected()
    {
        if (HasConnection) return;
        HasConnection = true;
        _connectTimeout.CancelAfter(Timeout.InfiniteTimeSpan);
    }

    public void LeaveLink()
    {
        if (!Interlocked.Exchange(ref _hasLeft, true)) link.Requests.Leave();
    }

    public void Dispose()
    {
        LeaveLink();
        _connectTimeout.Dispose();
    }
}
