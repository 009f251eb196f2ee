using System.Text.Json.Nodes;
using Tenure.Cli;
using Tenure.Cli.Output;
using Tenure.Simulator.Compare;
using Tenure.Simulator.Compare.Tuning;

namespace Tenure.Lab.Compare;

/// <summary>Shows how members vote if all have the same election timeout, and if each draws its own.</summary>
internal static class VoteReport
{
    private const int Elections = 100;
    private const int Majority = (VoteCount.Members / 2) + 1;

    private static readonly TimeSpan Min = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Max = TimeSpan.FromMilliseconds(500);

    public static int Run(bool json, CancellationToken cancellationToken)
    {
        if (!json)
            Console.WriteLine($"{VoteCount.Members} members start at the same moment. Each one asks for votes when its timeout is over.");
        Show("The same timeout for all members, 300 ms", Min, Min, json, cancellationToken);
        Show("A random timeout for each member, 300 to 500 ms", Min, Max, json, cancellationToken);
        return ExitCode.Done;
    }

    private static void Show(string timeout, TimeSpan min, TimeSpan max, bool json, CancellationToken cancellationToken)
    {
        if (!json)
        {
            Console.WriteLine($"\n{timeout}:");
            foreach (VoteCount term in VoteCount.Run(min, max, seed: 1)) Console.WriteLine($"  {Words(term)}");
        }

        var attempts = new List<double>();
        for (ulong seed = 1; seed <= Elections; seed++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            attempts.Add(VoteCount.Run(min, max, seed).Count);
        }

        Statistics needed = Statistics.Of(attempts);
        Report.Line(
            json,
            $"  Attempts until somebody leads, in {Elections} such elections: {needed.Median:0} (median), {needed.Max:0} (most)",
            new JsonObject
            {
                ["leastTimeoutMs"] = min.TotalMilliseconds,
                ["mostTimeoutMs"] = max.TotalMilliseconds,
                ["elections"] = Elections,
                ["attempts"] = needed.Median,
                ["attemptsMost"] = needed.Max,
            });
    }

    private static string Words(VoteCount term)
    {
        string votes = string.Join(", ", term.Votes.Select(candidate => $"n{candidate.Key}: {candidate.Value}"));
        string outcome = term.Winner is { } leader ? $"n{leader} LEADS" : $"nobody has {Majority}";
        return $"{term.At.TotalMilliseconds,5:0} ms  term {term.Term}  votes for {votes}  {outcome}";
    }
}
