using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tenure;

/// <summary>Writes the events of this library and its servers to a file that programs can read.</summary>
[ProviderAlias("TenureLedger")]
internal sealed class LedgerProvider : ILoggerProvider
{
    /// <summary>The beginning of the categories that the ledger has.</summary>
    public const string Categories = "Tenure";

    /// <summary>
    /// A log that stalls must not keep the process from its end. But a busy thread pool may need more than a second
    /// before it writes the last lines.
    /// </summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Shorter, because other handlers of the signal may wait for this one: they let the next candidate lead.</summary>
    private static readonly TimeSpan SignalTimeout = TimeSpan.FromSeconds(0.25);

    private readonly LedgerSource _source;
    private readonly LedgerWriter _writer;
    private readonly PosixSignalRegistration _terminate;
    private int _isClosed;

    /// <exception cref="IOException">The file cannot be written.</exception>
    public LedgerProvider(string path, string? source)
    {
        _source = new LedgerSource(source);
        _writer = new LedgerWriter(new LedgerFile(path), LostLines);
        // Not every program disposes of its logs.
        AppDomain.CurrentDomain.ProcessExit += Close;
        // Without a handler of its own, a program ends as soon as this one returns. Otherwise it may work for a while.
        _terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => NoteSignal());
    }

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith(Categories + ".", StringComparison.Ordinal) ? new LedgerLogger(_source, _writer.Add) : NullLogger.Instance;

    public void Dispose()
    {
        AppDomain.CurrentDomain.ProcessExit -= Close;
        _terminate.Dispose();
        Close(null, EventArgs.Empty);
    }

    private void NoteSignal()
    {
        BackgroundLogger.WaitForAll(SignalTimeout);
        new LedgerLogger(_source, _writer.Add).AskedToEnd();
        _writer.Flush(SignalTimeout);
    }

    /// <summary>The last line shows a reader that this process was not killed.</summary>
    private void Close(object? sender, EventArgs arguments)
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0) return;
        BackgroundLogger.WaitForAll(ExitTimeout);
        new LedgerLogger(_source, _writer.Add).LedgerClosed();
        _writer.Dispose();
    }

    private byte[] LostLines(long count)
    {
        byte[] line = [];
        new LedgerLogger(_source, written => line = written).LedgerLinesLost(count);
        return line;
    }
}
