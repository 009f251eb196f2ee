using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;

namespace Tenure.Peers.Partitions;

/// <summary>Controls a <see cref="MemberHost"/> from outside, and enters what it reports into a history.</summary>
internal sealed class HostProcess : IDisposable
{
    private readonly Process _process;
    private readonly Channel<long> _responses = Channel.CreateBounded<long>(1);

    public HostProcess(string assembly, HostSettings settings, OwnerHistory history)
    {
        _process = Processes.Start("dotnet", [assembly, "members", JsonSerializer.Serialize(settings)]);
        Exited = Task.Factory.StartNew(() => Read(history), TaskCreationOptions.LongRunning);
    }

    /// <summary>Completes when the process has exited, and all its reports are in the history.</summary>
    public Task Exited { get; }

    public async Task<long> ExecuteAsync(string command, IEnumerable<int> numbers, CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync($"{command} {string.Join(' ', numbers)}");
        bool hasResponse = await _responses.Reader.WaitToReadAsync(cancellationToken).AsTask()
            .WaitAsync(MeasuredGroup.Timeout, cancellationToken);
        return hasResponse
            ? await _responses.Reader.ReadAsync(cancellationToken)
            : throw new InvalidOperationException($"A process of members has exited during '{command}'.");
    }

    public void Send(Signal signal) => Processes.Send(_process.Id, signal);

    public void Dispose() => _process.Kill();

    private void Read(OwnerHistory history)
    {
        while (_process.StandardOutput.ReadLine() is { } line)
        {
            if (line is ['=', .. var response])
            {
                _responses.Writer.TryWrite(long.Parse(response));
                continue;
            }

            long[] fields = [.. line.Split(' ').Select(long.Parse)];
            if (fields[3] == 1) history.Start((int)fields[0], (int)fields[1], token: fields[2], time: fields[4]);
            else history.End((int)fields[0], (int)fields[1], time: fields[4]);
        }

        _responses.Writer.Complete();
    }
}
