using System.Collections.Concurrent;

namespace Tenure;

/// <summary>
/// Writes lines to the ledger on a thread of its own, so that nobody waits for the disk. If the disk is full or does not
/// respond, it retries, and lines wait up to a limit. Later lines are dropped, and a line says how many.
/// </summary>
internal sealed class LedgerWriter : IDisposable
{
    private const int MaxWaiting = 10_000;

    /// <summary>When so many bytes are together, they are written with one request.</summary>
    private const int MaxAtOnce = 64 * 1024;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>How long the end of the process waits for the disk.</summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    private readonly BlockingCollection<byte[]> _lines = new(MaxWaiting);
    private readonly ManualResetEventSlim _isOver = new();
    private readonly LedgerFile _file;
    private readonly Func<long, byte[]> _describeLoss;
    private readonly Thread _thread;
    private long _lost;
    private int _waiting;

    /// <param name="file">The file.</param>
    /// <param name="describeLoss">Makes the line that says how many lines were dropped.</param>
    public LedgerWriter(LedgerFile file, Func<long, byte[]> describeLoss)
    {
        _file = file;
        _describeLoss = describeLoss;
        _thread = new Thread(WriteAll) { IsBackground = true, Name = "Tenure ledger" };
        _thread.Start();
    }

    /// <summary>Never waits and never throws.</summary>
    public void Add(byte[] line)
    {
        try
        {
            // A line about lost ones comes first, so that it is where they are missing.
            if (!TryNotifyLoss() || !TryQueue(line)) Interlocked.Increment(ref _lost);
        }
        catch (InvalidOperationException)
        {
            // The ledger is closed.
        }
    }

    /// <summary>Waits until all lines so far are written. It gives up if the disk does not take them in time.</summary>
    public void Flush(TimeSpan maxWait) => SpinWait.SpinUntil(() => Volatile.Read(ref _waiting) <= 0, maxWait);

    /// <summary>Writes the lines that wait. It gives up if the disk does not take them in time.</summary>
    public void Dispose()
    {
        _lines.CompleteAdding();
        _isOver.Set();
        _thread.Join(ExitTimeout);
    }

    /// <summary>
    /// Adds the line about lost ones, if there are any. Returns false if there is still no place for it.
    /// </summary>
    private bool TryNotifyLoss()
    {
        if (Interlocked.Exchange(ref _lost, 0) is not (> 0 and var lost) || TryQueue(_describeLoss(lost))) return true;
        Interlocked.Add(ref _lost, lost);
        return false;
    }

    private bool TryQueue(byte[] line)
    {
        Interlocked.Increment(ref _waiting);
        if (_lines.TryAdd(line)) return true;
        Interlocked.Decrement(ref _waiting);
        return false;
    }

    private void WriteAll()
    {
        MemoryStream batch = new();
        while (_lines.TryTake(out byte[]? line, Timeout.Infinite))
        {
            int count = 0;
            batch.SetLength(0);
            do
            {
                batch.Write(line);
                count++;
            }
            while (batch.Length < MaxAtOnce && _lines.TryTake(out line));

            if (!TryWrite(batch.GetBuffer().AsSpan(0, (int)batch.Length))) return;
            Interlocked.Add(ref _waiting, -count);
            if (_lines.Count == 0 && Interlocked.Exchange(ref _lost, 0) is > 0 and var lost && !TryWrite(_describeLoss(lost))) return;
        }
    }

    /// <summary>Returns false if the process ends and the disk still does not take the lines.</summary>
    private bool TryWrite(ReadOnlySpan<byte> lines)
    {
        while (true)
        {
            bool isLastAttempt = _isOver.IsSet;
            lines = lines[_file.Append(lines)..];
            if (lines.IsEmpty) return true;
            if (isLastAttempt) return false;
            _isOver.Wait(RetryAfter);
        }
    }
}
