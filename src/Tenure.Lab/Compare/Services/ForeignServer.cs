using System.Diagnostics;
using System.Net.Sockets;
using Tenure.Cli;
using Tenure.Cli.Processes;

namespace Tenure.Lab.Compare.Services;

/// <summary>A server of another project on this machine, which ends with this object.</summary>
internal sealed class ForeignServer : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollAgain = TimeSpan.FromMilliseconds(50);

    /// <summary>This program ends the server if this process is killed. Only Linux has it.</summary>
    private const string Setpriv = "/usr/bin/setpriv";

    private readonly Process _process;
    private string _lastWords = "";

    private ForeignServer(Process process) => _process = process;

    /// <summary>Starts the server, and returns when it listens on the port.</summary>
    /// <param name="name">The server's name for messages.</param>
    public static async Task<ForeignServer> StartAsync(string name, ProcessStartInfo info, int port, CancellationToken cancellationToken)
    {
        if (File.Exists(Setpriv))
        {
            string program = info.FileName;
            foreach (string argument in (string[])[program, "--", "--pdeathsig=KILL"]) info.ArgumentList.Insert(0, argument);
            info.FileName = Setpriv;
        }

        info.RedirectStandardOutput = info.RedirectStandardError = true;
        var server = new ForeignServer(await ChildLauncher.StartAsync(info));
        // A full pipe would stop the server, so both are read to their ends.
        server._process.OutputDataReceived += server.Receive;
        server._process.ErrorDataReceived += server.Receive;
        server._process.BeginOutputReadLine();
        server._process.BeginErrorReadLine();
        try
        {
            await server.WaitUntilItListensAsync(name, port, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void Receive(object sender, DataReceivedEventArgs line)
    {
        if (!string.IsNullOrWhiteSpace(line.Data)) Volatile.Write(ref _lastWords, line.Data);
    }

    private async Task WaitUntilItListensAsync(string name, int port, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(WaitTimeout);
        while (true)
        {
            using var connection = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await connection.ConnectAsync("127.0.0.1", port, cancellationToken);
                return;
            }
            catch (SocketException)
            {
                if (_process.HasExited) throw new CommandFailedException($"{name} has exited: {OneLine.Of(Volatile.Read(ref _lastWords))}");
                if (late.IsCancellationRequested)
                    throw new CommandFailedException($"{name} does not listen after {WaitTimeout.TotalSeconds:0} s");
                await Task.Delay(PollAgain, cancellationToken);
            }
        }
    }
}
