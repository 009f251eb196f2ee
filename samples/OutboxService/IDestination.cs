/// <summary>A receiver that accepts each message only directly after its predecessor.</summary>
interface IDestination
{
    Task<Position> ReadPositionAsync(CancellationToken token);

    /// <summary>Returns only if the destination has the whole batch. After an error, it may have any prefix.</summary>
    Task SendAsync(IReadOnlyList<Envelope> batch, CancellationToken token);
}

/// <summary>A numbered message. A restored database reuses numbers, so the ids say which messages are meant.</summary>
sealed record Envelope(long Number, Guid Id, Guid? PreviousId, string Body);

/// <summary>The last message that a receiver has accepted. The id is null if the receiver does not know it.</summary>
sealed record Position(long Number, Guid? Id);
