using System.CommandLine;
using System.Text.Json.Nodes;
using Tenure.Cli.Backends;
using Tenure.Cli.Leader;
using Tenure.Cli.Output;
using Tenure.Cli.Parsing;
using Tenure.Cli.Run;

namespace Tenure.Cli.Lift;

/// <summary>
/// Lifts the tokens of an election above a number. It campaigns with <see cref="LeaderElectionOptions.TokensAbove"/>,
/// so it deposes nobody, and it succeeds only when it has seen a higher token.
/// </summary>
internal static class LiftCommand
{
    private const string About = $"""
        Lift the tokens of an election above a number, after a move to another service or a restore.

        Pass the highest token that any fence of the election has seen:
          tenure lift nightly --above 4711 --endpoints http://10.0.0.1:2379

        The command joins the election, and waits for its turn. It deposes nobody, and never lowers a token.

        {ElectionPlace.About}
        """;

    public static Command Create()
    {
        Argument<string> election = CommonOptions.Election();
        Option<long> above = CommonOptions.TokenNumber("--above", "All later tokens are higher than this number.");
        above.Required = true;
        Option<int> timeout = CommonOptions.Number(
            "--timeout", "How long to wait for the current leadership to end.", 1, 86400, 60, "seconds");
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
            throw new CommandFailedException(
                $"--backend {service.Name}: only members can lift tokens; start them with 'tenure run --tokens-above {above}'",
                ExitCode.WrongUsage);

        LeaderElectionOptions options = new() { TokensAbove = above };
        options.CandidateId = $"lift-{options.CandidateId}";
        using LeaderElection election = service.Open(parsed, name, options);
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(TimeSpan.FromSeconds(seconds));
        try
        {
            long token = await LiftAsync(election, options, late.Token);
            Report.Line(
                json,
                $"the tokens of '{name}' {service.Place(parsed)} are above {above}; the latest is {token}",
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

    /// <summary>
    /// Returns a token above the number. After the lift, another candidate may be the first to lead, and may lead for
    /// a long time. Its token is proof enough.
    /// </summary>
    private static async Task<long> LiftAsync(LeaderElection election, LeaderElectionOptions options, CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<long>[] tokens = [WinAsync(election, options, done.Token), ObserveAsync(election, options.TokensAbove, done.Token)];
        Task<long> first = await Task.WhenAny(tokens);
        await done.CancelAsync();
        await ((Task)Task.WhenAll(tokens)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // The campaign must leave the election.
        return await first;
    }

    private static async Task<long> WinAsync(LeaderElection election, LeaderElectionOptions options, CancellationToken cancellationToken)
    {
        await using Leadership leadership = await StandbyNotice.CampaignAsync(election, options.CandidateId, cancellationToken);
        return leadership.Token.Number;
    }

    private static async Task<long> ObserveAsync(LeaderElection election, long above, CancellationToken cancellationToken) =>
        (await election.ObserveAsync(cancellationToken).FirstAsync(leader => leader?.TokenNumber > above, cancellationToken))!.TokenNumber;
}
