using System.Diagnostics;

namespace Tenure.AspNetCore;

/// <summary>Looks senders up in an election's record. Any client can ask for that, so lookups share their reads.</summary>
internal sealed class SenderList(LeaderElection election, FailureLog failures)
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>With the interval, it is shorter than the sender's wait.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private Task<string[]?>? _next;
    private long _lastBegan;

    public string Election => election.Name;

    /// <summary>Returns the ids of a read that begins after this call; none if it fails, and null if the record is unusable.</summary>
    public Task<string[]?> ReadAsync()
    {
        lock (_gate)
        {
            // The read is shared, and must not keep the context of one request.
            using (ExecutionContext.SuppressFlow()) return _next ??= Task.Run(ReadNextAsync);
        }
    }

    private async Task<string[]?> ReadNextAsync()
    {
        await Task.Delay((MinInterval - Stopwatch.GetElapsedTime(_lastBegan)).AtLeast(TimeSpan.Zero));
        lock (_gate)
        {
            _next = null;
            _lastBegan = Stopwatch.GetTimestamp();
        }

        using Activity untraced = Untraced.Start();
        using CancellationTokenSource timeout = new(ReadTimeout);
        try
        {
            return (await new SenderDocument(election).ReadAsync(timeout.Token).WaitAsync(timeout.Token)).State;
        }
        catch (Exception exception) when (SenderDocument.IsUnusable(exception))
        {
            failures.For(exception).SenderRecordRefused(election.Name, exception.Message);
            return null;
        }
        catch (Exception)
        {
            // The sender logs the refusal, and tries again. The election's own requests report an outage.
            return [];
        }
    }
}
