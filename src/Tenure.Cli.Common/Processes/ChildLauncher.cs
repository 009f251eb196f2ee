using System.Collections.Concurrent;
using System.Diagnostics;

namespace Tenure.Cli.Processes;

/// <summary>
/// Starts all child processes on one thread, which lives as long as this process. If a child asks the kernel to end it
/// with its parent, it ends with the *thread* that started it. Threads of the thread pool may end earlier.
/// </summary>
internal static class ChildLauncher
{
    // Requests to start a process. There are only a few at a time, because each caller waits for its own.
    private static readonly BlockingCollection<(ProcessStartInfo Info, TaskCompletionSource<Process> Started)> Requests = StartThread();

    public static Task<Process> StartAsync(ProcessStartInfo info)
    {
        var started = new TaskCompletionSource<Process>(TaskCreationOptions.RunContinuationsAsynchronously);
        Requests.Add((info, started));
        return started.Task;
    }

    private static BlockingCollection<(ProcessStartInfo, TaskCompletionSource<Process>)> StartThread()
    {
        var requests = new BlockingCollection<(ProcessStartInfo, TaskCompletionSource<Process>)>(boundedCapacity: 16);
        new Thread(() => Serve(requests)) { IsBackground = true, Name = "child launcher" }.Start();
        return requests;
    }

    private static void Serve(BlockingCollection<(ProcessStartInfo Info, TaskCompletionSource<Process> Started)> requests)
    {
        foreach ((ProcessStartInfo info, TaskCompletionSource<Process> started) in requests.GetConsumingEnumerable())
        {
            try
            {
                started.SetResult(Process.Start(info)!);
            }
            catch (Exception exception)
            {
                started.SetException(exception);
            }
        }
    }
}
