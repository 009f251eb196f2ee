using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Run;
using Tenure.Protocols.Groups;
using Tenure.Repair;

namespace Tenure.Cli.Lift;

/// <summary>
/// Lifts the tokens of an election above a number. It campaigns with <see cref="LeaderElectionOptions.TokensAbove"/>,
/// so it deposes nobody, and it succeeds only when it has seen a higher token.
/// </summary>
internal static class LiftCommand
{
    private const string About = """
        Lift the tokens of an election above a number, after a move to another service or a restore.

        Pass the highest token that any fence of the election has seen:
          tenure lift nightly --above 4711 --endpoints http://10.0.0.1:2379

        The command joins the election, and waits for its turn. It deposes nobody, and never lowers a token.
        For a job set, it lifts the jobs that its replicas have stored. With SQL fences, `tenure repair` finds the numbers itself.
        """;

    public static Command Create()
    {
        Argument<string> election = CommonOptions.Election();
        Option<long> above = CommonOptions.TokenNumber("--above", "All later tokens are higher than this number.");
        above.Required = true;
        Option<int> timeout = CommonOptions.OptionalSeconds(
            "--timeout", "How long to wait for the current leadership to end; by default 60, and longer on Consul.", 1, 86400);
        Option<bool> json = CommonOptions.Json();
        var command = new Command("lift", About) { election, above, timeout, json };
        ElectionPlace.AddTo(command);
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed,
            parsed.GetValue(election)!,
            parsed.GetValue(above),
            parsed.GetValue(timeout),
            parsed.GetValue(json),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        ParseResult parsed, string name, long above, int seconds, bool json, CancellationToken cancellationToken)
    {
        ElectionService service = ElectionPlace.Of(parsed);
        if (service.IsOfCandidates)
            throw new UsageException(
                $"--backend {service.Name}: only members can lift tokens; start them with 'tenure run --tokens-above {above}'");

        LeaderElectionOptions options = new() { TokensAbove = above };
        options.CandidateId = $"lift-{options.CandidateId}";
        using LeaderElection election = service.Open(parsed, name, options);
        if (seconds == 0) seconds = (int)RepairTarget.TimeoutOf(election).TotalSeconds;
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(TimeSpan.FromSeconds(seconds));
        try
        {
            long token = await TokenLift.LiftAsync(
                election, ended => StandbyNotice.CampaignAsync(election, options.CandidateId, ended), late.Token);
            int jobs = await LiftOthersAsync(election, seconds, cancellationToken);
            string others = jobs == 0 ? "" : $" and of its {Figures.Count(jobs, "job")}";
            Report.Line(
                json,
                $"the tokens of '{name}'{others} {service.Place(parsed)} are above {above}; the latest is {token}",
                new JsonObject { ["election"] = name, ["above"] = above, ["token"] = token });
            return ExitCode.Done;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandFailedException(await election.GetLeaderAsync(cancellationToken) is { } leader
                ? $"after {seconds} s, {LeaderCommand.Describe(name, leader, place: "")}: stop it or use 'tenure resign', and try again"
                : $"the tokens of '{name}' {service.Place(parsed)} were not lifted within {seconds} s; try again");
        }
    }

    /// <summary>No fence sees the tokens of a set's name, a job's new name or a group's name. Returns the number of jobs.</summary>
    private static async Task<int> LiftOthersAsync(LeaderElection election, int seconds, CancellationToken cancellationToken)
    {
        long above = election.Options.TokensAbove;
        string[] jobs;
        bool isGroup;
        try
        {
            jobs = [.. (await RepairPlanner.FindElectionsAsync(election, cancellationToken)).Where(job => job != election.Name)];
            isGroup = await election.OpenRecord(GroupFormat.Key).ReadAsync(cancellationToken) is not null;
        }
        catch (LeaderElectionException exception) when (!exception.IsTransient)
        {
            // The login of a plain election need not be allowed to read records.
            Console.Error.WriteLine(OneLine.Of($"tenure: if '{election.Name}' has jobs, they were not lifted: {exception.Message}"));
            return 0;
        }

        if (isGroup && above > 0) await new PartitionGroup(election).RaiseTokensAsync(above, cancellationToken);
        foreach (string[] some in jobs.Chunk(RepairTarget.MaxRequests)) await Task.WhenAll(some.Select(LiftJobAsync));
        return jobs.Length;

        async Task LiftJobAsync(string job)
        {
            using TimeoutScope late = election.Runtime.StartTimeout(TimeSpan.FromSeconds(seconds), cancellationToken);
            try
            {
                await TokenLift.LiftAsync(election, job, above, late.Token);
            }
            catch (OperationCanceledException) when (late.IsExpired)
            {
                throw new CommandFailedException($"the tokens of the job '{job}' were not lifted within {seconds} s; try again");
            }
        }
    }
}
