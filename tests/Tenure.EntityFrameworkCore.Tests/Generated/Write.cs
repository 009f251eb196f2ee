namespace Tenure.EntityFrameworkCore.Tests.Generated;

internal enum Author { First, Next, Request }

/// <summary>One attempt to write. If it commits, the database has a row with its label.</summary>
internal sealed record Write(int Trial, int Number, Author Author, Place Place, string Table, Effect? Effect)
{
    public bool HasReturned { get; set; }

    /// <summary>Whether the application may rely on its commit.</summary>
    public bool IsAcknowledged { get => field || (HasReturned && Effect?.IsAcknowledged == true); set; }

    public string Label => $"{Author}{Number}";

    /// <summary>The row for an update. No other write of the trial uses it.</summary>
    public int BlankRow => -Number;

    public string Insert => $"INSERT INTO {Table} (trial, label) VALUES ({Trial}, '{Label}')";

    public string Update => $"UPDATE {Table} SET trial = {Trial}, label = '{Label}' WHERE id = {BlankRow}";
}

/// <summary>One execution of the work of a transaction that Tenure commits, or that has a tick.</summary>
internal sealed class Effect(bool isOfTick)
{
    public bool IsOfTick => isOfTick;

    public bool IsComplete { get; set; }

    public bool IsAcknowledged { get; set; }

    /// <summary>See <see cref="Limits.MayCommitOnTheDriver"/>.</summary>
    public bool MayBePartial { get; set; }
}
