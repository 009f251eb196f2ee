using System.Diagnostics;
using System.Globalization;

namespace Tenure.Contract;

/// <summary>
/// The other process in the tests of a fence: a leader that writes without a pause, until the fence refuses it. Then it
/// goes on trying. A test starts this process, stops it with SIGSTOP, and continues it after another leader has begun.
/// </summary>
public sealed class FencedWriter : IAsyncDisposable
{
    private const string Writes = "writes", Refused = "refused", Die = "die";

    /// <summary>The exit code after SIGKILL.</summary>
    private const int Killed = 128 + 9;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <summary>So long, a refused write may take on average.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(50);

    private readonly Process _process;
    private readonly Task<string> _errors;

    private FencedWriter(Process process) => (_process, _errors) = (process, process.StandardError.ReadToEndAsync());

    /// <summary>The number in a text that this process wrote; zero if there is none.</summary>
    public static long NumberIn(string text) =>
        long.TryParse(text.Split(' ')[0], NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;

    /// <summary>
    /// The work of the other process. Call this method from its <c>Main</c>. It takes its orders from standard input,
    /// and returns at its end.
    /// </summary>
    public static async Task<int> RunAsync(IFencedResource resource)
    {
        while (await Console.In.ReadLineAsync() is { } order)
        {
            string[] words = order.Split(' ');
            (FencingToken token, int count) = (FencingToken.Parse(words[0]), int.Parse(words[1], CultureInfo.InvariantCulture));
            await (words is [_, _, Die] ? WriteOnceAsync(resource, token, count) : WriteAsync(resource, token, count));
        }

        return 0;
    }

    internal static FencedWriter Start(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        return new FencedWriter(Process.Start(start)!);
    }

    /// <summary>Lets the process write once, and die at a point of this write. Returns true if there is no such point.</summary>
    internal async Task<bool> WriteOrDieAsync(FencingToken token, int point)
    {
        await _process.StandardInput.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{token} {point} {Die}"));
        try
        {
            await ReceiveNextAsync(Writes);
            return true;
        }
        catch (InvalidOperationException) when (_process.ExitCode == Killed)
        {
            return false;
        }
    }

    /// <summary>Lets the process write, and returns after the first write that succeeded.</summary>
    internal async Task BeginAsync(FencingToken token, int staleWrites)
    {
        await _process.StandardInput.WriteLineAsync(string.Create(CultureInfo.InvariantCulture, $"{token} {staleWrites}"));
        await ReceiveNextAsync(Writes);
    }

    /// <summary>
    /// Stops the process, and acts while it stalls. If it was stopped while it held a lock that only its end or
    /// its continuation releases, it goes on for a moment and is stopped again.
    /// </summary>
    internal async Task PauseUntilAsync(Func<Task> act)
    {
        using CancellationTokenSource late = new(Deadline);
        while (true)
        {
            await SignalAsync("STOP");
            try
            {
                await act();
                return;
            }
            catch (FenceException exception) when (exception.Problem == FenceProblem.Busy && !late.IsCancellationRequested)
            {
                await ResumeAsync();
            }
        }
    }

    internal Task ResumeAsync() => SignalAsync("CONT");

    /// <summary>Waits until the process has made all its late writes, and returns how many were refused.</summary>
    /// <param name="writes">How many late writes there are. Each may take a while on a slow service.</param>
    internal async Task<int> RefusedAsync(int writes) =>
        int.Parse((await ReceiveNextAsync(Refused, Deadline + (writes * Longest))).Split(' ')[1], CultureInfo.InvariantCulture);

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static async Task WriteOnceAsync(IFencedResource resource, FencingToken token, int point)
    {
        // This opens the connection, which has many points, and none that matters.
        await resource.GetStatusAsync();
        await CrashPoints.DieInAsync(() => resource.WriteAsync(token.Number.ToString(CultureInfo.InvariantCulture), token), point);
        Console.WriteLine(Writes);
    }

    private static async Task WriteAsync(IFencedResource resource, FencingToken token, int staleWrites)
    {
        int accepted = 0, refused = 0, tried = 0;
        for (long write = 0; tried < staleWrites; write++)
        {
            if (refused > 0) tried++;
            try
            {
                await resource.WriteAsync(string.Create(CultureInfo.InvariantCulture, $"{token.Number} {write}"), token);
                if (accepted++ == 0) Console.WriteLine(Writes);
                // Where a write holds a lock, a test can stop this process only between two writes.
                await Task.Delay(TimeSpan.FromMilliseconds(write % 3));
            }
            catch (FenceRefusedException)
            {
                if (refused++ == 0) tried = 1;
            }
            catch (Exception exception) when (exception is not FenceException { Problem: not FenceProblem.Busy })
            {
                // The service ended the connection of this process, because it stalled. The next write uses another.
            }
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{Refused} {refused}"));
    }

    private async Task<string> ReceiveNextAsync(string word, TimeSpan? deadline = null)
    {
        using CancellationTokenSource late = new(deadline ?? Deadline);
        while (await _process.StandardOutput.ReadLineAsync(late.Token) is { } line)
        {
            if (line.StartsWith(word, StringComparison.Ordinal)) return line;
        }

        await _process.WaitForExitAsync(late.Token);
        string errors = _process.ExitCode == Killed ? "" : await _errors.WaitAsync(late.Token);
        throw new InvalidOperationException(
            $"the writing process exited with code {_process.ExitCode} before it said '{word}'\n{errors}");
    }

    private async Task SignalAsync(string signal)
    {
        using Process kill = Process.Start("kill", [$"-{signal}", _process.Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
    }
}
