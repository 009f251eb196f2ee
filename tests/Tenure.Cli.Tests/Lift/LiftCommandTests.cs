using Tenure.Testing;

namespace Tenure.Cli.Tests.Lift;

public sealed class LiftCommandTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Category", "All")]
    public async Task A_leader_is_not_deposed_and_its_token_counts_if_it_is_high_enough()
    {
        using LeaderElection election = LeaderElection.CreateLocal(
            "report",
            new LocalOptions { Directory = _folder["e"] },
            new LeaderElectionOptions { CandidateId = "a", TokensAbove = 40, LeaseDuration = Eventually.Deadline });
        await using Leadership leadership = await election.CampaignAsync();

        CommandOutput below = await LiftAsync("--above", "40", "--json"), above = await LiftAsync("--above", "41", "--timeout", "1");

        below.Text.ShouldBe("""{"election":"report","above":40,"token":41}""", below.ErrorText);
        above.ExitCode.ShouldBe(1);
        above.ErrorLines[^1].ShouldBe("tenure: after 1 s, 'a' leads 'report' with token 41: stop it or use 'tenure resign', and try again");
        (await election.GetLeaderAsync()).ShouldBe(new LeaderInfo("a", 41));
    }

    [Theory]
    [InlineData("-1")]
    [InlineData("report#7@a")]
    [InlineData("1000000000000000")]
    public void A_number_that_is_no_token_is_refused(string number)
    {
        CommandLine.Parse(["lift", "report", $"--above={number}"], out string? problem);

        problem.ShouldNotBeNull().ShouldContain($"--above '{number}': it must be the number of a token, from 0 to 999999999999999");
    }

    private Task<CommandOutput> LiftAsync(params string[] flags) =>
        TenureCommand.RunAsync(["lift", "report", "--directory", _folder["e"], .. flags]);
}
