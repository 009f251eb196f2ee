using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Tenure;

/// <summary>
/// Repeats the <see cref="DumpCheck"/> of an election's fences on each replica, and shows its findings in the health check. These
/// guards still protect, so it is a warning, and does not change the status.
/// </summary>
internal sealed class DumpMonitor(HostedElection hosted, DumpCheck[] checks) : IWorkloadMonitor
{
    private const string SpoilsDumps = "guard_spoils_dumps";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(20);

    private ElectionContext Context => hosted.Election.Context;

    public static void Start(HostedElection hosted, CancellationToken stopping)
    {
        DumpCheck[] checks = [.. hosted.Services.GetServices<DumpCheck>().Where(check => check.Election == hosted.Name)];
        if (checks is []) return;
        DumpMonitor monitor = new(hosted, checks);
        hosted.Election.Health.SetMonitor(monitor);

        // Some drivers block, so it stays off the threads of the elections.
        _ = Task.Run(() => monitor.RunAsync(stopping), CancellationToken.None);
    }

    public WorkloadStatus GetStatus()
    {
        string[] messages = [.. checks.SelectMany(check => check.Messages).Distinct()];
        if (messages is []) return new([]);
        string others = messages.Length > 1 ? $". The log names {messages.Length - 1} more" : "";
        return new([]) { Warnings = [new ElectionProblem(SpoilsDumps, messages[0] + others)] };
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        using Activity untraced = Untraced.Start();
        TimeProvider time = hosted.Services.GetService<TimeProvider>() ?? TimeProvider.System;

        // Other databases get no timer and no query. A test may give all its contexts one connection to SQLite.
        await Task.WhenAny(checks.Select(check => check.Needed)).WaitAsync(stopping).SuppressThrowing();
        while (!stopping.IsCancellationRequested)
        {
            foreach (DatabaseFence database in hosted.Fences.OfType<DatabaseFence>())
            {
                await TryAsync(
                    token => database.UseAsync((fence, connection) => fence.Dumps.RunAsync(connection, Context.Log, token), token),
                    stopping);
            }

            foreach (DumpCheck check in checks) await TryAsync(token => check.RecheckAsync(Context.Log, token), stopping);
            await Task.Delay(Interval, time, stopping).SuppressThrowing();
        }
    }

    /// <summary>A database that is down keeps its last result.</summary>
    private async Task TryAsync(Func<CancellationToken, Task> check, CancellationToken stopping)
    {
        try
        {
            using TimeoutScope timeout = Context.Runtime.StartTimeout(CheckTimeout, stopping);
            await check(timeout.Token);
        }
        catch (Exception exception)
        {
            if (!stopping.IsCancellationRequested) Context.Log.GuardCheckFailed(exception, hosted.Name);
        }
    }
}
