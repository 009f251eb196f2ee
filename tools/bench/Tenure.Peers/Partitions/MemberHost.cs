using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Tenure.Peers.Tenants;

namespace Tenure.Peers.Partitions;

/// <summary>A member of a group of Tenure, or a node of an Akka.NET cluster.</summary>
internal interface IMember
{
    /// <summary>Returns when the others know this member.</summary>
    Task JoinAsync();

    /// <summary>Leaves as in a planned stop.</summary>
    Task LeaveAsync();

    /// <summary>Returns when a kill would take the longest to detect.</summary>
    Task WaitForRenewalAsync();

    /// <summary>Replaces the messages that this member keeps sending to partitions, if these need messages to start.</summary>
    void SendTraffic(TimeSpan interval, int[] partitions);
}

/// <summary>What a process of members is started with.</summary>
/// <param name="Coordinator">The addresses of <c>tenure serve</c>, or the port of Akka.NET's seed node.</param>
/// <param name="Database">The connection string of PostgreSQL.</param>
internal sealed record HostSettings(
    Platform Platform, int Partitions, string Coordinator, string Database, TimeSpan SettleTime,
    TenantWorkload? Tenants);

/// <summary>
/// A process that runs members. It reads commands, responds to each with a line that begins with "=", and prints when the
/// work of a partition starts and ends. Its timestamps are from the machine's monotonic clock, which all processes share.
/// </summary>
internal static class MemberHost
{
    /// <summary>After this silence, both systems give a member's partitions to others.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    private static readonly ConcurrentQueue<(int Partition, int Member, long Token, bool IsStart, long Time)> Events = [];
    private static readonly ConcurrentDictionary<int, IMember> Members = [];
    private static readonly StreamWriter Output = new(Console.OpenStandardOutput());

    /// <summary>It only enqueues, because printing would be a part of the measured time.</summary>
    public static void Report(int partition, int member, long token, bool isStart) =>
        Events.Enqueue((partition, member, token, isStart, Stopwatch.GetTimestamp()));

    public static async Task<int> RunAsync(HostSettings settings)
    {
        TaskCompletionSource terminated = new();
        using var terminate = PosixSignalRegistration.Create(
            PosixSignal.SIGTERM, context => context.Cancel = terminated.TrySetResult());
        new Thread(PrintEvents) { IsBackground = true }.Start();
        await await Task.WhenAny(terminated.Task, Task.Factory.StartNew(() => ReadCommands(settings), TaskCreationOptions.LongRunning));
        await Task.WhenAll(Members.Values.Select(member => member.LeaveAsync()));
        Print(null);
        return 0;
    }

    private static void ReadCommands(HostSettings settings)
    {
        while (Console.ReadLine()?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var command, .. var numbers])
            Print($"={ExecuteAsync(settings, command, [.. numbers.Select(int.Parse)]).GetAwaiter().GetResult()}");
        Processes.Raise(Signal.Kill); // The benchmark has died.
    }

    private static async Task<long> ExecuteAsync(HostSettings settings, string command, int[] numbers)
    {
        if (command == "memory") return GC.GetTotalMemory(forceFullCollection: true);
        if (command == "failures") return TenantMember.Failures;
        if (command == "slowest") return TenantMember.SlowestStart;
        if (command == "port") return ((TenantMember)Members[numbers[0]]).Port;
        if (command == "hang") return ((TenantMember)Members[numbers[0]]).Hang();
        if (command == "traffic") Members[numbers[0]].SendTraffic(TimeSpan.FromMilliseconds(numbers[1]), numbers[2..]);
        if (command == "renewal") await Members[numbers[0]].WaitForRenewalAsync();
        if (command == "leave" && Members.TryRemove(numbers[0], out IMember? leaving)) await leaving.LeaveAsync();
        if (command == "join")
        {
            foreach (int number in numbers) Members[number] = CreateMember(settings, number);
            await Task.WhenAll(numbers.Select(number => Members[number].JoinAsync()));
        }

        return 0;
    }

    private static IMember CreateMember(HostSettings settings, int number)
    {
        if (settings.Platform == Platform.Akka) return new AkkaMember(settings, number);
        return settings.Tenants is null ? new TenureMember(settings, number) : new TenantMember(settings, number);
    }

    /// <summary>It has its own thread, because a full pipe blocks it.</summary>
    private static void PrintEvents()
    {
        for (; ; Thread.Sleep(250)) Print(null);
    }

    private static void Print(string? response)
    {
        lock (Output)
        {
            while (Events.TryDequeue(out var next))
                Output.WriteLine($"{next.Partition} {next.Member} {next.Token} {(next.IsStart ? 1 : 0)} {next.Time}");
            if (response is not null) Output.WriteLine(response);
            Output.Flush();
        }
    }
}
