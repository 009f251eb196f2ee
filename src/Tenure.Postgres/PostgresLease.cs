using System.Globalization;
using Npgsql;
using Tenure.Leases;
using Tenure.Sql;

namespace Tenure.Postgres;

/// <summary>The writes of one campaign to an election's row.</summary>
/// <param name="id">This campaign's <c>lease_id</c>. It identifies an attempt whose response was lost.</param>
internal sealed class PostgresLease(ElectionContext context, Guid id, PostgresLeaseStore store, ElectionClient client)
    : ILease<ElectionRow>
{
    private readonly string _duration =
        $"{Text((long)Math.Ceiling(context.Options.StoredLease.TotalMilliseconds))} milliseconds";
    private volatile bool _mayHold;

    public bool IsHeldIn(ElectionRow snapshot) => !snapshot.IsFree && snapshot.LeaseId == id;

    /// <summary>
    /// Once the statement is sent, the call cannot be cancelled, so the campaign's release comes after it. If the database
    /// is so slow that the call was given up, the row is freed after it was taken. If the candidate was disposed of in the
    /// meantime, it cannot lead, and its lease expires as after a killed process.
    /// </summary>
    public async Task<long?> TryTakeAsync(ElectionRow snapshot, CancellationToken cancellationToken)
    {
        ElectionTable table = await store.Locator.LocateAsync(cancellationToken);
        Taken? taken;
        try
        {
            taken = await SendTakeAsync(table, cancellationToken);
        }
        catch (LeaderElectionException exception) when (client.IsCreatedOnDemand(exception))
        {
            await client.CreateAsync(table, cancellationToken);
            taken = await SendTakeAsync(table, cancellationToken);
        }

        if (client.IsClosed) throw store.Errors.Disposed();
        if (taken is not null)
        {
            if (!taken.IsFenceRaised) throw store.Errors.WithoutFence(context.Name, taken.Token);
            // Another candidate may have chosen another table at the same moment. At least one of the two sees both rows now.
            await store.Locator.LocateAsync(cancellationToken);
            if (taken.Token <= ElectionRow.LastUsableToken) store.Tokens.Add(taken.Token);
        }

        _mayHold = taken is not null;
        return taken?.Token;
    }

    public Task WaitAsStandbyAsync(ElectionRow snapshot, CancellationToken cancellationToken) =>
        snapshot is { IsFree: true, IsUsable: false } ? throw store.Errors.Unusable(context.Name, snapshot) : Task.CompletedTask;

    public Task<bool> RenewAsync(CancellationToken cancellationToken) => ChangeAsync(
        store.Locator.Table.Renew,
        _duration,
        request => request.Timeout = client.Timeouts.ForRenewal(context.Options.LeaseDuration, request.Timeout),
        cancellationToken);

    public async Task ReleaseAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_mayHold) await FreeAsync(cancellationToken);
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // The library repeats a release only after a transient error.
            FreeInBackground();
            throw;
        }
    }

    /// <summary>Ends the lease. It waits only briefly for a connection, so that an absent server does not delay a shutdown.</summary>
    public Task FreeAsync(CancellationToken cancellationToken) =>
        ChangeAsync(store.Locator.Table.Free, store.Channel, request => request.QueueTimeout = request.Timeout, cancellationToken);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>The attempts end when the lease has expired, or the candidate is disposed of.</summary>
    private void FreeInBackground() => RepeatedRelease.Start(
        () => FreeAsync(CancellationToken.None), context.Options.LeaseDuration, _ => !client.IsClosed, context.Runtime);

    private async Task<Taken?> SendTakeAsync(ElectionTable table, CancellationToken cancellationToken)
    {
        // The take itself lifts the token, because it may also have to raise a fence.
        long above = Math.Max(context.Options.TokensAbove, store.Tokens.Highest.Token);
        string candidate = context.Options.CandidateId;
        string[] values = [context.Name, candidate, id.ToString(), _duration, table.Channel(context.Name), Text(above)];
        if (table.Fences is not null)
            values = [.. values, Uri.EscapeDataString(context.Name), Uri.EscapeDataString(candidate)];
        bool isBatched = client.BatchesWrites && table.Fences is null;
        return (Taken?)await client.ExecuteWhenFreeAsync(table, CreateRequest, cancellationToken);

        Request CreateRequest()
        {
            Request request = client.NewRequest(isBatched ? table.TakeMany : table.Take, values, Read, cancellationToken);
            request.OnSend = () => _mayHold = true; // Until then, there is nothing to release.
            request.OnLateRow = FreeInBackground;
            return request;
        }

        object Read(NpgsqlDataReader row)
        {
            if (!isBatched) return new Taken(row.GetInt64(0), row.GetBoolean(2));
            return row.IsDBNull(1) ? Request.Skipped : new Taken(row.GetInt64(1), IsFenceRaised: true);
        }
    }

    /// <summary>Returns whether the lease still existed.</summary>
    private async Task<bool> ChangeAsync(Statement statement, string argument, Action<Request> limit, CancellationToken cancellationToken)
    {
        return await client.ExecuteWhenFreeAsync(store.Locator.Table, CreateRequest, cancellationToken) is true;

        Request CreateRequest()
        {
            Request request = client.NewRequest(
                statement, [context.Name, id.ToString(), argument], row => row.GetBoolean(1) ? true : Request.Skipped, cancellationToken);
            limit(request);
            return request;
        }
    }

    private sealed record Taken(long Token, bool IsFenceRaised);
}
