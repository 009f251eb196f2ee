namespace Tenure.AspNetCore;

/// <summary>How a receiver has responded to a replica that has introduced itself. It holds as long as their link.</summary>
/// <remarks>
/// An introduction is a request for a link with the header <c>Tenure-Sender: KEY ELECTION</c>. The receiver responds at
/// once, with <c>Tenure-Sender: KEY TIMESTAMP PORTS</c> if the election's <see cref="SenderDocument"/> lists the sender's key.
/// </remarks>
internal abstract record Introduction
{
    public const string Header = "Tenure-Sender";

    /// <summary>The header's value if the receiver has not found the key, or cannot verify a request.</summary>
    public const string Unknown = "unknown";

    /// <summary>The header's value if the receiver cannot use the record.</summary>
    public const string Unusable = "unusable";

    /// <summary>The sender signs each request, and knows the ports of the receiver's server.</summary>
    public sealed record Accepted(Ticket Ticket, ServerPort[] Ports) : Introduction;

    /// <summary>The receiver has not responded in time. Requests get an invalid signature, which it refuses.</summary>
    public sealed record Unconfirmed : Introduction;

    /// <summary>The sender is a gateway, or one of the two cannot use the record. The sender is then an ordinary proxy.</summary>
    public sealed record Anonymous : Introduction;
}
