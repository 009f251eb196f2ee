/// <summary>A receiver that accepts each message only directly after its predecessor.</summary>
interface IDestination
{
    Task<Position> ReadPositionAsync(CancellationToken token);

    /// <summary>Returns only if the destination has the whole batch. After an error, it may have any prefix.</summary>
    Task SendAsync(IReadOnlyList<Envelope> batch, CancellationToken token);
}

/// <summary>A numbered message. A restored database reuses numbers, so the ids say which messages are meant.</summary>
sealed record Envelope(long Number, Guid Id, Guid? PreviousId, string Body);

/// <summary>The last message that a receiver has accepted.</summary>
/// <param name="Id">Null before the first message, after an operator has moved the inbox, and if the message is removed.</param>
/// <param name="IsRemoved">The broker no longer has the message, so nothing shows that it was the outbox's.</param>
sealed record Position(long Number, Guid? Id, bool IsRemoved = false);
