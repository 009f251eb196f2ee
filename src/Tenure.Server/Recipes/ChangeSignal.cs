using System.Threading.Channels;
using Tenure.Node.Watches;

namespace Tenure.Server.Recipes;

/// <summary>
/// Signals that some keys may have changed since the last read. Several changes cause only one signal, and the waiting
/// code reads the changes from the store.
/// </summary>
internal sealed class ChangeSignal : IWatcher
{
    private readonly Channel<bool> _signal = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true });

    public void Wake(WakeUp wakeUp) => Raise();

    public void Raise() => _signal.Writer.TryWrite(true);

    public async ValueTask WaitAsync(CancellationToken cancellationToken) => await _signal.Reader.ReadAsync(cancellationToken);
}
