namespace Tenure.Sql;

/// <summary>How the <see cref="ConnectionPool"/> schedules a statement.</summary>
internal enum StatementKind
{
    /// <summary>Renews or releases leases. It is batched, waits for no row lock, and goes before the other kinds.</summary>
    Lease,

    /// <summary>Reads rows. It is batched.</summary>
    Read,

    /// <summary>May wait for a lock. Once it is sent, its caller waits for it even if cancelled.</summary>
    Single,
}

/// <summary>The text of a request, and how the <see cref="ConnectionPool"/> batches it with others of the same text.</summary>
internal sealed record Statement(string Text, StatementKind Kind)
{
    public bool IsBatched { get; init; } = Kind != StatementKind.Single;

    /// <summary>Whether requests for a <see cref="StatementKind.Single"/> statement share one row if their values are equal.</summary>
    public bool SharesResult { get; init; }

    /// <summary>Whether timers send it for many elections at once, so that a short wait saves statements.</summary>
    public bool AwaitsBurst { get; init; } = true;

    /// <summary>How long the request of a candidate that is in a burst waits for those of its siblings.</summary>
    public TimeSpan Linger { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>Whether it is sent again if its connection turns out to be lost, although it may have run.</summary>
    public bool CanRepeat { get; init; } = true;

    /// <summary>The limit for one batch; null for the default of its kind.</summary>
    public int? MaxBatch { get; init; }

    /// <summary>With 128 small records, a batch has about 1 MiB.</summary>
    public static Statement BatchedWrite(string text) =>
        new(text, StatementKind.Single) { IsBatched = true, AwaitsBurst = false, MaxBatch = 128 };
}
