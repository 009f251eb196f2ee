using System.Diagnostics;
using System.Threading.Channels;

namespace Tenure.Peers.Embedded;

/// <summary>Measures the time from the SIGKILL of the leader of three <see cref="EmbeddedMember"/>s until another one leads.</summary>
internal static class EmbeddedComparison
{
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromMinutes(3);

    /// <summary>The time without an election before the kill. A random part moves the kill between two heartbeats.</summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(2);

    public static async Task<string> RunAsync(int trials, CancellationToken cancellationToken)
    {
        Dictionary<string, List<double>> times = EmbeddedMember.Libraries.ToDictionary(library => library, _ => new List<double>());
        for (int trial = 0; trial < trials; trial++)
            foreach (string library in EmbeddedMember.Libraries)
                times[library].Add((await MeasureAsync(library, cancellationToken)).TotalMilliseconds);
        return Markdown.Table(
            $"Milliseconds from the SIGKILL until the next leader, in {trials} trials:",
            ["library", "min / median / max", "median, times Tenure's"],
            times.Select(each => (string[])
            [
                each.Key, Markdown.MinMedianMax(each.Value, "0"), $"{Markdown.Median(each.Value) / Markdown.Median(times["Tenure"]):0.0}",
            ]));
    }

    private static async Task<TimeSpan> MeasureAsync(string library, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(TrialTimeout);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("tenure-peers-");
        HashSet<int> ports = [];
        while (ports.Count < 3) ports.Add(Servers.FreePort());
        var lines = Channel.CreateUnbounded<(Process Member, string Text)>();
        Process[] members = [.. ports.Select(Start)];
        try
        {
            Process leader = await StableLeaderAsync(lines.Reader, members.Length, timeout.Token);
            long killed = Stopwatch.GetTimestamp();
            Processes.Send(leader.Id, Signal.Kill);
            while (true)
            {
                (Process member, string text) = await lines.Reader.ReadAsync(timeout.Token);
                if (member != leader && text.Split(' ') is ["leads", var time]) return Stopwatch.GetElapsedTime(killed, long.Parse(time));
            }
        }
        finally
        {
            foreach (Process member in members) member.Kill();
            foreach (Process member in members)
                using (member) await member.WaitForExitAsync(CancellationToken.None);
            folder.Delete(recursive: true);
        }

        Process Start(int port)
        {
            Process member = Processes.Start(
                "dotnet", [typeof(EmbeddedMember).Assembly.Location, "node", library, $"{port}", string.Join(',', ports), folder.FullName]);
            member.OutputDataReceived += (_, line) => _ = line.Data is { } text && lines.Writer.TryWrite((member, text));
            member.BeginOutputReadLine();
            return member;
        }
    }

    private static async Task<Process> StableLeaderAsync(
        ChannelReader<(Process Member, string Text)> lines, int members, CancellationToken cancellationToken)
    {
        Process? leader = null;
        while (true)
        {
            if (leader is not null && members == 0)
            {
                await Task.Delay(Settle + TimeSpan.FromMilliseconds(Random.Shared.Next(300)), cancellationToken);
                if (!lines.TryPeek(out _)) return leader;
            }

            do
            {
                (Process member, string text) = await lines.ReadAsync(cancellationToken);
                if (text == "follows") members--;
                else leader = member;
            }
            while (lines.TryPeek(out _));
        }
    }
}
